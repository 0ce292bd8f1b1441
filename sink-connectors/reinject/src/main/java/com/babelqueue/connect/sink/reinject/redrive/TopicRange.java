package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaAdmin.Response;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    return Objects.requireNonNull(of(kafka, List.of(topic)).get(topic)).get();
  }

  /**
   * Reads the ranges of several topics together, in the given order. The response of a topic that
   * this user may not see throws.
   */
  public static Map<String, Response<Optional<TopicRange>>> of(
      KafkaAdmin kafka, Collection<String> topics) throws BrokerException, InterruptedException {
    Map<String, Response<Optional<TopicRange>>> ranges = new LinkedHashMap<>();
    topics.forEach(topic -> ranges.put(topic, Optional::empty));
    List<TopicDescription> existing = new ArrayList<>();
    for (var topic : kafka.describe(ranges.keySet()).entrySet()) {
      try {
        existing.add(topic.getValue().get());
      } catch (BrokerException e) {
        if (TopicLedger.isForbidden(e)) {
          ranges.put(
              topic.getKey(),
              () -> {
                throw e;
              });
        } else if (!KafkaAdmin.isMissing(e)) {
          throw e;
        }
      }
    }
    List<TopicPartition> all =
        existing.stream().flatMap(topic -> partitions(topic).stream()).toList();
    var starts = kafka.offsets(all, OffsetSpec.earliest(), IsolationLevel.READ_COMMITTED).get();
    var ends = kafka.offsets(all, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED).get();
    for (TopicDescription topic : existing) {
      TopicRange range =
          new TopicRange(
              topic.name(),
              // Uses Kafka's topic id, even an all-zero one, since existing ledgers store it. If
              // the topic may share its ledger, its name replaces an all-zero id, to keep the
              // topics' entries apart.
              TopicLedger.mayBeShared(topic.name())
                  ? PartitionIds.ofTopic(topic)
                  : topic.topicId().toString(),
              partitions(topic).stream().map(starts::get).toList(),
              partitions(topic).stream().map(ends::get).toList());
      ranges.put(topic.name(), () -> Optional.of(range));
    }
    return ranges;
  }

  private static List<TopicPartition> partitions(TopicDescription topic) {
    return partitions(topic.name(), topic.partitions().size());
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
