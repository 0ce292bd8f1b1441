package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Finds records in the sinks' retry topics that no consumer group reads. Stateless. */
final class UnreadRetries {
  private UnreadRetries() {}

  /**
   * Returns the cause and remedy for each sink that has such records, by the sink's name. Kafka is
   * asked only about topics that none of the worker's running re-injectors reads.
   *
   * @param all all of the worker's connectors
   */
  static Map<String, String> find(
      KafkaSession kafka,
      Set<String> existing,
      List<ConnectorState> shown,
      Collection<ConnectorState> all)
      throws BrokerException, InterruptedException {
    Set<String> unserved = new HashSet<>(existing);
    all.stream()
        .filter(other -> other.isReinjector() && !other.isRedrive() && other.isRunning())
        .forEach(reinjector -> unserved.removeAll(reinjector.topicsRead(existing)));
    Map<ConnectorState, Set<String>> topicsOf = new HashMap<>();
    Set<String> topics = new HashSet<>();
    for (ConnectorState sink : shown) {
      if (sink.isBridge() && sink.view().has(Keys.RETRY_TIERS) && !sink.mayUseAnotherCluster()) {
        Set<String> own = retryTopics(sink, existing);
        own.retainAll(unserved);
        topicsOf.put(sink, own);
        topics.addAll(own);
      }
    }
    if (topics.isEmpty() || !OffsetSnapshot.take(kafka, topics, Set.of()).hasRecords()) {
      return Map.of();
    }
    Set<String> groups = new HashSet<>(kafka.admin().groups());
    OffsetSnapshot offsets = OffsetSnapshot.take(kafka, topics, groups);
    Map<String, String> causes = new HashMap<>();
    topicsOf.forEach((sink, own) -> {
      // A sink whose topics.regex matches its own retry topics skips their records.
      Set<String> others = new HashSet<>(groups);
      others.remove(sink.group());
      Map<TopicPartition, Long> unread = offsets.withoutReader(others, own);
      if (!unread.isEmpty()) {
        causes.put(sink.name(), cause(unread.keySet(), offsets.countFrom(unread)));
      }
    });
    return causes;
  }

  /**
   * Returns a sink's existing retry topics, including those of tiers that it no longer has. Those
   * that it lists in {@code topics} are left out, since it sends their records itself.
   */
  private static Set<String> retryTopics(ConnectorState sink, Set<String> existing) {
    Set<String> work = new HashSet<>(sink.list(Keys.WORK_TOPICS));
    sink.topicsRead(existing).forEach(topic -> work.add(RetryTopic.workTopicOf(topic)));
    Set<String> topics = new HashSet<>(existing);
    topics.removeIf(topic ->
        RetryTopic.parse(topic).filter(retry -> work.contains(retry.workTopic())).isEmpty());
    sink.list(Keys.TOPICS).forEach(topics::remove);
    return topics;
  }

  private static String cause(Set<TopicPartition> partitions, long records) {
    Set<String> topics =
        partitions.stream()
            .map(TopicPartition::topic)
            .collect(Collectors.toCollection(TreeSet::new));
    return "no consumer group reads the %s in %s. Run a re-injection connector with the sink's %s and all its retry topics. If one runs elsewhere, grant Describe on its group to the user of --command-config."
        .formatted(Terminal.count(records, "record"), String.join(", ", topics), Keys.RETRY_TIERS);
  }
}
