package com.babelqueue.connect.source.mapping;

import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** The outcome of mapping a delivery, before Connect sees it. A {@link Poison} gives the reason. */
public sealed interface RecordMappingResult {
  /**
   * The message is written to its topic or to the dead-letter topic.
   *
   * @param record what {@code poll} returns
   * @param poison why the record is a dead letter; null for an ordinary record
   * @param idempotencyKey the message's key for deduplication (IDM-1); blank for none
   */
  record Produce(SourceRecord record, @Nullable Poison poison, String idempotencyKey)
      implements RecordMappingResult {}

  /** The message is rejected, which leaves it to the broker's own dead-letter mechanism. */
  record Reject(Poison poison) implements RecordMappingResult {}

  /**
   * The message is too large for one record, and goes to the dead-letter topic in these parts, in
   * order.
   */
  record InParts(List<SourceRecord> records, Poison poison) implements RecordMappingResult {}

  /** The message is too large, and stays unsettled for a while. */
  record Hold(Poison poison) implements RecordMappingResult {}

  /**
   * The message is requeued, since no record or dead letter can be written without losing part of
   * the message.
   */
  record Return(Poison poison) implements RecordMappingResult {}

  record Fail(Poison poison) implements RecordMappingResult {}
}
