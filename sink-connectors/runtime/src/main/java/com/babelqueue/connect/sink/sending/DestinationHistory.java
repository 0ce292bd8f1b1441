package com.babelqueue.connect.sink.sending;

/**
 * What a destination has done lately, which is kept while nothing waits for it. Times are ticker
 * values. Owned by the task's thread.
 */
final class DestinationHistory {
  /** All of these are refused if the destination is full from the start. */
  private static final int FIRST_WINDOW = 32;

  final SendWindow window = new SendWindow(FIRST_WINDOW);

  private boolean took;
  private long tookAt;

  void took(long now) {
    took = true;
    tookAt = now;
  }

  boolean tookWithin(long nanos, long now) {
    return took && now - tookAt < nanos;
  }
}
