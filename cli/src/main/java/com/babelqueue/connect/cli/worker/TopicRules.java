package com.babelqueue.connect.cli.worker;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.DeadLetterTopics;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.kafka.SourceWarnings;
import com.babelqueue.connect.broker.kafka.TopicReaders;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import com.babelqueue.connect.config.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Finds the topics that Connect's own consumer and producer would wait for without a word. A
 * connector cannot see those clients, so its validation does not. For one thread.
 */
final class TopicRules {
  private static final String MAX_RECORD_BYTES = "max.record.bytes";
  private static final long DEFAULT_MAX_RECORD_BYTES = 1_048_576;

  private final KafkaSession kafka;
  private final Set<String> existing;
  private final OffsetSnapshot topics;

  /** Empty where this user may not read the brokers' settings. */
  private final Optional<Boolean> brokersCreate;

  /** The topics that the first record of a source will create. */
  private final Set<String> coming = new HashSet<>();

  /**
   * @param topics has the {@link ConnectorState#namedTopics} of those that will be checked
   * @param neighbours all connectors of the worker
   */
  TopicRules(
      KafkaSession kafka,
      Set<String> existing,
      OffsetSnapshot topics,
      Collection<ConnectorState> neighbours)
      throws BrokerException, InterruptedException {
    this.kafka = kafka;
    this.existing = existing;
    this.topics = topics;
    this.brokersCreate = kafka.createsTopics();
    for (ConnectorState other : neighbours) {
      if (other.isSource() && (other.createsTopics() || brokersCreate.orElse(false))) {
        coming.addAll(other.namedTopics().keySet());
      }
    }
  }

  /** Topics that are missing, or that look like a typing mistake. */
  List<Problem> missing(ConnectorState connector) {
    List<Problem> problems = new ArrayList<>();
    connector
        .namedTopics()
        .forEach(
            (topic, setting) ->
                (connector.isSource()
                        ? written(connector, topic, setting)
                        : read(connector, topic, setting))
                    .ifPresent(problems::add));
    if (!connector.setting("topics.regex").isEmpty() && connector.topicsRead(existing).isEmpty()) {
      problems.add(
          Problem.warning(
              connector.name(), "topics.regex", "No topic matches topics.regex", "Check it."));
    }
    return problems;
  }

  /** The dead-letter topics of a source that its file names, each with its setting. */
  static Map<String, String> deadLetterTopics(ConnectorState connector) {
    if (!connector.isOurs() || !connector.isSource()) {
      return Map.of();
    }
    List<String> queues =
        connector.config().keySet().stream()
            .filter(key -> key.matches("\\w+\\.queues|pulsar\\.topics"))
            .flatMap(key -> connector.list(key).stream())
            .toList();
    return new DeadLetterTopics(connector.config()).named(queues);
  }

  /** The warnings of those topics, but for what {@link #missing} reports. */
  List<Problem> deadLetters(ConnectorState source) throws BrokerException, InterruptedException {
    List<Problem> problems = new ArrayList<>();
    for (Map.Entry<String, String> named : deadLetterTopics(source).entrySet()) {
      String topic = named.getKey();
      TopicState state =
          staysMissing(source, topic) && !source.namedTopics().containsKey(topic)
              ? TopicState.MISSING
              : value(topic, TopicConfig.CLEANUP_POLICY_CONFIG)
                  .map(
                      policy -> policy.contains("compact") ? TopicState.COMPACTED : TopicState.OPEN)
                  .orElse(TopicState.UNKNOWN);
      SourceWarnings.ofDeadLetterTopic(source.config(), topic, state)
          .ifPresent(
              text -> problems.add(Problem.warning(source.name(), named.getValue(), text, "")));
    }
    return problems;
  }

  private boolean staysMissing(ConnectorState source, String topic) {
    return topics.isMissing(topic) && !source.createsTopics() && !brokersCreate.orElse(false);
  }

  private Optional<Problem> written(ConnectorState source, String topic, String setting) {
    if (!staysMissing(source, topic)) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            source.name(),
            setting,
            "Kafka has no topic %s, and %s it, so the first %s stops the connector"
                .formatted(
                    topic,
                    brokersCreate.isPresent() ? "nothing creates" : "may not create",
                    setting.equals(ConnectorState.TOPIC) ? "message" : "dead letter"),
            "Create it, or set topic.creation.default.partitions and topic.creation.default.replication.factor.",
            brokersCreate.isEmpty() || source.mayUseAnotherCluster()));
  }

  private Optional<Problem> read(ConnectorState sink, String topic, String setting) {
    if (coming.contains(topic) || topics.isHidden(topic) || sink.createsRetryTopics()) {
      return Optional.empty();
    }
    Set<String> others = new HashSet<>(existing);
    others.removeAll(sink.namedTopics().keySet());
    String nearest = NearestName.of(topic, others);
    boolean typo =
        nearest != null
            // Retry, return and dead-letter topics resemble each other, and are often empty.
            && (topics.isMissing(topic) || RetryTopic.workTopicOf(topic).equals(topic))
            && !topic.contains(ReturnAddress.INFIX)
            && NearestName.isTypoOf(topic, nearest)
            // Topics are often numbered.
            && !topic.replaceAll("\\d", "").equals(nearest.replaceAll("\\d", ""));
    String remedy = typo ? "Did you mean " + nearest + "?" : "Create it, or correct topics.";
    if (topics.isMissing(topic)) {
      // Where the brokers create topics, the sink's consumer does.
      boolean works = sink.mayUseAnotherCluster() || (brokersCreate.orElse(false) && !typo);
      return Optional.of(
          new Problem(sink.name(), setting, "Kafka has no topic " + topic, remedy, works));
    }
    return typo && topics.written(Set.of(topic)) == 0
        ? Optional.of(
            Problem.warning(
                sink.name(), setting, "Topic " + topic + " has never had a record", remedy))
        : Optional.empty();
  }

  /** Topics that would refuse some of the records that the connector writes. */
  List<Problem> limits(ConnectorState connector) throws BrokerException, InterruptedException {
    List<Problem> problems = new ArrayList<>();
    if (connector.isSource()) {
      for (Map.Entry<String, String> topic : connector.namedTopics().entrySet()) {
        limitsOfSource(connector, topic.getKey(), topic.getValue(), problems);
      }
      return problems;
    }
    for (String work : connector.topicsRead(existing)) {
      ReturnAddress back = ReturnAddress.of(work, connector.list("topics"), connector.group());
      if (connector.isOurs()
          && !connector.isReinjector()
          && !connector.list("retry.tiers").isEmpty()
          && !back.topic().contains(ReturnAddress.INFIX)) {
        TopicReaders.warning(kafka.reader(), work, Set.of(back.group()))
            .ifPresent(
                warning ->
                    problems.add(Problem.warning(connector.name(), "retry.tiers", warning, "")));
      }
      long largest = limit(work).orElse(0L);
      for (String side : connector.sideTopics(work)) {
        limit(side)
            .filter(bytes -> bytes < largest)
            .ifPresent(
                bytes ->
                    problems.add(
                        Problem.warning(
                            connector.name(),
                            "topics",
                            "Topic %s takes %d bytes, but a record of %s may have %d"
                                .formatted(side, bytes, work, largest),
                            "Raise max.message.bytes of " + side + ".")));
      }
    }
    return problems;
  }

  private void limitsOfSource(
      ConnectorState source, String topic, String setting, List<Problem> problems)
      throws BrokerException, InterruptedException {
    String own = source.setting(MAX_RECORD_BYTES);
    long largest = own.matches("\\d{1,18}") ? Long.parseLong(own) : DEFAULT_MAX_RECORD_BYTES;
    long limit = limit(topic).orElse(largest);
    if (limit < largest) {
      problems.add(
          Problem.warning(
              source.name(),
              MAX_RECORD_BYTES,
              "Topic %s takes %d bytes, so a message between that and %d fails the task"
                  .formatted(topic, limit, largest),
              "Set %s=%d, or raise the topic's max.message.bytes."
                  .formatted(MAX_RECORD_BYTES, limit)));
    }
    if (setting.equals(ConnectorState.TOPIC)
        && source.setting("kafka.key").matches("(?i)(none)?")
        && source.setting("transforms").isEmpty()
        && value(topic, TopicConfig.CLEANUP_POLICY_CONFIG).orElse("").contains("compact")) {
      problems.add(
          Problem.of(
              source.name(),
              "kafka.key",
              "Topic " + topic + " is compacted, so it refuses records without a key",
              "Set kafka.key."));
    }
  }

  private Optional<Long> limit(String topic) throws BrokerException, InterruptedException {
    return value(topic, TopicConfig.MAX_MESSAGE_BYTES_CONFIG).map(Long::valueOf);
  }

  private Optional<String> value(String topic, String key)
      throws BrokerException, InterruptedException {
    return existing.contains(topic)
        ? kafka.setting(new ConfigResource(ConfigResource.Type.TOPIC, topic), key)
        : Optional.empty();
  }
}
