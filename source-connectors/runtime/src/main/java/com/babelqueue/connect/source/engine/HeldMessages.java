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
 * The messages that wait for a retry, unsettled and with their locks renewed. Without this wait, a
 * requeued message would be redelivered thousands of times a second.
 *
 * <p>Held messages together may take half of the in-flight limits. Beyond that the task is
 * <em>crowded</em>: holds are shortened, so that other messages are never blocked for long. Owned
 * by the engine's thread.
 */
final class HeldMessages {
  /** The delay before a message's first requeue; it doubles with each further requeue. */
  static final Duration FIRST_DELAY = Duration.ofSeconds(1);

  /**
   * The longest delay, which is below any broker's limit on how long a message may stay unsettled.
   */
  static final Duration LONGEST_DELAY = Duration.ofMinutes(5);

  /** The longest requeue delay while other messages need the in-flight capacity. */
  static final Duration CROWDED_DELAY = Duration.ofSeconds(10);

  /** The most messages whose backoffs are counted; the least recently held is forgotten first. */
  private static final int MAX_REMEMBERED = 10_000;

  private static final int MAX_DOUBLINGS = 20;

  private final InFlightMessages inFlight;
  private final LongSupplier ticker;
  private final Map<InFlightMessage, Hold> held = new LinkedHashMap<>();
  private long bytes;

  /** The ticker value at which the earliest hold ends; meaningless while nothing is held. */
  private long due;

  /** The value that applies instead of {@link #due} while the task is crowded. */
  private long dueIfCrowded;

  private boolean crowded;

  private final Map<Identity, Integer> backoffCounts = BoundedMap.byUse(MAX_REMEMBERED);

  HeldMessages(InFlightMessages inFlight, LongSupplier ticker) {
    this.inFlight = inFlight;
    this.ticker = ticker;
  }

  /**
   * Holds a message for {@code time}, or for {@code ifCrowded} while other messages need the
   * capacity. A hold that the delivery limit does not allow ends at once.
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

  /** Holds a message for a delay that doubles with each of its backoffs, and returns the delay. */
  Duration backOff(InFlightMessage message, Reason reason) {
    int times = backoffCounts.merge(Identity.of(message.delivery()), 1, Integer::sum);
    Duration delay = FIRST_DELAY.multipliedBy(1L << Math.min(times - 1, MAX_DOUBLINGS));
    Duration time = shorter(delay, LONGEST_DELAY);
    hold(message, reason, time, shorter(time, CROWDED_DELAY));
    return time;
  }

  /** How many backoffs this task remembers for the message. */
  int requeues(InFlightMessage message) {
    return backoffCounts.getOrDefault(Identity.of(message.delivery()), 0);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Nanoseconds until a hold ends; {@link Long#MAX_VALUE} if nothing is held. */
  long nanosToDue() {
    return held.isEmpty() ? Long.MAX_VALUE : Math.max(0, nextEnd() - ticker.getAsLong());
  }

  private long nextEnd() {
    return isCrowded() ? dueIfCrowded : due;
  }

  private boolean isCrowded() {
    return isCrowdedWith(0, 0);
  }

  /**
   * Whether the held messages, plus this many messages and bytes, use more than half of an
   * in-flight limit.
   */
  boolean isCrowdedWith(int messages, long size) {
    return inFlight.areMostlyTakenBy(held.size() + messages, bytes + size);
  }

  /**
   * Whether held messages used more than half of an in-flight limit when {@link #due()} last ended
   * holds.
   */
  boolean endedCrowded() {
    return crowded;
  }

  /**
   * The deliveries that other messages must be able to pass. None while the task is crowded, since
   * the holds then end soon.
   */
  List<Delivery> lasting() {
    if (held.isEmpty() || isCrowded()) {
      return List.of();
    }
    return held.keySet().stream()
        .filter(message -> message.state() == State.HELD)
        .map(InFlightMessage::delivery)
        .toList();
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
    for (var entry : held.entrySet()) {
      if (entry.getKey().state() != State.HELD || entry.getValue().end(crowded) - now <= 0) {
        over.add(entry.getKey());
      } else {
        updateDue(entry.getValue(), staying++ == 0);
      }
    }
    return over;
  }

  private void updateDue(Hold hold, boolean first) {
    due = first || hold.until() - due < 0 ? hold.until() : due;
    dueIfCrowded = first || hold.end(true) - dueIfCrowded < 0 ? hold.end(true) : dueIfCrowded;
  }

  /**
   * Identifies a message across redeliveries. If two messages share an identity, their backoff only
   * gets longer.
   */
  record Identity(String queue, @Nullable String messageId, int body) {
    static Identity of(Delivery delivery) {
      return new Identity(delivery.queue(), delivery.messageId(), Arrays.hashCode(delivery.body()));
    }
  }

  /**
   * Names the oldest held message for each hold reason, for {@code status}; empty if no message is
   * held.
   */
  String describe() {
    Map<Reason, String> oldest = new EnumMap<>(Reason.class);
    held.forEach((message, hold) -> {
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
