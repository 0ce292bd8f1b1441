package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.idempotency.Deduplicator;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.StoreRetries;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.SinkMetrics;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Skips messages whose id was sent before, if the settings enable that (IDM-1). A message without
 * an id is always sent (IDM-2). Owned by the task thread.
 */
public final class DuplicateDetection {
  private static final EscapingLogger LOG = EscapingLogger.of(DuplicateDetection.class);

  /** The deduplicator, or null without an idempotency store. */
  private final @Nullable Deduplicator<PendingMessage> deduplicator;

  private final StoreRetries store;
  private final SinkMetrics metrics;

  /** Whether ids of sent messages still have to be written to the store. */
  private boolean unwritten;

  private long waitingBytes;

  /**
   * Creates a duplicate filter.
   *
   * @param deduplicator a new deduplicator, which {@link #close} closes; null to send every message
   * @param backoffs creates the backoffs for a failing store
   * @param ticker a monotonic clock in nanoseconds
   */
  public DuplicateDetection(
      String task,
      @Nullable Deduplicator<PendingMessage> deduplicator,
      Supplier<Backoff> backoffs,
      SinkMetrics metrics,
      LongSupplier ticker) {
    this.deduplicator = deduplicator;
    this.store =
        new StoreRetries(task, backoffs, ticker, metrics.idempotencyStoreFailures::increment);
    this.metrics = metrics;
  }

  /** Whether there is a store, so that {@link #lookUp} must precede {@link #admit}. */
  public boolean isEnabled() {
    return deduplicator != null;
  }

  /**
   * Looks up the ids of the messages that are to be admitted next.
   *
   * @return false while the store is unavailable; none of them may be admitted then (IDM-4)
   * @throws BrokerException when the task must fail
   */
  public boolean lookUp(Collection<String> ids) throws BrokerException {
    Deduplicator<PendingMessage> enabled = deduplicator;
    return enabled == null || ids.isEmpty() || store.read(() -> enabled.lookUp(ids));
  }

  /** Returns the time until a failed lookup is retried; zero if it is due. */
  public Duration untilRetry() {
    return store.untilRead();
  }

  /**
   * Checks an accepted message for duplicates.
   *
   * @return true to send it now; false if it is a duplicate, or must wait for an unconfirmed
   *     message with the same id, until {@link #succeeded} or {@link #failed} returns it
   */
  boolean admit(PendingMessage pending) {
    String id = pending.message.idempotencyKey();
    if (deduplicator == null || id == null) {
      return true;
    }
    Deduplicator.Verdict verdict =
        pending.message.isReplay()
            ? deduplicator.admitAnyway(id, pending)
            : deduplicator.admit(id, pending);
    return switch (verdict) {
      case RUN -> true;
      case WAIT -> {
        waitingBytes += pending.size;
        yield false;
      }
      case DUPLICATE -> {
        LOG.debug("The message {} at {} was sent before", id, pending.origin);
        pending.settled = true;
        pending.entry.done();
        metrics.deduplicated.increment(pending.origin.partition().topic());
        yield false;
      }
    };
  }

  /**
   * Records that the broker has confirmed a message.
   *
   * @return the waiting messages with the same id, in order, which must be admitted again
   */
  List<PendingMessage> succeeded(PendingMessage pending) {
    String id = pending.message.idempotencyKey();
    if (deduplicator == null || id == null) {
      return List.of();
    }
    unwritten = true;
    List<PendingMessage> followers = deduplicator.succeeded(id);
    followers.forEach(follower -> waitingBytes -= follower.size);
    return followers;
  }

  /**
   * Records that this task will not send a message.
   *
   * @return the waiting message with the same id to send instead, or null
   */
  @Nullable PendingMessage failed(PendingMessage pending) {
    String id = pending.message.idempotencyKey();
    PendingMessage next = deduplicator == null || id == null ? null : deduplicator.failed(id);
    if (next != null) {
      waitingBytes -= next.size;
    }
    return next;
  }

  /** Drops the waiting messages of revoked or rewound partitions. */
  void forget(Collection<TopicPartition> closed) {
    if (deduplicator != null) {
      deduplicator.removeWaiting(follower -> isDropped(follower, closed));
    }
  }

  private boolean isDropped(PendingMessage follower, Collection<TopicPartition> closed) {
    if (!closed.contains(follower.origin.partition())) {
      return false;
    }
    follower.settled = true;
    waitingBytes -= follower.size;
    return true;
  }

  /** Counts the messages waiting behind one with the same id. */
  int waitingMessages() {
    return deduplicator == null ? 0 : deduplicator.waiting();
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /**
   * Writes the ids of sent messages to the store, before their offsets are committed. If that
   * fails, the write is retried later, and no message is resent (IDM-4).
   */
  public void flush() {
    if (unwritten && store.untilWrite().isZero()) {
      write();
    }
  }

  private void write() {
    if (deduplicator != null && unwritten && store.write(deduplicator::flush)) {
      unwritten = false;
      metrics.idempotencyEvictions.set(deduplicator.evicted());
    }
  }

  /** Makes a last attempt to write the ids, and closes the store. */
  public void close() {
    write();
    if (deduplicator != null) {
      deduplicator.close();
    }
  }
}
