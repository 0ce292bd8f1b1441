package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.Bound;
import com.babelqueue.connect.benchmark.Question;
import com.babelqueue.connect.benchmark.Result;
import com.babelqueue.connect.benchmark.bridge.TimedPath.Timing;
import com.babelqueue.connect.harness.WorkerSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Measures latency and CPU at steady, low rates, against bare loops or another build. One thread.
 */
record LatencyBenchmark(
    String name, Stage stage, BenchmarkOptions options, BiConsumer<Question, Result> results) {
  private static final double MOST_OF_A_BARE_LOOP = 1.5;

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
      compare(
          "source",
          BareLoopMain.TRANSACTIONS,
          worker,
          Map.of("exactly.once.support", "required", "transaction.boundary", "connector"));
    }
  }

  private void compare(
      String direction, String loop, BenchedWorker worker, Map<String, String> more)
      throws Exception {
    int fastest = Collections.max(options.rates());
    int slowest = Collections.min(options.rates());
    // What runs once for each batch is compiled sooner at a low rate than at a high one.
    int medium = Math.min(fastest, 4 * slowest);
    int total =
        1
            + (fastest + medium) * warmUp()
            + options.rounds() * options.rates().stream().mapToInt(this::count).sum();
    String run = "latency-" + loop;
    try (TimedPath own = stage.timed().connector(direction, run, total, worker, more);
        TimedPath bare = stage.timed().bareLoop(direction, loop, run + "-bare", total)) {
      both(own, bare, 1, 1);
      both(own, bare, fastest, fastest * warmUp());
      both(own, bare, medium, medium * warmUp());
      for (int rate : options.rates()) {
        List<Timing> subject = new ArrayList<>();
        List<Timing> reference = new ArrayList<>();
        WorkerFigures.awaitRest();
        for (int i = 0; i < options.rounds(); i++) {
          subject.add(own.run(rate, count(rate)));
          reference.add(bare.run(rate, count(rate)));
        }
        results.accept(
            Question.LATENCY,
            row(direction + (more.isEmpty() ? "" : ", exactly-once"), rate, subject, reference));
      }
    }
    worker.remove(run);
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

  private Result row(String connector, int rate, List<Timing> subject, List<Timing> reference) {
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
        "bare loop",
        "ms, p50",
        p50,
        bare,
        p50 / bare,
        rate <= LIGHT_RATE ? Bound.atMost(MOST_OF_A_BARE_LOOP) : null,
        more);
  }

  /** The CPU of two new workers in their first minute at the lowest rate, side by side. */
  void againstOtherBuild(String direction) throws Exception {
    int rate = Collections.min(options.rates());
    int count = rate * options.minute();
    String run = "trickle-" + direction;
    warmUpAround(direction, run + "-warm");
    try (BenchedWorker own = stage.newWorker(UnaryOperator.identity());
        BenchedWorker other = stage.newWorker(options.other());
        TimedPath subject = stage.timed().connector(direction, run, 1 + count, own, Map.of());
        TimedPath reference =
            stage.timed().connector(direction, run + "-other", 1 + count, other, Map.of())) {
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
        stage.timed().connector(direction, run, count, stage.worker(), Map.of())) {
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
