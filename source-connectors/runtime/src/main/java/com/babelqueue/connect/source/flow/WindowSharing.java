package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sizes the prefetch windows in normal operation: all queues have credit at once, and the busy ones
 * share the capacity.
 *
 * <ul>
 *   <li>Every queue has a window of one at least, so none starves. When there are many queues, that
 *       first message does not count against the capacity, so idle queues take no credit from busy
 *       queues.
 *   <li>A queue that uses its window twice within a period (one second) is <b>busy</b>. Its window
 *       grows sixteenfold at a time, up to an even share among the busy queues.
 *   <li>Other queues give up unused credit only when a busy queue lacks credit.
 * </ul>
 *
 * <p>How a window gets its new size depends on the broker: {@link AdjustableWindows} or {@link
 * FixedWindows}. Owned by the engine's thread.
 */
abstract sealed class WindowSharing<Q> permits AdjustableWindows, FixedWindows {
  static final int GROWTH = 16;

  /** A sixteenth of the capacity stays free for the next queue that becomes busy. */
  static final int HEADROOM = 16;

  /** A window within 1/64 of its wanted size counts as large enough. */
  static final int TOLERANCE = 64;

  /** The initial credit of all queues together. It is small, since any queue may be idle. */
  private static final int FIRST_CREDIT = 32;

  private static final long PERIOD = Duration.ofSeconds(1).toNanos();
  private static final long TICK = Duration.ofMillis(50).toNanos();

  final Windows<Q> windows;
  final Set<Window<Q>> busy = new LinkedHashSet<>();

  long lastArrival;

  /**
   * The number of messages received in this period. {@code activeQueues} counts the queues that
   * delivered them, and {@code maxArrivals} counts the busiest queue's messages.
   */
  long arrivals;

  int activeQueues;
  int maxArrivals;

  /**
   * This clock advances only when a message arrives, and by at most one {@link #TICK} each time. So
   * no queue seems idle because Kafka is slow or the connector is paused.
   */
  private long clock;

  private long periodStart;
  private long lastReclaim = -TICK;

  WindowSharing(Windows<Q> windows) {
    this.windows = windows;
  }

  /** Returns the window size, in messages, to which each busy queue is entitled. */
  abstract int share(int held);

  /** Whether a queue that uses up its window should count as busy. */
  abstract boolean isWorthAChange(Window<Q> window);

  /** How many of the queues without a window may get one now. */
  abstract int startable(int held);

  /**
   * Whether a queue's next consumer waits for the previous one's messages to be settled, instead of
   * starting with a smaller window.
   */
  abstract boolean awaitsSettlements(Window<Q> window, int held, long now);

  /** Whether a window that would grow to {@code next} gets its full size, {@code max}, at once. */
  abstract boolean skipsToMax(long next, int max);

  /**
   * Proposes a busy queue's next window, if a change is due.
   *
   * @return how much of the free credit the change uses
   */
  abstract int resize(Window<Q> window, int wanted, int free, long now, List<Grant<Q>> grants);

  /**
   * Returns the change that shrinks a window to {@code enough}, or null if the change is not worth
   * making.
   */
  abstract @Nullable Grant<Q> shrink(Window<Q> window, int enough);

  abstract void ended(Window<Q> window);

  final void remove(Window<Q> window) {
    busy.remove(window);
  }

  /** Advances the clock for a message of any queue. */
  final void tick(long now) {
    clock += Math.max(0, Math.min(TICK, now - lastArrival));
    lastArrival = now;
    if (clock - periodStart >= PERIOD) {
      endPeriod();
    }
  }

  /** Counts a received message for its queue, even while the {@link Turns} policy applies. */
  final void count(Window<Q> window, int bytes) {
    arrivals++;
    activeQueues += window.arrivals++ == 0 ? 1 : 0;
    maxArrivals = Math.max(maxArrivals, window.arrivals);
    window.used++;
    window.seen(bytes);
  }

  final void checkBusy(Window<Q> window) {
    if (window.isSaturated() && isWorthAChange(window)) {
      busy.add(window);
    }
  }

  /** Adds the changes that are due; see {@link CreditAllocator#due}. */
  final void propose(int held, long now, List<Grant<Q>> grants) {
    if (!windows.waiting.isEmpty()) {
      start(held, now, grants);
    } else if (resizeBusy(held, now, grants)) {
      reclaim(held, grants);
    }
  }

  /** Proposes a prefetch window for each queue that has none. */
  private void start(int held, long now, List<Grant<Q>> grants) {
    int free = windows.free(held);
    int share = share(held);
    int count = startable(held);
    for (Window<Q> window : windows.waiting) {
      if (count-- <= 0) {
        break;
      }
      int wanted = Math.min(largest(window), isBusy(window) ? share : quietWindow(window));
      int size = Math.max(1, Math.min(wanted, free - count));
      if (size >= wanted || !awaitsSettlements(window, held, now)) {
        grants.add(window.grant(size));
        free -= size;
      } else {
        free--;
      }
    }
  }

  /** Adjusts the windows of busy queues; returns whether a busy queue lacks credit. */
  private boolean resizeBusy(int held, long now, List<Grant<Q>> grants) {
    int free = windows.free(held);
    int share = share(held);
    boolean alone = windows.count() == 1;
    boolean lacking = false;
    for (Window<Q> window : alone ? windows.all() : busy) {
      boolean grows = alone || window.isSaturated();
      int wanted = grows ? grown(window, Math.min(largest(window), share)) : window.size;
      lacking |= grows && !alone && wanted - reachable(window, wanted, free) > wanted / TOLERANCE;
      free -= resize(window, wanted, free, now, grants);
    }
    return lacking;
  }

  /** Returns the wanted window size, limited to the queue's own credit plus the free credit. */
  static int reachable(Window<?> window, int wanted, int free) {
    return Math.min(wanted, free + window.credit);
  }

  private int grown(Window<Q> window, int max) {
    long next = (long) GROWTH * window.size;
    return windows.count() == 1 || skipsToMax(next, max) ? max : (int) Math.min(max, next);
  }

  /** Shrinks windows that exceed their share or their recent demand, and ends one idle consumer. */
  private void reclaim(int held, List<Grant<Q>> grants) {
    int share = share(held);
    boolean all = clock - lastReclaim >= TICK;
    for (Window<Q> window : all ? windows.all() : busy) {
      int enough = isBusy(window) ? share : Math.min(share, quietWindow(window));
      Grant<Q> smaller = window.isIdle() ? null : shrink(window, enough);
      if (smaller != null) {
        grants.removeIf(grant -> grant.queue().equals(window.queue));
        grants.add(smaller);
      }
    }
    if (!all) {
      return;
    }
    lastReclaim = clock;
    windows.all().stream()
        .filter(window -> window.isIdle() && window.credit > 1)
        .filter(window -> !windows.pinned.contains(window.queue))
        .max(Comparator.comparingInt(window -> window.credit))
        .ifPresent(window -> grants.add(window.grant(0)));
  }

  private void endPeriod() {
    busy.removeIf(window -> !window.resized && window.arrivals < Math.max(1, window.size));
    for (Window<Q> window : windows.all()) {
      window.lastArrivals = window.arrivals;
      window.arrivals = 0;
      window.used = 0;
      window.resized = false;
    }
    periodStart = clock;
    arrivals = 0;
    activeQueues = 0;
    maxArrivals = 0;
  }

  /**
   * Divides the total credit evenly among this many queues, after setting aside the {@link
   * #HEADROOM} fraction if the task has further queues, or may get some.
   */
  final int evenShare(int total, long queues) {
    int sharing = (int) Math.max(1, queues);
    boolean further = Math.max(windows.count(), windows.expected) > sharing;
    return Math.max(1, (total - (further ? total / HEADROOM : 0)) / sharing);
  }

  /**
   * Returns the largest window that a queue can use, given the broker's terms and the size of its
   * messages.
   */
  final int largest(Window<Q> window) {
    CreditTerms terms = windows.terms;
    int part = Math.min(windows.total(), windows.capacity() / terms.parts());
    long ahead = windows.readAhead / Math.max(terms.parts(), busy.size());
    int max = window.ahead(ahead, Math.min(terms.largestWindow(), part));
    long bytes = windows.budget.maxInFlightBytes() / Math.max(1, busy.size());
    return Math.max(1, window.usual.bytes() == 0 ? max : window.usual.fitting(bytes, max));
  }

  /** The window that is enough for a queue that is not busy. */
  private int quietWindow(Window<Q> window) {
    int even = (windows.total() + windows.count() - 1) / windows.count();
    int use = window.lastArrivals < 0 ? FIRST_CREDIT / windows.count() : window.lastArrivals;
    return Math.max(1, Math.min(even, Math.max(use, window.arrivals)));
  }

  private boolean isBusy(Window<Q> window) {
    return windows.count() == 1 || busy.contains(window);
  }
}
