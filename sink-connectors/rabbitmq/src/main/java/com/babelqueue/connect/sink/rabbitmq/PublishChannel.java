package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.rabbitmq.internal.BinaryStrings;
import com.babelqueue.connect.sink.Send;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * A channel with publisher confirms, and its unconfirmed publishes. The task thread publishes; the
 * client's thread delivers confirms, returns and the shutdown.
 */
final class PublishChannel {
  private final Channel channel;
  private final UnconfirmedPublishes unconfirmed = new UnconfirmedPublishes();

  private PublishChannel(Channel channel) {
    this.channel = channel;
  }

  /** Opens a channel, which reports nothing until {@link #listen}. */
  static PublishChannel open(Connection connection, RabbitMqFailures failures)
      throws BrokerException {
    try {
      Channel channel = failures.channelOf(connection);
      channel.confirmSelect();
      return new PublishChannel(channel);
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot open a channel", e);
    }
  }

  /**
   * Registers the listeners. Call this before the first publish.
   *
   * @param gone receives the name of a queue that a publish found missing
   * @param unmatched runs if a returned message matches no publish
   * @param ended receives an unexpected channel shutdown, immediately if it has already happened
   */
  void listen(Consumer<String> gone, Runnable unmatched, Consumer<ShutdownSignalException> ended) {
    channel.addConfirmListener(unconfirmed::confirmed, unconfirmed::refused);
    channel.addReturnListener(message -> {
      if (message.getExchange().isEmpty()) {
        gone.accept(message.getRoutingKey());
      }
      if (!unconfirmed.returned(message)) {
        unmatched.run();
      }
    });
    channel.addShutdownListener(signal -> {
      if (!signal.isInitiatedByApplication()) {
        ended.accept(signal);
      }
    });
  }

  /** Publishes a message without waiting for its confirm. */
  void publish(Send send, Route route, AMQP.BasicProperties properties) throws IOException {
    unconfirmed.add(channel.getNextPublishSeqNo(), send, route, properties);
    channel.basicPublish(
        route.exchange(),
        route.routingKey(),
        route.mandatory(),
        BinaryStrings.toPublish(properties),
        send.message().body());
  }

  UnconfirmedPublishes unconfirmed() {
    return unconfirmed;
  }

  boolean isOpen() {
    return channel.isOpen();
  }
}
