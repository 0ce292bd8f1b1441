package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.NativeText;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message of {@code preview}, in the terms that all brokers share.
 *
 * @param queue as {@link Delivery#queue} names it
 * @param body null for a message without one
 * @param key the broker's ordering key, such as a group or a routing key
 * @param properties those for which the broker has a field; the others are among the headers
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record SampleMessage(
    String queue,
    byte @Nullable [] body,
    @Nullable String key,
    MessageProperties properties,
    List<NativeHeader> headers) {

  /** The body for a broker whose messages always have one. */
  public byte[] bytes() {
    return body == null ? new byte[0] : body;
  }

  /** The same for a broker whose headers are text or bytes. */
  public SampleMessage withTextHeaders() {
    List<NativeHeader> texts =
        headers.stream()
            .map(
                one ->
                    one.value() == null || one.value() instanceof byte[]
                        ? one
                        : new NativeHeader(one.name(), NativeText.of(one.value())))
            .toList();
    return new SampleMessage(queue, body, key, properties, texts);
  }

  /** Makes a first delivery of it, without any metadata. */
  public DeliveryBuilder into(DeliveryBuilder reading) {
    return (body == null ? reading.nullBody() : reading.body(body))
        .headers(headers)
        .properties(properties)
        .messageId(properties.text(MessageProperty.ID))
        .group(key == null ? properties.text(MessageProperty.GROUP) : key)
        .deliveryCount(1);
  }
}
