package com.babelqueue.connect.commandline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Points each address setting at each wrong kind of server, in one worker with 256 MiB of heap that
 * ends at its first OutOfMemoryError. Validation meets HTTP and TLS in sources, each kind in turn
 * in sinks, and all of them with {@code -Dbabelqueue.ports.full=true}.
 */
@SystemTest
class WrongPortsIT {
  private static final boolean FULL = Boolean.getBoolean("babelqueue.ports.full");
  private static final List<Boolean> SOURCE = List.of(true, false);

  /** Everything at INFO, as on a stock worker. */
  private static final String LOGGING =
      """
      log4j.rootLogger=INFO, console
      log4j.appender.console=org.apache.log4j.ConsoleAppender
      log4j.appender.console.layout=org.apache.log4j.PatternLayout
      log4j.appender.console.layout.ConversionPattern=>%p %X{connector.context}%c %m%n
      """;

  private static final Pattern OF_TASK = Pattern.compile(">\\w+ \\[([^|]+)\\|");
  private static final Pattern OF_CONNECT =
      Pattern.compile("clientId=connector-|] org\\.apache\\.kafka\\.connect\\.");
  private static final int MOST_LINES_A_MINUTE = 20;

  private static final List<WrongServer> SERVERS = new ArrayList<>();
  private static final Map<String, Integer> PORTS = new TreeMap<>();

  private static KafkaServer kafka;
  private static RedisTestBroker redis;
  private static ConnectWorkerProcess worker;

  /** What the log of each running connector must say, as a regular expression. */
  private final Map<String, String> causes = new TreeMap<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    kafka = KafkaServer.startWithUsers();
    redis = RedisTestBroker.start();
    for (String kind : WrongServer.kinds()) {
      WrongServer server = new WrongServer(kind);
      SERVERS.add(server);
      PORTS.put(kind, server.port());
    }

    PORTS.put("Kafka", Integer.valueOf(kafka.bootstrapServers().replaceFirst(".*:", "")));
    PORTS.put("Redis", redis.port());

    List<Path> jars = new ArrayList<>();
    for (BrokerKind kind : BrokerKind.values()) {
      SOURCE.forEach(source ->
          jars.add(PluginJar.of((source ? "source" : "sink") + "-connectors/" + kind.label())));
    }
    Path logging = Files.writeString(folder.resolve("log4j.properties"), LOGGING);
    worker =
        ConnectWorkerProcess.start(
            WorkerSettings.of(kafka)
                .withProperty("offset.flush.interval.ms", "60000")
                .withLongSession()
                .withPlugin(jars.toArray(Path[]::new)),
            "256m",
            List.of(
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:MetaspaceSize=256m",
                "-Dlog4j.configuration=" + logging.toUri()));
  }

  @AfterEach
  void theWorkerHasSurvived() {
    assertThat(worker.log().stream().filter(line -> line.contains("java.lang.OutOfMemoryError")))
        .isEmpty();
    assertThat(worker.rest().plugins()).isNotEmpty();
  }

  @AfterAll
  static void stop() throws IOException {
    if (worker != null) {
      worker.kill();
      worker.close();
    }
    for (WrongServer server : SERVERS) {
      server.close();
    }
    if (redis != null) {
      redis.close();
    }
    if (kafka != null) {
      kafka.close();
    }
  }

  @Test
  void validationNamesTheSettingAndTheCause() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(16);
    try {
      List<Map.Entry<Future<String>, List<String>>> expected = new ArrayList<>();
      for (AddressSetting address : AddressSetting.ALL) {
        for (boolean source : directions(address)) {
          for (String server : validatedAgainst(address, source)) {
            Map<String, String> settings =
                address.settings(source, "orders", PORTS.get(server), redis.port());
            // Loading a client's classes takes seconds on a busy machine, and silence has no end.
            settings.put(
                "validate.connection.timeout.ms",
                server.equals(WrongServer.SILENT) ? "10000" : "30000");
            String type = settings.get("connector.class");
            expected.add(
                Map.entry(
                    threads.submit(() -> worker.rest().validate(type, settings).toString()),
                    List.of(type + " at " + server, address.named(server), address.cause(server))));
          }
        }
      }
      SoftAssertions softly = new SoftAssertions();
      for (var one : expected) {
        String errors = one.getKey().get();
        List<String> wanted = one.getValue();
        System.out.println(wanted.get(0) + ": " + errors);
        softly
            .assertThat(errors)
            .as(wanted.get(0))
            .containsPattern(wanted.get(1))
            .containsPattern(wanted.get(2));
      }
      softly.assertAll();
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aTaskThatCannotWorkNamesTheCauseInAFewLinesAMinute() throws Exception {
    try (KafkaServer down = KafkaServer.start();
        KafkaServer strict = KafkaServer.start(Map.of("auto.create.topics.enable", "false"));
        TopicWriter writer = kafka.writer()) {
      startKafkaFaults(writer, down, strict);
      int turn = 0;
      for (AddressSetting address : AddressSetting.ALL) {
        List<String> servers = new ArrayList<>(wrongFor(address));
        servers.removeIf(AddressSetting::isUnknown);
        for (boolean source : directions(address)) {
          String server = servers.get(turn++ % servers.size());
          String name = "wrong" + turn;
          Map<String, String> settings =
              address.settings(source, name, PORTS.get(server), redis.port());
          run(name, settings, address.cause(server), writer);
        }
      }

      // Backoffs reach their maximum, and then lines are counted for a minute.
      Thread.sleep(Duration.ofSeconds(40).toMillis());
      int from = worker.log().size();
      Thread.sleep(Duration.ofMinutes(1).toMillis());
      List<String> log = worker.log();

      Map<String, List<String>> all = byConnector(log);
      Map<String, List<String>> minute = byConnector(log.subList(from, log.size()));
      SoftAssertions softly = new SoftAssertions();
      causes.forEach((name, cause) -> {
        List<String> lines = minute.getOrDefault(name, List.of());
        System.out.println(name + ": " + lines.size() + " lines in a minute");
        lines.stream().limit(MOST_LINES_A_MINUTE).forEach(System.out::println);
        softly.assertThat(lines.size()).as(name).isLessThanOrEqualTo(MOST_LINES_A_MINUTE);
        softly
            .assertThat(
                all.getOrDefault(name, List.of()).stream()
                    .filter(line -> line.matches(">WARN \\S+ com.babelqueue.*"))
                    .toList()
                    .toString())
            .as(name)
            .containsPattern(cause);
      });
      softly.assertAll();
    } finally {
      causes.keySet().forEach(worker.rest()::delete);
    }
  }

  private void startKafkaFaults(TopicWriter writer, KafkaServer down, KafkaServer strict) {
    Map<String, String> refused = new HashMap<>(kafka.login("nobody"));
    refused.put("sasl.mechanism", "SCRAM-SHA-512");
    refused.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;");
    runWithKafka("no-acl", false, kafka.login("nobody"), "uthoriz", writer);
    runWithKafka("refused-sink", false, refused, "mechanism", writer);
    runWithKafka("refused-source", true, refused, "mechanism", writer);
    runWithKafka(
        "no-topic",
        false,
        Map.of("bootstrap.servers", strict.bootstrapServers()),
        "no-topic.dlq",
        writer);
    Map<String, String> stopped = Map.of("bootstrap.servers", down.bootstrapServers());
    // An idle source has nothing to ask, and so nothing to report.
    runWithKafka("down-source", true, stopped, "", writer);
    // Its producer holds the dead letter for two minutes, and logs what it tries.
    runWithKafka("down-sink", false, stopped, "", writer);
    try (var letters = down.reader("down-sink.dlq")) {
      assertThat(letters.read(1, BridgeCluster.LIMIT)).hasSize(1);
    }
    down.stop();
    writer.write("down-sink", null, "poison".getBytes(UTF_8), List.of());
  }

  private void runWithKafka(
      String name, boolean source, Map<String, String> client, String cause, TopicWriter writer) {
    Map<String, String> settings =
        new AddressSetting(BrokerKind.REDIS, "Redis", "redis.uri=redis://REDIS")
            .settings(source, name, 0, redis.port());
    client.forEach((key, value) ->
        settings.put((key.startsWith("bootstrap") ? "kafka." : "kafka.client.") + key, value));
    run(name, settings, cause, writer);
  }

  /** With a message, and for a sink a dead letter, since some clients connect only for those. */
  private void run(String name, Map<String, String> settings, String cause, TopicWriter writer) {
    if (settings.containsKey("topics")) {
      kafka.createTopic(name, 1, Map.of());
      writer.write(name, null, Envelopes.of(1).getBytes(UTF_8), List.of());
      if (settings.containsKey("kafka.bootstrap.servers")) {
        settings.put("message.format", "babelqueue");
        writer.write(name, null, "poison".getBytes(UTF_8), List.of());
      }
    } else {
      redis.send(name, List.of(Envelopes.of(1)));
    }
    settings.put("validate.connection", "false");
    worker.rest().put(name, settings);
    causes.put(name, cause);
  }

  /** Our lines and those of our clients, each line of a stack trace or of settings included. */
  private static Map<String, List<String>> byConnector(List<String> log) {
    Map<String, List<String>> lines = new HashMap<>();
    String connector = "";
    for (String line : log) {
      if (line.startsWith(">")) {
        Matcher task = OF_TASK.matcher(line);
        connector = task.lookingAt() && !OF_CONNECT.matcher(line).find() ? task.group(1) : "";
      }
      lines.computeIfAbsent(connector, name -> new ArrayList<>()).add(line);
    }
    return lines;
  }

  private static List<String> wrongFor(AddressSetting address) {
    return PORTS.keySet().stream().filter(server -> !server.equals(address.speaks())).toList();
  }

  private static List<Boolean> directions(AddressSetting address) {
    return address.isOfSinks() ? SOURCE : List.of(true);
  }

  private static List<String> validatedAgainst(AddressSetting address, boolean source) {
    List<String> all = wrongFor(address);
    List<String> few =
        source
            ? List.of("HTTP", "TLS")
            : List.of(all.get(AddressSetting.ALL.indexOf(address) % all.size()));
    return all.stream().filter(server -> FULL || few.contains(server)).toList();
  }
}
