package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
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

  /** The tasks that have failed in this way, so that their restarts use up no delivery either. */
  private static final Map<String, Stop> STOPS = BoundedMap.byUse(REMEMBERED);

  /** A task's failure, with the number of messages that its queues had then. */
  private record Stop(int settingsHash, long messages) {}

  /** Counts the ready messages of queues; {@link Long#MAX_VALUE} if it cannot. */
  interface Counter {
    long messages(List<String> queues) throws BrokerException;
  }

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
   * @throws org.apache.kafka.connect.errors.ConnectException if it may not
   */
  void check(@Nullable ShutdownSignalException ended, Map<String, Integer> limits, Counter counter)
      throws BrokerException {
    long now = ticker.getAsLong();
    crashes = (now - connectedAt < SERIES_GAP.toNanos() ? crashes : 0) + (isCrash(ended) ? 1 : 0);
    connectedAt = now;
    if (limits.isEmpty()) {
      return;
    }
    List<String> queues = limits.keySet().stream().sorted().toList();
    // One crash may have any cause.
    int allowed = Math.max(2, limits.values().stream().reduce(MAX_CRASHES, Math::min));
    if (isCrash(ended) && crashes >= allowed) {
      remember(new Stop(settingsHash, counter.messages(queues)));
      throw failure(queues);
    }
    Stop stop = remembered();
    if (stop == null) {
      return;
    }
    if (stop.settingsHash() == settingsHash && counter.messages(queues) >= stop.messages()) {
      throw failure(queues);
    }
    // Somebody has changed the connector or removed messages, which earns one more attempt.
    remember(null);
    crashes = allowed - 1;
  }

  private static boolean isCrash(@Nullable ShutdownSignalException ended) {
    return ended != null
        && ended.getReason() instanceof AMQP.Connection.Close close
        && close.getReplyText().equals("INTERNAL_ERROR");
  }

  private @Nullable Stop remembered() {
    synchronized (STOPS) {
      return STOPS.get(task);
    }
  }

  private void remember(@Nullable Stop stop) {
    synchronized (STOPS) {
      STOPS.compute(task, (name, earlier) -> stop);
    }
  }

  private RuntimeException failure(List<String> queues) {
    return ConnectErrors.fatal(
        ("Task %s stops, since RabbitMQ keeps closing its connection with INTERNAL_ERROR, and would"
                + " drop messages of %s at the delivery limit. The usual cause is a message that was"
                + " published over AMQP 1.0 with a uuid or char property, which RabbitMQ cannot"
                + " deliver over AMQP 0-9-1. If the queue has a dead-letter exchange, or once it has"
                + " one, set %s=true. Or remove the message with an AMQP 1.0 client. A restart tries"
                + " again only if the queue has fewer messages, or a setting has changed")
            .formatted(
                task,
                queues.size() == 1 ? "queue " + queues.get(0) : "queues such as " + queues.get(0),
                RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY));
  }
}
