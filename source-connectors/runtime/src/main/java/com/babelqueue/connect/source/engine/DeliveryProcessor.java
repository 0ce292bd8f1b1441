package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.metrics.UndeliveredRun.Outcome;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.engine.Hold.Reason;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import com.babelqueue.connect.source.mapping.Poison;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.Fate;
import com.babelqueue.connect.source.watch.Fate.Cause;
import com.babelqueue.connect.source.watch.WatchedMessage.Drop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a message at each event: it is delivered ({@link #take}), Connect reports
 * its record ({@link #reported}), its hold ends ({@link #endHold}), or its turn comes in a {@link
 * StoppedQueue}. Owned by the engine's thread.
 */
final class DeliveryProcessor {
  /**
   * How long an oversized message is held, and how long a record's refusal may be treated as an
   * outage. During the hold, a task restarted with a higher size limit can write the oversized
   * message. This time is below the half hour after which some brokers close a connection with an
   * unacknowledged message.
   */
  static final Duration HOLD = Duration.ofMinutes(10);

  /**
   * The number of records per handoff, so that the task's thread sends records while later messages
   * are mapped.
   */
  private static final int RECORDS_PER_HANDOFF = 100;

  /**
   * The attempts after which an ordered group's first message is rejected if its body is
   * incomplete. With backoff the attempts take about one {@link #HOLD}.
   */
  private static final int MAX_GROUP_HEAD_ATTEMPTS = 10;

  private final String name;
  private final RecordMapper mapper;
  private final DroppedRecords drops;
  private final StoppedQueues stopped;
  private final InFlightMessages inFlight;
  private final LockRenewal renewal;
  private final Settlements settlements;
  private final DeliveryTracking tracking;
  private final RedeliveryCheck redeliveries;
  private final Deduplication deduplication;
  private final HeldMessages held;
  private final GroupOrder groups;
  private final LastDeliveries lastDeliveries;
  private final RecordHandoff handoff;
  private final RepeatedWarnings warnings;
  private final SourceMetrics metrics;

  long delivered;

  /** How many records the transforms have dropped without a failure. */
  long filtered;

  /** Whether a drop was rejected that may be a failure, so that {@link #filtered} is in doubt. */
  boolean rejectedUnknown;

  DeliveryProcessor(
      String name,
      RecordMapper mapper,
      DroppedRecords drops,
      StoppedQueues stopped,
      InFlightMessages inFlight,
      LockRenewal renewal,
      Settlements settlements,
      DeliveryTracking tracking,
      Deduplication deduplication,
      HeldMessages held,
      GroupOrder groups,
      LastDeliveries lastDeliveries,
      RecordHandoff handoff,
      RepeatedWarnings warnings,
      SourceMetrics metrics) {
    this.name = name;
    this.mapper = mapper;
    this.drops = drops;
    this.stopped = stopped;
    this.inFlight = inFlight;
    this.renewal = renewal;
    this.settlements = settlements;
    this.tracking = tracking;
    this.redeliveries = new RedeliveryCheck(name, tracking, settlements, held, warnings, metrics);
    this.deduplication = deduplication;
    this.held = held;
    this.groups = groups;
    this.lastDeliveries = lastDeliveries;
    this.handoff = handoff;
    this.warnings = warnings;
    this.metrics = metrics;
  }

  /**
   * Processes deliveries in order. Once the task has failed, deliveries are only tracked for a
   * later requeue.
   *
   * @param requestedAt ticker value before the receive call
   */
  void take(List<Delivery> received, long requestedAt) {
    if (!received.isEmpty()) {
      failOnError(() -> takeAll(received, requestedAt));
    }
  }

  private void failOnError(Runnable mapping) {
    try {
      mapping.run();
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      // Some of these messages may have no record. They would stay in flight, and a stream's
      // offset would skip them, so only a new task can deliver them.
      throw ConnectErrors.fatal("Task " + name + " failed unexpectedly; restart it", e);
    }
  }

  private void takeAll(List<Delivery> received, long requestedAt) {
    metrics.received.add(received.size());
    metrics.receivedNow();
    metrics.latestMessageAge = mapper.ageOf(received.get(received.size() - 1));
    lastDeliveries.received(received);
    List<InFlightMessage> mapped = new ArrayList<>(received.size());
    Consumer<InFlightMessage> offer = message -> admit(message, mapped);
    for (Delivery delivery : received) {
      InFlightMessage message = inFlight.add(delivery);
      renewal.track(message, requestedAt);
      metrics.delivered(delivery);
      if (handoff.hasFailed()) {
        continue;
      }
      stopped.received(delivery);
      redeliveries.offer(message, offer);
      // With deduplication, pass on all messages together, so that the idempotency store gets only
      // one lookup.
      if (mapped.size() >= RECORDS_PER_HANDOFF && !deduplication.isOn()) {
        write(mapped);
      }
    }
    write(mapped);
  }

  /** Handles a message that Kafka does not have yet. */
  private void admit(InFlightMessage message, List<InFlightMessage> mapped) {
    if (lastDeliveries.wasRescued(message)) {
      metrics.redeliveriesSkipped.increment();
      tracking.record(message, "");
      settlements.acknowledge(message);
      return;
    }
    RecordMappingResult letter = lastDeliveries.deadLetterOf(message);
    if (letter != null) {
      message.savedFromDrop = true;
      process(message, letter, mapped);
    } else if (!lastDeliveries.deferral().defers(message)) {
      offerToGroup(message, mapped);
    }
  }

  private void offerToGroup(InFlightMessage message, List<InFlightMessage> mapped) {
    groups.offer(message, next -> map(next, mapped));
  }

  private void map(InFlightMessage message, List<InFlightMessage> mapped) {
    if (!handoff.hasFailed()) {
      process(message, mapper.map(message.delivery(), () -> mayRetry(message)), mapped);
    }
  }

  /** Resumes the messages whose hold is over, and the messages that waited behind them. */
  void resume() {
    held.due().forEach(this::endHold);
    List<InFlightMessage> mapped = new ArrayList<>();
    failOnError(() -> {
      stopped.advance(this);
      lastDeliveries.deferral().due().forEach(message -> offerToGroup(message, mapped));
      groups.advance(message -> map(message, mapped), this::endHold);
      if (!mapped.isEmpty()) {
        write(mapped);
      }
    });
  }

  private void write(List<InFlightMessage> mapped) {
    if (deduplication.isOn()) {
      deduplication.offer(mapped);
    } else {
      stopped.write(mapped);
    }
    mapped.clear();
  }

  private boolean mayRetry(InFlightMessage message) {
    return message.delivery().position() == null
        && DeliveryBudget.allowsRequeue(message.delivery())
        && held.requeues(message) == 0;
  }

  /** Takes a delivery that arrived while the connection was closing, only to requeue it. */
  void takeLate(Delivery delivery) {
    metrics.received.increment();
    inFlight.add(delivery);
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
      failAtLimit(message);
    }
    if (stopped.keeps(message)) {
      return;
    }
    if (message.isInKafka()) {
      written(message);
    } else if (message.savedFromDrop && !message.isRefused() && settlements.isCurrent(message)) {
      // A filter that drops the dead letter may well pass the message's own record.
      message.savedFromDrop = false;
      writeAgain(List.of(message));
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
      warnOfDeadLetter(
          message,
          Objects.requireNonNullElse(reason, Poison.OF_REFUSED),
          "went to its dead-letter topic");
    }
  }

  /**
   * Whether a refused record is retried and then handled by {@code poison.policy}, rather than by
   * {@code dropped.records}.
   */
  boolean awaitsKafka() {
    return Fate.of(Cause.REFUSED, drops, false) == Fate.POISON;
  }

  /** Gives Connect new records for messages whose earlier records it has reported. */
  void writeAgain(List<InFlightMessage> messages) {
    List<InFlightMessage> again = new ArrayList<>();
    for (InFlightMessage message : messages) {
      RecordMappingResult result = mapper.mapAgain(message.delivery(), message.retries);
      if (result instanceof RecordMappingResult.Produce produced && produced.poison() == null) {
        message.mapped(List.of(produced.record()), message.idempotencyKey());
        again.add(message);
      } else {
        leaveStop(message);
        mapAgain(message, same -> result);
      }
    }
    handoff.add(again);
  }

  /**
   * Stops retrying a message whose record was refused even when sent alone, and applies the
   * configured policy.
   */
  void blamed(InFlightMessage message) {
    leaveStop(message);
    if (awaitsKafka()) {
      mapAgain(message, mapper::refused);
    } else {
      dropped(message);
    }
  }

  /**
   * Dead-letters a message that has blocked its queue for a {@link #HOLD}. An outage may be the
   * cause, so the message stays first in the queue until Kafka has its dead letter.
   */
  void overdue(InFlightMessage message) {
    RecordMappingResult result = mapper.refused(message.delivery());
    if (!recordsOf(result).isEmpty()) {
      message.mapped(recordsOf(result), message.idempotencyKey());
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
        leaveStop(message);
        deadLetterAtLimit(message);
      }
    }
    if (DeliveryBudget.allowsWait(messages.get(0).delivery())) {
      warnings.warn(
          "stopped",
          "Task {}: {} stays unacknowledged, holds up its queue and is tried again in {} s: {}{}",
          name,
          messages.get(0),
          delay.toSeconds(),
          describe(Poison.OF_REFUSED),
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
            + HOLD.toMinutes()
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
    leaveStop(message);
    if (message.isOpen()) {
      settlements.requeue(message);
    }
  }

  private void leaveStop(InFlightMessage message) {
    message.alone = false;
    stopped.remove(message);
    deduplication.failed(message);
  }

  private void deadLetterAtLimit(InFlightMessage message) {
    RecordMappingResult result = mapper.atDeliveryLimit(message.delivery());
    if (result instanceof RecordMappingResult.Return) {
      failAtLimit(message);
    } else {
      mapAgain(message, same -> result);
    }
  }

  private void failAtLimit(InFlightMessage message) {
    lastDeliveries.failsAt(message);
    handoff.fail(
        ConnectErrors.data(
            ("Task %s stops at %s, which stays on its queue: it has used %d of %d "
                    + "deliveries, and neither its record nor a dead letter can be written. Set "
                    + "errors.log.enable=true to log the cause, and fix the cause before you restart "
                    + "the task")
                .formatted(
                    name,
                    message,
                    message.delivery().deliveryCount(),
                    message.delivery().deliveryLimit())));
  }

  /**
   * Handles a message whose record Connect dropped: it was filtered, or its failure was tolerated
   * (CONNECT-5).
   */
  private void dropped(InFlightMessage message) {
    // The fate is never FAILED or POISON here: RecordWatch fails the task if a later offset could
    // mark the message as written, and blamed() applies poison.policy.
    Fate fate = Fate.of(message.isRefused() ? Cause.LETTER_REFUSED : Cause.FILTERED, drops, false);
    if (fate == Fate.ACKNOWLEDGED) {
      if (message.drop == Drop.UNKNOWN) {
        warnings.warn(
            "unknown drop",
            "Task {} acknowledges {}, whose record was dropped: a transform either filtered it or failed. Enable the worker's JMX reporter, so that failures are recognized and their messages kept",
            name,
            message);
      }
      settlements.acknowledge(message);
    } else if (settlements.isCurrent(message)) {
      retryOrReject(message, fate);
    }
  }

  private void retryDeadLetter(InFlightMessage message) {
    if (!message.wasStopped) {
      mapAgain(message, mapper::map);
    } else if (DeliveryBudget.allowsWait(message.delivery())) {
      mapAgain(message, mapper::refused);
    } else {
      deadLetterAtLimit(message);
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
      warn(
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
      Duration delay = retryLater(message);
      metrics.droppedForNow(delay);
      warnings.warn(
          "dropped",
          "The record of {} was dropped; the message {}. If no transform filters the record, errors.log.enable=true logs the cause, such as an unavailable schema registry",
          message,
          describeRetry(message, delay));
    }
  }

  private void endHold(InFlightMessage message) {
    Hold hold = held.remove(message);
    if (hold == null || message.state() != State.HELD) {
      return;
    }
    if (!DeliveryBudget.allowsHold(message.delivery(), hold.reason())) {
      if (message.deadLetter
          || !message.delivery().isWhole()
          || hold.reason() == Reason.NOT_REJECTED) {
        failAtLimit(message);
      } else {
        deadLetterAtLimit(message);
      }
      return;
    }
    switch (hold.reason()) {
      case TOO_LARGE ->
          mapAgain(message, same -> mapper.afterHold(same, Objects.requireNonNull(message.poison)));
      case MAYBE_REDELIVERED -> redeliveries.decide(message, this::admitLate);
      case BEFORE_REQUEUE, NOT_REJECTED -> settlements.requeue(message);
      case FIRST_OF_GROUP -> retry(message);
      case NO_REQUEUE -> mapAgain(message, mapper::map);
      case DELIVERY_LIMIT -> mapAgain(message, mapper::atDeliveryLimit);
      case LETTER_REFUSED -> {
        if (held.endedCrowded() && DeliveryBudget.allowsRequeueOfRefused(message.delivery())) {
          settlements.requeue(message);
        } else {
          retryDeadLetter(message);
        }
      }
    }
  }

  private void admitLate(InFlightMessage message) {
    List<InFlightMessage> mapped = new ArrayList<>();
    failOnError(() -> admit(message, mapped));
    write(mapped);
  }

  private Duration retryLater(InFlightMessage message) {
    return held.backOff(
        message, isOrdered(message) ? Reason.FIRST_OF_GROUP : Reason.BEFORE_REQUEUE);
  }

  private String describeRetry(InFlightMessage message, Duration delay) {
    return (isOrdered(message) ? "holds up its group and is tried again in " : "is requeued in ")
        + delay.toSeconds()
        + " s";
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
      warnings.warn(
          "overtaken",
          "Task {}: {} is overtaken by later messages of its group, since other groups "
              + "need the in-flight capacity. Fix the error that holds up the message, or raise "
              + "max.in.flight.messages and max.in.flight.bytes",
          name,
          message);
    }
    message.retries++;
    mapAgain(message, same -> mapper.mapAgain(same, message.retries));
  }

  private static boolean isOrdered(InFlightMessage message) {
    return message.delivery().orderedGroup() != null && !message.overtaken;
  }

  private void process(
      InFlightMessage message, RecordMappingResult result, List<InFlightMessage> mapped) {
    if (result instanceof RecordMappingResult.Produce produced) {
      message.mapped(List.of(produced.record()), produced.idempotencyKey());
      tracking.record(message, produced.idempotencyKey());
      mapped.add(message);
      countDeadLetter(message, produced.poison(), "is dead-lettered and goes to topic ");
    } else if (result instanceof RecordMappingResult.InParts inParts) {
      message.mapped(inParts.records(), "");
      tracking.record(message, "");
      mapped.add(message);
      countDeadLetter(message, inParts.poison(), "is dead-lettered as several records to topic ");
    } else if (result instanceof RecordMappingResult.Reject reject) {
      warnOfDeadLetter(message, reject.poison(), "is rejected");
      settlements.reject(message, reject.poison().code());
    } else if (result instanceof RecordMappingResult.Hold hold) {
      hold(message, hold.poison(), mapped);
    } else if (result instanceof RecordMappingResult.Return back) {
      requeue(message, back.poison(), mapped);
    } else if (result instanceof RecordMappingResult.Fail fail) {
      fail(message, fail.poison(), mapped);
    }
  }

  /**
   * Counts and logs a dead letter. The dead letter of a refused record is instead counted later,
   * once Kafka has it.
   */
  private void countDeadLetter(InFlightMessage message, @Nullable Poison poison, String outcome) {
    message.poison = poison;
    if (poison != null && !message.wasStopped) {
      metrics.deadLettered.increment();
      warnOfDeadLetter(message, poison, outcome + message.topic());
    }
  }

  static List<SourceRecord> recordsOf(RecordMappingResult result) {
    if (result instanceof RecordMappingResult.Produce produced) {
      return List.of(produced.record());
    }
    return result instanceof RecordMappingResult.InParts parts ? parts.records() : List.of();
  }

  private void hold(InFlightMessage message, Poison tooLarge, List<InFlightMessage> mapped) {
    Delivery delivery = message.delivery();
    Fate fate = Fate.of(Cause.TOO_LARGE, drops, delivery.position() != null);
    if (fate == Fate.POISON || !DeliveryBudget.allowsOversizeHold(delivery)) {
      process(message, mapper.afterHold(delivery, tooLarge), mapped);
      return;
    }
    metrics.held.increment();
    warn(
        message,
        tooLarge,
        "is kept on its queue"
            + (isOrdered(message) ? " and holds up its group" : "")
            + " for "
            + HOLD.toMinutes()
            + " minutes");
    message.poison = tooLarge;
    held.hold(message, Reason.TOO_LARGE, HOLD, Duration.ZERO);
  }

  private void requeue(InFlightMessage message, Poison poison, List<InFlightMessage> mapped) {
    Delivery delivery = message.delivery();
    message.poison = poison;
    if (Fate.of(Cause.UNWRITABLE, drops, delivery.position() != null) == Fate.FAILED) {
      fail(message, poison, mapped);
    } else if (hasUsedUpGroupAttempts(message)) {
      process(message, new RecordMappingResult.Reject(poison), mapped);
    } else if (isOrdered(message) || DeliveryBudget.allowsRequeueOfUnwritable(delivery)) {
      warn(message, poison, describeRetry(message, retryLater(message)));
    } else {
      held.backOff(message, Reason.NO_REQUEUE);
      warn(
          message,
          poison,
          "cannot be written to Kafka and stays unacknowledged instead of being requeued, since the broker allows only "
              + delivery.deliveryLimit()
              + " deliveries");
    }
  }

  /**
   * Whether an ordered group's first message has an incomplete body and no attempts left. Such a
   * message is normally retried without a requeue, so the broker dead-letters it only if the task
   * rejects it.
   */
  private boolean hasUsedUpGroupAttempts(InFlightMessage message) {
    Delivery delivery = message.delivery();
    return isOrdered(message)
        && !delivery.isWhole()
        && DeliveryBudget.endsInDeadLetterQueue(delivery)
        && held.requeues(message) >= MAX_GROUP_HEAD_ATTEMPTS;
  }

  private void fail(InFlightMessage message, Poison poison, List<InFlightMessage> before) {
    write(before);
    handoff.fail(
        ConnectErrors.data("Task " + name + " stops at " + message + ": " + describe(poison)));
  }

  private void mapAgain(InFlightMessage message, Function<Delivery, RecordMappingResult> decision) {
    message.resumed();
    List<InFlightMessage> mapped = new ArrayList<>();
    try {
      process(message, decision.apply(message.delivery()), mapped);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      // The message is no longer held, so without a requeue it would stay in flight for ever.
      requeue(message, Poison.of(e), mapped);
    }
    write(mapped);
  }

  private void warnOfDeadLetter(InFlightMessage message, Poison poison, String outcome) {
    metrics.deadLetterReason(describe(poison));
    warn(message, poison, outcome);
  }

  private void warn(InFlightMessage message, Poison poison, String outcome) {
    if (poison.isGateRefusal()) {
      metrics.gateRefusals.increment();
    }
    warnings.warn(poison.code(), "Task {}: {} {}: {}", name, message, outcome, describe(poison));
  }

  private static String describe(Poison poison) {
    return poison.code() + " (" + poison.detail() + ")";
  }
}
