package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.bridge.TimedPath.Timing;
import com.babelqueue.connect.benchmark.results.Bound;
import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import com.babelqueue.connect.harness.WorkerSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Measures latency and CPU at steady, low rates, against bare loops, at-least-once or another
 * build. One thread.
 */
record LatencyBenchmark(
    String name, Stage stage, BenchmarkOptions options, BiConsumer<Question, Result> results) {
  private static final double MOST_OF_A_BARE_LOOP = 1.5;

  private static final double MOST_OF_AT_LEAST_ONCE = 2;

  private static final Map<String, String> EXACTLY_ONCE =
      Map.of(
          "exactly.once.support",
          "required",
          "transaction.boundary",
          "connector",
          "identical.messages",
          "may-lose");

  /** The target is for light traffic; under load connectors batch. */
  private static final int LIGHT_RATE = 100;

  /** Of fewer messages, p99 would be the slowest one or two. */
  private static final int FEWEST = 300;

  void againstBareLoop(String direction) throws Exception {
    compare(direction, direction, stage.worker(), Map.of());
  }

  /** The source with exactly-once, on a new worker, against a loop that writes in transactions. */
  void againstTransactions() throws Exception {
    try (BenchedWorker worker = stage.newWorker(WorkerSettings::withExactlyOnce)) {
      compare("source", BareLoopMain.TRANSACTIONS, worker, EXACTLY_ONCE);
    }
  }

  /** The source with exactly-once against at-least-once, and against another build if named. */
  void againstAtLeastOnce() throws Exception {
    try (BenchedWorker own = stage.newWorker(WorkerSettings::withExactlyOnce)) {
      try (TimedPath once = steady("steady-once", own, EXACTLY_ONCE);
          TimedPath usual = steady("steady-usual", stage.worker(), Map.of())) {
        inTurns(once, usual, this::addCost);
      }
      stage.worker().remove("steady-usual");
      own.remove("steady-once");
      if (options.hasOther()) {
        try (BenchedWorker other =
                stage.newWorker(options.other(), WorkerSettings::withExactlyOnce);
            TimedPath once = steady("steady-own", own, EXACTLY_ONCE);
            TimedPath old = steady("steady-other", other, EXACTLY_ONCE)) {
          inTurns(
              once,
              old,
              (rate, subject, reference) ->
                  results.accept(
                      Question.OTHER_EXACTLY_ONCE,
                      row(
                          "source, exactly-once",
                          "the other build",
                          null,
                          rate,
                          subject,
                          reference)));
        }
      }
    }
  }

  private TimedPath steady(String run, BenchedWorker worker, Map<String, String> more)
      throws Exception {
    return stage.timed(Load.ORDERS).connector("source", run, total(), worker, more);
  }

  private void addCost(int rate, List<Timing> subject, List<Timing> reference) {
    double cpu = Alternation.median(subject, Timing::cpuPercent);
    double usual = Alternation.median(reference, Timing::cpuPercent);
    results.accept(
        Question.STEADY_EXACTLY_ONCE,
        new Result(
            name + " source",
            String.format(Locale.ROOT, "%,d a second", rate),
            "at-least-once",
            "% of a core",
            cpu,
            usual,
            cpu / usual,
            rate <= LIGHT_RATE ? Bound.atMost(MOST_OF_AT_LEAST_ONCE) : null,
            Map.of(
                Question.P50,
                Alternation.median(subject, Timing::p50),
                Question.P99,
                Alternation.median(subject, Timing::p99))));
  }

  private void compare(
      String direction, String loop, BenchedWorker worker, Map<String, String> more)
      throws Exception {
    String run = "latency-" + loop;
    String connector = direction + (more.isEmpty() ? "" : ", exactly-once");
    TimedPaths paths = stage.timed(Load.ENVELOPES);
    try (TimedPath own = paths.connector(direction, run, total(), worker, more);
        TimedPath bare = paths.bareLoop(direction, loop, run + "-bare", total())) {
      inTurns(
          own,
          bare,
          (rate, subject, reference) -> {
            Bound bound = rate <= LIGHT_RATE ? Bound.atMost(MOST_OF_A_BARE_LOOP) : null;
            results.accept(
                Question.LATENCY, row(connector, "bare loop", bound, rate, subject, reference));
          });
    }
    worker.remove(run);
  }

  /** Warms both up, and has them take turns at each rate. Each gets {@link #total} messages. */
  private void inTurns(TimedPath one, TimedPath other, Report report) throws Exception {
    both(one, other, 1, 1);
    for (int rate : warmUpRates()) {
      both(one, other, rate, rate * warmUp());
    }
    for (int rate : options.rates()) {
      List<Timing> subject = new ArrayList<>();
      List<Timing> reference = new ArrayList<>();
      WorkerFigures.awaitRest();
      for (int i = 0; i < options.rounds(); i++) {
        subject.add(one.run(rate, count(rate)));
        reference.add(other.run(rate, count(rate)));
      }
      report.accept(rate, subject, reference);
    }
  }

  /** What runs once for each batch is compiled sooner at a low rate than at a high one. */
  private List<Integer> warmUpRates() {
    int fastest = Collections.max(options.rates());
    return List.of(fastest, Math.min(fastest, 4 * Collections.min(options.rates())));
  }

  private int total() {
    return 1
        + warmUp() * warmUpRates().stream().mapToInt(rate -> rate).sum()
        + options.rounds() * options.rates().stream().mapToInt(this::count).sum();
  }

  /** Takes the runs of both sides at one rate. */
  private interface Report {
    void accept(int rate, List<Timing> subject, List<Timing> reference);
  }

  /** Seconds at each of the two rates of a warm-up. */
  private int warmUp() {
    return Math.max(1, options.warmUp() / 2);
  }

  private int count(int rate) {
    return options.messages() == 0
        ? Math.max(FEWEST, rate * options.seconds())
        : options.messages();
  }

  private Result row(
      String connector,
      String against,
      @Nullable Bound bound,
      int rate,
      List<Timing> subject,
      List<Timing> reference) {
    Map<String, Double> more = new TreeMap<>();
    more.put("p99", Alternation.median(subject, Timing::p99));
    more.put("p99 of the other", Alternation.median(reference, Timing::p99));
    more.put("CPU, % of a core", Alternation.median(subject, Timing::cpuPercent));
    more.put("CPU of the other", Alternation.median(reference, Timing::cpuPercent));
    more.putAll(Alternation.spreads(subject, reference, Timing::p50));
    double p50 = Alternation.median(subject, Timing::p50);
    double bare = Alternation.median(reference, Timing::p50);
    return new Result(
        name + " " + connector,
        rate + " a second",
        against,
        "ms, p50",
        p50,
        bare,
        p50 / bare,
        bound,
        more);
  }

  /** The CPU of two new workers in their first minute at the lowest rate, side by side. */
  void againstOtherBuild(String direction) throws Exception {
    int rate = Collections.min(options.rates());
    int count = rate * options.minute();
    String run = "trickle-" + direction;
    warmUpAround(direction, run + "-warm");
    try (BenchedWorker own = stage.newWorker(UnaryOperator.identity());
        BenchedWorker other = stage.newWorker(options.other(), UnaryOperator.identity());
        TimedPath subject =
            stage.timed(Load.ENVELOPES).connector(direction, run, 1 + count, own, Map.of());
        TimedPath reference =
            stage
                .timed(Load.ENVELOPES)
                .connector(direction, run + "-other", 1 + count, other, Map.of())) {
      both(subject, reference, 1, 1);
      List<Timing> timings = both(subject, reference, rate, count);
      double used = timings.get(0).cpuPercent();
      double otherUsed = timings.get(1).cpuPercent();
      results.accept(
          Question.TRICKLE,
          new Result(
              name + " " + direction,
              "first " + options.minute() + " s at " + rate + " a second",
              "the other build",
              "% of a core",
              used,
              otherUsed,
              used / otherUsed,
              null,
              Map.of("p50, ms", timings.get(0).p50(), "p50 of the other", timings.get(1).p50())));
    }
  }

  /** A cold broker or sender would fall behind, and the connectors would then get batches. */
  private void warmUpAround(String direction, String run) throws Exception {
    int rate = Collections.max(options.rates());
    int count = 2 * warmUp() * rate;
    try (TimedPath path =
        stage.timed(Load.ENVELOPES).connector(direction, run, count, stage.worker(), Map.of())) {
      path.run(rate, count);
    }
    stage.worker().remove(run);
  }

  /** Runs two paths at the same time. */
  private static List<Timing> both(TimedPath one, TimedPath other, int rate, int count)
      throws Exception {
    FutureTask<Timing> beside = new FutureTask<>(() -> other.run(rate, count));
    new Thread(beside, "second sender").start();
    return List.of(one.run(rate, count), beside.get(Watch.LIMIT.toSeconds(), TimeUnit.SECONDS));
  }
}
