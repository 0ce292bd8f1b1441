package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.envelope.RecentTime;
import com.babelqueue.connect.logging.PrintableText;
import java.time.Clock;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** Creates copies of a record with the parts that a transform changes. Stateless. */
final class ChangedRecord {
  private ChangedRecord() {}

  /**
   * Returns the timestamp for a record whose message carries a time.
   *
   * @param millis the message's time in milliseconds since the epoch, not negative
   * @return {@code millis}, or the record's own timestamp if {@code millis} is too far in the
   *     future. Kafka would refuse such a record, and a source task would fail at every restart.
   */
  static Long timestamp(ConnectRecord<?> record, long millis, Clock clock) {
    return millis - clock.millis() > RecentTime.MAX_AHEAD_MILLIS
        ? record.timestamp()
        : (Long) millis;
  }

  static <R extends ConnectRecord<R>> R value(
      R record, @Nullable Schema schema, @Nullable Object value, Headers headers) {
    return record.newRecord(
        record.topic(),
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        schema,
        value,
        record.timestamp(),
        headers);
  }

  static <R extends ConnectRecord<R>> R topic(R record, String topic) {
    return record.newRecord(
        topic,
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value(),
        record.timestamp(),
        record.headers());
  }

  /**
   * Routes a record to a dead-letter topic, with the reason in its headers. Key and value are
   * unchanged, and this project's later transforms skip the record ({@link PutAsideHeaders}).
   *
   * @param reason a stable code
   * @param detail a sentence that quotes no value of the payload
   */
  static <R extends ConnectRecord<R>> R deadLetter(
      R record, String topic, String reason, String detail) {
    HeaderType type = HeaderType.like(record);
    Headers headers = new PutAsideHeaders(record.headers());
    type.set(headers, DeadLetterHeaders.REASON, reason);
    type.set(headers, DeadLetterHeaders.DETAIL, PrintableText.of(detail));
    return record.newRecord(
        topic,
        // Clears a source record's Kafka partition, since the dead-letter topic may have fewer
        // partitions.
        record instanceof SourceRecord ? null : record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value(),
        record.timestamp(),
        headers);
  }
}
