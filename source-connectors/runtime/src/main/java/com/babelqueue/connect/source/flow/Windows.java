package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the credit of each of a task's windows, and how much capacity is free. It makes no
 * decisions. Owned by the engine's thread.
 */
final class Windows<Q> {
  /** With at least this many queues, each may prefetch one message beyond the capacity. */
  private static final int MANY = 10;

  final int maxMessages;
  final ByteBudget budget;
  final CreditTerms terms;

  /** Queues without credit, in the order in which they will get credit. */
  final Set<Window<Q>> waiting = new LinkedHashSet<>();

  /** See {@link CreditAllocator#pin}. */
  Set<Q> pinned = Set.of();

  /** See {@link CreditAllocator#expect}. */
  int expected;

  boolean isolated;

  /** The read-ahead in bytes; see {@link CreditAllocator#readAhead}. */
  volatile long readAhead = Long.MAX_VALUE;

  private final Map<Q, Window<Q>> byQueue = new LinkedHashMap<>();

  private int credit;

  Windows(int maxMessages, ByteBudget budget, CreditTerms terms) {
    this.maxMessages = maxMessages;
    this.budget = budget;
    this.terms = terms;
  }

  void add(Q queue) {
    if (!byQueue.containsKey(queue)) {
      Window<Q> window = new Window<>(queue);
      byQueue.put(queue, window);
      waiting.add(window);
    }
  }

  /** Forgets a window that has no credit. */
  void remove(Window<Q> window) {
    byQueue.remove(window.queue);
    waiting.remove(window);
  }

  @Nullable Window<Q> find(Q queue) {
    return byQueue.get(queue);
  }

  Window<Q> of(Q queue) {
    return Objects.requireNonNull(find(queue));
  }

  Collection<Window<Q>> all() {
    return byQueue.values();
  }

  int count() {
    return byQueue.size();
  }

  void setCredit(Window<Q> window, int next) {
    credit += next - window.credit;
    window.credit = next;
  }

  boolean isMany() {
    return count() >= MANY;
  }

  /** How many messages may be unsettled or prefetched; at least 1. */
  int capacity() {
    return Math.max(1, budget.fitting(budget.maxInFlightBytes(), maxMessages));
  }

  /** The most credit during recovery or isolation; otherwise {@link Integer#MAX_VALUE}. */
  int safeCredit() {
    return isolated ? 1 : budget.safeCredit();
  }

  int reserved() {
    return Math.max(0, credit - (isMany() ? count() - waiting.size() : 0));
  }

  /** The credit that all windows together may have. */
  int total() {
    int total = Math.min(safeCredit(), capacity() / (terms.refill() == Refill.ON_TAKE ? 2 : 1));
    return isMany() ? total : Math.max(total, count());
  }

  /**
   * The part of {@link #total} that is used neither by windows nor by the {@code held} messages of
   * {@link CreditAllocator#due}.
   */
  int free(int held) {
    int free = total() + (isMany() ? count() : 0) - credit - held;
    return Math.min(free + sparePinned(), unused(held));
  }

  /**
   * The credit of pinned queues that does not count against {@link #total}. It cannot be reclaimed,
   * so it would otherwise leave a queue of large messages a window of one. It counts as far as it
   * is in use, up to half of the total.
   */
  private int sparePinned() {
    if (safeCredit() < Integer.MAX_VALUE) {
      return 0;
    }
    int granted = 0;
    int used = 0;
    for (Q queue : pinned) {
      Window<Q> window = of(queue);
      granted += window.credit;
      used += Math.min(window.credit, Math.max(1, Math.max(window.arrivals, window.lastArrivals)));
    }
    return granted - Math.min(used, total() / 2);
  }

  /**
   * The credit that {@code max.in.flight.messages} leaves free, whatever the size of the messages.
   */
  int unused(int held) {
    return (isMany() ? maxMessages + count() : Math.max(maxMessages, count())) - credit - held;
  }

  /**
   * Extends overflow recovery until all credit has been used twice. Within that time, every queue
   * that has requeued messages redelivers at least one.
   */
  void prolongRecovery() {
    budget.prolongRecovery(2 * (credit + count()));
  }
}
