package com.babelqueue.connect.manual;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerAccess;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.allbrokers.OrderedQueues;
import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Posts each broker's examples as users copy them, to a cold worker on a quarter of a core, with
 * Kafka's default timings and the JVM's default compilers. Only addresses, credentials and the
 * names of queues and topics change.
 */
@SystemTest
class ExamplesIT {
  /** Needs an identity provider; RedisTokenTest runs it. */
  private static final String WITH_TOKEN = "redis-source-token.json";

  /** What a container's CPU limit does, without root: one core, for 25 ms of every 100. */
  private static final String THROTTLE =
      """
      core=$(taskset -cp $0 | grep -o '[0-9]*$')
      until taskset -acp $core $0; do sleep 0.1; done
      while kill -STOP $0; do sleep 0.075; kill -CONT $0; sleep 0.025; done
      """;

  private static KafkaServer kafka;
  private static ConnectWorkerProcess worker;
  private static ChildProcess throttle;

  @BeforeAll
  static void start(@TempDir Path folder) {
    assumeTrue(ChildProcess.program("taskset").isPresent(), "needs taskset on the PATH");
    kafka = KafkaServer.start(Map.of("auto.create.topics.enable", "false"));
    worker = start(WorkerSettings.of(kafka).withPlugin(BridgeCluster.plugins()));
    throttle =
        ChildProcess.start(
            "throttle",
            new ProcessBuilder("sh", "-c", THROTTLE, Long.toString(worker.pid())),
            folder.resolve("throttle"));
  }

  private static ConnectWorkerProcess start(WorkerSettings settings) {
    return ConnectWorkerProcess.start(
        settings.withStockDefaults(), "1g", List.of("-XX:+UseG1GC", "-XX:ActiveProcessorCount=1"));
  }

  @AfterAll
  static void stop() {
    if (throttle != null) {
      throttle.kill();
      worker.kill();
      worker.close();
    }
    if (kafka != null) {
      kafka.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyExampleIsAcceptedAtOnceAndMovesAMessage(BrokerKind kind) throws Exception {
    try (BrokerAccess access = kind.start();
        Stream<Path> all =
            Files.list(Path.of(System.getProperty("babelqueue.root"), "config-examples"))) {
      if (access.client() instanceof RabbitMqTestBroker rabbit) {
        assumeTrue(rabbit.isRabbitMq(), () -> InstalledServers.missing("rabbitmq-server"));
      }
      List<String> names =
          all.map(file -> file.getFileName().toString())
              .filter(file -> file.startsWith(kind.label() + "-") && !file.equals(WITH_TOKEN))
              .map(file -> file.replace(".json", ""))
              .sorted()
              .toList();
      assertThat(names).contains(kind.label() + "-source", kind.label() + "-sink");
      for (String name : names) {
        TestBroker broker =
            name.startsWith("redis-stream")
                ? RedisStreamBroker.on((RedisTestBroker) access.client())
                : access.client();
        if (name.endsWith("exactly-once")) {
          WorkerSettings settings = WorkerSettings.of(kafka).withExactlyOnce();
          try (var transactional = start(settings.withPlugin(BridgeCluster.plugins()))) {
            run(name, broker, transactional);
          }
        } else {
          run(name, broker, worker);
        }
      }
    }
    assertThat(throttle.isAlive()).as(throttle.outputTail()).isTrue();
  }

  private static void run(String name, TestBroker broker, ConnectWorkerProcess on)
      throws Exception {
    Map<String, String> settings = ConnectorExample.read(name + ".json").settings();
    settings.replaceAll((key, value) -> value.replaceAll("^(orders|shipping|offers|events)", name));
    settings.putAll(broker.connection(broker.address()));
    String queue = name;
    if (name.endsWith("pattern")) {
      queue += "-1";
      settings.putAll(managementAddress(broker));
    }
    String topic = queue;
    boolean sessions = settings.containsKey("servicebus.sessions.enabled");
    if (settings.getOrDefault("sqs.queues", "").endsWith(".fifo")) {
      queue += ".fifo";
    }
    if (sessions) {
      ((ServiceBusTestBroker) broker).createQueue(queue, EntityOptions.standard().withSessions());
    } else if (name.startsWith("rabbitmq-stream")) {
      ((RabbitMqTestBroker) broker).createQueue(queue, Map.of("x-queue-type", "stream"));
    } else {
      broker.createQueue(queue);
    }
    String body = "{\"example\": \"" + name + "\"}";

    if (settings.containsKey("topics")) {
      kafka.createTopic(name, 1, Map.of());
      try (TopicWriter writer = kafka.writer()) {
        writer.write(name, null, body.getBytes(UTF_8), List.of());
      }
      on.rest().verbatim().put(name, settings);
      assertThat(broker.take(queue, 1, LIMIT))
          .extracting(NativeMessage::text)
          .containsExactly(body);
    } else {
      if (sessions) {
        OrderedQueues.send(broker, queue, "session", List.of(body));
      } else {
        broker.send(queue, List.of(body));
      }
      on.rest().verbatim().put(name, settings);
      try (TopicReader reader = kafka.reader(topic)) {
        assertThat(reader.read(1, LIMIT).getFirst().value()).asString(UTF_8).isEqualTo(body);
      }
    }
    on.rest().delete(name);
  }

  private static Map<String, String> managementAddress(TestBroker broker) {
    if (broker instanceof RabbitMqTestBroker rabbit) {
      return Map.of("rabbitmq.management.url", rabbit.startManagement());
    }
    return broker instanceof ServiceBusTestBroker bus
        ? Map.of("servicebus.management.url", bus.managementUrl())
        : Map.of();
  }
}
