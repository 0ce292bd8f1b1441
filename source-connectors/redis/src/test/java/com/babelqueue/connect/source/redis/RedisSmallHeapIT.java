package com.babelqueue.connect.source.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that a worker with 256 MiB of heap cannot hold. */
@SystemTest
class RedisSmallHeapIT {
  private static final Duration LIMIT = OpenReceiver.LIMIT;
  private static final int MIB = 1024 * 1024;

  private static KafkaServer kafka;
  private static ConnectWorkerProcess worker;

  @BeforeAll
  static void start() {
    kafka = KafkaServer.start();
    worker =
        ConnectWorkerProcess.start(
            WorkerSettings.of(kafka).withPlugin(PluginJar.underTest()), "256m");
  }

  @AfterAll
  static void stop() {
    worker.close();
    kafka.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void aMessageOf100MibIsRefusedAndThoseBehindItArrive(String type) throws Exception {
    String name = "huge-" + type;
    try (TestBroker broker = OpenReceiver.queues(RedisTestBroker.start(), type)) {
      broker.createQueue(name);
      broker.send(name, List.of("x".repeat(100 * MIB)));
      broker.send(name, Envelopes.range(0, 10));

      assertArrive(broker, name, 10);

      Await.until(
          "the log names the queue and the setting",
          LIMIT,
          () ->
              worker.warnings().stream()
                  .anyMatch(line -> line.contains(name) && line.contains("max.receive.bytes")));
      worker.rest().awaitRunning(name, 1, LIMIT);
      worker.rest().stop(name);
      worker.rest().awaitState(name, "STOPPED", 0, LIMIT);
      Await.until("only the large one is left", LIMIT, () -> broker.unsettled(name) == 1);
      worker.rest().delete(name);
    }
  }

  /** They are asked for in the numbers of the small ones. */
  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void moreLargeMessagesThanTheHeapHoldsFollowSmallOnes(String type) throws Exception {
    String name = "many-" + type;
    try (TestBroker broker = OpenReceiver.queues(RedisTestBroker.start(), type)) {
      broker.createQueue(name);
      broker.send(name, Envelopes.range(0, 1_000));
      List<String> large = List.of("x".repeat(8 * MIB));
      for (int i = 0; i < 36; i++) {
        broker.send(name, large);
      }
      broker.send(name, Envelopes.range(1_000, 1_010));

      assertArrive(broker, name, 1_010, "poison.policy", "reject");

      Await.until("all are settled", LIMIT, () -> broker.unsettled(name) == 0);
      worker.rest().delete(name);
    }
  }

  private static void assertArrive(TestBroker broker, String name, int count, String... pairs) {
    kafka.createTopic(name, 1, Map.of());
    worker.rest().put(name, ConnectFixture.sourceSettings(broker, name, name, pairs));
    try (TopicReader reader = kafka.reader(name)) {
      assertThat(reader.read(count, LIMIT))
          .extracting(Envelopes::number)
          .isEqualTo(IntStream.range(0, count).boxed().toList());
    }
    assertThat(worker.warnings()).noneMatch(line -> line.contains("OutOfMemoryError"));
  }
}
