package com.babelqueue.connect.broker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.HexText;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.Envelope;
import com.rabbitmq.client.AMQP;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies envelope fields to an outgoing message's basic properties and header table (PRJ-5).
 *
 * <p>The integers are signed 32-bit fields (AMQP's {@code I}), as the Java and PHP clients write
 * them, so consumers that compare types see no difference. Blank values are left out (PRJ-2); there
 * is no {@code timestamp} (RMQ-2).
 *
 * <p>AMQP's short strings hold 255 bytes. A longer {@code type} causes an {@link
 * UnfitMessageException}, since consumers select messages by type. A longer {@code correlation_id}
 * or {@code message_id} is left out, never truncated, since the body holds both values too (PRJ-1).
 *
 * <p>Stateless; for any thread.
 */
public final class RabbitMqProjection {
  /** The longest short string of AMQP, in UTF-8 bytes: names, keys and text properties. */
  public static final int MAX_SHORT_STRING_BYTES = 255;

  /** The reason code for a value that no AMQP field can hold. */
  public static final String ILLEGAL = "illegal";

  private static final String APP_ID = "babelqueue";
  private static final String CONTENT_TYPE = "application/json";
  private static final String CONTENT_ENCODING = "utf-8";
  private static final int PERSISTENT = 2;

  private static final Set<String> CONTRACT = RabbitMqBinding.of(false).contractNames();

  /**
   * Headers that RabbitMQ acts on, which are never taken from a record. CC and BCC route a message
   * to further queues, and a text value in either closes the channel. The other headers record the
   * original message's deliveries, dead-lettering, forwarding and delay.
   */
  private static final Set<String> RESERVED_HEADERS =
      Set.of(
          "CC",
          "BCC",
          "x-acquired-count",
          "x-death",
          "x-delay",
          "x-delivery-count",
          "x-first-death-exchange",
          "x-first-death-queue",
          "x-first-death-reason",
          "x-last-death-exchange",
          "x-last-death-queue",
          "x-last-death-reason",
          "x-opt-deaths",
          "x-received-from",
          "x-routed-by",
          "x-shovelled",
          "x-shovelled-timestamp",
          "x-stream-offset");

  private RabbitMqProjection() {}

  /**
   * Builds a message's basic properties.
   *
   * @param envelope null if the body is not an envelope; the message then gets only headers, a
   *     content type and persistence (PRJ-3)
   * @param attempts the attempt count, the same as in the body (RMQ-4)
   * @param headers the other headers. Names reserved for envelope fields are always left out
   *     (RMQ-5, HDR-3), since the client's header table is unordered and cannot give the envelope's
   *     value precedence
   * @throws UnfitMessageException if the URN or a header's name is too long
   */
  public static AMQP.BasicProperties of(
      @Nullable Envelope envelope, int attempts, List<NativeHeader> headers)
      throws UnfitMessageException {
    List<NativeHeader> table = outOfBand(headers, CONTRACT);
    AMQP.BasicProperties.Builder properties =
        new AMQP.BasicProperties.Builder().contentType(CONTENT_TYPE).deliveryMode(PERSISTENT);
    if (envelope != null) {
      String urn = envelope.urn();
      if (isTooLong(urn)) {
        throw new UnfitMessageException(
            ILLEGAL,
            "the URN is longer than the "
                + MAX_SHORT_STRING_BYTES
                + " bytes of AMQP's type property");
      }
      properties
          .type(urn)
          .correlationId(fitting(envelope.traceId()))
          .messageId(fitting(envelope.id()))
          .appId(APP_ID)
          .contentEncoding(CONTENT_ENCODING);
      addContract(table, envelope, attempts);
    }
    Map<String, Object> written = table.isEmpty() ? null : RabbitMqHeaders.write(table);
    return properties.headers(written).build();
  }

  /**
   * Returns the base properties of a raw-format message: its header table, and persistent delivery.
   *
   * @throws UnfitMessageException if a header's name is too long
   */
  public static AMQP.BasicProperties ofRaw(List<NativeHeader> headers)
      throws UnfitMessageException {
    List<NativeHeader> table = outOfBand(headers, Set.of());
    return new AMQP.BasicProperties.Builder()
        .deliveryMode(PERSISTENT)
        .headers(table.isEmpty() ? null : RabbitMqHeaders.write(table))
        .build();
  }

  /** Whether text is longer than a short string; null is not. */
  public static boolean isTooLong(@Nullable String text) {
    return text != null
        && text.length() > MAX_SHORT_STRING_BYTES / 3
        && text.getBytes(UTF_8).length > MAX_SHORT_STRING_BYTES;
  }

  /** Whether a name or property is too long when published as its {@link HexText#bytes}. */
  static boolean isTooLongAsBytes(String text) {
    return isTooLong(text) && HexText.bytes(text).length > MAX_SHORT_STRING_BYTES;
  }

  private static List<NativeHeader> outOfBand(List<NativeHeader> headers, Set<String> taken)
      throws UnfitMessageException {
    List<NativeHeader> carried = new ArrayList<>(headers.size() + CONTRACT.size());
    for (NativeHeader header : headers) {
      if (taken.contains(header.name()) || RESERVED_HEADERS.contains(header.name())) {
        continue;
      }
      if (isTooLongAsBytes(header.name())) {
        throw new UnfitMessageException(
            ILLEGAL, "a header's name is longer than " + MAX_SHORT_STRING_BYTES + " bytes");
      }
      carried.add(header);
    }
    return carried;
  }

  private static void addContract(List<NativeHeader> table, Envelope envelope, int attempts) {
    if (envelope.schemaVersion() != 0) {
      table.add(new NativeHeader(RabbitMqBinding.VERSION_HEADER, envelope.schemaVersion()));
    }
    if (envelope.lang() != null) {
      table.add(new NativeHeader(RabbitMqBinding.LANGUAGE_HEADER, envelope.lang()));
    }
    table.add(new NativeHeader(RabbitMqBinding.ATTEMPTS_HEADER, attempts));
  }

  private static @Nullable String fitting(@Nullable String text) {
    return isTooLong(text) ? null : text;
  }
}
