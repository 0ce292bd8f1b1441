package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.source.Delivery;
import java.time.Duration;

/** What settles a message, and how long that holds. Times are ticker values. Thread-safe. */
final class Receipt {
  /** SQS hides a message for no longer after its receive, and refuses a renewal beyond that. */
  private static final Duration LONGEST_INVISIBLE = Duration.ofHours(12);

  private final ResolvedQueue queue;
  private final String handle;
  private final long requestedAt;

  /** Written by the engine's thread, read by those that settle. */
  private volatile long renewedAt;

  /**
   * @param handle SQS's name of this one receive
   * @param requestedAt when the receive call was made
   * @param receivedAt when it was answered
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

  ResolvedQueue queue() {
    return queue;
  }

  String handle() {
    return handle;
  }

  /** The visibility timeout that SQS grants to a call that arrives by then, in whole seconds. */
  long renewalSeconds(long by) {
    return Math.min(
        queue.visibilityTimeout().toSeconds(),
        LONGEST_INVISIBLE.minusNanos(by - requestedAt).toSeconds());
  }

  /** Whether the message has become visible again, so that another task may have it. */
  boolean hasExpired(long now) {
    return now - renewedAt > queue.visibilityTimeout().toNanos();
  }

  /** Notes a renewal; one that came too late may have met another task's receive. */
  void renewed(long begun, long answered) {
    if (!hasExpired(begun)) {
      renewedAt = answered;
    }
  }
}
