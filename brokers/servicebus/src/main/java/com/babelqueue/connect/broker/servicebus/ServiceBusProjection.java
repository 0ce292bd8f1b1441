package com.babelqueue.connect.broker.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds Service Bus messages from envelopes, as {@link ServiceBusBinding} specifies (PRJ-5), and
 * from raw-format messages ({@link ServiceBusProperties}).
 *
 * <p>Numbers are AMQP numbers (ASB-1). The schema version is an {@code int}, the usual integer of
 * the Java and .NET SDKs, and readers must accept any width (GATE-5). The creation time and the
 * delay need a {@code long}. Blank and zero values are omitted (PRJ-2), and {@code attempts} is
 * never copied. Other headers cannot override envelope fields, and binary ones become strings, in
 * Base64 if they are not text (HDR-3, ASB-5).
 *
 * @param message the message to send, or null if Service Bus can never accept it
 * @param unfit why Service Bus can never accept the message, or null if it can
 * @param headerBytes an upper bound for the bytes of the message's fields and application
 *     properties
 */
public record ServiceBusProjection(
    @Nullable ServiceBusMessage message, @Nullable Unfit unfit, int headerBytes) {
  private static final String CONTENT_TYPE = "application/json";

  /**
   * The properties in which Service Bus records why it dead-lettered a message. They are not sent,
   * since they would mark a live message as a dead letter. Service Bus's other bookkeeping is in
   * annotations, which no header can set.
   */
  private static final Set<String> DEAD_LETTER_NOTES =
      Set.of("DeadLetterReason", "DeadLetterErrorDescription");

  /** Service Bus's limit of one application property, in bytes. */
  private static final int MAX_PROPERTY_BYTES = 32 * 1024;

  /** Service Bus's limit of all fields and application properties together, in bytes. */
  private static final int MAX_HEADER_BYTES = 64 * 1024;

  /** The most bytes that AMQP needs to encode the type and length of a name or a value. */
  private static final int OVERHEAD = 10;

  /** The last year that Service Bus's time type can represent. */
  private static final int LAST_YEAR = 9999;

  /**
   * Builds a message without sending it.
   *
   * @param body the body's bytes; not copied
   * @param fields the rest of the message
   */
  public static ServiceBusProjection of(byte[] body, Fields fields) {
    ServiceBusMessage message =
        new ServiceBusMessage(ServiceBusProperties.body(body, fields.properties()));
    if (!fields.raw()) {
      message.setContentType(CONTENT_TYPE);
    }
    carry(message, fields);
    if (fields.envelope() != null) {
      project(message, fields.envelope());
    }
    ServiceBusProperties.write(
        message, fields.properties(), fields.sessionId(), fields.partitionKey());
    if (fields.to() != null) {
      message.setTo(fields.to());
    }
    if (fields.replyTo() != null) {
      message.setReplyTo(fields.replyTo());
    }
    Unfit unfit = schedule(message, fields);
    if (unfit == null) {
      unfit = checkText(message);
    }
    int headerBytes = headerBytes(message);
    if (unfit == null) {
      unfit = checkSize(message, headerBytes);
    }
    return new ServiceBusProjection(unfit == null ? message : null, unfit, headerBytes);
  }

  private static void carry(ServiceBusMessage message, Fields fields) {
    Map<String, Object> properties = message.getApplicationProperties();
    List<NativeHeader> binary = new ArrayList<>();
    for (NativeHeader header : fields.headers()) {
      if ((fields.raw() || !ServiceBusBinding.BINDING.contractNames().contains(header.name()))
          && !DEAD_LETTER_NOTES.contains(header.name())) {
        if (header.value() instanceof byte[]) {
          binary.add(header);
        } else {
          properties.put(header.name(), AmqpValues.DOT_NET.amqp(header.value()));
        }
      }
    }
    if (!binary.isEmpty()) {
      // Convert binary headers to text here, since with message.format=babelqueue the sink runtime
      // does not.
      ServiceBusProperties.FIELDS
          .write(new MessageHead(MessageProperties.NONE, binary))
          .headers()
          .forEach(header -> properties.putIfAbsent(header.name(), header.value()));
    }
  }

  private static void project(ServiceBusMessage message, Envelope envelope) {
    if (envelope.urn() != null) {
      message.setSubject(envelope.urn());
    }
    if (envelope.traceId() != null) {
      message.setCorrelationId(envelope.traceId());
    }
    if (envelope.id() != null) {
      message.setMessageId(ServiceBusProperties.id(envelope.id()));
    }
    Map<String, Object> properties = message.getApplicationProperties();
    if (envelope.schemaVersion() > 0) {
      properties.put(ServiceBusBinding.SCHEMA_VERSION, envelope.schemaVersion());
    }
    if (envelope.lang() != null) {
      properties.put(ContractHeaders.SOURCE_LANG, envelope.lang());
    }
    if (envelope.createdAt() > 0) {
      properties.put(ContractHeaders.CREATED_AT, envelope.createdAt());
    }
  }

  /**
   * Schedules a delayed message; a delay of 0 or less is a plain publish (DLY-1). Returns why the
   * delay is impossible, or null.
   */
  private static @Nullable Unfit schedule(ServiceBusMessage message, Fields fields) {
    Duration delay = fields.delay();
    if (delay == null || delay.isZero() || delay.isNegative()) {
      return null;
    }
    OffsetDateTime at = fields.now().plus(delay).atOffset(ZoneOffset.UTC);
    if (at.getYear() > LAST_YEAR) {
      return new Unfit("delay", "the delay would end after the year " + LAST_YEAR);
    }
    message.setScheduledEnqueueTime(at);
    message.getApplicationProperties().put(ContractHeaders.DELAY, delay.toMillis());
    return null;
  }

  /**
   * Checks all text for unpaired surrogates, which JSON escapes can express but UTF-8 cannot. The
   * AMQP library would write them anyway, and the broker would close the connection.
   */
  private static @Nullable Unfit checkText(ServiceBusMessage message) {
    Map<String, Object> texts = new LinkedHashMap<>();
    texts.put("the URN", message.getSubject());
    texts.put("trace_id", message.getCorrelationId());
    texts.put("meta.id", message.getMessageId());
    texts.put("the session id", message.getSessionId());
    texts.put("the partition key", message.getPartitionKey());
    texts.put("To", message.getTo());
    texts.put("ReplyToSessionId", message.getReplyToSessionId());
    texts.put("ReplyTo", message.getReplyTo());
    message.getApplicationProperties().forEach((name, value) -> texts.put("header " + name, value));
    for (Map.Entry<String, Object> text : texts.entrySet()) {
      if (!ExactText.isWellFormed(text.getKey())
          || (text.getValue() instanceof String value && !ExactText.isWellFormed(value))) {
        return new Unfit(
            "invalid_message",
            text.getKey() + " has an unpaired surrogate, which is not valid Unicode");
      }
    }
    return null;
  }

  private static int headerBytes(ServiceBusMessage message) {
    int all =
        size(message.getSubject())
            + size(message.getCorrelationId())
            + size(message.getMessageId())
            + size(message.getContentType())
            + size(message.getSessionId())
            + size(message.getPartitionKey())
            + size(message.getTo())
            + size(message.getReplyToSessionId())
            + size(message.getRawAmqpMessage().getProperties().getContentEncoding())
            + size(message.getReplyTo());
    for (Map.Entry<String, Object> property : message.getApplicationProperties().entrySet()) {
      all += size(property.getKey()) + size(property.getValue());
    }
    return all;
  }

  private static @Nullable Unfit checkSize(ServiceBusMessage message, int all) {
    if (all <= MAX_PROPERTY_BYTES) {
      return null;
    }
    for (Map.Entry<String, Object> property : message.getApplicationProperties().entrySet()) {
      if (size(property.getKey()) + size(property.getValue()) > MAX_PROPERTY_BYTES) {
        return new Unfit(
            "headers_too_large",
            "property "
                + property.getKey()
                + " is larger than the "
                + MAX_PROPERTY_BYTES
                + " bytes that Service Bus allows");
      }
    }
    return all > MAX_HEADER_BYTES
        ? new Unfit(
            "headers_too_large",
            "all properties together are larger than the "
                + MAX_HEADER_BYTES
                + " bytes that Service Bus allows")
        : null;
  }

  private static int size(@Nullable Object value) {
    return value == null || value instanceof Number
        ? OVERHEAD
        : OVERHEAD + value.toString().getBytes(UTF_8).length;
  }

  /**
   * The parts of a message other than its body.
   *
   * @param envelope null if the body is not an envelope (PRJ-3)
   * @param headers the headers that are not envelope fields, sorted
   * @param properties the message's properties, which override the envelope's values and are
   *     overridden by sessionId, partitionKey, to and replyTo
   * @param raw whether this is a raw-format message, which gets no default content type and has no
   *     header names reserved for envelope fields
   * @param sessionId null or blank for no session
   * @param partitionKey null or blank for none; ignored if there is a session id, since Service Bus
   *     requires both to be equal
   * @param to null for none
   * @param replyTo null for none
   * @param delay how long Service Bus delays the message; null for no delay
   * @param now when the delay begins
   */
  public record Fields(
      @Nullable Envelope envelope,
      List<NativeHeader> headers,
      MessageProperties properties,
      boolean raw,
      @Nullable String sessionId,
      @Nullable String partitionKey,
      @Nullable String to,
      @Nullable String replyTo,
      @Nullable Duration delay,
      Instant now) {}

  /**
   * The reason why Service Bus can never accept a message.
   *
   * @param reason a short stable code
   * @param detail a readable explanation that names fields and limits, never values
   */
  public record Unfit(String reason, String detail) {}
}
