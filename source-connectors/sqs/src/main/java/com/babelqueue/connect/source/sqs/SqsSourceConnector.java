package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SourceSettingRules;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsFailures;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.Task;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;

/** Moves messages from Amazon SQS standard and FIFO queues into Kafka topics. */
public final class SqsSourceConnector extends BridgeSourceConnector {

  /**
   * A visibility timeout that validation refuses: too short to renew, since SQS counts in whole
   * seconds.
   */
  private static final Duration NO_TIME_TO_RENEW = Duration.ofSeconds(1);

  @Override
  public ConfigDef config() {
    return SqsSourceConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return SqsSourceTask.class;
  }

  @Override
  protected SourceConfig configure(Map<String, String> props) {
    return new SqsSourceConfig(props);
  }

  @Override
  protected void crossCheck(SourceConfig parsed, ConfigErrors problems) {
    SqsSourceConfig config = (SqsSourceConfig) parsed;
    config.settings().check(config.references(), SqsSourceConfig.QUEUES.key(), problems::add);
    if (SqsSourceConfig.VISIBILITY_TIMEOUT.of(config).equals(NO_TIME_TO_RENEW)) {
      problems.add(
          SqsSourceConfig.VISIBILITY_TIMEOUT.key(),
          "one second is too short to renew the timeout; use 0 (the queue's visibility timeout) or at least 2");
    }
    config.settings().checkConnections(config.connectionsFor(config.largestShare()), problems::add);
  }

  @Override
  protected void tryConnection(SourceConfig parsed) throws BrokerException {
    SqsSourceConfig config = (SqsSourceConfig) parsed;
    try (SqsClients clients = config.open()) {
      EachQueue.ask(
              config.references(),
              EachQueue.QUICKLY,
              queue -> check(config, clients, clients.queues().resolve(queue)))
          .requireAll();
    }
  }

  private static ResolvedQueue check(
      SqsSourceConfig config, SqsClients clients, ResolvedQueue queue) throws BrokerException {
    if (config.rejects() && !queue.redrives()) {
      throw BrokerException.unusable(
          SourceConfig.POISON_POLICY.key(),
          "queue "
              + queue.name()
              + " has no redrive policy, so rejected messages would be redelivered for ever; add a redrive policy, or do not set poison.policy, oversize.policy or dropped.records to reject",
          null);
    }
    try {
      // Tests the delete permission without deleting. Without that permission, every message would
      // be redelivered for ever.
      DeleteMessageBatchRequestEntry none =
          DeleteMessageBatchRequestEntry.builder().id("0").receiptHandle("none").build();
      clients.sqs().deleteMessageBatch(request -> request.queueUrl(queue.url()).entries(none));
    } catch (SdkException e) {
      if (SqsFailures.isDenied(e)) {
        throw clients.failure("deleting from queue " + queue.name(), e);
      }
    }
    checkRenewal(config, clients, queue);
    return config.withTimeout(queue);
  }

  /**
   * Tests the permission to renew a visibility timeout. A denial only causes a warning, since no
   * renewal is needed while Kafka keeps up.
   */
  private static void checkRenewal(
      SqsSourceConfig config, SqsClients clients, ResolvedQueue queue) {
    try {
      ChangeMessageVisibilityBatchRequestEntry none =
          ChangeMessageVisibilityBatchRequestEntry.builder()
              .id("0")
              .receiptHandle("none")
              .visibilityTimeout(0)
              .build();
      clients
          .sqs()
          .changeMessageVisibilityBatch(request -> request.queueUrl(queue.url()).entries(none));
    } catch (SdkException e) {
      if (SqsFailures.isDenied(e)) {
        PluginFindings.report(
            config,
            Finding.warning(
                config.queuesSetting(),
                "SQS denies changing the visibility of messages in queue %s, so messages that wait for Kafka are delivered twice, and the task may fail"
                    .formatted(queue.name()),
                "Grant sqs:ChangeMessageVisibility"));
      }
    }
  }

  @Override
  protected void describeQueues(SourceConfig parsed, QueueSurvey survey) throws BrokerException {
    survey.attempt("the queues' settings", () -> warnOfDeadLetterQueues((SqsSourceConfig) parsed));
    try (SqsClients clients = ((SqsSourceConfig) parsed).open()) {
      clients.queues().describe(parsed.queues(), parsed.queuesSetting(), survey);
    }
  }

  private static void warnOfDeadLetterQueues(SqsSourceConfig config) throws BrokerException {
    int limit = SourceConfig.MAX_DELIVERIES.of(config);
    if (limit == 0) {
      return;
    }
    try (SqsClients clients = config.open()) {
      for (SqsQueue queue : config.references()) {
        if (getsDeadLettersAbove(limit, clients, clients.queues().resolve(queue))) {
          SourceSettingRules.ofDeadLetterQueue(ConnectorSettings.of(config), queue.name())
              .ifPresent(warning -> PluginFindings.report(config, warning));
        }
      }
    }
  }

  /**
   * Whether this is a dead-letter queue whose messages may arrive with a receive count of at least
   * {@code limit}.
   */
  private static boolean getsDeadLettersAbove(int limit, SqsClients clients, ResolvedQueue queue) {
    List<String> origins;
    try {
      origins =
          clients
              .sqs()
              .listDeadLetterSourceQueues(request -> request.queueUrl(queue.url()))
              .queueUrls();
    } catch (SdkException e) {
      // Not an error: a source needs the ListDeadLetterSourceQueues permission only for wildcards.
      return false;
    }
    for (String origin : origins) {
      try {
        if (clients
                .queues()
                .resolve(SqsQueue.parse(SqsSourceConfig.QUEUES.key(), origin))
                .maxReceives()
            >= limit) {
          return true;
        }
      } catch (BrokerException | ConfigException e) {
        // The origin queue cannot be checked, for example for lack of permission, so assume the
        // worst.
        return true;
      }
    }
    return false;
  }

  @Override
  protected QueueListing listing() {
    return new SqsQueueListing();
  }

  @Override
  protected String addressSetting() {
    return SqsSettings.ENDPOINT.key();
  }

  @Override
  protected String addressSetting(SourceConfig parsed) {
    return ((SqsSourceConfig) parsed).settings().addressKey();
  }

  @Override
  protected DepthCheck depthCheck(SourceConfig parsed) throws BrokerException {
    return new SqsDepthCheck((SqsSourceConfig) parsed);
  }
}
