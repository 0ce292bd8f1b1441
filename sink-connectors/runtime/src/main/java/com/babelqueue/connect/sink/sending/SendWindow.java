package com.babelqueue.connect.sink.sending;

/**
 * Says how many messages may be in flight at once. It doubles with each round trip until something
 * fails. Then it begins at one, doubles up to half of what failed, and grows slowly beyond, so it
 * stays narrow while failures recur. TCP finds out in the same way what a network takes. Owned by
 * the task's thread.
 */
final class SendWindow {
  /** More than may ever be in flight. */
  static final int WIDE = 1 << 20;

  /**
   * Slow growth is half a message a round trip, and from this size on one for each hundred
   * confirmed. A queue that fills up refuses about one window, so a large one has a hundredth of
   * its messages sent twice.
   */
  private static final int NARROW = 50;

  private double size;

  /** Where quick growth ends. */
  private double known = WIDE;

  SendWindow(int size) {
    this.size = size;
  }

  boolean isOpen(int inFlight) {
    return inFlight < (int) size;
  }

  /** Whether a failure still keeps it narrow. */
  boolean isNarrowed() {
    return known < WIDE && size < NARROW;
  }

  void succeeded() {
    if (size < WIDE) {
      size += size < known ? 1 : 1 / (2 * Math.min(size, NARROW) - 1);
    }
  }

  /**
   * @param inFlight how many messages were when it failed
   */
  void failed(int inFlight) {
    known = Math.max(1, inFlight / 2.0);
    size = 1;
  }

  /** Any number again, since it is no use to be careful any more. */
  void widen() {
    size = WIDE;
  }
}
