package com.babelqueue.connect.benchmark.growth;

import java.util.List;
import java.util.Locale;

/**
 * What one job costs at a usual size, and at ten and a hundred times that. Immutable.
 *
 * @param subject a transform, command or connector
 * @param dimension what grows, such as {@code members}
 * @param micros the cost at each size
 */
public record Growth(String subject, String dimension, Need need, int usual, List<Double> micros) {
  private static final int STEP = 10;

  /** How much more than its job needs a step may cost, for noise and the processor's caches. */
  private static final double TOLERANCE = 2.5;

  /** How the job's work depends on the size. */
  public enum Need {
    CONSTANT,
    LINEAR
  }

  /** Returns the three sizes. */
  public static List<Integer> sizes(int usual) {
    return List.of(usual, usual * STEP, usual * STEP * STEP);
  }

  /** Returns the cost after a step, 1 or 2, divided by the cost before it. */
  double ratio(int step) {
    return micros.get(step) / micros.get(step - 1);
  }

  boolean isTooSteep() {
    return Math.max(ratio(1), ratio(2)) > TOLERANCE * (need == Need.LINEAR ? STEP : 1);
  }

  /** Prints one row. */
  public void print() {
    System.out.printf(
        Locale.ROOT,
        "%-36s %-22s %11.1f us  x%-6.1f x%-6.1f %s%s%n",
        subject,
        usual + " " + dimension,
        micros.getFirst(),
        ratio(1),
        ratio(2),
        need.name().toLowerCase(Locale.ROOT),
        isTooSteep() ? "  TOO STEEP" : "");
  }
}
