package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaReader;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The offsets that a topic held at one moment. Immutable.
 *
 * @param id tells the topic from others that had its name, whose offsets meant other records
 * @param starts the first offset of each partition
 * @param ends the offset behind the last committed record of each partition
 */
public record TopicRange(String topic, String id, List<Long> starts, List<Long> ends) {
  /**
   * Asks Kafka.
   *
   * @return empty if there is no such topic
   */
  public static Optional<TopicRange> of(KafkaReader kafka, String topic)
      throws BrokerException, InterruptedException {
    TopicDescription description;
    try {
      description =
          kafka.ask(
              "describing topic " + topic,
              admin ->
                  Objects.requireNonNull(
                      admin.describeTopics(List.of(topic)).topicNameValues().get(topic)));
    } catch (BrokerException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException
          || e.getCause() instanceof InvalidTopicException) {
        return Optional.empty();
      }
      throw e;
    }
    List<TopicPartition> partitions = partitions(topic, description.partitions().size());
    return Optional.of(
        new TopicRange(
            topic,
            // In a ledger of its own even the zero id means this topic, and releases have stored
            // it.
            TopicLedger.mayBeShared(topic)
                ? PartitionIds.ofTopic(description)
                : description.topicId().toString(),
            offsets(kafka, partitions, OffsetSpec.earliest()),
            offsets(kafka, partitions, OffsetSpec.latest())));
  }

  private static List<Long> offsets(
      KafkaReader kafka, List<TopicPartition> partitions, OffsetSpec which)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    partitions.forEach(partition -> wanted.put(partition, which));
    ListOffsetsOptions options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    var found =
        kafka.ask(
            "listing the offsets of topic " + partitions.get(0).topic(),
            admin -> admin.listOffsets(wanted, options).all());
    return partitions.stream()
        .map(partition -> Objects.requireNonNull(found.get(partition)).offset())
        .toList();
  }

  private static List<TopicPartition> partitions(String topic, int count) {
    return IntStream.range(0, count).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  public List<TopicPartition> partitions() {
    return partitions(topic, ends.size());
  }

  /** 0 for a partition that did not exist yet. */
  public long start(int partition) {
    return partition >= 0 && partition < starts.size() ? starts.get(partition) : 0;
  }

  /** 0 for a partition that did not exist yet. */
  public long end(int partition) {
    return partition >= 0 && partition < ends.size() ? ends.get(partition) : 0;
  }

  /** How many offsets there are; a few may belong to no record. */
  public long size() {
    return IntStream.range(0, ends.size()).mapToLong(i -> end(i) - start(i)).sum();
  }
}
