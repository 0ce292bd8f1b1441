package com.babelqueue.connect.broker.servicebus;

import com.azure.core.http.HttpResponse;
import com.azure.messaging.servicebus.administration.ServiceBusAdministrationAsyncClient;
import com.azure.messaging.servicebus.administration.models.SubscriptionProperties;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueFacts.Subscription;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Reads the message counts of entities from the management API, which needs the Manage permission.
 * Not thread-safe.
 */
public final class EntityCounts {
  private final ServiceBusAdministrationAsyncClient client;
  private final Duration limit;

  /**
   * Whether the current response has no usable message counts. A throttled namespace omits the
   * counts, and the SDK then reports 0. Also true if the entity is a topic, since the SDK fails
   * when a request for a queue returns a topic. Written by the HTTP client's thread.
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

  /**
   * Returns the counts by entity path, including locked and deferred messages. Entities for which
   * the service gave no count are omitted.
   */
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

  /**
   * Adds the message counts of queues and subscriptions to a survey. Service Bus does not report
   * consumers.
   *
   * @param mayBeTopics whether to look for topics too, and add their subscriptions
   */
  public static void describe(
      ServiceBusSettings settings, List<String> names, boolean mayBeTopics, QueueSurvey survey) {
    String what = mayBeTopics ? "message counts, and a topic's subscriptions" : "message counts";
    if (!settings.hasManagement()) {
      survey.unseen(what + " (needs servicebus.management.url)");
      return;
    }
    survey.attempt(
        what + " (needs the Manage permission)",
        () -> {
          EntityCounts counts = new EntityCounts(settings);
          for (String name : names) {
            Long waiting =
                counts.of(List.of(EntityPath.parse("", name))).values().stream()
                    .findFirst()
                    .orElse(null);
            if (waiting != null) {
              survey.update(
                  name,
                  queue -> {
                    queue.state = State.EXISTS;
                    queue.waiting = waiting;
                  });
            } else if (mayBeTopics) {
              counts.topic(name).ifPresent(survey::add);
            }
          }
        });
  }

  private Optional<QueueFacts> topic(String name) {
    return client
        .getTopic(name)
        .onErrorComplete(failure -> uncounted)
        .flatMap(
            topic -> client.listSubscriptions(name).map(EntityCounts::subscription).collectList())
        .blockOptional(limit)
        .map(subscriptions -> {
          QueueFacts topic = new QueueFacts(name, State.EXISTS);
          topic.kind = QueueFacts.TOPIC;
          topic.subscriptions = subscriptions;
          return topic;
        });
  }

  private static Subscription subscription(SubscriptionProperties properties) {
    Subscription subscription = new Subscription(properties.getSubscriptionName());
    subscription.sessions = properties.isSessionRequired();
    return subscription;
  }

  private Mono<HttpResponse> inspect(HttpResponse response) {
    int status = response.getStatusCode();
    boolean allowed =
        status == HttpURLConnection.HTTP_OK || status == HttpURLConnection.HTTP_NOT_FOUND;
    return response
        .getBodyAsString()
        .defaultIfEmpty("")
        .doOnNext(body ->
            uncounted =
                allowed
                    && (!body.contains("ActiveMessageCount") || body.contains("<TopicDescription")))
        .thenReturn(response);
  }

  private Mono<Integer> count(EntityPath entity) {
    boolean dead = entity.deadLetters();
    return entity.subscription() == null
        ? client
            .getQueueRuntimeProperties(entity.name())
            .map(queue -> dead ? queue.getDeadLetterMessageCount() : queue.getActiveMessageCount())
        : client
            .getSubscriptionRuntimeProperties(entity.name(), entity.subscription())
            .map(subscription ->
                dead
                    ? subscription.getDeadLetterMessageCount()
                    : subscription.getActiveMessageCount());
  }
}
