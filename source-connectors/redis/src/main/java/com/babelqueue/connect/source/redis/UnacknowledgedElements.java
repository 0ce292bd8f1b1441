package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.source.Delivery;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the elements of a processing list that the task has received and not settled. After a lost
 * connection, comparing them with the list reveals moves and removals whose response was lost.
 * Their order also shows which end of the list to search from.
 *
 * <p>Thread-safe: the engine's thread takes, another thread settles.
 */
final class UnacknowledgedElements {
  /**
   * The unsettled deliveries with their sequence numbers, in list order. Compared by identity:
   * {@link Delivery} does not override equality. Guarded by this, like all other fields.
   */
  private final Map<Delivery, Long> held = new LinkedHashMap<>();

  /** The accepted deliveries whose removal the server has not confirmed. */
  private final Map<Delivery, Removal> doubtful = new LinkedHashMap<>();

  private long next;

  /**
   * Whether the last comparison found an unsettled element missing from the processing list, as
   * after a failover.
   */
  private boolean rolledBack;

  /** Records deliveries that the engine has taken and will settle. */
  synchronized void take(List<Delivery> deliveries) {
    deliveries.forEach(delivery -> held.put(delivery, next++));
  }

  /**
   * Forgets deliveries that are being rejected or released; if the move fails, recovery finds them
   * again.
   */
  synchronized void letGo(Collection<Delivery> deliveries) {
    deliveries.forEach(held::remove);
  }

  /**
   * Marks deliveries as accepted, before their removal is sent.
   *
   * @return what to remove from the list, in this order
   */
  synchronized List<Removal> settling(Collection<Delivery> deliveries) {
    List<Removal> removals = new ArrayList<>(deliveries.size());
    for (Delivery delivery : deliveries) {
      Removal removal = new Removal(element(delivery), isNearerToTail(delivery));
      removals.add(removal);
      doubtful.put(delivery, removal);
      held.remove(delivery);
    }
    return removals;
  }

  /**
   * Whether to search from the tail. Messages that wait for Kafka gather at the head, and every
   * search from there would scan them. The computed distances to head and tail are upper bounds,
   * since settled elements have left gaps.
   */
  private boolean isNearerToTail(Delivery delivery) {
    Long number = held.get(delivery);
    if (number == null) {
      return false;
    }
    long oldest = held.values().iterator().next();
    return next - 1 - number < Math.min(number - oldest, held.size() - 1L);
  }

  synchronized void settled(Collection<Delivery> deliveries) {
    deliveries.forEach(doubtful::remove);
  }

  /** Forgets all unconfirmed removals, after recovery has completed them. */
  synchronized void nothingInDoubt() {
    doubtful.clear();
  }

  /** Returns the unsettled elements, compared by identity. */
  synchronized Set<byte[]> elements() {
    Set<byte[]> elements = Collections.newSetFromMap(new IdentityHashMap<>());
    held.keySet().forEach(delivery -> elements.add(element(delivery)));
    return elements;
  }

  synchronized boolean isEmpty() {
    return held.isEmpty() && doubtful.isEmpty();
  }

  /**
   * Compares a processing list with the task's state after a lost connection.
   *
   * @param contents what the list holds, from its head
   * @param lastSettled the last settlement that the server may have executed. Removals up to that
   *     number are assumed done, so an equal element in the list may be a new message, and is
   *     reported as a stray
   */
  synchronized Findings compare(List<byte[]> contents, long lastSettled) {
    Map<ByteBuffer, Integer> ours = count(held.keySet());
    Map<ByteBuffer, Deque<Removal>> done = new HashMap<>();
    for (Removal removal : doubtful.values()) {
      if (removal.settlement > lastSettled) {
        done.computeIfAbsent(ByteBuffer.wrap(removal.element), ignored -> new ArrayDeque<>())
            .add(removal);
      }
    }
    List<Removal> settled = new ArrayList<>();
    List<byte[]> strays = new ArrayList<>();
    for (byte[] element : contents) {
      ByteBuffer key = ByteBuffer.wrap(element);
      if (takeOne(ours, key)) {
        continue;
      }
      Deque<Removal> equal = done.get(key);
      if (equal != null && !equal.isEmpty()) {
        settled.add(equal.remove());
      } else {
        strays.add(element);
      }
    }
    List<byte[]> missing = new ArrayList<>();
    for (Delivery delivery : held.keySet()) {
      if (takeOne(ours, ByteBuffer.wrap(element(delivery)))) {
        missing.add(element(delivery));
      }
    }
    return new Findings(settled, strays, missing);
  }

  synchronized void rolledBack(boolean found) {
    rolledBack = found;
  }

  synchronized boolean hasRolledBack() {
    return rolledBack;
  }

  private static Map<ByteBuffer, Integer> count(Set<Delivery> deliveries) {
    Map<ByteBuffer, Integer> counts = new HashMap<>();
    for (Delivery delivery : deliveries) {
      counts.merge(ByteBuffer.wrap(element(delivery)), 1, Integer::sum);
    }
    return counts;
  }

  private static boolean takeOne(Map<ByteBuffer, Integer> counts, ByteBuffer key) {
    Integer left = counts.computeIfPresent(key, (element, count) -> count - 1);
    return left != null && left >= 0;
  }

  /** The element as the list stores it. */
  static byte[] element(Delivery delivery) {
    return (byte[]) delivery.handle();
  }

  /**
   * An element to remove from the list, and the end from which to search for it. Not a record,
   * since it holds an array.
   */
  static final class Removal {
    private final byte[] element;
    private final boolean fromTail;

    /**
     * The number of the settlement that carries this removal. Written by the settling thread, and
     * read by the recovery thread.
     */
    private volatile long settlement = Long.MAX_VALUE;

    private Removal(byte[] element, boolean fromTail) {
      this.element = element;
      this.fromTail = fromTail;
    }

    void sentIn(long number) {
      settlement = number;
    }

    /** The element as the list stores it. */
    byte[] element() {
      return element;
    }

    boolean isFromTail() {
      return fromTail;
    }
  }

  /**
   * The differences between a processing list and the task's unsettled elements.
   *
   * @param settled accepted elements that still have to be removed
   * @param strays elements that the task does not track, oldest first
   * @param missing unsettled elements that are not in the list
   */
  record Findings(List<Removal> settled, List<byte[]> strays, List<byte[]> missing) {}
}
