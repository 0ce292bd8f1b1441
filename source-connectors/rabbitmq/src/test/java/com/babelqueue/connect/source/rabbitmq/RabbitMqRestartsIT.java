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

/** Restarts of a failed task empty no default quorum queue (SOURCE-20). */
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
  @CsvSource({"requested, 0, 1", "required, 5, 1", "required, 0, 3"})
  void onlyTheFailingMessagesBecomeDeadLetters(String exactlyOnce, int ahead, int failing)
      throws Exception {
    String name = exactlyOnce + "-" + failing;
    List<String> bad = IntStream.range(0, failing).mapToObj(i -> "no JSON " + i).toList();
    List<String> sent = new ArrayList<>();
    IntStream.range(failing, MESSAGES).forEach(i -> sent.add("{\"n\":" + i + "}"));
    sent.addAll(ahead, bad);
    Map<String, String> settings = prepare(name, sent, exactlyOnce);
    parseJson(settings);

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
    assertThat(values(name + ".dlq")).containsExactly(sent.getFirst());
    Headers headers = fixture.records(name + ".dlq", 1).getFirst().headers();
    assertThat(new String(headers.lastHeader(DeadLetterHeaders.DETAIL).value(), UTF_8))
        .contains("rabbitmq.delivery.limit.by.policy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"requested", "required"})
  void aRepairBeforeTheLastDeliveryLeavesTheOtherMessagesMasked(String exactlyOnce)
      throws Exception {
    String name = exactlyOnce + "-masked";
    List<String> sent =
        IntStream.range(0, 21)
            .mapToObj(i -> "{\"card\":\"4111\",\"n\":\"%s\"}".formatted(i == 0 ? "none" : i))
            .toList();
    Map<String, String> settings = prepare(name, List.of(), exactlyOnce);
    fixture.broker().createQueue(name, Map.of("x-queue-type", "quorum", "x-delivery-limit", 3));
    fixture.broker().send(name, sent);
    parseJson(settings);
    settings.put("poison.policy", "dead-letter-topic");
    settings.put("transforms", "parse,mask,cast");
    settings.put("transforms.mask.type", "org.apache.kafka.connect.transforms.MaskField$Value");
    settings.put("transforms.mask.fields", "card");
    settings.put("transforms.cast.type", "org.apache.kafka.connect.transforms.Cast$Value");
    settings.put("transforms.cast.spec", "n:int32");
    restart(name, settings, 2);

    settings.put("transforms", "parse,mask");
    settings.keySet().removeIf(key -> key.startsWith("transforms.cast"));
    fixture.rest().put(name, settings);
    fixture.awaitEmpty(name);

    assertThat(values(name)).hasSize(20).noneMatch(value -> value.contains("4111"));
    assertThat(values(name + ".dlq")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"requested", "required"})
  void aMessageWhoseDeadLetterIsRefusedStaysOnItsQueue(String exactlyOnce) throws Exception {
    String name = exactlyOnce + "-refused";
    List<String> sent = new ArrayList<>(List.of("no JSON"));
    IntStream.range(1, MESSAGES).forEach(i -> sent.add("{\"n\":" + i + "}"));
    Map<String, String> settings = prepare(name, sent, exactlyOnce);
    parseJson(settings);
    fixture.kafka().createTopic(name + "-tiny", 1, Map.of("max.message.bytes", "100"));
    settings.put("dead.letter.topic", name + "-tiny");

    restart(name, settings, 25);

    assertThat(values(name)).hasSize(MESSAGES - 1);
    assertThat(fixture.broker().unsettled(name)).isOne();

    settings.remove("dead.letter.topic");
    fixture.rest().delete(name);
    restartUntilEmpty(name, settings);

    assertThat(values(name + ".dlq")).hasSize(1);
  }

  private static void parseJson(Map<String, String> settings) {
    settings.put("transforms", "parse");
    settings.put("transforms.parse.type", "com.babelqueue.connect.transforms.ParseJson");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter.schemas.enable", "false");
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
    restart(name, settings, Integer.MAX_VALUE);
    fixture.rest().delete(name);
  }

  /**
   * Restarts the task after each failure, until the queue is empty or this many have failed too.
   */
  private static void restart(String name, Map<String, String> settings, int most) {
    try (LogWarnings log = LogWarnings.collect()) {
      fixture.rest().put(name, settings);
      fixture.rest().mayFail(name);
      for (int restarts = 0; ; restarts++) {
        int handled = restarts;
        Await.until(
            "the task fails again, or the queue is empty",
            LIMIT,
            () -> failures(log) > handled || fixture.broker().unsettled(name) == 0);
        if (failures(log) == handled || restarts == most) {
          break;
        }
        fixture.rest().restartTask(name, 0);
      }
    }
  }

  static long failures(LogWarnings log) {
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
