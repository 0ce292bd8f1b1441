package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.kafka.DeadLetterTopics;
import com.babelqueue.connect.broker.kafka.SourceWarnings;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.SourceConfig;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Logs the {@link SourceWarnings} of a task that starts. Immutable. */
public final class StartWarnings {
  private static final EscapingLogger LOG = EscapingLogger.of(StartWarnings.class);

  /** Each lookup delays the first message. The command line checks them all. */
  private static final int MOST_TOPICS = 10;

  private final SourceConfig config;
  private final Map<String, String> settings;
  private final List<String> topics;

  /** Takes the task's queues as far as they are known at its start. */
  public StartWarnings(SourceConfig config, List<String> queues) {
    this.config = config;
    this.settings = config.originalsStrings();
    this.topics =
        new DeadLetterTopics(settings).named(queues).keySet().stream().limit(MOST_TOPICS).toList();
  }

  /** Those that need no request to Kafka. */
  public void ofSettings() {
    SourceWarnings.of(settings).values().forEach(this::warn);
    if (new ErrorCounter(config.connectorName(), config.taskId(), "total-record-errors")
        .count()
        .isEmpty()) {
      SourceWarnings.withoutJmx(settings).ifPresent(this::warn);
    }
    if (config.kafka().isPresent()) {
      return;
    }
    ofTopics(topic -> TopicState.UNKNOWN);
    if (!topics.isEmpty() && !new DeadLetterTopics(settings).areCreated()) {
      LOG.info(
          "Task {} of {} writes dead letters to {}. If Kafka lacks that topic and does not create it,"
              + " the first one holds up all messages. To find out, run babelqueue-connect check or set kafka.bootstrap.servers",
          config.taskId(),
          config.connectorName(),
          String.join(", ", topics));
    }
  }

  /** Those of the dead-letter topics, by what Kafka says of each. */
  public void ofTopics(Function<String, TopicState> kafka) {
    for (String topic : topics) {
      SourceWarnings.ofDeadLetterTopic(settings, topic, kafka.apply(topic)).ifPresent(this::warn);
    }
  }

  private void warn(String warning) {
    LOG.warn("Task {} of {}: {}", config.taskId(), config.connectorName(), warning);
  }
}
