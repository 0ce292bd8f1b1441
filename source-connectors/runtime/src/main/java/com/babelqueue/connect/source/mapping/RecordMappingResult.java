package com.babelqueue.connect.source.mapping;

import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** What becomes of a delivery before Connect has seen it. A {@link Poison} says why. */
public sealed interface RecordMappingResult {
  /**
   * It goes to Kafka, into its topic or into the dead-letter topic.
   *
   * @param record what {@code poll} returns
   * @param poison why it is a dead letter; null for an ordinary record
   * @param idempotencyKey what deduplication knows the message by (IDM-1); blank for none
   */
  record Produce(SourceRecord record, @Nullable Poison poison, String idempotencyKey)
      implements RecordMappingResult {}

  /** It goes the broker's own dead-letter way. */
  record Reject(Poison poison) implements RecordMappingResult {}

  /** It is too large for one record and goes to the dead-letter topic in these parts, in order. */
  record InParts(List<SourceRecord> records, Poison poison) implements RecordMappingResult {}

  /** It stays unsettled for a while. */
  record Hold(Poison poison) implements RecordMappingResult {}

  /** It goes back to its queue, since nothing else would keep all of it. */
  record Return(Poison poison) implements RecordMappingResult {}

  /** It stops the task. */
  record Fail(Poison poison) implements RecordMappingResult {}
}
