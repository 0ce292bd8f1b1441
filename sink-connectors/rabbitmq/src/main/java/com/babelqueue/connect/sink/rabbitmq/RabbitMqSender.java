package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.SinkConfig;
import com.rabbitmq.client.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes with confirms on one channel, so that the broker keeps each destination's order. AMQP
 * 0-9-1 has no batches: each message is one publish, and is confirmed asynchronously.
 *
 * <p>Owned by the task thread, which starts another thread for the final {@link #close}.
 */
final class RabbitMqSender implements Sender {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

  private final RabbitMqSinkConfig config;
  private final RabbitMqConnections connections;
  private final SizeLimit sizes;
  private final DelayQueues delayQueues;
  private final ForbiddenRoutes forbidden;

  /** The connection, or null while closed. */
  private @Nullable Connection connection;

  private @Nullable PublishSession session;
  private @Nullable WriteDeadline deadline;

  RabbitMqSender(RabbitMqSinkConfig config) {
    this.config = config;
    this.connections = new RabbitMqConnections(config.broker(), TaskSettings.name(config));
    this.sizes = new SizeLimit(config.maxMessageBytes());
    this.forbidden = new ForbiddenRoutes(connections.failures());
    this.delayQueues =
        new DelayQueues(
            config.maxDelayQueues(),
            config.delayMode() == RabbitMqSinkConfig.DelayMode.QUEUE,
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    deadline = new WriteDeadline("rabbitmq-" + TaskSettings.name(config) + "-deadline");
    boolean opened = false;
    try {
      connection = connections.open(deadline::watch);
      delayQueues.reconnected();
      forbidden.reconnected();
      session =
          new PublishSession(
              config, connections.failures(), sizes, delayQueues, forbidden, lost, connection);
      session.listen();
      opened = true;
    } finally {
      if (!opened) {
        close();
      }
    }
  }

  @Override
  public void send(List<Send> sends) throws BrokerException {
    PublishSession open = Objects.requireNonNull(session);
    Objects.requireNonNull(deadline)
        .within(SinkConfig.SEND_TIMEOUT.of(config), () -> open.publish(sends));
  }

  @Override
  public boolean isAlive() {
    return session != null && session.isAlive();
  }

  @Override
  public boolean blamesMessage(BrokerException failure) {
    return RabbitMqFailures.isMalformed(failure);
  }

  @Override
  public void close() {
    session = null;
    Connection open = connection;
    connection = null;
    if (open != null && deadline != null) {
      deadline.within(CLOSE_LIMIT, () -> open.abort((int) CLOSE_LIMIT.toMillis()));
    }
    if (deadline != null) {
      deadline.close();
      deadline = null;
    }
  }
}
