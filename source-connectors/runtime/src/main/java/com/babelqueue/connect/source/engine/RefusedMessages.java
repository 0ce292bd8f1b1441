package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.mapping.Poison;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import com.babelqueue.connect.source.watch.Fate;
import com.babelqueue.connect.source.watch.Fate.Cause;
import java.time.Duration;
import java.util.List;

/**
 * Carries out what a {@link StoppedQueue} decides about its messages. Owned by the engine's thread.
 */
final class RefusedMessages {
  private final RecordMapper mapper;
  private final DroppedRecords drops;
  private final Settlements settlements;
  private final RecordHandoff handoff;
  private final TaskLog log;
  private final MessageMapping mapping;
  private final ConnectReports reports;

  RefusedMessages(
      RecordMapper mapper,
      DroppedRecords drops,
      Settlements settlements,
      RecordHandoff handoff,
      TaskLog log,
      MessageMapping mapping,
      ConnectReports reports) {
    this.mapper = mapper;
    this.drops = drops;
    this.settlements = settlements;
    this.handoff = handoff;
    this.log = log;
    this.mapping = mapping;
    this.reports = reports;
  }

  /** Gives Connect new records for these messages. */
  void sendAgain(List<InFlightMessage> messages) {
    mapping.writeAgain(messages);
  }

  /**
   * Whether a refused record is retried and then handled by {@code poison.policy}, rather than by
   * {@code dropped.records}.
   */
  boolean awaitsKafka() {
    return Fate.of(Cause.REFUSED, drops, false) == Fate.POISON;
  }

  /**
   * Stops retrying a message whose record was refused even when sent alone, and applies the
   * configured policy.
   */
  void blamed(InFlightMessage message) {
    mapping.leaveStop(message);
    if (awaitsKafka()) {
      mapping.mapAgain(message, mapper::refused);
    } else {
      reports.dropped(message);
    }
  }

  /**
   * Dead-letters a message that has blocked its queue for a {@link Hold#LONGEST}. An outage may be
   * the cause, so the message stays first in the queue until Kafka has its dead letter.
   */
  void overdue(InFlightMessage message) {
    RecordMappingResult result = mapper.refused(message.delivery());
    if (!MessageMapping.recordsOf(result).isEmpty()) {
      message.mapped(MessageMapping.recordsOf(result), message.idempotencyKey());
      handoff.add(List.of(message));
    } else if (!(result instanceof RecordMappingResult.Return)) {
      blamed(message);
    }
  }

  /**
   * Logs that a stopped queue backs off. Messages too near their delivery limit to wait are
   * dead-lettered.
   */
  void awaitKafka(List<InFlightMessage> messages, Duration delay) {
    for (InFlightMessage message : messages) {
      if (!DeliveryBudget.allowsWait(message.delivery())) {
        mapping.leaveStop(message);
        mapping.deadLetterAtLimit(message);
      }
    }
    if (DeliveryBudget.allowsWait(messages.get(0).delivery())) {
      log.warn(
          "stopped",
          "Task {}: {} stays unacknowledged, holds up its queue and is tried again in {} s: {}{}",
          log.task(),
          messages.get(0),
          delay.toSeconds(),
          TaskLog.describe(Poison.OF_REFUSED),
          refusalAdvice());
    }
  }

  /**
   * Returns the advice that the log and {@code status} append for a stopped queue; may be empty.
   */
  String refusalAdvice() {
    return mapper.hasMaxDeliveries()
        ? ""
        : ". While the topic accepts no record, each refused message waits "
            + Hold.LONGEST.toMinutes()
            + " minutes in turn; set max.deliveries to give up sooner";
  }

  /**
   * Whether the retries of a stopped queue's first message have brought it past {@code
   * max.deliveries}.
   */
  boolean hasUsedUpRetries(InFlightMessage head) {
    return head.retries > 0
        && mapper.exceedsMaxDeliveries(head.delivery().deliveryCount() + head.retries);
  }

  /**
   * Takes a message out of its stopped queue because its lock or connection was lost. The broker
   * will redeliver the message.
   */
  void lost(InFlightMessage message) {
    mapping.leaveStop(message);
    if (message.isOpen()) {
      settlements.requeue(message);
    }
  }
}
