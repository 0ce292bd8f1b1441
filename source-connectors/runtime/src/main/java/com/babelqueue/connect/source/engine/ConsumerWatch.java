package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.metrics.Intake;
import com.babelqueue.connect.broker.metrics.OtherConsumers;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.QueueReader;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the consumers that compete with a connector, from the counts that come with the queues'
 * depths. A broker's count includes the connector's tasks, so only the surplus over one consumer
 * for each task counts.
 *
 * <p>A task can have two consumers for a while: when it restarts or replaces its consumer, and for
 * as long as an ended consumer has unsettled messages. So a surplus must last, and counts only
 * while none of this goes on. Owned by the thread of {@link QueueDepths}.
 */
final class ConsumerWatch {
  /** The age from which an unsettled message may belong to a consumer that has long ended. */
  private static final Duration OLD_MESSAGE = Duration.ofSeconds(10);

  /** How long a broker may go on counting the consumers of a half-open connection. */
  private static final Duration HALF_OPEN = Duration.ofMinutes(2);

  private static final EscapingLogger LOG = EscapingLogger.of(ConsumerWatch.class);

  private final SourceMetrics metrics;
  private final Set<String> logged = new HashSet<>();
  private Map<String, Surplus> surpluses = Map.of();

  /** This task's place among each queue's readers, which is slow to find among many queues. */
  private final Map<String, QueueReader> readers = new HashMap<>();

  private long connectionsLost;

  /** The ticker value from which the broker has forgotten the task's lost connections. */
  private long trustedFrom;

  /**
   * A queue's consumers beyond the connector's.
   *
   * @param least the lowest number since the ticker value {@code since}
   * @param confirmed the number that has lasted long enough
   */
  private record Surplus(long since, int least, int confirmed) {
    Surplus next(long now, int count, boolean replaced) {
      if (replaced) {
        return new Surplus(now, count, Math.min(confirmed, count));
      }
      return now - since >= DepthCheck.CONSUMER_PERIOD.toNanos()
          ? new Surplus(now, count, Math.min(least, count))
          : new Surplus(since, Math.min(least, count), Math.min(confirmed, count));
    }
  }

  ConsumerWatch(SourceMetrics metrics) {
    this.metrics = metrics;
    this.trustedFrom = metrics.now();
  }

  /**
   * Updates the metrics, and logs the queues that have newly got other consumers.
   *
   * @param config the task's settings with its current queues; null if it has none
   * @param consumers see {@link DepthCheck#consumers}
   */
  void update(@Nullable SourceConfig config, Map<String, Integer> consumers) {
    long now = metrics.now();
    Set<String> replaced = metrics.replaced.get();
    if (!isSteady(now) || config == null || consumers.isEmpty()) {
      surpluses = Map.of();
      metrics.otherConsumers = OtherConsumers.NONE;
      return;
    }
    readers.keySet().retainAll(consumers.keySet());
    Map<String, Surplus> next = new HashMap<>();
    consumers.forEach((queue, all) -> {
      int count = all <= 1 ? 0 : beyondTasks(config, queue, all);
      if (count > 0) {
        Surplus before = surpluses.getOrDefault(queue, new Surplus(now, count, 0));
        next.put(queue, before.next(now, count, replaced.contains(queue)));
      }
    });
    surpluses = next;
    publish(TaskSettings.name(config));
  }

  private boolean isSteady(long now) {
    long lost = metrics.getConnectionsLost();
    if (lost != connectionsLost) {
      connectionsLost = lost;
      trustedFrom = now + HALF_OPEN.toNanos();
    }
    return now - trustedFrom >= 0
        && metrics.intake() != Intake.PAUSED
        && metrics.getOldestInFlightSeconds() < OLD_MESSAGE.toSeconds();
  }

  /** Returns zero unless the task is the queue's first reader, so that only one task reports. */
  private int beyondTasks(SourceConfig config, String queue, int all) {
    QueueReader reader = readers.computeIfAbsent(queue, config::readerOf);
    return reader.number() == 0 ? all - reader.count() : 0;
  }

  private void publish(String task) {
    logged.retainAll(surpluses.keySet());
    Map<String, Integer> confirmed = new HashMap<>();
    Map<String, Integer> unlogged = new HashMap<>();
    surpluses.forEach((queue, surplus) -> {
      if (surplus.confirmed() > 0) {
        confirmed.put(queue, surplus.confirmed());
        if (logged.add(queue)) {
          unlogged.put(queue, surplus.confirmed());
        }
      }
    });
    metrics.otherConsumers = new OtherConsumers(confirmed);
    if (!unlogged.isEmpty()) {
      OtherConsumers found = new OtherConsumers(unlogged);
      LOG.warn("Task {}: {}. {}", task, found.cause(), found.remedy());
    }
  }
}
