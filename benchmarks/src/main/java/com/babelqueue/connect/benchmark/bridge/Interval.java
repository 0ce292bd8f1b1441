package com.babelqueue.connect.benchmark.bridge;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Some seconds of a {@link Circle}. Immutable.
 *
 * @param move what came round, and the worker's CPU without its compilers
 * @param compiling the CPU of the JIT compilers
 * @param collecting the part of the move's CPU that the garbage collector took
 */
@NullMarked
record Interval(Move move, Duration compiling, Duration collecting) {
  double rate() {
    return move.rate();
  }

  double cpuMicros() {
    return move.cpuMicros();
  }

  /** Of one core. */
  double compilerPercent() {
    return 100.0 * compiling.toNanos() / move.nanos();
  }

  /** Of the move's CPU. */
  double collectorPercent() {
    return move.cpu().isZero() ? 0 : 100.0 * collecting.toNanos() / move.cpu().toNanos();
  }
}
