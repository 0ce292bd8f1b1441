package com.babelqueue.connect.broker;

import com.babelqueue.connect.envelope.AsciiWhitespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One header, attribute or property of a broker's message in the type that the broker gave it.
 *
 * <p>Values are plain Java: {@code String}, {@code Boolean}, the integral and floating boxes,
 * {@code BigInteger}, {@code BigDecimal}, {@code byte[]}, {@code java.time.Instant}, {@code
 * java.util.UUID}, and {@code List} and {@code Map<String, ?>} of these. A client's own types are
 * converted by the broker's room, so that no runtime meets them.
 *
 * @param name the native name
 * @param value the typed value; null where the broker carries a header without a value
 */
public record NativeHeader(String name, @Nullable Object value) {
  /** Roughly what the Java objects around one value take. */
  private static final int OBJECT_BYTES = 32;

  /** Refuses a header without a name. */
  public NativeHeader {
    Objects.requireNonNull(name, "name");
  }

  /** Whether it has no value or a blank text, and so is no header beside an envelope (HDR-2). */
  public boolean isBlank() {
    return value == null || (value instanceof String text && AsciiWhitespace.isBlank(text));
  }

  /** The value of the first header of this name; null without one. */
  public static @Nullable Object valueOf(List<NativeHeader> headers, String name) {
    for (NativeHeader header : headers) {
      if (header.name.equals(name)) {
        return header.value;
      }
    }
    return null;
  }

  /** About how many bytes headers take in memory, however deeply their values are nested. */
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
