package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.sink.BridgeSinkConnector;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.MessageDelay;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.Task;

/** Writes Kafka records to Amazon SQS queues, standard and FIFO. */
public final class SqsSinkConnector extends BridgeSinkConnector {
  @Override
  public ConfigDef config() {
    return SqsSinkConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return SqsSinkTask.class;
  }

  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new SqsSinkConfig(props);
  }

  @Override
  protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
    SqsSinkConfig config = (SqsSinkConfig) parsed;
    config.settings().check(config.sampleQueues(), SqsSinkConfig.QUEUE.key(), problems::add);
    checkTopics(config, problems);
    checkDelay(config, problems);
    checkDeduplicationId(config, problems);
    if (config.delivery() == SinkConfig.Delivery.EFFECTIVELY_ONCE
        && !SqsSinkConfig.QUEUE.of(config).endsWith(".fifo")) {
      problems.add(
          SinkConfig.DELIVERY.key(),
          "needs FIFO queues, since standard queues do not deduplicate: "
              + SqsSinkConfig.QUEUE
              + " must end with .fifo");
    }
    if (config.delivery() == SinkConfig.Delivery.EFFECTIVELY_ONCE
        && SqsSinkConfig.CONTENT_DEDUPLICATION.of(config)) {
      problems.add(
          SqsSinkConfig.CONTENT_DEDUPLICATION.key(),
          "cannot be combined with "
              + SinkConfig.DELIVERY
              + ": SQS would drop a different record that has the same body; set it to false");
    }
    config.settings().checkConnections(config.sendThreads(), problems::add);
    if (config.settings().requestTimeout().compareTo(SinkConfig.SEND_TIMEOUT.of(config)) >= 0) {
      problems.add(
          SqsSettings.REQUEST_TIMEOUT.key(), "must be less than " + SinkConfig.SEND_TIMEOUT);
    }
    if (SqsSinkConfig.CONTENT_DEDUPLICATION.of(config)
        && config.fixedQueue().filter(queue -> !queue.fifo()).isPresent()) {
      problems.add(
          SqsSinkConfig.CONTENT_DEDUPLICATION.key(),
          "has no effect on a standard queue; remove it");
    }
  }

  private static void checkDelay(SqsSinkConfig config, ConfigErrors problems) {
    String key = MessageDelay.SETTING.key();
    long maxMillis = EntryFactory.MAX_DELAY_SECONDS * 1000;
    if (MessageDelay.isRequested(config) && SqsSinkConfig.QUEUE.of(config).endsWith(".fifo")) {
      problems.add(
          key,
          "A FIFO queue cannot delay individual messages; remove this setting, and set the queue's DelaySeconds");
    } else if (MessageDelay.fixed(config) > maxMillis) {
      problems.add(key, "is longer than SQS can delay a message; set at most " + maxMillis);
    }
  }

  private static void checkDeduplicationId(SqsSinkConfig config, ConfigErrors problems) {
    if (config.deduplicationId() == null) {
      return;
    }
    String key = SqsSinkConfig.DEDUPLICATION_ID.key();
    if (SqsSinkConfig.CONTENT_DEDUPLICATION.of(config)) {
      problems.add(
          key,
          "cannot be combined with "
              + SqsSinkConfig.CONTENT_DEDUPLICATION
              + "; remove one of the two settings");
    } else if (config.fixedQueue().filter(queue -> !queue.fifo()).isPresent()) {
      problems.add(key, "has no effect on a standard queue; remove it");
    }
  }

  /**
   * Reports topics that give an invalid queue name, such as a topic with a dot. Skipped with
   * transforms, which may rename topics.
   */
  private static void checkTopics(SqsSinkConfig config, ConfigErrors problems) {
    if (config.hasTransforms()) {
      return;
    }
    for (String topic : config.topics()) {
      String queue =
          config
              .destination()
              .render(variable ->
                  variable.equals(SinkConfig.VARIABLE_TOPIC)
                      ? topic.strip()
                      : QueueTemplate.SAMPLE);
      try {
        SqsQueue.parse(SqsSinkConfig.QUEUE.key(), Objects.requireNonNull(queue));
      } catch (ConfigException e) {
        problems.add(
            SqsSinkConfig.QUEUE.key(),
            "is not a valid queue name for topic "
                + topic.strip()
                + "; rename the topic with a transform such as RegexRouter");
        return;
      }
    }
  }

  @Override
  protected void tryConnection(SinkConfig parsed) throws BrokerException {
    SqsSinkConfig config = (SqsSinkConfig) parsed;
    try (SqsClients clients = config.open()) {
      new Destinations(config, clients, Clock.systemUTC()).check();
    }
  }

  @Override
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    try (SqsClients clients = ((SqsSinkConfig) parsed).open()) {
      clients.queues().describe(names, parsed.destinationSetting(), survey);
    }
  }

  @Override
  protected String addressSetting() {
    return SqsSettings.ENDPOINT.key();
  }

  @Override
  protected String addressSetting(SinkConfig parsed) {
    return ((SqsSinkConfig) parsed).settings().addressKey();
  }

  @Override
  protected SinkConfig.Delivery strongestDelivery() {
    return SinkConfig.Delivery.EFFECTIVELY_ONCE;
  }
}
