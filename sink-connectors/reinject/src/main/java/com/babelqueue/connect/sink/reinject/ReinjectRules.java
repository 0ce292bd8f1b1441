package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.definition.FormValues;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.ConverterRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.TopicReaders;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.broker.validation.SettingsValidation;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The validation rules beyond each setting's own validator. Stateless. */
final class ReinjectRules implements SettingsValidation.Rules<ReinjectConfig> {

  @Override
  public List<Finding> checkRaw(ConnectorSettings settings) {
    return ConverterRules.carried(settings);
  }

  @Override
  public ReinjectConfig parse(Map<String, String> props) {
    return new ReinjectConfig(props);
  }

  @Override
  public void checkTogether(ReinjectConfig parsed, ConfigErrors problems) {
    parsed.kafka().check(problems::add);
    if (ConnectionKeys.RECONNECT_BACKOFF
            .of(parsed)
            .compareTo(ConnectionKeys.RECONNECT_BACKOFF_MAX.of(parsed))
        > 0) {
      problems.add(
          ConnectionKeys.RECONNECT_BACKOFF_MAX.key(),
          "must not be shorter than " + ConnectionKeys.RECONNECT_BACKOFF);
    }
    for (String work : ReinjectConfig.WORK_TOPICS.of(parsed)) {
      if (RetryTopic.isParked(work)) {
        problems.add(
            ReinjectConfig.WORK_TOPICS.key(),
            work
                + " is a retry or dead-letter topic, so records would loop; remove it from this list");
      }
    }
    if (parsed.mode() == ReinjectConfig.Mode.RETRY) {
      checkRetry(parsed, problems);
    } else {
      checkRedrive(parsed, problems);
    }
  }

  private static void checkRetry(ReinjectConfig parsed, ConfigErrors problems) {
    for (String key : FormValues.changed(ReinjectConfig.CONFIG_DEF, parsed)) {
      if (key.startsWith(ReinjectConfig.REDRIVE_PREFIX)) {
        problems.add(key, "has no effect in mode retry; set " + ReinjectConfig.MODE + "=redrive");
      }
    }
    Set<String> expected = new TreeSet<>();
    for (String topic : parsed.topics()) {
      Optional<RetryTopic> retry = RetryTopic.parse(topic);
      if (retry.isEmpty()) {
        problems.add(
            Keys.TOPICS,
            topic
                + " is not named <topic>.retry.<n>; remove it, or set mode=redrive for a dead-letter topic");
      } else if (retry.get().tier() > parsed.tiers().count()) {
        problems.add(
            Keys.TOPICS,
            topic
                + " is beyond the "
                + parsed.tiers().count()
                + " retry tiers; remove that topic, or add a delay to "
                + ReinjectConfig.TIERS);
      } else if (RetryTopic.isParked(retry.get().workTopic())) {
        problems.add(
            Keys.TOPICS,
            topic
                + " belongs to "
                + retry.get().workTopic()
                + ", which is a retry or dead-letter topic and not a work topic; remove it from this list");
      } else {
        expected.addAll(parsed.tiers().topics(retry.get().workTopic()));
      }
    }
    expected.removeAll(parsed.topics());
    if (!expected.isEmpty()) {
      problems.add(
          Keys.TOPICS,
          "lacks "
              + String.join(", ", expected)
              + ": records that wait there would never be retried; add the missing topics");
    }
  }

  private static void checkRedrive(ReinjectConfig parsed, ConfigErrors problems) {
    DeadLetterFilter selection = parsed.selection().filter();
    if (selection.from() != null
        && selection.until() != null
        && !selection.from().isBefore(selection.until())) {
      problems.add(
          ReinjectConfig.REDRIVE_UNTIL.key(), "must be later than " + ReinjectConfig.REDRIVE_FROM);
    }
    String target = parsed.redriveTarget().topic();
    if (parsed.topics().contains(target)) {
      problems.add(
          ReinjectConfig.REDRIVE_TOPIC.key(),
          "is one of "
              + Keys.TOPICS
              + ": nothing would move out of the dead-letter topic; choose another topic");
    }
    for (String topic : parsed.topics()) {
      if (target.isEmpty()
          && parsed.nameableTopics().isEmpty()
          && parsed.workTopicOf(topic).isEmpty()) {
        problems.add(
            Keys.TOPICS,
            topic
                + " is not named <topic>.dlq; set "
                + ReinjectConfig.REDRIVE_TOPIC
                + " or "
                + ReinjectConfig.WORK_TOPICS);
      }
    }
  }

  @Override
  public void connect(ReinjectConfig parsed) throws BrokerException, InterruptedException {
    try (KafkaAdmin topics = KafkaAdmin.open(parsed.kafka(), parsed.connectorName() + "-check")) {
      Set<String> missing = topics.missing(parsed.topics());
      boolean created = parsed.mode() == ReinjectConfig.Mode.RETRY && parsed.createsTopics();
      if (!missing.isEmpty() && !created) {
        throw BrokerException.misconfigured(
            Keys.TOPICS,
            "Kafka has no topic "
                + String.join(", ", missing)
                + ", or does not show it to the user of "
                + KafkaSettings.CLIENT_PREFIX
                + "*"
                + (parsed.mode() == ReinjectConfig.Mode.RETRY
                    ? "; create it, or set " + ReinjectConfig.CREATE_TOPICS + "=true"
                    : ""),
            null);
      }
      if (parsed.mode() == ReinjectConfig.Mode.RETRY) {
        TopicRules.ofReinjector(ConnectorSettings.of(parsed), parsed.workTopics())
            .validate(topics::factsForWriter);
      }
    }
  }

  @Override
  public String address() {
    return KafkaSettings.BOOTSTRAP_SERVERS;
  }

  /** Warns of the other consumers that would get a redrive's records again. */
  static List<Finding> ofOtherReaders(KafkaAdmin kafka, ReinjectConfig config)
      throws BrokerException, InterruptedException {
    TopicReaders readers = new TopicReaders(kafka);
    List<Finding> warnings = new ArrayList<>();
    for (String work : config.workTopics()) {
      readers.warning(work, Set.of()).ifPresent(warnings::add);
    }
    return warnings;
  }
}
