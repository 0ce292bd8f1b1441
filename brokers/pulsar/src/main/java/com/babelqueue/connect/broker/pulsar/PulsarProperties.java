package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.envelope.HeaderText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Maps Pulsar's event time, key and ordering key to the broker-neutral {@link MessageProperties}
 * and back. Stateless.
 */
public final class PulsarProperties {

  /** The message properties that Pulsar has native fields for. */
  public static final NativeFields FIELDS =
      NativeFields.builder()
          .fields(time -> eventTime((Instant) time), MessageProperty.TIMESTAMP)
          .fields(
              key -> key instanceof byte[] ? key : textOrBytes(bytes(key)), MessageProperty.GROUP)
          .fields(key -> textOrBytes(bytes(key)), MessageProperty.PARTITION_KEY)
          .fields(kind -> kind == BodyKind.NULL ? kind : null, MessageProperty.BODY_KIND)
          .build();

  private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

  private PulsarProperties() {}

  /**
   * Truncates a time to milliseconds. Returns null unless it is after the epoch, as Pulsar
   * requires.
   */
  private static @Nullable Instant eventTime(Instant time) {
    return time.isAfter(Instant.EPOCH) && time.isBefore(LATEST)
        ? instant(time.toEpochMilli())
        : null;
  }

  private static @Nullable Instant instant(long millis) {
    return millis > 0 ? Instant.ofEpochMilli(millis) : null;
  }

  private static byte[] bytes(Object key) {
    return key instanceof byte[] bytes
        ? bytes
        : NativeText.of(key).getBytes(StandardCharsets.UTF_8);
  }

  private static Object textOrBytes(byte[] key) {
    String text = HeaderText.of(key);
    return text == null ? key : text;
  }

  public static MessageProperties read(Message<?> message) {
    byte[] binaryKey = PulsarBinding.binaryKey(message);
    return MessageProperties.builder()
        .set(MessageProperty.TIMESTAMP, instant(message.getEventTime()))
        .set(MessageProperty.GROUP, binaryKey == null ? PulsarBinding.group(message) : binaryKey)
        .set(
            MessageProperty.PARTITION_KEY,
            message.hasOrderingKey() ? textOrBytes(message.getOrderingKey()) : null)
        .build();
  }

  /**
   * Sets the body and the native fields of a message.
   *
   * @param fitted the properties as converted by {@link #FIELDS}
   * @param recordKey the key for a message without a group; null for none
   */
  public static void write(
      TypedMessageBuilder<byte[]> message,
      byte[] body,
      MessageProperties fitted,
      byte @Nullable [] recordKey) {
    message.value(fitted.bodyKind() == BodyKind.NULL ? null : body);
    Object group = fitted.get(MessageProperty.GROUP);
    if (group instanceof byte[] bytes) {
      message.keyBytes(bytes);
    } else {
      PulsarProjection.key(message, group == null ? recordKey : bytes(group));
    }
    Object orderingKey = fitted.get(MessageProperty.PARTITION_KEY);
    if (orderingKey != null) {
      message.orderingKey(bytes(orderingKey));
    }
    Instant time = fitted.timestamp();
    if (time != null) {
      message.eventTime(time.toEpochMilli());
    }
  }
}
