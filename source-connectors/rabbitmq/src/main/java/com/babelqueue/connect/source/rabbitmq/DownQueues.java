package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.QueueCounts;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds a quorum queue that has no leader. Up to RabbitMQ 4.0, consuming from such a queue closes
 * the connection with the same error as an {@linkplain UndeliverableMessages undeliverable
 * message}. But that queue reports neither messages nor consumers, and refuses a consumer before
 * any delivery. For any thread.
 */
final class DownQueues {
  private static final EscapingLogger LOG = EscapingLogger.of(DownQueues.class);
  private static final int REMEMBERED = 10_000;

  /** The queues that were down when last tried. A task's engine and queue search share them. */
  private static final Set<Down> KNOWN =
      Collections.synchronizedSet(Collections.newSetFromMap(BoundedMap.byUse(REMEMBERED)));

  private record Down(String task, String queue) {}

  private DownQueues() {}

  /**
   * Tries the suspects, and the task's queues that were down before, on a connection of their own.
   * Without such queues it does not connect.
   *
   * @return the outage of the first queue that is down; empty if none is known to be down
   */
  static Optional<BrokerException> find(RabbitMqSourceConfig config, List<String> suspects) {
    String task = TaskSettings.name(config);
    Set<String> suspected = Set.copyOf(suspects);
    List<String> queues =
        config.queues().stream()
            .filter(queue -> suspected.contains(queue) || KNOWN.contains(new Down(task, queue)))
            .toList();
    if (queues.isEmpty()) {
      return Optional.empty();
    }
    AtomicReference<BrokerException> found = new AtomicReference<>();
    try {
      new RabbitMqConnections(config.broker(), task + "-probe")
          .look((connection, failures) -> {
            for (String queue : queues) {
              Optional<BrokerException> outage = outageOf(queue, connection, failures);
              if (outage.isPresent()) {
                KNOWN.add(new Down(task, queue));
                found.set(outage.get());
                return;
              }
              KNOWN.remove(new Down(task, queue));
            }
          });
    } catch (BrokerException e) {
      LOG.debug("Cannot find out whether a queue is down", e);
    }
    return Optional.ofNullable(found.get());
  }

  private static Optional<BrokerException> outageOf(
      String queue, Connection connection, RabbitMqFailures failures) throws BrokerException {
    boolean looksEmpty = false;
    try (Channel channel = failures.channelOf(connection)) {
      looksEmpty =
          QueueCounts.of(channel, queue, System::nanoTime)
              .map(counts -> counts.messages() == 0 && counts.consumers() == 0)
              .orElse(true);
      if (looksEmpty) {
        channel.basicQos(1);
        channel.basicConsume(queue, false, new DefaultConsumer(channel));
        // It accepted the consumer, so a later failure has another cause.
        looksEmpty = false;
      }
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      if (looksEmpty && failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e).isRetriable()) {
        return Optional.of(
            BrokerException.unavailable(
                "quorum queue "
                    + queue
                    + " accepts no consumer, as when most of its members are down; start their nodes",
                e));
      }
      LOG.debug("Cannot try queue {}", queue, e);
    }
    return Optional.empty();
  }
}
