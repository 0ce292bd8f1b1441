package com.babelqueue.connect.broker.servicebus;

import com.azure.messaging.servicebus.administration.ServiceBusAdministrationAsyncClient;
import com.azure.messaging.servicebus.administration.models.QueueProperties;
import com.azure.messaging.servicebus.administration.models.SubscriptionProperties;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Caches each entity's maximum delivery count, after which Service Bus dead-letters a message. The
 * entity's first message starts a background lookup, which needs the Manage permission. Until the
 * lookup succeeds, Service Bus's default is assumed. Thread-safe.
 */
public final class DeliveryLimits {
  private static final int DEFAULT = 10;

  private static final EscapingLogger LOG = EscapingLogger.of(DeliveryLimits.class);

  private final ServiceBusSettings settings;
  private final Map<EntityPath, Integer> limits = new ConcurrentHashMap<>();

  /**
   * The chain of lookups, which run one at a time and end at the first failure. Guarded by this.
   */
  private CompletableFuture<?> lookups = CompletableFuture.completedFuture(null);

  public DeliveryLimits(ServiceBusSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the maximum delivery count without blocking, or 0 for a dead-letter queue, which has
   * none.
   */
  public int of(EntityPath entity) {
    if (entity.deadLetters()) {
      return 0;
    }
    Integer known = limits.putIfAbsent(entity, DEFAULT);
    if (known == null && settings.hasManagement()) {
      lookUp(entity);
    }
    return known == null ? DEFAULT : known;
  }

  private synchronized void lookUp(EntityPath entity) {
    lookups =
        lookups.thenCompose(
            previous ->
                Mono.defer(() -> fetchLimit(entity))
                    .subscribeOn(Schedulers.boundedElastic())
                    .timeout(ServiceBusClients.longestCall(settings))
                    .doOnNext(limit -> limits.put(entity, limit))
                    .doOnError(
                        failure ->
                            LOG.info(
                                "The maximum delivery count of {} cannot be read ({}), so "
                                    + "{} is assumed for this entity and for all entities not "
                                    + "yet looked up. Grant the Manage permission if an entity's "
                                    + "real maximum is lower",
                                entity,
                                failure.getClass().getSimpleName(),
                                DEFAULT))
                    .toFuture());
  }

  private Mono<Integer> fetchLimit(EntityPath entity) {
    ServiceBusAdministrationAsyncClient client =
        ServiceBusClients.management(settings).buildAsyncClient();
    return entity.subscription() == null
        ? client.getQueue(entity.name()).map(QueueProperties::getMaxDeliveryCount)
        : client
            .getSubscription(entity.name(), entity.subscription())
            .map(SubscriptionProperties::getMaxDeliveryCount);
  }
}
