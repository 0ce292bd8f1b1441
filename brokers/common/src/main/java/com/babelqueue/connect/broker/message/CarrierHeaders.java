package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.HeaderText;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles carrier headers: the {@code mq_} headers that hold message properties, or other headers'
 * original types, in Kafka and on brokers. A producer's header with such a name is escaped with a
 * prefix. Stateless.
 */
public final class CarrierHeaders {

  /**
   * The header whose JSON object gives the original types of headers that were converted to another
   * type.
   */
  public static final String TYPES = MessageProperty.HEADER_PREFIX + "types";

  private static final String ESCAPE = MessageProperty.HEADER_PREFIX + "header_";

  private CarrierHeaders() {}

  /** Whether this is {@link #TYPES}, or the header of a message property. */
  public static boolean isCarrier(String name) {
    return name.equals(TYPES) || MessageProperty.withHeader(name) != null;
  }

  /** Whether the connectors rely on this header, so that no setting may rename or set it. */
  public static boolean isReserved(String name) {
    return name.equals(TYPES) || isInstruction(name) || ContractHeaders.PROJECTED.contains(name);
  }

  /**
   * Restores a header's value to its original type, as listed in {@code types}, the value of a
   * {@link #TYPES} header.
   */
  public static @Nullable Object typed(NativeHeader header, @Nullable Object types) {
    return restored(header, types(types));
  }

  /** Whether this Kafka header controls a sink or a redrive. */
  static boolean isInstruction(String name) {
    return name.startsWith("bq-")
        && (name.equals(ContractHeaders.ATTEMPTS)
            || name.equals(ContractHeaders.DELAY)
            || name.equals(ContractHeaders.ORIGINAL_TOPIC)
            || name.equals(ContractHeaders.SINK)
            || name.startsWith("bq-error-"));
  }

  /** Whether {@link #unescape} changes this name. */
  static boolean isEscaped(String name) {
    int start = 0;
    while (name.startsWith(ESCAPE, start)) {
      start += ESCAPE.length();
    }
    return start > 0 && (isCarrier(name.substring(start)) || isInstruction(name.substring(start)));
  }

  static String escape(String name) {
    return ESCAPE + name;
  }

  /** The name that a header had before it was escaped. */
  public static String unescape(String name) {
    return isEscaped(name) ? name.substring(ESCAPE.length()) : name;
  }

  /** Parses the value of a {@link #TYPES} header; null if it is not a JSON object. */
  static @Nullable Map<?, ?> types(@Nullable Object value) {
    String text = HeaderText.of(value);
    try {
      return text != null && ValueTypes.parse(text) instanceof Map<?, ?> types ? types : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Parses the last {@link #TYPES} header; null if it is absent or malformed. */
  static @Nullable Map<?, ?> typesIn(List<NativeHeader> headers) {
    return types(last(headers, TYPES));
  }

  /** Returns the value of the last header with this name; null if there is none. */
  public static @Nullable Object last(List<NativeHeader> headers, String name) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      if (headers.get(i).name().equals(name)) {
        return headers.get(i).value();
      }
    }
    return null;
  }

  /**
   * Restores a header's value to its type in {@code types}; returns the value unchanged if it
   * cannot be parsed as that type.
   */
  static @Nullable Object restored(NativeHeader header, @Nullable Map<?, ?> types) {
    Object type = types == null ? null : types.get(header.name());
    Object value = header.value();
    try {
      return type == null || value == null ? value : ValueTypes.restore(value, type);
    } catch (IllegalArgumentException e) {
      return value;
    }
  }

  /** Parses a header's value as a property's value; null if it is not valid for that property. */
  static @Nullable Object property(MessageProperty property, @Nullable Object value) {
    if (value == null || property.takes(value)) {
      return value;
    }
    return value instanceof byte[] ? null : property.parse(NativeText.of(value));
  }
}
