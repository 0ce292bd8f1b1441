package com.babelqueue.connect.envelope;

import java.time.Instant;

/**
 * Chooses the timestamps of one task's records from their messages' times. A time that is not
 * {@link RecentTime recent} is replaced by the current time. No later record is stamped earlier
 * than that replacement, since timestamps would otherwise jump back by an hour near the end of a
 * backlog. Used by one thread.
 */
public final class RecordStamps {
  /** The header that keeps a time which did not become the record's timestamp. */
  public static final String HEADER = "mq_timestamp";

  private final long maxAheadMillis;
  private long lastReplacement;

  /**
   * @param maxAheadMillis how far in the future the topic accepts a timestamp
   */
  public RecordStamps(long maxAheadMillis) {
    this.maxAheadMillis = maxAheadMillis;
  }

  /** Returns the timestamp for a message's time. All are in epoch milliseconds. */
  public long next(long millis, long now) {
    if (!RecentTime.isRecent(millis, now) || millis - now > maxAheadMillis) {
      lastReplacement = now;
      return now;
    }
    // The clock may have been set back since the replacement.
    return Math.max(millis, Math.min(lastReplacement, now));
  }

  /** Returns a time as the value of {@link #HEADER}. */
  public static String text(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
