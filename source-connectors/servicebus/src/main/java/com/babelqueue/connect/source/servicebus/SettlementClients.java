package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusClients;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Holds a non-receiving client for each entity. These clients renew and settle messages whose own
 * link is unusable, and keep the shared connection open. Owned by one thread, except for {@link
 * #of}.
 */
final class SettlementClients implements AutoCloseable {
  private static final long SILENCE = TimeUnit.SECONDS.toNanos(10);

  /**
   * The sequence number at which peeks start, so that they load no large or unreadable message. No
   * message reaches it: it is the highest 48-bit number, and the top 16 bits name a partition.
   */
  private static final long BEYOND_ALL = (1L << 48) - 1;

  private final ServiceBusSourceConfig config;
  private final ServiceBusFailures failures;

  private final ServiceBusClients factory;

  /**
   * The clients of all entities that were ever read, since a dropped one may have messages to
   * settle.
   */
  private final Map<EntityPath, ServiceBusReceiverAsyncClient> clients = new ConcurrentHashMap<>();

  /** The entities being read. */
  private List<EntityPath> entities = List.of();

  /** The pending liveness probe; null without one. */
  private @Nullable CompletableFuture<?> probe;

  /** The ticker's value when a message last arrived, or the probe was sent. */
  private long heardAt;

  /** Creates the clients; {@code now} is the ticker's value. */
  SettlementClients(
      ServiceBusSourceConfig config,
      List<EntityPath> entities,
      ServiceBusClients factory,
      long now) {
    this.config = config;
    this.heardAt = now;
    this.failures = config.failures();
    this.factory = factory;
    read(entities);
  }

  /** Sets the entities being read; at least one. */
  void read(List<EntityPath> next) {
    entities = next;
    probe = null;
    next.forEach(entity -> clients.computeIfAbsent(entity, path -> factory.receiver(path, 0)));
  }

  /** The number of entities with a client, once these have one too. */
  long countWith(List<EntityPath> added) {
    return clients.size() + added.stream().filter(entity -> !clients.containsKey(entity)).count();
  }

  /** The entity that {@link #listen} probes. */
  EntityPath probed() {
    return entities.get(0);
  }

  ServiceBusReceiverAsyncClient of(EntityPath entity) {
    return Objects.requireNonNull(clients.get(entity));
  }

  /**
   * Checks that every entity exists and may be read, by peeking, which locks nothing.
   *
   * @throws BrokerException naming the setting at fault, or an outage
   */
  void check() throws BrokerException, InterruptedException {
    Map<EntityPath, CompletableFuture<?>> peeks = new HashMap<>();
    for (EntityPath entity : entities) {
      peeks.put(entity, peek(of(entity)));
    }
    try {
      for (Map.Entry<EntityPath, CompletableFuture<?>> peek : peeks.entrySet()) {
        // Each peek gets its own timeout, since a thousand responses may not arrive within a single
        // timeout.
        failures.awaitLookup(peek.getKey(), peek.getValue(), config.settings().operationTimeout());
      }
    } finally {
      peeks.values().forEach(peek -> peek.cancel(true));
    }
  }

  /**
   * Probes the broker when nothing has arrived for a while, since the SDK reconnects indefinitely
   * and reports no outage to its receivers. Does not wait for the response.
   *
   * @param received whether a message has just arrived
   * @param now the ticker's value
   * @throws BrokerException when the last probe failed or timed out
   */
  void listen(boolean received, long now) throws BrokerException, InterruptedException {
    if (received) {
      heardAt = now;
      probe = null;
    } else if (probe == null && now - heardAt > SILENCE) {
      heardAt = now;
      probe = peek(of(probed()));
    } else if (probe != null
        && (probe.isDone() || now - heardAt > config.settings().operationTimeout().toNanos())) {
      CompletableFuture<?> asked = probe;
      probe = null;
      failures.awaitLookup(probed(), asked, Duration.ZERO);
    }
  }

  private static CompletableFuture<?> peek(ServiceBusReceiverAsyncClient client) {
    return client
        .peekMessage(BEYOND_ALL)
        // An entity that is throttled or disabled still exists.
        .onErrorResume(ServiceBusFailures::isOfEntity, refusal -> Mono.empty())
        // Ignore a timeout: with very many entities the last peeks time out anyway, and each
        // receiving link has its own deadline.
        .onErrorComplete(ServiceBusFailures::isUnanswered)
        .toFuture();
  }

  @Override
  public void close() {
    clients.values().forEach(ServiceBusReceiverAsyncClient::close);
  }
}
