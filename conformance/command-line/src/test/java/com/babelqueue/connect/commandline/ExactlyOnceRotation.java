package com.babelqueue.connect.commandline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.RunningWorker;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Revokes the login of an exactly-once connector that is busy, and gives its provider another. */
record ExactlyOnceRotation(
    TestBroker broker, KafkaServer kafka, RunningWorker worker, Path folder) {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int BEFORE = 600;
  private static final int ALL = 700;

  /** The permissions that rows of the docs list, for another queue than theirs. */
  static List<String> rights(TestBroker broker, String queue, String... rows) {
    return Stream.of(rows)
        .flatMap(row -> LeastRights.of(broker.administrator().section(), row).stream())
        .map(right -> right.replace("orders", queue))
        .toList();
  }

  void ofSource() throws Exception {
    String name = create("source");
    Map<String, String> settings = Stage.envelopeSettings(broker.source(name, broker.address()));
    settings.put("kafka.topic", name);
    settings.put("exactly.once.support", "required");
    settings.put("transaction.boundary", "connector");
    broker.send(name, Envelopes.range(0, BEFORE));
    Login login = new Login(name, settings, rights(broker, name, "source"));
    try (TopicReader reader = kafka.committedReader(name)) {
      reader.read(1, LIMIT);

      login.rotate();
      System.out.println(name + " rotated with " + broker.unsettled(name) + " to go");
      broker.send(name, Envelopes.range(BEFORE, ALL));

      reader.read(ALL, LIMIT);
      Await.until(name + " is empty", LIMIT, () -> broker.unsettled(name) == 0);
      assertThat(reader.readToEnd(LIMIT))
          .extracting(record -> new String(record.value(), UTF_8))
          .containsExactlyInAnyOrderElementsOf(Envelopes.range(0, ALL));
    }
    worker.rest().delete(name);
  }

  void ofSink() throws Exception {
    String name = create("sink");
    Map<String, String> settings = Stage.envelopeSettings(broker.sink(name, broker.address()));
    settings.put("topics", name);
    settings.put("delivery.guarantee", "exactly-once");
    settings.put("consumer.override.isolation.level", "read_committed");
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    Login login =
        new Login(name, settings, rights(broker, name, "sink", "delivery.guarantee=exactly-once"));
    try (TopicWriter writer = kafka.writer()) {
      for (int number = 0; number < ALL; number++) {
        writer.write(name, null, Envelopes.of(number).getBytes(UTF_8), List.of());
        if (number == BEFORE) {
          Await.until(name + " has begun", LIMIT, () -> broker.ready(name) > 0);
          login.rotate();
        }
      }
    }
    Await.until(name + " has sent all", LIMIT, () -> broker.ready(name) >= ALL);
    worker.rest().delete(name);
    Await.until(
        name + " has committed",
        LIMIT,
        () -> kafka.committed("connect-" + name, new TopicPartition(name, 0)) == ALL);
    assertThat(broker.ready(name)).isEqualTo(ALL);
    assertThat(broker.take(name, ALL, LIMIT))
        .extracting(NativeMessage::text)
        .isEqualTo(Envelopes.range(0, ALL));
  }

  private String create(String type) throws Exception {
    String name = broker.name() + "-once-" + type;
    broker.createQueue(name);
    kafka.createTopic(name, 1, Map.of());
    kafka.createTopic(name + ".dlq", 1, Map.of());
    return name;
  }

  /** Starts a connector whose login is in files, and has the next one ready. */
  private final class Login {
    private final Path secrets;
    private final Map<String, String> first;
    private final Map<String, String> second;

    Login(String name, Map<String, String> settings, List<String> rights) throws Exception {
      secrets = Files.createDirectory(folder.resolve(name));
      first = broker.administrator().login(rights);
      second = broker.administrator().login(rights);
      store(first);
      first.keySet().forEach(key -> settings.put(key, "${dir:" + secrets + ":" + key + "}"));
      // So that the backlog outlasts the rotation.
      settings.put("max.in.flight.messages", "10");
      settings.put("validate.connection", "false");
      worker.rest().put(name, settings);
    }

    void rotate() throws Exception {
      store(second);
      assertThat(broker.administrator().revoke(first)).isTrue();
    }

    private void store(Map<String, String> login) throws Exception {
      for (Map.Entry<String, String> secret : login.entrySet()) {
        Files.writeString(secrets.resolve(secret.getKey()), secret.getValue());
      }
    }
  }
}
