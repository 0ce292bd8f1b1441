package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.rabbitmq.internal.BinaryStrings;
import com.babelqueue.connect.envelope.HeaderText;
import com.rabbitmq.client.AMQP.BasicProperties;
import java.time.Instant;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/**
 * Maps AMQP's basic properties to the broker-neutral {@link MessageProperties} and back. Stateless;
 * for any thread.
 */
public final class RabbitMqProperties {

  /** The longest expiration that RabbitMQ takes, ten years; a longer one closes the channel. */
  private static final long MAX_TTL_MS = 315_360_000_000L;

  /**
   * The address for direct reply-to. The broker closes the channel of a publisher that sets this
   * reply address without consuming from it.
   */
  private static final String DIRECT_REPLY = "amq.rabbitmq.reply-to";

  private static final int TRANSIENT = 1;
  private static final int PERSISTENT = 2;

  /** The properties and header types that a RabbitMQ message can carry. */
  public static final NativeFields FIELDS =
      NativeFields.builder()
          .fields(
              RabbitMqProperties::text,
              MessageProperty.CONTENT_TYPE,
              MessageProperty.CONTENT_ENCODING,
              MessageProperty.TYPE,
              MessageProperty.APP_ID)
          .fields(RabbitMqProperties::id, MessageProperty.ID, MessageProperty.CORRELATION_ID)
          .fields(
              address -> address.equals(DIRECT_REPLY) ? null : text(address),
              MessageProperty.REPLY_TO)
          .fields(time -> RabbitMqHeaders.inSeconds((Instant) time), MessageProperty.TIMESTAMP)
          .fields(ttl -> (Long) ttl <= MAX_TTL_MS ? ttl : null, MessageProperty.TTL_MS)
          .fields(MessageProperty.PRIORITY, MessageProperty.PERSISTENT)
          .headers(RabbitMqHeaders::holds)
          .substitutes(RabbitMqHeaders::nearest)
          .build();

  private RabbitMqProperties() {}

  /**
   * Converts an id to an AMQP short string (255 bytes); null if it is too long. Bytes that are
   * UTF-8 count as text, since they are read back as text.
   */
  private static @Nullable Object id(Object value) {
    if (value instanceof byte[] bytes && HeaderText.of(bytes) == null) {
      return bytes.length <= RabbitMqProjection.MAX_SHORT_STRING_BYTES ? bytes : null;
    }
    String text = NativeText.of(value);
    return RabbitMqProjection.isTooLong(text) ? null : text;
  }

  private static @Nullable Object text(Object value) {
    return RabbitMqProjection.isTooLongAsBytes((String) value) ? null : value;
  }

  /** Reads a delivery's properties into a builder, to which the caller may add the body's kind. */
  public static MessageProperties.Builder read(BasicProperties properties) {
    Integer mode = properties.getDeliveryMode();
    String expiration = properties.getExpiration();
    // A timestamp that is not in seconds is read as a number, and carried in a header.
    Object time =
        BinaryStrings.of(
            properties, BinaryStrings.TIMESTAMP, RabbitMqHeaders.plain(properties.getTimestamp()));
    return MessageProperties.builder()
        .set(
            MessageProperty.CONTENT_TYPE,
            BinaryStrings.text(properties, BinaryStrings.CONTENT_TYPE, properties.getContentType()))
        .set(
            MessageProperty.CONTENT_ENCODING,
            BinaryStrings.text(
                properties, BinaryStrings.CONTENT_ENCODING, properties.getContentEncoding()))
        .set(MessageProperty.ID, messageId(properties))
        .set(
            MessageProperty.CORRELATION_ID,
            BinaryStrings.of(
                properties, BinaryStrings.CORRELATION_ID, properties.getCorrelationId()))
        .set(
            MessageProperty.REPLY_TO,
            BinaryStrings.text(properties, BinaryStrings.REPLY_TO, properties.getReplyTo()))
        .set(
            MessageProperty.TYPE,
            BinaryStrings.text(properties, BinaryStrings.TYPE, properties.getType()))
        .set(MessageProperty.TIMESTAMP, time instanceof Instant ? time : null)
        .set(MessageProperty.PRIORITY, properties.getPriority())
        .set(
            MessageProperty.TTL_MS,
            expiration == null ? null : MessageProperty.TTL_MS.parse(expiration))
        .set(
            MessageProperty.APP_ID,
            BinaryStrings.text(properties, BinaryStrings.APP_ID, properties.getAppId()))
        .set(MessageProperty.PERSISTENT, mode == null ? null : mode == PERSISTENT);
  }

  /** The message id as text, or as bytes where it is not UTF-8; null for none. */
  public static @Nullable Object messageId(BasicProperties properties) {
    return BinaryStrings.of(properties, BinaryStrings.MESSAGE_ID, properties.getMessageId());
  }

  /**
   * Sets basic properties.
   *
   * @param base supplies the properties that the message lacks
   * @param fitted the properties as written by {@link #FIELDS}
   * @return properties to publish through {@link BinaryStrings#toPublish}
   */
  public static BasicProperties write(BasicProperties base, MessageProperties fitted) {
    BasicProperties.Builder written = base.builder();
    fitted.forEach((property, value) -> {
      switch (property) {
        case CONTENT_TYPE -> written.contentType((String) value);
        case CONTENT_ENCODING -> written.contentEncoding((String) value);
        case ID -> written.messageId(NativeText.of(value));
        case CORRELATION_ID -> written.correlationId(NativeText.of(value));
        case REPLY_TO -> written.replyTo((String) value);
        case TYPE -> written.type((String) value);
        case TIMESTAMP -> written.timestamp(Date.from((Instant) value));
        case PRIORITY -> written.priority((Integer) value);
        case TTL_MS -> written.expiration(value.toString());
        case APP_ID -> written.appId((String) value);
        case PERSISTENT -> written.deliveryMode((Boolean) value ? PERSISTENT : TRANSIENT);
        default ->
            throw new IllegalArgumentException("internal error: AMQP has no field for " + property);
      }
    });
    BasicProperties all = written.build();
    if (fitted.get(MessageProperty.ID) instanceof byte[] id) {
      all = BinaryStrings.with(all, BinaryStrings.MESSAGE_ID, id);
    }
    if (fitted.get(MessageProperty.CORRELATION_ID) instanceof byte[] id) {
      all = BinaryStrings.with(all, BinaryStrings.CORRELATION_ID, id);
    }
    return all;
  }
}
