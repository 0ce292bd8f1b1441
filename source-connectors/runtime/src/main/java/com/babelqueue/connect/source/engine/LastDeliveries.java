package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the messages that a broker would drop at their delivery limit if the task failed again
 * (SOURCE-14). Each restart of a failed task uses up a delivery of every message in flight, and
 * Connect does not tell a task which record failed it. So the last deliveries escalate:
 *
 * <ol>
 *   <li>Near the limit, each record gets its own transaction. The messages ahead of a failing one
 *       are then acknowledged, which brings that message to the head of its queue.
 *   <li>At the limit, the head of the queue becomes a dead letter, if the task's last run failed
 *       with the same settings. A repaired or healthy task needs no dead-letter topic yet.
 *   <li>On its last delivery, every message becomes a dead letter.
 * </ol>
 *
 * <p>A message beyond its last delivery shows that the assumed limit does not apply, and is
 * ordinary. Owned by the engine's thread.
 */
final class LastDeliveries {
  /** The time within which a broker delivers the messages that the previous task had received. */
  static final Duration ARRIVAL = Duration.ofSeconds(1);

  /**
   * The lowest limit at which the head becomes a dead letter early. A few failures also precede an
   * ordinary repair outside the settings, such as a corrected schema file.
   */
  private static final int MIN_LIMIT_FOR_HEAD = 10;

  private final String task;
  private final int settingsHash;
  private final boolean followsFailure;
  private final RecordMapper mapper;
  private final RecordHandoff handoff;
  private final LongSupplier ticker;

  /** The queues that drop messages, and whose first message this task has seen. */
  private final Set<String> begun = new HashSet<>();

  /**
   * The messages that wait for the dead letters, in order. One of them may fail the task, while a
   * message on its last delivery is still on its way from another queue.
   */
  private final List<InFlightMessage> deferred = new ArrayList<>();

  private Deferral deferral = Deferral.NOT_BEGUN;

  /** The ticker value at which the deferral ends, unless more dead letters follow. */
  private long deferUntil;

  /** A task defers only once, since restarts bring their redeliveries at its start. */
  private enum Deferral {
    NOT_BEGUN,
    ON,
    OVER
  }

  LastDeliveries(
      SourceConfig config, RecordMapper mapper, RecordHandoff handoff, LongSupplier ticker) {
    this.task = TaskSettings.name(config);
    this.settingsHash = config.originalsStrings().hashCode();
    this.followsFailure = FailedRuns.remove(task, settingsHash);
    this.mapper = mapper;
    this.handoff = handoff;
    this.ticker = ticker;
  }

  /**
   * Returns the dead letter that must take the place of a new message's record, or null. Call it
   * for each new message, in order.
   */
  @Nullable RecordMappingResult deadLetterOf(InFlightMessage message) {
    Delivery delivery = message.delivery();
    if (delivery.lastDelivery() == 0 || !mapper.writesDeadLetters()) {
      return null;
    }
    boolean isSuspect = begun.add(delivery.queue()) && followsFailure;
    if (!isAtRisk(delivery)) {
      return null;
    }
    message.ownTransaction = true;
    if (deferral == Deferral.NOT_BEGUN) {
      deferral = Deferral.ON;
      extendDeferral();
    }
    int count = delivery.deliveryCount();
    return count == delivery.lastDelivery()
            || (isSuspect && count == delivery.deliveryLimit() && count >= MIN_LIMIT_FOR_HEAD)
        ? mapper.beforeDrop(delivery)
        : null;
  }

  /** A single redelivery follows any orderly restart, so it is no sign of a failing task. */
  private static boolean isAtRisk(Delivery delivery) {
    int count = delivery.deliveryCount();
    return count > 2
        && (count == delivery.lastDelivery()
            || (count < delivery.lastDelivery() && delivery.isNearDeliveryLimit()));
  }

  /**
   * Keeps a message for {@link #due} if dead letters may still come, and returns whether it did.
   */
  boolean defers(InFlightMessage message) {
    if (isDeferring()) {
      deferred.add(message);
    }
    return isDeferring();
  }

  boolean isDeferring() {
    return deferral == Deferral.ON;
  }

  /** Returns the deferred messages, once Connect has reported all dead letters and none follows. */
  List<InFlightMessage> due() {
    if (isDeferring() && handoff.unreported() > 0) {
      extendDeferral();
    }
    if (!isDeferring() || ticker.getAsLong() - deferUntil < 0) {
      return List.of();
    }
    deferral = Deferral.OVER;
    // Leave out the messages of a lost connection.
    List<InFlightMessage> due =
        deferred.stream().filter(message -> message.state() == State.RECEIVED).toList();
    deferred.clear();
    return due;
  }

  /** Tells the task's next run on this worker if a record has probably failed this one. */
  void stopped() {
    if (handoff.withConnect() > 0) {
      FailedRuns.add(task, settingsHash);
    }
  }

  private void extendDeferral() {
    deferUntil = ticker.getAsLong() + ARRIVAL.toNanos();
  }
}
