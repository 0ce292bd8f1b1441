package com.babelqueue.connect.sink.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.servicebus.EntityCounts;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusSettings;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.BridgeSinkConnector;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;

/** Writes Kafka records to Azure Service Bus queues and topics, with or without sessions. */
public final class ServiceBusSinkConnector extends BridgeSinkConnector {

  @Override
  public ConfigDef config() {
    return ServiceBusSinkConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return ServiceBusSinkTask.class;
  }

  @Override
  protected SinkConfig configure(Map<String, String> props) {
    return new ServiceBusSinkConfig(props);
  }

  @Override
  protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
    ServiceBusSinkConfig config = (ServiceBusSinkConfig) parsed;
    config
        .settings()
        .check(
            config.fixedEntity().stream().toList(),
            ServiceBusSinkConfig.ENTITY.key(),
            problems::add);
    if (config.fixedEntity().isEmpty() && config.settings().onlyEntity().isPresent()) {
      problems.add(
          ServiceBusSinkConfig.ENTITY.key(),
          "is a template, but the connection string has an EntityPath; use a connection string of the namespace");
    }
    NameTemplate ttl = TemplateVariables.in(config, ServiceBusSinkConfig.TIME_TO_LIVE.key());
    if (ttl != null && !OutgoingFactory.isTimeToLive(ttl.render("1"))) {
      problems.add(ServiceBusSinkConfig.TIME_TO_LIVE.key(), OutgoingFactory.TIME_TO_LIVE_RULE);
    }
    String session = ServiceBusSinkConfig.SESSION_ID.of(config);
    String partition = ServiceBusSinkConfig.PARTITION_KEY.of(config);
    if (session != null && partition != null && !session.equals(partition)) {
      problems.add(
          ServiceBusSinkConfig.PARTITION_KEY.key(),
          "must be the same as " + ServiceBusSinkConfig.SESSION_ID);
    }
  }

  @Override
  protected void tryConnection(SinkConfig parsed) throws BrokerException, InterruptedException {
    ServiceBusSinkConfig config = (ServiceBusSinkConfig) parsed;
    try (ServiceBusSender sender = new ServiceBusSender(config, Clock.systemUTC())) {
      sender.openAndCheck(failure -> {});
    }
    Optional<BrokerException> missingSession = config.missingSession();
    if (missingSession.isPresent() && requiresSessions(config)) {
      throw missingSession.get();
    }
    if (config.delivery() == SinkConfig.Delivery.EFFECTIVELY_ONCE) {
      requireDuplicateDetection(config);
    }
  }

  @Override
  protected boolean requiresSessions(SinkConfig parsed) throws BrokerException {
    ServiceBusSinkConfig config = (ServiceBusSinkConfig) parsed;
    Optional<EntityPath> entity = config.fixedEntity();
    return entity.isPresent()
        && ServiceBusClients.of(config.settings())
            .hasSessions(entity.get())
            .blockOptional()
            .orElse(false);
  }

  @Override
  protected void describeQueues(SinkConfig parsed, List<String> names, QueueSurvey survey)
      throws BrokerException {
    if (parsed.destination().isFixed()) {
      // Validation has already confirmed that the entity exists.
      survey.add(new QueueFacts(names.get(0), QueueFacts.State.EXISTS));
    }
    super.describeQueues(parsed, names, survey);
    EntityCounts.describe(((ServiceBusSinkConfig) parsed).settings(), names, true, survey);
  }

  private static void requireDuplicateDetection(ServiceBusSinkConfig config)
      throws BrokerException {
    Duration limit = ConnectionKeys.validateTimeout(config).dividedBy(2);
    Optional<Boolean> detects =
        config
            .fixedEntity()
            .flatMap(
                entity -> ServiceBusClients.detectsDuplicates(config.settings(), entity, limit));
    String entity = ServiceBusSinkConfig.ENTITY.of(config);
    if (detects.isEmpty()) {
      PluginFindings.report(
          config,
          Finding.warning(
              SinkConfig.DELIVERY.key(),
              "Cannot check whether %s has duplicate detection, which %s needs"
                  .formatted(entity, SinkConfig.DELIVERY.key()),
              "Check the entity in the Azure portal, or grant the Manage permission."));
    } else if (!detects.get()) {
      throw BrokerException.misconfigured(
          SinkConfig.DELIVERY.key(),
          entity
              + " has no duplicate detection; create it again with duplicate detection, which cannot be enabled later",
          null);
    }
  }

  @Override
  protected String addressSetting() {
    return ServiceBusSettings.CONNECTION_STRING.key();
  }

  @Override
  protected String addressSetting(SinkConfig parsed) {
    return ((ServiceBusSinkConfig) parsed).settings().addressKey();
  }

  @Override
  protected SinkConfig.Delivery strongestDelivery() {
    return SinkConfig.Delivery.EFFECTIVELY_ONCE;
  }
}
