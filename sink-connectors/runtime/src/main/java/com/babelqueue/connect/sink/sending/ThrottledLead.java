package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Duration;

/**
 * Limits how far a task sends beyond its oldest message in flight while the broker throttles it. A
 * throttled broker confirms groups out of order, and a stop waits only briefly. The next task then
 * repeats everything after the oldest unconfirmed message (SINK-5). Owned by the task thread.
 */
final class ThrottledLead {
  /**
   * The least lead of all tasks together, in messages. Service Bus' Standard tier takes that many
   * in half a second.
   */
  private static final int SHARED_LEAD = 500;

  private static final int MIN_LEAD = 50;

  /** How many times its lead a throttled task gets confirmed while a stop waits. */
  private static final int LEADS_PER_STOP = 4;

  /** How long the limit applies after the last throttled send, in ns. */
  private static final long DURATION = Duration.ofSeconds(10).toNanos();

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final long leastLead;
  private boolean active;
  private long throttledAt;

  private long secondStartNanos;
  private long confirmedThisSecond;
  private long confirmedLastSecond;

  ThrottledLead(SinkConfig config, long now) {
    this.secondStartNanos = now;
    long tasks = ConnectorSettings.of(config).number(Keys.TASKS_MAX, 1).orElse(1);
    this.leastLead = Math.max(MIN_LEAD, SHARED_LEAD / Math.max(1, tasks));
  }

  void throttled(long now) {
    active = true;
    throttledAt = now;
  }

  /** Returns how many messages may be sent, counted from the oldest one in flight. */
  long limit(long now) {
    active &= now - throttledAt < DURATION;
    return active ? lead(now) : Long.MAX_VALUE;
  }

  /** Whether a stop could not wait for this many messages if the broker began to throttle. */
  boolean isFarAhead(int inFlight, long now) {
    return inFlight > LEADS_PER_STOP * lead(now);
  }

  void confirmed(long now) {
    advance(now);
    confirmedThisSecond++;
  }

  /**
   * Returns what the broker confirms in half a second, so that a higher quota is not slowed down.
   */
  private long lead(long now) {
    advance(now);
    return Math.max(leastLead, Math.max(confirmedLastSecond, confirmedThisSecond) / 2);
  }

  private void advance(long now) {
    long seconds = (now - secondStartNanos) / SECOND;
    if (seconds > 0) {
      confirmedLastSecond = seconds == 1 ? confirmedThisSecond : 0;
      confirmedThisSecond = 0;
      secondStartNanos += seconds * SECOND;
    }
  }
}
