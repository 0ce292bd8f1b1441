package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.engine.InFlightMessage.State;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Acknowledges the deliveries whose record Kafka has already (SOURCE-10), and passes the others on
 * in their order. Owned by the engine's thread.
 */
final class RedeliveryCheck {
  /**
   * How long a possible redelivery waits to be compared with the next delivery. Redeliveries arrive
   * together, so no further redelivery is expected after this time.
   */
  private static final Duration ALONE_AFTER = Duration.ofSeconds(2);

  private final DeliveryTracking tracking;
  private final Settlements settlements;
  private final HeldMessages held;
  private final TaskLog log;
  private final SourceMetrics metrics;

  /** Each queue's possible redelivery, which waits to be compared with the next delivery. */
  private final Map<String, InFlightMessage> waiting = new HashMap<>();

  RedeliveryCheck(
      DeliveryTracking tracking,
      Settlements settlements,
      HeldMessages held,
      TaskLog log,
      SourceMetrics metrics) {
    this.tracking = tracking;
    this.settlements = settlements;
    this.held = held;
    this.log = log;
    this.metrics = metrics;
  }

  /**
   * Checks whether a delivery is already in Kafka, and passes it on if not. If the queue's previous
   * delivery is waiting to be compared with this delivery, the previous delivery is checked first.
   * This delivery may in turn wait for the next.
   */
  void offer(InFlightMessage message, Consumer<InFlightMessage> now) {
    String queue = message.delivery().queue();
    InFlightMessage first = waiting.isEmpty() ? null : waiting.remove(queue);
    if (first != null && first.state() == State.HELD) {
      held.remove(first);
      tracking.compare(first, message);
      decide(first, now);
    }
    if (tracking.needsNextDelivery(message)) {
      waiting.put(queue, message);
      held.hold(message, Hold.Reason.MAYBE_REDELIVERED, ALONE_AFTER, ALONE_AFTER);
      return;
    }
    decide(message, now);
  }

  /** Checks whether a delivery is already in Kafka, without waiting for the next delivery. */
  void decide(InFlightMessage message, Consumer<InFlightMessage> ifNew) {
    waiting.remove(message.delivery().queue(), message);
    message.resumed();
    if (!tracking.skips(message, () -> settlements.accept(message))) {
      ifNew.accept(message);
      return;
    }
    message.count(Count.REPEATED);
    metrics.redeliveriesSkipped.increment();
    if (message.isSkippedOnAssumption()) {
      metrics.redeliveriesAssumed.increment();
      log.warn(
          "assumed",
          "Task {} skips {} as a redelivery on its content alone: Kafka has a message with the same content, and no two equal messages have been seen on this queue. If equal messages can occur, set"
              + " identical.messages=may-duplicate",
          log.task(),
          message);
    }
  }
}
