package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.source.Delivery;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A view of a delivery for computing keys, topics and headers. Each instance is used by one thread.
 */
final class InboundMessage {

  private final Delivery delivery;
  private final NativeFields fields;
  private final @Nullable Envelope envelope;
  private final boolean raw;

  private @Nullable MessageHead head;

  /**
   * Wraps a delivery.
   *
   * @param envelope null unless the body is an acceptable envelope
   * @param raw whether the message is bridged without an envelope ({@code message.format} raw or
   *     auto)
   */
  InboundMessage(Delivery delivery, NativeFields fields, @Nullable Envelope envelope, boolean raw) {
    this.delivery = delivery;
    this.fields = fields;
    this.envelope = envelope;
    this.raw = raw;
  }

  Delivery delivery() {
    return delivery;
  }

  @Nullable Envelope envelope() {
    return envelope;
  }

  boolean isRaw() {
    return raw;
  }

  /**
   * Returns the properties and headers. Properties that a sink stored in headers become properties
   * again.
   */
  MessageHead head() {
    if (head == null) {
      MessageProperties own =
          delivery.hasNullBody()
              ? delivery.properties().toBuilder()
                  .set(MessageProperty.BODY_KIND, BodyKind.NULL)
                  .build()
              : delivery.properties();
      head = fields.read(new MessageHead(own, delivery.typedHeaders()));
    }
    return head;
  }

  /** Returns the body; null if the broker or a header marks the body as null. */
  byte @Nullable [] body() {
    boolean none =
        delivery.hasNullBody()
            || (raw
                && delivery.body().length == 0
                && head().properties().bodyKind() == BodyKind.NULL);
    return none ? null : delivery.body();
  }

  /** Returns a property, preferring the envelope's value; null if the message has none. */
  @Nullable Object property(MessageProperty property) {
    String projected = envelope == null ? null : property.projectedFrom(envelope);
    return projected == null ? head().properties().get(property) : projected;
  }

  /**
   * Returns the message's header of this name, or else the metadata, property or envelope field
   * with that header name; null if none exists.
   */
  @Nullable Object header(String name) {
    Object value = CarrierHeaders.last(raw ? head().headers() : delivery.headers(), name);
    if (value == null) {
      value = CarrierHeaders.last(delivery.metadata(), name);
    }
    MessageProperty property = MessageProperty.withHeader(name);
    if (value == null && property != null) {
      return property(property);
    }
    if (value == null && envelope != null && ContractHeaders.PROJECTED.contains(name)) {
      Map<String, String> projected = new HashMap<>();
      ContractHeaders.project(envelope, envelope.attempts(), projected::put);
      return projected.get(name);
    }
    return value;
  }
}
