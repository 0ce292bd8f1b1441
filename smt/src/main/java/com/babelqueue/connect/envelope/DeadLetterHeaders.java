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
   * The part of the body that the record holds, such as {@code 2/3}. Set only if the message does
   * not fit into one record.
   */
  public static final String PART = "bq-error-part";

  /**
   * The number of leading bytes in the joined parts that hold the message's headers, as a JSON list
   * of names and values. Set only if the headers alone are too large for a record.
   */
  public static final String HEADER_BYTES = "bq-error-header-bytes";

  /**
   * The value's encoding. It is {@code base64} if the value, or all parts together, is Base64 text,
   * which is only needed with StringConverter, since that can write only UTF-8. A poison record has
   * its {@link PoisonRecord#encoding} here.
   */
  public static final String ENCODING = "bq-error-encoding";

  /**
   * The length and checksum of a body that a converter such as Avro's has wrapped in its own
   * format. They let a reader find the body in the value without that converter; see {@link
   * #describe}.
   */
  public static final String BODY = "bq-error-body";

  /**
   * The topic that the message was meant for. Set only together with {@link #BODY}, and if it is
   * known.
   */
  public static final String TOPIC = "bq-error-topic";

  /**
   * A unique id that all parts of a dead letter share. Set only if the source may have generated
   * record keys, as for a compacted topic. A key that contains this id was generated.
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
