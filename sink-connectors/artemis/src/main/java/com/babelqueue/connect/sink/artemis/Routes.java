package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BoundedMap;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.DestinationName;
import com.babelqueue.connect.broker.artemis.ManagementClient;
import com.babelqueue.connect.broker.artemis.ManagementLookup;
import com.babelqueue.connect.broker.artemis.RoutingType;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.logging.EscapingLogger;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnection;
import org.jspecify.annotations.Nullable;

/** Looks up and caches the routes of one connection. Owned by the task thread. */
final class Routes {
  private static final EscapingLogger LOG = EscapingLogger.of(Routes.class);

  private static final String SETTING = ArtemisSinkConfig.QUEUE.key();

  /**
   * How long a route is cached, in ns. Producers are not notified when their queue moves to another
   * address.
   */
  private static final long TTL_NANOS = Duration.ofSeconds(30).toNanos();

  private static final int MAX_CACHED = 10_000;

  private final ArtemisSinkConfig config;
  private final JmsConnection connection;
  private final Consumer<Finding> findings;

  /** The cached routes by unresolved destination name, oldest first. */
  private final Map<String, Found> known = BoundedMap.byInsertion(MAX_CACHED);

  private boolean lookupsEnabled;

  /** The monotonic time of the last {@link #renewAll} in ns; null before the first. */
  private @Nullable Long renewedAt;

  /** The open lookup, or null if none was needed since {@link #endLookups}. */
  private @Nullable ManagementLookup lookup;

  Routes(ArtemisSinkConfig config, JmsConnection connection, Consumer<Finding> findings) {
    this.config = config;
    this.connection = connection;
    this.findings = findings;
    this.lookupsEnabled = !ArtemisConnections.isClassic(connection);
  }

  /**
   * Returns the route to a name. Call {@link #endLookups} afterwards.
   *
   * @param now the monotonic time in ns
   * @throws BrokerException if no message would arrive; retriable if that may be temporary
   * @throws JMSException if the connection has failed
   */
  Found find(String written, long now) throws JMSException, BrokerException {
    Found before = known.get(written);
    if (before != null
        && !before.isCurrent(now)
        && (renewedAt == null || now - renewedAt >= TTL_NANOS)) {
      renewAll(now);
      before = known.get(written);
    }
    if (before != null && before.isCurrent(now)) {
      return before;
    }
    known.remove(written);
    Route route = lookUp(written);
    if (route == null) {
      route = before == null ? guess(written) : before.route();
    }
    // The engine checked only the configured or rendered name against the reserved names, so check
    // the resolved name too.
    if (!route.name().equals(written) && config.isReserved(route.name())) {
      throw BrokerException.unusable(SETTING, route.name() + " is reserved by the broker", null);
    }

    Found found = new Found(route, now);
    known.put(written, found);
    return found;
  }

  /** Returns the routes to several names, without those that {@link #find} refuses. */
  Map<String, Found> findAll(List<String> names, long now) throws JMSException {
    List<DestinationName> unknown =
        names.stream()
            .filter(name -> !known.containsKey(name))
            .map(name -> new DestinationName(null, name))
            .toList();
    try {
      if (lookupsEnabled && !unknown.isEmpty()) {
        lookup().preloadWithAddresses(unknown);
      }
    } catch (JMSException e) {
      disableLookups(e);
    }
    Map<String, Found> found = new LinkedHashMap<>();
    for (String name : names) {
      try {
        found.put(name, find(name, now));
      } catch (BrokerException e) {
        LOG.debug("Queue {} cannot be used", name, e);
      }
    }
    return found;
  }

  /**
   * Renews the cached routes whose target is unchanged. All routes share one {@link
   * ManagementLookup}, since opening a lookup stalls sending for about ten round trips. Changed
   * routes are looked up when they are next used.
   */
  private void renewAll(long now) throws JMSException {
    renewedAt = now;
    if (!lookupsEnabled) {
      return;
    }
    try {
      List<DestinationName> names =
          known.entrySet().stream()
              .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue().route().name()))
              .map(name -> new DestinationName(null, name))
              .toList();
      lookup().preloadWithAddresses(names);
      for (Map.Entry<String, Found> cached : known.entrySet()) {
        Route old = cached.getValue().route();
        if (!lookup().queuesOf(new DestinationName(null, old.name()).address()).isEmpty()) {
          confirm(cached.getKey(), old).ifPresent(route -> cached.setValue(new Found(route, now)));
        }
      }
    } catch (JMSException e) {
      disableLookups(e);
    }
  }

  private Optional<Route> confirm(String written, Route old) throws JMSException {
    try {
      return Optional.ofNullable(lookUp(written)).filter(old::leadsTo);
    } catch (BrokerException e) {
      // The route's next use looks it up again, and reports the failure.
      return Optional.empty();
    }
  }

  /** Evicts a route that the broker has refused, so that {@link #find} looks it up again. */
  void forget(String written) {
    known.remove(written);
  }

  /** Warns if the user may not look up routes. Call {@link #endLookups} afterwards. */
  void checkPermission() throws JMSException {
    try {
      if (lookupsEnabled) {
        lookup();
      }
    } catch (JMSException e) {
      disableLookups(e);
    }
  }

  /** Looks up a route, or returns null if the broker does not permit lookups. */
  private @Nullable Route lookUp(String written) throws JMSException, BrokerException {
    try {
      return lookupsEnabled
          ? new RouteRules(lookup(), config.routingType(), findings).route(written)
          : null;
    } catch (JMSException e) {
      disableLookups(e);
      return null;
    }
  }

  private ManagementLookup lookup() throws JMSException {
    if (lookup == null) {
      lookup = ManagementLookup.open(connection);
    }
    return lookup;
  }

  /** Disables lookups and warns if the broker refused one. Rethrows any other failure. */
  private void disableLookups(JMSException failure) throws JMSException {
    if (!ManagementClient.isRefusal(failure)) {
      throw failure;
    }
    lookupsEnabled = false;
    LOG.debug("The broker refused a queue lookup", failure);
    findings.accept(
        Finding.warning(
            SETTING,
            "The sink cannot check that its queue gets the messages that the broker confirms, since "
                + ManagementClient.explain(failure),
            "If a permission is missing, grant it. Otherwise write address::queue if the queue and its address have different names, and set artemis.routing.type to the queue's routing type."));
  }

  /**
   * Derives a route from the name alone. On Artemis, a prefix that matches the routing type is
   * kept, since a queue's name may include the prefix.
   */
  private Route guess(String written) {
    DestinationName name = DestinationName.parse(written);
    RoutingType type = Objects.requireNonNullElse(name.type(), config.routingType());
    if (name.type() != config.routingType() || ArtemisConnections.isClassic(connection)) {
      return new Route(name.name(), type, true, false);
    }
    findings.accept(
        Finding.warning(
            SETTING,
            "Artemis treats the prefix in "
                + written
                + " as part of the name, unless the acceptor defines that prefix",
            "If you mean " + name.name() + ", leave out the prefix."));
    return new Route(written, type, true, false);
  }

  /** Closes the management lookup, which holds resources on the broker. Never throws. */
  void endLookups() {
    if (lookup != null) {
      lookup.close();
      lookup = null;
    }
  }

  /**
   * A cached route.
   *
   * @param at the monotonic time of the lookup, in ns
   */
  record Found(Route route, long at) {
    boolean isCurrent(long now) {
      return now - at < TTL_NANOS;
    }
  }
}
