package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.sink.Send;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the dynamically routed exchanges and routing keys that the RabbitMQ user may not publish
 * to. RabbitMQ refuses such a message by closing the channel, and all unconfirmed messages must be
 * resent. So until the permission is granted, retries use a separate channel and do not disturb
 * other messages.
 *
 * <p>The task thread publishes; refusals arrive on any thread.
 */
final class ForbiddenRoutes {
  /** The maximum number of remembered refusals. When it is reached, all are forgotten. */
  private static final int MAX_REFUSALS = 100;

  private final RabbitMqFailures failures;

  /** The broker's error texts, which name the exchange and perhaps the routing key. */
  private final Set<String> refusals = ConcurrentHashMap.newKeySet();

  /** The separate channel; null until it is needed on the current connection. */
  private @Nullable PublishChannel channel;

  ForbiddenRoutes(RabbitMqFailures failures) {
    this.failures = failures;
  }

  void add(String refusal) {
    if (refusals.size() >= MAX_REFUSALS) {
      refusals.clear();
    }
    refusals.add(refusal);
  }

  boolean contain(Route route) {
    return !refusals.isEmpty() && refusals.stream().anyMatch(route::isNamedIn);
  }

  /** Drops the channel, so that the next message opens one on the new connection. */
  void reconnected() {
    channel = null;
  }

  /** Publishes a message to a route that was forbidden, and may still be. */
  void publish(Connection connection, Send send, Route route, AMQP.BasicProperties properties)
      throws BrokerException {
    if (channel == null || !channel.isOpen()) {
      PublishChannel opened = PublishChannel.open(connection, failures);
      opened.listen(queue -> {}, () -> {}, signal -> ended(opened, signal));
      channel = opened;
    }
    try {
      channel.publish(send, route, properties);
    } catch (IOException | ShutdownSignalException e) {
      // An earlier message has closed the channel.
      send.retry("the channel was closed");
    }
  }

  private void ended(PublishChannel ended, ShutdownSignalException signal) {
    failures.forbidden(signal).ifPresent(ended.unconfirmed()::forbidden);
    ended.unconfirmed().retry("the channel was closed");
  }
}
