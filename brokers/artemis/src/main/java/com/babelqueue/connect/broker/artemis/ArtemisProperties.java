package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.NativeText;
import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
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
 * Maps AMQP's header and properties sections to an ordinary message's properties and back.
 * Stateless; for any thread.
 */
public final class ArtemisProperties {

  private static final AmqpValues VALUES = AmqpValues.STANDARD;

  /**
   * How the broker shows the id of a Core message to an AMQP consumer. Core clients make time-based
   * UUIDs (version 1), and Qpid JMS random ones, which must stay text.
   */
  private static final Pattern CORE_ID =
      Pattern.compile("ID:[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}");

  /** Marks a reply address that is a topic, as ActiveMQ writes it. */
  private static final String TOPIC = "topic://";

  private static final int HIGHEST_PRIORITY = 9;

  /** AMQP's field is an unsigned int, of which the client leaves out the highest value. */
  private static final long LONGEST_TTL_MS = 0xfffffffeL;

  /** What a message holds. */
  public static final NativeFields FIELDS =
      withFields()
          .headers(VALUES::isProperty)
          .substitutes(value -> VALUES.typed(VALUES.amqp(value)))
          .build();

  private static final NativeFields CORE_FIELDS =
      withFields().headers(ArtemisProperties::isOfCore).build();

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
            ttl -> (Long) ttl > 0 && (Long) ttl <= LONGEST_TTL_MS ? ttl : null,
            MessageProperty.TTL_MS)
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

  /** The client cannot tell the default from no priority. */
  private static @Nullable Integer priority(int priority) {
    return priority == Message.DEFAULT_PRIORITY ? null : Math.min(priority, HIGHEST_PRIORITY);
  }

  /** To JMS, zero is no time. */
  private static @Nullable Instant instant(@Nullable Date time) {
    return time == null || time.toInstant().equals(Instant.EPOCH) ? null : time.toInstant();
  }

  private static boolean isOfCore(@Nullable Object value) {
    boolean changed =
        value instanceof LabeledValue labeled
            && (labeled.value() instanceof BigInteger || AmqpValues.isDecimal(labeled));
    return !(changed || value instanceof Instant || value instanceof UUID)
        && VALUES.isProperty(value);
  }

  /**
   * The same message with headers of JMS's types only, for ActiveMQ Classic, which stores no
   * others.
   *
   * @param fitted as {@link #FIELDS} has made it
   */
  public static MessageHead forClassic(MessageHead fitted) {
    return narrowed(fitted, AmqpValues::isOfJms, JMS_FIELDS);
  }

  /**
   * The same message with headers that a Core consumer can read. It never gets a message with a
   * timestamp or a UUID, and would read a decimal as zero and a large unsigned long as negative.
   *
   * @param fitted as {@link #FIELDS} has made it
   */
  public static MessageHead forCore(MessageHead fitted) {
    return narrowed(fitted, ArtemisProperties::isOfCore, CORE_FIELDS);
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

  /** Records of earlier releases hold a decimal as its bits. */
  private static NativeHeader asNumber(NativeHeader header) {
    return header.value() instanceof LabeledValue labeled && AmqpValues.isDecimal(labeled)
        ? new NativeHeader(header.name(), VALUES.typed(VALUES.amqp(labeled)))
        : header;
  }

  /**
   * The same message with the id of a Core client as a UUID. For any other id, Artemis shows Core
   * consumers a new one, so that a reply by message id would match no request.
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

  /** The properties of a message as the client delivers it, but for those of its body. */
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
    // Of what is left to a Core or OpenWire message, the broker writes only the lowest 32 bits.
    Long left = expires == null ? null : millisBetween(clock.instant(), expires);
    return left != null && left > LONGEST_TTL_MS ? left : header.getTtl().longValue();
  }

  /** Null unless it is a positive long. */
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

  /** The inverse of what {@link #read} makes of a reply address. */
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
   * Sets the fields of the properties section that a message has a value for.
   *
   * @param fitted as {@link #FIELDS} has made them
   */
  static void write(Properties fields, MessageProperties fitted) {
    fitted.forEach(
        (property, value) -> {
          switch (property) {
            case CONTENT_TYPE -> fields.setContentType(Symbol.valueOf((String) value));
            case CONTENT_ENCODING -> fields.setContentEncoding(Symbol.valueOf((String) value));
            case ID -> fields.setMessageId(VALUES.amqp(value));
            case CORRELATION_ID -> fields.setCorrelationId(VALUES.amqp(value));
            case TYPE -> fields.setSubject((String) value);
            case TIMESTAMP -> fields.setCreationTime(VALUES.date((Instant) value));

            case REPLY_TO_GROUP -> fields.setReplyToGroupId((String) value);
            default -> {
              // The others are set through JMS, or are no part of this section.
            }
          }
        });
  }
}
