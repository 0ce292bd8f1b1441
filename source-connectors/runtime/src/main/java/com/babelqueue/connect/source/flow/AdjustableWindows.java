package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shares the in-flight capacity on brokers where a running consumer's prefetch window can change at
 * no cost.
 */
final class AdjustableWindows<Q> extends WindowSharing<Q> {

  AdjustableWindows(Windows<Q> windows) {
    super(windows);
  }

  @Override
  int share(int held) {
    return evenShare(windows.total() - held, busy.size());
  }

  @Override
  boolean isWorthAChange(Window<Q> window) {
    return true;
  }

  @Override
  int startable(int held) {
    return windows.waiting.size();
  }

  @Override
  boolean awaitsSettlements(Window<Q> window, int held, long now) {
    return false;
  }

  @Override
  boolean skipsToMax(long next, int max) {
    return false;
  }

  @Override
  int resize(Window<Q> window, int wanted, int free, long now, List<Grant<Q>> grants) {
    int largest = largest(window);
    int reachable = reachable(window, wanted, free);
    if (window.size > largest) {
      // The queue's messages have become larger, or the read-ahead smaller.
      grants.add(window.grant(largest));
    } else if (reachable > window.size) {
      grants.add(window.grant(reachable));
      return Math.max(0, reachable - window.credit);
    }
    return 0;
  }

  @Override
  @Nullable Grant<Q> shrink(Window<Q> window, int enough) {
    return window.size > enough ? window.grant(enough) : null;
  }

  @Override
  void ended(Window<Q> window) {
    // Nothing to do: the queue's next consumer need not wait for settlements.
  }
}
