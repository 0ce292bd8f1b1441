package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConfigErrors;
import com.babelqueue.connect.broker.kafka.ConverterCheck;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.KafkaTopics;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.sink.errors.OwnTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What validation checks of a connector that writes retries and dead letters to Kafka itself.
 * Stateless.
 */
final class KafkaChecks {
  /** Connect's own, absent where {@code topics.regex} stands. */
  private static final String TOPICS = "topics";

  private KafkaChecks() {}

  static void checkTogether(SinkConfig parsed, ConfigErrors problems) {
    KafkaSettings kafka = parsed.kafka();
    kafka.check(problems::add);
    ReturnTopics.check(parsed, problems);
    Optional<String> decoding = ConverterCheck.firstDecoding(parsed.originalsStrings());
    if (decoding.isPresent()) {
      refuseWhatNeedsBytes(parsed, decoding.get(), problems);
    } else if (kafka.isPresent()) {
      checkDeadLetterTopic(parsed, problems);
      String regex = parsed.originalsStrings().getOrDefault(OwnTopics.TOPICS_REGEX, "");
      new OwnTopics(parsed)
          .example(List.of(OwnTopics.sample(regex)))
          .ifPresent(topic -> problems.add(OwnTopics.TOPICS_REGEX, goesRound(topic)));
    } else if (parsed.retryTiers().count() > 0) {
      problems.add(
          SinkConfig.RETRY_TIERS.key(),
          "needs " + KafkaSettings.BOOTSTRAP_SERVERS + ", the cluster with the retry topics");
    }
  }

  /** A decoded record cannot be written to Kafka again: the sink never sees its bytes. */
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
      // It is there for nothing but dead letters, or dynamic routing counts on them.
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
          ("%1$s has the sink write records to Kafka byte for byte, but %2$s decodes them. Keep dead"
                  + " letters with errors.tolerance=all and errors.deadletterqueue.topic.name instead, or use"
                  + " ByteArrayConverter")
              .formatted(setting, converter));
    }
  }

  private static String goesRound(String topic) {
    return "also matches "
        + topic
        + ", to which the connector writes: it would read its own records. Exclude such topics, for example"
        + " with (?!.*\\.(dlq|retry\\.\\d+)$) in front";
  }

  private static void checkDeadLetterTopic(SinkConfig parsed, ConfigErrors problems) {
    for (String topic : parsed.topics()) {
      if (topic.equals(parsed.deadLetterTopic().render(topic))) {
        problems.add(
            SinkConfig.DEAD_LETTER_TOPIC.key(),
            "is one of "
                + TOPICS
                + ", so the connector would read its own dead letters; choose another topic");
      }
    }
  }

  /**
   * Reaches the cluster, if there is one to reach.
   *
   * @throws BrokerException naming the setting at fault, which is never the sink broker's
   * @throws InterruptedException when the time is up
   */
  static void tryConnection(SinkConfig parsed) throws BrokerException, InterruptedException {
    if (!parsed.kafka().isPresent()) {
      return;
    }
    try (KafkaTopics topics = KafkaTopics.open(parsed.kafka(), parsed.connectorName() + "-check")) {
      Set<String> existing = topics.names();
      if (ConverterCheck.firstDecoding(parsed.originalsStrings()).isPresent()) {
        return;
      }
      for (String topic : parsed.topics()) {
        String letters = parsed.deadLetterTopic().render(ReturnAddress.workTopicOf(topic));
        if (!existing.contains(letters) && topics.state(letters) == TopicState.MISSING) {
          throw BrokerException.misconfigured(
              SinkConfig.DEAD_LETTER_TOPIC.key(),
              "Kafka has no topic " + letters + ", and it is not created automatically; create it",
              null);
        }
        if (parsed.kafka().checksTopics()) {
          String work = RetryTopic.workTopicOf(topic);
          topics.requireWritable(
              parsed.deadLetterTopic().render(work), SinkConfig.DEAD_LETTER_TOPIC.key());
          for (String retry : parsed.retryTiers().topics(work)) {
            topics.requireWritable(retry, SinkConfig.RETRY_TIERS.key());
          }
        }
      }
      Optional<String> read = new OwnTopics(parsed).example(existing);
      if (read.isPresent()) {
        throw BrokerException.misconfigured(OwnTopics.TOPICS_REGEX, goesRound(read.get()), null);
      }
    } catch (BrokerException e) {
      throw e.isRetriable()
          ? BrokerException.misconfigured(KafkaSettings.BOOTSTRAP_SERVERS, e.getMessage(), e)
          : e;
    }
  }
}
