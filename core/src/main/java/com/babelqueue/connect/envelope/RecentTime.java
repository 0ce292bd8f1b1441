package com.babelqueue.connect.envelope;

/**
 * Decides whether a message's own time is safe as its record's timestamp. Kafka counts retention
 * from the timestamp, so it deletes a record with an old one early, and it refuses one that is far
 * in the future. Stateless.
 */
public final class RecentTime {
  /**
   * How far in the future a timestamp may be: Kafka 4's default limit of one hour, minus a minute
   * for clock skew.
   */
  public static final long MAX_AHEAD_MILLIS = 3_540_000;

  private static final long MAX_AGE_MILLIS = 3_600_000;

  private RecentTime() {}

  /** Whether a time is within an hour of now. Both are in epoch milliseconds. */
  public static boolean isRecent(long millis, long now) {
    return millis >= Math.max(0, now - MAX_AGE_MILLIS) && millis <= now + MAX_AHEAD_MILLIS;
  }
}
