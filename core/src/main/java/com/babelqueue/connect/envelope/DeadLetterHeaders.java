package com.babelqueue.connect.envelope;

import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The headers that say why a record is in a dead-letter topic. Sources and sinks add them to the
 * message's own headers, and never to the body (POI-2). Stateless.
 */
public final class DeadLetterHeaders {
  /** The reason as a stable code, such as {@code malformed_json}. */
  public static final String REASON = "bq-error-reason";

  /** An explanation of the reason for operators, which never includes the payload. */
  public static final String DETAIL = "bq-error-detail";

  /**
   * The broker and the queue or topic that the message was read from, such as {@code sqs:orders}.
   */
  public static final String ORIGIN = "bq-error-origin";

  /** The broker's identifier of the message: its native id, or partition and offset. */
  public static final String MESSAGE_ID = "bq-error-message-id";

  /**
   * The original record's timestamp in epoch milliseconds, on a dead letter that a sink passed to
   * Connect. The dead letter itself has the current time.
   */
  public static final String TIMESTAMP = "bq-error-timestamp";

  /**
   * The part of the body that the record holds, such as {@code 2/3}. Set only if the message does
   * not fit into one record.
   */
  public static final String PART = "bq-error-part";

  /**
   * The byte length of the message's headers, if they alone are too large for a record. The headers
   * are then written before the body, as a JSON list of names and values, and the combined bytes
   * are split into parts.
   */
  public static final String HEADER_BYTES = "bq-error-header-bytes";

  /**
   * The header for the value's encoding. It is {@code base64} if the value, or all parts together,
   * is Base64 text. Only StringConverter needs Base64, since it can write only UTF-8. For a {@link
   * PoisonRecord}, the header is {@code spliced} or {@code wrapped}.
   */
  public static final String ENCODING = "bq-error-encoding";

  /**
   * The body's length and checksum, set if a converter such as Avro's wraps the body. With them, a
   * reader can find the body in the value without that converter; see {@link #describe}.
   */
  public static final String BODY = "bq-error-body";

  /**
   * The topic that the message was meant for. Set only with {@link #BODY}, if the topic is known.
   */
  public static final String TOPIC = "bq-error-topic";

  /**
   * A unique id that all parts of a dead letter share. Set only if the source may have generated
   * the record's key, as for a compacted topic. A generated key contains this id, so readers can
   * recognize it.
   */
  public static final String ID = "bq-error-id";

  private DeadLetterHeaders() {}

  /** The value of {@link #BODY} for a range of bytes: the length, a colon, and CRC-32C in hex. */
  public static String describe(byte[] bytes, int from, int to) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, from, to - from);
    return (to - from) + ":" + HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
