package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.DestinationName;
import com.babelqueue.connect.broker.artemis.ManagementClient;
import com.babelqueue.connect.broker.artemis.QueueLookup;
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

/** Looks up and remembers the routes of one connection. Owned by the task's thread. */
final class Routes {
  private static final EscapingLogger LOG = EscapingLogger.of(Routes.class);

  private static final String SETTING = ArtemisSinkConfig.QUEUE.key();

  /** The broker tells no producer that its queue has moved to another address. */
  private static final long LIFE = Duration.ofSeconds(30).toNanos();

  private static final int MOST_REMEMBERED = 10_000;

  private final ArtemisSinkConfig config;
  private final JmsConnection connection;
  private final Consumer<Finding> findings;

  /** By name as it is written, the oldest first. */
  private final Map<String, Found> known = new LinkedHashMap<>();

  private boolean mayAsk;

  /** The ticker's value at the last {@link #renewAll}; null before the first. */
  private @Nullable Long renewedAt;

  /** Null unless something was looked up since {@link #endLookups}. */
  private @Nullable QueueLookup lookup;

  Routes(ArtemisSinkConfig config, JmsConnection connection, Consumer<Finding> findings) {
    this.config = config;
    this.connection = connection;
    this.findings = findings;
    this.mayAsk = !ArtemisConnections.isClassic(connection);
  }

  /**
   * The route to a name. Call {@link #endLookups} afterwards.
   *
   * @param now a ticker's value
   * @throws BrokerException when no message would arrive; retriable if that may pass
   * @throws JMSException when the connection has failed
   */
  Found find(String written, long now) throws JMSException, BrokerException {
    Found before = known.get(written);
    if (before != null
        && !before.isCurrent(now)
        && (renewedAt == null || now - renewedAt >= LIFE)) {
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
    // The runtime has seen only the name as it is written.
    if (!route.name().equals(written) && config.isReserved(route.name())) {
      throw BrokerException.unusable(SETTING, route.name() + " is the broker's own", null);
    }
    if (known.size() == MOST_REMEMBERED) {
      known.remove(known.keySet().iterator().next());
    }
    Found found = new Found(route, now);
    known.put(written, found);
    return found;
  }

  /**
   * Renews the routes that the broker still confirms. Opening a lookup takes some ten round trips
   * in which nothing is sent, so one serves all destinations. The others are looked up singly when
   * they are used.
   */
  private void renewAll(long now) throws JMSException {
    renewedAt = now;
    if (!mayAsk) {
      return;
    }
    try {
      List<DestinationName> names =
          known.entrySet().stream()
              .flatMap(one -> Stream.of(one.getKey(), one.getValue().route().name()))
              .map(name -> new DestinationName(null, name))
              .toList();
      lookup().preloadWithAddresses(names);
      for (Map.Entry<String, Found> one : known.entrySet()) {
        Route old = one.getValue().route();
        if (!lookup().queuesOf(new DestinationName(null, old.name()).address()).isEmpty()) {
          confirm(one.getKey(), old).ifPresent(route -> one.setValue(new Found(route, now)));
        }
      }
    } catch (JMSException e) {
      stopAsking(e);
    }
  }

  private Optional<Route> confirm(String written, Route old) throws JMSException {
    try {
      return Optional.ofNullable(lookUp(written)).filter(old::leadsTo);
    } catch (BrokerException e) {
      // Its own lookup says so, if it is used again.
      return Optional.empty();
    }
  }

  /** Has the next {@link #find} look again, since the broker has refused the route. */
  void forget(String written) {
    known.remove(written);
  }

  /** Reports a user who may not look routes up. Call {@link #endLookups} afterwards. */
  void checkPermission() throws JMSException {
    try {
      if (mayAsk) {
        lookup();
      }
    } catch (JMSException e) {
      stopAsking(e);
    }
  }

  /** Null where the broker does not tell. */
  private @Nullable Route lookUp(String written) throws JMSException, BrokerException {
    try {
      return mayAsk
          ? new RouteRules(lookup(), config.routingType(), findings).route(written)
          : null;
    } catch (JMSException e) {
      stopAsking(e);
      return null;
    }
  }

  private QueueLookup lookup() throws JMSException {
    if (lookup == null) {
      lookup = QueueLookup.open(connection);
    }
    return lookup;
  }

  /**
   * @throws JMSException the failure, unless it is a refusal
   */
  private void stopAsking(JMSException failure) throws JMSException {
    if (!ManagementClient.isRefusal(failure)) {
      throw failure;
    }
    mayAsk = false;
    LOG.debug("This is what the broker says", failure);
    findings.accept(
        Finding.warning(
            SETTING,
            "The sink cannot check that its queue gets what the broker confirms, since "
                + ManagementClient.explain(failure),
            "If a permission is missing, grant it. Or write a queue whose address has another name"
                + " as address::queue, and set artemis.routing.type to the queue's."));
  }

  /**
   * On Artemis, a prefix that agrees with the routing type stays, since a queue of that whole name
   * may be in use.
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
            "Unless its acceptor has that prefix, the broker takes all of "
                + written
                + " for the name",
            "If you mean " + name.name() + ", leave out the prefix."));
    return new Route(written, type, true, false);
  }

  /** Gives the broker back what the lookups have taken. Never throws. */
  void endLookups() {
    if (lookup != null) {
      lookup.close();
      lookup = null;
    }
  }

  /**
   * A route with its age.
   *
   * @param at the ticker's value when it was looked up
   */
  record Found(Route route, long at) {
    boolean isCurrent(long now) {
      return now - at < LIFE;
    }
  }
}
