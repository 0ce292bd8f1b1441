package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.servicebus.DeliveryLimits;
import com.babelqueue.connect.broker.servicebus.EntityCounts;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusSettings;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import reactor.core.publisher.Flux;

/**
 * Moves messages from Azure Service Bus queues and subscriptions, with or without sessions, into
 * Kafka topics.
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
          "names a dead-letter queue, whose messages cannot be dead-lettered again; do not set poison.policy, oversize.policy or dropped.records to reject");
    }
    if (config.largestShare() > ServiceBusSourceConfig.MAX_ENTITIES) {
      problems.add(
          ServiceBusSourceConfig.QUEUES.key(),
          ServiceBusSourceConfig.tooManyEntities(config.largestShare()));
    }
    if (!config.lockDuration().isZero() && config.lockDuration().toSeconds() == 0) {
      problems.add(
          ServiceBusSourceConfig.LOCK_DURATION.key(),
          "is in milliseconds; use 1000 or more, or 0 to read it from the messages");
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
    config.settings().tryAddress();
    List<EntityPath> all = config.entities();
    for (int from = 0; from < all.size(); from += ServiceBusSourceConfig.MAX_ENTITIES) {
      List<EntityPath> entities =
          all.subList(from, Math.min(all.size(), from + ServiceBusSourceConfig.MAX_ENTITIES));
      ServiceBusClients clients = ServiceBusClients.of(config.settings());
      try (SettlementClients settlementClients =
          new SettlementClients(config, entities, clients, System.nanoTime())) {
        settlementClients.check();
        checkSessions(config, entities, clients);
      }
    }
  }

  @Override
  protected boolean requiresSessions(SourceConfig parsed) throws BrokerException {
    ServiceBusSourceConfig config = (ServiceBusSourceConfig) parsed;
    ServiceBusClients clients = ServiceBusClients.of(config.settings());
    return Flux.fromIterable(config.entities())
        .concatMap(entity -> clients.hasSessions(entity).defaultIfEmpty(false))
        .all(has -> has)
        .blockOptional()
        .orElse(false);
  }

  private static void checkSessions(
      ServiceBusSourceConfig config, List<EntityPath> entities, ServiceBusClients clients)
      throws BrokerException {
    boolean enabled = config.sessionsEnabled();
    Optional<EntityPath> wrong =
        Flux.fromIterable(entities)
            .flatMap(entity ->
                clients.hasSessions(entity).filter(has -> has != enabled).map(has -> entity))
            .next()
            .blockOptional();
    if (wrong.isPresent()) {
      throw BrokerException.unusable(
          ServiceBusSourceConfig.SESSIONS_ENABLED.key(),
          wrong.get()
              + (enabled
                  ? " has no sessions; set this setting to false"
                  : " has sessions; set this setting to true"),
          null);
    }
  }

  @Override
  protected void describeQueues(SourceConfig parsed, QueueSurvey survey) {
    ServiceBusSourceConfig config = (ServiceBusSourceConfig) parsed;
    // Validation has already confirmed that the queues exist, and whether they have sessions.
    config.queues().forEach(name -> survey.add(new QueueFacts(name, QueueFacts.State.EXISTS)));
    if (config.sessionsEnabled()) {
      for (String name : config.queues()) {
        survey.update(
            name,
            queue -> {
              queue.sessions = true;
              queue.addArgument(Effect.GROUP_ORDER, "RequiresSession=true");
            });
      }
    }
    EntityCounts.describe(config.settings(), config.queues(), false, survey);
    DeliveryLimits limits = new DeliveryLimits(config.settings());
    for (String name : config.queues()) {
      limits
          .timeToLive(EntityPath.parse(ServiceBusSourceConfig.QUEUES.key(), name))
          .map(time -> "DefaultMessageTimeToLive=" + time)
          .ifPresent(setting ->
              survey.update(name, queue -> queue.addArgument(Effect.TIME_TO_LIVE, setting)));
    }
  }

  @Override
  protected QueueListing listing() {
    return new ServiceBusQueueListing();
  }

  @Override
  protected String addressSetting() {
    return ServiceBusSettings.CONNECTION_STRING.key();
  }

  @Override
  protected String addressSetting(SourceConfig parsed) {
    return ((ServiceBusSourceConfig) parsed).settings().addressKey();
  }

  @Override
  protected DepthCheck depthCheck(SourceConfig parsed) {
    ServiceBusSourceConfig config = (ServiceBusSourceConfig) parsed;
    if (!config.settings().hasManagement()) {
      return Map::of;
    }
    EntityCounts counts = new EntityCounts(config.settings());
    return new DepthCheck() {
      @Override
      public Map<String, Long> run() {
        return counts.of(config.entities());
      }

      @Override
      public boolean includesDeferred() {
        return true;
      }
    };
  }
}
