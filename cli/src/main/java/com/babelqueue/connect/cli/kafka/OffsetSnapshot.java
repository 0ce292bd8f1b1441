package com.babelqueue.connect.cli.kafka;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.StallReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * The end offsets of topics and committed offsets of groups at one moment. The requests are
 * batched, so more connectors add little time. For one thread.
 */
public final class OffsetSnapshot {

  /**
   * The largest lag that {@link #discountAborted} scans, since the status command must be quick.
   */
  private static final long MAX_READ = 20_000;

  private static final int SAMPLED_PARTITIONS = 6;

  /** The records sampled per partition. All are in memory at once, and each may take 1 MiB. */
  private static final int SAMPLED_RECORDS = 5;

  private final Map<String, List<TopicPartition>> partitions = new HashMap<>();
  private final Map<TopicPartition, Long> starts = new HashMap<>();
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  /** The end offsets including open transactions, which {@link #ends} leaves out. */
  private final Map<TopicPartition, Long> highWatermarks = new HashMap<>();

  private final Set<String> missing = new HashSet<>();
  private final Set<String> hidden = new HashSet<>();
  private final Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = new HashMap<>();
  private final Map<String, List<MemberDescription>> members = new HashMap<>();
  private final Map<String, BrokerException> deniedGroups = new TreeMap<>();

  /**
   * For each consumer group, the partitions whose lag consists only of aborted records and
   * transaction markers.
   */
  private final Map<String, Set<TopicPartition>> drained = new HashMap<>();

  /** The topics that a consumer group reads. */
  public record Subscription(String group, Set<String> topics) {}

  private OffsetSnapshot() {}

  /**
   * Reads the offsets from Kafka. Denied topics and groups are recorded and cause no failure.
   *
   * @throws BrokerException when Kafka does not respond
   */
  public static OffsetSnapshot take(KafkaSession kafka, Set<String> topics, Set<String> groups)
      throws BrokerException, InterruptedException {
    OffsetSnapshot snapshot = new OffsetSnapshot();
    // Reads the groups first, so that no committed offset is beyond the end of its partition.
    snapshot.readGroups(kafka, groups);
    snapshot.describe(kafka, topics);
    List<TopicPartition> partitions = snapshot.partitions(topics).toList();
    var first = kafka.admin().offsets(partitions, OffsetSpec.earliest(), READ_COMMITTED);
    var last = kafka.admin().offsets(partitions, OffsetSpec.latest(), READ_COMMITTED);
    var high = kafka.admin().offsets(partitions, OffsetSpec.latest(), READ_UNCOMMITTED);
    snapshot.starts.putAll(first.get());
    snapshot.ends.putAll(last.get());
    snapshot.highWatermarks.putAll(high.get());
    return snapshot;
  }

  private void describe(KafkaSession kafka, Set<String> topics)
      throws BrokerException, InterruptedException {
    for (var topic : kafka.admin().describe(topics).entrySet()) {
      String name = topic.getKey();
      try {
        partitions.put(
            name,
            topic.getValue().get().partitions().stream()
                .map(partition -> new TopicPartition(name, partition.partition()))
                .toList());
      } catch (BrokerException e) {
        if (KafkaAdmin.isMissing(e)) {
          missing.add(name);
        } else if (e.getCause() instanceof AuthorizationException) {
          hidden.add(name);
        } else {
          throw e;
        }
      }
    }
  }

  private void readGroups(KafkaSession kafka, Set<String> groups)
      throws BrokerException, InterruptedException {
    var offsets = kafka.admin().committed(groups);
    var descriptions = kafka.admin().members(groups);
    for (var group : offsets.entrySet()) {
      String name = group.getKey();
      try {
        committed.put(name, group.getValue().get());
      } catch (BrokerException e) {
        if (e.isRetriable()) {
          throw e;
        }
        deniedGroups.put(name, e);
      }
    }
    for (var group : descriptions.entrySet()) {
      members.put(group.getKey(), group.getValue().orElse(List.of()));
    }
  }

  /**
   * Counts a group's lag as 0 if it consists only of aborted records and transaction markers. A
   * sink never receives those, so it commits no offset past them.
   */
  public void discountAborted(KafkaSession kafka, List<Subscription> subscriptions)
      throws BrokerException, InterruptedException {
    Map<Subscription, List<Span>> unread = new LinkedHashMap<>();
    for (Subscription subscription : subscriptions) {
      String group = subscription.group();
      Long lag = lag(group, subscription.topics());
      List<Span> spans =
          behind(group, subscription.topics()).stream()
              .map(at -> all(at).last(lag(group, at)))
              .toList();
      if (lag != null && lag <= MAX_READ && !spans.isEmpty()) {
        unread.put(subscription, spans);
      }
    }
    if (!unread.isEmpty()) {
      kafka.reader().plan(unread.values().stream().flatMap(List::stream).toList());
    }
    for (var entry : unread.entrySet()) {
      if (!mayHaveRecords(kafka.reader(), entry.getValue())) {
        drained
            .computeIfAbsent(entry.getKey().group(), ignored -> new HashSet<>())
            .addAll(entry.getValue().stream().map(Span::partition).toList());
      }
    }
  }

  private static boolean mayHaveRecords(SpanReader reader, List<Span> spans)
      throws InterruptedException {
    AtomicBoolean found = new AtomicBoolean();
    try {
      for (int i = 0; i < spans.size() && !found.get(); i++) {
        reader.read(
            spans.get(i),
            records -> {
              found.set(!records.isEmpty());
              return records.isEmpty();
            });
      }
      return found.get();
    } catch (BrokerException e) {
      // Assumes that the lag is real, since the status command must work without Read permission on
      // a sink's topics.
      return true;
    }
  }

  public int partitionCount(String topic) {
    return (int) partitions(Set.of(topic)).count();
  }

  public boolean isMissing(String topic) {
    return missing.contains(topic);
  }

  /** Whether the Kafka user lacks Describe on a topic, so that even its existence is unknown. */
  public boolean isHidden(String topic) {
    return hidden.contains(topic);
  }

  /** Returns the errors from reading consumer groups' offsets. */
  public Collection<BrokerException> failures() {
    return deniedGroups.values();
  }

  /** The sum of the end offsets, which grows with each record. */
  public long written(Set<String> topics) {
    return partitions(topics).mapToLong(this::end).sum();
  }

  /** The sum of a group's committed offsets. */
  public long read(String group, Set<String> topics) {
    return offsets(group, topics).mapToLong(OffsetAndMetadata::offset).sum();
  }

  /** Returns a group's total lag; null if this user may not see the group or a topic. */
  public @Nullable Long lag(String group, Set<String> topics) {
    return deniedGroups.containsKey(group) || topics.stream().anyMatch(hidden::contains)
        ? null
        : partitions(topics).mapToLong(partition -> lag(group, partition)).sum();
  }

  /**
   * Returns the partitions where a group's lag exceeds 1. A lag of 1 may be just a transaction
   * marker.
   */
  public List<TopicPartition> behind(String group, Set<String> topics) {
    return partitions(topics).filter(partition -> lag(group, partition) > 1).toList();
  }

  /** Whether a group has committed an offset in any partition of a topic. */
  public boolean hasOffsets(String group, String topic) {
    return offsets(group, Set.of(topic)).findAny().isPresent();
  }

  /** Returns a group's first unread offset in each partition that has unread records. */
  public Map<TopicPartition, Long> unread(String group, Set<String> topics) {
    return partitions(topics)
        .filter(partition -> lag(group, partition) > (offset(group, partition).isPresent() ? 1 : 0))
        .collect(
            Collectors.toMap(
                partition -> partition, partition -> end(partition) - lag(group, partition)));
  }

  /**
   * Samples the latest non-tombstone records of a few partitions. Needs Read permission on the
   * topics.
   */
  public List<ConsumerRecord<byte[], byte[]>> sample(KafkaSession kafka, Set<String> topics)
      throws BrokerException, InterruptedException {
    List<ConsumerRecord<byte[], byte[]>> sample = new ArrayList<>();
    List<Span> latest =
        partitions(topics)
            .filter(candidate -> start(candidate) < end(candidate))
            .sorted(Comparator.comparingInt(TopicPartition::partition))
            .limit(SAMPLED_PARTITIONS)
            .map(partition -> all(partition).last(SAMPLED_RECORDS))
            .toList();
    kafka.reader().plan(latest);
    for (Span span : latest) {
      kafka
          .reader()
          .read(
              span,
              records -> {
                records.stream().filter(record -> record.value() != null).forEach(sample::add);
                return true;
              });
    }
    return sample;
  }

  /** Whether all these partitions are assigned to members of a group. */
  public boolean isAssigned(String group, List<TopicPartition> partitions) {
    Set<TopicPartition> assigned = new HashSet<>();
    members(group).forEach(member -> assigned.addAll(member.assignment().topicPartitions()));
    return assigned.containsAll(partitions);
  }

  /** Returns a group's members; empty if access is denied. */
  public List<MemberDescription> members(String group) {
    return members.getOrDefault(group, List.of());
  }

  /** Returns the members of a group that are assigned a partition of these topics. */
  public List<MemberDescription> readers(String group, Set<String> topics) {
    return members(group).stream()
        .filter(member ->
            member.assignment().topicPartitions().stream()
                .anyMatch(partition -> topics.contains(partition.topic())))
        .toList();
  }

  /** Counts the offsets from these positions to the ends of their partitions. */
  public long countFrom(Map<TopicPartition, Long> positions) {
    return positions.entrySet().stream().mapToLong(at -> end(at.getKey()) - at.getValue()).sum();
  }

  /**
   * Returns a partition where an open transaction still blocks records written before the earlier
   * snapshot.
   */
  public Optional<TopicPartition> inTransactionSince(OffsetSnapshot earlier, Set<String> topics) {
    return partitions(topics)
        .filter(partition -> earlier.highWatermarks.getOrDefault(partition, 0L) > end(partition))
        .min(Comparator.comparing(TopicPartition::toString));
  }

  /** Counts the offsets from each partition's first open transaction to its end. */
  public long heldByTransactions(Set<String> topics) {
    return partitions(topics)
        .mapToLong(at -> Math.max(0, highWatermarks.getOrDefault(at, 0L) - end(at)))
        .sum();
  }

  /** Whether any of the snapshot's partitions holds a record. */
  public boolean hasRecords() {
    return ends.keySet().stream().anyMatch(partition -> start(partition) < end(partition));
  }

  /**
   * Returns the partitions that are assigned to none of these groups, and have records that none of
   * them has read, each with the offset of the first such record.
   */
  public Map<TopicPartition, Long> withoutReader(Set<String> groups, Set<String> topics) {
    Map<TopicPartition, Long> first = new HashMap<>();
    partitions(topics)
        .filter(partition -> start(partition) < end(partition))
        .forEach(partition -> first.put(partition, start(partition)));
    for (String group : groups) {
      Map<TopicPartition, Long> unread = new HashMap<>();
      for (TopicPartition partition : first.keySet()) {
        if (lag(group, partition) > 0 && !isAssigned(group, List.of(partition))) {
          unread.put(partition, end(partition) - lag(group, partition));
        }
      }
      first.keySet().retainAll(unread.keySet());
      unread.forEach((partition, offset) -> first.merge(partition, offset, Math::max));
    }
    return first;
  }

  /** Returns the latest stall report in a sink's committed offset metadata. */
  public Optional<StallReport> stall(String group, Set<String> topics) {
    return offsets(group, topics)
        .flatMap(offset -> StallReport.in(offset.metadata()).stream())
        .max(Comparator.comparing(StallReport::at));
  }

  private long lag(String group, TopicPartition partition) {
    if (drained.getOrDefault(group, Set.of()).contains(partition)) {
      return 0;
    }
    long from = offset(group, partition).map(OffsetAndMetadata::offset).orElse(0L);
    return Math.max(0, end(partition) - Math.max(from, start(partition)));
  }

  private Span all(TopicPartition partition) {
    return new Span(partition, start(partition), end(partition));
  }

  private long start(TopicPartition partition) {
    return starts.getOrDefault(partition, 0L);
  }

  public long end(TopicPartition partition) {
    return ends.getOrDefault(partition, 0L);
  }

  private Stream<TopicPartition> partitions(Set<String> topics) {
    return topics.stream().flatMap(topic -> partitions.getOrDefault(topic, List.of()).stream());
  }

  private Stream<OffsetAndMetadata> offsets(String group, Set<String> topics) {
    return partitions(topics).flatMap(partition -> offset(group, partition).stream());
  }

  private Optional<OffsetAndMetadata> offset(String group, TopicPartition partition) {
    return Optional.ofNullable(committed.getOrDefault(group, Map.of()).get(partition));
  }
}
