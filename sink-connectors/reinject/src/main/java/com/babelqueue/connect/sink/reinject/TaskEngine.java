package com.babelqueue.connect.sink.reinject;

import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * A task's logic for one mode. The methods mirror those of Connect's task, and run on its thread.
 */
interface TaskEngine {
  void open(Collection<TopicPartition> partitions);

  /**
   * Takes records and writes what is due.
   *
   * @throws org.apache.kafka.connect.errors.ConnectException when an operator has to fix something
   */
  void put(Collection<SinkRecord> records);

  /** Returns the offsets to commit, after a bounded wait for writes in flight. Never throws. */
  Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> consumed);

  void close(Collection<TopicPartition> partitions);
}
