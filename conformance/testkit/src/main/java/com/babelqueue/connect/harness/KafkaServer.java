package com.babelqueue.connect.harness;

import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * A real Kafka node (broker and KRaft controller in one) inside this JVM, on free loopback ports
 * and in a private directory. Topics are created on first use, so that dead-letter topics appear by
 * themselves; {@code auto.create.topics.enable=false} among the overrides turns that off.
 *
 * <p>{@link #stop} and {@link #restart} make an outage: the node comes back on the same port with
 * the same data. The methods are meant for one test thread; the node itself serves any client.
 */
public final class KafkaServer implements AutoCloseable {
  private static final int NODE_ID = 1;
  private static final long ADMIN_SECONDS = 30;

  private final TempDirectory directory;
  private final Properties properties;
  private final String bootstrapServers;

  /** Null where clients have no names. */
  private final KafkaUsers users;

  // Owned by the test thread; null while stopped.
  private KafkaRaftServer server;
  private Admin admin;

  private KafkaServer(TempDirectory directory, Properties properties, int port, KafkaUsers users) {
    this.directory = directory;
    this.users = users;
    this.properties = properties;
    this.bootstrapServers = "127.0.0.1:" + port;
  }

  /** Starts a node with the harness's settings. */
  public static KafkaServer start() {
    return start(Map.of());
  }

  /**
   * Starts a node.
   *
   * @param overrides broker settings that win over the harness's own; empty for none
   */
  public static KafkaServer start(Map<String, String> overrides) {
    return start(
        broker -> {
          if (overrides.containsKey("log.retention.hours")) {
            // The harness's own setting would take precedence.
            broker.remove("log.retention.ms");
          }
          broker.putAll(overrides);
        },
        null);
  }

  /**
   * Starts a node that enforces access control lists on whom {@link #login} gives a name; everybody
   * else may do everything.
   */
  public static KafkaServer startWithUsers() {
    KafkaUsers users = new KafkaUsers(FreePorts.next());
    return start(users::addTo, users);
  }

  /**
   * Starts a node with two more listeners: for clients that reach it through a proxy, and for TLS.
   *
   * @param port where the first listens
   * @param advertisedPort where that tells its clients to connect: the proxy's port
   */
  public static KafkaServer startWithListeners(
      int port, int advertisedPort, TlsMaterial tls, int tlsPort) {
    return start(
        broker -> {
          addListener(broker, "FAR", "PLAINTEXT", port, advertisedPort);
          addListener(broker, "ENCRYPTED", "SSL", tlsPort, tlsPort);
          addKey(broker, tls);
        },
        null);
  }

  /**
   * Starts a node with a listener for TLS, and one for each of these addresses.
   *
   * @param addresses where each tells its clients to connect; it listens on that port of 127.0.0.1
   */
  public static KafkaServer startAdvertising(
      List<InetSocketAddress> addresses, TlsMaterial tls, int tlsPort) {
    return start(
        broker -> {
          addresses.forEach(
              far -> addListener(broker, "FAR" + far.getPort(), "PLAINTEXT", far.getPort(), far));
          addListener(broker, "ENCRYPTED", "SSL", tlsPort, tlsPort);
          addKey(broker, tls);
        },
        null);
  }

  /**
   * Starts a node with a second listener for SASL_SSL and SCRAM-SHA-512, where users other than
   * {@code admin} may do only what ACLs allow. It creates no topic automatically.
   *
   * @param port where it listens
   * @param advertisedPort where it tells its clients to connect
   */
  public static KafkaServer startSecured(TlsMaterial tls, int port, int advertisedPort) {
    return start(
        broker -> {
          addListener(broker, "SECURED", "SASL_SSL", port, advertisedPort);
          addKey(broker, tls);
          broker.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
          broker.put(
              "listener.name.secured.scram-sha-512.sasl.jaas.config",
              "org.apache.kafka.common.security.scram.ScramLoginModule required;");
          broker.put(
              "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
          broker.put("super.users", "User:ANONYMOUS;User:admin");
          broker.put("auto.create.topics.enable", "false");
        },
        null);
  }

  private static void addKey(Properties broker, TlsMaterial tls) {
    broker.put("ssl.keystore.type", "PKCS12");
    broker.put("ssl.keystore.location", tls.keyStore().toString());
    broker.put("ssl.keystore.password", tls.password());
  }

  static void addListener(
      Properties broker, String name, String protocol, int port, int advertisedPort) {
    addListener(
        broker,
        name,
        protocol,
        port,
        InetSocketAddress.createUnresolved("127.0.0.1", advertisedPort));
  }

  private static void addListener(
      Properties broker, String name, String protocol, int port, InetSocketAddress advertised) {
    Map.of(
            "listeners",
            "://127.0.0.1:" + port,
            "advertised.listeners",
            "://" + advertised.getHostString() + ":" + advertised.getPort(),
            "listener.security.protocol.map",
            ":" + protocol)
        .forEach((key, entry) -> broker.put(key, broker.get(key) + "," + name + entry));
  }

  private static KafkaServer start(Consumer<Properties> changes, KafkaUsers users) {
    BrokerChoice.assumeBrokers();
    TempDirectory directory = TempDirectory.create("kafka");
    try {
      int port = FreePorts.next();
      Properties properties = brokerProperties(port, FreePorts.next(), directory);
      changes.accept(properties);
      format(directory.path().toString(), Uuid.randomUuid().toString(), NODE_ID);
      KafkaServer kafka = new KafkaServer(directory, properties, port, users);
      kafka.startServer();
      return kafka;
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /** Starts a further broker of this node's cluster. Close it before this node. */
  public KafkaServer addBroker(int nodeId) {
    TempDirectory data = TempDirectory.create("kafka");
    int port = FreePorts.next();
    Properties own = new Properties();
    own.putAll(properties);
    own.put("process.roles", "broker");
    own.put("node.id", Integer.toString(nodeId));
    own.put("log.dirs", data.path().toString());
    own.put("listeners", "PLAINTEXT://127.0.0.1:" + port);
    own.put("advertised.listeners", "PLAINTEXT://127.0.0.1:" + port);
    KafkaUsers ownUsers = users == null ? null : new KafkaUsers(FreePorts.next());
    if (ownUsers != null) {
      own.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
      ownUsers.addTo(own);
    }
    String cluster = join("the cluster is described", admin.describeCluster().clusterId());
    format(data.path().toString(), cluster, nodeId);
    KafkaServer broker = new KafkaServer(data, own, port, ownUsers);
    broker.startServer();
    Await.until(
        "the cluster knows broker " + nodeId,
        Duration.ofSeconds(ADMIN_SECONDS),
        () -> admin.describeCluster().nodes().get().stream().anyMatch(node -> node.id() == nodeId));
    return broker;
  }

  private static Properties brokerProperties(int port, int controllerPort, TempDirectory data) {
    Properties p = new Properties();
    p.put("process.roles", "broker,controller");
    p.put("node.id", Integer.toString(NODE_ID));
    p.put("controller.quorum.voters", NODE_ID + "@127.0.0.1:" + controllerPort);
    p.put("controller.listener.names", "CONTROLLER");
    p.put(
        "listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:" + controllerPort);
    p.put("advertised.listeners", "PLAINTEXT://127.0.0.1:" + port);
    p.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    p.put("log.dirs", data.path().toString());
    p.put("auto.create.topics.enable", "true");
    for (String single :
        List.of(
            "offsets.topic.replication.factor",
            "offsets.topic.num.partitions",
            "transaction.state.log.replication.factor",
            "transaction.state.log.min.isr",
            "transaction.state.log.num.partitions",
            "share.coordinator.state.topic.replication.factor",
            "share.coordinator.state.topic.min.isr",
            "share.coordinator.state.topic.num.partitions")) {
      p.put(single, "1");
    }
    p.put("group.initial.rebalance.delay.ms", "0");
    // Lets a worker declare a session short enough for a test that kills it.
    p.put("group.min.session.timeout.ms", "1000");
    // The same for the transactions that it leaves open.
    p.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
    // Envelopes of tests carry production times of long ago, and retention goes by record
    // timestamp.
    p.put("log.retention.ms", "-1");
    // The default cleaner buffer alone takes 128 MB of heap.
    p.put("log.cleaner.dedupe.buffer.size", "2097152");
    // An idle controller would write and sync a record twice a second.
    p.put("metadata.max.idle.interval.ms", "0");
    p.put("num.network.threads", "2");
    p.put("num.io.threads", "2");
    p.put("background.threads", "2");
    return p;
  }

  private static void format(String logDirectory, String clusterId, int nodeId) {
    PrintStream silent =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    try {
      new Formatter()
          .setPrintStream(silent)
          .setClusterId(clusterId)
          .setNodeId(nodeId)
          .setControllerListenerName("CONTROLLER")
          .setMetadataLogDirectory(logDirectory)
          .addDirectory(logDirectory)
          .setReleaseVersion(MetadataVersion.latestProduction())
          .run();
    } catch (Exception e) {
      throw new HarnessException("Kafka's log directory could not be formatted", e);
    }
  }

  private void startServer() {
    KafkaRaftServer starting =
        new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
    try {
      starting.startup();
    } catch (RuntimeException e) {
      starting.shutdown();
      throw new HarnessException("Kafka did not start on " + bootstrapServers, e);
    }
    server = starting;
    admin = admin();
  }

  /** Returns host and port for clients; the same before and after an outage. */
  public String bootstrapServers() {
    return bootstrapServers;
  }

  /**
   * The settings with which a client has this name, its {@code bootstrap.servers} among them. Only
   * for a node that was started with users.
   */
  public Map<String, String> login(String user) {
    return users.login(user);
  }

  /**
   * Creates a topic with one replica, and returns when clients can write to it.
   *
   * @param config topic settings such as {@code retention.ms}; empty for the broker's defaults
   */
  public void createTopic(String name, int partitions, Map<String, String> config) {
    NewTopic topic = new NewTopic(name, partitions, (short) 1).configs(config);
    join("topic " + name + " is created", admin.createTopics(List.of(topic)).all());
    // The controller answers before the broker has heard of it.
    Await.until(
        "topic " + name + " is known",
        Duration.ofSeconds(ADMIN_SECONDS),
        () -> topics().contains(name));
    // The broker lists a topic before it leads its partitions, and refuses writes until then.
    Map<TopicPartition, OffsetSpec> all = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      all.put(new TopicPartition(name, i), OffsetSpec.latest());
    }
    join("topic " + name + " has leaders", admin.listOffsets(all).all());
  }

  /** Sets what Kafka keeps for a group, and returns when the broker applies it. */
  public void configureGroup(String group, Map<String, String> settings) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    List<AlterConfigOp> changes =
        settings.entrySet().stream()
            .map(setting -> new ConfigEntry(setting.getKey(), setting.getValue()))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    join(
        "group " + group + " is configured",
        admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    Await.until(
        "the broker knows the settings of group " + group,
        Duration.ofSeconds(ADMIN_SECONDS),
        () -> {
          Config known = admin.describeConfigs(List.of(resource)).all().get().get(resource);
          return settings.entrySet().stream()
              .allMatch(setting -> setting.getValue().equals(known.get(setting.getKey()).value()));
        });
  }

  /** Returns the names of the topics that exist, Kafka's internal ones left out. */
  public Set<String> topics() {
    return join("topics are listed", admin.listTopics().names());
  }

  /** Returns the offset that a group has committed for a partition; 0 for none. */
  public long committed(String group, TopicPartition partition) {
    OffsetAndMetadata offset =
        join(
                "offsets of " + group + " are listed",
                admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
            .get(partition);
    return offset == null ? 0 : offset.offset();
  }

  /**
   * Opens a client for what the harness's own methods leave out; the caller closes it.
   *
   * @return a client with a request limit of 30 seconds
   */
  public Admin admin() {
    return Admin.create(
        Map.of(
            AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
            bootstrapServers,
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            (int) TimeUnit.SECONDS.toMillis(ADMIN_SECONDS)));
  }

  /** Opens a reader of a topic from its beginning that also sees uncommitted records. */
  public TopicReader reader(String topic) {
    return new TopicReader(bootstrapServers, topic, "read_uncommitted");
  }

  /** Opens a reader of a topic from its beginning that sees committed records only. */
  public TopicReader committedReader(String topic) {
    return new TopicReader(bootstrapServers, topic, "read_committed");
  }

  /** Opens a producer of raw records. */
  public TopicWriter writer() {
    return new TopicWriter(bootstrapServers);
  }

  /** Stops the node and keeps its data, so that clients see an outage; nothing when stopped. */
  public void stop() {
    if (server != null) {
      admin.close(Duration.ZERO);
      server.shutdown();
      server.awaitShutdown();
      server = null;
    }
  }

  /** Starts the node on the same port with the same data, after stopping it where it runs. */
  public void restart() {
    stop();
    startServer();
  }

  /** Restarts the node with these broker settings changed. */
  public void restartWith(Map<String, String> overrides) {
    properties.putAll(overrides);
    restart();
  }

  /** Restarts the node, which then tells its clients to connect to another port. */
  public void restartAdvertising(int oldPort, int newPort) {
    properties.put(
        "advertised.listeners",
        properties
            .getProperty("advertised.listeners")
            .replaceFirst(":" + oldPort + "\\b", ":" + newPort));
    restart();
  }

  /** Stops the node and removes its data. */
  @Override
  public void close() {
    try {
      stop();
    } finally {
      directory.close();
    }
  }

  private static <T> T join(String what, KafkaFuture<T> future) {
    try {
      return future.get(ADMIN_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HarnessException("interrupted before " + what, e);
    } catch (ExecutionException e) {
      throw new HarnessException("not done: " + what, e.getCause());
    } catch (TimeoutException e) {
      throw new HarnessException("not within " + ADMIN_SECONDS + " s: " + what, e);
    }
  }
}
