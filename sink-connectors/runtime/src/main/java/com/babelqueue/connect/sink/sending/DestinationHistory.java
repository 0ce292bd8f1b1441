package com.babelqueue.connect.sink.sending;

import java.time.Duration;

/**
 * What a destination has done lately, which is kept while nothing waits for it. Times are ticker
 * values. Owned by the task's thread.
 */
final class DestinationHistory {
  private static final long FIRST_CAUTION = Duration.ofSeconds(10).toNanos();
  private static final long LONGEST_CAUTION = Duration.ofMinutes(10).toNanos();

  private boolean took;
  private long tookAt;
  private long refusedAt;

  /** How long after a refusal messages are sent one at a time; 0 before the first. */
  private long caution;

  void took(long now) {
    took = true;
    tookAt = now;
  }

  boolean tookWithin(long nanos, long now) {
    return took && now - tookAt < nanos;
  }

  /** A refusal that comes soon after the caution has ended shows that it was too short. */
  void refused(long now) {
    if (caution == 0 || now - refusedAt > 2 * LONGEST_CAUTION) {
      caution = FIRST_CAUTION;
    } else if (!isNearlyFull(now)) {
      caution = Math.min(LONGEST_CAUTION, 4 * caution);
    }
    refusedAt = now;
  }

  /** Whether another refusal is likely, which any other message in flight could overtake. */
  boolean isNearlyFull(long now) {
    return caution > 0 && now - refusedAt < caution;
  }
}
