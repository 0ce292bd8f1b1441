package com.babelqueue.connect.broker.rabbitmq.internal;

import com.babelqueue.connect.broker.message.HexText;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.rabbitmq.client.impl.ValueReader;
import com.rabbitmq.client.impl.ValueWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the header tables that the client would corrupt. Such a table has a non-UTF-8
 * name (represented as {@link HexText}), or a timestamp that overflows a long in milliseconds, as
 * when a producer writes nanoseconds. The client handles all other scalar values. Stateless.
 */
public final class ExactTables {
  private static final String TIMESTAMP = "timestamp";
  private static final long FIRST_SECOND = Instant.parse("0001-01-01T00:00:00Z").getEpochSecond();
  private static final long LAST_SECOND = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

  private ExactTables() {}

  /** Whether a timestamp fits into the client's {@code Date}. */
  public static boolean fitsDate(long seconds) {
    return seconds >= Long.MIN_VALUE / 1000 && seconds <= Long.MAX_VALUE / 1000;
  }

  /** Whether a timestamp is in the years 1 to 9999. Any other has another unit than seconds. */
  static boolean isInSeconds(long timestamp) {
    return timestamp >= FIRST_SECOND && timestamp <= LAST_SECOND;
  }

  /** The header value for a timestamp that is not {@linkplain #isInSeconds in seconds}. */
  public static LabeledValue largeTimestamp(long seconds) {
    return new LabeledValue(TIMESTAMP, seconds);
  }

  /** The inverse of {@link #largeTimestamp}; null for any other value. */
  public static @Nullable Long secondsOf(@Nullable Object value) {
    return value instanceof LabeledValue labeled
            && labeled.label().equals(TIMESTAMP)
            && labeled.value() instanceof Long seconds
            && !isInSeconds(seconds)
        ? seconds
        : null;
  }

  /** Whether a value contains a name or timestamp that the client cannot write. */
  static boolean isNeededFor(@Nullable Object value) {
    if (value instanceof Map<?, ?> table) {
      for (Map.Entry<?, ?> field : table.entrySet()) {
        if (HexText.isEncoded((String) field.getKey()) || isNeededFor(field.getValue())) {
          return true;
        }
      }
      return false;
    }
    return value instanceof List<?> list
        ? list.stream().anyMatch(ExactTables::isNeededFor)
        : secondsOf(value) != null;
  }

  /**
   * Reads a table. If a name repeats, the first value wins, as in the client.
   *
   * @param in at the table's length, after {@link ReadableHeaders} has limited its depth
   */
  static Map<String, Object> read(ByteBuffer in) {
    Map<String, Object> table = new HashMap<>();
    for (int end = in.getInt() + in.position(); in.position() < end; ) {
      byte[] name = new byte[Byte.toUnsignedInt(in.get())];
      in.get(name);
      String text = HexText.of(name);
      Object value = value(in);
      if (!table.containsKey(text)) {
        table.put(text, value);
      }
    }
    return table;
  }

  private static @Nullable Object value(ByteBuffer in) {
    int from = in.position();
    byte type = in.get();
    if (type == 'F') {
      return read(in);
    }
    if (type == 'A') {
      List<@Nullable Object> list = new ArrayList<>();
      for (int end = in.getInt() + in.position(); in.position() < end; ) {
        list.add(value(in));
      }
      return list;
    }
    if (type == 'T' && !fitsDate(in.getLong(in.position()))) {
      return largeTimestamp(in.getLong());
    }
    ReadableHeaders.value(in.position(from), 0);
    // The client reads a value only as part of a table, so wrap the value in a table that has one
    // field with an empty name.
    int length = in.position() - from;
    ByteBuffer table = ByteBuffer.allocate(Integer.BYTES + 1 + length);
    table.putInt(1 + length).put((byte) 0).put(in.slice(from, length));
    try {
      return new ValueReader(new DataInputStream(new ByteArrayInputStream(table.array())))
          .readTable()
          .get("");
    } catch (IOException e) {
      throw new UncheckedIOException(
          "internal error: cannot decode a header value that the RabbitMQ client decoded earlier",
          e);
    }
  }

  /** Encodes a table, including its length. */
  static byte[] write(Map<?, ?> table) throws IOException {
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    for (Map.Entry<?, ?> field : table.entrySet()) {
      byte[] name = HexText.bytes((String) field.getKey());
      fields.write(name.length);
      fields.write(name);
      write(field.getValue(), new DataOutputStream(fields));
    }
    return withLength(fields);
  }

  private static void write(@Nullable Object value, DataOutputStream out) throws IOException {
    Long seconds = secondsOf(value);
    if (seconds != null) {
      out.write('T');
      out.writeLong(seconds);
    } else if (value instanceof Map<?, ?> table) {
      out.write('F');
      out.write(write(table));
    } else if (value instanceof List<?> list) {
      ByteArrayOutputStream items = new ByteArrayOutputStream();
      for (Object item : list) {
        write(item, new DataOutputStream(items));
      }
      out.write('A');
      out.write(withLength(items));
    } else {
      new ValueWriter(out).writeFieldValue(value);
    }
  }

  private static byte[] withLength(ByteArrayOutputStream content) {
    return ByteBuffer.allocate(Integer.BYTES + content.size())
        .putInt(content.size())
        .put(content.toByteArray())
        .array();
  }
}
