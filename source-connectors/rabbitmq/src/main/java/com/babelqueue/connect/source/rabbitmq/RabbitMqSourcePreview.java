package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqHeaders;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.SampleMessage;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourcePreview;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Envelope;
import java.util.Objects;

/** Reads a sample message as a RabbitMQ delivery, using {@link QueueConsumer}. Stateless. */
public final class RabbitMqSourcePreview extends SourcePreview {
  @Override
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {

    AMQP.BasicProperties headers =
        new AMQP.BasicProperties.Builder().headers(RabbitMqHeaders.write(sample.headers())).build();
    String routingKey = Objects.requireNonNullElse(sample.key(), sample.queue());
    // The default exchange delivers only to the queue that the routing key names.
    String exchange = routingKey.equals(sample.queue()) ? "" : "amq.topic";
    QueueConsumer.read(
        reading,
        new Envelope(1, false, exchange, routingKey),
        RabbitMqProperties.write(headers, sample.properties()),
        sample.bytes(),
        Preview.ID);
  }

  @Override
  protected String unknown() {
    return "The preview uses the sample's key as the routing key and assumes the exchange amq.topic, or without a key the default exchange. RabbitMQ chooses the consumer tag, and may add headers such as x-death.";
  }
}
