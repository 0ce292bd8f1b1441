package com.babelqueue.connect.source.flow;

import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import org.jspecify.annotations.Nullable;

/** The prefetch window of one queue, and how the queue uses it. Owned by the engine's thread. */
final class Window<Q> {
  /** Fewer messages in a period are no backlog, however small the window. */
  private static final int LEAST_BUSY = 4;

  /**
   * So many messages make the mean that the read-ahead goes by: one large one changes no window.
   */
  private static final int STEADY_MESSAGES = 512;

  final Q queue;
  final UsualSize usual = new UsualSize();

  private double steadyBytes;
  private int seen;

  /** As last granted. */
  int size;

  /**
   * What the broker may have; above {@link #size} for a while after that has shrunk. Set by {@link
   * Windows}, which keeps the sum.
   */
  int credit;

  /** In this period. */
  int arrivals;

  /** In the period before; -1 if there was none. */
  int lastArrivals = -1;

  /** In this period, since the last grant. */
  int used;

  boolean resized;
  long turnStart;

  /** Whether its consumer is to end, and the next one to wait for the old one's settlements. */
  boolean toDrain;

  @Nullable Long drainedAt;

  Window(Q queue) {
    this.queue = queue;
  }

  /** Learns the size of a message. */
  void seen(int bytes) {
    usual.seen(bytes);
    seen = Math.min(seen + 1, STEADY_MESSAGES);
    steadyBytes += (bytes - steadyBytes) / seen;
  }

  /** How many of its messages make a read-ahead of so many bytes, up to {@code most}. */
  int ahead(long bytes, int most) {
    return (int) Math.min(most, bytes * UsualSize.USED_PART / Math.max(1, steadyBytes));
  }

  /** Whether round trips are what limits its rate. */
  boolean isSaturated() {
    return used >= Math.max(LEAST_BUSY, 2 * size);
  }

  void saturate() {
    used = Math.max(LEAST_BUSY, 2 * size);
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
