package com.babelqueue.connect.broker.rabbitmq.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.HexText;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Repairs a message's headers before the client decodes them.
 *
 * <p>The client closes the connection on deeply nested tables, and on the integer type {@code L},
 * which RabbitMQ accepts and other clients write. The broker would then redeliver that message, and
 * all others in flight, forever. The repair changes {@code L} to {@code l}, and a table or list
 * that is too deep arrives as its encoded bytes. Lengths do not change. Stateless.
 */
public final class ReadableHeaders {
  /** The deepest nesting of tables and lists that the client reads. */
  public static final int MAX_DEPTH = 32;

  /** The bytes for a content header's class, weight and body size. */
  private static final int FIXED_BYTES = 12;

  private static final int CONTENT_TYPE = 1 << 15;
  private static final int CONTENT_ENCODING = 1 << 14;
  private static final int HEADERS = 1 << 13;

  private static final int MORE_FLAGS = 1;

  private ReadableHeaders() {}

  /**
   * Rewrites, in place, the type codes of values that the client cannot read.
   *
   * @param contentHeader the payload of a frame; a malformed payload is left to the client
   * @return the headers that need {@link ExactTables}, as they are on the wire
   */
  public static byte[] repair(byte[] contentHeader) {
    ByteArrayOutputStream binary = new ByteArrayOutputStream(0);
    try {
      ByteBuffer in = ByteBuffer.wrap(contentHeader);
      in.position(FIXED_BYTES);
      int flags = in.getShort();
      for (int more = flags; (more & MORE_FLAGS) != 0; ) {
        more = in.getShort();
      }
      if ((flags & HEADERS) == 0) {
        return binary.toByteArray();
      }
      if ((flags & CONTENT_TYPE) != 0) {
        skip(in, Byte.toUnsignedInt(in.get()));
      }
      if ((flags & CONTENT_ENCODING) != 0) {
        skip(in, Byte.toUnsignedInt(in.get()));
      }
      int end = in.getInt() + in.position();
      while (in.position() < end) {
        int from = in.position();
        if (field(in, true, 0)) {
          binary.write(contentHeader, from, in.position() - from);
        }
      }
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      // The client reports the malformed frame.
    }
    return binary.toByteArray();
  }

  /**
   * Consumes a table or a list.
   *
   * @param named whether each value has a name before it, as in a table
   * @param depth the number of enclosing tables and lists
   * @return whether it needs {@link ExactTables}
   */
  private static boolean fields(ByteBuffer in, boolean named, int depth) {
    int length = in.getInt();
    int end = in.position() + length;
    boolean binary = false;
    while (in.position() < end) {
      binary |= field(in, named, depth);
    }
    return binary;
  }

  private static boolean field(ByteBuffer in, boolean named, int depth) {
    boolean binary = named && isEncodedName(in);
    return value(in, depth + 1) || binary;
  }

  /** Consumes a name; returns whether it needs {@link HexText}. */
  private static boolean isEncodedName(ByteBuffer in) {
    int from = in.position() + 1;
    if (BinaryStrings.shortString(in) != null) {
      return true;
    }
    int length = in.position() - from;
    if (length <= HexText.PREFIX.length() || in.get(from) != HexText.PREFIX.charAt(0)) {
      return false;
    }
    byte[] name = new byte[length];
    in.get(from, name);
    return HexText.isEncoded(new String(name, UTF_8));
  }

  /** Consumes and repairs a value; returns whether it needs {@link ExactTables}. */
  static boolean value(ByteBuffer in, int depth) {
    int at = in.position();
    char type = (char) in.get();
    switch (type) {
      case 'F', 'A' -> {
        if (depth <= MAX_DEPTH) {
          return fields(in, type == 'F', depth);
        }
        in.put(at, (byte) 'x');
        skip(in, in.getInt());
      }
      case 'L' -> {
        in.put(at, (byte) 'l');
        skip(in, Long.BYTES);
      }
      case 'S', 'x' -> skip(in, in.getInt());
      case 'T' -> {
        return !ExactTables.fitsDate(in.getLong());
      }
      case 'l', 'd' -> skip(in, Long.BYTES);
      case 'I', 'i', 'f' -> skip(in, Integer.BYTES);
      case 's', 'u' -> skip(in, Short.BYTES);
      case 'b', 'B', 't' -> skip(in, Byte.BYTES);
      case 'D' -> skip(in, Byte.BYTES + Integer.BYTES);
      case 'V' -> {}
      default -> throw new IllegalArgumentException("unknown type");
    }
    return false;
  }

  private static void skip(ByteBuffer in, int bytes) {
    in.position(in.position() + bytes);
  }
}
