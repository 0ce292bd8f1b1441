package com.babelqueue.connect.sink.rabbitmq;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Remembers which delay queues a task has declared. Records ask for delays, so without a bound
 * whoever writes them could fill the broker with queues: a delay queue that nobody declares again
 * deletes itself, except with {@code rabbitmq.delay=quorum}, and there are never more than the
 * settings allow.
 *
 * <p>RabbitMQ does not count a publish as a use. So {@link Topology} renews each queue while it is
 * in use, long before it would expire with its messages. Owned by the task's thread.
 */
final class DelayQueues {
  /** How long a queue outlives its last declaration, beside the delay it keeps. */
  private static final long KEPT_MS = Duration.ofHours(2).toMillis();

  /** After this time a queue is declared again before the next message. */
  private static final long DECLARED_FOR_MS = Duration.ofHours(1).toMillis();

  private final int most;
  private final boolean expire;
  private final LongSupplier millis;
  private final Map<String, Declared> declared = new HashMap<>();

  /** Whether the broker creates no classic queues. Finding that out costs the connection. */
  boolean isClassicDisabled;

  /**
   * @param most how many may exist at the same time
   * @param expire whether unused ones delete themselves
   * @param millis a clock that only grows, in ms
   */
  DelayQueues(int most, boolean expire, LongSupplier millis) {
    this.most = most;
    this.expire = expire;
    this.millis = millis;
  }

  /** The broker's {@code x-expires} for a queue that keeps this delay. */
  static long expiresAfter(long delayMs) {
    return delayMs + KEPT_MS;
  }

  /** Whether a queue is there for as long as a message needs it. */
  boolean isReady(String name) {
    Declared last = declared.get(name);
    return last != null && !last.stale && millis.getAsLong() - last.at < DECLARED_FOR_MS;
  }

  /**
   * Whether the queue was found to be classic on this connection. The broker logs that check as an
   * error, so the hourly declaration does not repeat it.
   */
  boolean isKnownAsClassic(String name) {
    Declared last = declared.get(name);
    return last != null && !last.stale && last.target.isClassic();
  }

  /** Whether this queue may exist beside those that do. */
  boolean hasRoomFor(String name) {
    long now = millis.getAsLong();
    declared.values().removeIf(queue -> expire && now - queue.at > expiresAfter(queue.delayMs));
    return declared.containsKey(name) || declared.size() < most;
  }

  /** The queue that takes this one's messages: itself, unless it has a substitute. */
  Target target(String name) {
    Declared last = declared.get(name);
    return last == null ? new Target(name, false) : last.target;
  }

  void add(String name, Target target, long delayMs) {
    declared.put(name, new Declared(target, millis.getAsLong(), delayMs, false));
  }

  /** Has every queue declared again, since somebody may have deleted it meanwhile. */
  void reconnected() {
    declared.replaceAll((name, queue) -> new Declared(queue.target, queue.at, queue.delayMs, true));
  }

  /**
   * The queue that a delay's messages are published to.
   *
   * @param isClassic whether it is known to be a classic queue, which a declaration renews
   */
  record Target(String queue, boolean isClassic) {}

  private record Declared(Target target, long at, long delayMs, boolean stale) {}
}
