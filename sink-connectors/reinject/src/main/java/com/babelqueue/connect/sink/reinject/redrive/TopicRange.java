package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets that a topic held at one moment. Immutable.
 *
 * @param id distinguishes the topic from deleted topics of the same name
 * @param starts the first offset of each partition
 * @param ends the offset after the last committed record of each partition
 */
public record TopicRange(String topic, String id, List<Long> starts, List<Long> ends) {
  /**
   * Reads a topic's current range.
   *
   * @return empty if there is no such topic
   */
  public static Optional<TopicRange> of(KafkaAdmin kafka, String topic)
      throws BrokerException, InterruptedException {
    TopicDescription description;
    try {
      description = kafka.describe(topic);
    } catch (BrokerException e) {
      if (KafkaAdmin.isMissing(e)) {
        return Optional.empty();
      }
      throw e;
    }
    List<TopicPartition> partitions = partitions(topic, description.partitions().size());
    return Optional.of(
        new TopicRange(
            topic,
            // Uses Kafka's topic id, even an all-zero one, since existing ledgers store it. If the
            // topic may share its ledger, its name replaces an all-zero id, to keep the topics'
            // entries apart.
            TopicLedger.mayBeShared(topic)
                ? PartitionIds.ofTopic(description)
                : description.topicId().toString(),
            offsets(kafka, partitions, OffsetSpec.earliest()),
            offsets(kafka, partitions, OffsetSpec.latest())));
  }

  private static List<Long> offsets(
      KafkaAdmin kafka, List<TopicPartition> partitions, OffsetSpec which)
      throws BrokerException, InterruptedException {
    return List.copyOf(
        kafka.offsets(partitions, which, IsolationLevel.READ_COMMITTED).get().values());
  }

  private static List<TopicPartition> partitions(String topic, int count) {
    return IntStream.range(0, count).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  public List<TopicPartition> partitions() {
    return partitions(topic, ends.size());
  }

  /** Returns a partition's first offset, or 0 if it did not exist yet. */
  public long start(int partition) {
    return partition >= 0 && partition < starts.size() ? starts.get(partition) : 0;
  }

  /** Returns a partition's end offset, or 0 if it did not exist yet. */
  public long end(int partition) {
    return partition >= 0 && partition < ends.size() ? ends.get(partition) : 0;
  }

  /** Returns the number of offsets, a few of which may have no record. */
  public long size() {
    return IntStream.range(0, ends.size()).mapToLong(i -> end(i) - start(i)).sum();
  }
}
