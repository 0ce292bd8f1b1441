package com.babelqueue.connect.broker.message;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts properties and typed headers to and from Kafka headers. Each property and each header
 * becomes a Kafka header with readable text. {@link CarrierHeaders#TYPES} records the types of the
 * values that were not text. Stateless.
 */
public final class KafkaHeaders {

  private KafkaHeaders() {}

  /**
   * Returns the Kafka headers for a message's properties and headers. The caller writes each value
   * as its {@link NativeText}.
   *
   * @param bytes how the caller writes values that are bytes
   * @param escapesInstructions whether the message's own control headers, such as {@code bq-delay},
   *     are renamed, so that no sink acts on them
   */
  public static List<NativeHeader> write(
      MessageHead head, Bytes bytes, boolean escapesInstructions) {
    List<NativeHeader> written = new ArrayList<>(head.headers().size() + 8);
    Map<String, Object> types = new LinkedHashMap<>();
    BiConsumer<String, @Nullable Object> typed =
        (name, value) -> {
          written.add(new NativeHeader(name, value));
          if (value != null && !(value instanceof String)) {
            types.put(name, ValueTypes.of(value, bytes));
          } else if (MetadataHeaders.NAMES.contains(name)) {
            types.put(name, ValueTypes.STRING);
          } else {
            // If a name is repeated, the last header decides its type.
            types.remove(name);
          }
        };
    head.properties()
        .forEach((property, value) -> {
          if (property.isIdentifier()) {
            typed.accept(property.header(), value);
          } else {
            written.add(new NativeHeader(property.header(), NativeText.of(value)));
          }
        });
    for (NativeHeader header : head.headers()) {
      String name = header.name();
      boolean reserved =
          CarrierHeaders.isCarrier(name)
              || CarrierHeaders.isEscaped(name)
              || (escapesInstructions && CarrierHeaders.isInstruction(name));
      typed.accept(reserved ? CarrierHeaders.escape(name) : name, header.value());
    }
    if (!types.isEmpty()) {
      written.add(new NativeHeader(CarrierHeaders.TYPES, NativeText.of(types)));
    }
    return written;
  }

  /**
   * Restores a message's properties and typed headers from Kafka headers, reversing {@link #write}.
   *
   * @param headers a record's headers, with unique names, and with UTF-8 values decoded to text
   * @throws IllegalArgumentException if a property's header has an invalid value; the error names
   *     the header, but never its value
   */
  public static MessageHead read(List<NativeHeader> headers) {
    Map<?, ?> types = CarrierHeaders.typesIn(headers);
    MessageProperties.Builder properties = MessageProperties.builder();
    List<NativeHeader> own = new ArrayList<>(headers.size());
    for (NativeHeader header : headers) {
      Object value = CarrierHeaders.restored(header, types);
      MessageProperty property = MessageProperty.withHeader(header.name());
      if (property != null) {
        Object parsed = CarrierHeaders.property(property, value);
        if (parsed == null && value != null) {
          throw new IllegalArgumentException(
              "header " + header.name() + " must be " + property.expected());
        }
        properties.set(property, parsed);
      } else if (!header.name().equals(CarrierHeaders.TYPES)) {
        own.add(new NativeHeader(CarrierHeaders.unescape(header.name()), value));
      } else if (types == null && value != null) {
        throw new IllegalArgumentException("header " + header.name() + " must be a JSON object");
      }
    }
    return new MessageHead(properties.build(), own);
  }

  /** Returns the type name that is needed to restore a scalar from its {@link NativeText}. */
  public static String typeOf(Object value) {
    return ValueTypes.of(value, Bytes.TEXT).toString();
  }

  public enum Bytes {
    UNCHANGED,
    /** The bytes become text if they are UTF-8, otherwise Base64. */
    TEXT,
    BASE64
  }
}
