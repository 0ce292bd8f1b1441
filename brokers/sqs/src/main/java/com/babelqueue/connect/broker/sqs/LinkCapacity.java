package com.babelqueue.connect.broker.sqs;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the bytes of concurrent calls to what the network has lately carried in half a timeout.
 * Calls share its bandwidth, so more of them would only make each slower, until all time out
 * together. On a fast network the limit doubles with each round trip, and soon holds nothing back.
 * Thread-safe.
 */
public final class LinkCapacity {
  /** Assumed of a network that has carried nothing lately. */
  private static final long LEAST_BYTES = 256 * 1024;

  private final double periodNanos;
  private final LongSupplier ticker;

  /** Bytes a period, as an exponential moving average. Guarded by this, like all that follows. */
  private double carried;

  private long updatedAt;
  private long inFlight;

  /**
   * @param timeout what a call should stay well within
   * @param ticker gives nanoseconds that only ever grow
   */
  public LinkCapacity(Duration timeout, LongSupplier ticker) {
    this.periodNanos = timeout.toNanos() / 2.0;
    this.ticker = ticker;
    this.updatedAt = ticker.getAsLong();
  }

  /** How many bytes may be in flight now. */
  public synchronized long limit() {
    age();
    return Math.max(LEAST_BYTES, (long) carried);
  }

  /** What the calls in flight leave of the limit; negative if they exceed it. */
  public synchronized long free() {
    return limit() - inFlight;
  }

  /** Counts a call of about so many bytes as in flight, whether or not they are free. */
  public synchronized Transfer begin(long bytes) {
    inFlight += bytes;
    return new Transfer(bytes);
  }

  private void age() {
    long now = ticker.getAsLong();
    carried *= Math.exp((updatedAt - now) / periodNanos);
    updatedAt = now;
  }

  /** One call. */
  public final class Transfer {
    private final long begun = ticker.getAsLong();
    private final long expected;

    private Transfer(long expected) {
      this.expected = expected;
    }

    /** Call it once, with the bytes that got through; 0 after a failure. */
    public void end(long bytes) {
      synchronized (LinkCapacity.this) {
        age();
        inFlight -= expected;
        // They travelled throughout the call, so the first of them have aged already.
        double periods = Math.max(1, updatedAt - begun) / periodNanos;
        carried += bytes * -Math.expm1(-periods) / periods;
      }
    }
  }
}
