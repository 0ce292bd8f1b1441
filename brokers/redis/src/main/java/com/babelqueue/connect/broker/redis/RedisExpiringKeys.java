package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.Protocol.Keyword;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A set of expiring keys that several processes share. Used by one thread.
 *
 * <p>A call pipelines the commands for up to {@value #BATCH} keys, so they take one round trip to
 * each node involved. Every wait is bounded by the connect and socket timeouts. After a failure all
 * connections are closed, and the next call reconnects with the cluster's current layout; the
 * caller decides when to retry.
 */
public final class RedisExpiringKeys implements AutoCloseable {
  /**
   * The keys per round trip. A batch fits into the socket buffers, so a hung server cannot block a
   * write.
   */
  static final int BATCH = 500;

  private static final byte[] PRESENT = {'1'};

  private final RedisConnections connections;
  private final NodeConnections nodes;
  private final String keySetting;

  /** Whether a command has succeeded on the currently open connections. */
  private boolean responded;

  /**
   * Creates the key set without connecting.
   *
   * @param name the connections' default name in CLIENT LIST
   * @param keySetting the setting that keys come from, for messages
   */
  public RedisExpiringKeys(RedisSettings settings, String name, String keySetting) {
    this.connections = new RedisConnections(settings, name);
    this.nodes = new NodeConnections(connections, keySetting);
    this.keySetting = keySetting;
  }

  /**
   * Returns those of the keys that exist.
   *
   * @throws BrokerException for an outage or a wrong setting; there is no partial result
   */
  public Set<String> present(Collection<String> keys) throws BrokerException {
    List<String> asked = distinct(keys);
    List<Object> counts = run("looking up", asked, key -> command(Command.EXISTS, key));
    Set<String> present = new HashSet<>();
    for (int i = 0; i < asked.size(); i++) {
      if (counts.get(i).equals(1L)) {
        present.add(asked.get(i));
      }
    }
    return present;
  }

  /**
   * Creates or refreshes keys, which expire after {@code life}.
   *
   * @param life at least 1 ms
   * @throws BrokerException for an outage or a wrong setting; some keys may have been written
   */
  public void put(Collection<String> keys, Duration life) throws BrokerException {
    run(
        "writing",
        distinct(keys),
        key -> command(Command.SET, key).add(PRESENT).add(Keyword.PX).add(life.toMillis()));
  }

  /**
   * Deletes a key.
   *
   * @throws BrokerException for an outage or a wrong setting
   */
  public void remove(String key) throws BrokerException {
    run("removing", List.of(key), removed -> command(Command.DEL, removed));
  }

  /** Warns if the key's node may evict it before it expires. */
  void warnOfEviction(String key) throws BrokerException {
    try {
      ServerRules.warnOfEvictedIds(nodes.holding(key));
    } catch (JedisException e) {
      close();
      throw connections.failures().inUse("reading the eviction policy", keySetting, e);
    }
  }

  private static List<String> distinct(Collection<String> keys) {
    return List.copyOf(new LinkedHashSet<>(keys));
  }

  private static CommandArguments command(Command command, String key) {
    return new CommandArguments(command).add(key.getBytes(UTF_8));
  }

  /** Runs a command for each key; the replies come in the order of the keys. */
  private List<Object> run(
      String doing, List<String> keys, Function<String, CommandArguments> command)
      throws BrokerException {
    List<Object> replies = new ArrayList<>(keys.size());
    for (int from = 0; from < keys.size(); from += BATCH) {
      replies.addAll(
          batch(doing, keys.subList(from, Math.min(from + BATCH, keys.size())), command));
    }
    return replies;
  }

  /**
   * Runs one batch, and retries once if a reused connection was lost. A server may have closed the
   * idle connection, and the commands are idempotent.
   */
  private List<Object> batch(
      String doing, List<String> keys, Function<String, CommandArguments> command)
      throws BrokerException {
    boolean mayBeStale = responded;
    try {
      return roundTrip(doing, keys, command);
    } catch (BrokerException e) {
      if (mayBeStale && isLostConnection(e.getCause())) {
        return roundTrip(doing, keys, command);
      }
      throw e;
    }
  }

  private static boolean isLostConnection(@Nullable Throwable failure) {
    return failure instanceof JedisConnectionException
        && !(failure.getCause() instanceof SocketTimeoutException);
  }

  private List<Object> roundTrip(
      String doing, List<String> keys, Function<String, CommandArguments> command)
      throws BrokerException {
    boolean complete = false;
    try {
      List<Connection> asked = new ArrayList<>(keys.size());
      for (String key : keys) {
        Connection node = nodes.holding(key);
        node.sendCommand(command.apply(key));
        asked.add(node);
      }
      List<Object> replies = new ArrayList<>(keys.size());
      for (Connection node : asked) {
        replies.add(node.getOne());
      }
      complete = true;
      responded = true;
      return replies;
    } catch (JedisException e) {
      throw connections.failures().inUse(doing + " keys such as " + keys.get(0), keySetting, e);
    } finally {
      if (!complete) {
        close();
      }
    }
  }

  /** Closes all connections; never throws. A later call opens new ones. */
  @Override
  public void close() {
    responded = false;
    nodes.close();
  }
}
