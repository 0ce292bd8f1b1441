package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import jakarta.jms.Message;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.qpid.jms.JmsDestination;
import org.apache.qpid.jms.JmsQueue;
import org.apache.qpid.jms.JmsTemporaryQueue;
import org.apache.qpid.jms.JmsTemporaryTopic;
import org.apache.qpid.jms.JmsTopic;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Maps AMQP's header and properties sections to the broker-neutral {@link MessageProperties} and
 * back. Stateless; for any thread.
 */
public final class ArtemisProperties {

  private static final AmqpValues VALUES = AmqpValues.STANDARD;

  /**
   * Matches a Core message's id as an AMQP consumer sees it. Core clients make time-based UUIDs
   * (version 1); Qpid JMS makes random UUIDs, which must stay text.
   */
  private static final Pattern CORE_ID =
      Pattern.compile("ID:[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}");

  /** ActiveMQ's prefix for a reply address that is a topic. */
  private static final String TOPIC = "topic://";

  private static final int HIGHEST_PRIORITY = 9;

  /** The longest TTL. AMQP's field is an unsigned int, and the client omits a TTL of 0xffffffff. */
  private static final long MAX_TTL_MS = 0xfffffffeL;

  /** The properties and header types that an Artemis message can carry. */
  public static final NativeFields FIELDS =
      withFields()
          .headers(VALUES::isProperty)
          .substitutes(value -> VALUES.typed(VALUES.amqp(value)))
          .build();

  private static final NativeFields CORE_FIELDS =
      withFields().headers(ArtemisProperties::isCoreType).build();

  private static final NativeFields JMS_FIELDS = withFields().headers(AmqpValues::isOfJms).build();

  private ArtemisProperties() {}

  private static NativeFields.Builder withFields() {
    return NativeFields.builder()
        .fields(
            text -> AmqpValues.isSymbol((String) text) ? text : null,
            MessageProperty.CONTENT_TYPE,
            MessageProperty.CONTENT_ENCODING)
        .fields(ArtemisProperties::id, MessageProperty.ID, MessageProperty.CORRELATION_ID)
        .fields(
            ArtemisProperties::text,
            MessageProperty.REPLY_TO,
            MessageProperty.TYPE,
            MessageProperty.GROUP,
            MessageProperty.REPLY_TO_GROUP)
        .fields(time -> instant(VALUES.date((Instant) time)), MessageProperty.TIMESTAMP)
        .fields(value -> priority((Integer) value), MessageProperty.PRIORITY)
        .fields(
            ttl -> (Long) ttl > 0 && (Long) ttl <= MAX_TTL_MS ? ttl : null, MessageProperty.TTL_MS)
        .fields(MessageProperty.PERSISTENT, MessageProperty.BODY_KIND, MessageProperty.BODY_TYPES);
  }

  private static Object id(Object value) {
    boolean isId =
        value instanceof UUID
            || value instanceof byte[]
            || (value instanceof LabeledValue labeled
                && labeled.label().equals("ulong")
                && VALUES.isProperty(value));
    return isId ? value : text(value);
  }

  private static String text(Object value) {
    return ArtemisProjection.writable(NativeText.of(value));
  }

  /**
   * Limits a priority to JMS's maximum. Returns null for the default priority, which the client
   * treats as unset.
   */
  private static @Nullable Integer priority(int priority) {
    return priority == Message.DEFAULT_PRIORITY ? null : Math.min(priority, HIGHEST_PRIORITY);
  }

  /** Converts a date; null for the epoch, which JMS treats as unset. */
  private static @Nullable Instant instant(@Nullable Date time) {
    return time == null || time.toInstant().equals(Instant.EPOCH) ? null : time.toInstant();
  }

  private static boolean isCoreType(@Nullable Object value) {
    boolean changed =
        value instanceof LabeledValue labeled
            && (labeled.value() instanceof BigInteger || AmqpValues.isDecimal(labeled));
    return !(changed || value instanceof Instant || value instanceof UUID)
        && VALUES.isProperty(value);
  }

  /**
   * Converts the headers to JMS types, since ActiveMQ Classic stores no other types.
   *
   * @param fitted the message as written by {@link #FIELDS}
   */
  public static MessageHead forClassic(MessageHead fitted) {
    return narrowed(fitted, AmqpValues::isOfJms, JMS_FIELDS);
  }

  /**
   * Converts the headers to types that a Core consumer can read. Such a consumer would never
   * receive a message with a timestamp or UUID header, and would read a decimal as zero and a large
   * unsigned long as negative.
   *
   * @param fitted the message as written by {@link #FIELDS}
   */
  public static MessageHead forCore(MessageHead fitted) {
    return narrowed(fitted, ArtemisProperties::isCoreType, CORE_FIELDS);
  }

  private static MessageHead narrowed(
      MessageHead fitted, Predicate<@Nullable Object> holds, NativeFields fields) {
    if (fitted.headers().stream().allMatch(header -> holds.test(header.value()))) {
      return fitted;
    }
    MessageHead head = FIELDS.read(fitted);
    List<NativeHeader> headers = head.headers().stream().map(ArtemisProperties::asNumber).toList();
    return fields.write(new MessageHead(head.properties(), headers));
  }

  /** Converts a decimal header to a number, even if an old record has its raw bits. */
  private static NativeHeader asNumber(NativeHeader header) {
    return header.value() instanceof LabeledValue labeled && AmqpValues.isDecimal(labeled)
        ? new NativeHeader(header.name(), VALUES.typed(VALUES.amqp(labeled)))
        : header;
  }

  /**
   * Converts a Core client's message id to a UUID. Artemis replaces any non-UUID id for Core
   * consumers, so a reply correlated by message id would otherwise match no request.
   */
  public static MessageHead withCoreId(MessageHead head) {
    if (head.properties().get(MessageProperty.ID) instanceof String id
        && CORE_ID.matcher(id).matches()) {
      UUID uuid = UUID.fromString(id.substring("ID:".length()));
      return new MessageHead(
          head.properties().toBuilder().set(MessageProperty.ID, uuid).build(), head.headers());
    }
    return head;
  }

  /** Reads the properties of a received message, except those that describe its body. */
  public static MessageProperties.Builder read(Message message, Clock clock) {
    MessageSections sections = MessageSections.of(message);
    Header header = sections.header();
    Properties fields = sections.properties();
    return MessageProperties.builder()
        .set(MessageProperty.CONTENT_TYPE, AmqpValues.plain(fields.getContentType()))
        .set(MessageProperty.CONTENT_ENCODING, AmqpValues.plain(fields.getContentEncoding()))
        .set(MessageProperty.ID, VALUES.typed(fields.getMessageId()))
        .set(MessageProperty.CORRELATION_ID, VALUES.typed(fields.getCorrelationId()))
        .set(MessageProperty.REPLY_TO, replyTo(sections))
        .set(MessageProperty.TYPE, type(sections))
        .set(MessageProperty.TIMESTAMP, instant(fields.getCreationTime()))
        .set(MessageProperty.PRIORITY, AmqpValues.plain(header.getPriority()))
        .set(MessageProperty.TTL_MS, ttl(header, fields, clock))
        .set(MessageProperty.PERSISTENT, sections.isPersistent())
        .set(MessageProperty.GROUP, fields.getGroupId())
        .set(MessageProperty.REPLY_TO_GROUP, fields.getReplyToGroupId());
  }

  private static @Nullable String type(MessageSections sections) {
    return sections.type() == null
            && AmqpValues.plain(sections.annotation(ArtemisBinding.TYPE_ANNOTATION))
                instanceof String annotated
        ? annotated
        : sections.type();
  }

  private static @Nullable Long ttl(Header header, Properties fields, Clock clock) {
    Instant expires = instant(fields.getAbsoluteExpiryTime());
    if (header.getTtl() == null) {
      return millisBetween(instant(fields.getCreationTime()), expires);
    }
    // For a Core or OpenWire message, the broker writes only the low 32 bits of the remaining TTL.
    Long left = expires == null ? null : millisBetween(clock.instant(), expires);
    return left != null && left > MAX_TTL_MS ? left : header.getTtl().longValue();
  }

  /**
   * Returns the ms between two times; null if either is missing, or the difference overflows or is
   * not positive.
   */
  private static @Nullable Long millisBetween(@Nullable Instant from, @Nullable Instant to) {
    if (from == null || to == null || !from.isBefore(to)) {
      return null;
    }
    long millis = to.toEpochMilli() - from.toEpochMilli();
    return millis > 0 ? millis : null;
  }

  private static @Nullable String replyTo(MessageSections sections) {
    JmsDestination destination = sections.replyTo();
    if (destination == null) {
      return null;
    }
    return (sections.repliesToTopic() ? TOPIC : "") + destination.getAddress();
  }

  /** Parses a reply address in the format that {@link #read} returns. */
  static JmsDestination destination(String address) {
    if (address.startsWith(TOPIC)) {
      return new JmsTopic(address.substring(TOPIC.length()));
    }
    if (address.startsWith("temp-" + TOPIC)) {
      return new JmsTemporaryTopic(address);
    }
    return address.startsWith("temp-queue://")
        ? new JmsTemporaryQueue(address)
        : new JmsQueue(address);
  }

  /**
   * Copies a message's properties into the AMQP properties section.
   *
   * @param fitted the properties as written by {@link #FIELDS}
   */
  static void write(Properties fields, MessageProperties fitted) {
    fitted.forEach((property, value) -> {
      switch (property) {
        case CONTENT_TYPE -> fields.setContentType(Symbol.valueOf((String) value));
        case CONTENT_ENCODING -> fields.setContentEncoding(Symbol.valueOf((String) value));
        case ID -> fields.setMessageId(VALUES.amqp(value));
        case CORRELATION_ID -> fields.setCorrelationId(VALUES.amqp(value));
        case TYPE -> fields.setSubject((String) value);
        case TIMESTAMP -> fields.setCreationTime(VALUES.date((Instant) value));

        case REPLY_TO_GROUP -> fields.setReplyToGroupId((String) value);
        default -> {
          // The other properties are set through JMS, or belong to another section.
        }
      }
    });
  }
}
