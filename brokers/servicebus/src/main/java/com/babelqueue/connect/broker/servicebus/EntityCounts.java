package com.babelqueue.connect.broker.servicebus;

import com.azure.core.http.HttpResponse;
import com.azure.messaging.servicebus.administration.ServiceBusAdministrationAsyncClient;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;

/**
 * Asks the management API how many messages entities have, which needs the Manage permission. For
 * one thread.
 */
public final class EntityCounts {
  private final ServiceBusAdministrationAsyncClient client;
  private final Duration limit;

  /**
   * Whether the response to the present request lacks the counts, as that of a throttled namespace
   * does. The SDK reports 0 then. Written by the HTTP client's thread.
   */
  private volatile boolean uncounted;

  public EntityCounts(ServiceBusSettings settings) {
    limit = ServiceBusClients.longestCall(settings);
    client =
        ServiceBusClients.management(settings)
            .addPolicy(
                (context, next) -> next.process().map(HttpResponse::buffer).flatMap(this::inspect))
            .buildAsyncClient();
  }

  /** The counts that the service gave, with locked and deferred messages. */
  public Map<String, Long> of(List<EntityPath> entities) {
    Map<String, Long> counts = new HashMap<>();
    for (EntityPath entity : entities) {
      uncounted = false;
      count(entity)
          .onErrorComplete(failure -> uncounted)
          .filter(count -> !uncounted)
          .blockOptional(limit)
          .ifPresent(count -> counts.put(entity.toString(), (long) count));
    }
    return counts;
  }

  private Mono<HttpResponse> inspect(HttpResponse response) {
    int status = response.getStatusCode();
    boolean allowed =
        status == HttpURLConnection.HTTP_OK || status == HttpURLConnection.HTTP_NOT_FOUND;
    return response
        .getBodyAsString()
        .defaultIfEmpty("")
        .doOnNext(body -> uncounted = allowed && !body.contains("ActiveMessageCount"))
        .thenReturn(response);
  }

  private Mono<Integer> count(EntityPath entity) {
    boolean dead = entity.deadLetters();
    return entity.subscription() == null
        ? client
            .getQueueRuntimeProperties(entity.name())
            .map(one -> dead ? one.getDeadLetterMessageCount() : one.getActiveMessageCount())
        : client
            .getSubscriptionRuntimeProperties(entity.name(), entity.subscription())
            .map(one -> dead ? one.getDeadLetterMessageCount() : one.getActiveMessageCount());
  }
}
