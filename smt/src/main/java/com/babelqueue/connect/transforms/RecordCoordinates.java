package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.PayloadText;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Derives an id for a record that stays the same when the record is read again. Stateless.
 *
 * <p>A record from Kafka is identified by its original topic, partition and offset. Several source
 * records may share a source offset, so their id also depends on key and value. A source record
 * without an offset gets a random id, because consumers would drop one of two messages with the
 * same id (IDM-1).
 */
final class RecordCoordinates {
  private RecordCoordinates() {}

  /**
   * Returns the record's id.
   *
   * @param space a name that distinguishes clusters whose topics have the same names
   * @param data the record's value as JSON
   * @throws IllegalArgumentException if the key or the source's position has no JSON form
   */
  static UUID id(ConnectRecord<?> record, String space, String data) {
    if (record instanceof SinkRecord sink) {
      return id(
          space, sink.originalTopic(), sink.originalKafkaPartition(), sink.originalKafkaOffset());
    }
    return record instanceof SourceRecord source
        ? id(space, asBuilt(source), data)
        : UUID.randomUUID();
  }

  /**
   * Returns a copy with the source offset that the record was created with. A SourceRecord subclass
   * may override {@code sourceOffset()} to report a different offset later.
   */
  private static SourceRecord asBuilt(SourceRecord record) {
    return record.newRecord(
        record.topic(), null, null, record.key(), null, record.value(), record.timestamp());
  }

  private static UUID id(String space, SourceRecord source, String data) {
    return source.sourceOffset() != null && !source.sourceOffset().isEmpty()
        ? id(
            space,
            source.topic(),
            sorted(source.sourcePartition()),
            sorted(source.sourceOffset()),
            source.key(),
            data)
        : UUID.randomUUID();
  }

  private static @Nullable Map<String, ?> sorted(@Nullable Map<String, ?> position) {
    return position == null ? null : new TreeMap<>(position);
  }

  private static UUID id(@Nullable Object... parts) {
    return NameBasedId.of(PayloadText.of(Arrays.asList(parts)));
  }
}
