package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import com.babelqueue.connect.source.engine.MessageHistory.Failure;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Saves the messages that a broker would drop at their delivery limit (SOURCE-20). Each restart of
 * a failed task uses up a delivery of every message in flight.
 *
 * <p>The rule that prevents a loss needs no memory: a message on its last delivery becomes a dead
 * letter. But a dead letter holds the original message, which no transform has masked. So the
 * worker remembers a {@link FailedRun}, and the next run's {@link Phase}s keep all but the failing
 * messages away from their last delivery.
 *
 * <p>Owned by the engine's thread.
 */
final class LastDeliveries {
  /** The time without a redelivery after which none is expected from the last run's queue. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(3);

  /**
   * The lowest limit at which a failing message becomes a dead letter one delivery early, so that
   * it stays on its queue if Kafka refuses the dead letter. With a lower limit, that delivery is
   * worth more for a repair outside the settings, such as a corrected schema file.
   */
  private static final int MIN_LIMIT_FOR_SPARE = 10;

  /**
   * How often the task checks whether its last run has ended only now. Connect starts a task
   * without waiting for one that is slow to stop, as when its dead-letter topic is missing.
   */
  private static final Duration LATE_RUN_CHECK = Duration.ofSeconds(1);

  private static final EscapingLogger LOG = EscapingLogger.of(LastDeliveries.class);

  /** A run passes through these in order, and leaves out those that it does not need. */
  private enum Phase {
    /** The task writes its {@link KeptMessages}, and receives nothing. */
    RESCUING,
    /**
     * The last run failed near the limit, so the task receives one message at a time until the
     * redeliveries end. Doing so after every failure would cost order and speed.
     */
    ISOLATING,
    /** The task receives as much as its limits allow. */
    RECEIVING,
    /** The run has left what the next one must know. */
    STOPPED
  }

  private final String task;
  private final SourceConfig config;
  private final int settingsHash;
  private final RecordMapper mapper;
  private final RecordHandoff handoff;
  private final InFlightMessages inFlight;
  private final LongSupplier ticker;
  private final MessageHistory history;
  private final KeptMessages kept;
  private final Deferral deferral;

  /** Whether the run has yet to finish {@link Phase#ISOLATING}. */
  private boolean isolating;

  /** The ticker value of the last check for a run that has ended after this one began. */
  private long checkedAt;

  /** Whether the settings have changed since the last run failed, which may have repaired it. */
  private final boolean changed;

  private Phase phase;

  /** The ticker value since which the task could have received a redelivery, and has not. */
  private long quietSince;

  LastDeliveries(
      SourceConfig config,
      RecordMapper mapper,
      RecordHandoff handoff,
      InFlightMessages inFlight,
      SourceMetrics metrics,
      LongSupplier ticker) {
    this.task = TaskSettings.name(config);
    this.config = config;
    this.settingsHash = config.originalsStrings().hashCode();
    this.mapper = mapper;
    this.handoff = handoff;
    this.inFlight = inFlight;
    this.ticker = ticker;
    this.deferral = new Deferral(handoff, ticker);
    this.history = new MessageHistory(settingsHash);
    this.kept = new KeptMessages(task, history, mapper, handoff, metrics);
    FailedRun last = FailedRun.take(task);
    this.isolating = last != null && last.nearLimit();
    this.changed = last != null && last.settingsHash() != settingsHash;
    this.phase = afterRescue();
    this.checkedAt = ticker.getAsLong();
    inherit(last, any -> true);
  }

  /**
   * Takes over what another run has left. Of its kept messages, only those of this run's queues
   * count, since a connector of the same name may be somebody else's.
   */
  private void inherit(@Nullable FailedRun last, Predicate<Delivery> wanted) {
    if (last == null) {
      return;
    }
    history.addAll(last.history());
    List<Delivery> own = new ArrayList<>(last.kept().stream().filter(wanted).toList());
    if (own.removeIf(delivery -> !reads(last, delivery.queue()))) {
      LOG.warn(
          "Task {} gives up the messages that its last run kept from queues that it no longer reads. They are lost if their broker has dropped them",
          task);
    }
    if (!own.isEmpty()) {
      kept.addAll(own);
      phase = Phase.RESCUING;
    }
  }

  private boolean reads(FailedRun last, String queue) {
    return last.namespace().equals(config.namespace())
        && (last.queues().equals(config.queues()) || config.deliveryQueues().contains(queue));
  }

  private Phase afterRescue() {
    return isolating ? Phase.ISOLATING : Phase.RECEIVING;
  }

  /** Notes a new connection. */
  void connected() {
    quietSince = ticker.getAsLong();
  }

  /**
   * Does what the current phase needs, and moves on to the next. Call it at each step.
   *
   * @param found the queues that a search has chosen for the task
   */
  void advance(Set<String> found) {
    if (ticker.getAsLong() - checkedAt >= LATE_RUN_CHECK.toNanos()) {
      checkedAt = ticker.getAsLong();
      // What is still on the broker comes to this run anyway.
      inherit(FailedRun.take(task), LastDeliveries::isLast);
    }
    if (phase == Phase.RESCUING && !kept.write()) {
      phase = afterRescue();
      quietSince = ticker.getAsLong();
    } else if (phase == Phase.ISOLATING && haveRedeliveriesEnded(found)) {
      isolating = false;
      phase = Phase.RECEIVING;
    }
  }

  private boolean haveRedeliveriesEnded(Set<String> found) {
    int turns = Math.max(config.queues().size(), found.size());
    long now = ticker.getAsLong();
    if (!handoff.isPolled()
        || handoff.unreportedMessages().anyMatch(message -> isWorn(message.delivery()))) {
      quietSince = now;
    }
    return now - quietSince
        >= QUIET_PERIOD.plus(CreditAllocator.TURN.multipliedBy(turns)).toNanos();
  }

  private static boolean isWorn(Delivery delivery) {
    return delivery.lastDelivery() > 0 && delivery.deliveryCount() > 1;
  }

  /** Whether the task must not receive yet. */
  boolean isRescuing() {
    return phase == Phase.RESCUING;
  }

  /** Whether the task must receive one message at a time, once it receives. */
  boolean isolates() {
    return isolating;
  }

  KeptMessages kept() {
    return kept;
  }

  Deferral deferral() {
    return deferral;
  }

  /** Whether Kafka has this redelivery already, since it was one of the kept messages. */
  boolean wasRescued(InFlightMessage message) {
    return message.delivery().deliveriesLeft() <= 0 && history.takeWritten(message.delivery());
  }

  /** Notes new deliveries before any of them is mapped, since the first may fail the task. */
  void received(List<Delivery> deliveries) {
    for (Delivery delivery : deliveries) {
      if (phase == Phase.ISOLATING && isWorn(delivery)) {
        quietSince = ticker.getAsLong();
      } else if (isAtRisk(delivery)) {
        deferral.begin();
      }
    }
  }

  /** Returns the dead letter that must take the place of a new message's record, or null. */
  @Nullable RecordMappingResult deadLetterOf(InFlightMessage message) {
    Delivery delivery = message.delivery();
    if (!canSave(delivery)) {
      return null;
    }
    // The messages ahead of a failing one are then acknowledged, even with exactly-once.
    message.ownTransaction = isAtRisk(delivery);
    return isDue(delivery) ? mapper.beforeDrop(delivery) : null;
  }

  /** A message beyond its last delivery shows that the assumed limit does not apply. */
  private boolean canSave(Delivery delivery) {
    return delivery.deliveriesLeft() >= 0 && mapper.writesDeadLetters();
  }

  private boolean isAtRisk(Delivery delivery) {
    return canSave(delivery) && followsFailures(delivery) && delivery.isNearDeliveryLimit();
  }

  /** A single redelivery follows any orderly restart, so it is no sign of a failing task. */
  private static boolean followsFailures(Delivery delivery) {
    return delivery.deliveryCount() > 2;
  }

  private boolean isDue(Delivery delivery) {
    int left = delivery.deliveriesLeft();
    if (left > (delivery.deliveryLimit() >= MIN_LIMIT_FOR_SPARE ? 1 : 0)) {
      return false;
    }
    Failure failure = history.failureOf(delivery);
    if (failure == Failure.WITH_THESE_SETTINGS) {
      return true;
    }
    // If the change was no repair, only this message fails, and the worker keeps it.
    boolean mayBeRepaired = phase == Phase.ISOLATING && changed && failure == Failure.NONE;
    return left == 0 && followsFailures(delivery) && !mayBeRepaired;
  }

  /** Notes that the task itself fails because of this message. */
  void failsAt(InFlightMessage message) {
    if (message.delivery().lastDelivery() > 0 && !message.savedFromDrop) {
      history.failed(message.delivery());
    }
  }

  /**
   * Tells the task's next run on this worker how this one has ended. Only the first call counts.
   *
   * @param usesDeliveries whether the stop raises the delivery count of the unsettled messages
   */
  void stopped(boolean usesDeliveries) {
    if (phase == Phase.STOPPED) {
      return;
    }
    phase = Phase.STOPPED;
    List<InFlightMessage> suspects = handoff.unfinished();
    if (suspects.size() == 1) {
      failsAt(suspects.get(0));
    }
    List<InFlightMessage> unwritten =
        Stream.concat(handoff.unreportedMessages(), inFlight.select(any -> true).stream())
            .filter(message -> message.delivery().lastDelivery() > 0 && !message.isFromMemory())
            .filter(message -> !message.isWritten() && message.state() != State.DECIDED)
            .distinct()
            .sorted(InFlightMessage.AS_RECEIVED)
            .toList();
    List<Delivery> keep = new ArrayList<>(kept.waiting());
    unwritten.stream()
        .filter(message -> message.savedFromDrop || isLast(message.delivery()))
        .map(InFlightMessage::delivery)
        .filter(delivery -> usesDeliveries && canKeep(delivery))
        .forEach(keep::add);
    if (!suspects.isEmpty() || handoff.hasFailed() || isolating || !keep.isEmpty()) {
      leave(isolating || unwritten.stream().anyMatch(LastDeliveries::isNearLimit), keep);
    }
  }

  /** Keeps those of the messages that arrived after {@link #stopped} which the stop drops. */
  void arrivedLate(List<Delivery> late) {
    List<Delivery> keep =
        late.stream().filter(delivery -> isLast(delivery) && canKeep(delivery)).toList();
    if (!keep.isEmpty()) {
      leave(true, keep);
    }
  }

  private static boolean isLast(Delivery delivery) {
    return delivery.deliveriesLeft() == 0;
  }

  private boolean canKeep(Delivery delivery) {
    return mapper.writesDeadLetters() && delivery.isWhole();
  }

  private void leave(boolean nearLimit, List<Delivery> keep) {
    MessageHistory copy = new MessageHistory(settingsHash).addAll(history);
    new FailedRun(settingsHash, config.namespace(), config.queues(), nearLimit, copy, keep)
        .leave(task);
    if (!keep.isEmpty()) {
      LOG.warn(
          "Task {} stops with {} messages at their delivery limit, such as {}. This worker's memory may have the only copy, so fix the cause and restart the task, not the worker",
          task,
          keep.size(),
          keep.get(0));
    }
  }

  /** True early enough that a message is received alone before its last delivery. */
  private static boolean isNearLimit(InFlightMessage message) {
    int left = message.delivery().deliveriesLeft();
    return left >= 0 && (left <= 2 || message.delivery().isNearDeliveryLimit());
  }
}
