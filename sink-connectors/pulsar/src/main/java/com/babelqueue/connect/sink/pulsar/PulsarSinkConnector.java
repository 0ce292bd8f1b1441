package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.pulsar.PassThrough;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarSettings;
import com.babelqueue.connect.broker.pulsar.PulsarSurvey;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.sink.BridgeSinkConnector;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.pulsar.client.api.PulsarClient;

/**
 * Writes Kafka records to Apache Pulsar topics, at least once or exactly once, in each partition's
 * order.
 */
public final class PulsarSinkConnector extends BridgeSinkConnector {
  @Override
  public ConfigDef config() {
    return PulsarSinkConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return PulsarSinkTask.class;
  }

  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new PulsarSinkConfig(props);
  }

  @Override
  protected Delivery strongestDelivery() {
    return Delivery.EXACTLY_ONCE;
  }

  @Override
  protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
    ((PulsarSinkConfig) parsed).check(problems::add);
  }

  /** Checks the connection without a producer, which might create a topic. */
  @Override
  protected void tryConnection(SinkConfig parsed) throws BrokerException {
    PulsarSinkConfig config = (PulsarSinkConfig) parsed;
    config.keys().load();
    Duration limit = ConnectionKeys.validateTimeout(config);
    PulsarClients clients = config.clients();
    PulsarClient client = clients.open();
    try {
      if (config.destination().isFixed() && !PulsarSinkConfig.TOPIC_CREATE.of(config)) {
        clients.partitions(client, List.of(config.fixedTopic()), limit);
      } else {
        config.reach(clients, client, limit);
      }
    } finally {
      // Do not wait for the client's threads, which would exceed the validation's time limit.
      PulsarClients.abandon(client);
    }
  }

  @Override
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    PulsarSinkConfig config = (PulsarSinkConfig) parsed;
    String initial =
        ConnectorSettings.of(config)
            .text(PassThrough.PRODUCER.prefix() + "initialSubscriptionName");
    try (PulsarSurvey topics = new PulsarSurvey(config, config.clients(), survey)) {
      topics.describe(
          names,
          PulsarSinkConfig.TOPIC_CREATE.of(config),
          topic -> {
            if (!initial.isEmpty()) {
              topic.subscribe(initial, "first");
            }
          });
    }
  }

  @Override
  protected List<String> passThroughPrefixes() {
    return List.of(PassThrough.CLIENT.prefix(), PassThrough.PRODUCER.prefix());
  }

  @Override
  protected String addressSetting() {
    return PulsarSettings.SERVICE_URL.key();
  }
}
