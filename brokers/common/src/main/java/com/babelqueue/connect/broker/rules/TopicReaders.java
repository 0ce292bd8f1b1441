package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.GroupKind;
import com.babelqueue.connect.broker.kafka.GroupMembers;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaAdmin.Response;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.Keys;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that read a topic, as far as this user may see them. An instance reads all
 * groups of a kind together and once, when first asked. Not thread-safe.
 */
public final class TopicReaders {
  private final KafkaAdmin kafka;

  /** The topics of each group, for the kinds that were read. */
  private final Map<GroupKind, Map<String, Set<String>>> topics = new EnumMap<>(GroupKind.class);

  /** Null until first needed. */
  private @Nullable Map<String, GroupKind> kinds;

  /** Why a lookup failed. It is not repeated, since each attempt may wait for the timeout. */
  private @Nullable BrokerException failure;

  public TopicReaders(KafkaAdmin kafka) {
    this.kafka = kafka;
  }

  /**
   * Warns if a retry or redrive that returns to a topic would affect its other readers.
   *
   * @param own the groups that the record is meant for
   * @return empty if this user can see no such effect
   */
  public Optional<Finding> warning(String topic, Set<String> own)
      throws BrokerException, InterruptedException {
    List<String> named = new ArrayList<>();
    for (GroupKind kind : GroupKind.values()) {
      Set<String> others = new TreeSet<>(of(kind, topic));
      others.removeAll(own);
      if (!others.isEmpty()) {
        named.add("the " + kind.plural() + " " + String.join(", ", others));
      }
    }
    return named.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                Keys.RETRY_TIERS,
                "Topic %s is also read by %s, which get a returned record again unless they are BabelQueue sinks"
                    .formatted(topic, String.join(" and ", named)),
                "Create %s%sNAME and add it to the sink's topics; see docs/dead-letters.md"
                    .formatted(topic, ReturnAddress.INFIX)));
  }

  /** Returns the groups of one kind that read a topic, sorted. */
  public List<String> of(GroupKind kind, String topic)
      throws BrokerException, InterruptedException {
    Map<String, Set<String>> known = topics.get(kind);
    if (known == null) {
      List<String> groups = groups(kind);
      known = groups.isEmpty() ? Map.of() : lookUp(() -> readTopics(kind, groups));
      topics.put(kind, known);
    }
    return known.entrySet().stream()
        .filter(group -> group.getValue().contains(topic))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Returns all groups of one kind. */
  public List<String> groups(GroupKind kind) throws BrokerException, InterruptedException {
    if (kinds == null) {
      kinds = lookUp(kafka::groupKinds);
    }
    return kinds.entrySet().stream()
        .filter(group -> group.getValue() == kind)
        .map(Map.Entry::getKey)
        .toList();
  }

  private <T> T lookUp(Response<T> request) throws BrokerException, InterruptedException {
    if (failure != null) {
      throw failure;
    }
    try {
      return request.get();
    } catch (BrokerException e) {
      failure = e;
      throw e;
    }
  }

  private Map<String, Set<String>> readTopics(GroupKind kind, List<String> groups)
      throws BrokerException, InterruptedException {
    return switch (kind) {
      case CONSUMER -> readTopicsOfConsumerGroups(groups);
      case SHARE -> unlessRefused(kafka.topicsOfShareGroups(groups));
      case STREAMS -> unlessRefused(kafka.topicsOfStreamsGroups(groups));
    };
  }

  private static Map<String, Set<String>> unlessRefused(Map<String, Response<Set<String>>> sent)
      throws BrokerException, InterruptedException {
    Map<String, Set<String>> found = new HashMap<>();
    for (var group : sent.entrySet()) {
      found.put(group.getKey(), group.getValue().orElse(Set.of()));
    }
    return found;
  }

  private Map<String, Set<String>> readTopicsOfConsumerGroups(List<String> groups)
      throws BrokerException, InterruptedException {
    Map<String, Set<String>> found = new HashMap<>();
    List<String> withoutOffsets = new ArrayList<>();
    for (var group : kafka.committed(groups).entrySet()) {
      Set<TopicPartition> committed = group.getValue().orElse(Map.of()).keySet();
      found.put(
          group.getKey(),
          committed.stream().map(TopicPartition::topic).collect(Collectors.toSet()));
      if (committed.isEmpty()) {
        withoutOffsets.add(group.getKey());
      }
    }
    for (var group : kafka.members(withoutOffsets).entrySet()) {
      found.put(group.getKey(), GroupMembers.topicsOf(group.getValue().orElse(List.of())));
    }
    return found;
  }
}
