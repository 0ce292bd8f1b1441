package com.babelqueue.connect.sink.pulsar;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a producer. Pulsar remembers the last stored sequence id of each named producer, and
 * only one connection at a time may use a name.
 *
 * @param topic the topic's full name
 * @param name null for a producer without deduplication
 * @param from the Kafka partition of the producer's records, which all go to one Pulsar partition;
 *     null for an unnamed producer
 */
record ProducerKey(String topic, @Nullable String name, @Nullable TopicPartition from) {
  static ProducerKey unnamed(String topic) {
    return new ProducerKey(topic, null, null);
  }

  boolean isNamed() {
    return name != null;
  }
}
