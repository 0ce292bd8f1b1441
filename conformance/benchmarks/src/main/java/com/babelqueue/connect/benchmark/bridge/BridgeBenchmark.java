package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.benchmark.Bound;
import com.babelqueue.connect.benchmark.Result;
import com.babelqueue.connect.benchmark.ResultsFolder;
import com.babelqueue.connect.harness.TestBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;

/** Measures the connectors of the broker on the class path and writes the ratios. One thread. */
public final class BridgeBenchmark {
  private static final double WANTED = 0.9;
  private static final double MOST_START_SECONDS = 5;
  private static final double MOST_THREADS = 40;
  private static final double MOST_REQUESTS = 0.3;
  private static final int MOST_TASKS = 4;
  private static final int DEFAULT_IN_FLIGHT = 2_000;
  private static final int LARGE_MESSAGES = 5_000;

  /** The bound in bytes, one message, 32 MiB, and the buffer of Connect's producer. */
  private static final double MOST_MIB = 64 + 1 + 32 + 32;

  private static final int OFFSETS = 100_000;

  private final String broker;
  private final Stage stage;
  private final BenchmarkOptions options;
  private final List<Result> results = new ArrayList<>();

  /** Directions that have run for long enough to be compiled. */
  private final List<String> warm = new ArrayList<>();

  private BridgeBenchmark(String broker, Stage stage, BenchmarkOptions options) {
    this.broker = broker;
    this.stage = stage;
    this.options = options;
  }

  /**
   * Runs the parts that were asked for.
   *
   * @param args the folder to write to, then {@link BenchmarkOptions}
   */
  public static void main(String[] args) {
    int status = 0;
    try {
      BenchmarkOptions options = new BenchmarkOptions(List.of(args).subList(1, args.length));
      if (!options.folder().isEmpty()) {
        System.setProperty("java.io.tmpdir", options.folder());
      }
      measure(Path.of(args[0]), options);
    } catch (Exception e) {
      e.printStackTrace();
      status = 1;
    }
    // Kafka and brokers leave threads behind that would keep this JVM alive.
    System.exit(status);
  }

  private static void measure(Path folder, BenchmarkOptions options) throws Exception {
    BareLoops loops = ServiceLoader.load(BareLoops.class).findFirst().orElseThrow();
    try (TestBroker broker = loops.broker();
        Stage stage = Stage.open(broker, options)) {
      BridgeBenchmark benchmark = new BridgeBenchmark(broker.name(), stage, options);
      for (String part : options.parts()) {
        benchmark.run(part);
        new ResultsFolder(folder)
            .write(options.chapter(broker.name()), options.words(broker.name()), benchmark.results);
      }
    }
  }

  private void run(String part) throws Exception {
    switch (part) {
      case "source", "sink" -> {
        for (int millis : options.distances()) {
          stage.distance(millis);
          direction(part, millis);
        }
      }
      case "queues" -> {
        int millis = Collections.max(options.distances());
        stage.distance(millis);
        for (int count : options.queues()) {
          queues(count, millis);
        }
      }
      case "tasks" -> {
        stage.distance(0);
        tasks(2);
        tasks(MOST_TASKS);
      }
      case "large" -> largeMessages();
      case "once" -> exactlyOnce();
      default -> throw new IllegalArgumentException("no such part: " + part);
    }
  }

  private void direction(String direction, int millis) throws Exception {
    boolean source = direction.equals("source");
    Side connector = source ? stage.connectorSource(0) : stage.connectorSink();
    Pace own = pace();
    IntFunction<Side> loop = source ? stage::bareSource : stage::bareSink;
    String name = direction + "-" + millis + "ms";
    int warmUp = warm.contains(direction) ? 0 : options.warmUp();
    warm.add(direction);
    // In this order, since the bare loop learns from what the connector wrote.
    own.find(connector, name + "-warm", warmUp);
    Widening bare = Widening.of(loop, pace(), name + "-bare", warmUp);
    Side loopAtBest = (run, any) -> loop.apply(bare.underWay()).move(run, bare.pace().messages());
    String condition = "round trip " + millis + " ms";
    againstLoop(
        direction,
        condition,
        bare,
        () -> Alternation.of(connector, loopAtBest, options.rounds(), own.messages(), name));
    if (bare.underWay() > DEFAULT_IN_FLIGHT && results.get(results.size() - 1).ratio() < WANTED) {
      // Tells what the bound costs from what the connector does.
      stage.inFlight(bare.underWay());
      own.find(connector, name + "-wide", 0);
      againstLoop(
          direction,
          condition + ", as many in flight",
          bare,
          () ->
              Alternation.of(
                  connector, loopAtBest, options.rounds(), own.messages(), name + "-wide"));
      stage.inFlight(0);
    }
  }

  private void againstLoop(
      String direction, String condition, Widening bare, Callable<Alternation> rounds)
      throws Exception {
    stage.markHeap();
    Alternation runs = rounds.call();
    Map<String, Double> more = new TreeMap<>(stage.workerHeap());
    more.put("bare loop's messages under way", (double) bare.underWay());
    more.put("worker CPU s per 100,000", Alternation.median(runs.subject(), Move::cpuSeconds));
    more.put("bare CPU s per 100,000", Alternation.median(runs.reference(), Move::cpuSeconds));
    compare(direction, condition, "bare loop", runs, WANTED, more);
  }

  /** That the run ends is what counts; a full heap ends the worker. */
  private void largeMessages() throws Exception {
    int messages = options.messages() == 0 ? LARGE_MESSAGES : options.messages();
    double held = stage.heldOfLarge(messages);
    limit(
        "heap held",
        "with " + messages + " waiting messages of " + options.kib() + " KiB",
        held,
        "MiB",
        MOST_MIB);
  }

  private Pace pace() {
    return new Pace(options.seconds(), options.messages());
  }

  /** A busy queue among many idle ones, and what those cost. */
  private void queues(int count, int millis) throws Exception {
    String name = count + "queues";
    String at = " queues, round trip " + millis + " ms";
    Side alone = stage.connectorSource(0);
    Pace pace = pace();
    pace.find(alone, name + "-alone", warm.contains("source") ? 0 : options.warmUp());
    warm.add("source");
    Alternation one =
        Alternation.of(
            stage.connectorSource(count - 1), alone, options.rounds(), pace.messages(), name);
    compare("source", "one busy of " + count + at, "alone", one, WANTED, Map.of());
    // Enough for each queue to be busy for longer than it takes to find it.
    int messages = Math.max(pace.messages(), 100 * count);
    long before = stage.requests();
    Move all = Alternation.run(stage.connectorSource(count, 1), name + "-all", messages);
    double requests = (double) (stage.requests() - before) / messages;
    compare(
        "source",
        "all busy of " + count + at,
        "one alone",
        new Alternation(List.of(all), one.reference()),
        0,
        Map.of());
    if (requests > 0) {
      limit("requests", "all busy of " + count + at, requests, "per message", MOST_REQUESTS);
    }
    Idleness idle = stage.idleness(name + "-idle", count);
    limit("started", "with " + count + at, idle.seconds(), "s", MOST_START_SECONDS);
    limit("threads", "with " + count + at, (double) idle.threads(), "threads", MOST_THREADS);
    limit("idle", "with " + count + at, idle.cpuPercent(), "% of a core", 2);
  }

  /** As many queues as the most tasks, since a queue is read by one task. */
  private void tasks(int tasks) throws Exception {
    Side one = stage.connectorSource(MOST_TASKS, 1);
    Pace pace = pace();
    pace.find(one, "tasks" + tasks + "-one", 0);
    compare(
        "source",
        MOST_TASKS + " queues, tasks.max=" + tasks,
        "tasks.max=1",
        Alternation.of(
            stage.connectorSource(MOST_TASKS, tasks),
            one,
            options.rounds(),
            pace.messages(),
            "tasks" + tasks),
        0,
        Map.of());
  }

  /** What it costs that each message is in Kafka once, and how long such a task takes to start. */
  private void exactlyOnce() throws Exception {
    ExactlyOnceRuns runs = stage.exactlyOnce();
    Pace pace = pace();
    pace.find(runs.once(), "once-warm", options.warmUp());
    pace.find(runs.atLeastOnce(), "often-warm", warm.contains("source") ? 0 : options.warmUp());
    compare(
        "source, exactly once",
        "beside the broker",
        "at least once",
        Alternation.of(runs.once(), runs.atLeastOnce(), options.rounds(), pace.messages(), "once"),
        WANTED,
        Map.of());
    limit(
        "exactly once, started",
        "with " + OFFSETS + " entries in the topic of offsets",
        runs.start("once-start", OFFSETS),
        "s",
        MOST_START_SECONDS);
  }

  /**
   * Adds the ratio of two rates.
   *
   * @param wanted what it should reach; 0 for anything
   */
  private void compare(
      String direction,
      String condition,
      String reference,
      Alternation runs,
      double wanted,
      Map<String, Double> more) {
    double rate = Alternation.median(runs.subject(), Move::rate);
    double referenceRate = Alternation.median(runs.reference(), Move::rate);
    add(
        new Result(
            broker + " " + direction,
            condition,
            reference,
            "messages/s",
            rate,
            referenceRate,
            rate / referenceRate,
            wanted == 0 ? null : Bound.atLeast(wanted),
            more));
  }

  /** Adds a figure that has a limit. */
  private void limit(String what, String condition, double value, String unit, double most) {
    add(
        new Result(
            broker + " source, " + what,
            condition,
            "the limit",
            unit,
            value,
            most,
            value / most,
            Bound.atMost(1),
            Map.of()));
  }

  private void add(Result result) {
    results.add(result);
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
