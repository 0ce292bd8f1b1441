package com.babelqueue.connect.broker.servicebus;

import com.azure.messaging.servicebus.administration.ServiceBusAdministrationAsyncClient;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Caches each entity's maximum delivery count, after which Service Bus dead-letters a message, and
 * its default time to live. The entity's first message starts a background lookup, which needs the
 * Manage permission. Until the lookup succeeds, Service Bus's default count is assumed, and the
 * time to live is unknown. Thread-safe.
 */
public final class DeliveryLimits {
  private static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

  /** The days in .NET's largest TimeSpan, by which Service Bus says that messages never expire. */
  private static final long UNLIMITED_DAYS = 10_675_199;

  /** Stands for a default time to live that was not looked up, and so may be any. */
  private static final Duration UNKNOWN = Duration.ZERO;

  private static final Limits DEFAULT = new Limits(10, UNKNOWN);

  /** How long after its start a caller may wait for a lookup. */
  private static final long MAX_WAIT_SECONDS = 10;

  private static final EscapingLogger LOG = EscapingLogger.of(DeliveryLimits.class);

  private final ServiceBusSettings settings;
  private final Map<EntityPath, Limits> limits = new ConcurrentHashMap<>();

  /** Each entity's future completes normally once its lookup has ended or is overdue. */
  private final Map<EntityPath, CompletableFuture<?>> waits = new ConcurrentHashMap<>();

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
    CompletableFuture<?> unused = waits.computeIfAbsent(entity, this::lookUp);
    return limits.getOrDefault(entity, DEFAULT).deliveries();
  }

  /**
   * Whether a time to live is known to be a producer's, because it is shorter than the entity's
   * default. Waits for the lookup, since the answer also matters for the entity's first messages.
   */
  public boolean isTimeToLiveOfProducer(EntityPath entity, long millis) {
    waits.computeIfAbsent(entity, this::lookUp).join();
    return millis < limits.getOrDefault(entity, DEFAULT).timeToLive().toMillis();
  }

  /** Waits for an entity's default time to live; empty if it has none, or if that is unknown. */
  public Optional<Duration> timeToLive(EntityPath entity) {
    waits.computeIfAbsent(entity, this::lookUp).join();
    return Optional.of(limits.getOrDefault(entity, DEFAULT).timeToLive())
        .filter(time -> !time.equals(UNKNOWN) && time.toDays() < UNLIMITED_DAYS);
  }

  private synchronized CompletableFuture<?> lookUp(EntityPath entity) {
    if (!settings.hasManagement()) {
      return lookups;
    }
    lookups =
        lookups.thenCompose(previous ->
            Mono.defer(() -> fetchLimits(entity))
                .subscribeOn(Schedulers.boundedElastic())
                .timeout(ServiceBusClients.longestCall(settings))
                .doOnNext(found -> limits.put(entity, found))
                .doOnError(failure ->
                    LOG.info(
                        "The maximum delivery count of {} cannot be read ({}), so "
                            + "{} is assumed for this entity and for all entities not "
                            + "yet looked up. Grant the Manage permission if an entity's "
                            + "real maximum is lower, or if records need their producer's time to live",
                        entity,
                        failure.getClass().getSimpleName(),
                        DEFAULT.deliveries()))
                .toFuture());
    return lookups
        .handle((found, failure) -> true)
        .completeOnTimeout(false, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
  }

  private Mono<Limits> fetchLimits(EntityPath entity) {
    ServiceBusAdministrationAsyncClient client =
        ServiceBusClients.management(settings).buildAsyncClient();
    if (entity.subscription() == null) {
      return client
          .getQueue(entity.name())
          .map(queue ->
              new Limits(queue.getMaxDeliveryCount(), FOREVER)
                  .atMost(queue.getDefaultMessageTimeToLive()));
    }
    return client
        .getSubscription(entity.name(), entity.subscription())
        .map(own ->
            new Limits(own.getMaxDeliveryCount(), FOREVER)
                .atMost(own.getDefaultMessageTimeToLive()))
        .flatMap(own ->
            client
                .getTopic(entity.name())
                .map(topic -> own.atMost(topic.getDefaultMessageTimeToLive()))
                .onErrorReturn(own.atMost(UNKNOWN)));
  }

  private record Limits(int deliveries, Duration timeToLive) {
    Limits atMost(@Nullable Duration other) {
      return other != null && other.compareTo(timeToLive) < 0
          ? new Limits(deliveries, other)
          : this;
    }
  }
}
