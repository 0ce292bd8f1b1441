package com.babelqueue.connect.benchmark.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Records on their way into a topic, counted when a reader of committed records gets them: the
 * topic's end would count the marks of transactions too. One thread.
 */
final class CommittedRecords implements Crossing, AutoCloseable {
  private static final Duration LOOK = Duration.ofMillis(5);

  private final int count;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private long arrived;

  /**
   * Reads the only partition of a topic from its beginning.
   *
   * @param count how many records come
   */
  CommittedRecords(String bootstrapServers, String topic, int count) {
    this.count = count;
    this.consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                bootstrapServers,
                "isolation.level",
                "read_committed",
                // With the usual 500 between two looks, the reader would be what is measured.
                "max.poll.records",
                count,
                "enable.auto.commit",
                "false"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
    consumer.assign(partition);
    consumer.seekToBeginning(partition);
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public long arrived() {
    arrived += consumer.poll(LOOK).count();
    return arrived;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
