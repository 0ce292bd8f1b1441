package com.babelqueue.connect.emulator.servicebus;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Sender;
import org.apache.qpid.proton.engine.Session;

/**
 * The AMQP sessions and links of all connections: how many there may be, and which are idle. Owned
 * by the server's thread.
 */
final class OpenLinks {
  /** On one AMQP session: azure-sdk-for-java issues 25718 and 32211. */
  static final int MAX_LINKS = 256;

  /** On one connection: azure-service-bus-dotnet issue 237. */
  static final int MAX_SESSIONS = 5_000;

  /** {@code service-bus-amqp-troubleshoot.md}. */
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(10);

  private final Clock clock;
  private final Map<Connection, Map<Session, Set<Link>>> links = new HashMap<>();

  /** Of the links to entities; those to nodes stay open. */
  private final Map<Link, Instant> lastCall = new HashMap<>();

  OpenLinks(Clock clock) {
    this.clock = clock;
  }

  /** Adds a session, and says whether its connection is within the limit. */
  boolean add(Session session) {
    Map<Session, Set<Link>> sessions =
        links.computeIfAbsent(session.getConnection(), _ -> new HashMap<>());
    sessions.put(session, new HashSet<>());
    return sessions.size() <= MAX_SESSIONS;
  }

  /** Adds a link, and says whether its session is open and within the limit. */
  boolean add(Link link) {
    Set<Link> ofSession = sessions(link.getSession().getConnection()).get(link.getSession());
    return ofSession != null && ofSession.add(link) && ofSession.size() <= MAX_LINKS;
  }

  /** Begins to watch a link to an entity. */
  void watch(Link link) {
    lastCall.put(link, clock.instant());
  }

  /** The links that are watched. */
  List<Link> watched() {
    return List.copyOf(lastCall.keySet());
  }

  void used(Link link) {
    lastCall.replace(link, clock.instant());
  }

  /**
   * A request to the management node is a call on the link that it names, so a renewal through
   * another receiver is none (azure-sdk-for-net issue 30310).
   */
  void used(Connection connection, Object linkName) {
    if (linkName != null) {
      sessions(connection).values().stream()
          .flatMap(Set::stream)
          .filter(link -> link.getName().equals(linkName))
          .forEach(this::used);
    }
  }

  /** A receiver with credit is in a receive call. */
  boolean isIdle(Link link) {
    if (link instanceof Sender && link.getCredit() > 0) {
      used(link);
    }
    return lastCall.get(link).plus(IDLE_LIMIT).isBefore(clock.instant());
  }

  void remove(Link link) {
    lastCall.remove(link);
    Set<Link> ofSession = sessions(link.getSession().getConnection()).get(link.getSession());
    if (ofSession != null) {
      ofSession.remove(link);
    }
  }

  List<Link> of(Session session) {
    return List.copyOf(sessions(session.getConnection()).getOrDefault(session, Set.of()));
  }

  List<Link> of(Connection connection) {
    return sessions(connection).values().stream().flatMap(Set::stream).toList();
  }

  void remove(Session session) {
    links.getOrDefault(session.getConnection(), new HashMap<>()).remove(session);
  }

  void remove(Connection connection) {
    links.remove(connection);
  }

  private Map<Session, Set<Link>> sessions(Connection connection) {
    return links.getOrDefault(connection, Map.of());
  }
}
