package com.babelqueue.connect.broker.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.amqp.models.AmqpMessageBody;
import com.azure.core.amqp.models.AmqpMessageBodyType;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import com.babelqueue.connect.broker.servicebus.internal.WholeBodies;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps the BabelQueue envelope contract to Service Bus: which application properties and message
 * fields carry the envelope's fields (ASB-1 to ASB-5). Stateless.
 */
public final class ServiceBusBinding {
  /** The application property with the envelope's schema version, for the schema version check. */
  public static final String SCHEMA_VERSION = "bq-schema-version";

  /**
   * The mapping for source and sink: four properties for envelope fields, the attempts rule (ASB-3)
   * and the schema version check.
   */
  public static final BrokerBinding BINDING =
      new BrokerBinding(
          "servicebus",
          Set.of(SCHEMA_VERSION, "bq-source-lang", "bq-created-at", "bq-delay"),
          AttemptsRule.SERVICEBUS,
          true,
          ServiceBusProperties.FIELDS);

  private static final String PREFIX = "servicebus.";

  private ServiceBusBinding() {}

  /**
   * Returns the bytes of a message's body. A data section is returned unchanged; {@link
   * WholeBodies} has already joined several sections into one. An AMQP value or sequence becomes
   * UTF-8 text unless it is binary. A map or list becomes JSON.
   */
  public static byte[] body(ServiceBusReceivedMessage message) {
    AmqpMessageBody body = message.getRawAmqpMessage().getBody();
    if (body.getBodyType() == AmqpMessageBodyType.DATA) {
      return body.getFirstData();
    }
    if (hasNullBody(message)) {
      return new byte[0];
    }
    Object value =
        AmqpValues.plain(
            body.getBodyType() == AmqpMessageBodyType.SEQUENCE
                ? body.getSequence()
                : body.getValue());
    if (value instanceof byte[] bytes) {
      return bytes;
    }
    return value == null ? new byte[0] : NativeText.of(value).getBytes(UTF_8);
  }

  /** Whether the body is AMQP's null, which is not the same as an empty one. */
  public static boolean hasNullBody(ServiceBusReceivedMessage message) {
    AmqpMessageBody body = message.getRawAmqpMessage().getBody();
    return body.getBodyType() == AmqpMessageBodyType.VALUE
        && WholeBodies.NULL_BODY.equals(body.getValue());
  }

  /**
   * Returns a message's application properties in plain types, including those for envelope fields.
   * They are sorted by name, since the SDK keeps no order.
   */
  public static List<NativeHeader> headers(ServiceBusReceivedMessage message) {
    Map<String, Object> properties = message.getApplicationProperties();
    List<NativeHeader> headers = new ArrayList<>(properties.size());
    new TreeMap<>(properties)
        .forEach((name, value) -> headers.add(new NativeHeader(name, AmqpValues.plain(value))));
    return headers;
  }

  /**
   * Returns Service Bus's metadata of a message as headers whose names begin with {@code
   * servicebus.}. Times are {@code Instant}, numbers are {@code Long}, and the rest is text. Absent
   * values are omitted.
   */
  public static List<NativeHeader> metadata(ServiceBusReceivedMessage message) {
    List<NativeHeader> metadata = new ArrayList<>();
    add(metadata, "message.id", messageId(message));
    add(metadata, "subject", message.getSubject());
    add(metadata, "correlation.id", text(SdkInternals.correlationId(message)));
    add(metadata, "content.type", message.getContentType());
    add(
        metadata,
        "content.encoding",
        message.getRawAmqpMessage().getProperties().getContentEncoding());
    add(metadata, "session.id", message.getSessionId());
    add(metadata, "partition.key", message.getPartitionKey());
    add(metadata, "sequence.number", message.getSequenceNumber());
    add(metadata, "enqueued.time", message.getEnqueuedTime());
    add(metadata, "scheduled.enqueue.time", message.getScheduledEnqueueTime());
    add(metadata, "to", message.getTo());
    add(metadata, "reply.to", message.getReplyTo());
    add(metadata, "reply.to.session.id", message.getReplyToSessionId());
    add(metadata, "dead.letter.source", message.getDeadLetterSource());
    MetadataHeaders.add(
        metadata, BINDING.attemptsRule().countHeader(), (long) deliveryCount(message));
    return metadata;
  }

  /** Returns the message id as text. The SDK's getter renders a binary id with Java escapes. */
  public static @Nullable String messageId(ServiceBusReceivedMessage message) {
    return text(SdkInternals.messageId(message));
  }

  private static @Nullable String text(@Nullable Object id) {
    Object plain = AmqpValues.plain(id);
    return plain == null ? null : NativeText.of(plain);
  }

  private static void add(List<NativeHeader> metadata, String name, @Nullable Object value) {
    MetadataHeaders.add(metadata, PREFIX + name, AmqpValues.plain(value));
  }

  /**
   * Returns the envelope schema version property with its type, or null if it is absent (GATE-2,
   * GATE-5).
   */
  public static @Nullable Object versionField(ServiceBusReceivedMessage message) {
    return AmqpValues.plain(message.getApplicationProperties().get(SCHEMA_VERSION));
  }

  /**
   * Returns the number of deliveries including this one, which is the contract's DeliveryCount
   * (ASB-3). AMQP's header counts only earlier deliveries, and the Java SDK returns it unchanged.
   */
  public static int deliveryCount(ServiceBusReceivedMessage message) {
    return (int) Math.min(Integer.MAX_VALUE, message.getDeliveryCount() + 1);
  }

  /** Returns the session id, or else the partition key, or null if the message has neither. */
  public static @Nullable String group(ServiceBusReceivedMessage message) {
    return message.getSessionId() == null ? message.getPartitionKey() : message.getSessionId();
  }
}
