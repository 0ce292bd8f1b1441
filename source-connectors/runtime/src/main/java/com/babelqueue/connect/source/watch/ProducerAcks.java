package com.babelqueue.connect.source.watch;

import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Detects that Connect's producer has {@code acks=0}, with which it reports every sent record as
 * written. A task cannot read the worker's producer settings, but such a report has no offset
 * (CONNECT-34). Used by the producer's thread, and with exactly-once by the task's.
 */
final class ProducerAcks {
  /** Why the task stops, and the remedy. */
  static final String MISSING =
      "Kafka did not acknowledge its record, because the worker's producer has acks=0. Set"
          + " producer.override.acks=all on this connector, or remove producer.acks=0 from the worker";

  private volatile boolean hadOffset;

  /**
   * Whether Kafka acknowledged a record that Connect reports as written. Kafka's response to a
   * duplicate sequence number has no offset either, so one offset suffices for all later records.
   */
  boolean isAcknowledged(RecordMetadata metadata) {
    if (!hadOffset && metadata.hasOffset()) {
      hadOffset = true;
    }
    return hadOffset;
  }
}
