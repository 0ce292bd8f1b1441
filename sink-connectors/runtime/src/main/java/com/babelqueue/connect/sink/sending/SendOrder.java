package com.babelqueue.connect.sink.sending;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * A queue of messages in acceptance order. A failed message that is added again regains its
 * original position. Adding a new message takes constant time. Owned by the task's thread.
 */
final class SendOrder {
  /** The messages that were added in ascending sequence. */
  private final Deque<PendingMessage> fresh = new ArrayDeque<>();

  private final PriorityQueue<PendingMessage> returned =
      new PriorityQueue<>(Comparator.comparingLong((PendingMessage pending) -> pending.sequence));

  void add(PendingMessage pending) {
    if (fresh.isEmpty() || fresh.peekLast().sequence < pending.sequence) {
      fresh.addLast(pending);
    } else {
      returned.add(pending);
    }
  }

  boolean isEmpty() {
    return fresh.isEmpty() && returned.isEmpty();
  }

  /** The oldest message; throws if there is none. */
  PendingMessage peek() {
    return isFreshNext() ? fresh.getFirst() : returned.element();
  }

  /** Removes the oldest message; throws if there is none. */
  PendingMessage remove() {
    return isFreshNext() ? fresh.removeFirst() : returned.remove();
  }

  private boolean isFreshNext() {
    return returned.isEmpty()
        || (!fresh.isEmpty() && fresh.peekFirst().sequence < returned.peek().sequence);
  }

  boolean remove(PendingMessage pending) {
    return returned.remove(pending) || fresh.remove(pending);
  }

  void select(Predicate<PendingMessage> condition, Collection<PendingMessage> selected) {
    returned.stream().filter(condition).forEach(selected::add);
    fresh.stream().filter(condition).forEach(selected::add);
  }
}
