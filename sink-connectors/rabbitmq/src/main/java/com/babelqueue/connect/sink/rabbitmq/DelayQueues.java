package com.babelqueue.connect.sink.rabbitmq;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Tracks and limits the delay queues that a task has declared. Records choose their delays, so
 * without a limit producers could fill the broker with queues. A delay queue that is not redeclared
 * deletes itself, except with {@code rabbitmq.delay=quorum}.
 *
 * <p>A publish does not restart a queue's {@code x-expires} timer. So {@link Topology} redeclares
 * each queue that it publishes to, long before the queue would expire with its messages. Owned by
 * the task thread.
 */
final class DelayQueues {
  /** The time that is added to a queue's delay to give its {@code x-expires}. */
  private static final long EXPIRY_MARGIN_MS = Duration.ofHours(2).toMillis();

  /** The time after which a queue is redeclared before the next message. */
  private static final long RENEW_AFTER_MS = Duration.ofHours(1).toMillis();

  private final int limit;
  private final boolean expire;
  private final LongSupplier millis;
  private final Map<String, Declared> declared = new HashMap<>();

  /**
   * Whether the broker refuses to create classic queues. Remembered because that refusal closes the
   * connection.
   */
  boolean isClassicDisabled;

  /**
   * @param limit the maximum number of delay queues at a time
   * @param expire whether unused queues delete themselves
   * @param millis a monotonic clock in ms
   */
  DelayQueues(int limit, boolean expire, LongSupplier millis) {
    this.limit = limit;
    this.expire = expire;
    this.millis = millis;
  }

  /** Returns the delay queue's {@code x-expires} in ms. */
  static long expiresAfter(long delayMs) {
    return delayMs + EXPIRY_MARGIN_MS;
  }

  /** Whether a queue was declared so recently that it cannot expire before a new message is due. */
  boolean isReady(String name) {
    Declared last = declared.get(name);
    return last != null && !last.stale && millis.getAsLong() - last.at < RENEW_AFTER_MS;
  }

  /**
   * Whether the queue was found to be classic on this connection. The hourly redeclaration then
   * skips the type check, which the broker would log as an error.
   */
  boolean isKnownAsClassic(String name) {
    Declared last = declared.get(name);
    return last != null && !last.stale && last.target.isClassic();
  }

  /** Whether this queue is already known, or fits within the limit. */
  boolean hasCapacityFor(String name) {
    long now = millis.getAsLong();
    declared.values().removeIf(queue -> expire && now - queue.at > expiresAfter(queue.delayMs));
    return declared.containsKey(name) || declared.size() < limit;
  }

  /**
   * Returns the queue to publish to: the named delay queue, or the classic queue that replaces it.
   */
  Target target(String name) {
    Declared last = declared.get(name);
    return last == null ? new Target(name, false) : last.target;
  }

  void add(String name, Target target, long delayMs) {
    declared.put(name, new Declared(target, millis.getAsLong(), delayMs, false));
  }

  /** Marks all queues for redeclaration, since they may have been deleted during the outage. */
  void reconnected() {
    declared.replaceAll((name, queue) -> new Declared(queue.target, queue.at, queue.delayMs, true));
  }

  /**
   * The queue that a delay's messages are published to.
   *
   * @param isClassic whether it is known to be classic, so that redeclaring restarts its expiry
   *     timer
   */
  record Target(String queue, boolean isClassic) {}

  private record Declared(Target target, long at, long delayMs, boolean stale) {}
}
