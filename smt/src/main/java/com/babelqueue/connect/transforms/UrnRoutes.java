package com.babelqueue.connect.transforms;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the routes that match a URN. Most messages have one of a few URNs, so results are cached
 * and the cost does not grow with the number of routes. Not thread-safe.
 */
final class UrnRoutes {
  private static final int MAX_CACHED_URNS = 1_000;

  /**
   * The longest URN that is cached. Producers control the URNs, and could otherwise fill the heap.
   */
  private static final int MAX_CACHED_URN_LENGTH = 500;

  private final List<UrnRoute> routes;

  private final Map<String, List<UrnRoute>> cache =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, List<UrnRoute>> eldest) {
          return size() > MAX_CACHED_URNS;
        }
      };

  UrnRoutes(List<UrnRoute> routes) {
    this.routes = List.copyOf(routes);
  }

  /** Whether any route's topic uses a variable outside {@code variables}. */
  boolean takeMoreThan(Set<String> variables) {
    return routes.stream().map(UrnRoute::topic).anyMatch(topic -> topic.takesMoreThan(variables));
  }

  /** Returns the routes whose pattern matches, in the order of the setting. */
  List<UrnRoute> of(String urn) {
    return urn.length() > MAX_CACHED_URN_LENGTH
        ? matching(urn)
        : cache.computeIfAbsent(urn, this::matching);
  }

  private List<UrnRoute> matching(String urn) {
    return routes.stream().filter(route -> route.urns().matches(urn)).toList();
  }
}
