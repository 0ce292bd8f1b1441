package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.engine.Hold.Reason;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages that are kept for a while, unsettled and with their locks renewed, before they are
 * retried: a message that is requeued at once is redelivered at once, thousands of times a second.
 *
 * <p>Together they may take half of the in-flight limits. Beyond that each is kept for a shorter
 * time, so that other messages are never kept out for long. Owned by the engine's thread.
 */
final class HeldMessages {
  /** How long a message is kept before it is requeued for the first time; then twice as long. */
  static final Duration FIRST_DELAY = Duration.ofSeconds(1);

  /** Below any broker's limit on how long a message may stay unsettled. */
  static final Duration LONGEST_DELAY = Duration.ofMinutes(5);

  /** The longest delay while others need the capacity. */
  static final Duration CROWDED_DELAY = Duration.ofSeconds(10);

  /** For how many messages backoffs are counted; the least recently held is forgotten first. */
  private static final int REMEMBERED = 10_000;

  private static final int MAX_DOUBLINGS = 20;

  private final InFlightMessages inFlight;
  private final LongSupplier ticker;
  private final Map<InFlightMessage, Hold> held = new LinkedHashMap<>();
  private long bytes;

  /** Ticker value of the earliest end; meaningless while nothing is held. */
  private long due;

  /** The earliest end while other messages need the capacity. */
  private long dueIfCrowded;

  private boolean crowded;

  private final Map<Identity, Integer> backoffCounts = BoundedMap.byUse(REMEMBERED);

  HeldMessages(InFlightMessages inFlight, LongSupplier ticker) {
    this.inFlight = inFlight;
    this.ticker = ticker;
  }

  /**
   * Keeps a message for a time, or for a shorter one if others need the capacity. A hold that its
   * delivery limit does not allow is over at once.
   */
  void hold(InFlightMessage message, Reason reason, Duration time, Duration ifCrowded) {
    long now = ticker.getAsLong();
    Hold hold =
        DeliveryBudget.allowsHold(message.delivery(), reason)
            ? new Hold(reason, now + time.toNanos(), now + ifCrowded.toNanos())
            : new Hold(reason, now, now);
    remove(message);
    message.held();
    held.put(message, hold);
    bytes += message.delivery().size();
    updateDue(hold, held.size() == 1);
  }

  /** Holds a message, twice as long at each of its redeliveries, and returns the delay. */
  Duration backOff(InFlightMessage message, Reason reason) {
    int times = backoffCounts.merge(Identity.of(message.delivery()), 1, Integer::sum);
    Duration delay = FIRST_DELAY.multipliedBy(1L << Math.min(times - 1, MAX_DOUBLINGS));
    Duration time = shorter(delay, LONGEST_DELAY);
    hold(message, reason, time, shorter(time, CROWDED_DELAY));
    return time;
  }

  /** How often this task has held the message before a requeue, as far as it remembers. */
  int requeues(InFlightMessage message) {
    return backoffCounts.getOrDefault(Identity.of(message.delivery()), 0);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Nanoseconds until a delivery is due; {@link Long#MAX_VALUE} when none is held. */
  long nanosToDue() {
    return held.isEmpty() ? Long.MAX_VALUE : Math.max(0, nextEnd() - ticker.getAsLong());
  }

  private long nextEnd() {
    return isCrowded() ? dueIfCrowded : due;
  }

  private boolean isCrowded() {
    return isCrowdedWith(0, 0);
  }

  /** Whether others need the capacity, with so many messages and bytes waiting behind these. */
  boolean isCrowdedWith(int messages, long size) {
    return inFlight.areMostlyTakenBy(held.size() + messages, bytes + size);
  }

  /** Whether other messages needed the capacity when {@link #due()} last ended holds. */
  boolean endedCrowded() {
    return crowded;
  }

  /** Ends a hold, and returns it; null if the message has none. */
  @Nullable Hold remove(InFlightMessage message) {
    Hold hold = held.remove(message);
    bytes -= hold == null ? 0 : message.delivery().size();
    return hold;
  }

  /** The messages whose hold is over, which the caller has to {@link #remove}. */
  List<InFlightMessage> due() {
    if (nanosToDue() > 0) {
      return List.of();
    }
    crowded = isCrowded();
    long now = ticker.getAsLong();
    List<InFlightMessage> over = new ArrayList<>();
    int staying = 0;
    for (var one : held.entrySet()) {
      if (one.getKey().state() != State.HELD || one.getValue().end(crowded) - now <= 0) {
        over.add(one.getKey());
      } else {
        updateDue(one.getValue(), staying++ == 0);
      }
    }
    return over;
  }

  private void updateDue(Hold hold, boolean first) {
    due = first || hold.until() - due < 0 ? hold.until() : due;
    dueIfCrowded = first || hold.end(true) - dueIfCrowded < 0 ? hold.end(true) : dueIfCrowded;
  }

  /** What a message is known by when it is redelivered; two that share it only wait longer. */
  record Identity(String queue, @Nullable String messageId, int body) {
    static Identity of(Delivery delivery) {
      return new Identity(delivery.queue(), delivery.messageId(), Arrays.hashCode(delivery.body()));
    }
  }

  /** Names the oldest message of each reason, for {@code status}; empty if none is held. */
  String describe() {
    Map<Reason, String> oldest = new EnumMap<>(Reason.class);
    held.forEach(
        (message, hold) -> {
          if (message.state() == State.HELD && !oldest.containsKey(hold.reason())) {
            String code = message.poison == null ? "" : " (" + message.poison.code() + ")";
            oldest.put(hold.reason(), message + " " + hold.reason().text + code);
          }
        });
    return oldest.isEmpty()
        ? ""
        : "(" + held.size() + " now): " + String.join("; ", oldest.values());
  }
}
