package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks Kafka who reads a topic, and so who would get a record that returns to it. Stateless. */
public final class TopicReaders {
  private TopicReaders() {}

  /** The topics that a group's members are assigned now. */
  public static Set<String> topicsOf(KafkaReader kafka, String group)
      throws BrokerException, InterruptedException {
    try {
      return kafka
          .ask(
              "describing group " + group,
              admin -> admin.describeConsumerGroups(List.of(group)).all())
          .values()
          .stream()
          .flatMap(found -> found.members().stream())
          .flatMap(member -> member.assignment().topicPartitions().stream())
          .map(TopicPartition::topic)
          .collect(Collectors.toSet());
    } catch (BrokerException e) {
      if (e.getCause() instanceof GroupIdNotFoundException) {
        return Set.of();
      }
      throw e;
    }
  }

  /**
   * The groups in which a sink's tasks run now, among those that this user may see. Connect puts
   * the connector's name into their client ids, whatever the group.
   */
  public static Set<String> groupsOf(KafkaReader kafka, String connector)
      throws BrokerException, InterruptedException {
    Predicate<String> isTask =
        Pattern.compile(Pattern.quote("connector-consumer-" + connector) + "-\\d+")
            .asMatchPredicate();
    List<String> all = allGroups(kafka);
    var described =
        kafka.ask(
            "describing groups",
            admin ->
                KafkaFuture.completedFuture(admin.describeConsumerGroups(all).describedGroups()));
    Set<String> found = new TreeSet<>();
    for (var group : described.entrySet()) {
      try {
        if (kafka
            .ask("describing group " + group.getKey(), admin -> group.getValue())
            .members()
            .stream()
            .anyMatch(member -> isTask.test(member.clientId()))) {
          found.add(group.getKey());
        }
      } catch (BrokerException e) {
        if (e.isRetriable()) {
          throw e;
        }
      }
    }
    return found;
  }

  /**
   * What a sink's retry or redrive does to others when it returns to a topic, and the remedy.
   *
   * @param own the groups that it is meant for
   * @return empty if it does nothing, as far as this user may see
   */
  public static Optional<String> warning(KafkaReader kafka, String topic, Set<String> own)
      throws BrokerException, InterruptedException {
    List<String> effects = new ArrayList<>();
    Set<String> others = groups(kafka, topic);
    others.removeAll(own);
    if (!others.isEmpty()) {
      effects.add(
          "is also read by the consumer groups "
              + String.join(", ", others)
              + ", which get a returned record again unless they are BabelQueue sinks");
    }
    if (isCompacted(kafka, topic)) {
      effects.add(
          "is compacted, so a returned record replaces the newer value of its key and reaches every sink");
    }
    return effects.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Topic %1$s %2$s. Create %1$s%3$sNAME and add it to the sink's topics; see docs/dead-letters.md"
                .formatted(topic, String.join(", and ", effects), ReturnAddress.INFIX));
  }

  @SuppressWarnings("removal") // Its replacement came with Kafka 4.1.
  private static List<String> allGroups(KafkaReader kafka)
      throws BrokerException, InterruptedException {
    return kafka.ask("listing groups", admin -> admin.listConsumerGroups().valid()).stream()
        .map(group -> group.groupId())
        .toList();
  }

  private static Set<String> groups(KafkaReader kafka, String topic)
      throws BrokerException, InterruptedException {
    Map<String, ListConsumerGroupOffsetsSpec> all = new HashMap<>();
    allGroups(kafka).forEach(group -> all.put(group, new ListConsumerGroupOffsetsSpec()));
    ListConsumerGroupOffsetsResult offsets =
        kafka.ask(
            "listing offsets",
            admin -> KafkaFuture.completedFuture(admin.listConsumerGroupOffsets(all)));
    Set<String> readers = new TreeSet<>();
    for (String group : all.keySet()) {
      try {
        Set<TopicPartition> committed =
            kafka
                .ask(
                    "reading the offsets of group " + group,
                    admin -> offsets.partitionsToOffsetAndMetadata(group))
                .keySet();
        if (committed.isEmpty()
            ? topicsOf(kafka, group).contains(topic)
            : committed.stream().anyMatch(partition -> partition.topic().equals(topic))) {
          readers.add(group);
        }
      } catch (BrokerException e) {
        if (e.isRetriable()) {
          throw e;
        }
      }
    }
    return readers;
  }

  private static boolean isCompacted(KafkaReader kafka, String topic)
      throws BrokerException, InterruptedException {
    try {
      return hasCompactPolicy(kafka, topic);
    } catch (BrokerException e) {
      if (e.isRetriable() && !(e.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw e;
      }
      return false;
    }
  }

  static boolean hasCompactPolicy(KafkaReader kafka, String topic)
      throws BrokerException, InterruptedException {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return kafka
        .ask(
            "reading the settings of " + topic,
            admin -> admin.describeConfigs(List.of(resource)).all())
        .values()
        .stream()
        .flatMap(config -> Stream.ofNullable(config.get("cleanup.policy")))
        .anyMatch(policy -> String.valueOf(policy.value()).contains("compact"));
  }
}
