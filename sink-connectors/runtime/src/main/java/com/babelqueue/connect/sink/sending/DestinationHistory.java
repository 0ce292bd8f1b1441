package com.babelqueue.connect.sink.sending;

/**
 * A destination's recent activity, which is kept even while no message waits for it. Times are
 * monotonic, in ns. Owned by the task thread.
 */
final class DestinationHistory {
  final SendWindow window;

  /** When the destination last ran out of messages. */
  long idleSince;

  private boolean accepted;
  private long acceptedAt;

  DestinationHistory(int firstWindow) {
    this.window = new SendWindow(firstWindow);
  }

  void accepted(long now) {
    accepted = true;
    acceptedAt = now;
  }

  boolean acceptedWithin(long nanos, long now) {
    return accepted && now - acceptedAt < nanos;
  }
}
