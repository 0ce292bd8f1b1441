package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages that are kept for a while, unsettled and with their locks renewed, before their fate is
 * decided: what went back to its queue at once would return at once, thousands of times a second.
 *
 * <p>Together they may take half of the bounds on what is in flight. Beyond that each is kept for a
 * shorter time, so that other messages are never kept out for long. Owned by the engine's thread.
 */
final class HeldMessages {
  /** How long a message is kept before it is requeued for the first time; then twice as long. */
  static final Duration FIRST_DELAY = Duration.ofSeconds(1);

  /** Below any broker's limit on how long a message may stay unsettled. */
  static final Duration LONGEST_DELAY = Duration.ofMinutes(5);

  /** The longest delay while others need the capacity. */
  static final Duration CROWDED_DELAY = Duration.ofSeconds(10);

  /** Messages whose returns are counted; the one longest ago is forgotten first. */
  private static final int REMEMBERED = 10_000;

  private static final int MAX_DOUBLINGS = 20;

  private final InFlightMessages inFlight;
  private final LongSupplier ticker;
  private final List<Held> held = new ArrayList<>();
  private long bytes;

  /** Ticker value of the earliest end; meaningless while nothing is held. */
  private long due;

  /** The same for times when others need the capacity. */
  private long dueIfCrowded;

  private boolean crowded;

  private final Map<Identity, Integer> returns =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Identity, Integer> eldest) {
          return size() > REMEMBERED;
        }
      };

  HeldMessages(InFlightMessages inFlight, LongSupplier ticker) {
    this.inFlight = inFlight;
    this.ticker = ticker;
  }

  /**
   * Keeps a delivery.
   *
   * @param time how long
   * @param ifCrowded how long if others need the capacity
   * @param then decides about it; not called for one that is settled or given up before
   */
  void hold(
      InFlightMessage message, Duration time, Duration ifCrowded, Consumer<InFlightMessage> then) {
    long now = ticker.getAsLong();
    Held added = new Held(message, now + time.toNanos(), now + ifCrowded.toNanos(), then);
    if (held.isEmpty()) {
      due = added.until();
      dueIfCrowded = added.untilIfCrowded();
    }
    message.moveTo(State.HELD);
    held.add(added);
    bytes += message.delivery().size();
    expect(added);
  }

  /**
   * Keeps a delivery that is to be requeued, longer each time that the same message comes.
   *
   * @param then requeues it
   * @return how long it is kept
   */
  Duration holdBeforeRequeue(InFlightMessage message, Consumer<InFlightMessage> then) {
    int times = returns.merge(Identity.of(message.delivery()), 1, Integer::sum);
    Duration delay = FIRST_DELAY.multipliedBy(1L << Math.min(times - 1, MAX_DOUBLINGS));
    Duration time = shorter(delay, LONGEST_DELAY);
    hold(message, time, shorter(time, CROWDED_DELAY), then);
    return time;
  }

  /** How often this task has held the message before a requeue, as far as it remembers. */
  int requeues(InFlightMessage message) {
    return returns.getOrDefault(Identity.of(message.delivery()), 0);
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

  /** Whether others needed the capacity when the holds ended that are being decided. */
  boolean endedCrowded() {
    return crowded;
  }

  /** Forgets messages that were settled or given up while they were held. */
  void dropClosed() {
    held.removeIf(one -> one.message().state() != State.HELD);
    bytes = held.stream().mapToLong(one -> one.message().delivery().size()).sum();
  }

  /** Has those decided whose time is over. */
  void decideDue() {
    if (nanosToDue() > 0) {
      return;
    }
    crowded = isCrowded();
    long now = ticker.getAsLong();
    List<Held> over = new ArrayList<>();
    for (Iterator<Held> all = held.iterator(); all.hasNext(); ) {
      Held one = all.next();
      if (one.message().state() != State.HELD || one.end(crowded) - now <= 0) {
        all.remove();
        bytes -= one.message().delivery().size();
        over.add(one);
      }
    }
    if (!held.isEmpty()) {
      due = held.get(0).until();
      dueIfCrowded = held.get(0).untilIfCrowded();
      held.forEach(this::expect);
    }
    for (Held one : over) {
      if (one.message().state() == State.HELD) {
        one.then().accept(one.message());
      }
    }
  }

  /** Has a message decided now, since others need the capacity. */
  void decideNow(InFlightMessage message) {
    for (int i = 0; i < held.size(); i++) {
      if (held.get(i).message().equals(message)) {
        bytes -= message.delivery().size();
        held.remove(i).then().accept(message);
        return;
      }
    }
  }

  private void expect(Held one) {
    due = one.until() - due < 0 ? one.until() : due;
    dueIfCrowded = one.untilIfCrowded() - dueIfCrowded < 0 ? one.untilIfCrowded() : dueIfCrowded;
  }

  /**
   * A delivery that is kept.
   *
   * @param until ticker value
   * @param untilIfCrowded ticker value
   */
  private record Held(
      InFlightMessage message, long until, long untilIfCrowded, Consumer<InFlightMessage> then) {
    long end(boolean crowded) {
      return crowded ? untilIfCrowded : until;
    }
  }

  /** What a message is known by when it is redelivered; two that share it only wait longer. */
  private record Identity(String queue, @Nullable String messageId, int body) {
    static Identity of(Delivery delivery) {
      return new Identity(delivery.queue(), delivery.messageId(), Arrays.hashCode(delivery.body()));
    }
  }

  int size() {
    return held.size();
  }
}
