package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisSettings;
import com.babelqueue.connect.broker.artemis.ArtemisSurvey;
import com.babelqueue.connect.broker.artemis.OutboundHeaders;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.sink.BridgeSinkConnector;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import com.babelqueue.connect.sink.settings.MessageDelay;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;

/**
 * Moves records of Kafka topics into queues of ActiveMQ Artemis, in each partition's order. {@link
 * ArtemisSinkConfig} lists the settings.
 */
public final class ArtemisSinkConnector extends BridgeSinkConnector {
  @Override
  public Class<? extends Task> taskClass() {
    return ArtemisSinkTask.class;
  }

  @Override
  public ConfigDef config() {
    return ArtemisSinkConfig.CONFIG_DEF;
  }

  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new ArtemisSinkConfig(props);
  }

  @Override
  protected Delivery strongestDelivery() {
    return Delivery.EFFECTIVELY_ONCE;
  }

  @Override
  protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
    ((ArtemisSinkConfig) parsed).broker().check(problems::add);
    MessageDelay.refuseHeaders(
        parsed,
        problems,
        "_AMQ_SCHED_DELIVERY",
        "AMQ_SCHEDULED_DELAY",
        "x-opt-delivery-delay",
        "x-opt-delivery-time");
  }

  @Override
  protected void tryConnection(SinkConfig parsed) throws BrokerException {
    ArtemisSinkConfig config = (ArtemisSinkConfig) parsed;
    ArtemisConnections connections =
        new ArtemisConnections(config.broker(), config.connectorName() + "-validation");
    Consumer<Finding> findings =
        finding -> {
          // Report findings only if the command line is validating. Otherwise the task logs them.
          if (PluginFindings.areWanted(config)) {
            PluginFindings.report(config, finding);
          }
        };
    SendingConnection trial =
        SendingConnection.open(config, connections, new OutboundHeaders(), findings, lost -> {}, 1);
    try {
      trial.attachFixed(false, 0);
      if (!config.destination().isFixed() && PluginFindings.areWanted(config)) {
        trial.checkLookups();
      }
    } catch (BrokerException e) {
      // A task waits until a disabled queue is enabled, so validation only warns.
      if (!e.isRetriable() || !e.isOfPlace() || e.getCause() != null) {
        throw e;
      }
      findings.accept(
          Finding.warning(
              ArtemisSinkConfig.QUEUE.key(),
              "The sink waits until the queue is available: " + e.getMessage(),
              ""));
    } finally {
      trial.close();
    }
  }

  @Override
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    ArtemisSinkConfig config = (ArtemisSinkConfig) parsed;
    new ArtemisSurvey(config.routingType(), null, "")
        .describe(
            new ArtemisConnections(config.broker(), config.connectorName() + "-validation"),
            names,
            survey);
  }

  @Override
  protected List<String> passThroughPrefixes() {
    return List.of(ArtemisSettings.CLIENT_PREFIX);
  }

  @Override
  protected String addressSetting() {
    return ArtemisSettings.URI.key();
  }
}
