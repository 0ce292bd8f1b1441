package com.babelqueue.connect.benchmark.bridge;

import static java.util.stream.Collectors.joining;

import com.babelqueue.connect.benchmark.Question;
import com.babelqueue.connect.benchmark.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the example's producer settings with those of {@code init}, at several distances from
 * Kafka. One thread.
 */
@NullMarked
final class ProducerBenchmark {
  private static final String OVERRIDE = "producer.override.";
  private static final String EXAMPLE = "the example";
  private static final String INIT = "`init`";
  private static final int EXAMPLE_BATCH = 65_536;

  /** Kafka's producer underfills its first 150 batches, while it learns how well they compress. */
  private static final int LEARNING_BYTES = 300_000_000;

  /** Half a batch in each round trip is not slowed by that. */
  private static final int UNHINDERED_BYTES = 450_000;

  private final String broker;
  private final Stage stage;
  private final WarmWorker worker;
  private final BenchmarkOptions options;

  private record Setup(String label, int millis, Map<String, String> producer, List<Move> moves) {}

  ProducerBenchmark(String broker, Stage stage, WarmWorker worker, BenchmarkOptions options) {
    this.broker = broker;
    this.stage = stage;
    this.worker = worker;
    this.options = options;
  }

  void run(Consumer<Result> results) throws Exception {
    Map<String, String> init = ofInit();
    Map<String, Map<String, String>> producers = new LinkedHashMap<>();
    producers.put(EXAMPLE, Map.of());
    producers.put(INIT, init);
    for (Map<String, String> changes : options.producers()) {
      Map<String, String> other = new HashMap<>(init);
      changes.forEach((key, value) -> other.put(OVERRIDE + key, value));
      producers.put(changes.entrySet().stream().map(String::valueOf).collect(joining(" ")), other);
    }
    for (int bytes : options.producerBytes()) {
      Load load = Load.orders(bytes);
      List<Setup> setups = new ArrayList<>();
      producers.forEach(
          (label, producer) -> {
            for (int millis : options.kafkaDistances()) {
              setups.add(new Setup(label, millis, producer, new ArrayList<>()));
            }
          });
      measure(setups, load);
      report(setups, load, results);
    }
  }

  /** Every set-up passes the proxy, so that they differ in its delay alone. */
  private Map<String, String> behindProxy(Map<String, String> producer) {
    Map<String, String> settings = new HashMap<>(stage.distantKafka().overrides());
    settings.putAll(producer);
    return settings;
  }

  private void measure(List<Setup> setups, Load load) throws Exception {
    String run = "producer-" + load.bytes();
    Pace pace = new Pace(options.seconds(), options.messages(), load.bytes());
    Setup warmed = nearest(setups, INIT);
    double rate = pace.find(side(warmed, load, 0), run + "-warm", options.warmUp()).rate();
    for (int i = 0; i < options.rounds() * setups.size(); i++) {
      // Every other round runs backwards, so that a worker that still gains favours no set-up.
      int place = i % setups.size();
      Setup setup = setups.get(i / setups.size() % 2 == 0 ? place : setups.size() - 1 - place);
      int messages = pace.messages();
      int untimed = 0;
      if (setup.label().equals(EXAMPLE) && setup.millis() > 0) {
        int batches = options.seconds() * 1_000 / setup.millis();
        messages = Math.min(messages, batches * Math.max(1, EXAMPLE_BATCH / load.bytes()));
      } else if (options.messages() == 0
          && rate * load.bytes() * setup.millis() / 1_000 > UNHINDERED_BYTES) {
        untimed = LEARNING_BYTES / load.bytes();
      }
      System.out.print(setup.label() + " at " + setup.millis() + " ms, ");
      setup.moves().add(Alternation.run(side(setup, load, untimed), run + "-" + i, messages));
    }
  }

  /** Moves so many more messages before the clock starts. */
  private Side side(Setup setup, Load load, int untimed) {
    Side side =
        worker.with(
            "source",
            load,
            behindProxy(setup.producer()),
            all ->
                Crossing.of(
                    all.count(),
                    () -> {
                      long arrived = all.arrived();
                      return arrived < untimed ? 0 : arrived;
                    }));
    return stage
        .distantKafka()
        .at(setup.millis(), (run, messages) -> side.move(run, untimed + messages));
  }

  private void report(List<Setup> setups, Load load, Consumer<Result> results) {
    int distances = options.kafkaDistances().size();
    for (int i = distances; i < setups.size(); i++) {
      Setup setup = setups.get(i);
      Alternation runs = new Alternation(setup.moves(), setups.get(i % distances).moves());
      Map<String, Double> more = new HashMap<>(runs.cpu());
      more.put(
          Question.NEARBY_RATIO,
          Alternation.median(setup.moves(), Move::rate)
              / Alternation.median(nearest(setups, setup.label()).moves(), Move::rate));
      String condition =
          load.size() + ", " + (setup.millis() == 0 ? "nearby" : setup.millis() + " ms");
      results.accept(
          runs.result(
              options.run(broker) + " source",
              setup.label().equals(INIT) ? condition : condition + ", " + setup.label(),
              EXAMPLE,
              null,
              more));
    }
  }

  private static Setup nearest(List<Setup> setups, String label) {
    return setups.stream().filter(one -> one.label().equals(label)).findFirst().orElseThrow();
  }

  /** Runs the built command line, for a topic with the brokers' defaults. */
  private Map<String, String> ofInit() throws IOException, InterruptedException {
    Process init =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                Path.of(
                        System.getProperty("babelqueue.root", ""),
                        "cli/target/babelqueue-connect.jar")
                    .toString(),
                "init",
                "source",
                broker,
                "--format=properties",
                "--timeout=1m",
                "--bootstrap-server=" + stage.distantKafka().server().bootstrapServers())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      if (!init.waitFor(2, TimeUnit.MINUTES) || init.exitValue() != 0) {
        throw new IllegalStateException("babelqueue-connect init failed; see its output above");
      }
      Properties file = new Properties();
      file.load(init.getInputStream());
      Map<String, String> overrides = new HashMap<>();
      file.forEach((key, value) -> overrides.put(key.toString(), value.toString()));
      overrides.keySet().removeIf(key -> !key.startsWith(OVERRIDE));
      return overrides;
    } finally {
      init.destroyForcibly();
    }
  }
}
