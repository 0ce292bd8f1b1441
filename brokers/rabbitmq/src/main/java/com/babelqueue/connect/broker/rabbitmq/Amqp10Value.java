package com.babelqueue.connect.broker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeText;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The body of a message that was published over AMQP 1.0 as a value or a sequence. RabbitMQ
 * delivers it in AMQP 1.0's encoding, and says so in the {@code type} property.
 *
 * <p>For any thread; do not modify the value.
 */
public record Amqp10Value(@Nullable Object value, BodyKind kind) {
  private static final String TYPE = "amqp-1.0";

  // The descriptors of a message's sections.
  private static final long SEQUENCE = 0x76;
  private static final long VALUE = 0x77;
  private static final long FOOTER = 0x78;

  /**
   * Decodes a body.
   *
   * @param type the message's {@code type} property
   * @return empty for any other body, and for a value that JSON cannot represent, such as a
   *     described type or a decimal, or that is too large or too deep to decode
   */
  public static Optional<Amqp10Value> of(@Nullable String type, byte[] body) {
    if (!TYPE.equals(type)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new Decoder(body).sections());
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns binary values unchanged, text as UTF-8, and others as JSON or text; null for AMQP's
   * null.
   */
  public byte @Nullable [] bytes() {
    if (value == null || value instanceof byte[]) {
      return (byte[]) value;
    }
    return NativeText.of(value).getBytes(UTF_8);
  }

  /**
   * Adds the body's kind to the properties. For an AMQP null, the source runtime adds the kind
   * instead.
   */
  public void describe(MessageProperties.Builder properties) {
    if (kind == BodyKind.TEXT) {
      properties.set(MessageProperty.BODY_KIND, kind);
    } else if (value != null) {
      properties.bodyValue(kind, value);
    }
  }

  /** Reads the type system of AMQP 1.0 (part 1 of the standard). For one thread. */
  private static final class Decoder {
    private static final int MAX_DEPTH = 32;

    /**
     * The most elements to decode. An element may take no bytes on the wire, but dozens on the
     * heap.
     */
    private static final int MAX_ELEMENTS = 250_000;

    private final ByteBuffer in;
    private int elements;

    Decoder(byte[] body) {
      this.in = ByteBuffer.wrap(body);
    }

    Amqp10Value sections() {
      long section = descriptor();
      if (section == VALUE) {
        int code = code();
        Object value = value(code, 0);
        require(!in.hasRemaining() || descriptor() == FOOTER);
        boolean string = (code == 0xa1 || code == 0xb1);
        return new Amqp10Value(
            value,
            string
                ? BodyKind.TEXT
                : value instanceof Map
                    ? BodyKind.MAP
                    : value instanceof List ? BodyKind.LIST : BodyKind.VALUE);
      }
      require(section == SEQUENCE);
      List<@Nullable Object> joined = new ArrayList<>();
      while (section == SEQUENCE) {
        if (!(value(code(), 0) instanceof List<?> items)) {
          throw new IllegalArgumentException("an AMQP sequence section does not hold a list");
        }
        joined.addAll(items);
        section = in.hasRemaining() ? descriptor() : FOOTER;
      }
      require(section == FOOTER);
      return new Amqp10Value(joined, BodyKind.SEQUENCE);
    }

    private long descriptor() {
      require(code() == 0);
      Object descriptor = value(code(), 1);
      if (descriptor instanceof Number number) {
        return number.longValue();
      }
      return switch (String.valueOf(descriptor)) {
        case "amqp:amqp-sequence:list" -> SEQUENCE;
        case "amqp:amqp-value:*" -> VALUE;
        case "amqp:footer:map" -> FOOTER;
        default -> 0;
      };
    }

    private @Nullable Object value(int code, int depth) {
      require(depth <= MAX_DEPTH && ++elements <= MAX_ELEMENTS);
      return switch (code) {
        case 0x40 -> null;
        case 0x41 -> true;
        case 0x42 -> false;
        case 0x56 -> in.get() != 0;
        case 0x43, 0x44 -> 0;
        case 0x50, 0x52, 0x53 -> code();
        case 0x51, 0x54, 0x55 -> in.get();
        case 0x60 -> Short.toUnsignedInt(in.getShort());
        case 0x61 -> in.getShort();
        case 0x70 -> Integer.toUnsignedLong(in.getInt());
        case 0x71 -> in.getInt();
        case 0x72 -> in.getFloat();
        case 0x73 -> Character.toString(in.getInt());
        case 0x80 -> new BigInteger(Long.toUnsignedString(in.getLong()));
        case 0x81 -> in.getLong();
        case 0x82 -> in.getDouble();
        case 0x83 -> Instant.ofEpochMilli(in.getLong());
        case 0x98 -> new UUID(in.getLong(), in.getLong());
        case 0xa0, 0xb0 -> bytes(code);
        case 0xa1, 0xb1, 0xa3, 0xb3 -> depth == 0 ? bytes(code) : text(bytes(code));
        case 0x45 -> List.of();
        case 0xc0, 0xd0, 0xe0, 0xf0 -> items(code, depth);
        case 0xc1, 0xd1 -> map(items(code, depth));
        default -> throw new IllegalArgumentException("this AMQP type cannot be converted to JSON");
      };
    }

    private byte[] bytes(int code) {
      int length = number(code);
      require(length <= in.remaining());
      byte[] bytes = new byte[length];
      in.get(bytes);
      return bytes;
    }

    private static Object text(byte[] bytes) {
      Object text = RabbitMqHeaders.text(bytes);
      require(text instanceof String);
      return text;
    }

    private List<@Nullable Object> items(int code, int depth) {
      int size = number(code);
      int end = in.position() + size;
      int count = number(code);
      // The elements of an array share one type code.
      int shared = code >= 0xe0 && in.position() < end ? code() : -1;
      List<@Nullable Object> items = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        items.add(value(shared < 0 ? code() : shared, depth + 1));
      }
      require(in.position() == end);
      return items;
    }

    private static Map<String, @Nullable Object> map(List<@Nullable Object> items) {
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      for (int i = 0; i + 1 < items.size(); i += 2) {
        Object key = items.get(i);
        // Refuse maps and lists as keys: JSON escapes a nested key again at each level, which
        // doubles its size.
        require(!(key instanceof Map || key instanceof List));
        map.put(key == null ? "null" : NativeText.of(key), items.get(i + 1));
      }
      // Refuse the map if keys of different types collided as text.
      require(map.size() * 2 == items.size());
      return map;
    }

    /** Reads a size or count: four bytes if the type code's upper nibble is odd, otherwise one. */
    private int number(int code) {
      int number = (code & 0x10) == 0 ? code() : in.getInt();
      require(number >= 0);
      return number;
    }

    private int code() {
      return Byte.toUnsignedInt(in.get());
    }

    private static void require(boolean condition) {
      if (!condition) {
        throw new IllegalArgumentException("the AMQP 1.0 body cannot be decoded");
      }
    }
  }
}
