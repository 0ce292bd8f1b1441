package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.benchmark.results.Bound;
import com.babelqueue.connect.benchmark.results.Failures;
import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import com.babelqueue.connect.benchmark.results.ResultsFolder;
import com.babelqueue.connect.harness.TestBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Measures the connectors of the broker on the class path and writes the ratios. One thread. */
public final class BridgeBenchmark {
  private static final double WANTED = 0.9;
  private static final double MOST_START_SECONDS = 5;
  private static final double MOST_THREADS = 40;
  private static final double MOST_REQUESTS = 0.3;

  private static final int LARGE_MESSAGES = 5_000;

  /** Enough for a source to ask for as many at a time as it ever does. */
  private static final int SMALL_BEFORE = 20_000;

  /** The bound in bytes, one message, and 32 MiB. */
  private static final double MOST_MIB = 64 + 1 + 32;

  /** The buffer of Connect's producer, which a source has beside that. */
  private static final double PRODUCER_MIB = 32;

  private static final int OFFSETS = 100_000;

  private final String broker;
  private final Stage stage;
  private final ResultsFolder folder;
  private final Failures failures = new Failures();
  private final BenchmarkOptions options;
  private final Map<Question, List<Result>> results = new EnumMap<>(Question.class);

  private final WarmWorker envelopes;
  private final ExampleBenchmark example;
  private final PlanBenchmark plan;
  private final CircleBenchmark circles;
  private final ConditionsBenchmark conditions;
  private final LatencyBenchmark latency;
  private final DistantKafkaBenchmark distantKafka;
  private final DistanceBenchmark distance;

  private BridgeBenchmark(
      String broker, Stage stage, BenchmarkOptions options, ResultsFolder folder) {
    this.folder = folder;
    this.broker = broker;
    this.stage = stage;
    this.options = options;
    String name = options.run(broker);
    WarmWorker worker =
        new WarmWorker(stage, options, "orders", Load.ORDERS, stage.asInProduction());
    this.envelopes = new WarmWorker(stage, options, "envelopes", Load.ENVELOPES, Map.of());
    this.example = new ExampleBenchmark(name, stage, envelopes, options, this::add);
    this.plan = new PlanBenchmark(name, stage, worker, options, this::add);
    this.circles = new CircleBenchmark(broker, stage, options, this::add);
    this.conditions = new ConditionsBenchmark(name, stage, worker, options, this::add);
    this.distantKafka = new DistantKafkaBenchmark(broker, stage, worker, options, this::add);
    this.distance = new DistanceBenchmark(name, stage, worker, options, this::add);
    this.latency = new LatencyBenchmark(name, stage, options, this::add);
  }

  /**
   * The flags for the JVM that measures, and runs Kafka. A circle never lets it idle, so lower
   * thresholds would only have it compile cold code while the worker warms up.
   */
  public static List<String> jvmOptions(List<String> options) {
    return new BenchmarkOptions(options).hasOnlyCircles()
        ? List.of("-XX:+AlwaysPreTouch")
        : BenchmarkOptions.SOON_WARM;
  }

  /**
   * Runs the parts that were asked for.
   *
   * @param args the folder to write to, then {@link BenchmarkOptions}
   */
  public static void main(String[] args) {
    BenchmarkProcess.run(args, (folder, options) -> measure(Path.of(folder), options));
  }

  private static void measure(Path folder, BenchmarkOptions asked) throws Exception {
    BareLoops loops = ServiceLoader.load(BareLoops.class).findFirst().orElseThrow();
    try (TestBroker broker = loops.broker()) {
      BenchmarkOptions options = asked.of(broker.name());
      try (Stage stage = Stage.open(broker, options)) {
        new BridgeBenchmark(broker.name(), stage, options, new ResultsFolder(folder)).run();
      }
    }
  }

  private void run() throws Exception {
    for (String part : options.parts()) {
      long begin = System.nanoTime();
      attempt("parts=" + part, () -> run(part));
      System.out.printf(
          Locale.ROOT,
          "%s parts=%s took %.0f s%n",
          broker,
          part,
          (System.nanoTime() - begin) / 1e9);
    }
    failures.check();
  }

  private void attempt(String what, Failures.Step step) throws InterruptedException {
    stage.distance(0);
    stage.distantKafka().useBuffers(DistantKafka.DEFAULT_BUFFERS);
    if (!failures.attempt(what, step)) {
      failures.attempt("removing its connectors", stage.worker()::removeAll);
    }
  }

  private void run(String part) throws Exception {
    switch (part) {
      case "source" ->
          againstLoop(Question.SOURCES, part, stage.connectorSource(0), stage::bareSource);
      case "sink" -> againstLoop(Question.SINKS, part, stage.connectorSink(), stage::bareSink);
      case "queues" -> {
        envelopes.warm("source");
        int millis = Collections.max(options.distances());
        stage.countedDistance(millis);
        Pace pace = pace();
        Move alone = pace.find(stage.connectorSource(0), "queues-alone", 0);
        for (int count : options.queues()) {
          alone = oneBusy(count, millis, pace);
        }
        allBusy(options.busy(), millis, alone);
        idleQueues(Collections.max(options.queues()), millis);
      }

      case "sizes" -> circles.run(true);
      case "other-sizes" -> circles.run(false);
      case "large" -> largeMessages(0);
      case "growing" -> largeMessages(SMALL_BEFORE);
      case "large-sink" -> largeRecords();
      case "once" -> exactlyOnce();
      case "once-latency" -> latency.againstTransactions();
      case "once-rates" -> latency.againstAtLeastOnce();
      case "first-minute" -> conditions.firstMinute();
      case "sizing" -> stage.sizing().run(options.run(broker), row -> add(Question.SIZING, row));
      case "producer" -> run("kafka", "source");
      case "tasks" -> example.tasks();
      case "fan-out" -> stage.fanOut().run(options.run(broker), row -> add(Question.FAN_OUT, row));
      default -> {
        for (String direction : options.directions()) {
          attempt("parts=" + part + " directions=" + direction, () -> run(part, direction));
        }
      }
    }
  }

  private void run(String part, String direction) throws Exception {
    switch (part) {
      case "plan" -> plan.plan(direction);
      case "steady-state" -> conditions.steadyState(direction);
      case "kafka" -> distantKafka.run(direction);
      case "distance" -> distance.run(direction);
      case "tls" -> {
        if (Encryption.reaches(broker)) {
          conditions.tls(direction);
        } else {
          System.out.println("TLS is not measured on " + broker);
        }
      }
      case "partitions" -> conditions.partitions(direction);
      case "avro" -> conditions.avro(direction);
      case "backlog" -> conditions.backlog(direction);
      case "raw" -> example.rawFormat(direction);
      case "other" -> example.otherBuild(direction);
      case "latency" -> latency.againstBareLoop(direction);
      case "trickle" -> latency.againstOtherBuild(direction);
      default -> throw new IllegalArgumentException("no such part: " + part);
    }
  }

  private void againstLoop(
      Question question, String direction, Side connector, IntFunction<Side> loop)
      throws Exception {
    // First, since the bare loop learns from what the connector wrote.
    int messages = envelopes.warm(direction);
    int warmUp = options.warmUp();
    Widening bare = new Widening(Widening.FIRST, pace());
    for (int millis : options.distances()) {
      stage.distance(millis);
      String name = direction + "-" + millis + "ms";
      int first = Math.max(bare.underWay(), millis == 0 ? 0 : Widening.FIRST_AT_A_DISTANCE);
      bare.pace().expectAtMost(first * 1000.0 / millis);
      bare = Widening.of(loop, first, bare.pace(), name + "-bare", warmUp);
      warmUp = 0;
      stage.markHeap();
      Alternation runs =
          Alternation.of(connector, bare.atBest(loop), options.rounds(), messages, name);
      Map<String, Double> more = new TreeMap<>(stage.workerHeap());
      more.put("bare loop's messages in flight", (double) bare.underWay());
      more.put("worker's CPU, µs a message", Alternation.median(runs.subject(), Move::cpuMicros));
      more.put(
          "bare loop's CPU, µs a message", Alternation.median(runs.reference(), Move::cpuMicros));
      add(question, compare(direction, "round trip " + millis + " ms", "bare loop", runs, 0, more));
    }
  }

  /** That the run ends is what counts; a full heap ends the worker. */
  private void largeMessages(int small) throws Exception {
    double held = stage.large().source(small, largeCount());
    String condition = large() + (small == 0 ? "" : " behind small ones");
    add(
        Question.LARGE_MESSAGES,
        limit("source, heap held", condition, held, "MiB", MOST_MIB + PRODUCER_MIB));
  }

  private void largeRecords() throws Exception {
    double held = stage.large().sink(largeCount());
    add(Question.LARGE_RECORDS, limit("sink, heap held", large(), held, "MiB", MOST_MIB));
  }

  private int largeCount() {
    return options.messages() == 0 ? LARGE_MESSAGES : options.messages();
  }

  private String large() {
    return "with " + largeCount() + " waiting messages of " + options.kib() + " KiB";
  }

  private Pace pace() {
    return new Pace(options.seconds(), options.messages());
  }

  /** One busy queue among many idle ones; returns the last run of it alone. */
  private Move oneBusy(int count, int millis, Pace pace) throws Exception {
    String name = count + "queues";
    String at = count + " queues, round trip " + millis + " ms";
    Side alone = stage.connectorSource(0);
    Alternation one =
        Alternation.of(
            stage.connectorSource(count - 1), alone, options.rounds(), pace.messages(), name);
    add(
        Question.BUSY_QUEUES,
        compare("source", "one busy of " + at, "alone", one, WANTED, Map.of()));
    return one.reference().get(options.rounds() - 1);
  }

  private void allBusy(int count, int millis, Move alone) throws Exception {
    String at = count + " queues, round trip " + millis + " ms";
    // Enough for each queue to be busy for longer than it takes to find it.
    int messages = Math.max(alone.messages(), 100 * count);
    long before = stage.requests();
    Move all = Alternation.run(stage.connectorSource(count, 1), count + "queues-all", messages);
    double requests = (double) (stage.requests() - before) / messages;
    Alternation both = new Alternation(List.of(all), List.of(alone));
    add(
        Question.BUSY_QUEUES,
        compare("source", "all busy of " + at, "one alone", both, 0, Map.of()));
    if (requests > 0) {
      add(
          Question.BUSY_QUEUES,
          limit("source, requests", "all busy of " + at, requests, "per message", MOST_REQUESTS));
    }
  }

  private void idleQueues(int count, int millis) throws Exception {
    String at = count + " queues, round trip " + millis + " ms";
    Idleness idle = stage.idleness(count + "queues-idle", count);
    add(
        Question.IDLE_QUEUES,
        limit("source, started", at, idle.seconds(), "s", MOST_START_SECONDS));
    add(
        Question.IDLE_QUEUES,
        limit("source, threads", at, (double) idle.threads(), "threads", MOST_THREADS));
    add(
        Question.IDLE_QUEUES,
        limit("source, idle", at, idle.cpuPercent(), "% of a core", 2)
            .with("the worker's own % of a core, beside it", idle.ownPercent()));
  }

  /** What it costs that each message is in Kafka once, and how long such a task takes to start. */
  private void exactlyOnce() throws Exception {
    ExactlyOnceRuns runs = stage.exactlyOnce();
    Pace pace = pace();
    pace.find(runs.once(), "once-warm", options.warmUp());
    pace.find(runs.atLeastOnce(), "often-warm", options.warmUp());
    Alternation both =
        Alternation.of(runs.once(), runs.atLeastOnce(), options.rounds(), pace.messages(), "once");
    add(
        Question.EXACTLY_ONCE,
        compare(
            "source, exactly once", "beside the broker", "at least once", both, WANTED, Map.of()));
    double seconds = runs.start("once-start", OFFSETS);
    String condition = "with " + OFFSETS + " entries in the topic of offsets";
    add(
        Question.EXACTLY_ONCE,
        limit("source, exactly once, started", condition, seconds, "s", MOST_START_SECONDS));
  }

  /**
   * The ratio of two rates.
   *
   * @param wanted what it should reach; 0 for anything
   */
  private Result compare(
      String direction,
      String condition,
      String reference,
      Alternation runs,
      double wanted,
      Map<String, Double> more) {
    return runs.result(
        options.run(broker) + " " + direction,
        condition,
        reference,
        wanted == 0 ? null : Bound.atLeast(wanted),
        more);
  }

  /** A figure that has a limit. */
  private Result limit(String what, String condition, double value, String unit, double most) {
    return new Result(
        options.run(broker) + " " + what,
        condition,
        "the limit",
        unit,
        value,
        most,
        value / most,
        Bound.atMost(1),
        Map.of());
  }

  private void add(Question question, Result result) {
    results.computeIfAbsent(question, _ -> new ArrayList<>()).add(result);
    folder.write(question, options.run(broker), options.words(broker), results.get(question));
    System.out.printf(
        Locale.ROOT,
        "%s, %s: %.4g against %.4g %s, ratio %.2f %s%n",
        result.subject(),
        result.condition(),
        result.value(),
        result.referenceValue(),
        result.unit(),
        result.ratio(),
        result.more());
  }
}
