package com.babelqueue.connect.allbrokers;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Kafka with six partitions and no automatic topics, a worker with every plugin, and the command
 * line's jar pointed at both. One test thread.
 */
public final class ProductionSite implements AutoCloseable {
  public static final int PARTITIONS = 6;

  public final KafkaServer kafka =
      KafkaServer.start(
          Map.of(
              "auto.create.topics.enable",
              "false",
              "num.partitions",
              "" + PARTITIONS,
              "log.retention.hours",
              "168",
              // So that a test can read old dead letters before Kafka deletes them.
              "log.initial.task.delay.ms",
              "3600000"));

  public final ConnectWorkerProcess worker;

  private final TempDirectory folder = TempDirectory.create("ordinary");
  private String bootstrapServers = kafka.bootstrapServers();

  public record Output(String out, String err) {}

  public ProductionSite() {
    this(UnaryOperator.identity());
  }

  /** Starts one whose worker has more settings. */
  public ProductionSite(UnaryOperator<WorkerSettings> more) {
    WorkerSettings settings =
        WorkerSettings.of(kafka)
            .withStockDefaults()
            .withLongSession()
            .withProperty("offset.flush.interval.ms", "1000")
            .withPlugin(BridgeCluster.plugins());
    worker = ConnectWorkerProcess.start(more.apply(settings), "768m");
  }

  /** Sets the command line's {@code --bootstrap-server}. */
  public void useBootstrapServers(String servers) {
    bootstrapServers = servers;
  }

  /** The settings that {@code init} writes for a broker, with more of {@code --set}. */
  public Map<String, String> init(
      String direction, TestBroker broker, String queue, String topic, String... settings)
      throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of("init", direction, broker.name(), "--queue", queue, "--topic", topic));
    broker
        .connection(broker.address())
        .forEach((key, value) -> words.add("--set=" + key + "=" + value));
    Stream.of(settings).forEach(setting -> words.add("--set=" + setting));
    return init(words);
  }

  /** The settings that this command line of {@code init} writes. */
  public Map<String, String> init(List<String> words) throws Exception {
    List<String> answered = new ArrayList<>(words);
    if (words.get(2).equals("redis") && !words.contains("--set=redis.queue.type=stream")) {
      // The test's own settings follow, and so win.
      BrokerKind.REDIS
          .choices(words.get(1).equals("source"))
          .forEach((key, value) -> answered.add(3, "--set=" + key + "=" + value));
    }
    JsonNode file = JsonTrees.read(run(answered).out());
    Map<String, String> config = new TreeMap<>(Map.of("name", file.path("name").asString()));
    file.path("config")
        .properties()
        .forEach(one -> config.put(one.getKey(), one.getValue().asString()));
    // A queue of Pulsar's test broker is a topic with this subscription.
    config.replace("pulsar.subscription.name", config.get("name"), PulsarTestBroker.SUBSCRIPTION);
    return config;
  }

  /** The JSON of a {@code check} that exits with 0. */
  public JsonNode report(Map<String, String> config) throws Exception {
    return JsonTrees.read(ask("check", save(config), "--json").out());
  }

  /** Each warning and note of a {@code check} that exits with 0, as "kind setting: text". */
  public List<String> check(Map<String, String> config) throws Exception {
    JsonNode report = report(config);
    assertThat(report.path("unchecked")).isEmpty();
    List<String> findings = new ArrayList<>();
    for (String kind : List.of("warning", "note")) {
      for (JsonNode one : report.path(kind + "s")) {
        findings.add(
            "%s %s: %s. %s"
                .formatted(
                    kind,
                    one.path("setting").asString(),
                    one.path("message").asString(),
                    one.path("remedy").asString()));
      }
    }
    System.out.println(config.get("name") + ": " + findings);
    return findings;
  }

  /** The text of a {@code check} that exits with 0, without the alignment. */
  public String describe(Map<String, String> config) throws Exception {
    String text = ask("check", save(config)).out();
    System.out.println(text);
    return text.replaceAll(" {2,}", " ");
  }

  /** What {@code apply --dry-run} prints. */
  public Output plan(Map<String, String> config) throws Exception {
    Output output = ask("apply", "--dry-run", save(config));
    System.out.println(output);
    return output;
  }

  /** Returns what an {@code apply} that exits with 0 has printed on standard error. */
  public String apply(Map<String, String> config) throws Exception {
    return ask("apply", save(config)).err();
  }

  /** The same for several files at once. */
  public String apply(List<Map<String, String>> configs) throws Exception {
    List<String> words = new ArrayList<>(List.of("apply"));
    for (Map<String, String> config : configs) {
      words.add(save(config, config.get("name")));
    }
    return run(withServers(words.toArray(String[]::new))).err();
  }

  /** Creates a connector without the command line. */
  public void post(Map<String, String> config) {
    worker.rest().verbatim().put(config.get("name"), patient(config));
  }

  /** What {@code status} prints of a connector, whatever its exit code. */
  public String status(String connector) throws Exception {
    return run(withServers("status", connector, "--json"), false).out();
  }

  public List<String> logged(String text) {
    return worker.warnings().stream().filter(line -> line.contains(text)).toList();
  }

  /** Creates a topic that keeps its records, and writes some that are so old. */
  public void fill(
      String topic, Duration age, int count, IntFunction<byte[]> key, IntFunction<String> value)
      throws Exception {
    kafka.createTopic(topic, PARTITIONS, Map.of("retention.ms", "-1"));
    long time = Instant.now().minus(age).toEpochMilli();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (var producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "max.in.flight.requests.per.connection",
                1),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < count; i++) {
        sent.add(
            producer.send(
                new ProducerRecord<>(
                    topic, null, time, key.apply(i), value.apply(i).getBytes(UTF_8))));
      }
    }
    for (Future<RecordMetadata> record : sent) {
      record.get();
    }
  }

  /** All records of a topic, once it has so many. */
  public List<ConsumerRecord<byte[], byte[]>> records(String topic, int count) {
    Await.until("topic " + topic + " exists", LIMIT, () -> kafka.topics().contains(topic));
    try (TopicReader reader = kafka.reader(topic)) {
      reader.read(count, LIMIT);
      return reader.readToEnd(LIMIT);
    }
  }

  private String save(Map<String, String> config) throws IOException {
    return save(config, "connector");
  }

  private String save(Map<String, String> config, String name) throws IOException {
    Path file = folder.path().resolve(name + ".json");
    new ObjectMapper()
        .writeValue(file.toFile(), Map.of("name", config.get("name"), "config", patient(config)));
    return file.toString();
  }

  /** A busy machine exceeds the default, and a finding would then be left out. */
  private static Map<String, String> patient(Map<String, String> config) {
    Map<String, String> all = new TreeMap<>(config);
    all.put("validate.connection.timeout.ms", "25000");
    return all;
  }

  private Output ask(String... words) throws Exception {
    return run(withServers(words));
  }

  private List<String> withServers(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--timeout=60s");
    all.add("--worker=" + worker.rest().address());
    all.add("--bootstrap-server=" + bootstrapServers);
    return all;
  }

  private Output run(List<String> words) throws Exception {
    return run(words, true);
  }

  private Output run(List<String> words, boolean mustSucceed) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                System.getProperty("babelqueue.root") + "/cli/target/babelqueue-connect.jar"));
    command.addAll(words);
    Path out = folder.path().resolve("out");
    Path err = folder.path().resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    // Java announces these on standard error.
    builder
        .environment()
        .keySet()
        .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
          .as("%s ends", words)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
    Output output = new Output(Files.readString(out), Files.readString(err));
    assertThat(!mustSucceed || process.exitValue() == 0)
        .as("%s succeeds: %s", words, output)
        .isTrue();
    return output;
  }

  @Override
  public void close() {
    worker.close();
    kafka.close();
    folder.close();
  }

  /** Returns a copy of the settings, with pairs of key and value over them. */
  public static Map<String, String> with(Map<String, String> config, String... pairs) {
    Map<String, String> changed = new TreeMap<>(config);
    for (int i = 0; i < pairs.length; i += 2) {
      changed.put(pairs[i], pairs[i + 1]);
    }
    return changed;
  }
}
