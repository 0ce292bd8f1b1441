package com.babelqueue.connect.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.OrdinaryTraffic;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The released jars run exactly-once, their worker is killed with messages in flight, and today's
 * jars take over its connectors and offsets. Each source runs twice, with envelopes and with
 * ordinary messages.
 */
@SystemTest
class UpgradeIT {
  private static final List<String> PLUGINS =
      List.of(
          "source-connectors/rabbitmq",
          "source-connectors/redis",
          "sink-connectors/rabbitmq",
          "sink-connectors/redis");

  /** The settings that 2.1.0 began to demand, and without which an older connector must go on. */
  private static final List<String> DEMANDED_IN_VALIDATION =
      List.of("redis.list.push", "redis.frame.enabled");

  private static final Duration LIMIT = Stage.LIMIT;
  private static final String HEAP = "384m";

  private static final int BEFORE = 100;
  private static final int ALL = 150;
  private static final List<Integer> NUMBERS = IntStream.range(0, ALL).boxed().toList();

  /** How many ordinary messages come before the first repeat. */
  private static final int DISTINCT = 10;

  /** Single, empty and recurring bodies and runs of one, in stretches too short to miss any. */
  private static final List<String> ORDINARY = ordinary();

  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  @TempDir Path gates;
  private KafkaServer kafka;
  private List<String> notYetDemanded;

  private static List<String> ordinary() {
    OrdinaryTraffic traffic = new OrdinaryTraffic(45);
    List<String> bodies = new ArrayList<>();
    while (bodies.size() < ALL) {
      bodies.addAll(traffic.drawn(DISTINCT, 30_000));
      bodies.addAll(List.of("", ""));
      bodies.addAll(traffic.drawn(8, 3));
      bodies.addAll(traffic.drawn(10, 1));
    }
    return List.copyOf(bodies.subList(0, ALL));
  }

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
  void takesOverFromTheLastRelease() throws Exception {
    takeOverFrom(Release.last());
  }

  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.compatibility.Release#older")
  void takesOverFromAnOlderRelease(Release release) throws Exception {
    takeOverFrom(release);
  }

  private void takeOverFrom(Release release) throws Exception {
    notYetDemanded = release.isBefore("2b75c1801") ? DEMANDED_IN_VALIDATION : List.of();
    List<Path> released = new ArrayList<>();
    for (String plugin : PLUGINS) {
      released.add(release.plugin(plugin));
    }
    kafka = started(KafkaServer.start());
    TestBroker rabbitMq = started(RabbitMqTestBroker.start());
    RedisStreamBroker streams = started(RedisStreamBroker.start());
    TestBroker redis = streams.redis();
    // The first release bridges other messages than envelopes only as poison.
    Map<String, String> raw =
        release.isFirst() ? Map.of("poison.policy", "forward") : Map.of("message.format", "raw");
    // The upgrade step, which releases without this setting accept too.
    Map<String, String> ordinary = new HashMap<>(raw);
    ordinary.put("identical.messages", "may-lose");
    // From 1.1.0 on, the offset of a queue that has repeated itself names no message by its
    // content.
    int recognized = Release.all().indexOf(release) < 2 ? DISTINCT : 0;
    List<Source> sources =
        List.of(
            new Source("rabbitmq-in", rabbitMq, Map.of()),
            new Source("list-in", redis, Map.of()),
            new Source("stream-in", streams, Map.of()),
            new OrdinarySource("rabbitmq-ordinary", rabbitMq, ordinary, recognized),
            new OrdinarySource("list-ordinary", redis, ordinary, recognized),
            new OrdinarySource("stream-ordinary", streams, raw, ALL));
    List<String> envelopes = Envelopes.range(0, ALL);
    // RabbitMQ's sink has no exactly-once.
    List<Sink> sinks =
        List.of(
            new Sink("rabbitmq-out", rabbitMq, Map.of(), envelopes, false),
            new Sink("list-out", redis, Map.of(), envelopes, true),
            new Sink("list-ordinary-out", redis, raw, ORDINARY, true));
    WorkerSettings cluster = WorkerSettings.of(kafka).withExactlyOnce();

    // The sinks commit no offset, so all that they send is in flight at the kill.
    ConnectWorkerProcess old =
        worker(cluster.withProperty("offset.flush.interval.ms", "3600000"), released);
    feed(sources, sinks, 0, BEFORE);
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
    feed(sources, sinks, BEFORE, ALL);

    for (Source source : sources) {
      source.assertEachMessageIsInKafka(upgraded.rest());
    }
    for (Sink sink : sinks) {
      sink.assertEachRecordArrived();
    }
  }

  private ConnectWorkerProcess worker(WorkerSettings settings, List<Path> plugins) {
    return started(
        ConnectWorkerProcess.start(settings.withPlugin(plugins.toArray(Path[]::new)), HEAP));
  }

  private void feed(List<Source> sources, List<Sink> sinks, int from, int to) throws Exception {
    for (Source source : sources) {
      source.send(from, to);
    }
    try (TopicWriter writer = kafka.writer()) {
      for (Sink sink : sinks) {
        for (String body : sink.bodies.subList(from, to)) {
          writer.write(sink.name, null, body.getBytes(UTF_8), List.of());
        }
      }
    }
  }

  /** A source connector, its queue and its topic, all of one name. */
  private class Source {
    final String name;
    final TestBroker broker;
    private final Map<String, String> format;
    private final TcpProxy proxy;
    private final TopicReader committed;
    private final Path gate;

    Source(String name, TestBroker broker, Map<String, String> format) throws Exception {
      this.name = name;
      this.broker = broker;
      this.format = format;
      broker.createQueue(name);
      kafka.createTopic(name, 1, Map.of());
      proxy = started(TcpProxy.to(broker.address()));
      committed = started(kafka.committedReader(name));
      gate = Files.createFile(gates.resolve(name));
    }

    void send(int from, int to) throws Exception {
      for (String body : Envelopes.range(from, to)) {
        broker.send(name, NativeMessage.of(body, Map.of("tenant", "a")));
      }
    }

    void start(ConnectRest worker) {
      Map<String, String> settings = Stage.envelopeSettings(broker.source(name, proxy.address()));
      settings.keySet().removeAll(notYetDemanded);
      settings.putAll(ProducerGate.settings(gate));
      settings.putAll(format);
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

    void assertEachMessageIsInKafka(ConnectRest worker) {
      committed.read(ALL, LIMIT);
      Await.until(name + " is empty", LIMIT, () -> broker.unsettled(name) == 0);
      worker.awaitRunning(name, 1, LIMIT);

      check(committed.readToEnd(LIMIT));
    }

    void check(List<ConsumerRecord<byte[], byte[]>> records) {
      assertThat(records.stream().map(Envelopes::number))
          .as("committed records of %s", name)
          .containsExactlyInAnyOrderElementsOf(NUMBERS);
    }
  }

  /** The same with messages that have no id, or one that equal messages share. */
  private final class OrdinarySource extends Source {
    private final OrdinaryTraffic traffic = new OrdinaryTraffic(0);

    /** So many of the first messages must not be duplicated. */
    private final int recognized;

    OrdinarySource(String name, TestBroker broker, Map<String, String> format, int recognized)
        throws Exception {
      super(name, broker, format);
      this.recognized = recognized;
    }

    @Override
    void send(int from, int to) throws Exception {
      int middle = (from + to) / 2;
      traffic.send(broker, name, ORDINARY.subList(from, middle), false);
      traffic.send(broker, name, ORDINARY.subList(middle, to), true);
    }

    /** From a queue's first repeat on, nobody can say after a kill what is in Kafka. */
    @Override
    void check(List<ConsumerRecord<byte[], byte[]>> records) {
      List<String> arrived = OrdinaryTraffic.bodies(records);
      List<String> certain = ORDINARY.subList(0, recognized);

      OrdinaryTraffic.assertNoLoss(ORDINARY, arrived, true);
      assertThat(arrived.stream().filter(certain::contains))
          .as("records of %s that nothing can be mistaken for", name)
          .containsExactlyElementsOf(certain);
      assertThat(arrived.size() - ALL).as("duplicates in %s", name).isLessThanOrEqualTo(BEFORE);
    }
  }

  /** A sink connector, its topic and its queue, all of one name. */
  private final class Sink {
    private final String name;
    private final TestBroker broker;
    private final Map<String, String> format;
    private final List<String> bodies;
    private final boolean exactlyOnce;

    Sink(
        String name,
        TestBroker broker,
        Map<String, String> format,
        List<String> bodies,
        boolean exactlyOnce) {
      this.name = name;
      this.broker = broker;
      this.format = format;
      this.bodies = bodies;
      this.exactlyOnce = exactlyOnce;
      kafka.createTopic(name, 1, Map.of());
    }

    void start(ConnectRest worker) throws Exception {
      broker.createQueue(name);
      Map<String, String> settings =
          Stage.envelopeSinkSettings(name, 1_000, broker.sink(name, broker.address()));
      settings.keySet().removeAll(notYetDemanded);
      settings.putAll(format);
      settings.put("validate.connection", "false");
      if (exactlyOnce) {
        settings.put("delivery.guarantee", "exactly-once");
        settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
        settings.put("consumer.override.isolation.level", "read_committed");
      }
      worker.put(name, settings);
    }

    private long committed() {
      return kafka.committed("connect-" + name, new TopicPartition(name, 0));
    }

    void awaitSentAndNotCommitted() {
      Await.until(name + " has its messages", LIMIT, () -> broker.ready(name) >= BEFORE);
      assertThat(committed()).as("committed offset of %s", name).isLessThan(BEFORE);
    }

    void assertEachRecordArrived() throws Exception {
      Await.until(name + " has committed all", LIMIT, () -> committed() == ALL);

      Stream<String> arrived =
          broker.take(name, (int) broker.ready(name), LIMIT).stream().map(NativeMessage::text);
      assertThat(exactlyOnce ? arrived : arrived.distinct())
          .as("messages in %s", name)
          .containsExactlyElementsOf(bodies);
    }
  }
}
