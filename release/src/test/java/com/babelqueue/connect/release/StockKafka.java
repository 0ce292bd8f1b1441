package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * A broker and a Connect worker as their makers publish them, each in a JVM with nothing of this
 * project on its class path, set up as their sample files do. One test thread.
 */
final class StockKafka implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(3);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

  private static final Map<String, String> TOOLS =
      Map.of(
          "kafka-transactions.sh", "org.apache.kafka.tools.TransactionsCommand",
          "kafka-console-consumer.sh", "org.apache.kafka.tools.consumer.ConsoleConsumer",
          "kafka-console-producer.sh", "org.apache.kafka.tools.ConsoleProducer",
          "kafka-storage.sh", "kafka.tools.StorageTool",
          "kafka-server-start.sh", "kafka.Kafka",
          "connect-distributed.sh", "org.apache.kafka.connect.cli.ConnectDistributed");

  private final Path java;
  private final Path jars;
  private final Path folder;
  private final int brokerPort = FreePorts.next();
  private final Uuid cluster = Uuid.randomUuid();
  private final int controllerPort = FreePorts.next();
  private final int restPort = FreePorts.next();
  private final List<ChildProcess> processes = new ArrayList<>();
  private int brokers;
  private ChildProcess worker;

  /** Starts nothing yet; the parameters are those of {@link #start}. */
  StockKafka(Path jars, Path folder) {
    this.java = javaFor(jars);
    this.jars = jars;
    this.folder = folder;
  }

  /** The home of the Java that runs this Kafka: the oldest supported one for Kafka 3, if named. */
  static Path javaFor(Path jars) {
    String oldest = System.getProperty("babelqueue.oldest.java", "");
    boolean isOld = jars.getFileName().toString().startsWith("3.") && !oldest.isBlank();
    return Path.of(isOld ? oldest : System.getProperty("java.home"));
  }

  /** The folders with the versions that the build has put together, oldest first. */
  static List<Path> versions() {
    List<Path> versions = new ArrayList<>();
    Path all = Path.of(System.getProperty("babelqueue.stock.kafka"));
    try (DirectoryStream<Path> found = Files.newDirectoryStream(all)) {
      found.forEach(versions::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    versions.sort(null);
    return versions;
  }

  /** The folder with the version that the docs advise. */
  static Path advised() {
    return Path.of(System.getProperty("babelqueue.tutorial.kafka"));
  }

  /** The folder with the newest version. */
  static Path newest() {
    List<Path> versions = versions();
    return versions.getLast();
  }

  /**
   * Starts both.
   *
   * @param jars Kafka's own and those that they need
   * @param folder takes settings, data and output
   * @param plugins the worker's {@code plugin.path}
   * @param options further options for the worker's JVM
   */
  static StockKafka start(Path jars, Path folder, Path plugins, String... options)
      throws IOException {
    StockKafka kafka = new StockKafka(jars, folder);
    try {
      kafka.addBroker();
      kafka.startWorker(plugins, "", options);
      return kafka;
    } catch (IOException | RuntimeException e) {
      kafka.close();
      throw e;
    }
  }

  /** Starts another broker; the first one is also the controller. */
  Broker addBroker() throws IOException {
    int id = ++brokers;
    int port = id == 1 ? brokerPort : FreePorts.next();
    Path settings =
        Files.writeString(
            folder.resolve("server-" + id + ".properties"),
            """
            process.roles=broker%5$s
            node.id=%4$d
            controller.quorum.voters=1@127.0.0.1:%2$d
            listeners=PLAINTEXT://127.0.0.1:%1$d%6$s
            controller.listener.names=CONTROLLER
            log.dirs=%3$s
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            group.initial.rebalance.delay.ms=0
            auto.create.topics.enable=false
            # The docs' envelope is from 2024, and retention goes by that time.
            log.retention.ms=-1
            """
                .formatted(
                    port,
                    controllerPort,
                    folder.resolve("data-" + id),
                    id,
                    id == 1 ? ",controller" : "",
                    id == 1 ? ",CONTROLLER://127.0.0.1:" + controllerPort : ""));
    ChildProcess format =
        java(
            "storage",
            "kafka.tools.StorageTool",
            List.of("format", "-t", cluster.toString(), "-c", settings.toString()));
    Await.until("the storage is formatted", START_LIMIT, () -> !format.isAlive());
    Broker broker = new Broker("broker-" + id, settings, port);
    broker.start();
    return broker;
  }

  /** One node, which keeps its data and its port over a restart. */
  final class Broker {
    private final String name;
    private final Path settings;
    private final int port;
    private ChildProcess process;

    private Broker(String name, Path settings, int port) {
      this.name = name;
      this.settings = settings;
      this.port = port;
    }

    void start() throws IOException {
      process = java(name, "kafka.Kafka", List.of(settings.toString()));
      await("Kafka", process, () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    /** Stops it by SIGTERM. */
    void stop() {
      process.stop(START_LIMIT);
    }

    void kill() {
      process.kill();
    }
  }

  /**
   * Starts the worker.
   *
   * @param more lines for its settings
   */
  ChildProcess startWorker(Path plugins, String more, String... options) throws IOException {
    Path settings =
        Files.writeString(
            folder.resolve("connect-distributed.properties"),
            """
            bootstrap.servers=127.0.0.1:%d
            listeners=http://127.0.0.1:%d
            plugin.path=%s
            plugin.discovery=service_load
            group.id=connect-cluster
            key.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            offset.storage.topic=connect-offsets
            offset.storage.replication.factor=1
            config.storage.topic=connect-configs
            config.storage.replication.factor=1
            status.storage.topic=connect-status
            status.storage.replication.factor=1
            %s\
            """
                .formatted(brokerPort, restPort, plugins, more));
    worker =
        java(
            "worker",
            "org.apache.kafka.connect.cli.ConnectDistributed",
            List.of(settings.toString()),
            options);
    await("the worker", worker, () -> rest().connectors());
    return worker;
  }

  /** Writes a script for each of Kafka's tools that tests use, as its folder bin has them. */
  Path bin() throws IOException {
    Path bin = Files.createDirectories(folder.resolve("bin"));
    for (Map.Entry<String, String> tool : TOOLS.entrySet()) {
      Path script =
          Files.writeString(
              bin.resolve(tool.getKey()),
              "#!/bin/sh\nexec '%s' %s $KAFKA_OPTS -cp '%s' %s \"$@\"\n"
                  .formatted(
                      java.resolve("bin").resolve("java"),
                      String.join(" ", jvmOptions(tool.getValue())),
                      jars.resolve("*"),
                      tool.getValue()));
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
    return bin;
  }

  String bootstrapServers() {
    return "127.0.0.1:" + brokerPort;
  }

  /** As in Kafka's own sample, but to the console only. */
  Path logging() throws IOException {
    return Files.writeString(
        folder.resolve("log4j.properties"),
        """
        log4j.rootLogger=INFO, stdout
        log4j.appender.stdout=org.apache.log4j.ConsoleAppender
        log4j.appender.stdout.layout=org.apache.log4j.PatternLayout
        log4j.appender.stdout.layout.ConversionPattern=[%d] %p %X{connector.context}%m (%c:%L)%n
        """);
  }

  private ChildProcess java(String name, String main, List<String> arguments, String... options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(java.resolve("bin").resolve("java").toString());
    command.addAll(jvmOptions(main));
    command.add("-Dlog4j.configuration=" + logging().toUri());
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", jars.resolve("*").toString(), main));
    command.addAll(arguments);
    ChildProcess process =
        ChildProcess.start(name, new ProcessBuilder(command), folder.resolve(name + ".log"));
    processes.add(process);
    return process;
  }

  private static List<String> jvmOptions(String main) {
    List<String> options = new ArrayList<>(ConnectWorkerProcess.FRUGAL);
    options.add("-Xmx512m");
    options.add(ChildProcess.ENGLISH);
    // A worker verifies the bytecode of our plugins.
    if (!main.endsWith(".ConnectDistributed")) {
      options.add("-XX:-PrintWarnings");
      options.addAll(ConnectWorkerProcess.UNVERIFIED);
    }
    return options;
  }

  private interface Probe {
    void call() throws Exception;
  }

  private static void await(String what, ChildProcess process, Probe probe) {
    Await.until(
        what + " answers or ends",
        START_LIMIT,
        () -> {
          if (process.isAlive()) {
            probe.call();
          }
          return true;
        });
    if (!process.isAlive()) {
      throw new HarnessException(what + " ended:\n" + process.outputTail());
    }
  }

  ConnectRest rest() {
    return ConnectRest.at(restPort);
  }

  /** The end of what the worker has printed. */
  String output() {
    return worker.outputTail();
  }

  /** The lines of the worker's log that contain a text. */
  List<String> logged(String text) throws IOException {
    try (Stream<String> lines = Files.lines(folder.resolve("worker.log"), ISO_8859_1)) {
      return lines.filter(line -> line.contains(text)).toList();
    }
  }

  @Override
  public void close() {
    if (worker != null) {
      // It needs the brokers to stop in good order.
      worker.thaw();
      worker.stop(STOP_LIMIT);
    }
    for (int i = processes.size() - 1; i >= 0; i--) {
      processes.get(i).stop(STOP_LIMIT);
    }
  }
}
