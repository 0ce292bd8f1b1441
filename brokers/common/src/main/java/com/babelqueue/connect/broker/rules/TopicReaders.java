package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.GroupMembers;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the consumers of a topic, since they would also receive the retries and redrives that
 * return to that topic. An instance reads all groups once, when first asked. Not thread-safe.
 */
public final class TopicReaders {
  private final KafkaAdmin kafka;

  /** The groups of each topic; null until first needed. */
  private @Nullable Map<String, Set<String>> readers;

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
    if (readers == null) {
      readers = readAll();
    }
    Set<String> others = new TreeSet<>(readers.getOrDefault(topic, Set.of()));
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

  private Map<String, Set<String>> readAll() throws BrokerException, InterruptedException {
    Map<String, Set<String>> found = new HashMap<>();
    BiConsumer<String, String> add =
        (topic, group) -> found.computeIfAbsent(topic, name -> new HashSet<>()).add(group);
    List<String> withoutOffsets = new ArrayList<>();
    for (var group : kafka.committed(kafka.groups()).entrySet()) {
      Set<TopicPartition> committed = group.getValue().orElse(Map.of()).keySet();
      committed.forEach(partition -> add.accept(partition.topic(), group.getKey()));
      if (committed.isEmpty()) {
        withoutOffsets.add(group.getKey());
      }
    }
    for (var group : kafka.members(withoutOffsets).entrySet()) {
      GroupMembers.topicsOf(group.getValue().orElse(List.of()))
          .forEach(topic -> add.accept(topic, group.getKey()));
    }
    return found;
  }
}
