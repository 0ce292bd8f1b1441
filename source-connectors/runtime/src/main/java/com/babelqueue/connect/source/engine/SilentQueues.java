package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds queues that have messages but deliver none, even if other queues are busy (SOURCE-13).
 * Empty queues are ignored, since a reconnect would requeue the busy queues' prefetched messages.
 * Owned by the engine's thread.
 */
final class SilentQueues {
  private static final long INTERVAL = Duration.ofSeconds(5).toNanos();

  /**
   * Maps a queue's name in the settings to its name in deliveries. Queue depths use the first name.
   * The names differ on Pulsar.
   */
  private final Map<String, String> deliveryNames = new HashMap<>();

  private final Map<String, Silence> silences = new HashMap<>();

  /**
   * Each queue's lowest depth since it last delivered; up to that many messages may be deferred,
   * and so undeliverable.
   */
  private final Map<String, Long> lowest = new HashMap<>();

  private final SourceMetrics metrics;

  private long checkedAt;

  private static final class Silence {
    long nanos;
    long limit = ReceiveThrottle.SILENCE.toNanos();
  }

  SilentQueues(SourceConfig config, SourceMetrics metrics, long now) {
    this.metrics = metrics;
    this.checkedAt = now;
    List<String> named = config.queues();
    List<String> delivered = config.deliveryQueues();
    for (int i = 0; i < Math.min(named.size(), delivered.size()); i++) {
      deliveryNames.put(named.get(i), delivered.get(i));
    }
  }

  void connected() {
    silences.values().forEach(silence -> silence.nanos = 0);
  }

  /** Resets the idle timers of these deliveries' queues. */
  List<Delivery> received(List<Delivery> deliveries) {
    if (!silences.isEmpty()) {
      deliveries.forEach(delivery -> silences.remove(delivery.queue()));
    }
    if (!lowest.isEmpty()) {
      deliveries.forEach(delivery -> lowest.remove(delivery.queue()));
    }
    return deliveries;
  }

  /**
   * Returns the queues that have just reached their time limit without a delivery. The limit then
   * doubles, since another consumer may hold the messages. Idle time accumulates only while this
   * method is called regularly, so a pause is excluded.
   *
   * @param skipped queues that the receiver cannot read on this connection; they count as non-empty
   */
  List<String> overdue(long now, Supplier<Set<String>> skipped) {
    if (now - checkedAt < INTERVAL) {
      return List.of();
    }
    long passed = Math.min(now - checkedAt, 2 * INTERVAL);
    checkedAt = now;
    Set<String> waiting = new HashSet<>(skipped.get());
    metrics
        .getQueueDepth()
        .forEach((queue, depth) -> {
          String name = deliveryNames.getOrDefault(queue, queue);
          if (depth > (metrics.includesDeferred ? lowest.merge(name, depth, Math::min) : 0)) {
            waiting.add(name);
          } else if (!waiting.contains(name)) {
            silences.remove(name);
          }
        });
    List<String> overdue = new ArrayList<>();
    for (String queue : waiting) {
      Silence silence = silences.computeIfAbsent(queue, ignored -> new Silence());
      silence.nanos += passed;
      if (silence.nanos > silence.limit) {
        silence.nanos = 0;
        silence.limit *= 2;
        overdue.add(queue);
      }
    }
    return overdue;
  }
}
