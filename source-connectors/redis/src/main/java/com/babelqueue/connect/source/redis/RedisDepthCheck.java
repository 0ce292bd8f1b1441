package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.DepthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.resps.StreamGroupInfo;

/** Reads the length of each list, or the group's lag in each stream. For one thread. */
final class RedisDepthCheck implements DepthCheck {
  private static final EscapingLogger LOG = EscapingLogger.of(RedisDepthCheck.class);

  private final RedisSourceConfig config;
  private final RedisConnections connections;
  private final List<List<String>> queuesByNode;

  /** In the same order, as far as they are open. */
  private final List<BoundedConnection> nodes = new ArrayList<>();

  RedisDepthCheck(RedisSourceConfig config) throws BrokerException {
    this.config = config;
    this.connections = new RedisConnections(config.redis(), "babelqueue-depth");
    this.queuesByNode = List.copyOf(connections.byNode(config.queues()));
  }

  @Override
  public Map<String, Long> run() throws BrokerException {
    Map<String, Long> depths = new HashMap<>();
    try {
      for (int node = 0; node < queuesByNode.size(); node++) {
        List<String> queues = queuesByNode.get(node);
        if (node == nodes.size()) {
          nodes.add(connections.open(queues.get(0), Duration.ZERO));
        }
        Jedis redis = new Jedis(nodes.get(node));
        queues.forEach(queue -> count(redis, queue, depths));
      }
    } catch (JedisException e) {
      throw connections.failures().inUse("counting messages", RedisSourceConfig.QUEUES.key(), e);
    }
    return depths;
  }

  private void count(Jedis redis, String queue, Map<String, Long> depths) {
    if (!config.readsStreams()) {
      depths.put(queue, redis.llen(queue));
      return;
    }
    for (StreamGroupInfo group : redis.xinfoGroups(queue)) {
      if (group.getName().equals(config.streamGroup())
          && group.getGroupInfo().get("lag") instanceof Long lag) {
        depths.put(queue, lag);
      }
    }
  }

  @Override
  public void close() {
    for (BoundedConnection node : nodes) {
      try {
        node.close();
      } catch (JedisException e) {
        LOG.debug("A connection to Redis did not close cleanly", e);
      }
    }
  }
}
