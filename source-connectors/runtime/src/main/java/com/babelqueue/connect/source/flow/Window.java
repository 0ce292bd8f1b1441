package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import org.jspecify.annotations.Nullable;

/** The prefetch window of one queue, and how the queue uses it. Owned by the engine's thread. */
final class Window<Q> {
  /**
   * A queue needs this many messages in one period (see {@link WindowSharing}) to count as busy.
   */
  private static final int MIN_BUSY_MESSAGES = 4;

  /**
   * The number of messages whose sizes {@link #ahead} averages. It is high enough to smooth out one
   * large message.
   */
  private static final int STEADY_MESSAGES = 512;

  final Q queue;
  final UsualSize usual = new UsualSize();

  private double steadyBytes;
  private int seen;

  /** The size of the window, as last granted. */
  int size;

  /**
   * The credit that the broker may still have. It stays above {@link #size} for a while after the
   * window has shrunk. Set by {@link Windows}, which keeps the sum.
   */
  int credit;

  /** How many messages arrived in this period. */
  int arrivals;

  /** How many messages arrived in the previous period; -1 if there was no such period. */
  int lastArrivals = -1;

  /** How many messages arrived in this period since the last grant. */
  int used;

  boolean resized;
  long turnStart;

  /**
   * Whether the queue's consumer is to be cancelled, and the next consumer must wait until the
   * cancelled one's messages are settled.
   */
  boolean toDrain;

  @Nullable Long drainedAt;

  Window(Q queue) {
    this.queue = queue;
  }

  void seen(int bytes) {
    usual.seen(bytes);
    seen = Math.min(seen + 1, STEADY_MESSAGES);
    steadyBytes += (bytes - steadyBytes) / seen;
  }

  /**
   * How many of this queue's messages fit into a read-ahead of this many bytes, up to {@code max}.
   */
  int ahead(long bytes, int max) {
    return (int) Math.min(max, bytes * UsualSize.USED_PART / Math.max(1, steadyBytes));
  }

  /**
   * Whether the queue has used its window twice in this period, which suggests that the window
   * limits its rate.
   */
  boolean isSaturated() {
    return used >= Math.max(MIN_BUSY_MESSAGES, 2 * size);
  }

  void saturate() {
    used = Math.max(MIN_BUSY_MESSAGES, 2 * size);
  }

  boolean drainedWithin(long nanos, long now) {
    return drainedAt != null && now - drainedAt < nanos;
  }

  boolean isIdle() {
    return arrivals == 0 && lastArrivals == 0 && !resized;
  }

  Grant<Q> grant(int window) {
    return new Grant<>(queue, window, isSaturated());
  }
}
