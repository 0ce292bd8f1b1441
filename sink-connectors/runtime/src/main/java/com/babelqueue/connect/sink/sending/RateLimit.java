package com.babelqueue.connect.sink.sending;

/** A token bucket that holds one second's messages. Owned by the task's thread. */
final class RateLimit {
  private final int perSecond;
  private double tokens;

  /** The monotonic time of the last refill, in ns. */
  private long filledAt;

  /** Creates an empty bucket. A rate of zero means no limit. */
  RateLimit(int perSecond, long now) {
    this.perSecond = perSecond;
    this.filledAt = now;
  }

  int available(long now) {
    tokens = Math.min(perSecond, tokens + (now - filledAt) / 1e9 * perSecond);
    filledAt = now;
    return perSecond == 0 ? Integer.MAX_VALUE : (int) tokens;
  }

  void sent(int messages) {
    tokens -= messages;
  }
}
