package com.babelqueue.connect.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The released jars run exactly-once, their worker is killed with messages in flight, and today's
 * jars take over its connectors and offsets.
 */
class UpgradeIT {
  private static final List<String> PLUGINS =
      List.of(
          "source-connectors/rabbitmq",
          "source-connectors/redis",
          "sink-connectors/rabbitmq",
          "sink-connectors/redis");

  private static final Duration LIMIT = Stage.LIMIT;
  private static final String HEAP = "384m";

  /** The topic that the sinks read, and the queues that they write. */
  private static final String OUT = "out";

  private static final int BEFORE = 100;
  private static final int ALL = 150;
  private static final List<Integer> NUMBERS = IntStream.range(0, ALL).boxed().toList();

  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  @TempDir Path gates;
  private KafkaServer kafka;

  @AfterEach
  void stop() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
  }

  private <T extends AutoCloseable> T started(T resource) {
    started.push(resource);
    return resource;
  }

  @Test
  void todaysJarsTakeOverFromAKilledWorkerOfTheRelease() throws Exception {
    List<Path> released = new ArrayList<>();
    for (String plugin : PLUGINS) {
      released.add(Jars.releasedPlugin(plugin));
    }
    kafka = started(KafkaServer.start());
    TestBroker rabbitMq = started(RabbitMqTestBroker.start());
    RedisStreamBroker streams = started(RedisStreamBroker.start());
    TestBroker redis = streams.redis();
    List<Source> sources =
        List.of(
            new Source("rabbitmq-in", rabbitMq),
            new Source("list-in", redis),
            new Source("stream-in", streams));
    // RabbitMQ's sink has no exactly-once.
    List<Sink> sinks =
        List.of(new Sink("rabbitmq-out", rabbitMq, false), new Sink("list-out", redis, true));
    kafka.createTopic(OUT, 1, Map.of());
    WorkerSettings cluster = WorkerSettings.of(kafka).withExactlyOnce();

    // The sinks commit no offset, so all that they send is in flight at the kill.
    ConnectWorkerProcess old =
        worker(cluster.withProperty("offset.flush.interval.ms", "3600000"), released);
    feed(sources, 0, BEFORE);
    for (Sink sink : sinks) {
      sink.start(old.rest());
    }
    sources.forEach(source -> source.start(old.rest()));
    sinks.forEach(Sink::awaitSentAndNotCommitted);
    for (Source source : sources) {
      source.commitWithoutAcknowledging();
    }
    old.kill();
    sources.forEach(Source::reconnect);

    ConnectWorkerProcess upgraded = worker(cluster, PLUGINS.stream().map(PluginJar::of).toList());
    feed(sources, BEFORE, ALL);

    for (Source source : sources) {
      source.assertEachMessageIsInKafkaOnce(upgraded.rest());
    }
    for (Sink sink : sinks) {
      sink.assertEachRecordArrived();
    }
  }

  private ConnectWorkerProcess worker(WorkerSettings settings, List<Path> plugins) {
    return started(
        ConnectWorkerProcess.start(settings.withPlugin(plugins.toArray(Path[]::new)), HEAP));
  }

  private void feed(List<Source> sources, int from, int to) throws Exception {
    try (TopicWriter writer = kafka.writer()) {
      for (String body : Envelopes.range(from, to)) {
        writer.write(OUT, null, body.getBytes(UTF_8), List.of());
        for (Source source : sources) {
          source.broker.send(source.name, NativeMessage.of(body, Map.of("tenant", "a")));
        }
      }
    }
  }

  /** A source connector, its queue and its topic, all of one name. */
  private final class Source {
    private final String name;
    private final TestBroker broker;
    private final TcpProxy proxy;
    private final TopicReader committed;
    private final Path gate;

    Source(String name, TestBroker broker) throws Exception {
      this.name = name;
      this.broker = broker;
      broker.createQueue(name);
      kafka.createTopic(name, 1, Map.of());
      proxy = started(TcpProxy.to(broker.address()));
      committed = started(kafka.committedReader(name));
      gate = Files.createFile(gates.resolve(name));
    }

    void start(ConnectRest worker) {
      Map<String, String> settings = Stage.settings(broker.source(name, proxy.address()));
      settings.putAll(ProducerGate.settings(gate));
      settings.put("kafka.topic", name);
      settings.put("exactly.once.support", "required");
      settings.put("transaction.boundary", "connector");
      settings.put("validate.connection", "false");
      settings.put("reconnect.backoff.max.ms", "1000");
      // The next worker waits until the transactions of the killed one are over.
      settings.put("producer.override.transaction.timeout.ms", "15000");
      worker.put(name, settings);
    }

    /** The broker is cut off before the first record is written, so it sees no acknowledgement. */
    void commitWithoutAcknowledging() throws IOException {
      Await.until(
          name + " has a record to write", LIMIT, () -> Files.readString(gate).equals(name));
      proxy.stall();
      Files.delete(gate);
      committed.read(1, LIMIT);
    }

    void reconnect() {
      proxy.dropConnections();
      proxy.unstall();
    }

    void assertEachMessageIsInKafkaOnce(ConnectRest worker) {
      committed.read(ALL, LIMIT);
      Await.until(name + " is empty", LIMIT, () -> broker.unsettled(name) == 0);
      worker.awaitRunning(name, 1, LIMIT);

      assertThat(committed.readToEnd(LIMIT).stream().map(Envelopes::number))
          .as("committed records of %s", name)
          .containsExactlyInAnyOrderElementsOf(NUMBERS);
    }
  }

  /** A sink connector and its queue, of one name. */
  private final class Sink {
    private final String name;
    private final TestBroker broker;
    private final boolean exactlyOnce;

    Sink(String name, TestBroker broker, boolean exactlyOnce) {
      this.name = name;
      this.broker = broker;
      this.exactlyOnce = exactlyOnce;
    }

    void start(ConnectRest worker) throws Exception {
      broker.createQueue(name);
      Map<String, String> settings =
          Stage.sinkSettings(OUT, 1_000, broker.sink(name, broker.address()));
      settings.put("validate.connection", "false");
      if (exactlyOnce) {
        settings.put("delivery.guarantee", "exactly-once");
        settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
        settings.put("consumer.override.isolation.level", "read_committed");
      }
      worker.put(name, settings);
    }

    private long committed() {
      return kafka.committed("connect-" + name, new TopicPartition(OUT, 0));
    }

    void awaitSentAndNotCommitted() {
      Await.until(name + " has its messages", LIMIT, () -> broker.ready(name) >= BEFORE);
      assertThat(committed()).as("committed offset of %s", name).isLessThan(BEFORE);
    }

    void assertEachRecordArrived() throws Exception {
      Await.until(name + " has committed all", LIMIT, () -> committed() == ALL);

      Stream<String> bodies =
          broker.take(name, (int) broker.ready(name), LIMIT).stream().map(NativeMessage::text);
      assertThat(exactlyOnce ? bodies : bodies.distinct())
          .as("messages in %s", name)
          .containsExactlyElementsOf(Envelopes.range(0, ALL));
    }
  }
}
