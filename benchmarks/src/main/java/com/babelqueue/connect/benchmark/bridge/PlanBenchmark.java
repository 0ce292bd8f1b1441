package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.benchmark.bridge.TimedPath.Timing;
import com.babelqueue.connect.benchmark.results.Question;
import com.babelqueue.connect.benchmark.results.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Measures the figures that a user plans with: rate, CPU, latency and heap. One thread. */
@NullMarked
record PlanBenchmark(
    String name,
    Stage stage,
    WarmWorker worker,
    BenchmarkOptions options,
    BiConsumer<Question, Result> results) {

  /** Of fewer messages, p99 would be the slowest few. */
  private static final int FEWEST_TIMED = 1_000;

  private static final int TIMED_RATE = 1_000;

  /** Each message is three HTTP calls then, and an emulator on two cores falls behind at 1,000. */
  private static final int TIMED_RATE_ON_SQS = 100;

  void plan(String direction) throws Exception {
    int usual = worker.warm(direction);
    Pace pace = new Pace(2.0 * options.seconds(), options.messages());
    pace.expect((double) usual / options.seconds());
    List<Move> runs = new ArrayList<>();
    for (int i = 0; i < options.rounds(); i++) {
      runs.add(pace.step(worker.usual(direction), "plan-" + direction + i));
    }
    Map<String, Double> more = figures(runs, worker.heap(direction, Load.ORDERS, usual));
    Timing timing = latency(direction);
    more.put(Question.P50, timing.p50());
    more.put(Question.P99, timing.p99());
    results.accept(Question.PLAN, row(direction, runs, more));
  }

  private Timing latency(String direction) throws Exception {
    String run = "plan-latency-" + direction;
    int rate = name.startsWith("sqs") ? TIMED_RATE_ON_SQS : TIMED_RATE;
    int count =
        options.messages() == 0
            ? Math.max(FEWEST_TIMED, 2 * rate * options.seconds())
            : options.messages();
    Timing timing;
    try (TimedPath path =
        stage
            .timed(Load.ORDERS)
            .connector(direction, run, 1 + 2 * count, stage.worker(), stage.asInProduction())) {
      // The first waits for the connector's start; then sender and receiver are compiled.
      path.run(1, 1);
      path.run(rate, count);
      WorkerFigures.awaitRest();
      timing = path.run(rate, count);
    }
    stage.worker().remove(run);
    return timing;
  }

  private static Map<String, Double> figures(List<Move> runs, double heap) {
    Map<String, Double> figures = new TreeMap<>(Alternation.spreads(runs, List.of(), Move::rate));
    figures.put(Question.CPU, Alternation.median(runs, Move::cpuMicros));
    figures.put(Question.HEAP, heap);
    return figures;
  }

  private Result row(String direction, List<Move> runs, Map<String, Double> more) {
    double rate = Alternation.median(runs, Move::rate);

    return new Result(
        name + " " + direction,
        Load.ORDERS.size(),
        "itself",
        "messages/s",
        rate,
        rate,
        1,
        null,
        more);
  }
}
