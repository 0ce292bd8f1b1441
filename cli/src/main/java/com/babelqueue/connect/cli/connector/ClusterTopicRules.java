package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.GroupRules;
import com.babelqueue.connect.broker.rules.InputTopicRules;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.OffsetSnapshot;
import com.babelqueue.connect.config.WildcardPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link TopicRules} with the command line's own Kafka client. Unlike a plugin, this
 * class knows the other connectors, and needs no {@code kafka.bootstrap.servers}. For one thread.
 */
public final class ClusterTopicRules {
  /**
   * Stands in for a queue's wildcard while topic names are derived, since {@code *} is illegal in a
   * topic name.
   */
  private static final String ANY = "ANY_TEXT";

  private final KafkaSession kafka;
  private final Set<String> existing;
  private final OffsetSnapshot topics;

  /**
   * Whether Kafka creates topics automatically; empty if the Kafka user may not read the broker
   * settings.
   */
  private final Optional<Boolean> brokersCreate;

  /**
   * The topics that are created when a source first writes to them; {@code *} stands for any text.
   */
  private final Set<String> toBeCreated = new HashSet<>();

  /** The topics that our sources on the same workers write. */
  private final Set<String> fed = new HashSet<>();

  /** The topics that our sources fill from FIFO queues or sessions. */
  private final Set<String> fedWithGroups = new HashSet<>();

  /** The brokers' {@code num.partitions}; null until first needed. */
  private @Nullable Integer defaultPartitions;

  /** An optional check that queries Kafka. */
  private interface Observation {
    List<Finding> findings() throws BrokerException, InterruptedException;
  }

  /**
   * Collects the topics that our sources write.
   *
   * @param topics a snapshot that covers each checked connector's {@link
   *     ConnectorState#namedTopics}
   * @param neighbours the worker's connectors, and those of the checked files
   */
  public ClusterTopicRules(
      KafkaSession kafka,
      Set<String> existing,
      OffsetSnapshot topics,
      Collection<ConnectorState> neighbours)
      throws BrokerException, InterruptedException {
    this.kafka = kafka;
    this.existing = existing;
    this.topics = topics;
    this.brokersCreate = kafka.admin().createsTopics();
    for (ConnectorState other : neighbours) {
      if (other.isOurSource()) {
        if (other.createsTopics() || brokersCreate.orElse(false)) {
          addToBeCreated(other.view());
        }
        Set<String> written = new SourceTopics(other.view()).named(other.view().queues()).keySet();
        fed.addAll(written);
        if (other.broker().readsGroups(other.view())) {
          fedWithGroups.addAll(written);
        }
      }
    }
  }

  private void addToBeCreated(ConnectorSettings source) {
    List<String> queues = new ArrayList<>(source.queues());
    source
        .list(source.broker().patternKey())
        .forEach(regex -> queues.add(regex.replaceFirst(".*/", "").replace(".*", "*")));
    queues.replaceAll(queue -> queue.replace("*", ANY));
    new SourceTopics(source)
        .named(queues)
        .keySet()
        .forEach(topic -> toBeCreated.add(topic.replace(ANY, "*")));
  }

  /** Reports configured topics that are missing or look misspelt, from the snapshot alone. */
  public List<Finding> missing(ConnectorState connector)
      throws BrokerException, InterruptedException {
    Set<String> named = connector.namedTopics().keySet();
    if (connector.isSource()) {
      return ofSource(
          connector,
          topic ->
              named.contains(topic) && staysMissing(connector, topic)
                  ? TopicFacts.unseen(TopicState.MISSING)
                  : TopicFacts.EXISTING);
    }
    List<Finding> problems = new ArrayList<>();
    named.forEach(topic -> checkInput(connector, topic).ifPresent(problems::add));
    if (connector.view().has(Keys.TOPICS_REGEX)
        && !connector.view().isUnknown(Keys.TOPICS_REGEX)
        && connector.topicsRead(existing).isEmpty()
        && connector.topicsRead(toBeCreated).isEmpty()) {
      problems.add(
          Finding.warning(
              Keys.TOPICS_REGEX, "No topic matches topics.regex", "Check the pattern."));
    }
    return problems;
  }

  /**
   * Reports missing topics, conflicts with topic settings, and warnings about record order and
   * backlog.
   *
   * @param deployed the worker's connectors; null if they could not be listed
   */
  public List<Finding> all(ConnectorState connector, @Nullable List<ConnectorState> deployed)
      throws BrokerException, InterruptedException {
    if (connector.isSource()) {
      Map<String, TopicFacts> facts =
          kafka.admin().facts(topicsOf(connector).stream().filter(existing::contains).toList());
      List<Finding> found =
          new ArrayList<>(
              ofSource(connector, topic -> facts.getOrDefault(topic, unseen(connector, topic))));
      found.addAll(safety(connector, deployed));
      return found;
    }
    List<Finding> problems = missing(connector);
    problems.addAll(safety(connector, deployed));
    if (connector.isBridge()) {
      problems.addAll(
          InputTopicRules.of(
              connector.view(), connector.topicsRead(existing), kafka.admin(), kafka.groups()));
    }
    problems.addAll(
        observe(connector, () -> ShareGroupRules.ofSink(kafka, connector).stream().toList()));
    problems.addAll(observe(connector, () -> forecast(connector, deployed)));
    return problems;
  }

  /** A connector that exists already gets only warnings, so that it can still be updated. */
  private List<Finding> safety(ConnectorState connector, @Nullable List<ConnectorState> deployed)
      throws BrokerException, InterruptedException {
    boolean exists =
        deployed != null && deployed.stream().anyMatch(old -> old.name().equals(connector.name()));
    Set<String> present = new HashSet<>(existing);
    // A topic that this user cannot see may well exist.
    topicsOf(connector).stream().filter(topics::isHidden).forEach(present::add);
    TopicSafety rules = new TopicSafety(kafka.admin(), connector.view(), present);
    return observe(connector, () -> rules.findings(brokersCreate.orElse(false))).stream()
        .map(finding -> finding.warningIf(exists))
        .toList();
  }

  /** Checks the share groups that read the topics of a source's queues. */
  public List<Finding> ofReaders(ConnectorState source, SurveyResult queues)
      throws InterruptedException {
    if (!source.isSource()) {
      return List.of();
    }
    List<String> written =
        TopicSurvey.named(source, queues).used().map(topic -> topic.name).toList();
    return observe(source, () -> ShareGroupRules.ofSource(kafka, source, written));
  }

  /**
   * Checks a sink's latest records, if its queue or a subscription of its topic requires sessions.
   */
  public List<Finding> ofSessions(ConnectorState sink, SurveyResult queues)
      throws InterruptedException {
    QueueFacts queue = queues.used().filter(QueueFacts::needsSessions).findFirst().orElse(null);
    if (queue == null
        || sink.isSource()
        || queues.queueCount() > 1
        || !GroupRules.needsSample(sink.view(), true)) {
      return List.of();
    }
    String entity =
        queue
            .knownSubscriptions()
            .filter(QueueFacts.Subscription::hasSessions)
            .findFirst()
            .map(subscription -> queue.name + "/subscriptions/" + subscription.name)
            .orElse(queue.name);
    return observe(
        sink,
        () ->
            new BacklogRules(kafka, sink, sink.topicsRead(existing))
                .ofMessageGroups(entity, isFed(sink, fedWithGroups)));
  }

  /**
   * Runs an {@link Observation}. A Kafka failure is ignored, so that the other findings are still
   * reported.
   */
  private static List<Finding> observe(ConnectorState connector, Observation observation)
      throws InterruptedException {
    if (!connector.isBridge() || connector.mayUseAnotherCluster()) {
      return List.of();
    }
    try {
      return observation.findings();
    } catch (BrokerException e) {
      return List.of();
    }
  }

  private List<Finding> forecast(ConnectorState sink, @Nullable List<ConnectorState> deployed)
      throws BrokerException, InterruptedException {
    BacklogRules forecast = new BacklogRules(kafka, sink, sink.topicsRead(existing));
    List<Finding> found = new ArrayList<>(forecast.ofCompaction());
    if (GroupRules.needsSample(sink.view(), false)) {
      found.addAll(forecast.ofMessageGroups(null, isFed(sink, fedWithGroups)));
    }
    if (deployed != null) {
      Optional<ConnectorState> running =
          deployed.stream()
              .filter(old -> old.name().equals(sink.name()) && !old.isStopped())
              .findFirst();
      found.addAll(observe(sink, () -> forecast.ofGroup(running, isFed(sink, fed))));
    }
    return found;
  }

  private boolean isFed(ConnectorState sink, Set<String> written) {
    Set<String> read = new HashSet<>(sink.topicsRead(existing));
    read.addAll(sink.list(Keys.TOPICS));
    return !read.isEmpty() && written.containsAll(read);
  }

  Set<String> existing() {
    return existing;
  }

  /** Whether Connect or Kafka is known to create a missing topic on first use. */
  boolean isCreated(ConnectorState connector, String topic) {
    return connector.createsTopics() || brokersCreate.orElse(false) || toBeCreated.contains(topic);
  }

  int createdPartitions(ConnectorState source, String topic)
      throws BrokerException, InterruptedException {
    Optional<Integer> own = new SourceTopics(source.view()).createdPartitions(topic);
    if (own.isEmpty() && defaultPartitions == null) {
      defaultPartitions =
          Integer.valueOf(kafka.admin().brokerSettings().getOrDefault("num.partitions", "0"));
    }
    return own.isPresent() ? own.get() : Objects.requireNonNull(defaultPartitions);
  }

  /** The topics that {@link #all} needs in its snapshot. */
  public static Collection<String> topicsOf(ConnectorState connector) {
    return connector.isOurSource() ? rulesOf(connector).topics() : connector.namedTopics().keySet();
  }

  private static TopicRules rulesOf(ConnectorState source) {
    return TopicRules.ofSource(source.view(), source.view().queues());
  }

  private List<Finding> ofSource(ConnectorState source, TopicFacts.Lookup lookup)
      throws BrokerException, InterruptedException {
    if (!source.isOurs()) {
      return List.of();
    }
    boolean mayExist = brokersCreate.isEmpty() || source.mayUseAnotherCluster();
    return rulesOf(source).findings(lookup).stream()
        .map(found -> found.warningIf(mayExist && !found.setting().equals(Keys.KAFKA_KEY)))
        .toList();
  }

  private TopicFacts unseen(ConnectorState source, String topic) {
    return TopicFacts.unseen(staysMissing(source, topic) ? TopicState.MISSING : TopicState.UNKNOWN);
  }

  private boolean staysMissing(ConnectorState source, String topic) {
    return topics.isMissing(topic) && !source.createsTopics() && !brokersCreate.orElse(false);
  }

  private Optional<Finding> checkInput(ConnectorState sink, String topic) {
    if (toBeCreated.stream().anyMatch(name -> new WildcardPattern(name).matches(topic))
        || topics.isHidden(topic)
        || sink.createsRetryTopics()) {
      return Optional.empty();
    }
    Set<String> others = new HashSet<>(existing);
    others.removeAll(sink.namedTopics().keySet());
    Optional<String> typo = TopicRules.misspelt(topic, others);
    if (topics.isMissing(topic)) {
      // If the brokers create topics automatically, the sink's consumer creates this topic.
      boolean works =
          sink.mayUseAnotherCluster() || (brokersCreate.orElse(false) && typo.isEmpty());
      return Optional.of(TopicRules.ofMissingInput(topic, others).warningIf(works));
    }
    // Retry and dead-letter topics are exempt from the typo warning: they have similar names, and
    // are often empty.
    return RetryTopic.isParked(topic) || topics.written(Set.of(topic)) > 0
        ? Optional.empty()
        : typo.map(question ->
            Finding.warning(Keys.TOPICS, "Topic " + topic + " has never had a record", question));
  }
}
