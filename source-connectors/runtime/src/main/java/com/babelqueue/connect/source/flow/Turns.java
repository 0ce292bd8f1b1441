package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets queues take turns, each with a prefetch window of one. It applies when the task may prefetch
 * fewer messages than it has queues, as after an overflow or in isolation. Owned by the engine's
 * thread.
 */
final class Turns<Q> {
  /** See {@link CreditAllocator#TURN}. */
  static final Duration LENGTH = Duration.ofMillis(200);

  private final Windows<Q> windows;

  /** Queues whose turn has begun and that have delivered nothing yet. */
  private final Set<Window<Q>> awaited = new LinkedHashSet<>();

  private final Set<Window<Q>> served = new LinkedHashSet<>();

  Turns(Windows<Q> windows) {
    this.windows = windows;
  }

  /** See {@link CreditAllocator#takesTurns}. */
  boolean areNeeded() {
    return windows.terms.refill() != Refill.ON_TAKE && windows.safeCredit() < windows.count();
  }

  /** Starts a queue's turn when the queue is granted credit after having none. */
  void started(Window<Q> window, long now) {
    if (areNeeded()) {
      window.turnStart = now;
      awaited.add(window);
    }
  }

  void ended(Window<Q> window) {
    awaited.remove(window);
    served.remove(window);
  }

  /**
   * Notes a message's arrival, which may end its queue's turn; returns whether the queues take
   * turns.
   */
  boolean received(Window<Q> window, int bytes, boolean redelivered) {
    awaited.remove(window);
    if (!areNeeded()) {
      return false;
    }
    // Any redelivery ends the turn, since large requeued messages may follow a small one.
    if (window.size > 0 && (redelivered || !windows.budget.canHold(windows.count(), bytes))) {
      served.add(window);
    }
    return true;
  }

  /**
   * Proposes to end the finished turns, and to begin as many turns as {@link Windows#safeCredit}
   * allows.
   */
  void propose(int held, long now, List<Grant<Q>> grants) {
    served.forEach(window -> grants.add(window.grant(0)));
    // An idle queue keeps its credit, but stops counting against safeCredit once its turn times
    // out.
    awaited.removeIf(window -> now - window.turnStart >= LENGTH.toNanos());
    int safe = windows.safeCredit() - windows.budget.messages() - awaited.size();
    int turns = Math.max(0, Math.min(safe, windows.unused(held)));
    windows.waiting.stream().limit(turns).forEach(window -> grants.add(window.grant(1)));
    if (windows.waiting.size() > turns) {
      windows.prolongRecovery();
    }
  }
}
