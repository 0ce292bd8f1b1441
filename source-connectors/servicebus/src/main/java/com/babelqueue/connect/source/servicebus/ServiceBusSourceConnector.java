package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConfigErrors;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusSettings;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import reactor.core.publisher.Flux;

/**
 * Brings the messages of Azure Service Bus queues and topic subscriptions, with sessions or
 * without, into Kafka topics.
 *
 * <p>Called by the worker's herder threads, one call at a time.
 */
public final class ServiceBusSourceConnector extends BridgeSourceConnector {
  @Override
  public ConfigDef config() {
    return ServiceBusSourceConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return ServiceBusSourceTask.class;
  }

  @Override
  protected SourceConfig configure(Map<String, String> props) {
    return new ServiceBusSourceConfig(props);
  }

  @Override
  protected void crossCheck(SourceConfig parsed, ConfigErrors problems) {
    ServiceBusSourceConfig config = (ServiceBusSourceConfig) parsed;
    config.settings().check(config.entities(), ServiceBusSourceConfig.QUEUES.key(), problems::add);
    if (config.rejects() && config.entities().stream().anyMatch(EntityPath::deadLetters)) {
      problems.add(
          ServiceBusSourceConfig.QUEUES.key(),
          "a dead letter has no further dead-letter queue, so nothing may say reject");
    }
    if (!config.lockDuration().isZero()
        && config.sessionsEnabled()
        && ServiceBusSourceConfig.SESSION_IDLE.of(config).compareTo(config.lockDuration()) >= 0) {
      problems.add(
          ServiceBusSourceConfig.SESSION_IDLE.key(),
          "must be shorter than " + ServiceBusSourceConfig.LOCK_DURATION);
    }
  }

  @Override
  protected void tryConnection(SourceConfig parsed) throws BrokerException, InterruptedException {
    ServiceBusSourceConfig config = (ServiceBusSourceConfig) parsed;
    ServiceBusClients clients = ServiceBusClients.of(config.settings());
    try (SettlementClients settlementClients =
        new SettlementClients(config, clients, System.nanoTime())) {
      settlementClients.check();
      checkSessions(config, clients);
    }
  }

  private static void checkSessions(ServiceBusSourceConfig config, ServiceBusClients clients)
      throws BrokerException {
    boolean enabled = config.sessionsEnabled();
    Optional<EntityPath> wrong =
        Flux.fromIterable(config.entities())
            .flatMap(
                entity ->
                    clients.hasSessions(entity).filter(has -> has != enabled).map(has -> entity))
            .next()
            .blockOptional();
    if (wrong.isPresent()) {
      throw BrokerException.unusable(
          ServiceBusSourceConfig.SESSIONS_ENABLED.key(),
          wrong.get() + (enabled ? " has no sessions" : " has sessions"),
          null);
    }
  }

  @Override
  protected QueueListing listing() {
    return ServiceBusQueueListing.LISTING;
  }

  @Override
  protected String addressSetting() {
    return ServiceBusSettings.CONNECTION_STRING.key();
  }
}
