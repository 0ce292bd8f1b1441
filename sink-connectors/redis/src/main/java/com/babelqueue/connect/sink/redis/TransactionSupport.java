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
 * Knows where a {@link StreamTransaction} may take the script's place. Each connection first runs
 * an empty transaction, because behind a refused MULTI the server would run each XADD by itself.
 * Owned by the task's thread.
 */
final class TransactionSupport {
  private static final EscapingLogger LOG = EscapingLogger.of(TransactionSupport.class);

  /** False for good once the sink has had a second stream. */
  private boolean wanted;

  /** The latest stream; null before the first message. */
  private @Nullable String stream;

  /** The connections that ran the empty transaction. */
  private final Set<Connection> proven = new HashSet<>();

  /** Whether a server has refused one since the sender connected. */
  private boolean refused;

  /** Bytes of the largest one that a server has run. */
  private long largest;

  /** Whether a larger one than that has lost its connection. */
  private boolean limited;

  /**
   * @param wanted false for lists, and for exactly-once, where the script also stores offsets
   */
  TransactionSupport(boolean wanted) {
    this.wanted = wanted;
  }

  /**
   * Notes a stream before anything of its batch is written. A second stream ends the transactions:
   * a sharding proxy such as Envoy sends what is pipelined behind one to that transaction's shard.
   */
  void writesTo(String next) {
    wanted &= stream == null || stream.equals(next);
    stream = next;
  }

  /**
   * The connection to the node that holds a key, probed if it is new.
   *
   * @throws BrokerException an outage, or the setting that is wrong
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
      // Some proxies close the connection at a command that they lack.
      refused();
    }
    // Where EXEC was renamed, the transaction is still open.
    nodes.discard(connection);
    return nodes.holding(key);
  }

  /** A proxy that refuses one command for its many arguments might still run the others. */
  boolean allows(Connection connection, StreamTransaction transaction) {
    return wanted
        && !refused
        && proven.contains(connection)
        && transaction.largestCommand() <= ServerRules.MOST_MESSAGE_ARGUMENTS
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
   * Newer servers count a transaction, unlike a script's arguments, towards {@code
   * client-query-buffer-limit}, and close the connection without a reason.
   */
  void lost(String stream, long bytes) {
    if (bytes > largest && !limited) {
      limited = true;
      LOG.info(
          "The connection was lost during a transaction for stream {}. In case it exceeded the"
              + " server's client-query-buffer-limit, this task now writes batches of more than {}"
              + " bytes with a script",
          stream,
          largest);
    }
  }

  /** The next connections may lead to another server, or have other permissions. */
  void disconnected() {
    proven.clear();
    refused = false;
  }
}
