package com.babelqueue.connect.broker.retry;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * A factor that extends a client's configured timeout while its broker is slow. The broker has
 * usually processed a request even if it timed out, so retries with a fixed timeout would repeat
 * that request for ever. Thread-safe.
 */
public final class AdaptiveTimeout {
  private final int largest;
  private final AtomicInteger factor = new AtomicInteger(1);

  /**
   * Creates a timeout factor of 1 that can grow to {@code largest}. That maximum limits how long a
   * dead connection goes unnoticed.
   */
  public AdaptiveTimeout(int largest) {
    this.largest = largest;
  }

  public int factor() {
    return factor.get();
  }

  /**
   * Raises the factor to twice the value that a timed-out request used. Concurrent timeouts thus
   * double the factor only once.
   */
  public void timedOut(int used) {
    factor.accumulateAndGet(Math.min(largest, 2 * used), Math::max);
  }

  /** Halves the factor, after a response came well within the configured timeout. */
  public void relax() {
    factor.updateAndGet(present -> Math.max(1, present / 2));
  }
}
