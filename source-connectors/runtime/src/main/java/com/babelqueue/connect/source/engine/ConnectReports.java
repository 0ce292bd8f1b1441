package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.metrics.UndeliveredRun.Outcome;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.engine.Hold.Reason;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.mapping.Poison;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.watch.Fate;
import com.babelqueue.connect.source.watch.Fate.Cause;
import com.babelqueue.connect.source.watch.WatchedMessage.Drop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.connect.header.Headers;

/**
 * Decides what happens to a message once Connect has reported its records as written or dropped.
 * Owned by the engine's thread.
 */
final class ConnectReports {
  private final RecordMapper mapper;
  private final DroppedRecords drops;
  private final StoppedQueues stopped;
  private final Settlements settlements;
  private final Deduplication deduplication;
  private final HeldMessages held;
  private final LastDeliveries lastDeliveries;
  private final TaskLog log;
  private final SourceMetrics metrics;
  private final MessageMapping mapping;

  long delivered;

  /** How many records the transforms have dropped without a failure. */
  long filtered;

  /** Whether a drop was rejected that may be a failure, so that {@link #filtered} is in doubt. */
  boolean rejectedUnknown;

  ConnectReports(
      RecordMapper mapper,
      DroppedRecords drops,
      StoppedQueues stopped,
      Settlements settlements,
      Deduplication deduplication,
      HeldMessages held,
      LastDeliveries lastDeliveries,
      TaskLog log,
      SourceMetrics metrics,
      MessageMapping mapping) {
    this.mapper = mapper;
    this.drops = drops;
    this.stopped = stopped;
    this.settlements = settlements;
    this.deduplication = deduplication;
    this.held = held;
    this.lastDeliveries = lastDeliveries;
    this.log = log;
    this.metrics = metrics;
    this.mapping = mapping;
  }

  /** Handles a message once Connect has reported all its records. */
  void reported(InFlightMessage message) {
    if (message.isFromMemory()) {
      lastDeliveries.kept().reported(message);
      return;
    }
    if (!message.isInKafka()) {
      metrics.dropped.increment();
    }
    if (message.isRefused()
        && !message.isOpen()
        && !DeliveryBudget.allowsWait(message.delivery())) {
      // The broker timed out the delivery before Connect reported the record, so a dead letter
      // would also come too late.
      mapping.failAtLimit(message);
    }
    if (stopped.keeps(message)) {
      return;
    }
    if (message.isInKafka()) {
      written(message);
    } else if (message.savedFromDrop && !message.isRefused() && settlements.isCurrent(message)) {
      // A filter that drops the dead letter may well pass the message's own record.
      message.savedFromDrop = false;
      mapping.writeAgain(List.of(message));
    } else {
      deduplication.failed(message);
      dropped(message);
      if (!message.isRefused() && !rejectedUnknown) {
        filtered++;
        metrics.run.add(Outcome.FILTERED, message.number);
      }
    }
  }

  /** Acknowledges a message whose records are all in Kafka and need not be written again. */
  void written(InFlightMessage message) {
    metrics.written();
    settlements.acknowledge(message);
    Poison reason = message.poison;
    if (!message.deadLetter && !message.replaced) {
      Headers routed = message.letterHeaders();
      if (routed == null) {
        delivered++;
        metrics.run.delivered(message.number);
        deduplication.succeeded(message);
        return;
      }
      metrics.routed.increment();
      metrics.run.add(Outcome.ROUTED, message.number);
      reason = Poison.of(routed);
    } else {
      metrics.run.add(Outcome.FAILED, message.number);
    }
    // A dead letter's id is not remembered, so that its message can be sent again.
    deduplication.failed(message);
    if (!message.deadLetter || message.wasStopped) {
      metrics.deadLettered.increment();
      log.warnOfDeadLetter(
          message,
          Objects.requireNonNullElse(reason, Poison.OF_REFUSED),
          "went to its dead-letter topic");
    }
  }

  /**
   * Handles a message whose record Connect dropped: it was filtered, or its failure was tolerated
   * (CONNECT-5).
   */
  void dropped(InFlightMessage message) {
    // The fate is never FAILED or POISON here: RecordWatch fails the task if a later offset could
    // mark the message as written, and blamed() applies poison.policy.
    Fate fate = Fate.of(message.isRefused() ? Cause.LETTER_REFUSED : Cause.FILTERED, drops, false);
    if (fate == Fate.ACKNOWLEDGED) {
      if (message.drop == Drop.UNKNOWN) {
        log.warn(
            "unknown drop",
            "Task {} acknowledges {}, whose record was dropped: a transform either filtered it or failed. Enable the worker's JMX reporter, so that failures are recognized and their messages kept",
            log.task(),
            message);
      }
      if (message.isRemembered()) {
        // The drop is final even if the acknowledgement fails, since a redelivery is skipped.
        message.count(Count.DROPPED);
      }
      settlements.acknowledge(message);
    } else if (settlements.isCurrent(message)) {
      retryOrReject(message, fate);
    }
  }

  private void retryOrReject(InFlightMessage message, Fate fate) {
    if (message.isRefused() && !message.isRefusedAlone()) {
      message.alone = true;
      retryDeadLetter(message);
    } else if (fate == Fate.REJECTED) {
      rejectedUnknown |= message.drop == Drop.UNKNOWN;
      message.rejectedByFilter = !message.isRefused() && !rejectedUnknown;
      settlements.reject(message, "dropped");
    } else if (fate == Fate.HELD) {
      metrics.droppedForNow(held.backOff(message, Reason.LETTER_REFUSED));
      log.warnOf(
          message,
          Poison.OF_REFUSED,
          "stays unacknowledged, since writing its dead letter to topic "
              + message.topic()
              + " failed");
    } else if (!DeliveryBudget.allowsRetry(message.delivery(), message.retries)) {
      // Dead-letter the message after a growing backoff, since a transform may drop the dead letter
      // too.
      metrics.droppedForNow(held.backOff(message, Reason.DELIVERY_LIMIT));
    } else {
      Duration delay = mapping.retryLater(message);
      metrics.droppedForNow(delay);
      log.warn(
          "dropped",
          "The record of {} was dropped; the message {}. If no transform filters the record, errors.log.enable=true logs the cause, such as an unavailable schema registry",
          message,
          mapping.describeRetry(message, delay));
    }
  }

  void retryDeadLetter(InFlightMessage message) {
    if (!message.wasStopped) {
      mapping.mapAgain(message, mapper::map);
    } else if (DeliveryBudget.allowsWait(message.delivery())) {
      mapping.mapAgain(message, mapper::refused);
    } else {
      mapping.deadLetterAtLimit(message);
    }
  }
}
