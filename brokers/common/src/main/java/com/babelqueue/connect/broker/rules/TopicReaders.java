package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the consumers of a topic, since they would also receive the retries and redrives that
 * return to that topic. Stateless.
 */
public final class TopicReaders {
  private TopicReaders() {}

  /** The topics that a group's members are assigned now. */
  public static Set<String> topicsOf(KafkaAdmin kafka, String group)
      throws BrokerException, InterruptedException {
    return kafka.members(group).stream()
        .flatMap(member -> member.assignment().topicPartitions().stream())
        .map(TopicPartition::topic)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the consumer groups of a sink's running tasks, as far as this user may see them. Tasks
   * are recognized by their client ids, which by default contain the connector's name.
   */
  public static Set<String> groupsOf(KafkaAdmin kafka, String connector)
      throws BrokerException, InterruptedException {
    Predicate<String> isTask =
        Pattern.compile(Pattern.quote("connector-consumer-" + connector) + "-\\d+")
            .asMatchPredicate();

    Set<String> found = new TreeSet<>();
    for (var group : kafka.members(kafka.groups()).entrySet()) {
      if (group.getValue().orElse(List.of()).stream()
          .anyMatch(member -> isTask.test(member.clientId()))) {
        found.add(group.getKey());
      }
    }
    return found;
  }

  /**
   * Warns if a retry or redrive that returns to a topic would affect its other readers.
   *
   * @param own the groups that the record is meant for
   * @return empty if this user can see no such effect
   */
  public static Optional<Finding> warning(KafkaAdmin kafka, String topic, Set<String> own)
      throws BrokerException, InterruptedException {
    Set<String> others = groups(kafka, topic);
    others.removeAll(own);
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                Keys.RETRY_TIERS,
                "Topic %s is also read by the consumer groups %s, which get a returned record again unless they are BabelQueue sinks"
                    .formatted(topic, String.join(", ", others)),
                "Create %s%sNAME and add it to the sink's topics; see docs/dead-letters.md"
                    .formatted(topic, ReturnAddress.INFIX)));
  }

  private static Set<String> groups(KafkaAdmin kafka, String topic)
      throws BrokerException, InterruptedException {
    Set<String> readers = new TreeSet<>();
    for (var offsets : kafka.committed(kafka.groups()).entrySet()) {
      String group = offsets.getKey();
      KafkaAdmin.Response<Boolean> reads =
          () -> {
            Set<TopicPartition> committed = offsets.getValue().get().keySet();
            return committed.isEmpty()
                ? topicsOf(kafka, group).contains(topic)
                : committed.stream().anyMatch(partition -> partition.topic().equals(topic));
          };
      if (reads.orElse(false)) {
        readers.add(group);
      }
    }
    return readers;
  }
}
