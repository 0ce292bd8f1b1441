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

/** A delivery as keys, templates and headers see it. Used by the engine's thread alone. */
final class InboundMessage {

  private final Delivery delivery;
  private final NativeFields fields;
  private final @Nullable Envelope envelope;
  private final boolean raw;

  /** Null until somebody asks. */
  private @Nullable MessageHead head;

  /**
   * @param envelope null unless the body is an acceptable one
   * @param raw whether it is an ordinary message of {@code message.format} raw or auto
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

  /** Its properties and headers, with all that a sink had to carry in headers restored. */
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

  /** Null for a message without a body, even if its broker could only say so in a header. */
  byte @Nullable [] body() {
    boolean none =
        delivery.hasNullBody()
            || (raw
                && delivery.body().length == 0
                && head().properties().bodyKind() == BodyKind.NULL);
    return none ? null : delivery.body();
  }

  /** Null where the message has none, as with all that follow. */
  @Nullable Object property(MessageProperty property) {
    String projected = envelope == null ? null : property.projectedFrom(envelope);
    return projected == null ? head().properties().get(property) : projected;
  }

  /** The message's own header, or else the one that its record may get under that name. */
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
