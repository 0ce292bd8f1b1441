package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.pulsar.PassThrough;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarSettings;
import com.babelqueue.connect.broker.pulsar.PulsarSurvey;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;

/** Moves messages from Apache Pulsar topics into Kafka topics. */
public final class PulsarSourceConnector extends BridgeSourceConnector {
  @Override
  public ConfigDef config() {
    return PulsarSourceConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return PulsarSourceTask.class;
  }

  @Override
  protected SourceConfig configure(Map<String, String> props) {
    return new PulsarSourceConfig(props);
  }

  @Override
  protected void crossCheck(SourceConfig parsed, ConfigErrors problems) {
    ((PulsarSourceConfig) parsed).check(problems::add);
  }

  @Override
  protected void tryConnection(SourceConfig parsed) throws BrokerException {
    PulsarSourceConfig config = (PulsarSourceConfig) parsed;
    config.keys().load();
    Duration limit = ConnectionKeys.validateTimeout(config);
    PulsarClients clients = config.clients();
    PulsarClient client = clients.open();
    try {
      if (config.pattern() != null) {
        clients.reach(client, config.pattern().pattern(), limit);
        return;
      }
      new ListedTopics(config, clients, client).find(limit, false);
    } finally {
      // Do not wait for the client to shut down, or validation could time out.
      PulsarClients.abandon(client);
    }
  }

  @Override
  protected List<String> passThroughPrefixes() {
    return List.of(PassThrough.CLIENT.prefix(), PassThrough.CONSUMER.prefix());
  }

  @Override
  protected String addressSetting() {
    return PulsarSettings.SERVICE_URL.key();
  }

  @Override
  protected DepthCheck depthCheck(SourceConfig parsed) throws BrokerException {
    PulsarSourceConfig config = (PulsarSourceConfig) parsed;
    return config
        .openStats()
        .<DepthCheck>map(stats ->
            new PulsarDepthCheck(
                stats, config.queues(), config.subscriptionName(), new HashMap<>()))
        .orElse(Map::of);
  }

  @Override
  protected void describeQueues(SourceConfig parsed, QueueSurvey survey) throws BrokerException {
    PulsarSourceConfig config = (PulsarSourceConfig) parsed;
    String start =
        config.initialPosition() == SubscriptionInitialPosition.Earliest ? "first" : "next";
    try (PulsarSurvey topics = new PulsarSurvey(config, config.clients(), survey)) {
      List<String> names = config.queues();
      if (config.pattern() != null) {
        TopicPattern pattern = new TopicPattern(config.pattern(), config);
        names = pattern.survey(topics.topicsOf(pattern.namespace()), survey);
      }
      topics.describe(
          names,
          ListedTopics.MISSING.of(config) == ListedTopics.Missing.CREATE,
          topic -> {
            topic
                .knownSubscriptions()
                .filter(subscription ->
                    subscription.name.equals(PulsarSourceConfig.DEFAULT_SUBSCRIPTION))
                .forEach(subscription -> subscription.ofSource = true);
            topic.subscribe(config.subscriptionName(), start);
          });
    }
  }
}
