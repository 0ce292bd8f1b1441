package com.babelqueue.connect.broker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.BasicProperties;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures a message's content header, which AMQP 0-9-1 cannot split over frames. A header above
 * the negotiated frame size cannot be sent, however small the body. The client detects an oversized
 * header only after counting the message as published.
 *
 * <p>Stateless; for any thread.
 */
public final class HeaderFrame {
  /** The bytes for framing, class, weight, body size, flags and the one-byte properties. */
  private static final int FIXED_BYTES = 32;

  /** The bytes for a field's type and length. */
  private static final int FIELD_BYTES = 5;

  private HeaderFrame() {}

  /**
   * Returns an upper bound of the frame's size in bytes.
   *
   * @param properties its header table must have only types that the client encodes
   */
  public static int size(BasicProperties properties) {
    int size =
        FIXED_BYTES
            + shortText(properties.getType())
            + shortText(properties.getCorrelationId())
            + shortText(properties.getMessageId())
            + shortText(properties.getAppId())
            + shortText(properties.getContentType())
            + shortText(properties.getContentEncoding())
            + shortText(properties.getReplyTo())
            + shortText(properties.getExpiration());
    if (properties.getHeaders() != null) {
      size += Integer.BYTES;
      for (Map.Entry<String, Object> header : properties.getHeaders().entrySet()) {
        size += shortText(header.getKey()) + FIELD_BYTES + value(header.getValue());
      }
    }
    return size;
  }

  private static int shortText(@Nullable String text) {
    return text == null ? 0 : 1 + text.getBytes(UTF_8).length;
  }

  private static int value(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().mapToInt(item -> FIELD_BYTES + value(item)).sum();
    }
    if (value instanceof Map<?, ?> table) {
      return table.entrySet().stream()
          .mapToInt(field ->
              shortText(String.valueOf(field.getKey())) + FIELD_BYTES + value(field.getValue()))
          .sum();
    }
    if (value instanceof String text) {
      return text.getBytes(UTF_8).length;
    }
    return value instanceof byte[] bytes ? bytes.length : Long.BYTES;
  }
}
