package com.babelqueue.connect.testbroker.pulsar;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Two Pulsar brokers that ask for tokens, with one ZooKeeper and one bookie, each in its own JVM.
 * The first broker owns every topic of {@code public/default}. Good for one failover. One test
 * thread.
 */
public final class PulsarCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Departs from the defaults only for addresses, memory and storage. */
  private static final String SETTINGS =
      """
      clusterName=field
      bindAddress=127.0.0.1
      advertisedAddress=127.0.0.1
      allowLoopback=true
      loadBalancerOverrideBrokerNicSpeedGbps=1
      managedLedgerDefaultEnsembleSize=1
      managedLedgerDefaultWriteQuorum=1
      managedLedgerDefaultAckQuorum=1
      managedLedgerCacheSizeMB=16
      managedLedgerCacheEvictionIntervalMs=250
      journalSyncData=false
      journalMaxSizeMB=16
      entryLogFilePreallocationEnabled=false
      diskUsageThreshold=0.99
      diskUsageWarnThreshold=0.98
      """;

  /** The addresses of one broker, as {@code host:port}. */
  public record Broker(String service, String web) {
    private static Broker onFreePorts() {
      return new Broker(HOST + ":" + FreePorts.next(), HOST + ":" + FreePorts.next());
    }
  }

  private final TempDirectory directory = TempDirectory.create("pulsar-cluster");
  private final TestTokens tokens = TestTokens.create();
  private final int zooKeeperPort = FreePorts.next();
  private final String metadata = "zk:" + HOST + ":" + zooKeeperPort;
  private final Broker first = Broker.onFreePorts();
  private final Broker second = Broker.onFreePorts();
  private final List<ChildProcess> processes = new ArrayList<>();
  private final Path libraries;

  /** Null until the first broker runs, like the next. */
  private ChildProcess owner;

  private PulsarTestBroker active;

  private PulsarCluster(Path libraries) {
    this.libraries = libraries;
  }

  /**
   * Starts all servers, and waits until both brokers respond.
   *
   * @param libraries a folder with the jars of Pulsar's broker
   */
  public static PulsarCluster start(Path libraries) throws Exception {
    PulsarCluster cluster = new PulsarCluster(libraries);
    try {
      cluster.startStorage();
      cluster.startBrokers();
      return cluster;
    } catch (Exception e) {
      cluster.close();
      throw e;
    }
  }

  private void startStorage() throws URISyntaxException {
    directory.write(
        "zoo.cfg",
        """
        dataDir=zookeeper
        clientPortAddress=%s
        clientPort=%s
        tickTime=2000
        admin.enableServer=false
        """
            .formatted(HOST, zooKeeperPort));
    run("zookeeper", "org.apache.zookeeper.server.ZooKeeperServerMain", "./zoo.cfg");
    directory.write("bookie.conf", SETTINGS);
    run(
        "bookie",
        "org.apache.pulsar.PulsarStandaloneStarter",
        "--config",
        "bookie.conf",
        "--metadata-url",
        metadata,
        "--bookkeeper-dir",
        "bookkeeper",
        "--no-broker",
        "--no-functions-worker",
        "--no-stream-storage");
    // The bookie sets up its metadata first, which a broker needs at its start.
    await(
        "the bookie has started",
        () -> directory.path().resolve("bookkeeper/current/VERSION").toFile().exists());
  }

  private void startBrokers() throws IOException, InterruptedException, URISyntaxException {
    owner = startBroker("first", first);
    PulsarAdmin admin = admin(first);
    await("the first broker responds", () -> !admin.send("GET", "clusters", "").isEmpty());
    admin.send(
        "PUT",
        "clusters/field",
        "{\"serviceUrl\":\"http://%s\",\"brokerServiceUrl\":\"pulsar://%s\"}"
            .formatted(first.web() + "," + second.web(), first.service() + "," + second.service()));
    admin.send("PUT", "tenants/public", "{\"allowedClusters\":[\"field\"]}");
    admin.send("PUT", "namespaces/public/default", "{\"bundles\":{\"numBundles\":1}}");
    active = connect(first);
    // While it is alone, the first broker takes the namespace's only bundle.
    admin.createTopic("first");
    startBroker("second", second);
    await(
        "both brokers are registered",
        () -> admin(second).send("GET", "brokers/field", "").contains(second.web()));
  }

  private ChildProcess startBroker(String name, Broker broker) throws URISyntaxException {
    directory.write(
        name + ".conf",
        SETTINGS
            + tokens.settings()
            + "metadataStoreUrl=%s\nbrokerServicePort=%s\nwebServicePort=%s\n"
                .formatted(metadata, port(broker.service()), port(broker.web())));
    return run(name, "org.apache.pulsar.PulsarBrokerStarter", "--broker-conf", name + ".conf");
  }

  private static String port(String address) {
    return address.substring(address.indexOf(':') + 1);
  }

  private ChildProcess run(String name, String... mainAndArguments) throws URISyntaxException {
    Path own =
        Path.of(ServerMain.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            ChildProcess.ENGLISH,
            "-Xmx384m",
            "-XX:MaxDirectMemorySize=256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:MetaspaceSize=256m",
            "--add-opens=java.base/jdk.internal.platform=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "-cp",
            libraries + File.separator + "*" + File.pathSeparator + own,
            ServerMain.class.getName());
    Collections.addAll(builder.command(), mainAndArguments);
    builder.directory(directory.path().toFile());
    ChildProcess process =
        ChildProcess.startApart(name, builder, directory.path().resolve(name + ".out"));
    processes.add(process);
    return process;
  }

  /** Waits for a step of the start, and gives up at once if a server has ended. */
  private void await(String what, Callable<Boolean> condition) {
    Await.until(what, LIMIT, () -> ended().isPresent() || condition.call());
    Optional<ChildProcess> ended = ended();
    if (ended.isPresent()) {
      throw new HarnessException("a server of Pulsar has ended:\n" + ended.get().outputTail());
    }
  }

  private Optional<ChildProcess> ended() {
    return processes.stream().filter(process -> !process.isAlive()).findFirst();
  }

  private PulsarAdmin admin(Broker broker) {
    return new PulsarAdmin(URI.create("http://" + broker.web()), tokens.of(TestTokens.ADMIN));
  }

  private PulsarTestBroker connect(Broker broker) {
    return new PulsarTestBroker(
        PulsarServer.answering(
            URI.create("pulsar://" + broker.service()),
            admin(broker),
            "one of two brokers",
            tokens,
            Optional.empty(),
            null,
            () -> {}),
        false);
  }

  /** The broker that owns the topics until it is killed. */
  public Broker first() {
    return first;
  }

  /** The broker that takes them over. */
  public Broker second() {
    return second;
  }

  /** A client of the broker that owns the topics now. */
  public PulsarTestBroker active() {
    return active;
  }

  /** Ends the first broker by SIGKILL, and waits until the second has its topics. */
  public void killFirst() {
    owner.kill();
    active.close();
    Await.until(
        "the second broker owns the topics",
        LIMIT,
        () -> !admin(second).stats("first").isMissingNode());
    active = connect(second);
  }

  @Override
  public void close() {
    try (directory) {
      processes.reversed().forEach(ChildProcess::kill);
      if (active != null) {
        active.close();
      }
    }
  }
}
