package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.rabbitmq.ManagementApi;
import com.babelqueue.connect.broker.rabbitmq.ManagementApi.Binding;
import com.babelqueue.connect.broker.rules.DelayQueueNames;
import com.babelqueue.connect.config.WildcardPattern;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the queues of a virtual host send their dead letters, and so which of them are dead-letter
 * queues or {@linkplain DelayQueueNames delay queues}. Not modified after construction.
 */
final class DeadLetterRoutes {

  private final Set<String> delayQueues = new HashSet<>();

  /** The queues into which the delay queues expire. */
  private final Set<String> workQueues = new HashSet<>();

  /** Maps each dead-letter queue to one queue that dead-letters into it. */
  private final Map<String, String> origins = new HashMap<>();

  /**
   * Looks up the routes.
   *
   * @param queues all queues of the virtual host
   */
  DeadLetterRoutes(ManagementApi management, List<JsonNode> queues) throws BrokerException {
    List<Route> routes = routes(management, queues);
    for (Route route : routes) {
      for (Binding binding : route.bindings()) {
        if (DelayQueueNames.delays(route.queue(), binding.queue(), route.hasTimeToLive())
            && route.mayMatch(binding)) {
          delayQueues.add(route.queue());
          workQueues.add(binding.queue());
        }
      }
    }
    for (Route route : routes) {
      for (Binding binding : route.bindings()) {
        if (!origins.containsKey(binding.queue()) && isDeadLetterQueue(route, binding)) {
          origins.put(binding.queue(), route.queue());
        }
      }
    }
  }

  /**
   * Whether a route makes a bound queue a dead-letter queue. Any queue of a dead-letter exchange
   * may hold the failures of a former route, so its key matters only where delays share the
   * exchange.
   */
  private boolean isDeadLetterQueue(Route route, Binding binding) {
    boolean isWorkQueue = workQueues.contains(binding.queue());
    return delayQueues.contains(route.queue())
        ? !isWorkQueue && route.mayMatch(binding)
        : !isWorkQueue || route.mayMatch(binding);
  }

  private static List<Route> routes(ManagementApi management, List<JsonNode> queues)
      throws BrokerException {
    List<Route> routes = new ArrayList<>();
    Map<String, List<Binding>> byExchange = new HashMap<>();
    for (JsonNode queue : management.withPolicies(queues)) {
      String exchange = setting(queue, "dead-letter-exchange").textValue();
      String key = setting(queue, "dead-letter-routing-key").textValue();
      if (exchange == null || (exchange.isEmpty() && key == null)) {
        continue;
      }
      List<Binding> bindings =
          exchange.isEmpty() ? List.of(new Binding(key, key)) : byExchange.get(exchange);
      if (bindings == null) {
        bindings = management.bindingsOf(exchange);
        byExchange.put(exchange, bindings);
      }
      boolean hasTimeToLive = !setting(queue, "message-ttl").isMissingNode();
      routes.add(new Route(queue.path("name").asText(), hasTimeToLive, key, bindings));
    }
    return routes;
  }

  /** Returns a queue's argument, or else its policy's setting; a missing node if it has neither. */
  static JsonNode setting(JsonNode queue, String name) {
    JsonNode argument = queue.path("arguments").path("x-" + name);
    return argument.isMissingNode() ? queue.path(ManagementApi.POLICY).path(name) : argument;
  }

  /** Returns why a wildcard skips a queue; null for a queue to read. */
  @Nullable SkipReason reasonToSkip(String queue) {
    if (delayQueues.contains(queue)) {
      return SkipReason.INTERNAL;
    }
    return origins.containsKey(queue) ? SkipReason.DEAD_LETTERS : null;
  }

  /** Returns a queue that dead-letters into this one; null unless it is a dead-letter queue. */
  @Nullable String originOf(String queue) {
    return origins.get(queue);
  }

  /**
   * One queue's dead-letter settings.
   *
   * @param key null if dead letters keep their own routing keys
   * @param bindings those of the dead-letter exchange
   */
  private record Route(
      String queue, boolean hasTimeToLive, @Nullable String key, List<Binding> bindings) {

    /** Whether the binding could get the queue's dead letters, whatever the exchange's type. */
    boolean mayMatch(Binding binding) {
      return key == null
          || binding.key().isEmpty()
          || new WildcardPattern(binding.key().replaceAll("[.]?#[.]?", "*")).matches(key);
    }
  }
}
