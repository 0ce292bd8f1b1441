package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.message.NativeText;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Computes an upper bound of a record's size in Kafka, so that an oversized record is noticed
 * before Connect gets it. Stateless.
 */
public final class RecordSize {
  /**
   * The bytes for a batch header, a record header and the length fields of key, value and headers,
   * rounded up.
   */
  private static final int RECORD_OVERHEAD = 61 + 21 + 15;

  /** The bytes for the lengths of a header's key and value. */
  private static final int HEADER_OVERHEAD = 10;

  /** The most bytes UTF-8 spends on a UTF-16 unit. */
  private static final int BYTES_PER_CHAR = 3;

  private RecordSize() {}

  public static long upperBound(SourceRecord record) {
    long size = RECORD_OVERHEAD + length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      size += HEADER_OVERHEAD + length(header.key()) + length(header.value());
    }
    return size;
  }

  private static long length(@Nullable Object value) {
    if (value == null) {
      return 0;
    }
    if (value instanceof byte[] bytes) {
      return bytes.length;
    }
    // Use the worst case for short texts to avoid encoding them. Measure long texts, where the
    // overestimate would matter.
    String text = value instanceof String string ? string : NativeText.of(value);
    return text.length() <= 256
        ? (long) text.length() * BYTES_PER_CHAR
        : text.getBytes(StandardCharsets.UTF_8).length;
  }
}
