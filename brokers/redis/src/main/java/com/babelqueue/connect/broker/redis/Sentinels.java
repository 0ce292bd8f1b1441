package com.babelqueue.connect.broker.redis;

import static com.babelqueue.connect.broker.redis.RedisConnections.text;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.Protocol.SentinelKeyword;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Asks all sentinels for the master, and trusts the highest epoch. At first only the leading
 * sentinel knows of a failover, and a partitioned sentinel still names the old master. Thread-safe.
 */
final class Sentinels {
  private static final EscapingLogger LOG = EscapingLogger.of(Sentinels.class);

  /**
   * A failed sentinel is skipped for this multiple of the failed call's duration, and for at least
   * {@link #SHORTEST_PAUSE}.
   */
  private static final int PAUSE_FACTOR = 20;

  private static final long SHORTEST_PAUSE = TimeUnit.SECONDS.toNanos(1);

  private final RedisSettings settings;
  private final LongSupplier ticker;

  /** The ticker value until which a sentinel that failed is left out. */
  private final Map<HostAndPort, Long> pausedUntil = new ConcurrentHashMap<>();

  Sentinels(RedisSettings settings, LongSupplier ticker) {
    this.settings = settings;
    this.ticker = ticker;
  }

  /**
   * Asks the sentinels that have not failed recently, or all sentinels if all have failed.
   *
   * @param open the connections to reuse; new ones are added and broken ones removed
   * @throws BrokerException if no sentinel knows the master's name
   * @throws JedisException if no sentinel responds
   */
  Master find(Map<HostAndPort, Connection> open) throws BrokerException {
    try {
      return poll(open);
    } catch (JedisException e) {
      if (!(e instanceof AllPaused)) {
        throw e;
      }
      pausedUntil.clear();
      return poll(open);
    }
  }

  /** Like {@link #find}, but never asks a sentinel that has failed recently. */
  Master poll(Map<HostAndPort, Connection> open) throws BrokerException {
    JedisException failure = null;
    Map<HostAndPort, Connection> asked = new LinkedHashMap<>();
    for (HostAndPort address : settings.addresses()) {
      long begun = ticker.getAsLong();
      if (asked.containsKey(address) || begun - pausedUntil.getOrDefault(address, begun) < 0) {
        continue;
      }
      try {
        asked.put(address, ask(address, open));
      } catch (JedisException e) {
        failure = pause(address, begun, open, e);
      }
    }
    Master newest = null;
    boolean responded = false;
    for (Map.Entry<HostAndPort, Connection> sentinel : asked.entrySet()) {
      long begun = ticker.getAsLong();
      try {
        Master reported = read(sentinel.getValue());
        responded = true;
        newest =
            reported == null || (newest != null && !reported.supersedes(newest))
                ? newest
                : reported;
      } catch (JedisException e) {
        failure = pause(sentinel.getKey(), begun, open, e);
      }
    }
    if (newest != null) {
      return newest;
    }
    if (responded) {
      throw BrokerException.misconfigured(
          settings.keys().sentinelMaster.key(),
          "no reachable sentinel knows a master of this name; use the name from the sentinels' configuration",
          null);
    }
    throw failure == null ? new AllPaused() : failure;
  }

  private Connection ask(HostAndPort address, Map<HostAndPort, Connection> open)
      throws BrokerException {
    Connection sentinel = open.get(address);
    if (sentinel == null) {
      sentinel = settings.connectSentinel(address);
      open.put(address, sentinel);
    }
    for (SentinelKeyword subcommand :
        List.of(SentinelKeyword.GET_MASTER_ADDR_BY_NAME, SentinelKeyword.MASTER)) {
      sentinel.sendCommand(
          new CommandArguments(Command.SENTINEL).add(subcommand).add(settings.sentinelMaster()));
    }
    // Flush, so that all sentinels respond in the same round trip.
    sentinel.getMany(0);
    return sentinel;
  }

  private static @Nullable Master read(Connection sentinel) {
    Object address = sentinel.getOne();
    Map<String, String> state = new HashMap<>();
    try {
      List<?> fields = (List<?>) sentinel.getOne();
      for (int i = 0; i + 1 < fields.size(); i += 2) {
        state.put(text(fields.get(i)), text(fields.get(i + 1)));
      }
    } catch (JedisDataException e) {
      LOG.debug("A sentinel does not allow SENTINEL MASTER; using only the master's address", e);
    }
    if (!(address instanceof List<?> found) || found.size() != 2) {
      return null;
    }
    String host = text(found.get(0));
    String port = text(found.get(1));
    // Once the replica is promoted, GET-MASTER-ADDR-BY-NAME returns its address, but SENTINEL
    // MASTER still names the old master. That counts as a finished failover.
    boolean failingOver =
        state.getOrDefault("flags", "").contains("failover_in_progress")
            && host.equals(state.get("ip"))
            && port.equals(state.get("port"));
    return new Master(
        new HostAndPort(host, Integer.parseInt(port)),
        Long.parseLong(state.getOrDefault("config-epoch", "0")),
        failingOver);
  }

  private JedisException pause(
      HostAndPort address, long begun, Map<HostAndPort, Connection> open, JedisException failure) {
    long now = ticker.getAsLong();
    pausedUntil.put(address, now + Math.max(SHORTEST_PAUSE, PAUSE_FACTOR * (now - begun)));
    Connection broken = open.remove(address);
    if (broken != null) {
      RedisConnections.closeQuietly(broken);
    }
    return failure;
  }

  /**
   * The master as one sentinel reports it.
   *
   * @param epoch grows with each failover; 0 if the user may not query it
   * @param failingOver whether a replica is about to replace it
   */
  record Master(HostAndPort address, long epoch, boolean failingOver) {
    boolean supersedes(Master other) {
      return epoch > other.epoch || (epoch == other.epoch && failingOver);
    }
  }

  /** Signals that every sentinel was skipped after a recent failure. */
  private static final class AllPaused extends JedisException {
    private static final long serialVersionUID = 1L;

    AllPaused() {
      super("no sentinel has responded recently");
    }
  }
}
