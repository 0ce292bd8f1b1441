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
 * Learns how long locks last from the time until which a message says that it is locked. Of an
 * entity the longest seen counts, since what is seen is shorter by the time the message took; of
 * several entities the shortest. Owned by the engine's thread.
 */
final class LockDurations {
  /** Service Bus's own default, halved: until the first message tells, nothing is locked anyway. */
  private static final Duration UNKNOWN = Duration.ofSeconds(30);

  /** A clock that is far off must not make renewals spin. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  /** Service Bus's longest lock. */
  private static final Duration LONGEST = Duration.ofMinutes(5);

  /** No clock is so far off: a message of a session says that it is locked until the year 9999. */
  private static final Duration ENDLESS = Duration.ofDays(365);

  private final Duration configured;
  private final Clock clock;
  private final Map<EntityPath, Duration> seen = new HashMap<>();

  /** The shortest of those; it is asked for with each message, and there may be a thousand. */
  private Duration learned = UNKNOWN;

  /**
   * @param configured zero to learn
   */
  LockDurations(Duration configured, Clock clock) {
    this.configured = configured;
    this.clock = clock;
  }

  /** A message came. */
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

  /** What is left of a lock, within what Service Bus grants, so that no arithmetic overflows. */
  static Duration left(Clock clock, OffsetDateTime lockedUntil) {
    Duration left = Duration.between(clock.instant(), lockedUntil.toInstant());
    if (left.compareTo(ENDLESS) > 0) {
      return UNKNOWN;
    }
    return left.isNegative() ? Duration.ZERO : left.compareTo(LONGEST) > 0 ? LONGEST : left;
  }

  Duration shortest() {
    if (!configured.isZero()) {
      return configured;
    }

    return learned.compareTo(SHORTEST) < 0 ? SHORTEST : learned;
  }
}
