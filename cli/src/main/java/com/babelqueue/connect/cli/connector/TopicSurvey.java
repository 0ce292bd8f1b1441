package com.babelqueue.connect.cli.connector;

import static com.babelqueue.connect.broker.rules.ProducerSettings.COMPRESSION;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot.Subscription;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Describes a connector's Kafka topics in the same form as its queues. Stateless. */
public final class TopicSurvey {
  private TopicSurvey() {}

  /** Describes the topics from the settings alone, with a source's wildcards resolved. */
  public static SurveyResult named(ConnectorState connector, SurveyResult queues) {
    return named(connector, queues, Set.of());
  }

  private static SurveyResult named(
      ConnectorState connector, SurveyResult queues, Set<String> existing) {
    ConnectorSettings settings = connector.view();
    Set<String> names = new TreeSet<>(connector.list(Keys.TOPICS));
    List<String> facts = new ArrayList<>();
    if (connector.isSource()) {
      Map<String, String> resolved = new HashMap<>(connector.config());
      resolved.put(
          settings.broker().queuesKey(),
          NameList.join(queues.used().map(queue -> queue.name).toList()));
      Map<String, String> topics =
          new SourceTopics(settings).named(new ConnectorSettings(resolved).queues());
      names =
          topics.keySet().stream()
              .filter(topic -> Keys.KAFKA_TOPIC.equals(topics.get(topic)))
              .collect(Collectors.toCollection(TreeSet::new));
      if (!settings.transforms().maySetKey()) {
        facts.add(
            settings.hasKey()
                ? "records keyed by " + settings.text(Keys.KAFKA_KEY)
                : "records without a key");
      }
      if (settings.has(COMPRESSION) && !settings.isUnknown(COMPRESSION)) {
        facts.add("compression " + settings.text(COMPRESSION));
      }
    } else {
      names.addAll(connector.topicsRead(existing));
    }
    QueueSurvey survey = new QueueSurvey();
    for (String name : names) {
      QueueFacts topic = new QueueFacts(name, null);
      topic.reason = facts.isEmpty() ? null : String.join(", ", facts);
      survey.add(topic);
    }
    if (names.isEmpty()) {
      String key = connector.isSource() ? Keys.KAFKA_TOPIC : Keys.TOPICS_REGEX;
      String reason =
          connector.isSource() ? "depends on each queue or message" : "no matching topic was found";
      survey.update(
          connector.setting(key),
          topic -> topic.reason = settings.isUnknown(key) ? "from a config provider" : reason);
    }
    return survey.result();
  }

  /** Describes the topics with their state, partitions and backlog, as far as ACLs allow. */
  public static SurveyResult inKafka(
      ConnectorState connector, SurveyResult queues, KafkaSession kafka, ClusterTopicRules rules)
      throws InterruptedException {
    SurveyResult topics = named(connector, queues, rules.existing());
    List<QueueFacts> asked =
        topics
            .used()
            .filter(topic -> TopicTemplate.isLegal(topic.name) && !connector.mayUseAnotherCluster())
            .limit(QueueSurvey.MOST_DESCRIBED)
            .toList();
    try {
      Set<String> groups = connector.isSource() ? Set.of() : Set.of(connector.group());
      OffsetSnapshot offsets =
          OffsetSnapshot.take(
              kafka, asked.stream().map(topic -> topic.name).collect(Collectors.toSet()), groups);
      for (String group : groups) {
        offsets.discountAborted(
            kafka,
            asked.stream().map(topic -> new Subscription(group, Set.of(topic.name))).toList());
      }
      for (QueueFacts topic : asked) {
        if (offsets.isMissing(topic.name)) {
          topic.state = rules.isCreated(connector, topic.name) ? State.CREATED : State.MISSING;
          int partitions =
              connector.isSource() && topic.state == State.CREATED
                  ? rules.createdPartitions(connector, topic.name)
                  : 0;
          topic.partitions = partitions > 0 ? partitions : null;
        } else if (!offsets.isHidden(topic.name)) {
          topic.state = State.EXISTS;
          topic.partitions = offsets.partitionCount(topic.name);
          if (!connector.isSource()) {
            addBacklog(connector, topic, offsets);
          }
        }
      }
    } catch (BrokerException e) {
      // A failure only leaves the topics undescribed, so the command continues.
    }
    return topics;
  }

  private static void addBacklog(ConnectorState sink, QueueFacts topic, OffsetSnapshot offsets) {
    Set<String> name = Set.of(topic.name);
    if (offsets.lag(sink.group(), name) == null) {
      return;
    }
    if (sink.view().is(Keys.OFFSET_RESET, "latest")
        && !offsets.hasOffsets(sink.group(), topic.name)) {
      topic.reason = "starts with the next record";
    } else {
      topic.waiting = offsets.countFrom(offsets.unread(sink.group(), name));
    }
  }
}
