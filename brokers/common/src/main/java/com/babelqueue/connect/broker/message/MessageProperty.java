package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.envelope.Envelope;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The properties of a message, with broker-independent names. */
public enum MessageProperty {
  CONTENT_TYPE(Form.TEXT),
  CONTENT_ENCODING(Form.TEXT),
  ID(Form.IDENTIFIER),
  CORRELATION_ID(Form.IDENTIFIER),
  REPLY_TO(Form.TEXT),
  /** The message type: AMQP's type or subject, or JMSType. */
  TYPE(Form.TEXT),
  /** The producer's timestamp, never the broker's time of arrival. */
  TIMESTAMP(Form.TIME),
  PRIORITY(Form.PRIORITY),
  /** The time to live that the producer set. */
  TTL_MS(Form.MILLIS),
  APP_ID(Form.TEXT),
  PERSISTENT(Form.FLAG),
  /** Message group or session; Pulsar's key. */
  GROUP(Form.IDENTIFIER),
  /** The group or session that a reply belongs to. */
  REPLY_TO_GROUP(Form.TEXT),
  /** AMQP 1.0's {@code to}, where the producer set it. */
  TO(Form.TEXT),
  /** Service Bus's partition key; Pulsar's ordering key. */
  PARTITION_KEY(Form.IDENTIFIER),
  BODY_KIND(Form.KIND),
  /**
   * The original types within a map, list or single-value body; see {@link
   * MessageProperties#bodyValue}.
   */
  BODY_TYPES(Form.TEXT);

  /** The prefix of a template variable that names a property. */
  public static final String VARIABLE = "property.";

  /** All properties, cached since {@link #values} copies its array. */
  public static final List<MessageProperty> ALL = List.of(values());

  /**
   * The prefix of the headers that carry properties and types. It is legal in SQS attributes, JMS
   * properties and their filters.
   */
  static final String HEADER_PREFIX = "mq_";

  private static final Map<String, MessageProperty> BY_KEY =
      ALL.stream().collect(Collectors.toUnmodifiableMap(MessageProperty::key, same -> same));
  private static final Map<String, MessageProperty> BY_HEADER =
      ALL.stream().collect(Collectors.toUnmodifiableMap(MessageProperty::header, same -> same));

  private final Form form;
  private final String key;
  private final String header;

  MessageProperty(Form form) {
    String name = name().toLowerCase(Locale.ROOT);
    this.form = form;
    this.key = name.replace('_', '.');
    this.header = HEADER_PREFIX + name;
  }

  /** The property's name in settings and templates, such as {@code content.type}. */
  public String key() {
    return key;
  }

  /**
   * The property's header in Kafka and on brokers without a field for it, such as {@code
   * mq_content_type}.
   */
  public String header() {
    return header;
  }

  /** Returns the property with this {@link #key}; null if there is none. */
  public static @Nullable MessageProperty withKey(String key) {
    return BY_KEY.get(key);
  }

  /** Returns the property that a template's {@link #VARIABLE} names; null if there is none. */
  public static @Nullable MessageProperty withVariable(String variable) {
    return withKey(variable.substring(VARIABLE.length()));
  }

  /** Returns the property with this {@link #header}; null if there is none. */
  public static @Nullable MessageProperty withHeader(String name) {
    return name.startsWith(HEADER_PREFIX) ? BY_HEADER.get(name) : null;
  }

  public static String keys() {
    return ALL.stream().map(MessageProperty::key).collect(Collectors.joining(", "));
  }

  /**
   * Whether a BabelQueue envelope determines this property, which is then not copied from the
   * message.
   */
  public boolean isOfEnvelope() {
    return switch (this) {
      case REPLY_TO, PRIORITY, TTL_MS, GROUP, REPLY_TO_GROUP, TO, PARTITION_KEY -> false;
      default -> true;
    };
  }

  /**
   * Returns this property's value from an envelope's body. Only the id, type and correlation id
   * have one; other properties give null.
   */
  public @Nullable String projectedFrom(Envelope envelope) {
    return switch (this) {
      case ID -> envelope.id();
      case TYPE -> envelope.urn();
      case CORRELATION_ID -> envelope.traceId();
      default -> null;
    };
  }

  /** Whether this property's value may be bytes, a UUID or a number as well as text. */
  boolean isIdentifier() {
    return form == Form.IDENTIFIER;
  }

  boolean takes(Object value) {
    return switch (form) {
      case TEXT -> value instanceof String;
      case IDENTIFIER -> !(value instanceof List || value instanceof Map);
      case TIME -> value instanceof Instant;
      case PRIORITY -> value instanceof Integer priority && priority >= 0 && priority <= 255;
      case MILLIS -> value instanceof Long millis && millis >= 0;
      case FLAG -> value instanceof Boolean;
      case KIND -> value instanceof BodyKind;
    };
  }

  /** Describes the valid values. Error messages put this text after "must be". */
  public String expected() {
    return switch (form) {
      case TEXT, IDENTIFIER -> "text";
      case TIME -> "an ISO 8601 time such as 2026-01-31T12:00:00Z, or milliseconds since 1970";
      case PRIORITY -> "an integer from 0 to 255";
      case MILLIS -> "a number of milliseconds, 0 or more";
      case FLAG -> "true or false";
      case KIND -> EnumSetting.of(BodyKind.class).toString();
    };
  }

  /** Parses a value of this property; null if the text is not what {@link #expected} says. */
  public @Nullable Object parse(String text) {
    try {
      Object value =
          switch (form) {
            case TEXT, IDENTIFIER -> text;
            case TIME -> time(text);
            case PRIORITY -> Integer.valueOf(text);
            case MILLIS -> Long.valueOf(text);
            case FLAG -> ValueTypes.flag(text);
            case KIND -> BodyKind.valueOf(text.toUpperCase(Locale.ROOT));
          };
      return takes(value) ? value : null;
    } catch (IllegalArgumentException | DateTimeException e) {
      return null;
    }
  }

  private static Instant time(String text) {
    return text.indexOf(':') < 0 ? Instant.ofEpochMilli(Long.parseLong(text)) : Instant.parse(text);
  }

  private enum Form {
    TEXT,
    IDENTIFIER,
    TIME,
    PRIORITY,
    MILLIS,
    FLAG,
    KIND
  }
}
