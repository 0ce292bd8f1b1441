package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.engine.Hold.Reason;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import com.babelqueue.connect.source.mapping.RecordMapper;
import java.util.Objects;

/** Decides what happens to a message when its {@link Hold} ends. Owned by the engine's thread. */
final class EndedHolds {
  private final RecordMapper mapper;
  private final Settlements settlements;
  private final HeldMessages held;
  private final GroupOrder groups;
  private final TaskLog log;
  private final MessageMapping mapping;
  private final Admission admission;
  private final ConnectReports reports;

  EndedHolds(
      RecordMapper mapper,
      Settlements settlements,
      HeldMessages held,
      GroupOrder groups,
      TaskLog log,
      MessageMapping mapping,
      Admission admission,
      ConnectReports reports) {
    this.mapper = mapper;
    this.settlements = settlements;
    this.held = held;
    this.groups = groups;
    this.log = log;
    this.mapping = mapping;
    this.admission = admission;
    this.reports = reports;
  }

  /** Ends the holds that are due. */
  void endDue() {
    held.due().forEach(this::endHold);
  }

  void endHold(InFlightMessage message) {
    Hold hold = held.remove(message);
    if (hold == null || message.state() != State.HELD) {
      return;
    }
    if (!DeliveryBudget.allowsHold(message.delivery(), hold.reason())) {
      if (message.deadLetter
          || !message.delivery().isWhole()
          || hold.reason() == Reason.NOT_REJECTED) {
        mapping.failAtLimit(message);
      } else {
        mapping.deadLetterAtLimit(message);
      }
      return;
    }
    switch (hold.reason()) {
      case TOO_LARGE ->
          mapping.mapAgain(
              message, same -> mapper.afterHold(same, Objects.requireNonNull(message.poison)));
      case MAYBE_REDELIVERED -> admission.decide(message);
      case BEFORE_REQUEUE, NOT_REJECTED -> settlements.requeue(message);
      case FIRST_OF_GROUP -> retry(message);
      case NO_REQUEUE -> mapping.mapAgain(message, mapper::map);
      case DELIVERY_LIMIT -> mapping.mapAgain(message, mapper::atDeliveryLimit);
      case LETTER_REFUSED -> {
        if (held.endedCrowded() && DeliveryBudget.allowsRequeueOfRefused(message.delivery())) {
          settlements.requeue(message);
        } else {
          reports.retryDeadLetter(message);
        }
      }
    }
  }

  /**
   * Retries an ordered group's first message, if possible without a requeue. A requeue would have
   * to include the later messages, and all of them would reach the delivery limit together.
   */
  private void retry(InFlightMessage message) {
    boolean needsRequeue =
        held.endedCrowded() || (message.delivery().ranOutOfMemory() && held.requeues(message) == 1);
    if (needsRequeue && groups.requeue(message)) {
      return;
    }
    if (message.overtaken) {
      log.warn(
          "overtaken",
          "Task {}: {} is overtaken by later messages of its group, since other groups "
              + "need the in-flight capacity. Fix the error that holds up the message, or raise "
              + "max.in.flight.messages and max.in.flight.bytes",
          log.task(),
          message);
    }
    message.retries++;
    mapping.mapAgain(message, same -> mapper.mapAgain(same, message.retries));
  }
}
