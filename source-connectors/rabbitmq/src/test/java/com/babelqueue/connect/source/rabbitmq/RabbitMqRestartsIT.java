package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Headers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts of a failed task empty no default quorum queue (SOURCE-14). */
@SystemTest
class RabbitMqRestartsIT {
  private static final int MESSAGES = 51;
  private static final int TOPIC_LIMIT = 50_000;

  @AutoClose private static ConnectFixture<RabbitMqTestBroker> fixture;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(SharedRabbitMq.get(), WorkerSettings::withExactlyOnce);
  }

  /** The first messages are JSON, and so are those behind the ones that fail the transform. */
  @ParameterizedTest
  @CsvSource({"requested, 0, 1", "required, 5, 1", "required, 0, 51"})
  void onlyTheFailingMessagesBecomeDeadLetters(String exactlyOnce, int ahead, int failing)
      throws Exception {
    String name = exactlyOnce + "-" + failing;
    List<String> bad = IntStream.range(0, failing).mapToObj(i -> "no JSON " + i).toList();
    List<String> sent = new ArrayList<>();
    IntStream.range(failing, MESSAGES).forEach(i -> sent.add("{\"n\":" + i + "}"));
    sent.addAll(ahead, bad);
    Map<String, String> settings = prepare(name, sent, exactlyOnce);
    settings.put("transforms", "parse");
    settings.put("transforms.parse.type", "com.babelqueue.connect.transforms.ParseJson");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter.schemas.enable", "false");

    restartUntilEmpty(name, settings);

    assertThat(values(name)).hasSize(MESSAGES - failing);
    assertThat(values(name + ".dlq")).hasSize(failing);
  }

  @ParameterizedTest
  @ValueSource(strings = {"requested", "required"})
  void aMessageAboveTheTopicsLimitBecomesADeadLetter(String exactlyOnce) throws Exception {
    String name = exactlyOnce + "-large";
    List<String> sent = new ArrayList<>(List.of("x".repeat(2 * TOPIC_LIMIT)));
    sent.addAll(ReceiverFixture.numbers(2, MESSAGES));

    restartUntilEmpty(name, prepare(name, sent, exactlyOnce));

    assertThat(values(name)).containsAll(sent.subList(1, MESSAGES));
    assertThat(values(name + ".dlq")).containsExactly(sent.get(0));
    Headers headers = fixture.records(name + ".dlq", 1).get(0).headers();
    assertThat(new String(headers.lastHeader(DeadLetterHeaders.DETAIL).value(), UTF_8))
        .contains("rabbitmq.delivery.limit.by.policy");
  }

  /** Fills a queue, creates its topics and returns its source's settings. */
  private static Map<String, String> prepare(String name, List<String> sent, String exactlyOnce)
      throws Exception {
    fixture.broker().createQueue(name);
    fixture.broker().send(name, sent);
    fixture.kafka().createTopic(name, 1, Map.of("max.message.bytes", "" + TOPIC_LIMIT));
    fixture.kafka().createTopic(name + ".dlq", 1, Map.of());
    Map<String, String> settings =
        ConnectFixture.sourceSettings(fixture.broker(), name, name, "message.format", "raw");
    if (exactlyOnce.equals("required")) {
      settings.put("exactly.once.support", exactlyOnce);
      settings.put("transaction.boundary", "connector");
      settings.put("identical.messages", "may-lose");
    }
    return settings;
  }

  private static void restartUntilEmpty(String name, Map<String, String> settings) {
    try (LogWarnings log = LogWarnings.collect()) {
      fixture.rest().put(name, settings);
      fixture.rest().mayFail(name);
      for (int restarts = 0; ; restarts++) {
        int handled = restarts;
        Await.until(
            "the task fails again, or the queue is empty",
            LIMIT,
            () -> failures(log) > handled || fixture.broker().unsettled(name) == 0);
        if (failures(log) == handled) {
          break;
        }
        fixture.rest().restartTask(name, 0);
      }
    }
    fixture.rest().delete(name);
  }

  private static long failures(LogWarnings log) {
    return log.lines().stream().filter(line -> line.contains("Task threw an uncaught")).count();
  }

  private static List<String> values(String topic) {
    try (TopicReader reader = fixture.kafka().committedReader(topic)) {
      return reader.readToEnd(LIMIT).stream()
          .map(record -> new String(record.value(), UTF_8))
          .toList();
    }
  }
}
