package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol.ClusterKeyword;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisClusterException;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * A snapshot of which cluster node serves which hash slots, as one node reported it. Not modified
 * once built.
 *
 * @param members the masters and replicas whose addresses are known
 */
public record HashSlots(List<Range> ranges, List<HostAndPort> members) {

  /**
   * Whether all keys are in one hash slot, as a multi-key command requires. Keys with the same hash
   * tag share a slot.
   */
  public static boolean same(List<String> keys) {
    return keys.stream().mapToInt(JedisClusterCRC16::getSlot).distinct().count() <= 1;
  }

  /**
   * Reads the slots from a node.
   *
   * @throws redis.clients.jedis.exceptions.JedisException if it does not respond, or is not part of
   *     a cluster
   */
  static HashSlots of(Connection node) {
    Object response =
        node.executeCommand(new CommandArguments(Command.CLUSTER).add(ClusterKeyword.SLOTS));
    List<Range> ranges = new ArrayList<>();
    Set<HostAndPort> members = new LinkedHashSet<>();
    for (Object entry : (List<?>) response) {
      List<?> fields = (List<?>) entry;
      ranges.add(new Range((Long) fields.get(0), (Long) fields.get(1), address(fields.get(2))));
      fields.stream()
          .skip(2)
          .map(HashSlots::address)
          .filter(Objects::nonNull)
          .forEach(members::add);
    }
    return new HashSlots(ranges, List.copyOf(members));
  }

  private static @Nullable HostAndPort address(Object node) {
    List<?> fields = (List<?>) node;
    byte[] host = (byte[]) fields.get(0);
    return host == null || host.length == 0
        ? null
        : new HostAndPort(new String(host, UTF_8), ((Long) fields.get(1)).intValue());
  }

  /**
   * Puts a name in braces unless it has a hash tag, so that keys that begin with the result are in
   * the same hash slot as the name.
   */
  public static String tagged(String key) {
    return key.matches("[^{]*\\{[^}]+}.*") ? key : "{" + key + "}";
  }

  /**
   * Returns the node that serves a key. Null stands for the queried node, when that node did not
   * report its own address.
   *
   * @throws JedisClusterException if no node serves the key now
   */
  @Nullable HostAndPort nodeOf(String key) {
    int slot = JedisClusterCRC16.getSlot(key);
    for (Range range : ranges) {
      if (range.first() <= slot && slot <= range.last()) {
        return range.node();
      }
    }
    throw new JedisClusterException("CLUSTERDOWN no node serves hash slot " + slot);
  }

  /** The nodes that serve keys; a null element stands for the queried node. */
  Set<@Nullable HostAndPort> nodes() {
    Set<@Nullable HostAndPort> nodes = new HashSet<>();
    ranges.forEach(range -> nodes.add(range.node()));
    return nodes;
  }

  record Range(long first, long last, @Nullable HostAndPort node) {}
}
