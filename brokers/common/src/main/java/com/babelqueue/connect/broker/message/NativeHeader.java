package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.envelope.AsciiWhitespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One header, attribute or property of a broker's message in the type that the broker gave it.
 *
 * <p>Values are plain Java: {@code String}, {@code Boolean}, boxed numbers, {@code BigInteger},
 * {@code BigDecimal}, {@code byte[]}, {@code java.time.Instant}, {@code java.util.UUID}, {@code
 * LabeledValue}, and {@code List} and {@code Map<String, ?>} of these. The broker's module converts
 * its client's types, so that the shared source and sink code never sees those types.
 *
 * @param name the native name
 * @param value the typed value; null where the broker carries a header without a value
 */
public record NativeHeader(String name, @Nullable Object value) {
  /** The approximate heap overhead of one value. */
  private static final int OBJECT_BYTES = 32;

  public NativeHeader {
    Objects.requireNonNull(name, "name");
  }

  /**
   * Whether the value is null or blank. The envelope contract treats such a header as absent
   * (HDR-2).
   */
  public boolean isBlank() {
    return value == null || (value instanceof String text && AsciiWhitespace.isBlank(text));
  }

  /** Returns the value of the first header with this name; null if there is none. */
  public static @Nullable Object valueOf(List<NativeHeader> headers, String name) {
    for (NativeHeader header : headers) {
      if (header.name.equals(name)) {
        return header.value;
      }
    }
    return null;
  }

  /** Estimates the heap size of headers in bytes, including nested values. */
  public static int sizeOf(List<NativeHeader> headers) {
    int bytes = 0;
    List<@Nullable Object> values = new ArrayList<>(headers.size());
    for (NativeHeader header : headers) {
      bytes += OBJECT_BYTES + header.name.length();
      values.add(header.value);
    }
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      bytes += OBJECT_BYTES;
      if (value instanceof String text) {
        bytes += text.length();
      } else if (value instanceof byte[] raw) {
        bytes += raw.length;
      } else if (value instanceof List<?> list) {
        values.addAll(list);
      } else if (value instanceof Map<?, ?> table) {
        values.addAll(table.keySet());
        values.addAll(table.values());
      }
    }
    return bytes;
  }
}
