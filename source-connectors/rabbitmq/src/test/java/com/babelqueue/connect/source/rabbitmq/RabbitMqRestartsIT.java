package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts of a failed task empty no default quorum queue (SOURCE-14). */
@SystemTest
class RabbitMqRestartsIT {
  private static final int MESSAGES = 51;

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
    fixture.broker().createQueue(name);
    fixture.broker().send(name, sent);
    fixture.kafka().createTopic(name, 1, Map.of());
    fixture.kafka().createTopic(name + ".dlq", 1, Map.of());
    Map<String, String> settings = ConnectFixture.sourceSettings(fixture.broker(), name, name);
    settings.put("message.format", "raw");
    settings.put("transforms", "parse");
    settings.put("transforms.parse.type", "com.babelqueue.connect.transforms.ParseJson");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter.schemas.enable", "false");
    if (exactlyOnce.equals("required")) {
      settings.put("exactly.once.support", exactlyOnce);
      settings.put("transaction.boundary", "connector");
      settings.put("identical.messages", "may-lose");
    }

    restartUntilEmpty(name, settings);

    assertThat(values(name)).hasSize(MESSAGES - failing);
    assertThat(values(name + ".dlq")).hasSize(failing);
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
