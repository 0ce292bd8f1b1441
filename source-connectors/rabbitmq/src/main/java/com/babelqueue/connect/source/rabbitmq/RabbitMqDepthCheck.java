package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.source.DepthCheck;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts ready messages with a passive declaration of each queue. For one thread. */
final class RabbitMqDepthCheck implements DepthCheck {
  private static final int CLOSE_TIMEOUT_MS = 1_000;

  private final List<String> queues;
  private final RabbitMqConnections connections;
  private final Connection connection;

  /** Null until the first run. */
  private @Nullable Channel channel;

  RabbitMqDepthCheck(RabbitMqSourceConfig config) throws BrokerException {
    queues = config.queues();
    connections = new RabbitMqConnections(config.broker(), config.connectorName() + "-depth");
    connection = connections.open();
  }

  @Override
  public Map<String, Long> run() throws BrokerException {
    Map<String, Long> depths = new HashMap<>();
    for (String queue : queues) {
      try {
        if (channel == null) {
          channel = connection.createChannel();
        }
        QueueCounts.of(channel, queue, System::nanoTime)
            .ifPresent(counts -> depths.put(queue, (long) counts.messages()));
      } catch (IOException | ShutdownSignalException e) {
        throw connections.failures().queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
      }
    }
    return depths;
  }

  @Override
  public void close() {
    connection.abort(CLOSE_TIMEOUT_MS);
  }
}
