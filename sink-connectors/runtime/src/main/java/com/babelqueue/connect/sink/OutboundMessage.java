package com.babelqueue.connect.sink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.broker.idempotency.IdempotencyKeys;
import com.babelqueue.connect.broker.message.DigestedId;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The message that a sender gets for a record: the body, and the values that the sender may put
 * into the broker's native fields (CON-5). Immutable, provided that nobody changes its arrays; any
 * thread may read it.
 */
public final class OutboundMessage {
  private final String destination;
  private final @Nullable String route;
  private final byte[] body;
  private final @Nullable Envelope envelope;
  private final int attempts;
  private final List<NativeHeader> headers;
  private final MessageProperties properties;
  private final boolean raw;
  private final @Nullable Object id;
  private final byte @Nullable [] key;
  private final @Nullable Duration delay;
  private final Object location;
  private final UnaryOperator<String> variables;
  private final @Nullable Function<NameTemplate, @Nullable String> ids;
  private final @Nullable Long idTimestamp;
  private final UnaryOperator<String> groupVariables;
  private final Consumer<NameTemplate> onMissingGroup;

  private OutboundMessage(Builder builder) {
    this.destination = Objects.requireNonNull(builder.destination, "destination");
    this.route = builder.route;
    this.body = Objects.requireNonNull(builder.body, "body");
    this.envelope = builder.envelope;
    this.attempts = builder.attempts;
    this.headers = builder.headers;
    this.properties = builder.properties;
    this.raw = builder.raw;
    this.id = builder.id;
    this.key = builder.key;
    this.delay = builder.delay;
    this.location = builder.location;
    this.variables = builder.variables;
    this.ids = builder.ids;
    this.idTimestamp = builder.idTimestamp;
    this.groupVariables = Objects.requireNonNullElse(builder.groupVariables, variables);
    this.onMissingGroup = builder.onMissingGroup;
  }

  /**
   * Returns a builder.
   *
   * @param destination rendered from {@link SinkConfig#destination()}
   * @param body the bytes to send; not copied
   * @param location an object whose text is the record's topic, partition and offset, for logs and
   *     errors
   */
  public static Builder to(String destination, byte[] body, Object location) {
    return new Builder(destination, body, location);
  }

  /**
   * Returns the name of the queue, topic or exchange, rendered from {@link
   * SinkConfig#destination()}.
   */
  public String destination() {
    return destination;
  }

  /**
   * Returns the destination combined with its routing key, if any. The engine keeps one ordered
   * queue per value, and a refusal blocks only that queue.
   */
  public String queue() {
    return route == null ? destination : destination + " (" + route + ")";
  }

  /**
   * Returns the body to send (PRJ-1): the record's value as bytes. In an envelope, the attempts
   * counter is set to {@link #attempts()}.
   */
  public byte[] body() {
    return body;
  }

  /**
   * Returns the parsed envelope, whose members fill the broker's native fields. Its attempts count
   * may be stale; use {@link #attempts()}. Null if the body is sent raw (PRJ-3).
   */
  public @Nullable Envelope envelope() {
    return envelope;
  }

  /**
   * Returns the attempts count in {@link #body()}, derived from the record's attempts header and
   * its envelope (KFK-4); 0 for a raw body.
   */
  public int attempts() {
    return attempts;
  }

  /**
   * Returns the headers to copy to the message, sorted by name. Blank headers and the Kafka headers
   * of the BabelQueue contract are omitted (HDR-2, HDR-5, HDR-6). Values are Strings, {@code
   * byte[]} if they are not UTF-8, or typed by {@code headers.types}. A header that the sender
   * derives from the envelope overrides a copied header of the same name (HDR-3).
   *
   * <p>With {@code message.format} raw or auto, values are text or whatever {@link
   * SinkConfig#nativeFields} declares, and the headers of a {@linkplain #isRaw raw} message may be
   * blank or have the contract's names.
   */
  public List<NativeHeader> headers() {
    return headers;
  }

  /**
   * Whether this is an ordinary message (not an envelope) under {@code message.format} raw or auto,
   * or a tombstone. Such a message gets none of the default properties of an envelope, such as its
   * content type. False for an invalid envelope that {@code poison.policy=forward} sends under
   * {@code message.format=babelqueue}.
   */
  public boolean isRaw() {
    return raw;
  }

  /**
   * Returns the properties for which the broker has a field ({@link SinkConfig#nativeFields}). They
   * override values derived from an envelope. All other properties are among the {@link #headers}.
   */
  public MessageProperties properties() {
    return properties;
  }

  /**
   * Returns the key for {@code idempotency.store}, or null for none. It is {@code meta.id}, or a
   * raw message's id with its destination, since producers' ids need not be unique across queues.
   */
  public @Nullable String idempotencyKey() {
    return envelope == null
        ? IdempotencyKeys.withTimestamp(
            IdempotencyKeys.ofMessage(destination, route, id), idTimestamp)
        : IdempotencyKeys.ofEnvelope(envelope.id());
  }

  public byte @Nullable [] key() {
    return key;
  }

  /** Returns the delivery delay at the broker (DLY-3), or null for none. */
  public @Nullable Duration delay() {
    return delay;
  }

  /** Whether the delay is positive. Otherwise the message is a plain publish (DLY-1). */
  public boolean isDelayed() {
    return delay != null && !delay.isZero() && !delay.isNegative();
  }

  /** Returns the record's topic, partition and offset, for logs and errors. */
  public String location() {
    return location.toString();
  }

  /**
   * Renders a template, such as a reply address, for this record.
   *
   * @return null if a variable has no value
   */
  public @Nullable String render(NameTemplate template) {
    return template.render(variables);
  }

  /**
   * Renders a group, session or partition key, in which a key or header that is not UTF-8 is
   * hexadecimal. The task warns of the first record that lacks a value for a variable.
   *
   * @param template the template, or null if none is set; the result is then null
   */
  public @Nullable String renderGroup(@Nullable NameTemplate template) {
    if (template == null) {
      return null;
    }
    String group = template.render(groupVariables);
    if (group == null) {
      onMissingGroup.accept(template);
    }
    return group;
  }

  /**
   * Renders a template for an id, keeping the topic, partition and offset unique even if transforms
   * merge topics (SINK-7).
   */
  public @Nullable String renderId(NameTemplate template) {
    return ids == null ? render(template) : ids.apply(template);
  }

  /**
   * Returns the text of a record header, even if it is not copied to the message; null if it is
   * absent.
   */
  public @Nullable String header(String name) {
    return variables.apply(SinkConfig.VARIABLE_HEADER + name);
  }

  /** Whether the record asks to be delivered even if its id was seen before (HDR-10). */
  public boolean isReplay() {
    return header(ContractHeaders.REPLAY_BYPASS) != null;
  }

  /**
   * Returns the id by which a broker detects duplicates: {@code meta.id}, or for a {@linkplain
   * #isReplay replay} and any other message a stable digest of the body and the record's position.
   * The position alone is ambiguous, since other clusters and recreated topics have the same
   * offsets.
   */
  public String deduplicationId() {
    String id = envelope == null || isReplay() ? null : envelope.id();
    return id == null ? DigestedId.of(location() + ' ' + new String(body, ISO_8859_1)) : id;
  }

  /** Returns the approximate size in memory, in bytes. */
  public int size() {
    int size = body.length + (key == null ? 0 : key.length);
    for (NativeHeader header : headers) {
      size +=
          header.name().length()
              + (header.value() instanceof byte[] bytes
                  ? bytes.length
                  : String.valueOf(header.value()).length());
    }
    return size;
  }

  /** Builds a message. Not thread-safe. */
  public static final class Builder {
    private final String destination;
    private final byte[] body;
    private final Object location;
    private @Nullable String route;
    private @Nullable Envelope envelope;
    private int attempts;
    private List<NativeHeader> headers = List.of();
    private MessageProperties properties = MessageProperties.NONE;
    private boolean raw;
    private @Nullable Object id;
    private byte @Nullable [] key;
    private @Nullable Duration delay;
    private UnaryOperator<String> variables = variable -> null;
    private @Nullable Function<NameTemplate, @Nullable String> ids;
    private @Nullable Long idTimestamp;
    private @Nullable UnaryOperator<String> groupVariables;
    private Consumer<NameTemplate> onMissingGroup = template -> {};

    private Builder(String destination, byte[] body, Object location) {
      this.destination = destination;
      this.body = body;
      this.location = location;
    }

    /** Sets {@link SinkConfig#route()} rendered for this record; null for none. */
    public Builder route(@Nullable String rendered) {
      this.route = rendered;
      return this;
    }

    /** Sets the parsed envelope and the value of {@link OutboundMessage#attempts()}. */
    public Builder envelope(Envelope scanned, int reconciled) {
      this.envelope = scanned;
      this.attempts = reconciled;
      return this;
    }

    public Builder headers(List<NativeHeader> carried) {
      this.headers = List.copyOf(carried);
      return this;
    }

    public Builder properties(MessageProperties inFields) {
      this.properties = inFields;
      return this;
    }

    /**
     * Marks the message as raw (not an envelope), with an id of any type that {@link
     * MessageProperties} allows, or null.
     */
    public Builder raw(@Nullable Object messageId) {
      this.raw = true;
      this.id = messageId;
      return this;
    }

    public Builder key(byte @Nullable [] recordKey) {
      this.key = recordKey;
      return this;
    }

    public Builder delay(@Nullable Duration wanted) {
      this.delay = wanted;
      return this;
    }

    public Builder variables(UnaryOperator<String> values) {
      this.variables = values;
      return this;
    }

    public Builder ids(Function<NameTemplate, @Nullable String> render) {
      this.ids = render;
      return this;
    }

    /** Sets the record's timestamp if the message id is the record's position; otherwise null. */
    public Builder idTimestamp(@Nullable Long timestamp) {
      this.idTimestamp = timestamp;
      return this;
    }

    /**
     * Sets the variables of {@link OutboundMessage#renderGroup}, which default to {@link
     * #variables}, and the callback for a variable without a value.
     */
    public Builder groups(UnaryOperator<String> values, Consumer<NameTemplate> warn) {
      this.groupVariables = values;
      this.onMissingGroup = warn;
      return this;
    }

    public OutboundMessage build() {
      return new OutboundMessage(this);
    }
  }
}
