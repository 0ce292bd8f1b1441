package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The scenario of {@link RoundTripContract} for rotated secrets: a sink and a source, whose
 * credentials come from {@code FileConfigProvider}, carry on without a restart when those change.
 */
final class SecretRotation {
  private static final String QUEUE = "rotated";
  private static final String OUT = "rotated-out";
  private static final String BACK = "rotated-back";
  private static final int BATCH = 20;

  /** Less than {@code fatal.after.ms}. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final SinkTest contract;
  private final Stage stage;
  private final TestBroker broker;
  private final Administrator administrator;
  private int sent;

  SecretRotation(SinkTest contract) {
    this.contract = contract;
    this.stage = contract.stage();
    this.broker = contract.broker();
    this.administrator = broker.administrator();
  }

  void run(Map<String, String> shortLocks) throws Exception {
    broker.createQueue(QUEUE);
    stage.createTopic(OUT);
    stage.createTopic(BACK);
    Map<String, String> reading = Stage.envelopeSettings(broker.source(QUEUE, broker.address()));
    reading.putAll(shortLocks);
    reading.put("kafka.topic", BACK);
    try (TempDirectory secrets = TempDirectory.create("secrets");
        TopicReader reader = stage.kafka().reader(BACK)) {
      List<End> ends =
          List.of(new End("source", BACK, secrets.path()), new End("sink", OUT, secrets.path()));
      send();
      ends.get(0).startRefused(reading);
      ends.get(1)
          .startRefused(
              Stage.envelopeSinkSettings(
                  OUT, SinkTest.IN_FLIGHT, contract.sink(QUEUE, broker.address())));
      for (End end : ends) {
        Await.until(end.name + " is refused", LIMIT, end::blamesCredentials);
        end.store(administrator.login(end.rights));
      }
      awaitAll(reader);

      // Now with connections that have worked, and messages in flight.
      send();
      for (End end : ends) {
        Map<String, String> old = end.login;
        end.store(administrator.login(end.rights));
        administrator.revoke(old);
      }
      send();
      awaitAll(reader);
    }
    stage.rest().delete(OUT);
    stage.rest().delete(BACK);
  }

  private void send() throws Exception {
    stage.feed(Stage.numbered(OUT, sent, sent + BATCH));
    sent += BATCH;
  }

  /** A lost connection may repeat messages. */
  private void awaitAll(TopicReader reader) {
    List<String> expected = Envelopes.range(0, sent);
    assertThat(bodies(reader.readUntil(all -> bodies(all).containsAll(expected), LIMIT)))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private static Set<String> bodies(List<ConsumerRecord<byte[], byte[]>> records) {
    return records.stream().map(r -> new String(r.value(), UTF_8)).collect(Collectors.toSet());
  }

  /** One connector and the file with its credentials. */
  private final class End {
    final String type;
    final String name;
    final Path file;
    final List<String> rights;
    Map<String, String> login;

    End(String type, String name, Path secrets) {
      this.type = type;
      this.name = name;
      this.file = secrets.resolve(name + ".properties");
      this.rights =
          LeastRights.of(administrator.section(), type).stream()
              .map(right -> right.replace("orders", QUEUE))
              .toList();
    }

    void startRefused(Map<String, String> settings) throws Exception {
      store(administrator.refusedLogin(rights));
      login.keySet().forEach(key -> settings.put(key, "${file:" + file + ":" + key + "}"));
      settings.put("validate.connection", "false");
      settings.put("reconnect.backoff.max.ms", "500");
      stage.rest().put(name, settings);
      stage.rest().awaitRunning(name, 1, LIMIT);
    }

    void store(Map<String, String> credentials) throws IOException {
      login = credentials;
      Properties properties = new Properties();
      properties.putAll(credentials);
      Path next = file.resolveSibling("next");
      try (Writer out = Files.newBufferedWriter(next)) {
        properties.store(out, null);
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    boolean blamesCredentials() {
      try {
        ObjectName task =
            new ObjectName(
                "babelqueue.connect:type=%s-task,connector=%s,task=0".formatted(type, name));
        String failure =
            (String) ManagementFactory.getPlatformMBeanServer().getAttribute(task, "LastFailure");
        return login.keySet().stream().anyMatch(key -> failure.startsWith(key + ": "));
      } catch (JMException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
