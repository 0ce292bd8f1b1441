package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sample message for {@code preview}, independent of the broker.
 *
 * @param queue the queue, spelled as in {@link Delivery#queue}
 * @param body null for a message without a body
 * @param key the broker's ordering key, such as a group or a routing key
 * @param properties the properties for which the broker has a field; the others are in {@code
 *     headers}
 */
@SuppressWarnings("ArrayRecordComponent") // Samples are never compared.
public record SampleMessage(
    String queue,
    byte @Nullable [] body,
    @Nullable String key,
    MessageProperties properties,
    List<NativeHeader> headers) {

  /** Returns the body, or an empty one in place of null, for brokers without null bodies. */
  public byte[] bytes() {
    return body == null ? new byte[0] : body;
  }

  /** Returns a copy whose header values are text or bytes, for brokers without typed headers. */
  public SampleMessage withTextHeaders() {
    List<NativeHeader> texts =
        headers.stream()
            .map(header ->
                header.value() == null || header.value() instanceof byte[]
                    ? header
                    : new NativeHeader(header.name(), NativeText.of(header.value())))
            .toList();
    return new SampleMessage(queue, body, key, properties, texts);
  }

  /** Fills the builder with this sample as a first delivery, without metadata. */
  public DeliveryBuilder into(DeliveryBuilder reading) {
    return (body == null ? reading.nullBody() : reading.body(body))
        .headers(headers)
        .properties(properties)
        .messageId(properties.text(MessageProperty.ID))
        .group(key == null ? properties.text(MessageProperty.GROUP) : key)
        .deliveryCount(1);
  }
}
