package com.babelqueue.connect.broker.retry;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Tracks when a failing operation may be tried again. Not thread-safe. */
public final class RetryTimer {
  private final Backoff backoff;
  private final LongSupplier ticker;

  /** The monotonic time of the next attempt; valid only if the last attempt failed. */
  private long dueAt;

  /** Creates a timer from a new backoff and a ticker of monotonic nanoseconds. */
  public RetryTimer(Backoff backoff, LongSupplier ticker) {
    this.backoff = backoff;
    this.ticker = ticker;
  }

  public boolean hasFailed() {
    return backoff.failures() > 0;
  }

  public boolean isDue() {
    return untilDue().isZero();
  }

  /** How long to wait before the next attempt; zero when it may be made. */
  public Duration untilDue() {
    return hasFailed() ? Duration.ofNanos(Math.max(0, dueAt - ticker.getAsLong())) : Duration.ZERO;
  }

  /**
   * Decides whether a failure is fatal, as {@link Backoff#judge} does. Call it before {@link
   * #failed()}.
   */
  public BrokerException judge(BrokerException failure) {
    return backoff.judge(failure);
  }

  /** Records a failure, and returns whether it is the first since the last success. */
  public boolean failed() {
    boolean first = !hasFailed();
    dueAt = ticker.getAsLong() + backoff.next().toNanos();
    return first;
  }

  /** Records a success, and returns how many attempts failed before it. */
  public int succeeded() {
    int failures = backoff.failures();
    backoff.reset();
    return failures;
  }
}
