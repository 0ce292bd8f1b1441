package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Fails a task before its reconnects make RabbitMQ drop a message that it cannot deliver. An AMQP
 * 1.0 message with a {@code uuid} or {@code char} property crashes the channel to which it is
 * delivered, and each crash uses up one of its deliveries.
 *
 * <p>A crash closes the connection with {@code INTERNAL_ERROR} and no further text. A quorum that
 * times out gives the same code with a description, and stays an outage. Owned by the engine's
 * thread.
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

  private record Stop(int settingsHash, int crashes, List<String> suspects) {}

  private final String task;
  private final int settingsHash;
  private final LongSupplier ticker;

  private int crashes;
  private long connectedAt;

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
   * @param delivers tries a queue's first message; null if the task has only such queues
   * @throws org.apache.kafka.connect.errors.ConnectException if it may not
   */
  void check(
      @Nullable ShutdownSignalException ended,
      Map<String, Integer> limits,
      @Nullable Predicate<String> delivers) {
    long now = ticker.getAsLong();
    crashes = now - connectedAt < SERIES_GAP.toNanos() ? crashes : 0;
    connectedAt = now;
    if (limits.isEmpty()) {
      return;
    }
    int limit = Collections.min(limits.values());
    if (ended == null) {
      resume(limit);
    } else if (isCrash(ended) && ++crashes >= Math.max(2, Math.min(MAX_CRASHES, limit - 1))) {
      stopUnlessCleared(limits.keySet().stream().sorted().toList(), delivers);
    }
  }

  /**
   * Lets a restarted task try again, since the message may have been removed. That ends at half of
   * the limit, which leaves the rest to workers that do not remember the failure.
   */
  private void resume(int limit) {
    Stop stop = STOPS.get(task);
    if (stop == null) {
      return;
    }
    if (stop.settingsHash() == settingsHash && stop.crashes() >= limit / 2) {
      throw failure(stop, ". Further restarts try again only after a setting has changed");
    }
    STOPS.remove(task);
    crashes = stop.crashes();
  }

  private void stopUnlessCleared(List<String> dropping, @Nullable Predicate<String> delivers) {
    List<String> suspects = dropping;
    if (delivers != null) {
      // The crashes may come from a queue that drops nothing, which is no reason to stop.
      suspects = dropping.stream().filter(delivers.negate()).limit(1).toList();
      crashes = suspects.isEmpty() ? 0 : crashes + 1;
    }
    if (!suspects.isEmpty()) {
      Stop stop = new Stop(settingsHash, crashes, suspects);
      STOPS.put(task, stop);
      throw failure(stop, "");
    }
  }

  private static boolean isCrash(ShutdownSignalException ended) {
    return ended.getReason() instanceof AMQP.Connection.Close close
        && close.getReplyText().equals("INTERNAL_ERROR");
  }

  private RuntimeException failure(Stop stop, String more) {
    List<String> queues = stop.suspects();
    return ConnectErrors.fatal(
        ("Task %s stops, since RabbitMQ keeps closing its connection with INTERNAL_ERROR, and would"
                + " drop messages of %s at the delivery limit. The usual cause is a message that was"
                + " published over AMQP 1.0 with a uuid or char property, which RabbitMQ cannot"
                + " deliver over AMQP 0-9-1. If the queue has a dead-letter exchange, or once it has"
                + " one, set %s=true. Or remove the message with an AMQP 1.0 client, and restart the"
                + " task%s")
            .formatted(
                task,
                queues.size() == 1 ? "queue " + queues.get(0) : "one of its quorum queues",
                RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY,
                more));
  }
}
