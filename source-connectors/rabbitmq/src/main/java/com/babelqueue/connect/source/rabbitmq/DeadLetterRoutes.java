package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.ManagementApi;
import com.babelqueue.connect.broker.rabbitmq.ManagementApi.Binding;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.source.DeadLetterGraph.Route;
import com.babelqueue.connect.source.DeadLetterGraph.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads where the queues of a virtual host send their dead letters. Stateless. */
final class DeadLetterRoutes {

  private DeadLetterRoutes() {}

  /**
   * Looks up the routes.
   *
   * @param queues all queues of the virtual host
   */
  static List<Route> of(ManagementApi management, List<JsonNode> queues) throws BrokerException {
    List<Route> routes = new ArrayList<>();
    Map<String, List<Binding>> byExchange = new HashMap<>();
    List<JsonNode> copies = management.withPolicies(queues);
    // A queue may have several copies, of which only one shows its policy's time to live.
    Set<String> withTimeToLive =
        copies.stream()
            .filter(queue -> !setting(queue, "message-ttl").isMissingNode())
            .map(queue -> queue.path("name").asString(""))
            .collect(Collectors.toSet());
    for (JsonNode queue : copies) {
      String name = queue.path("name").asString("");
      String exchange = setting(queue, "dead-letter-exchange").stringValue(null);
      String key = setting(queue, "dead-letter-routing-key").stringValue(null);
      if (exchange == null || (exchange.isEmpty() && key == null)) {
        continue;
      }
      List<Binding> bindings =
          exchange.isEmpty() ? List.of(new Binding(key, key)) : byExchange.get(exchange);
      if (bindings == null) {
        bindings = management.bindingsOf(exchange);
        byExchange.put(exchange, bindings);
      }
      Traffic expired = withTimeToLive.contains(name) ? Traffic.ALL_EXPIRED : Traffic.SOME_EXPIRED;
      if (isTemporary(queue.path("arguments"))) {
        expired = Traffic.ALL_OF_TEMPORARY;
      }
      for (Binding binding : bindings) {
        Traffic traffic = mayMatch(binding, key) ? expired : Traffic.NONE;
        routes.add(new Route(name, binding.queue(), traffic));
      }
    }
    return routes;
  }

  /** Returns a queue's argument, or else its policy's setting; a missing node if it has neither. */
  static JsonNode setting(JsonNode queue, String name) {
    JsonNode argument = queue.path("arguments").path("x-" + name);
    return argument.isMissingNode() ? queue.path(ManagementApi.POLICY).path(name) : argument;
  }

  /**
   * Whether the binding could get a queue's dead letters, whatever the exchange's type.
   *
   * @param key null if dead letters keep their own routing keys
   */
  private static boolean mayMatch(Binding binding, @Nullable String key) {
    return key == null
        || binding.key().isEmpty()
        || new WildcardPattern(binding.key().replaceAll("[.]?#[.]?", "*")).matches(key);
  }

  /**
   * Whether a queue deletes itself soon after its last message has expired, unlike a work queue
   * that may stay unused for days. Only arguments count, since a policy may cover all queues.
   */
  private static boolean isTemporary(JsonNode arguments) {
    long lifetime = arguments.path("x-expires").asLong(Long.MAX_VALUE);
    long timeToLive = arguments.path("x-message-ttl").asLong(-1);
    return timeToLive >= 0
        && lifetime > timeToLive
        && lifetime <= 2 * timeToLive + Duration.ofHours(1).toMillis();
  }
}
