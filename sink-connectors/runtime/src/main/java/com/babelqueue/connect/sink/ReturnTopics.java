package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConfigErrors;
import com.babelqueue.connect.broker.LogContext;
import com.babelqueue.connect.broker.kafka.KafkaReader;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.kafka.TopicReaders;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.errors.OwnTopics;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the way by which a sink's retries and redrives come back to it (RTY-8). Stateless. */
final class ReturnTopics {
  private static final EscapingLogger LOG = EscapingLogger.of(ReturnTopics.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private ReturnTopics() {}

  /** Transforms run before the task, and could filter or misroute a record by its return topic. */
  static void check(SinkConfig config, ConfigErrors problems) {
    if (config.hasTransforms()
        && config.topics().stream()
            .anyMatch(
                topic ->
                    topic.contains(ReturnAddress.INFIX)
                        && !isRenamedFirst(topic, config.originalsStrings()))) {
      problems.add(
          "transforms",
          "would see the return topic instead of a record's own. Put the transform back first, with"
              + " transforms.back.type=org.apache.kafka.connect.transforms.RegexRouter,"
              + " transforms.back.regex=(.+)[.]return-to[.].+ and transforms.back.replacement=$1");
    }
  }

  private static boolean isRenamedFirst(String topic, Map<String, String> settings) {
    String first =
        "transforms." + settings.getOrDefault("transforms", "").split(",", -1)[0].strip();
    try {
      Matcher name = Pattern.compile(settings.getOrDefault(first + ".regex", "")).matcher(topic);
      return name.matches()
          && name.replaceFirst(settings.getOrDefault(first + ".replacement", ""))
              .equals(ReturnAddress.workTopicOf(topic));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return false;
    }
  }

  /**
   * Logs whom else the retries reach. Returns at once, so that Kafka cannot delay the connector's
   * start.
   */
  static void warnOfOtherReaders(SinkConfig config) {
    if (config.retryTiers().count() > 0 && config.kafka().isPresent()) {
      LogContext.thread(() -> warn(config), "babelqueue-topic-readers").start();
    }
  }

  private static void warn(SinkConfig config) {
    String regex = config.originalsStrings().getOrDefault(OwnTopics.TOPICS_REGEX, "");
    try (KafkaReader kafka =
        KafkaReader.open(config.kafka(), config.connectorName() + "-readers", TIMEOUT)) {
      for (String topic : kafka.ask("listing topics", admin -> admin.listTopics().names())) {
        ReturnAddress address = config.returnAddress(topic);
        if ((config.topics().contains(topic) || topic.matches(regex))
            && !address.topic().contains(ReturnAddress.INFIX)) {
          TopicReaders.warning(kafka, topic, Set.of(address.group()))
              .ifPresent(warning -> LOG.warn("{}: {}", SinkConfig.RETRY_TIERS, warning));
        }
      }
    } catch (BrokerException e) {
      LOG.debug("The other readers of the topics are unknown", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
