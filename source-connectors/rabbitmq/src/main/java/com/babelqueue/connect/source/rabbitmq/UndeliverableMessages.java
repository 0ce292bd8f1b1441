package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fails a task before its reconnects make RabbitMQ drop a message that it cannot deliver. An AMQP
 * 1.0 message with a {@code uuid} or {@code char} property crashes the channel to which it is
 * delivered, and each crash uses up one of its deliveries.
 *
 * <p>A crash closes the connection with {@code INTERNAL_ERROR} and no further text. So does
 * {@linkplain DownQueues a queue that is down} on older brokers, which stays an outage. Owned by
 * the engine's thread.
 */
final class UndeliverableMessages {
  /** The crashes that fail the task, unless a queue's delivery limit is lower. */
  private static final int MAX_CRASHES = 5;

  /** The time between two connects beyond which the earlier crashes had another cause. */
  private static final Duration SERIES_GAP = Duration.ofMinutes(5);

  private static final int REMEMBERED = 10_000;

  /** The tasks that have failed in this way, since their restarts use up deliveries too. */
  private static final Map<String, Stop> STOPS =
      Collections.synchronizedMap(BoundedMap.byUse(REMEMBERED));

  private record Stop(int settingsHash, int crashes) {}

  private final String task;
  private final int settingsHash;
  private final LongSupplier ticker;

  private int crashes;
  private long connectedAt;

  /** Whether this series of crashes comes from a queue that drops nothing. */
  private boolean harmless;

  UndeliverableMessages(RabbitMqSourceConfig config, LongSupplier ticker) {
    this.task = TaskSettings.name(config);
    this.settingsHash = config.originalsStrings().hashCode();
    this.ticker = ticker;
    this.connectedAt = ticker.getAsLong();
  }

  /**
   * Checks that the task may consume on a new connection.
   *
   * @param ended why the previous connection has closed; null if there was none
   * @param limits the delivery limit of each queue that drops messages at that limit
   * @param queueIsDown whether an outage explains a crash. The crash still counts, since it may
   *     have used up a delivery
   * @param anotherQueueCrashes tries the task's other queues, on which that drops no message
   * @throws org.apache.kafka.connect.errors.ConnectException if it may not
   */
  void check(
      @Nullable ShutdownSignalException ended,
      Map<String, Integer> limits,
      boolean queueIsDown,
      BooleanSupplier anotherQueueCrashes) {
    long now = ticker.getAsLong();
    if (now - connectedAt >= SERIES_GAP.toNanos()) {
      crashes = 0;
      harmless = false;
    }
    connectedAt = now;
    if (limits.isEmpty() || harmless) {
      return;
    }
    int limit = Collections.min(limits.values());
    if (ended == null) {
      resume(limit, limits.keySet());
    } else if (isCrash(ended) && ++crashes >= allowedCrashes(limit) && !queueIsDown) {
      harmless = anotherQueueCrashes.getAsBoolean();
      if (!harmless) {
        STOPS.put(task, new Stop(settingsHash, crashes));
        throw failure(limits.keySet(), mayRetry(crashes, limit));
      }
    }
  }

  /** One crash may have any cause. */
  private static int allowedCrashes(int limit) {
    return Math.max(2, Math.min(MAX_CRASHES, limit - 1));
  }

  /**
   * Whether a restart may try again, since the message may have been removed. That ends at half of
   * the limit, which leaves the rest to workers that do not remember the failure.
   */
  private static boolean mayRetry(int crashes, int limit) {
    return crashes < limit && (crashes <= allowedCrashes(limit) || crashes < limit / 2);
  }

  private void resume(int limit, Set<String> queues) {
    Stop stop = STOPS.get(task);
    if (stop == null) {
      return;
    }
    if (stop.settingsHash() == settingsHash && !mayRetry(stop.crashes(), limit)) {
      throw failure(queues, false);
    }
    STOPS.remove(task);
    crashes = stop.crashes();
  }

  static boolean isCrash(@Nullable ShutdownSignalException ended) {
    return ended != null
        && ended.getReason() instanceof AMQP.Connection.Close close
        && close.getReplyText().equals("INTERNAL_ERROR");
  }

  private RuntimeException failure(Set<String> queues, boolean mayRetry) {
    return ConnectErrors.fatal(
        ("Task %s stops, since RabbitMQ keeps closing its connection with INTERNAL_ERROR, and would"
                + " drop messages of %s at the delivery limit. The usual cause is a message that was"
                + " published over AMQP 1.0 with a uuid or char property, which RabbitMQ cannot"
                + " deliver over AMQP 0-9-1. A quorum queue whose members keep going down has the same"
                + " effect; RabbitMQ's log has the cause. If the queue has a dead-letter exchange, or once it has"
                + " one, set %s=true. Or remove the message with an AMQP 1.0 client, and %s")
            .formatted(
                task,
                queues.size() == 1 ? "queue " + queues.iterator().next() : "its quorum queues",
                RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY,
                mayRetry
                    ? "restart the task"
                    : "change any setting, such as reconnect.backoff.max.ms. A plain restart no longer tries, since that would use up the message's deliveries"));
  }
}
