package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SourceSettingRules;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.SourceConfig;
import java.util.List;
import java.util.Set;

/**
 * Logs the findings of {@link SourceSettingRules} and {@link TopicRules} when a task starts.
 * Immutable.
 */
public final class StartFindings {
  private static final EscapingLogger LOG = EscapingLogger.of(StartFindings.class);

  /**
   * The most queues that are checked, since each lookup delays the first message. The command line
   * checks all queues.
   */
  private static final int MAX_QUEUES = 10;

  private final SourceConfig config;
  private final ConnectorSettings settings;
  private final List<String> queues;

  public StartFindings(SourceConfig config, List<String> queues) {
    this.config = config;
    this.settings = ConnectorSettings.of(config);
    this.queues = queues.stream().limit(MAX_QUEUES).toList();
  }

  /** Logs the findings that need no request to Kafka. */
  public void ofSettings() {
    SourceSettingRules.of(settings).forEach(this::warn);
    if (new ErrorCounter(config.connectorName(), config.taskId(), "total-record-errors")
        .count()
        .isEmpty()) {
      SourceSettingRules.withoutJmx(settings).ifPresent(this::warn);
    }
    if (config.kafka().isPresent()) {
      return;
    }
    ofTopics(topic -> TopicFacts.UNKNOWN);
    Set<String> topics = new SourceTopics(settings).deadLetters(queues);
    if (!topics.isEmpty() && !new SourceTopics(settings).areCreated()) {
      LOG.info(
          "Task {} of {} writes dead letters to {}. If Kafka lacks that topic and does not create it,"
              + " the first dead letter holds up all messages. To check the topic, run babelqueue-connect check or set kafka.bootstrap.servers",
          config.taskId(),
          config.connectorName(),
          String.join(", ", topics));
    }
  }

  /** Looks up the topics in Kafka and logs any problems. */
  public void ofTopics(TopicFacts.Lookup kafka) {
    try {
      TopicRules.ofSource(settings, queues).findings(kafka).forEach(this::warn);
    } catch (BrokerException e) {
      LOG.debug("The topics were not checked", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void warn(Finding warning) {
    LOG.warn("Task {} of {}: {}", config.taskId(), config.connectorName(), warning.line());
  }
}
