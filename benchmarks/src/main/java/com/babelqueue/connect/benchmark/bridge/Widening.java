package com.babelqueue.connect.benchmark.bridge;

import java.util.function.IntFunction;

/**
 * Raises what a bare loop may have under way until that gains less than {@link #GAIN}, so that
 * neither its author nor the distance decides how fast it is.
 *
 * @param underWay messages at a time, with which it was fastest
 * @param pace how many messages its runs need
 */
record Widening(int underWay, Pace pace) {
  /** How much faster a step has to make it for another one to be tried. */
  static final double GAIN = 1.05;

  /**
   * A smaller gain may be the machine's, or the compiler's, and leave the loop too wide for good.
   */
  private static final double BEYOND_DOUBT = 1.5;

  /** A few calls of SQS at a time, or one small window of another broker. */
  static final int FIRST = 100;

  /** Below this Pulsar's loop waits for whole batches of its producer, and a step gains nothing. */
  static final int FIRST_AT_A_DISTANCE = 1_600;

  static final int STEP = 4;
  private static final int MOST = FIRST * STEP * STEP * STEP * STEP;

  /**
   * Tries one width after the other.
   *
   * @param loop the bare loop by its width
   * @param first the width to begin with; what was best nearer to the broker is no less further
   *     away
   * @param warmUp seconds that the first width runs at least
   */
  static Widening of(IntFunction<Side> loop, int first, Pace pace, String name, double warmUp)
      throws Exception {
    int best = first;
    double rate = pace.find(loop.apply(first), name + "-" + first, warmUp).rate();
    for (int wider = first * STEP; wider <= MOST; wider *= STEP) {
      double widerRate = pace.find(loop.apply(wider), name + "-" + wider, 0).rate();
      if (widerRate >= rate * GAIN && widerRate < rate * BEYOND_DOUBT) {
        rate = Math.max(rate, pace.find(loop.apply(best), name + "-" + best + "-again", 0).rate());
      }
      if (widerRate < rate * GAIN) {
        break;
      }
      best = wider;
      rate = widerRate;
    }
    System.out.println(name + ": fastest with " + best + " messages under way");
    return new Widening(best, pace);
  }

  /** The loop at this width, which moves as many messages as it needs to be measured. */
  Side atBest(IntFunction<Side> loop) {
    return (run, _) -> loop.apply(underWay).move(run, pace.messages());
  }
}
