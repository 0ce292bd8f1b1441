package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.flow.ByteBudget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the queues with messages in responses that {@link ResponseBudget} left unread. SQS has
 * counted a receive for those messages, and redelivers them after the visibility timeout. While
 * they are being redelivered, every response of their queue is read, so flow control raises a
 * message's receive count by at most one. Outlives connections. Thread-safe.
 */
final class UnreadResponses {
  /**
   * The number of consecutive non-redelivered messages after which another consumer is assumed to
   * have taken the unread messages.
   */
  private static final int MAX_FIRST_DELIVERIES = 2_000;

  /** The unread responses by queue name; guarded by this. */
  private final Map<String, OfQueue> queues = new HashMap<>();

  private final ByteBudget budget;

  UnreadResponses(ByteBudget budget) {
    this.budget = budget;
  }

  /** Notes a response that has to wait, and so may never be read. */
  synchronized void add(Response response) {
    OfQueue ofQueue = queues.computeIfAbsent(response.queue, name -> new OfQueue());
    ofQueue.responses.add(response);
    ofQueue.firstDeliveries = 0;
  }

  /** Removes a response that was read in time after all. */
  synchronized void remove(Response response) {
    OfQueue ofQueue = queues.get(response.queue);
    if (ofQueue != null && ofQueue.responses.remove(response) && ofQueue.responses.isEmpty()) {
      queues.remove(response.queue);
    }
  }

  /**
   * Nanoseconds until a queue's unread messages may be visible again; {@link Long#MAX_VALUE} if the
   * queue has none.
   */
  synchronized long nanosToVisible(String queue, long now) {
    OfQueue ofQueue = queues.get(queue);
    return ofQueue == null
        ? Long.MAX_VALUE
        : ofQueue.responses.stream()
            .mapToLong(response -> response.visibleFrom - now)
            .min()
            .orElseThrow();
  }

  /**
   * Records the result of a receive call.
   *
   * @param begun the ticker's value when the call was made
   * @param exhausted whether the response proves that the queue has no visible message
   */
  synchronized void received(
      String queue, long begun, List<Delivery> deliveries, boolean exhausted) {
    OfQueue ofQueue = queues.get(queue);
    if (ofQueue == null) {
      return;
    }
    long again = deliveries.stream().filter(delivery -> delivery.deliveryCount() > 1).count();
    // Count unread messages as requeued when they are redelivered, since their number is unknown
    // until then.
    budget.requeued(again);
    boolean allVisible =
        ofQueue.responses.stream().allMatch(response -> begun - response.visibleBy > 0);
    ofQueue.firstDeliveries =
        again > 0 || !allVisible ? 0 : ofQueue.firstDeliveries + deliveries.size();
    if (allVisible && (exhausted || ofQueue.firstDeliveries >= MAX_FIRST_DELIVERIES)) {
      queues.remove(queue);
    }
  }

  /** An unread response, with the earliest and latest time at which its messages become visible. */
  static final class Response {
    private final String queue;
    private final long visibleFrom;
    private final long visibleBy;

    Response(String queue, long visibleFrom, long visibleBy) {
      this.queue = queue;
      this.visibleFrom = visibleFrom;
      this.visibleBy = visibleBy;
    }
  }

  private static final class OfQueue {
    private final List<Response> responses = new ArrayList<>();
    private int firstDeliveries;
  }
}
