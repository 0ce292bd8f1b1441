package com.babelqueue.connect.sink;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * A record's position in Kafka, regardless of transforms that change its topic. Offset commits use
 * this position. Immutable.
 *
 * @param partition the consumed topic and partition
 * @param offset the record's offset in it
 */
public record RecordOrigin(TopicPartition partition, long offset) {
  static RecordOrigin of(SinkRecord record) {
    return new RecordOrigin(
        new TopicPartition(record.originalTopic(), record.originalKafkaPartition()),
        record.originalKafkaOffset());
  }

  /** Formats the position for logs and errors, in the same format as the transforms use. */
  @Override
  public String toString() {
    return "topic "
        + partition.topic()
        + ", partition "
        + partition.partition()
        + ", offset "
        + offset;
  }
}
