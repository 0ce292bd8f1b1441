package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.Choices;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.JsonScalars;
import com.babelqueue.connect.envelope.MemberPath;
import com.babelqueue.connect.envelope.PayloadReader;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Extracts the record key from a message; by default records have no key (KFK-2). Immutable. */
public final class KeySource {

  public static final String SETTING_KEY = Keys.KAFKA_KEY;

  public static final String NONE = Keys.NO_KEY;

  /**
   * The metadata headers with a broker-assigned message id that is not available as a message
   * property.
   */
  public static final List<String> ID_METADATA = List.of("pulsar.message.id", "redis.stream.id");

  private static final String HEADER_PREFIX = "header:";
  private static final String PROPERTY_PREFIX = "property:";
  private static final String DATA_PREFIX = "data.";
  private static final String FORM =
      "none, id, trace_id, group, queue, header:NAME, property:NAME, body.PATH or data.PATH";

  /** The validator of a key setting, which recommends the values that need no name or path. */
  public static final Choices CHOICES =
      new Choices(
          ValueCheck.ofText(FORM, KeySource::parse),
          List.of(NONE, "id", "trace_id", Keys.GROUP_AS_KEY, Keys.QUEUE_AS_KEY));

  private final Function<InboundMessage, @Nullable Object> key;

  /** Whether release 1.0.0 read this kind of key only from envelopes; see {@link #ofDeadLetter}. */
  private final boolean ofEnvelope;

  private KeySource(boolean ofEnvelope, Function<InboundMessage, @Nullable Object> key) {
    this.ofEnvelope = ofEnvelope;
    this.key = key;
  }

  /**
   * Parses a value of {@code kafka.key}.
   *
   * @throws ConfigException naming the setting
   */
  public static KeySource parse(String text) {
    return parse(SETTING_KEY, text);
  }

  private static KeySource parse(String setting, String text) {
    if (text.startsWith(HEADER_PREFIX) && text.length() > HEADER_PREFIX.length()) {
      String name = text.substring(HEADER_PREFIX.length());
      // Tolerate a space after the colon; a header's name hardly ever begins with a space.
      String meant = name.strip();
      return new KeySource(
          false,
          message -> {
            Object value = message.header(name);
            return value == null && !meant.equals(name) ? message.header(meant) : value;
          });
    }
    if (text.startsWith(PROPERTY_PREFIX)) {
      MessageProperty property =
          MessageProperty.withKey(text.substring(PROPERTY_PREFIX.length()).strip());
      if (property == null) {
        throw new ConfigException(
            setting,
            text,
            "names no property that a message can have; use one of " + MessageProperty.keys());
      }
      return new KeySource(false, message -> message.property(property));
    }
    // A path that begins with an array index needs no dot: body[0].id is body.[0].id.
    String dotted = text.replaceFirst("^(body|data)\\[", "$1.[");
    boolean wellFormed = !MemberPath.steps(dotted).contains("");
    if (wellFormed && dotted.startsWith(BodyPath.VARIABLE)) {
      BodyPath path = BodyPath.of(dotted);
      return new KeySource(false, message -> path.textIn(message.delivery().body()));
    }
    if (wellFormed && dotted.startsWith(DATA_PREFIX)) {
      MemberPath path = MemberPath.of(dotted.substring(DATA_PREFIX.length()));
      return new KeySource(true, message -> inData(message, path));
    }
    return switch (text) {
      case NONE -> new KeySource(false, message -> null);
      case "id" -> new KeySource(true, KeySource::id);
      case "trace_id" ->
          new KeySource(
              true,
              message ->
                  message.envelope() == null
                      ? message.property(MessageProperty.CORRELATION_ID)
                      : message.envelope().traceId());
      case Keys.GROUP_AS_KEY -> new KeySource(false, KeySource::group);
      case Keys.QUEUE_AS_KEY -> new KeySource(false, message -> message.delivery().queue());
      default -> throw new ConfigException(setting, text, "must be " + FORM);
    };
  }

  /** The headers and metadata that this {@code kafka.key} value may read. */
  static List<String> headersOf(String text) {
    return switch (text) {
      case "id" -> ID_METADATA;
      case Keys.GROUP_AS_KEY -> List.of("rabbitmq.routing.key");
      default ->
          text.startsWith(HEADER_PREFIX)
              ? List.of(text.substring(HEADER_PREFIX.length()).strip())
              : List.of();
    };
  }

  /** Returns a key source that uses {@code fallback} for messages that lack this key. */
  public KeySource orElse(KeySource fallback) {
    return new KeySource(
        ofEnvelope,
        message -> {
          Object first = of(message);
          return first == null ? fallback.of(message) : first;
        });
  }

  /** Returns the record key, not yet encoded for the key converter; null for no key. */
  @Nullable Object of(InboundMessage message) {
    return key.apply(message);
  }

  /**
   * Returns a dead letter's key. With {@code message.format=babelqueue}, it is null if the key
   * would come from the envelope, for compatibility with release 1.0.0.
   */
  @Nullable Object ofDeadLetter(InboundMessage message) {
    return ofEnvelope && !message.isRaw() ? null : of(message);
  }

  private static @Nullable Object id(InboundMessage message) {
    Envelope envelope = message.envelope();
    if (envelope != null) {
      return envelope.id();
    }
    Object id = message.property(MessageProperty.ID);
    return id == null ? message.delivery().messageId() : id;
  }

  private static @Nullable Object group(InboundMessage message) {
    Object group = message.isRaw() ? message.property(MessageProperty.GROUP) : null;
    return group == null ? message.delivery().groupKey() : group;
  }

  /**
   * Reads a path in the payload. Without an envelope it tries the body's member {@code data}, then
   * the body itself.
   */
  private static @Nullable String inData(InboundMessage message, MemberPath path) {
    Envelope envelope = message.envelope();
    if (envelope != null) {
      return JsonScalars.at(PayloadReader.bytes(envelope), path);
    }
    String found = JsonScalars.at(message.delivery().body(), path.within("data"));
    return found == null ? JsonScalars.at(message.delivery().body(), path) : found;
  }
}
