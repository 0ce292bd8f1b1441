package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.rabbitmq.internal.BinaryStrings;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists a delivery's routing and basic properties as metadata headers with the prefix {@code
 * rabbitmq.}, omitting absent ones.
 *
 * <p>For envelopes, the {@code timestamp} property is informational and maps to no envelope field
 * (RMQ-2). Stateless; for any thread.
 */
public final class RabbitMqMetadata {
  private static final String PREFIX = RabbitMqBinding.BROKER + ".";

  private RabbitMqMetadata() {}

  /**
   * Lists the metadata of a delivery.
   *
   * @param consumerTag the consumer that received it; null leaves it out
   */
  public static List<NativeHeader> of(
      Envelope envelope, BasicProperties properties, @Nullable String consumerTag) {
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, properties, "exchange", envelope.getExchange());
    add(metadata, properties, "routing.key", envelope.getRoutingKey());
    add(metadata, properties, "redelivered", envelope.isRedeliver());
    add(metadata, properties, "message.id", properties.getMessageId());
    add(metadata, properties, "correlation.id", properties.getCorrelationId());
    add(metadata, properties, "type", properties.getType());
    add(metadata, properties, "app.id", properties.getAppId());
    add(metadata, properties, "user.id", properties.getUserId());
    add(metadata, properties, "timestamp", RabbitMqHeaders.plain(properties.getTimestamp()));
    add(metadata, properties, "priority", properties.getPriority());
    add(metadata, properties, "expiration", properties.getExpiration());
    add(metadata, properties, "reply.to", properties.getReplyTo());
    add(metadata, properties, "content.type", properties.getContentType());
    add(metadata, properties, "content.encoding", properties.getContentEncoding());
    add(metadata, properties, "delivery.mode", properties.getDeliveryMode());
    add(metadata, properties, "consumer.tag", consumerTag);
    add(metadata, properties, BinaryStrings.NAMED_HEADERS, null);
    return metadata;
  }

  private static void add(
      List<NativeHeader> metadata,
      BasicProperties properties,
      String name,
      @Nullable Object decoded) {
    MetadataHeaders.add(metadata, PREFIX + name, BinaryStrings.of(properties, name, decoded));
  }
}
