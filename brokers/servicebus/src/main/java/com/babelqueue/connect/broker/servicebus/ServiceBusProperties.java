package com.babelqueue.connect.broker.servicebus;

import com.azure.core.amqp.models.AmqpMessageBody;
import com.azure.core.amqp.models.AmqpMessageProperties;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.DigestedId;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import com.babelqueue.connect.broker.servicebus.internal.WholeBodies;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.HeaderText;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps the fields, application properties and body of a Service Bus message to their broker-neutral
 * form and back. AMQP's priority and durability are not mapped, since Service Bus ignores both and
 * does not promise to keep them. Stateless.
 */
public final class ServiceBusProperties {
  /** The time to live, in ms, that means no limit: the highest value of AMQP's 32-bit field. */
  public static final long UNLIMITED_TTL = 0xFFFF_FFFFL;

  private static final AmqpValues VALUES = AmqpValues.DOT_NET;

  /** Service Bus's limit of a message id, a session id and a partition key, in characters. */
  private static final int MAX_ID_LENGTH = 128;

  /** Matches a valid content type or encoding, for which AMQP allows only ASCII. */
  private static final Pattern SYMBOL = Pattern.compile("[ -~]{1,255}");

  /**
   * The body kinds that are sent as an AMQP value or sequence. Other bodies are sent as a data
   * section, the SDKs' default. A null body is sent as an empty body, since the Java SDK cannot
   * receive null.
   */
  private static final Set<BodyKind> KINDS =
      Set.of(BodyKind.TEXT, BodyKind.MAP, BodyKind.LIST, BodyKind.SEQUENCE, BodyKind.VALUE);

  /** The message properties that Service Bus has native fields for. */
  public static final NativeFields FIELDS =
      NativeFields.builder()
          .fields(
              text -> isSymbol((String) text) ? text : null,
              MessageProperty.CONTENT_TYPE,
              MessageProperty.CONTENT_ENCODING)
          .fields(
              id -> idOrNone(NativeText.of(id)),
              MessageProperty.ID,
              MessageProperty.GROUP,
              MessageProperty.REPLY_TO_GROUP,
              MessageProperty.PARTITION_KEY)
          .fields(NativeText::of, MessageProperty.CORRELATION_ID)
          .fields(MessageProperty.REPLY_TO, MessageProperty.TYPE, MessageProperty.TO)
          .fields(
              time ->
                  VALUES.date((Instant) time) != null
                      ? ((Instant) time).truncatedTo(ChronoUnit.MILLIS)
                      : null,
              MessageProperty.TIMESTAMP)
          .fields(ttl -> limited((Long) ttl), MessageProperty.TTL_MS)
          .fields(kind -> KINDS.contains(kind) ? kind : null, MessageProperty.BODY_KIND)
          .fields(MessageProperty.BODY_TYPES)
          // Service Bus refuses a message with a binary application property.
          .headers(value -> !(value instanceof byte[]) && VALUES.isProperty(value))
          .build();

  private ServiceBusProperties() {}

  /** Whether a content type or encoding can have this text. */
  public static boolean isSymbol(String text) {
    return SYMBOL.matcher(text).matches();
  }

  /**
   * Returns the id, or its digest if it is too long. Equal ids have equal digests, so features that
   * compare ids still work.
   */
  static String id(String id) {
    return id.length() > MAX_ID_LENGTH ? DigestedId.of(id) : id;
  }

  static @Nullable String idOrNone(@Nullable String id) {
    return id == null || AsciiWhitespace.isBlank(id) ? null : id(id);
  }

  private static @Nullable Long limited(long ttl) {
    return ttl > 0 && ttl < UNLIMITED_TTL ? ttl : null;
  }

  /** The properties of a message, and its application properties in their exact types. */
  public static MessageHead read(ServiceBusReceivedMessage message) {
    AmqpMessageProperties fields = message.getRawAmqpMessage().getProperties();
    OffsetDateTime created = fields.getCreationTime();
    Duration ttl = message.getTimeToLive();
    MessageProperties.Builder properties =
        MessageProperties.builder()
            .set(MessageProperty.CONTENT_TYPE, message.getContentType())
            .set(MessageProperty.CONTENT_ENCODING, fields.getContentEncoding())
            .set(MessageProperty.ID, typedId(SdkInternals.messageId(message)))
            .set(MessageProperty.CORRELATION_ID, typedId(SdkInternals.correlationId(message)))
            .set(MessageProperty.REPLY_TO, message.getReplyTo())
            .set(MessageProperty.TYPE, message.getSubject())
            .set(MessageProperty.TIMESTAMP, created == null ? null : created.toInstant())
            .set(MessageProperty.TTL_MS, ttl == null ? null : limited(ttl.toMillis()))
            .set(MessageProperty.GROUP, message.getSessionId())
            .set(MessageProperty.REPLY_TO_GROUP, message.getReplyToSessionId())
            .set(MessageProperty.TO, message.getTo())
            .set(MessageProperty.PARTITION_KEY, message.getPartitionKey());
    readKind(message.getRawAmqpMessage().getBody(), properties);
    List<NativeHeader> headers = new ArrayList<>();
    new TreeMap<>(message.getApplicationProperties())
        .forEach((name, value) -> {
          if (name.equals(MessageProperty.PARTITION_KEY.header())
              && message.getSessionId() != null
              && value instanceof String key
              && key.equals(idOrNone(key))) {
            properties.set(MessageProperty.PARTITION_KEY, key);
          } else {
            headers.add(new NativeHeader(name, VALUES.typed(value)));
          }
        });
    return new MessageHead(properties.build(), headers);
  }

  /**
   * Converts an AMQP id to its typed value. AMQP allows text, bytes, a UUID or an unsigned long; a
   * list or map becomes its JSON.
   */
  private static @Nullable Object typedId(@Nullable Object amqp) {
    Object id = VALUES.typed(amqp);
    return id instanceof List || id instanceof Map ? NativeText.of(id) : id;
  }

  private static void readKind(AmqpMessageBody body, MessageProperties.Builder properties) {
    switch (body.getBodyType()) {
      case DATA -> {}
      case SEQUENCE ->
          properties.bodyValue(
              BodyKind.SEQUENCE, Objects.requireNonNull(VALUES.typed(body.getSequence())));
      case VALUE -> {
        Object value =
            WholeBodies.NULL_BODY.equals(body.getValue()) ? null : VALUES.typed(body.getValue());
        if (value == null || value instanceof String) {
          properties.set(MessageProperty.BODY_KIND, value == null ? BodyKind.NULL : BodyKind.TEXT);
        } else if (value instanceof Map) {
          properties.bodyValue(BodyKind.MAP, value);
        } else {
          properties.bodyValue(value instanceof List ? BodyKind.LIST : BodyKind.VALUE, value);
        }
      }
    }
  }

  /**
   * Returns the body in the AMQP section for its kind, or in a data section if that section cannot
   * hold it.
   */
  static AmqpMessageBody body(byte[] bytes, MessageProperties fitted) {
    BodyKind kind = fitted.bodyKind();
    Object typed =
        kind == null
            ? null
            : kind == BodyKind.TEXT ? HeaderText.of(bytes) : fitted.bodyValue(bytes);
    Object value = AmqpValues.isWellFormed(typed) ? VALUES.amqp(typed) : null;
    if (kind == BodyKind.SEQUENCE && value instanceof List<?> items) {
      return AmqpMessageBody.fromSequence(new ArrayList<>(items));
    }
    return value == null || kind == BodyKind.SEQUENCE
        ? AmqpMessageBody.fromData(bytes)
        : AmqpMessageBody.fromValue(value);
  }

  /**
   * Sets the fields of a message.
   *
   * @param fitted the properties as converted by {@link #FIELDS}
   * @param sessionId overrides the group unless it is null or blank
   * @param partitionKey overrides the partition key unless it is null or blank, or there is a
   *     session
   */
  static void write(
      ServiceBusMessage message,
      MessageProperties fitted,
      @Nullable String sessionId,
      @Nullable String partitionKey) {
    AmqpMessageProperties fields = message.getRawAmqpMessage().getProperties();
    fitted.forEach((property, value) -> {
      switch (property) {
        case CONTENT_TYPE -> message.setContentType((String) value);
        case CONTENT_ENCODING -> fields.setContentEncoding((String) value);
        case ID -> message.setMessageId((String) value);
        case CORRELATION_ID -> message.setCorrelationId((String) value);
        case REPLY_TO -> message.setReplyTo((String) value);
        case TYPE -> message.setSubject((String) value);
        case TIMESTAMP -> fields.setCreationTime(((Instant) value).atOffset(ZoneOffset.UTC));
        case TTL_MS -> message.setTimeToLive(Duration.ofMillis((Long) value));
        case REPLY_TO_GROUP -> message.setReplyToSessionId((String) value);
        case TO -> message.setTo((String) value);
        default -> {}
      }
    });
    String session = idOrNone(sessionId);
    session = session == null ? fitted.text(MessageProperty.GROUP) : session;
    String key = idOrNone(partitionKey);
    String ownKey = fitted.text(MessageProperty.PARTITION_KEY);
    message.setSessionId(session);
    if (session == null || session.equals(ownKey)) {
      message.setPartitionKey(key == null || session != null ? ownKey : key);
    } else if (ownKey != null) {
      // Service Bus refuses a partition key that differs from the session id, so the key is sent as
      // an application property.
      message
          .getApplicationProperties()
          .putIfAbsent(MessageProperty.PARTITION_KEY.header(), ownKey);
    }
  }
}
