package com.babelqueue.connect.envelope;

import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The headers that say why a record in a dead-letter topic is there, beside its native ones and
 * never in the body (POI-2). The same for sources and sinks. Stateless.
 */
public final class DeadLetterHeaders {
  /** A stable code, such as {@code malformed_json}. */
  public static final String REASON = "bq-error-reason";

  /** What an operator needs beside it; never the payload. */
  public static final String DETAIL = "bq-error-detail";

  /** The broker and the queue or topic it was read from, such as {@code sqs:orders}. */
  public static final String ORIGIN = "bq-error-origin";

  /** What the broker calls the message: its native id, or partition and offset. */
  public static final String MESSAGE_ID = "bq-error-message-id";

  /** Which part of the body it holds, such as {@code 2/3}; only where one record is too small. */
  public static final String PART = "bq-error-part";

  /**
   * How many bytes at the beginning of the first parts are the message's headers, as a JSON list of
   * names and values; only where headers alone are too large for a record.
   */
  public static final String HEADER_BYTES = "bq-error-header-bytes";

  /**
   * {@code base64} where the value, or all parts together, is the Base64 text of what it would
   * otherwise be; only with StringConverter, which cannot write other bytes than UTF-8. Or the
   * {@link PoisonRecord#encoding} of a poison record.
   */
  public static final String ENCODING = "bq-error-encoding";

  /**
   * The length and checksum of the body that a converter such as Avro's has put into a format of
   * its own, so that it can be found in the value without that converter; see {@link #describe}.
   */
  public static final String BODY = "bq-error-body";

  /** The topic that the message was meant for; only beside {@link #BODY}, and where it is known. */
  public static final String TOPIC = "bq-error-topic";

  /**
   * A unique id, the same in all parts; only where the source may have generated keys, as for a
   * compacted topic. A key that contains this id is not the message's.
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
