package com.babelqueue.connect.broker.retry;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Backs off from a failing idempotency store (IDM-4), and logs its outages. Reads and writes back
 * off separately, since a store that is full or read-only can still be read. For one thread at a
 * time.
 */
public final class StoreRetries {
  private static final EscapingLogger LOG = EscapingLogger.of(StoreRetries.class);

  private final String task;
  private final RetryTimer reads;
  private final RetryTimer writes;
  private final OutageLog readOutage;
  private final OutageLog writeOutage;
  private final LongSupplier ticker;
  private final Runnable countFailure;

  /**
   * Creates the retries of one task.
   *
   * @param backoffs supplies separate backoffs for reads and writes
   * @param ticker monotonic nanoseconds
   * @param countFailure runs for each failed call
   */
  public StoreRetries(
      String task, Supplier<Backoff> backoffs, LongSupplier ticker, Runnable countFailure) {
    this.task = task;
    this.reads = new RetryTimer(backoffs.get(), ticker);
    this.writes = new RetryTimer(backoffs.get(), ticker);
    this.readOutage = outageLog(task, "read");
    this.writeOutage = outageLog(task, "write to");
    this.ticker = ticker;
    this.countFailure = countFailure;
  }

  private static OutageLog outageLog(String task, String access) {
    return new OutageLog(
        LOG, "Task %s still cannot %s its idempotency store".formatted(task, access));
  }

  /**
   * Reads from the store, unless the backoff after a failed read is still running.
   *
   * @return whether the read succeeded
   * @throws BrokerException when the store has refused the settings for so long that the task must
   *     fail
   */
  public boolean read(Call call) throws BrokerException {
    if (!reads.isDue()) {
      return false;
    }
    try {
      call.run();
    } catch (BrokerException e) {
      BrokerException failure = reads.judge(e);
      failed(reads, readOutage, "read", "delivery is paused until the store is readable", failure);
      if (!failure.isRetriable()) {
        throw failure;
      }
      return false;
    }
    succeeded(reads, readOutage, "read");
    return true;
  }

  /**
   * Writes to the store without checking the backoff. Callers should wait for {@link #untilWrite},
   * except for a final attempt. A failure never fails the task, since the messages have been
   * delivered.
   *
   * @return whether the write succeeded
   */
  public boolean write(Call call) {
    try {
      call.run();
    } catch (BrokerException e) {
      failed(writes, writeOutage, "write to", "duplicates may go undetected after a restart", e);
      return false;
    }
    succeeded(writes, writeOutage, "write to");
    return true;
  }

  /** How long until the next read is due; zero if it is. */
  public Duration untilRead() {
    return reads.untilDue();
  }

  /** How long until the next write is due. Writes also wait while reads back off. */
  public Duration untilWrite() {
    return Duration.ofNanos(Math.max(untilRead().toNanos(), writes.untilDue().toNanos()));
  }

  private void failed(
      RetryTimer timer, OutageLog outage, String access, String effect, BrokerException cause) {
    countFailure.run();
    timer.failed();
    if (outage.failed(cause, ticker.getAsLong())) {
      LOG.warn(
          "Task {} cannot {} its idempotency store; {}: {}",
          task,
          access,
          effect,
          cause.getMessage());
    }
  }

  private void succeeded(RetryTimer timer, OutageLog outage, String access) {
    outage.end();
    int failures = timer.succeeded();
    if (failures > 0) {
      LOG.info(
          "Task {} can {} its idempotency store again after {} failures", task, access, failures);
    }
  }

  @FunctionalInterface
  public interface Call {
    void run() throws BrokerException;
  }
}
