package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqSettings;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.sink.BridgeSinkConnector;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.MessageDelay;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;

/**
 * Moves records of Kafka topics to RabbitMQ queues or exchanges, at least once and in each
 * partition's order. {@link RabbitMqSinkConfig} lists the settings.
 */
public final class RabbitMqSinkConnector extends BridgeSinkConnector {
  @Override
  public Class<? extends Task> taskClass() {
    return RabbitMqSinkTask.class;
  }

  @Override
  public ConfigDef config() {
    return RabbitMqSinkConfig.CONFIG_DEF;
  }

  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new RabbitMqSinkConfig(props);
  }

  @Override
  protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
    ((RabbitMqSinkConfig) parsed).check(problems);
    MessageDelay.refuseHeaders(parsed, problems, PublishSession.DELAY_HEADER);
  }

  @Override
  protected void tryConnection(SinkConfig parsed) throws BrokerException {
    RabbitMqSinkConfig config = (RabbitMqSinkConfig) parsed;
    new RabbitMqConnections(config.broker(), config.connectorName() + "-validation")
        .look((connection, failures) -> new Topology(config, failures, null, connection).probe());
  }

  @Override
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    RabbitMqSinkConfig config = (RabbitMqSinkConfig) parsed;
    if (config.toExchange()) {
      // Validation has already confirmed that a fixed exchange exists.
      State state = config.destination().isFixed() ? State.EXISTS : null;
      for (String name : names) {
        QueueFacts exchange = new QueueFacts(name, state);
        exchange.kind = "exchange";
        survey.add(exchange);
      }
      survey.unseen("the exchange's bindings (AMQP cannot list them)");
      return;
    }
    new RabbitMqConnections(config.broker(), config.connectorName() + "-validation")
        .look((connection, failures) ->
            names.forEach(name ->
                config
                    .declaration()
                    .describe(connection, new QueueFacts(name, null), failures, survey)));
  }

  @Override
  protected List<String> passThroughPrefixes() {
    return List.of(
        RabbitMqSettings.CLIENT_PREFIX, QueueDeclaration.ARGUMENTS_PREFIX, PropertySettings.PREFIX);
  }

  @Override
  protected String addressSetting() {
    return RabbitMqSettings.ADDRESSES.key();
  }

  @Override
  protected String addressSetting(SinkConfig parsed) {
    return ((RabbitMqSinkConfig) parsed).broker().addressKey();
  }
}
