package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.Delivery;

/**
 * Decides what the broker's delivery limit still allows for a message (SOURCE-14). A requeue raises
 * the delivery count. Holding a message can raise the count too, since a timeout or restart during
 * the hold causes a redelivery.
 *
 * <p>The last quarter of the limit is a reserve for crashes and restarts ({@link
 * Delivery#isNearDeliveryLimit}). With a limit of 20 the reserve begins at the 15th delivery.
 * Stateless.
 */
final class DeliveryBudget {
  private DeliveryBudget() {}

  /** Whether the task may requeue the message; false in the last quarter of its delivery limit. */
  static boolean allowsRequeue(Delivery delivery) {
    return !delivery.isNearDeliveryLimit();
  }

  /**
   * Whether the message may be retried. A retry without a requeue counts as a delivery; an ordered
   * group's first message is retried that way.
   */
  static boolean allowsRetry(Delivery delivery, int retries) {
    return !delivery.isNearDeliveryLimit(retries);
  }

  /**
   * Whether a message whose record was refused may be requeued. It gets one requeue fewer than
   * other messages, since the redelivery must be able to {@linkplain #allowsWait wait} again.
   */
  static boolean allowsRequeueOfRefused(Delivery delivery) {
    return !delivery.isNearDeliveryLimit(1);
  }

  /**
   * Whether a message that could not be mapped to a record may be requeued. An incomplete body can
   * never be written to Kafka, so its message may use up all deliveries, unless the broker would
   * then drop the message.
   */
  static boolean allowsRequeueOfUnwritable(Delivery delivery) {
    return delivery.isWhole()
        ? allowsRequeue(delivery)
        : delivery.deliveryLimit() == 0 || delivery.isKeptAtLimit();
  }

  /**
   * Whether a message whose record was refused may wait for a retry. False near the delivery limit,
   * unless the broker itself dead-letters at that limit. Such brokers are exempt because otherwise
   * a restart during a short outage would dead-letter all messages in flight.
   */
  static boolean allowsWait(Delivery delivery) {
    return delivery.isKeptAtLimit() || !delivery.isNearDeliveryLimit();
  }

  /**
   * Whether the delivery limit lets the message be held for this reason. Most holds allow one
   * delivery more than {@code allowsWait}, because the task's last requeue takes a message into the
   * limit's reserved last quarter. These holds are also allowed on a first delivery, however low
   * the limit is.
   */
  static boolean allowsHold(Delivery delivery, Hold.Reason reason) {
    return switch (reason) {
      case MAYBE_REDELIVERED -> true;
      case LETTER_REFUSED -> allowsWait(delivery);
      default ->
          delivery.isKeptAtLimit()
              || delivery.deliveryCount() <= 1
              || !delivery.isNearDeliveryLimit(-1);
    };
  }

  /**
   * Whether an oversized message may be held. Each reconnect would restart this long hold, so with
   * a delivery limit only a first delivery is held.
   */
  static boolean allowsOversizeHold(Delivery delivery) {
    return delivery.deliveryLimit() == 0 || delivery.deliveryCount() <= 1;
  }

  /** Whether enough requeues would move the message to the broker's own dead-letter queue. */
  static boolean endsInDeadLetterQueue(Delivery delivery) {
    return delivery.deliveryLimit() > 0 && delivery.isKeptAtLimit();
  }
}
