package com.babelqueue.connect.broker.rabbitmq.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.HexText;
import com.babelqueue.connect.broker.model.dialect.RabbitMqDialect;
import com.babelqueue.connect.envelope.HeaderText;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.ContentHeaderPropertyWriter;
import com.rabbitmq.client.impl.ValueWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Preserves short strings that are not UTF-8, such as a binary message id, and values that need
 * {@link ExactTables}. The client cannot write invalid UTF-8 and replaces it when decoding, so
 * different ids become equal. The exact values therefore pass through the client as fields of an
 * internal header, {@link #HEADER}, which neither the broker nor Kafka sees.
 *
 * <p>One instance per connection, owned by the client's reading thread. The static methods are for
 * any thread.
 */
public final class BinaryStrings {
  /**
   * The internal header's name. It is random and never sent, so no publisher's header can match it.
   */
  public static final String HEADER = "binary-" + UUID.randomUUID();

  public static final String MESSAGE_ID = "message.id";
  public static final String CORRELATION_ID = "correlation.id";
  public static final String ROUTING_KEY = "routing.key";

  public static final String CONTENT_TYPE = "content.type";
  public static final String CONTENT_ENCODING = "content.encoding";
  public static final String REPLY_TO = "reply.to";
  public static final String TYPE = "type";
  public static final String APP_ID = "app.id";

  /**
   * The field of {@link #HEADER} that holds the timestamp property as a number if the timestamp is
   * not in seconds.
   */
  public static final String TIMESTAMP = "timestamp";

  /** The record header that carries a timestamp property that is not in seconds. */
  public static final String TIMESTAMP_HEADER = RabbitMqDialect.RAW_TIMESTAMP;

  /** The field for the whole encoded header table, present along with {@link #NAMED_HEADERS}. */
  private static final String TABLE = "table";

  /** The field with the wire bytes of just those headers that need {@link ExactTables}. */
  public static final String NAMED_HEADERS = "binary.headers";

  /** The basic properties in wire order, which is also the order of their flags. */
  private static final List<String> PROPERTIES =
      List.of(
          CONTENT_TYPE,
          CONTENT_ENCODING,
          "headers",
          "delivery.mode",
          "priority",
          CORRELATION_ID,
          REPLY_TO,
          "expiration",
          MESSAGE_ID,
          TIMESTAMP,
          TYPE,
          "user.id",
          APP_ID);

  /** The offset of the flags in a content header, after class, weight and body size. */
  private static final int FLAGS_AT = 12;

  private static final int FIRST_FLAG = 1 << 15;
  private static final int HEADERS_FLAG = 1 << 13;

  /** The class and method of basic.deliver. */
  private static final int DELIVER = (60 << 16) | 60;

  /**
   * Non-UTF-8 routing keys by channel, kept from a delivery's method frame until its content
   * header.
   */
  private final Map<Integer, byte[]> routingKeys = new HashMap<>();

  BinaryStrings() {}

  /** Returns a field's bytes if they are not UTF-8, otherwise null. */
  public static byte @Nullable [] of(BasicProperties properties, String field) {
    return (byte[]) all(properties).get(field);
  }

  /** Returns a field's preserved value from {@link #HEADER}, or else {@code decoded}. */
  public static @Nullable Object of(
      BasicProperties properties, String field, @Nullable Object decoded) {
    Object exact = all(properties).get(field);
    return exact == null ? decoded : exact;
  }

  /** Returns a property as text, using {@link HexText} if it is not UTF-8; null if absent. */
  public static @Nullable String text(
      BasicProperties properties, String field, @Nullable String decoded) {
    byte[] bytes = of(properties, field);
    if (bytes != null) {
      return HexText.of(bytes);
    }
    return decoded != null && HexText.isEncoded(decoded)
        ? HexText.of(decoded.getBytes(UTF_8))
        : decoded;
  }

  /**
   * Returns a delivery's header table as it was published. Adds {@link #TIMESTAMP_HEADER} if the
   * timestamp property is not in seconds.
   */
  public static Map<String, Object> headers(Map<String, Object> decoded) {
    if (!(decoded.get(HEADER) instanceof Map<?, ?> fields)) {
      return decoded;
    }
    Map<String, Object> headers =
        fields.get(TABLE) instanceof byte[] table
            ? ExactTables.read(ByteBuffer.wrap(table))
            : new HashMap<>(decoded);
    headers.remove(HEADER);
    if (fields.get(TIMESTAMP) instanceof Long seconds) {
      headers.put(TIMESTAMP_HEADER, ExactTables.largeTimestamp(seconds));
    }
    return headers;
  }

  private static Map<?, ?> all(BasicProperties properties) {
    Map<String, Object> headers = properties.getHeaders();
    return headers != null && headers.get(HEADER) instanceof Map<?, ?> fields ? fields : Map.of();
  }

  /** Copies the properties and sets a binary message id or correlation id, up to 255 bytes. */
  public static BasicProperties with(BasicProperties properties, String field, byte[] bytes) {
    Map<Object, Object> fields = new HashMap<>(all(properties));
    fields.put(field, bytes);
    Map<String, Object> headers = new HashMap<>();
    if (properties.getHeaders() != null) {
      headers.putAll(properties.getHeaders());
    }
    headers.put(HEADER, fields);
    return properties.builder().headers(headers).build();
  }

  /** Returns properties that the client publishes with their exact bytes. */
  public static BasicProperties toPublish(BasicProperties properties) {
    boolean exact =
        !all(properties).isEmpty()
            || ExactTables.isNeededFor(properties.getHeaders())
            || HexText.isEncoded(properties.getContentType())
            || HexText.isEncoded(properties.getContentEncoding())
            || HexText.isEncoded(properties.getReplyTo())
            || HexText.isEncoded(properties.getType())
            || HexText.isEncoded(properties.getAppId());
    return exact ? new Published(properties) : properties;
  }

  /** Saves the routing key from a basic.deliver frame if the key is not UTF-8. */
  void method(int channel, byte[] method) {
    ByteBuffer in = ByteBuffer.wrap(method);
    if (in.getInt() == DELIVER) {
      // Skip the consumer tag, the delivery tag and flag, and the exchange.
      shortString(in);
      in.position(in.position() + Long.BYTES + 1);
      shortString(in);
      byte[] key = shortString(in);
      if (key != null) {
        routingKeys.put(channel, key);
      }
    }
  }

  /**
   * Adds {@link #HEADER} to a content header that needs it.
   *
   * @param namedHeaders see {@link #NAMED_HEADERS}
   */
  byte[] header(int channel, byte[] contentHeader, byte[] namedHeaders) throws IOException {
    Map<String, Object> found = new HashMap<>();
    byte[] routingKey = routingKeys.remove(channel);
    if (routingKey != null) {
      found.put(ROUTING_KEY, routingKey);
    }
    if (namedHeaders.length > 0) {
      found.put(NAMED_HEADERS, namedHeaders);
    }
    try {
      int tableAt = scan(ByteBuffer.wrap(contentHeader), found);
      if (namedHeaders.length > 0) {
        int length = Integer.BYTES + ByteBuffer.wrap(contentHeader).getInt(tableAt);
        found.put(TABLE, Arrays.copyOfRange(contentHeader, tableAt, tableAt + length));
      }
      return found.isEmpty() ? contentHeader : withHeader(contentHeader, tableAt, found);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      // The client reports the malformed frame.
      return contentHeader;
    }
  }

  /**
   * Collects the properties that the client would change, and returns the header table's offset.
   */
  private static int scan(ByteBuffer in, Map<String, Object> found) {
    int flags = in.position(FLAGS_AT).getShort();
    int tableAt = 0;
    for (int i = 0; i < PROPERTIES.size(); i++) {
      int flag = FIRST_FLAG >> i;
      tableAt = flag == HEADERS_FLAG ? in.position() : tableAt;
      if ((flags & flag) == 0) {
        continue;
      }
      switch (PROPERTIES.get(i)) {
        case "headers" -> in.position(in.getInt() + in.position());
        case "delivery.mode", "priority" -> in.get();
        case TIMESTAMP -> {
          long seconds = in.getLong();
          if (!ExactTables.isInSeconds(seconds)) {
            found.put(TIMESTAMP, seconds);
          }
        }
        default -> {
          byte[] bytes = shortString(in);
          if (bytes != null) {
            found.put(PROPERTIES.get(i), bytes);
          }
        }
      }
    }
    return tableAt;
  }

  private static byte[] withHeader(byte[] contentHeader, int tableAt, Map<String, Object> found)
      throws IOException {
    ByteArrayOutputStream table = new ByteArrayOutputStream();
    new ValueWriter(new DataOutputStream(table)).writeTable(Map.of(HEADER, found));
    ByteBuffer in = ByteBuffer.wrap(contentHeader).position(tableAt);
    short flags = in.getShort(FLAGS_AT);
    int own = (flags & HEADERS_FLAG) == 0 ? 0 : in.getInt();
    return ByteBuffer.allocate(tableAt + table.size() + in.remaining())
        .put(contentHeader, 0, tableAt)
        .put(table.toByteArray())
        .put(in)
        .putShort(FLAGS_AT, (short) (flags | HEADERS_FLAG))
        .putInt(tableAt, table.size() - Integer.BYTES + own)
        .array();
  }

  /** Consumes a short string; returns its bytes if they are not UTF-8, otherwise null. */
  static byte @Nullable [] shortString(ByteBuffer in) {
    int length = Byte.toUnsignedInt(in.get());
    int from = in.position();
    in.position(from + length);
    for (int i = from; i < from + length; i++) {
      if (in.get(i) < 0) {
        byte[] bytes = new byte[length];
        in.get(from, bytes);
        return HeaderText.of(bytes) == null ? bytes : null;
      }
    }
    return null;
  }

  /** Outgoing properties that encode themselves, since the client would alter their values. */
  private static final class Published extends BasicProperties {
    private final BasicProperties original;

    Published(BasicProperties original) {
      this.original = original;
    }

    @Override
    public void writePropertiesTo(ContentHeaderPropertyWriter writer) throws IOException {
      Map<String, Object> headers = new HashMap<>();
      if (original.getHeaders() != null) {
        headers.putAll(original.getHeaders());
      }
      headers.remove(HEADER);
      Object timestamp = original.getTimestamp();
      if (timestamp == null && ExactTables.secondsOf(headers.get(TIMESTAMP_HEADER)) != null) {
        timestamp = ExactTables.secondsOf(headers.remove(TIMESTAMP_HEADER));
      }
      List<@Nullable Object> values =
          Arrays.asList(
              bytes(original.getContentType()),
              bytes(original.getContentEncoding()),
              headers.isEmpty() ? null : headers,
              original.getDeliveryMode(),
              original.getPriority(),
              of(original, CORRELATION_ID, original.getCorrelationId()),
              bytes(original.getReplyTo()),
              original.getExpiration(),
              of(original, MESSAGE_ID, original.getMessageId()),
              timestamp,
              bytes(original.getType()),
              original.getUserId(),
              bytes(original.getAppId()));
      for (Object value : values) {
        writer.writePresence(value != null);
      }
      writer.finishPresence();
      for (Object value : values) {
        if (value instanceof String text) {
          writer.writeShortstr(text);
        } else if (value instanceof byte[] bytes) {
          writer.writeOctet(bytes.length);
          write(bytes, writer);
        } else if (value instanceof Integer octet) {
          writer.writeOctet(octet);
        } else if (value instanceof Map) {
          write(ExactTables.write(headers), writer);
        } else if (value instanceof Long seconds) {
          writer.writeLonglong(seconds);
        } else if (value != null) {
          writer.writeTimestamp(original.getTimestamp());
        }
      }
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
      return text == null ? null : HexText.bytes(text);
    }

    private static void write(byte[] bytes, ContentHeaderPropertyWriter writer) throws IOException {
      for (byte octet : bytes) {
        writer.writeOctet(octet);
      }
    }
  }
}
