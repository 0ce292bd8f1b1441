package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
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
 * The connections to write any keys with: one to each node that holds some of them, opened when the
 * first of its keys comes. A cluster's layout is asked for once; when it has changed the nodes say
 * so, and everything is opened anew with another instance. Used by one thread.
 */
public final class NodeConnections implements AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(NodeConnections.class);

  private final RedisConnections connections;
  private final String keySetting;
  private final Map<HostAndPort, Connection> nodes = new HashMap<>();

  /** For keys whose slot is on its way to the node. */
  private final Map<HostAndPort, Connection> asking = new HashMap<>();

  /** Null until the first connection. */
  private @Nullable MasterWatch watch;

  /** Null until a cluster was asked, and where one connection reaches all keys. */
  private @Nullable HashSlots slots;

  /**
   * @param keySetting the setting that keys come from, for messages
   */
  public NodeConnections(RedisConnections connections, String keySetting) {
    this.connections = connections;
    this.keySetting = keySetting;
  }

  /**
   * The connection to the node that holds a key.
   *
   * @throws BrokerException an outage, or the setting that is wrong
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

  /** Closes a connection of {@link #holding}, which opens another when it is next needed. */
  public void discard(Connection connection) {
    nodes.values().remove(connection);
    close(connection);
  }

  /**
   * A connection to the node to which another one has sent us for a key, since it is moving the
   * key's slot there. The node takes the next command only.
   *
   * @throws BrokerException an outage, or the setting that is wrong
   * @throws JedisException when the node does not answer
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
   * Sends what was written, without waiting for replies.
   *
   * @throws JedisException when a connection is lost
   */
  public void flush() {
    // The client has no other public way to it.
    nodes.values().forEach(connection -> connection.getMany(0));
  }

  /** See {@link MasterWatch#verify}. */
  public void verifyMaster() throws BrokerException {
    if (watch != null) {
      watch.verify();
    }
  }

  /** Null stands for the only one. */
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
      throw connections.failures().inUse("looking for the node of key " + key, keySetting, e);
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
    open.values().forEach(NodeConnections::close);
    open.clear();
  }

  private static void close(Connection connection) {
    try {
      connection.close();
    } catch (JedisException e) {
      LOG.debug("A connection to Redis did not close in good order", e);
    }
  }
}
