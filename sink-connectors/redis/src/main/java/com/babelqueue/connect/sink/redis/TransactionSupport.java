package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.NodeConnections;
import com.babelqueue.connect.broker.redis.ServerRules;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Decides whether a {@link StreamTransaction} may replace {@link OncePush}'s Lua script. Each
 * connection first runs an empty transaction, because after a refused MULTI the server would run
 * each XADD separately. Owned by the task thread.
 */
final class TransactionSupport {
  private static final EscapingLogger LOG = EscapingLogger.of(TransactionSupport.class);

  /** Whether transactions are enabled. Writing to a second stream disables them permanently. */
  private boolean wanted;

  /** The stream last written to; null before the first message. */
  private @Nullable String stream;

  /** The connections that passed the probe, an empty transaction. */
  private final Set<Connection> proven = new HashSet<>();

  /** Whether a server has refused a transaction since the sender connected. */
  private boolean refused;

  /** The bytes of the largest transaction that a server has run. */
  private long largest;

  /** Whether the connection was lost during a transaction larger than {@link #largest}. */
  private boolean limited;

  /**
   * @param wanted false for lists, and for exactly-once, where the script also stores offsets
   */
  TransactionSupport(boolean wanted) {
    this.wanted = wanted;
  }

  /**
   * Records which stream the next batch goes to. A second stream disables transactions: a sharding
   * proxy such as Envoy sends commands pipelined after a transaction to that transaction's shard.
   */
  void writesTo(String next) {
    wanted &= stream == null || stream.equals(next);
    stream = next;
  }

  /**
   * Returns the connection to a key's node, and probes it if it is new.
   *
   * @throws BrokerException on an outage or a misconfiguration
   */
  Connection holding(NodeConnections nodes, String key) throws BrokerException {
    Connection connection = nodes.holding(key);
    if (!wanted || refused || proven.contains(connection)) {
      return connection;
    }
    try {
      connection.sendCommand(Command.MULTI);
      connection.sendCommand(Command.EXEC);
      List<Object> replies = connection.getMany(2);
      if (List.of().equals(replies.get(1))) {
        proven.add(connection);
        return connection;
      }
      refused();
      if (replies.get(0) instanceof JedisDataException) {
        return connection;
      }
    } catch (JedisException e) {
      // Some proxies close the connection on an unsupported command.
      refused();
    }
    // Reconnect, since the transaction stays open if EXEC is renamed or disabled.
    nodes.discard(connection);
    return nodes.holding(key);
  }

  /**
   * Whether this transaction may be used. Oversized commands are excluded, since a proxy that
   * refuses a command for its argument count might still run the rest of the transaction.
   */
  boolean allows(Connection connection, StreamTransaction transaction) {
    return wanted
        && !refused
        && proven.contains(connection)
        && transaction.largestCommand() <= ServerRules.MAX_MESSAGE_ARGUMENTS
        && (!limited || transaction.bytes() <= largest);
  }

  void accepted(long bytes) {
    largest = Math.max(largest, bytes);
  }

  void refused() {
    refused = true;
    LOG.debug("Redis refused a transaction, so this task writes streams with a script");
  }

  /**
   * Limits the size of transactions after a connection loss. Newer servers count a transaction,
   * unlike a script's arguments, towards {@code client-query-buffer-limit}, and close the
   * connection without an error reply if that limit is exceeded.
   */
  void lost(String stream, long bytes) {
    if (bytes > largest && !limited) {
      limited = true;
      LOG.info(
          "The connection was lost during a transaction for stream {}. In case the transaction exceeded the"
              + " server's client-query-buffer-limit, this task now writes batches of more than {}"
              + " bytes with a script",
          stream,
          largest);
    }
  }

  /**
   * Clears the probe results, since the next connections may have another server or other
   * permissions.
   */
  void disconnected() {
    proven.clear();
    refused = false;
  }
}
