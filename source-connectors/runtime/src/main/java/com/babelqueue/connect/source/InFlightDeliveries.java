package com.babelqueue.connect.source;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The deliveries that are received and not settled, in the order in which they came, and the bounds
 * on them. Owned by the engine's thread.
 */
final class InFlightDeliveries {
  private final int maxMessages;
  private final long maxBytes;
  private final SourceMetrics metrics;

  /** Identity semantics: {@link Delivery} does not override equality. */
  private final Set<Delivery> open = new LinkedHashSet<>();

  /** Of all, {@link #unanswered} ones included. */
  private long bytes;

  /** Ticker value. */
  private long now;

  /** Messages that the broker was told about and has not answered for. */
  private int unanswered;

  InFlightDeliveries(int maxMessages, long maxBytes, SourceMetrics metrics) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
    this.metrics = metrics;
    metrics.bounds(maxMessages, maxBytes);
  }

  /** Takes note of the time, for what comes in from now on. */
  void now(long ticks) {
    now = ticks;
    metrics.oldest(open.isEmpty() ? null : (Long) open.iterator().next().receivedAt());
  }

  void add(Delivery delivery) {
    delivery.receivedAt(now);
    open.add(delivery);
    bytes += delivery.size();
    publish();
  }

  /** Frees the slot; a delivery that is closed already changes nothing. */
  void close(Delivery delivery) {
    if (open.remove(delivery)) {
      delivery.close();
      bytes -= delivery.size();
      publish();
    }
  }

  /** The broker is told about it: nothing else happens to it, but its slot stays taken. */
  void settling(Delivery delivery) {
    if (open.remove(delivery)) {
      delivery.close();
      unanswered++;
    }
  }

  /** The broker has answered, or will not: frees the slots of what was {@link #settling}. */
  void settled(List<Delivery> deliveries) {
    unanswered -= deliveries.size();
    deliveries.forEach(delivery -> bytes -= delivery.size());
    publish();
  }

  int freeMessages() {
    return maxMessages - open.size() - unanswered;
  }

  /** Whether every slot is free. */
  boolean isIdle() {
    return freeMessages() == maxMessages;
  }

  /** Zero or less when the bound is reached. */
  long freeBytes() {
    return maxBytes - bytes;
  }

  /** How many are not being settled yet. */
  int size() {
    return open.size();
  }

  /** Whether so many of them, with so many bytes, take more than half of a bound. */
  boolean areMostlyTakenBy(int messages, long size) {
    return messages > maxMessages / 2 || size > maxBytes / 2;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Those that match, oldest first. */
  List<Delivery> select(Predicate<Delivery> condition) {
    List<Delivery> selected = new ArrayList<>();
    for (Delivery delivery : open) {
      if (condition.test(delivery)) {
        selected.add(delivery);
      }
    }
    return selected;
  }

  private void publish() {
    // Gauges need not be seen at once, which would cost more than the rest of this class.
    metrics.inFlightMessages.lazySet(open.size() + unanswered);
    metrics.inFlightBytes.lazySet(bytes);
  }
}
