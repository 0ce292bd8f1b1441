package com.babelqueue.connect.benchmark.bridge;

import static com.babelqueue.connect.benchmark.growth.Growth.Need.CONSTANT;
import static com.babelqueue.connect.benchmark.growth.Growth.Need.LINEAR;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.benchmark.growth.Growth;
import com.babelqueue.connect.benchmark.growth.Growth.Need;
import com.babelqueue.connect.benchmark.growth.Inputs;
import com.babelqueue.connect.benchmark.results.Failures;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import tools.jackson.databind.ObjectMapper;

/** Times each command as a user waits for it, with the start of its JVM. One thread. */
final class CommandGrowth {
  private static final int DEAD_LETTERS = 200;

  private final TestBroker broker;
  private final BenchedTopics topics;
  private final BenchedWorker worker;
  private final String kafka;
  private final BenchmarkOptions options;
  private final Map<String, List<Double>> micros = new LinkedHashMap<>();
  private Path folder;

  /** Prepares the inputs of one size, and times commands on them. */
  private interface Commands {
    void at(String name, int size) throws Exception;
  }

  CommandGrowth(
      TestBroker broker,
      BenchedTopics topics,
      BenchedWorker worker,
      String kafka,
      BenchmarkOptions options) {
    this.broker = broker;
    this.topics = topics;
    this.worker = worker;
    this.kafka = kafka;
    this.options = options;
  }

  void run() throws InterruptedException {
    Failures failures = new Failures();
    try (TempDirectory temporary = TempDirectory.create("growth")) {
      folder = temporary.path();
      failures.attempt("samples", () -> measure("samples", LINEAR, 100, this::samples));
      failures.attempt("headers", () -> measure("headers", LINEAR, 30, this::headers));
      failures.attempt("partitions", () -> measure("partitions", CONSTANT, 1, this::partitions));
      failures.attempt("topics", () -> measure("topics", CONSTANT, 1, this::topics));
      failures.attempt("connectors", () -> measure("connectors", LINEAR, 1, this::connectors));
    }
    failures.check();
  }

  private void measure(String dimension, Need need, int usual, Commands commands) throws Exception {
    if (!options.grows(dimension)) {
      return;
    }
    micros.clear();
    for (int size : Growth.sizes(usual)) {
      commands.at(dimension + size, size);
    }
    micros.forEach((command, costs) -> new Growth(command, dimension, need, usual, costs).print());
  }

  private void samples(String name, int count) throws Exception {
    preview(
        name,
        IntStream.range(0, count)
            .mapToObj(i -> "{\"body\":" + Envelopes.numbered(i) + "}")
            .toList());
  }

  private void headers(String name, int count) throws Exception {
    String headers = Inputs.join(count, i -> "\"" + Inputs.name(i) + "\":\"text\"");
    preview(name, List.of("{\"body\":{},\"headers\":{" + headers + "}}"));
  }

  private void preview(String name, List<String> samples) throws Exception {
    Path plugin = BenchedWorker.jar(options.build().resolve("sink-connectors/" + broker.name()));
    Path plugins = Files.createDirectory(folder.resolve(name));
    Files.copy(plugin, plugins.resolve(plugin.getFileName()));
    time(
        "preview",
        sink(folder, name, name),
        "--samples",
        Files.write(folder.resolve(name + ".jsonl"), samples),
        "--plugin-path",
        plugins);
  }

  private void partitions(String name, int count) throws Exception {
    String letters = name + ".dlq";
    topics.create(List.of(name, letters), count);
    deadLetters(name, letters, count, DEAD_LETTERS);
    time("init", "source", "sqs", "--queue", name, "--bootstrap-server", kafka);
    time("dlq list", letters);
    time("dlq show", letters, "0:0");
    time("dlq redrive", letters, "--yes");
  }

  private void topics(String name, int count) throws Exception {
    List<String> names = IntStream.range(0, count).mapToObj(i -> name + "-" + i).toList();
    topics.create(names, 1);
    topics.create(name + ".dlq");
    broker.createQueue(name);
    Path file = sink(folder, name, String.join(",", names));
    time("check", file);
    time("apply", file);
    time("status", name);
    time("restart", name);
    worker.remove(name);
  }

  /** Each sink has a topic, a consumer group and a dead-letter topic of its own. */
  private void connectors(String name, int count) throws Exception {
    Path files = Files.createDirectory(folder.resolve(name));
    List<String> names = IntStream.range(0, count).mapToObj(i -> name + "-" + i).toList();
    topics.create(names, 1);
    topics.create(names.stream().map(each -> each + ".dlq").toList(), 1);
    for (String each : names) {
      broker.createQueue(each);
      sink(files, each, each);
      deadLetters(each, each + ".dlq", 1, 1);
    }
    time("check", files);
    time("apply", files, "--no-check");
    time("status");
    worker.removeAll();
  }

  private void deadLetters(String origin, String topic, int partitions, int count)
      throws Exception {
    topics.fill(
        IntStream.range(0, count)
            .mapToObj(i -> {
              ProducerRecord<byte[], byte[]> letter =
                  new ProducerRecord<>(
                      topic, i % partitions, null, Envelopes.numbered(i).getBytes(UTF_8));
              letter
                  .headers()
                  .add("bq-error-reason", "missing_urn".getBytes(UTF_8))
                  .add("bq-error-origin", (broker.name() + ":" + origin).getBytes(UTF_8));
              return letter;
            }));
  }

  /** Writes the file of a sink. */
  private Path sink(Path into, String name, String reads) throws IOException {
    Map<String, String> settings = new HashMap<>(broker.sink(name, broker.address()));
    settings.putAll(BenchedWorker.exampleOf(settings.get("connector.class")));
    settings.put("topics", reads);
    settings.put("errors.deadletterqueue.topic.name", name + ".dlq");
    for (String part : List.of("key", "value", "header")) {
      settings.put(part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    }
    Path file = into.resolve(name + ".json");
    new ObjectMapper().writeValue(file.toFile(), Map.of("name", name, "config", settings));
    return file;
  }

  private void time(String command, Object... arguments) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(
        List.of(
            GrowthBenchmark.FIRST_COMPILER,
            "-jar",
            options.build().resolve("cli/target/babelqueue-connect.jar").toString()));
    words.addAll(List.of(command.split(" ", -1)));
    List.of(arguments).forEach(argument -> words.add(argument.toString()));
    Path output = folder.resolve("output.txt");
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("BABELQUEUE_WORKER", worker.address().toString());
    builder.environment().put("BABELQUEUE_BOOTSTRAP_SERVER", kafka);
    builder.environment().put("BABELQUEUE_TIMEOUT", "30s");
    long start = System.nanoTime();
    Process process = builder.start();
    try {
      if (!process.waitFor(Watch.STALL.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IllegalStateException(command + " failed:\n" + Files.readString(output));
      }
    } finally {
      process.destroyForcibly();
    }
    micros.computeIfAbsent(command, _ -> new ArrayList<>()).add((System.nanoTime() - start) / 1e3);
  }
}
