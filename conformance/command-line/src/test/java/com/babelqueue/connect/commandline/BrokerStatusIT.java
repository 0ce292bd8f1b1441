package com.babelqueue.connect.commandline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.SendRefusal;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.ConnectorStatus;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Puts a source and a sink of each broker into each state of that broker in which nothing flows, in
 * one worker. The command line's {@code StatusIT} has the states of Kafka.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class BrokerStatusIT {
  private static final Duration LIMIT = Stage.LIMIT;
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final List<TestBroker> brokers = new ArrayList<>();
  private final Map<TestBroker, TlsEndpoint> listeners = new HashMap<>();
  private final List<Bridge> bridges = new ArrayList<>();
  private final Map<String, Long> lags = new HashMap<>();
  private final SoftAssertions softly = new SoftAssertions();
  private Path folder;
  private KafkaServer kafka;
  private ConnectWorkerProcess worker;

  /** The cluster's second worker; null without one. */
  private ConnectWorkerProcess other;

  private ServiceBusEmulator emulator;

  /** Of an authority that no broker knows. */
  private TlsMaterial outdated;

  private interface Step {
    void run() throws Exception;
  }

  @BeforeAll
  void start() throws Exception {
    RedisTestBroker.assumeServer();
    TempDirectory directory = keep(TempDirectory.create("status"));
    folder = directory.path();
    outdated = TlsMaterial.create(directory, TlsListener.FOR_KNOWN_CLIENTS);
    kafka = keep(KafkaServer.start(Map.of("auto.create.topics.enable", "false")));
    emulator = ServiceBusEmulator.start();
    add(ServiceBusTestBroker.on(emulator), broker -> Optional.empty());
    add(SqsTestBroker.start(), broker -> Optional.empty());
    add(PulsarTestBroker.secured(), PulsarTestBroker::tls);
    add(RabbitMqTestBroker.startRabbitMq(TlsListener.FOR_ALL), RabbitMqTestBroker::tls);
    add(RedisTestBroker.startWithTls(TlsListener.FOR_KNOWN_CLIENTS), RedisTestBroker::tls);
    add(ArtemisTestBroker.startWithTls(TlsListener.FOR_KNOWN_CLIENTS), ArtemisTestBroker::tls);
  }

  private <T extends TestBroker> void add(T broker, Function<T, Optional<TlsEndpoint>> tls) {
    brokers.add(keep(broker));
    tls.apply(broker).ifPresent(listener -> listeners.put(broker, listener));
  }

  @AfterEach
  void stopWorker() {
    if (worker != null) {
      worker.warnings().forEach(System.out::println);
      worker.close();
      worker = null;
    }
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable one : started) {
      one.close();
    }
  }

  @Test
  void namesEachCauseAndThenReportsHealth() throws Exception {
    for (TestBroker broker : brokers) {
      for (String type : List.of("source", "sink")) {
        addStates(broker, type);
      }
    }
    assertThat(bridges).hasSizeGreaterThan(50);
    WorkerSettings cluster =
        WorkerSettings.of(kafka).withProperty("scheduled.rebalance.max.delay.ms", "300000");
    worker = worker(cluster);
    other = keep(worker(cluster));
    bridges.forEach(bridge -> worker.rest().put(bridge.name, bridge.faulty));
    bridges.forEach(bridge -> worker.rest().mayFail(bridge.name));
    bridges.forEach(bridge -> worker.rest().awaitRunning(bridge.name, 1, LIMIT));
    for (Bridge bridge : bridges) {
      bridge.strike.run();
      if (!bridge.isSource()) {
        bridge.send();
      }
    }

    awaitStatus(LIMIT, bridge -> "stalled.*(" + bridge.cause + ").*");

    for (Bridge bridge : bridges) {
      bridge.repair.run();
      if (bridge.isSource()) {
        bridge.send();
      }
    }
    awaitStatus(LIMIT, bridge -> "idle|flowing");
    softly.assertAll();
    for (Bridge bridge : bridges) {
      assertThat(bridge.received()).as(bridge.name).containsOnly(bridge.name);
    }
    namesADeadWorkerWithEachSourcesLag();
  }

  private void namesADeadWorkerWithEachSourcesLag() throws Exception {
    String dead = other.rest().address().getAuthority();
    Map<String, ConnectorStatus> before = worker.rest().statuses();
    other.kill();
    other = null;
    List<Bridge> orphans =
        bridges.stream()
            .filter(one -> before.get(one.name).tasks().getFirst().worker().equals(dead))
            .toList();
    assertThat(orphans).anyMatch(Bridge::isSource);
    for (Bridge orphan : orphans) {
      if (orphan.isSource()) {
        orphan.broker.send(orphan.name, Collections.nCopies(30, "waits"));
      }
    }
    awaitStatus(
        LIMIT,
        one ->
            !orphans.contains(one)
                ? "idle|flowing"
                : (one.isSource() ? "stalled" : "unknown") + ".*" + dead + ".*");
    // A dead task's open poll may hide some, and its last message may be unsettled.
    orphans.stream()
        .filter(Bridge::isSource)
        .forEach(one -> softly.assertThat(lags.get(one.name)).as(one.name).isBetween(1L, 31L));
    softly.assertAll();
  }

  /** The test brokers of Pulsar and Service Bus cannot revoke a login. */
  @Test
  void aSecretThatRotatesUnderExactlyOnceLosesAndRepeatsNothing() throws Exception {
    worker = worker(WorkerSettings.of(kafka).withExactlyOnce());
    for (TestBroker broker : brokers) {
      if (!(broker instanceof PulsarTestBroker || broker instanceof ServiceBusTestBroker)) {
        ExactlyOnceRotation rotation = new ExactlyOnceRotation(broker, kafka, worker, folder);
        rotation.ofSource();
        if (broker instanceof RedisTestBroker) {
          rotation.ofSink();
        }
      }
    }
  }

  private void addStates(TestBroker broker, String type) throws Exception {
    Bridge down = new Bridge(broker, "down", type, "(?i)connect|reach");
    TcpProxy proxy = keep(TcpProxy.to(broker.address()));
    down.faulty.putAll(broker.connection(proxy.address()));
    down.strike =
        () -> {
          proxy.refuse();
          proxy.dropConnections();
        };
    down.repair = proxy::accept;

    Bridge refused = new Bridge(broker, "refused", type, "password|token|key|connection.string");
    refused.faulty.putAll(broker.administrator().refusedLogin(List.of()));

    // Validation passes some of these, since it neither receives nor sends.
    Bridge denied = new Bridge(broker, "denied", type, broker.administrator().userSetting());
    String opposite = denied.isSource() ? "sink" : "source";
    List<String> rights =
        new ArrayList<>(ExactlyOnceRotation.rights(broker, denied.name, opposite));
    // A Redis source may do all that a sink needs.
    rights.remove("+rpush");
    denied.faulty.putAll(broker.administrator().login(rights));

    if (listeners.containsKey(broker)) {
      addOutdatedCertificates(broker, type, listeners.get(broker));
    }
    // Redis has no queues to delete, and the emulator and Pulsar keep those in use.
    if (broker instanceof RabbitMqTestBroker rabbit) {
      deleted(broker, type, queue -> () -> rabbit.channel().queueDelete(queue));
    } else if (broker instanceof SqsTestBroker sqs) {
      deleted(broker, type, queue -> () -> sqs.deleteQueue(queue));
    } else if (broker instanceof ArtemisTestBroker artemis) {
      deleted(broker, type, queue -> () -> artemis.deleteQueue(queue));
    } else if (!(broker instanceof RedisTestBroker)) {
      Bridge missing = new Bridge(broker, "missing", type, "nowhere");
      missing.faulty.putAll(missing.settings("nowhere"));
    }
    if (type.equals("sink")) {
      addFullQueue(broker);
    }
  }

  /** The repair changes only the files' content. */
  private void addOutdatedCertificates(TestBroker broker, String type, TlsEndpoint tls)
      throws Exception {
    Bridge bridge = new Bridge(broker, "certificate", type, "ssl.truststore.location");
    broker
        .connection(InetSocketAddress.createUnresolved("localhost", tls.port()))
        .forEach((key, value) -> bridge.faulty.put(key, value.replace("pulsar:", "pulsar+ssl:")));
    String ssl = broker.name() + ".ssl.";
    bridge.faulty.put(ssl + "enabled", "true");
    Path trusted = Files.copy(outdated.trustStore(), folder.resolve(bridge.name + "-trust.p12"));
    Path own = Files.copy(outdated.clientStore(), folder.resolve(bridge.name + "-key.p12"));
    for (var store : Map.of("truststore", trusted, "keystore", own).entrySet()) {
      bridge.faulty.put(ssl + store.getKey() + ".location", store.getValue().toString());
      bridge.faulty.put(ssl + store.getKey() + ".password", outdated.password());
    }
    bridge.repair =
        () -> {
          if (tls.keyStore() != null) {
            Files.copy(tls.keyStore(), own, StandardCopyOption.REPLACE_EXISTING);
          }
          Files.copy(tls.trustStore(), trusted, StandardCopyOption.REPLACE_EXISTING);
        };
  }

  private void deleted(TestBroker broker, String type, Function<String, Step> deletion)
      throws Exception {
    Bridge bridge = new Bridge(broker, "deleted", type, "queue.*-deleted-");
    bridge.strike = deletion.apply(bridge.name);
    bridge.repair = () -> broker.createQueue(bridge.name);
  }

  /** SQS queues have no limit but throttle. The limits of Redis and Pulsar are not per queue. */
  private void addFullQueue(TestBroker broker) throws Exception {
    if (broker instanceof RabbitMqTestBroker rabbit) {
      Bridge full = new Bridge(broker, "full", "sink", "full|refuse|nack");
      rabbit.createQueue(full.name, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
      rabbit.send(full.name, List.of("filler"));
      full.repair = () -> rabbit.take(full.name, 1, LIMIT);
    } else if (broker instanceof ArtemisTestBroker artemis) {
      Bridge full = new Bridge(broker, "full", "sink", "is full");
      artemis.configure(
          full.name, Map.of("maxSizeMessages", 1, "addressFullMessagePolicy", "FAIL"));
      artemis.send(full.name, List.of("filler"));
      full.repair = () -> artemis.take(full.name, 1, LIMIT);
    } else if (broker instanceof ServiceBusTestBroker) {
      Bridge full = new Bridge(broker, "full", "sink", "(?i)full|quota|limit");
      emulator.refuseSends(full.name, SendRefusal.ofAll("amqp:resource-limit-exceeded"));
      full.repair = () -> emulator.refuseSends(full.name, null);
    } else if (broker instanceof SqsTestBroker sqs) {
      Bridge full = new Bridge(broker, "throttled", "sink", "RequestThrottled");
      SqsGateway gateway = sqs.gateway();
      full.faulty.put("sqs.endpoint", gateway.endpoint());
      gateway.refuseAll("SendMessageBatch", full.name, "RequestThrottled");
      full.repair = gateway::refuseNoMore;
    }
  }

  private void awaitStatus(Duration limit, Function<Bridge, String> expected) throws Exception {
    long begin = System.nanoTime();
    Map<String, String> said = new TreeMap<>();
    do {
      Thread.sleep(PAUSE.toMillis());
      for (JsonNode connector : throughOtherWorkers()) {
        lags.put(connector.path("name").asString(), connector.path("lag").asLong());
        said.put(
            connector.path("name").asString(),
            connector.path("flow").asString()
                + connector.path("flow_detail").asString("")
                + connector.at("/tasks/0/cause").asString(""));
      }
    } while (!bridges.stream()
            .allMatch(b -> said.getOrDefault(b.name, "").matches(expected.apply(b)))
        && System.nanoTime() - begin < limit.toNanos());
    System.out.println("status after " + Duration.ofNanos(System.nanoTime() - begin));
    said.forEach((name, text) -> System.out.println(name + ": " + text));
    bridges.forEach(b -> softly.assertThat(said.get(b.name)).as(b.name).matches(expected.apply(b)));
  }

  private JsonNode status(ConnectWorkerProcess asked) throws Exception {
    long begin = System.nanoTime();
    Process status =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                System.getProperty("babelqueue.root") + "/cli/target/babelqueue-connect.jar",
                "status",
                "--json",
                "--timeout=20s",
                "--worker=" + asked.rest().address(),
                "--bootstrap-server=" + kafka.bootstrapServers())
            .redirectError(folder.resolve("errors").toFile())
            .start();
    JsonNode printed = new ObjectMapper().readTree(status.getInputStream().readAllBytes());
    System.out.println("status took " + Duration.ofNanos(System.nanoTime() - begin));
    System.out.print(Files.readString(folder.resolve("errors")));
    return printed;
  }

  private static ConnectWorkerProcess worker(WorkerSettings settings) {
    List<Path> jars = new ArrayList<>();
    for (BrokerKind kind : BrokerKind.values()) {
      jars.add(PluginJar.of("source-connectors/" + kind.label()));
      jars.add(PluginJar.of("sink-connectors/" + kind.label()));
    }
    return ConnectWorkerProcess.start(
        settings
            .withPlugin(jars.toArray(Path[]::new))
            .withLongSession()
            .withProperty("heartbeat.interval.ms", "15000")
            .withProperty("offset.flush.interval.ms", "60000"),
        "1g",
        // Unlike other workers of tests, this one verifies the bytecode of all plugins.
        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=256m"));
  }

  private <T extends AutoCloseable> T keep(T server) {
    started.push(server);
    return server;
  }

  /** A connector with a queue and a topic of its name, which is also its one message. */
  private final class Bridge {
    final TestBroker broker;
    final String name;

    /** What status must say, as a regular expression. */
    final String cause;

    final Map<String, String> faulty;
    Step strike = () -> {};
    Step repair;

    Bridge(TestBroker broker, String state, String type, String cause) throws Exception {
      this.broker = broker;
      this.name = broker.name() + "-" + state + "-" + type;
      this.cause = cause;
      broker.createQueue(name);
      kafka.createTopic(name, 1, Map.of());
      kafka.createTopic(name + ".dlq", 1, Map.of());
      faulty = settings(name);
      repair = () -> worker.rest().put(name, settings(name));
      bridges.add(this);
    }

    Map<String, String> settings(String queue) {
      Map<String, String> settings =
          Stage.envelopeSettings(
              isSource()
                  ? broker.source(queue, broker.address())
                  : broker.sink(queue, broker.address()));
      settings.put(isSource() ? "kafka.topic" : "topics", name);
      settings.put("message.format", "raw");
      if (isSource() && broker instanceof PulsarTestBroker pulsar) {
        settings.put("pulsar.admin.url", pulsar.admin().url().resolve("/").toString());
      }
      if (isSource() && broker instanceof ServiceBusTestBroker) {
        settings.put("servicebus.management.url", emulator.managementUrl());
      }
      settings.put("validate.connection", "false");
      // On a slow machine, the faults last longer than the default.
      settings.put("fatal.after.ms", "3600000");
      return settings;
    }

    boolean isSource() {
      return name.endsWith("source");
    }

    void send() throws Exception {
      if (isSource()) {
        broker.send(name, List.of(name));
        return;
      }
      try (TopicWriter writer = kafka.writer()) {
        writer.write(name, null, name.getBytes(UTF_8), List.of());
      }
    }

    List<String> received() throws Exception {
      if (!isSource()) {
        return broker.take(name, 1, LIMIT).stream().map(NativeMessage::text).toList();
      }
      try (TopicReader reader = kafka.reader(name)) {
        return reader.read(1, LIMIT).stream().map(r -> new String(r.value(), UTF_8)).toList();
      }
    }
  }

  /** Each connector as the worker sees it that does not have its task, while both live. */
  private List<JsonNode> throughOtherWorkers() throws Exception {
    if (other == null) {
      return status(worker).path("connectors").valueStream().toList();
    }
    List<JsonNode> connectors = new ArrayList<>();
    for (ConnectWorkerProcess asked : List.of(worker, other)) {
      String id = asked.rest().address().getAuthority();
      status(asked)
          .path("connectors")
          .valueStream()
          .filter(one -> !one.at("/tasks/0/worker").asString("").equals(id))
          .forEach(connectors::add);
    }
    return connectors;
  }
}
