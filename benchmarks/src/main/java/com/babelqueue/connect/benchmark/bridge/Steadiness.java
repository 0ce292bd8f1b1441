package com.babelqueue.connect.benchmark.bridge;

import org.jspecify.annotations.NullMarked;

/** The rule that ends a warm-up. Stateless. */
@NullMarked
final class Steadiness {
  /** Intervals of a warm worker differ by about so much. */
  private static final double MOST_GAIN = 1.1;

  /** A rate also stays level while the compiler takes a core and has not yet reached hot code. */
  private static final double MOST_COMPILER_PERCENT = 20;

  private Steadiness() {}

  /** Whether a worker has stopped gaining, by two intervals of which one followed the other. */
  static boolean isReached(Interval first, Interval second) {
    return second.move().messages() > 0
        && second.rate() <= MOST_GAIN * first.rate()
        && (first.compilerPercent() + second.compilerPercent()) / 2 < MOST_COMPILER_PERCENT;
  }
}
