package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.InputTopicRules;
import com.babelqueue.connect.broker.rules.TopicReaders;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.errors.OwnTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Checks the settings and topics of a sink that writes retries and dead letters to Kafka itself,
 * during validation and at startup. Stateless.
 */
final class SinkKafkaRules {
  private static final EscapingLogger LOG = EscapingLogger.of(SinkKafkaRules.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private SinkKafkaRules() {}

  static void checkTogether(SinkConfig parsed, ConfigErrors problems) {
    KafkaSettings kafka = parsed.kafka();
    kafka.check(problems::add);
    ReturnTopics.check(parsed, problems);
    Optional<String> decoding = Converters.firstDecoding(ConnectorSettings.of(parsed));
    if (decoding.isPresent()) {
      refuseWhatNeedsBytes(parsed, decoding.get(), problems);
    } else if (kafka.isPresent()) {
      checkDeadLetterTopic(parsed, problems);
      String regex = ConnectorSettings.of(parsed).text(Keys.TOPICS_REGEX);
      new OwnTopics(parsed)
          .example(List.of(OwnTopics.sample(regex)))
          .ifPresent(topic -> problems.add(Keys.TOPICS_REGEX, loopProblem(topic)));
    } else if (parsed.retryTiers().count() > 0) {
      problems.add(
          SinkConfig.RETRY_TIERS.key(),
          "needs " + KafkaSettings.BOOTSTRAP_SERVERS + ", the cluster with the retry topics");
    }
  }

  /**
   * Refuses the sink's own retry and dead-letter topics when a converter decodes the records, since
   * the sink then lacks the original bytes.
   */
  private static void refuseWhatNeedsBytes(
      SinkConfig parsed, String converter, ConfigErrors problems) {
    List<String> needing = new ArrayList<>();
    if (parsed.retryTiers().count() > 0) {
      needing.add(SinkConfig.RETRY_TIERS.key());
    }
    if (parsed.kafka().isPresent()) {
      if (!SinkConfig.DEAD_LETTER_TOPIC
          .of(parsed)
          .equals(TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC)) {
        needing.add(SinkConfig.DEAD_LETTER_TOPIC.key());
      }
      // Unless Connect's dead-letter queue is configured, refuse kafka.bootstrap.servers in two
      // cases: dead letters are its only purpose (at-least-once delivery), or dynamic routing needs
      // dead letters.
      if (needing.isEmpty()
          && (parsed.delivery() == SinkConfig.Delivery.AT_LEAST_ONCE
              || parsed.chooser() == Chooser.RECORD)
          && !parsed.keepsFaultyRecords()) {
        needing.add(KafkaSettings.BOOTSTRAP_SERVERS);
      }
    }
    for (String setting : needing) {
      problems.add(
          converter,
          ("%1$s needs the records' original bytes for retries and dead letters, but %2$s decodes the records. Keep dead"
                  + " letters with errors.tolerance=all and errors.deadletterqueue.topic.name instead, or use"
                  + " ByteArrayConverter")
              .formatted(setting, converter));
    }
  }

  private static String loopProblem(String topic) {
    return "also matches "
        + topic
        + ", to which the connector writes: the connector would read its own records. Exclude such topics, for example"
        + " by starting the pattern with (?!.*\\.(dlq|retry\\.\\d+)$)";
  }

  private static void checkDeadLetterTopic(SinkConfig parsed, ConfigErrors problems) {
    for (String topic : parsed.topics()) {
      if (topic.equals(parsed.deadLetterTopic().render(topic))) {
        problems.add(
            SinkConfig.DEAD_LETTER_TOPIC.key(),
            "is listed in "
                + Keys.TOPICS
                + ", so the connector would read its own dead letters; choose another topic");
      }
    }
  }

  /**
   * Connects to Kafka and checks the topics, if {@code kafka.bootstrap.servers} is set.
   *
   * @throws BrokerException naming the setting at fault, never one of the destination broker's
   *     settings
   * @throws InterruptedException at the timeout
   */
  static void tryConnection(SinkConfig parsed) throws BrokerException, InterruptedException {
    if (!parsed.kafka().isPresent()) {
      return;
    }
    try (KafkaAdmin topics = KafkaAdmin.open(parsed.kafka(), parsed.connectorName() + "-check")) {
      Set<String> existing = topics.topics();
      if (Converters.firstDecoding(ConnectorSettings.of(parsed)).isPresent()) {
        return;
      }
      // Unless topic checks are requested, only missing topics are refused, so skip describing
      // existing topics.
      TopicRules rules = TopicRules.ofSink(ConnectorSettings.of(parsed), parsed.topics());
      Set<String> asked = new TreeSet<>(rules.topics());
      if (!parsed.kafka().checksTopics()) {
        asked.removeAll(existing);
      }
      rules.validate(TopicFacts.Lookup.in(topics.factsForWriter(asked)));
      Optional<String> read = new OwnTopics(parsed).example(existing);
      if (read.isPresent()) {
        throw BrokerException.misconfigured(Keys.TOPICS_REGEX, loopProblem(read.get()), null);
      }
      refuseRetriesToCompactedTopics(parsed, existing, topics);
    } catch (BrokerException e) {
      throw e.blaming(KafkaSettings.BOOTSTRAP_SERVERS);
    }
  }

  private static void refuseRetriesToCompactedTopics(
      SinkConfig parsed, Set<String> existing, KafkaAdmin kafka)
      throws BrokerException, InterruptedException {
    if (parsed.retryTiers().count() == 0) {
      return;
    }
    for (var input : kafka.facts(topicsRead(parsed, existing)).entrySet()) {
      Optional<Finding> refusal =
          TopicRules.ofRetries(ConnectorSettings.of(parsed), input.getKey(), input.getValue());
      if (refusal.isPresent()) {
        throw BrokerException.misconfigured(refusal.get().setting(), refusal.get().line(), null);
      }
    }
  }

  /** Returns the listed topics, and the existing ones that {@code topics.regex} matches. */
  private static Set<String> topicsRead(SinkConfig config, Set<String> existing) {
    String regex = ConnectorSettings.of(config).text(Keys.TOPICS_REGEX);
    Set<String> read = new TreeSet<>(config.topics());
    try {
      existing.stream().filter(Pattern.compile(regex).asMatchPredicate()).forEach(read::add);
    } catch (PatternSyntaxException e) {
      LOG.debug("topics.regex is invalid, which Connect reports", e);
    }
    return read;
  }

  /**
   * Logs the findings of {@link TopicRules} on another thread, so that Kafka cannot delay the
   * connector's start.
   */
  static void warnOfTopics(SinkConfig config) {
    if (config.kafka().isPresent()) {
      LogContext.thread(() -> warn(config), "babelqueue-topic-check").start();
    }
  }

  private static void warn(SinkConfig config) {
    ConnectorSettings settings = ConnectorSettings.of(config);
    List<Finding> found = new ArrayList<>();
    try (KafkaAdmin kafka =
        KafkaAdmin.open(config.kafka(), config.connectorName() + "-topics", TIMEOUT)) {
      Set<String> others = new TreeSet<>(kafka.topics());
      Set<String> read = topicsRead(config, others);
      others.removeAll(read);
      Set<String> existing = new TreeSet<>();
      for (var topic : kafka.facts(read).entrySet()) {
        if (topic.getValue().state() == TopicState.MISSING) {
          found.add(TopicRules.ofMissingInput(topic.getKey(), others));
        } else {
          existing.add(topic.getKey());
        }
      }
      found.addAll(InputTopicRules.of(settings, existing, kafka, new TopicReaders(kafka)));
      TopicRules written = TopicRules.ofSink(settings, read);
      found.addAll(written.findings(TopicFacts.Lookup.in(kafka.factsForWriter(written.topics()))));
    } catch (BrokerException e) {
      LOG.debug("The topics were not checked", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    found.forEach(finding -> LOG.warn("{}: {}", finding.setting(), finding.line()));
  }
}
