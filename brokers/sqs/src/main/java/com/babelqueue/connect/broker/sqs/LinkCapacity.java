package com.babelqueue.connect.broker.sqs;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the bytes in flight across concurrent SQS calls. The limit is what the network has
 * recently carried in half the call timeout. Calls share the bandwidth, so beyond that limit they
 * would slow each other until all time out. On a fast network the limit doubles with each round
 * trip, and soon has no effect. Thread-safe.
 */
public final class LinkCapacity {
  /** The lowest limit, which applies when the network has carried nothing recently. */
  private static final long MIN_BYTES = 256 * 1024;

  private final double periodNanos;
  private final LongSupplier ticker;

  /**
   * The bytes carried per half timeout, as an exponential moving average. Guarded by this, like the
   * fields below.
   */
  private double carried;

  private long updatedAt;
  private long inFlight;

  /**
   * Creates a limit that starts at its minimum.
   *
   * @param timeout the time that a call should stay well within
   * @param ticker a monotonic clock in nanoseconds
   */
  public LinkCapacity(Duration timeout, LongSupplier ticker) {
    this.periodNanos = timeout.toNanos() / 2.0;
    this.ticker = ticker;
    this.updatedAt = ticker.getAsLong();
  }

  /** How many bytes may be in flight now. */
  public synchronized long limit() {
    decay();
    return Math.max(MIN_BYTES, (long) carried);
  }

  /** Returns the limit minus the bytes in flight, which is negative if they exceed it. */
  public synchronized long free() {
    return limit() - inFlight;
  }

  /** Counts a call of about this many bytes as in flight, even if that exceeds the limit. */
  public synchronized Transfer begin(long bytes) {
    inFlight += bytes;
    return new Transfer(bytes);
  }

  private void decay() {
    long now = ticker.getAsLong();
    carried *= Math.exp((updatedAt - now) / periodNanos);
    updatedAt = now;
  }

  /** A call in flight. */
  public final class Transfer {
    private final long startNanos = ticker.getAsLong();
    private final long expected;

    private Transfer(long expected) {
      this.expected = expected;
    }

    /** Ends the call. Call it once, with the bytes that were transferred, or 0 after a failure. */
    public void end(long bytes) {
      synchronized (LinkCapacity.this) {
        decay();
        inFlight -= expected;
        // Add the bytes as if spread evenly over the call, so that earlier bytes weigh less.
        double periods = Math.max(1, updatedAt - startNanos) / periodNanos;
        carried += bytes * -Math.expm1(-periods) / periods;
      }
    }
  }
}
