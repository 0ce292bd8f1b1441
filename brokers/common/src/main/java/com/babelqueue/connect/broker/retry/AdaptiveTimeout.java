package com.babelqueue.connect.broker.retry;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Says how many times longer than configured a client waits for its broker. A broker that responds
 * late has usually done what it was asked; to give up as early each time would repeat that work for
 * ever. Thread-safe.
 */
public final class AdaptiveTimeout {
  private final int largest;
  private final AtomicInteger factor = new AtomicInteger(1);

  /** Begins at 1. The largest factor limits how long a dead connection goes unnoticed. */
  public AdaptiveTimeout(int largest) {
    this.largest = largest;
  }

  /** What the configured timeout is multiplied by now. */
  public int factor() {
    return factor.get();
  }

  /** A wait with this factor has timed out. Several that fail together double it only once. */
  public void timedOut(int used) {
    factor.accumulateAndGet(Math.min(largest, 2 * used), Math::max);
  }

  /** A response came well within the configured timeout. */
  public void relax() {
    factor.updateAndGet(present -> Math.max(1, present / 2));
  }
}
