package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqHeaders;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.babelqueue.connect.broker.rabbitmq.UnfitMessageException;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.PreviewedSend;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkPreview;
import com.rabbitmq.client.AMQP;

/** Shows the route and the properties with which {@link PublishSession} publishes. Stateless. */
public final class RabbitMqSinkPreview extends SinkPreview {
  @Override
  protected void project(SinkConfig config, PreviewedSend send) {

    RabbitMqSinkConfig rabbit = (RabbitMqSinkConfig) config;
    OutboundMessage message = send.message();
    try {
      Route route = new Routing(rabbit, null).of(message);
      AMQP.BasicProperties properties = PublishSession.properties(rabbit, message, route);
      new SizeLimit(rabbit.maxMessageBytes()).check(message.body(), properties, 0);
      send.with("exchange", route.exchange())
          .with("routing_key", route.routingKey())
          .as(
              RabbitMqProperties.read(properties).build(),
              RabbitMqHeaders.read(properties.getHeaders()),
              message.body());
    } catch (UnfitMessageException e) {
      send.rejected(e.reason(), String.valueOf(e.getMessage()));
    } catch (BrokerException e) {
      throw new IllegalStateException("internal error: the preview tried to contact the broker", e);
    }
  }

  @Override
  protected String unknown() {
    return "Only RabbitMQ knows its bindings and its limits, so the preview assumes that each message has a route and fits the broker's size limits.";
  }
}
