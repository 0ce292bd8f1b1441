package com.babelqueue.connect.sink.sending;

import java.time.Duration;

/**
 * The number of messages that may be in flight, adapted like TCP's congestion window. It doubles
 * with each round trip until a failure. Then it restarts at one, doubles up to half the number in
 * flight at the failure, and grows slowly beyond, so it stays narrow while failures recur. Owned by
 * the task thread.
 */
final class SendWindow {
  /** A size above any number of messages in flight. */
  static final int WIDE = 1 << 20;

  /**
   * The size below which the window counts as narrow. Once doubling has ended, a narrow window
   * grows by half a message per round trip, and a wider one by one message per hundred
   * confirmations. So a queue that keeps filling up causes about 1% of messages to be resent.
   */
  private static final int NARROW = 50;

  /** The idle time in ns after which past failures are forgotten. */
  private static final long IDLE = Duration.ofSeconds(5).toNanos();

  private final int initialSize;
  private double size;

  /** The size at which doubling ends, like TCP's slow-start threshold. */
  private double threshold = WIDE;

  SendWindow(int size) {
    this.initialSize = size;
    this.size = size;
  }

  /** Forgets past failures if a message arrives after a long enough idle time. */
  void resumeAfter(long idleNanos) {
    if (idleNanos >= IDLE) {
      size = Math.max(size, initialSize);
      threshold = WIDE;
    }
  }

  boolean isOpen(int inFlight) {
    return inFlight < (int) size;
  }

  /** Whether a failure still keeps the window narrow. */
  boolean isNarrowed() {
    return threshold < WIDE && size < NARROW;
  }

  void succeeded() {
    if (size < WIDE) {
      size += size < threshold ? 1 : 1 / (2 * Math.min(size, NARROW) - 1);
    }
  }

  /** Restarts the window at one after a failure with this many messages in flight. */
  void failed(int inFlight) {
    threshold = Math.max(1, inFlight / 2.0);
    size = 1;
  }

  /** Removes the limit. Called when the refusal timeout has expired. */
  void widen() {
    size = WIDE;
  }
}
