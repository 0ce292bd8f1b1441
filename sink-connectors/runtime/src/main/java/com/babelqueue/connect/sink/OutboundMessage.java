package com.babelqueue.connect.sink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.broker.DigestedId;
import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.idempotency.IdempotencyKeys;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.envelope.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a sender gets of a record: the body and all that a binding may project from it (CON-5).
 * Immutable, but for the arrays, which nobody changes; any thread may read it.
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
    this.onMissingGroup = builder.onMissingGroup;
  }

  /**
   * Begins a message.
   *
   * @param destination where it goes, rendered from {@link SinkConfig#destination()}
   * @param body the bytes to send; not copied
   * @param location whose text is topic, partition and offset of the record, for logs and errors
   */
  public static Builder to(String destination, byte[] body, Object location) {
    return new Builder(destination, body, location);
  }

  /** Where it goes: {@link SinkConfig#destination()} rendered for this record. */
  public String destination() {
    return destination;
  }

  /** What keeps its order, and is in trouble or not, by itself. */
  public String queue() {
    return route == null ? destination : destination + " (" + route + ")";
  }

  /** The native body (PRJ-1): the record's bytes, with another counter only if attempts differ. */
  public byte[] body() {
    return body;
  }

  /**
   * The scanned envelope to project from; its own counter may be older than {@link #attempts()}.
   * Null when the body is sent raw, without any projection (PRJ-3).
   */
  public @Nullable Envelope envelope() {
    return envelope;
  }

  /** The reconciled counter (KFK-4), the same as in {@link #body()}; 0 for a raw body. */
  public int attempts() {
    return attempts;
  }

  /**
   * The headers to carry beside the contract's own, sorted by name, none blank, none a contract
   * name of Kafka's (HDR-2, HDR-5, HDR-6). Values are Strings, or {@code byte[]} where the bytes
   * are no UTF-8 text, or what {@code headers.types} makes of them. A header of a name that the
   * target's binding projects itself loses (HDR-3).
   *
   * <p>With {@code message.format} raw or auto, values are text or whatever {@link
   * SinkConfig#nativeFields} declares, and those of a {@linkplain #isRaw raw} message may be blank
   * or have the names of the contract.
   */
  public List<NativeHeader> headers() {
    return headers;
  }

  /**
   * Whether it is an ordinary message of {@code message.format} raw or auto, which gets no content
   * type or other default. What {@code poison.policy=forward} sends in the format babelqueue is
   * not.
   */
  public boolean isRaw() {
    return raw;
  }

  /**
   * What to write into the fields that {@link SinkConfig#nativeFields} declares, over anything that
   * an envelope projects there. All other properties are among the {@link #headers}.
   */
  public MessageProperties properties() {
    return properties;
  }

  /**
   * What {@code idempotency.store} knows it by: {@code meta.id}, or a raw message's id together
   * with its destination, since producers need not choose ids that are unique across queues. Null
   * for none.
   */
  public @Nullable String idempotencyKey() {
    return envelope == null
        ? IdempotencyKeys.withTimestamp(
            IdempotencyKeys.ofMessage(destination, route, id), idTimestamp)
        : IdempotencyKeys.ofEnvelope(envelope.id());
  }

  /** The record's key; null when it has none. */
  public byte @Nullable [] key() {
    return key;
  }

  /** How long the message is to wait at the broker (DLY-3); null for no delay. */
  public @Nullable Duration delay() {
    return delay;
  }

  /** Topic, partition and offset of the record, for logs and errors. */
  public String location() {
    return location.toString();
  }

  /**
   * Another template for the same record, such as a reply address.
   *
   * @return null when the record has no value for a variable
   */
  public @Nullable String render(NameTemplate template) {
    return template.render(variables);
  }

  /**
   * The same for a group, session, partition key or routing key. The task warns of the first record
   * without a value.
   *
   * @param template null if it is not set, which gives null
   */
  public @Nullable String renderGroup(@Nullable NameTemplate template) {
    if (template == null) {
      return null;
    }
    String group = render(template);
    if (group == null) {
      onMissingGroup.accept(template);
    }
    return group;
  }

  /** The same for an id, in which topic, partition and offset name one record only (SINK-7). */
  public @Nullable String renderId(NameTemplate template) {
    return ids == null ? render(template) : ids.apply(template);
  }

  /** The text of a record's header, also of one that is not carried; null when it has none. */
  public @Nullable String header(String name) {
    return variables.apply(SinkConfig.VARIABLE_HEADER + name);
  }

  /**
   * What a broker can know a second copy by: {@code meta.id}. A body without one gets a digest of
   * itself and of where its record lies, the same however often it is sent. The place alone does
   * not tell: topics of two clusters, or one that was made anew, have the same offsets.
   */
  public String deduplicationId() {
    String id = envelope == null ? null : envelope.id();
    return id == null ? DigestedId.of(location() + ' ' + new String(body, ISO_8859_1)) : id;
  }

  /** The bytes it takes in memory, about. */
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

  /** Collects what is optional. For one thread. */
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

    /** Sets the scanned envelope and its reconciled counter. */
    public Builder envelope(Envelope scanned, int reconciled) {
      this.envelope = scanned;
      this.attempts = reconciled;
      return this;
    }

    /** Sets the headers, as {@link OutboundMessage#headers()} gives them. */
    public Builder headers(List<NativeHeader> carried) {
      this.headers = List.copyOf(carried);
      return this;
    }

    /** Sets the properties, as {@link OutboundMessage#properties()} gives them. */
    public Builder properties(MessageProperties inFields) {
      this.properties = inFields;
      return this;
    }

    /**
     * Makes it an ordinary message.
     *
     * @param messageId its id, whether the broker has a field for it or not; null for none
     */
    public Builder raw(@Nullable String messageId) {
      return rawWithId(messageId);
    }

    /** The same with an id in any type that {@link MessageProperties} allows. */
    public Builder rawWithId(@Nullable Object messageId) {
      this.raw = true;
      this.id = messageId;
      return this;
    }

    /** Sets the key; null for none. */
    public Builder key(byte @Nullable [] recordKey) {
      this.key = recordKey;
      return this;
    }

    /** Sets the delay; null for none. */
    public Builder delay(@Nullable Duration wanted) {
      this.delay = wanted;
      return this;
    }

    /** Sets where templates find their values. */
    public Builder variables(UnaryOperator<String> values) {
      this.variables = values;
      return this;
    }

    /** Sets what {@link OutboundMessage#renderId} calls. */
    public Builder ids(Function<NameTemplate, @Nullable String> render) {
      this.ids = render;
      return this;
    }

    /** Sets the record's timestamp, where the id is its position; null for none. */
    public Builder idTimestamp(@Nullable Long timestamp) {
      this.idTimestamp = timestamp;
      return this;
    }

    /** Sets what {@link OutboundMessage#renderGroup} calls when a template has no value. */
    public Builder onMissingGroup(Consumer<NameTemplate> warn) {
      this.onMissingGroup = warn;
      return this;
    }

    /** The message. */
    public OutboundMessage build() {
      return new OutboundMessage(this);
    }
  }
}
