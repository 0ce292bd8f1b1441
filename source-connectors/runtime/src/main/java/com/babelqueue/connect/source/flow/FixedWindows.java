package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shares the capacity on brokers where a window is fixed while its consumer lives ({@link
 * Refill#ON_SETTLEMENT}). A change needs a new consumer, and the old one's unsettled messages still
 * use capacity. So changes are few and large, and a queue may be <b>drained</b>: its next consumer
 * waits until those messages are settled.
 */
final class FixedWindows<Q> extends WindowSharing<Q> {
  /** The most queues that count as busy, since each change of a window costs round trips. */
  private static final int MAX_BUSY_QUEUES = 64;

  /**
   * The longest that the next consumer waits for the previous consumer's messages to be settled.
   */
  private static final long DRAIN = Duration.ofSeconds(2).toNanos();

  FixedWindows(Windows<Q> windows) {
    super(windows);
  }

  /**
   * Returns a busy queue's share of the capacity. Window changes are costly, so the share leaves
   * capacity for queues that are about to become busy.
   */
  @Override
  int share(int held) {
    long alike = Math.min(activeQueues, 3 * arrivals / 2 / Math.max(1, maxArrivals));
    return evenShare(windows.total(), Math.max(busy.size(), alike));
  }

  @Override
  boolean isWorthAChange(Window<Q> window) {
    return (activeQueues <= MAX_BUSY_QUEUES && busy.size() < MAX_BUSY_QUEUES)
        || (long) window.arrivals * MAX_BUSY_QUEUES >= arrivals;
  }

  @Override
  int startable(int held) {
    int waiting = windows.waiting.size();
    return held > 0 ? Math.min(waiting, windows.unused(held)) : waiting;
  }

  @Override
  boolean awaitsSettlements(Window<Q> window, int held, long now) {
    return held != 0 && window.drainedWithin(DRAIN, now);
  }

  /**
   * Whether the window skips its last growth steps. The replaced consumer's window is then still
   * small, so the next consumer need not wait for the replaced one's messages to be settled.
   */
  @Override
  boolean skipsToMax(long next, int max) {
    return 2 * GROWTH * next > max;
  }

  @Override
  int resize(Window<Q> window, int wanted, int free, long now, List<Grant<Q>> grants) {
    // The old consumer's unsettled messages still use capacity, so the new consumer can have only
    // the free capacity.
    int withoutDrain = Math.min(wanted, free);
    int gainByDrain = reachable(window, wanted, free) - window.size;
    window.toDrain = false;
    if (window.size > 4L * largest(window)) {
      // The queue's messages have become larger, or the read-ahead smaller.
      grants.add(window.grant(0));
    } else if (withoutDrain > window.size + window.size / 2) {
      grants.add(window.grant(withoutDrain));
      return withoutDrain;
    } else if (gainByDrain > windows.total() / (windows.count() == 1 ? HEADROOM : TOLERANCE)
        && !window.drainedWithin(5 * DRAIN, now)) {
      grants.add(drain(window));
    }
    return 0;
  }

  @Override
  @Nullable Grant<Q> shrink(Window<Q> window, int enough) {
    return window.size > enough + enough / 2 + 1 ? drain(window) : null;
  }

  private Grant<Q> drain(Window<Q> window) {
    window.toDrain = true;
    return window.grant(0);
  }

  @Override
  void ended(Window<Q> window) {
    if (window.toDrain) {
      window.drainedAt = lastArrival;
      window.toDrain = false;
    }
  }
}
