package com.babelqueue.connect.source.engine;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long records may wait to share a transaction. A transaction costs the worker and
 * Kafka as much as several hundred records, so transactions are spaced by a multiple of their
 * duration. The spacing counts from the previous transaction's start, so a record after a quiet
 * period does not wait. Owned by the task's thread.
 */
final class Linger {
  /**
   * The interval between transactions, as a multiple of their duration. Unless the interval is
   * capped, a task spends a tenth of its time in transactions.
   */
  private static final int SPACING_FACTOR = 10;

  private static final Duration MAX_SPACING = Duration.ofMillis(30);

  /**
   * The longest interval between transactions under a backlog, where throughput matters and each
   * source offset lists thousands of messages.
   */
  private static final Duration MAX_SPACING_WHEN_BUSY = Duration.ofMillis(100);

  private static final int BUSY_RECORDS_PER_SECOND = 3_000;

  private final int maxInFlight;
  private final LongSupplier ticker;

  private long startNanos;

  private Duration maxSpacing = Duration.ZERO;

  Linger(int maxInFlight, LongSupplier ticker) {
    this.maxInFlight = maxInFlight;
    this.ticker = ticker;
    this.startNanos = ticker.getAsLong();
  }

  /** Notes that Connect has taken the records of a transaction. */
  void transactionBegins(int records) {
    long now = ticker.getAsLong();
    boolean busy = TimeUnit.SECONDS.toNanos(records) / BUSY_RECORDS_PER_SECOND >= now - startNanos;
    if (2L * records >= maxInFlight) {
      // The in-flight limit caps the batch size, so waiting would only lower the throughput.
      maxSpacing = Duration.ZERO;
    } else {
      maxSpacing = busy ? MAX_SPACING_WHEN_BUSY : MAX_SPACING;
    }
    startNanos = now;
  }

  /**
   * Returns how long the next batch may wait to fill. Call it as a poll begins: Connect polls as
   * soon as it has committed, so the time since the transaction began is its duration.
   */
  Duration remaining() {
    long duration = ticker.getAsLong() - startNanos;
    long spacing = Math.min(SPACING_FACTOR * duration, maxSpacing.toNanos());
    return Duration.ofNanos(Math.max(0, spacing - duration));
  }
}
