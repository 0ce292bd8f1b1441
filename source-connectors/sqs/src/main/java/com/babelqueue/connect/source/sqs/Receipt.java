package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A message's receipt handle, and how long the message stays invisible. Times are ticker values.
 * Thread-safe.
 */
final class Receipt {
  /**
   * The longest that SQS hides a message after the message was received; SQS refuses a renewal
   * beyond that.
   */
  private static final Duration MAX_INVISIBLE = Duration.ofHours(12);

  private final ResolvedQueue queue;
  private final String handle;
  private final long requestedAt;

  /**
   * When the visibility timeout last began. Written by the engine's thread, read by the settling
   * threads.
   */
  private volatile long renewedAt;

  /** Null until it is needed, which is rare; guarded by this. */
  private @Nullable CompletableFuture<Boolean> deletedLate;

  /**
   * Creates the receipt of one receive.
   *
   * @param handle SQS's receipt handle
   * @param requestedAt when the receive call was made
   * @param receivedAt when its response arrived
   */
  Receipt(ResolvedQueue queue, String handle, long requestedAt, long receivedAt) {
    this.queue = queue;
    this.handle = handle;
    this.requestedAt = requestedAt;
    this.renewedAt = receivedAt;
  }

  static Receipt of(Delivery delivery) {
    return (Receipt) delivery.handle();
  }

  static List<Receipt> of(List<Delivery> deliveries) {
    return deliveries.stream().map(Receipt::of).toList();
  }

  ResolvedQueue queue() {
    return queue;
  }

  /** Completes when a repeated call has deleted the message. */
  synchronized CompletableFuture<Boolean> deletedLate() {
    if (deletedLate == null) {
      deletedLate = new CompletableFuture<>();
    }
    return deletedLate;
  }

  String handle() {
    return handle;
  }

  /**
   * Returns the visibility timeout, in whole seconds, for a renewal that reaches SQS by the given
   * time. The timeout is capped by SQS's 12-hour limit.
   */
  long renewalSeconds(long by) {
    return Math.min(
        queue.visibilityTimeout().toSeconds(),
        MAX_INVISIBLE.minusNanos(by - requestedAt).toSeconds());
  }

  /** Whether the message has become visible again, so that another task may have it. */
  boolean hasExpired(long now) {
    return now - renewedAt > queue.visibilityTimeout().toNanos();
  }

  /**
   * Records a renewal. A renewal that began after the timeout expired is ignored, since another
   * task may have the message.
   */
  void renewed(long begun, long answered) {
    if (!hasExpired(begun)) {
      renewedAt = answered;
    }
  }
}
