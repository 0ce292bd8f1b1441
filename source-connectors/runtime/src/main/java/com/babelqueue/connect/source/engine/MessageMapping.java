package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.engine.Hold.Reason;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.mapping.Poison;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.Fate;
import com.babelqueue.connect.source.watch.Fate.Cause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Maps a message, for the first time or again, and acts on the mapper's result: it writes the
 * records, rejects, holds or requeues the message, or fails the task. Owned by the engine's thread.
 */
final class MessageMapping {
  /**
   * The attempts after which an ordered group's first message is rejected if its body is
   * incomplete. With backoff the attempts take about one {@link Hold#LONGEST}.
   */
  private static final int MAX_GROUP_HEAD_ATTEMPTS = 10;

  private final RecordMapper mapper;
  private final DroppedRecords drops;
  private final StoppedQueues stopped;
  private final Settlements settlements;
  private final DeliveryTracking tracking;
  private final Deduplication deduplication;
  private final HeldMessages held;
  private final LastDeliveries lastDeliveries;
  private final RecordHandoff handoff;
  private final TaskLog log;
  private final SourceMetrics metrics;

  MessageMapping(
      RecordMapper mapper,
      DroppedRecords drops,
      StoppedQueues stopped,
      Settlements settlements,
      DeliveryTracking tracking,
      Deduplication deduplication,
      HeldMessages held,
      LastDeliveries lastDeliveries,
      RecordHandoff handoff,
      TaskLog log,
      SourceMetrics metrics) {
    this.mapper = mapper;
    this.drops = drops;
    this.stopped = stopped;
    this.settlements = settlements;
    this.tracking = tracking;
    this.deduplication = deduplication;
    this.held = held;
    this.lastDeliveries = lastDeliveries;
    this.handoff = handoff;
    this.log = log;
    this.metrics = metrics;
  }

  /** Acknowledges a message that a sink of this bridge wrote; returns false for any other. */
  boolean skipsEcho(InFlightMessage message) {
    if (!mapper.isEcho(message.delivery())) {
      return false;
    }
    message.count(Count.ECHOES);
    metrics.echoesSkipped.increment();
    settlements.accept(message);
    return true;
  }

  /** Maps a message for the first time. Adds it to {@code mapped} if it has records. */
  void map(InFlightMessage message, List<InFlightMessage> mapped) {
    if (!handoff.hasFailed()) {
      process(message, mapper.map(message.delivery(), () -> mayRetry(message)), mapped);
    }
  }

  private boolean mayRetry(InFlightMessage message) {
    return message.delivery().position() == null
        && DeliveryBudget.allowsRequeue(message.delivery())
        && held.requeues(message) == 0;
  }

  void process(InFlightMessage message, RecordMappingResult result, List<InFlightMessage> mapped) {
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
      log.warnOfDeadLetter(message, reject.poison(), "is rejected");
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
      log.warnOfDeadLetter(message, poison, outcome + message.topic());
    }
  }

  private void hold(InFlightMessage message, Poison tooLarge, List<InFlightMessage> mapped) {
    Delivery delivery = message.delivery();
    Fate fate = Fate.of(Cause.TOO_LARGE, drops, delivery.position() != null);
    if (fate == Fate.POISON || !DeliveryBudget.allowsOversizeHold(delivery)) {
      process(message, mapper.afterHold(delivery, tooLarge), mapped);
      return;
    }
    metrics.held.increment();
    log.warnOf(
        message,
        tooLarge,
        "is kept on its queue"
            + (isOrdered(message) ? " and holds up its group" : "")
            + " for "
            + Hold.LONGEST.toMinutes()
            + " minutes");
    message.poison = tooLarge;
    held.hold(message, Reason.TOO_LARGE, Hold.LONGEST, Duration.ZERO);
  }

  private void requeue(InFlightMessage message, Poison poison, List<InFlightMessage> mapped) {
    Delivery delivery = message.delivery();
    message.poison = poison;
    if (Fate.of(Cause.UNWRITABLE, drops, delivery.position() != null) == Fate.FAILED) {
      fail(message, poison, mapped);
    } else if (hasUsedUpGroupAttempts(message)) {
      process(message, new RecordMappingResult.Reject(poison), mapped);
    } else if (isOrdered(message) || DeliveryBudget.allowsRequeueOfUnwritable(delivery)) {
      log.warnOf(message, poison, describeRetry(message, retryLater(message)));
    } else {
      held.backOff(message, Reason.NO_REQUEUE);
      log.warnOf(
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
        ConnectErrors.data(
            "Task " + log.task() + " stops at " + message + ": " + TaskLog.describe(poison)));
  }

  void mapAgain(InFlightMessage message, Function<Delivery, RecordMappingResult> decision) {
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

  void leaveStop(InFlightMessage message) {
    message.alone = false;
    stopped.remove(message);
    deduplication.failed(message);
  }

  void deadLetterAtLimit(InFlightMessage message) {
    RecordMappingResult result = mapper.atDeliveryLimit(message.delivery());
    if (result instanceof RecordMappingResult.Return) {
      failAtLimit(message);
    } else {
      mapAgain(message, same -> result);
    }
  }

  void failAtLimit(InFlightMessage message) {
    lastDeliveries.failsAt(message);
    handoff.fail(
        ConnectErrors.data(
            ("Task %s stops at %s, which stays on its queue: it has used %d of %d "
                    + "deliveries, and neither its record nor a dead letter can be written. Set "
                    + "errors.log.enable=true to log the cause, and fix the cause before you restart "
                    + "the task")
                .formatted(
                    log.task(),
                    message,
                    message.delivery().deliveryCount(),
                    message.delivery().deliveryLimit())));
  }

  Duration retryLater(InFlightMessage message) {
    return held.backOff(
        message, isOrdered(message) ? Reason.FIRST_OF_GROUP : Reason.BEFORE_REQUEUE);
  }

  String describeRetry(InFlightMessage message, Duration delay) {
    return (isOrdered(message) ? "holds up its group and is tried again in " : "is requeued in ")
        + delay.toSeconds()
        + " s";
  }

  private static boolean isOrdered(InFlightMessage message) {
    return message.delivery().orderedGroup() != null && !message.overtaken;
  }

  /** Passes mapped messages on towards Connect, and clears the list. */
  void write(List<InFlightMessage> mapped) {
    if (deduplication.isOn()) {
      deduplication.offer(mapped);
    } else {
      stopped.write(mapped);
    }
    mapped.clear();
  }

  /** Runs code that maps messages, and fails the task if it throws. */
  void failOnError(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      // Some of these messages may have no record. They would stay in flight, and a stream's
      // offset would skip them, so only a new task can deliver them.
      throw log.fatal("failed unexpectedly; restart it", e);
    }
  }

  static List<SourceRecord> recordsOf(RecordMappingResult result) {
    if (result instanceof RecordMappingResult.Produce produced) {
      return List.of(produced.record());
    }
    return result instanceof RecordMappingResult.InParts parts ? parts.records() : List.of();
  }
}
