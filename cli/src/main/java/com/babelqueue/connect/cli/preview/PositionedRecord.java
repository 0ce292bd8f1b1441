package com.babelqueue.connect.cli.preview;

import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a source's record with a fixed offset, so that WrapPayload generates the same id in every
 * run. Other getters delegate to the wrapped record, which tracks when it is read (CONNECT-28). For
 * one thread.
 */
final class PositionedRecord extends SourceRecord {
  private final SourceRecord record;
  private final long offset;
  private final Runnable offsetRead;

  PositionedRecord(SourceRecord record, long offset, Runnable offsetRead) {
    super(Map.of(), Map.of("sample", offset), record.topic(), record.kafkaPartition(), null, null);
    this.record = record;
    this.offset = offset;
    this.offsetRead = offsetRead;
  }

  /** Returns the plugin's record, unless a transform has replaced it with a new record. */
  static SourceRecord unwrap(SourceRecord transformed) {
    return transformed instanceof PositionedRecord own ? own.record : transformed;
  }

  @Override
  public Map<String, ?> sourceOffset() {
    offsetRead.run();
    return super.sourceOffset();
  }

  @Override
  public @Nullable Object key() {
    return record.key();
  }

  @Override
  public @Nullable Schema keySchema() {
    return record.keySchema();
  }

  @Override
  public @Nullable Object value() {
    return record.value();
  }

  @Override
  public @Nullable Schema valueSchema() {
    return record.valueSchema();
  }

  @Override
  public @Nullable Long timestamp() {
    return record.timestamp();
  }

  @Override
  public Headers headers() {
    return record.headers();
  }

  @Override
  public SourceRecord newRecord(
      String topic,
      @Nullable Integer partition,
      @Nullable Schema keySchema,
      @Nullable Object key,
      @Nullable Schema valueSchema,
      @Nullable Object value,
      @Nullable Long timestamp,
      Iterable<Header> headers) {
    return new PositionedRecord(
        record.newRecord(topic, partition, keySchema, key, valueSchema, value, timestamp, headers),
        offset,
        offsetRead);
  }
}
