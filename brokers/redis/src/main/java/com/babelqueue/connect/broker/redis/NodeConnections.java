package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Holds one connection per Redis node, opened when a key on that node is first used. A cluster's
 * slots are read once; when nodes report a change, the caller reconnects with a new instance. Used
 * by one thread.
 */
public final class NodeConnections implements AutoCloseable {

  private final RedisConnections connections;
  private final String keySetting;
  private final Map<HostAndPort, Connection> nodes = new HashMap<>();

  /** The connections for ASK redirects, used while a slot migrates to the node. */
  private final Map<HostAndPort, Connection> asking = new HashMap<>();

  /** Detects a failover; null until the first connection. */
  private @Nullable MasterWatch watch;

  /**
   * The cluster's hash slots; null until they are read. Stays null if one connection reaches all
   * keys.
   */
  private @Nullable HashSlots slots;

  /**
   * @param keySetting the setting that keys come from, for error messages
   */
  public NodeConnections(RedisConnections connections, String keySetting) {
    this.connections = connections;
    this.keySetting = keySetting;
  }

  /**
   * The connection to the node that holds a key.
   *
   * @throws BrokerException for an outage or a wrong setting
   */
  public Connection holding(String key) throws BrokerException {
    if (watch == null) {
      watch = connections.watch();
    }
    HostAndPort node = node(key);
    Connection open = nodes.get(node);
    if (open == null) {
      open = connections.open(key, Duration.ZERO);
      nodes.put(node, open);
    }
    return open;
  }

  /** Closes a connection; {@link #holding} opens a new one when the node is next needed. */
  public void discard(Connection connection) {
    nodes.values().remove(connection);
    RedisConnections.closeQuietly(connection);
  }

  /**
   * Returns a connection to the target of an ASK redirect, after sending ASKING. ASKING applies to
   * the next command only.
   *
   * @throws BrokerException for an outage or a wrong setting
   * @throws JedisException if the node does not respond
   */
  public Connection asking(HostAndPort node) throws BrokerException {
    Connection open = asking.get(node);
    if (open == null) {
      open = connections.openNode(node);
      asking.put(node, open);
    }
    open.executeCommand(new CommandArguments(Command.ASKING));
    return open;
  }

  /**
   * Flushes the buffered commands, without waiting for replies.
   *
   * @throws JedisException when a connection is lost
   */
  public void flush() {
    // The client has no other public way to flush.
    nodes.values().forEach(connection -> connection.getMany(0));
  }

  /** See {@link MasterWatch#verify}. */
  public void verifyMaster() throws BrokerException {
    if (watch != null) {
      watch.verify();
    }
  }

  /**
   * Returns the node that serves a key; null without a cluster, or if the queried node did not know
   * its own address.
   */
  private @Nullable HostAndPort node(String key) throws BrokerException {
    if (connections.reachesAllKeys()) {
      return null;
    }
    try {
      if (slots == null) {
        try (Connection asked = connections.open(key, Duration.ZERO)) {
          slots = HashSlots.of(asked);
        }
      }
      return slots.nodeOf(key);
    } catch (JedisException e) {
      throw connections.failures().inUse("looking up the node of key " + key, keySetting, e);
    }
  }

  /** Closes all connections; never throws. */
  @Override
  public void close() {
    close(nodes);
    close(asking);
    slots = null;
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }

  private static void close(Map<HostAndPort, Connection> open) {
    open.values().forEach(RedisConnections::closeQuietly);
    open.clear();
  }
}
