package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.dialect.RedisDialect;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.BridgeConfig;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * The limits of managed Redis services, and read-only probes for them. A probe that the user may
 * not run reports no problem; {@link #keepsApart} throws {@link JedisException} if its connection
 * is lost. Stateless.
 */
public final class ServerRules {
  /** The most arguments that ElastiCache Serverless accepts in a request. */
  public static final int MAX_ARGUMENTS = 3_999;

  /**
   * The number of arguments that a request can use for messages. The rest are reserved for the
   * command's name, script, keys and options.
   */
  public static final int MAX_MESSAGE_ARGUMENTS = MAX_ARGUMENTS - 10;

  private static final EscapingLogger LOG = EscapingLogger.of(ServerRules.class);

  private static final Pattern POLICY = Pattern.compile("(?m)^maxmemory_policy:([a-z-]+)");
  private static final Pattern NO_MEMORY_LIMIT = Pattern.compile("(?m)^maxmemory:0$");

  private ServerRules() {}

  /**
   * Whether the server refuses a command with both keys. This needs a probe, since a sharded server
   * may have a single address and its own hash function.
   */
  public static boolean keepsApart(Connection connection, String key, String other) {
    // LMOVE is the fallback for a user who may not run scripts. It is deliberately malformed,
    // so it moves nothing.
    for (CommandArguments probe :
        List.of(
            new CommandArguments(Command.EVAL).addObjects("return 0", 2, key, other),
            new CommandArguments(Command.LMOVE).addObjects(key, other, "LEFT", "NOWHERE"))) {
      try {
        connection.executeCommand(probe);
        return false;
      } catch (JedisDataException e) {
        if (RedisFailures.isCrossSlot(e)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Warns if the eviction policy can delete queues. Queues have no expiry, so only allkeys policies
   * evict them.
   */
  public static void warnOfEvictedQueues(Connection connection, BridgeConfig config) {
    evictionPolicy(connection)
        .filter(policy -> policy.startsWith("allkeys"))
        .ifPresent(policy ->
            PluginFindings.report(
                config,
                Finding.warning(
                    new RedisDialect().queueKey(ConnectorSettings.of(config).isSource()),
                    "The Redis server of connector %s has the eviction policy %s, so it deletes whole queues when it is full"
                        .formatted(config.connectorName(), policy),
                    "Set maxmemory-policy to noeviction")));
  }

  /** Warns if the eviction policy can delete the ids of an idempotency store before they expire. */
  static void warnOfEvictedIds(Connection connection) {
    evictionPolicy(connection)
        .ifPresent(policy ->
            LOG.warn(
                "The Redis server of idempotency.store has the eviction policy {}, so it forgets ids when"
                    + " it is full, and duplicates are not detected. Set maxmemory-policy to noeviction",
                policy));
  }

  /**
   * Returns the eviction policy from INFO, since managed services forbid CONFIG GET; empty if
   * unknown or nothing is evicted.
   */
  private static Optional<String> evictionPolicy(Connection connection) {
    try {
      Object reply = connection.executeCommand(new CommandArguments(Command.INFO).add("memory"));
      String memory = reply instanceof byte[] text ? new String(text, UTF_8) : "";
      return POLICY
          .matcher(memory)
          .results()
          .map(found -> found.group(1))
          .filter(policy -> !policy.equals("noeviction") && !NO_MEMORY_LIMIT.matcher(memory).find())
          .findFirst();
    } catch (JedisException e) {
      // Some proxies close the connection on an unsupported command, so callers run this probe
      // last.
      return Optional.empty();
    }
  }
}
