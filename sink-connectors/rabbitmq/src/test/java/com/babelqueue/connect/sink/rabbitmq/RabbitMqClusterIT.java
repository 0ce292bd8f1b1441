package com.babelqueue.connect.sink.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqCluster;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Source and sink, with their plugin jars in one worker, on a cluster whose nodes fail. */
@SystemTest
class RabbitMqClusterIT {
  private static final int LAST = RabbitMqCluster.NODES - 1;

  /** How many messages have to get through before, during and after each fault. */
  private static final int FLOW = 200;

  private static RabbitMqCluster cluster;
  private static ConnectFixture<RabbitMqTestBroker> fixture;

  @BeforeAll
  static void start() {
    cluster = RabbitMqCluster.start();
    fixture =
        ConnectFixture.start(
            cluster.client(0),
            worker -> worker.withPlugin(PluginJar.of("source-connectors/rabbitmq")));
  }

  @AfterEach
  void deleteConnectors() {
    fixture.rest().connectors().forEach(fixture.rest()::delete);
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void nothingIsLostWhenTheLeaderIsKilledDrainedOrStopped() throws Exception {
    try (RabbitMqTestBroker client = cluster.client(0)) {
      client.createQueue("orders");
    }
    connectSink("orders");
    connectSource("orders", "orders");

    try (Load load = new Load("orders")) {
      load.awaitFlow();

      int killed = cluster.leader("orders");
      cluster.kill(killed);
      load.awaitFlow();
      cluster.restart(killed);

      int drained = cluster.leader("orders");
      cluster.drain(drained);
      load.awaitFlow();
      cluster.revive(drained);

      int stopped = cluster.leader("orders");
      cluster.stop(stopped);
      load.awaitFlow();
      cluster.restart(stopped);

      load.finish();
    }
    assertThat(connectionsLost("orders")).as("the faults hit the source").isPositive();
    assertThat(fixture.kafka().topics()).noneMatch(topic -> topic.endsWith(".dlq"));
  }

  @Test
  void aStreamIsReadFromTheOnlyNodeThatHasAReplica() throws Exception {
    try (RabbitMqTestBroker client = cluster.client(LAST)) {
      client.createQueue("events", Map.of("x-queue-type", "stream", "x-initial-cluster-size", 1));
      client.send("events", Envelopes.range(0, FLOW));
    }

    connectSource("events", "events", "rabbitmq.stream.offset", "first", "fatal.after.ms", "0");

    awaitRecords("events", FLOW);
    assertThat(fixture.records("events", FLOW))
        .extracting(Envelopes::number)
        .isEqualTo(IntStream.range(0, FLOW).boxed().toList());
  }

  /** With {@code fatal.after.ms=0} a task fails at once on what it takes for a wrong setting. */
  @Test
  void aClassicQueueOnAStoppedNodeIsAnOutage() throws Exception {
    try (RabbitMqTestBroker client = cluster.client(LAST)) {
      client.createQueue("bills", Map.of());
    }
    connectSink("bills", "fatal.after.ms", "0", "refused.timeout.ms", "0");
    connectSource("bills", "bills", "fatal.after.ms", "0");

    try (Load load = new Load("bills")) {
      load.awaitFlow();

      cluster.stop(LAST);
      try (LogWarnings warnings = LogWarnings.collect()) {
        Await.until(
            "the source has been refused its queue",
            LIMIT,
            () ->
                !failures().isEmpty()
                    || String.valueOf(TaskCounters.of("bills").get("LastFailure"))
                        .contains("NOT_FOUND"));
        // A sink checks its queue when it connects.
        fixture.rest().restartTask("bills-out", 0);
        Await.until(
            "the sink has been refused its queue",
            LIMIT,
            () ->
                !failures().isEmpty()
                    || warnings.lines().stream()
                        .anyMatch(
                            line -> line.contains("bills-out") && line.contains("NOT_FOUND")));
        assertThat(failures()).isEmpty();
      } finally {
        cluster.restart(LAST);
      }

      load.finish();
    }
  }

  @Test
  void aQueueOnAStoppedNodeDoesNotHoldUpTheOthers() throws Exception {
    try (RabbitMqTestBroker client = cluster.client(LAST)) {
      client.createQueue("shop-down", Map.of());
    }
    String management;
    try (RabbitMqTestBroker client = cluster.client(0)) {
      client.createQueue("shop-up", Map.of());
      management = client.startManagement();
    }
    connectSink(
        "shop",
        "rabbitmq.queue",
        "shop-${key}",
        "kafka.bootstrap.servers",
        fixture.kafka().bootstrapServers(),
        "rabbitmq.queue.allowed",
        "shop-*",
        "rabbitmq.queue.declare",
        "active");
    connectSource(
        "shop", "shop-*", "rabbitmq.management.url", management, "queues.refresh.ms", "500");
    Await.until(
        "the source is connected", LIMIT, () -> TaskCounters.of("shop").get("Connected").equals(1));

    cluster.stop(LAST);
    try (TopicWriter writer = fixture.kafka().writer()) {
      for (int i = 0; i < 20; i++) {
        String key = i % 2 == 0 ? "down" : "up";
        writer.write("shop-out", key.getBytes(UTF_8), Envelopes.of(i).getBytes(UTF_8), List.of());
      }
      awaitRecords("shop", 10);
    } finally {
      cluster.restart(LAST);
    }

    try (TopicReader reader = fixture.kafka().reader("shop")) {
      assertThat(
              reader.readUntil(
                  all -> all.stream().map(Envelopes::number).distinct().count() == 20, LIMIT))
          .extracting(Envelopes::number)
          .containsAll(IntStream.range(0, 20).boxed().toList());
    }
  }

  private static long connectionsLost(String connector) {
    return (Long) TaskCounters.of(connector).get("ConnectionsLost");
  }

  private static void connectSource(String name, String queues, String... pairs) {
    fixture.kafka().createTopic(name, 1, Map.of());
    connect(name, ConnectFixture.sourceSettings(fixture.broker(), queues, name), pairs);
  }

  private static void connectSink(String queue, String... pairs) {
    String name = queue + "-out";
    RabbitMqTestBroker broker = fixture.broker();
    fixture.kafka().createTopic(name, 1, Map.of());
    connect(
        name, Stage.envelopeSinkSettings(name, FLOW, broker.sink(queue, broker.address())), pairs);
  }

  private static void connect(String name, Map<String, String> settings, String... pairs) {
    settings.remove("rabbitmq.uri");
    settings.put("rabbitmq.addresses", cluster.addresses());
    settings.put("reconnect.backoff.max.ms", "1000");
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    fixture.rest().put(name, settings);
    fixture.rest().awaitRunning(name, 1, LIMIT);
  }

  private static void awaitRecords(String topic, int count) {
    try (TopicReader reader = fixture.kafka().reader(topic)) {
      int arrived =
          reader.readUntil(all -> all.size() >= count || !failures().isEmpty(), LIMIT).size();
      assertThat(failures()).isEmpty();
      assertThat(arrived).as("records in %s", topic).isGreaterThanOrEqualTo(count);
    }
  }

  private static List<String> failures() {
    return fixture.rest().connectors().stream()
        .flatMap(name -> fixture.rest().status(name).failure().stream())
        .toList();
  }

  /** Writes to a sink's topic without a pause, and follows what the source brings back. */
  private static final class Load implements AutoCloseable {
    private final TopicReader reader;
    private final AtomicInteger written = new AtomicInteger();
    private final AtomicBoolean writing = new AtomicBoolean(true);
    private final CompletableFuture<Void> writer;

    // Owned by the test's thread.
    private final BitSet arrived = new BitSet();
    private int read;

    Load(String queue) {
      reader = fixture.kafka().reader(queue);
      writer =
          CompletableFuture.runAsync(() -> write(queue + "-out"), work -> new Thread(work).start());
    }

    private void write(String topic) {
      try (TopicWriter records = fixture.kafka().writer()) {
        while (writing.get()) {
          records.write(topic, null, Envelopes.of(written.get()).getBytes(UTF_8), List.of());
          written.incrementAndGet();
        }
      }
    }

    /** Waits for all that was written so far, and for more. */
    void awaitFlow() {
      awaitFirst(written.get() + FLOW);
    }

    void finish() {
      writing.set(false);
      writer.join();
      awaitFirst(written.get());
    }

    private void awaitFirst(int count) {
      reader.readUntil(
          all -> {
            while (read < all.size()) {
              arrived.set(Envelopes.number(all.get(read++)));
            }
            return arrived.nextClearBit(0) >= count || !failures().isEmpty();
          },
          LIMIT);
      assertThat(failures()).isEmpty();
      assertThat(arrived.nextClearBit(0)).as("first missing message").isGreaterThanOrEqualTo(count);
    }

    @Override
    public void close() {
      writing.set(false);
      reader.close();
      writer.join();
    }
  }
}
