package com.babelqueue.connect.benchmark.bridge;

import java.util.HashMap;
import java.util.Map;
import java.util.function.DoubleConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the examples with one kind of messages on the stage's worker, and warms it up. One thread.
 */
@NullMarked
final class WarmWorker {
  private final Stage stage;
  private final BenchmarkOptions options;
  private final String kind;
  private final Load usualLoad;
  private final Map<String, String> usualSettings;

  /** By direction, for those that have warmed up. */
  private final Map<String, Pace> paces = new HashMap<>();

  /** The kind is part of the names of the warm-up's queues and topics. */
  WarmWorker(
      Stage stage,
      BenchmarkOptions options,
      String kind,
      Load usualLoad,
      Map<String, String> usualSettings) {
    this.usualSettings = usualSettings;
    this.kind = kind;
    this.usualLoad = usualLoad;
    this.stage = stage;
    this.options = options;
  }

  /** One more run of a direction, which thereby counts as warm. */
  Move step(String direction, String run) throws Exception {
    return paces
        .computeIfAbsent(direction, _ -> new Pace(options.seconds(), options.messages()))
        .step(usual(direction), run);
  }

  /** Warms a direction up unless it is warm, and returns how many messages a run should move. */
  int warm(String direction) throws Exception {
    return pace(direction).messages();
  }

  /** The pace of a warm direction. It goes on learning, since a worker gains for minutes. */
  Pace pace(String direction) throws Exception {
    Pace pace = paces.get(direction);
    if (pace == null) {
      // Few long runs, since preparing one takes seconds and each begins with new connections.
      double seconds = Math.max(options.seconds(), options.warmUp() / 3.0);
      Pace warmUp = new Pace(seconds, options.messages());
      Move last = warmUp.find(usual(direction), "warm-" + kind + "-" + direction, options.warmUp());
      pace = new Pace(options.seconds(), options.messages());
      pace.expect(last.rate());
      paces.put(direction, pace);
    }
    return pace;
  }

  Side usual(String direction) {
    return with(direction, usualLoad, Map.of());
  }

  Side with(String direction, Load load, Map<String, String> more) {
    return with(direction, load, more, UnaryOperator.identity());
  }

  Side with(String direction, Load load, Map<String, String> more, UnaryOperator<Crossing> watch) {
    Map<String, String> settings = new HashMap<>(usualSettings);
    settings.putAll(more);
    return stage.connector(direction, stage.worker(), settings, load, watch);
  }

  /**
   * Reports the worker's live heap in MiB once a tenth of a run has arrived. That pauses the
   * worker, so the run's clock starts afterwards.
   */
  Side withHeap(String direction, Load load, DoubleConsumer heap) {
    return with(
        direction,
        load,
        Map.of(),
        crossing -> {
          boolean[] read = {false};
          return Crossing.of(
              crossing.count(),
              () -> {
                if (!read[0] && crossing.arrived() > crossing.count() / 10) {
                  read[0] = true;
                  heap.accept(WorkerFigures.liveHeapMib(stage.worker().pid()));
                }
                return read[0] ? crossing.arrived() : 0;
              });
        });
  }

  /** The live heap in MiB during a run of so many messages. */
  double heap(String direction, Load load, int messages) throws Exception {
    double[] mib = {0};
    withHeap(direction, load, read -> mib[0] = read)
        .move("heap-" + direction + load.bytes() + "-" + System.nanoTime(), messages);
    return mib[0];
  }
}
