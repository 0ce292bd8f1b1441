package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.servicebus.EntityPath;
import java.time.Clock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Infers lock durations from the messages' locked-until times. Per entity, the longest remaining
 * time seen is used, since transit only shortens that time. Across entities, the shortest duration
 * applies. Owned by the engine's thread.
 */
final class LockDurations {
  /**
   * The duration assumed before the first message, or if a lock's end is unknown: half of Service
   * Bus's default.
   */
  private static final Duration UNKNOWN = Duration.ofSeconds(30);

  /** The lower limit, so that a skewed clock cannot make renewals spin. */
  private static final Duration MIN_LOCK = Duration.ofSeconds(1);

  /** Service Bus's longest lock. */
  private static final Duration MAX_LOCK = Duration.ofMinutes(5);

  /**
   * The remaining time above which a lock's end is unknown: session messages report the year 9999.
   */
  private static final Duration ENDLESS = Duration.ofDays(365);

  private final Duration configured;
  private final Clock clock;
  private final Map<EntityPath, Duration> seen = new HashMap<>();

  /**
   * The shortest lock duration of all entities, cached since it is read for each message and there
   * may be a thousand entities.
   */
  private Duration learned = UNKNOWN;

  /** Uses the configured duration, or infers it if that is zero. */
  LockDurations(Duration configured, Clock clock) {
    this.configured = configured;
    this.clock = clock;
  }

  void observe(EntityPath entity, @Nullable OffsetDateTime lockedUntil) {
    if (lockedUntil != null && configured.isZero()) {
      Duration lock = left(clock, lockedUntil);
      Duration before = seen.get(entity);
      if (before == null || lock.compareTo(before) > 0) {
        seen.put(entity, lock);
        learned = Collections.min(seen.values());
      }
    }
  }

  /**
   * Returns the time left of a lock, capped at Service Bus's maximum so that no arithmetic
   * overflows.
   */
  static Duration left(Clock clock, OffsetDateTime lockedUntil) {
    Duration left = Duration.between(clock.instant(), lockedUntil.toInstant());
    if (left.compareTo(ENDLESS) > 0) {
      return UNKNOWN;
    }
    return left.isNegative() ? Duration.ZERO : left.compareTo(MAX_LOCK) > 0 ? MAX_LOCK : left;
  }

  Duration shortest() {
    if (!configured.isZero()) {
      return configured;
    }

    return learned.compareTo(MIN_LOCK) < 0 ? MIN_LOCK : learned;
  }
}
