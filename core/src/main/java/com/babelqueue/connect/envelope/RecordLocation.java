package com.babelqueue.connect.envelope;

import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.sink.SinkRecord;

/** Identifies a record in errors and log lines, without its content. Stateless. */
public final class RecordLocation {
  private RecordLocation() {}

  /**
   * Returns text such as {@code topic orders, partition 3, offset 1042}, omitting unknown parts.
   */
  public static String of(ConnectRecord<?> record) {
    StringBuilder location = new StringBuilder("topic ").append(record.topic());
    if (record.kafkaPartition() != null) {
      location.append(", partition ").append(record.kafkaPartition());
    }
    if (record instanceof SinkRecord sink) {
      location.append(", offset ").append(sink.kafkaOffset());
    }
    return location.toString();
  }
}
