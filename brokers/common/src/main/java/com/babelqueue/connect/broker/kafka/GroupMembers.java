package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;

/** Looks up what the members of consumer groups read, and whose tasks they are. Stateless. */
public final class GroupMembers {
  private GroupMembers() {}

  /** The topics that a group's members are assigned now. */
  public static Set<String> topicsOf(KafkaAdmin kafka, String group)
      throws BrokerException, InterruptedException {
    return topicsOf(kafka.members(group));
  }

  /** The topics that these members are assigned. */
  public static Set<String> topicsOf(List<MemberDescription> members) {
    return members.stream()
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
}
