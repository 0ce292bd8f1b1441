package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.redis.MasterWatch;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A receiver's Redis connections, from one connect to the next disconnect. Each node with queues
 * has one connection for settling, and a pool of connections for other commands. Thread-safe.
 */
final class OpenConnections {
  /**
   * How long a command may block: well below the one second allowed for a receiver's call, so that
   * a stop is not delayed.
   */
  static final Duration BLOCK = Duration.ofMillis(500);

  /** The most idle connections to keep for each node; recovery briefly needs more. */
  private static final int MAX_IDLE = RedisReceiver.PULL_THREADS + 1;

  private static final Set<Object> NOTHING = Set.of(0L, List.of());

  private final RedisConnections connections;
  private final MasterWatch master;

  /** The size of the largest value to load, in bytes. */
  private final long largest;

  /**
   * The previous connections, whose commands the server may still execute; null once that is ruled
   * out.
   */
  private @Nullable OpenConnections earlier;

  /** All connections. Guarded by itself, like {@link #closed}. */
  private final List<Member> members = new ArrayList<>();

  private boolean closed;

  /** The node of each queue. Does not change once open. */
  private final Map<String, Node> nodes = new HashMap<>();

  private OpenConnections(
      RedisConnections connections, long largest, @Nullable OpenConnections earlier)
      throws BrokerException {
    this.master = connections.watch();
    this.largest = largest;
    this.connections = connections;
    this.earlier = earlier;
  }

  /**
   * Opens a settling connection to each node.
   *
   * @param earlier the previous connections; null if there were none
   */
  static OpenConnections open(
      RedisConnections connections, RedisSourceConfig config, @Nullable OpenConnections earlier)
      throws BrokerException {
    OpenConnections opened = new OpenConnections(connections, config.largestMessage(), earlier);
    try {
      for (List<String> ofNode : connections.byNode(config.queues())) {
        BoundedConnection settling = opened.add(ofNode.get(0), Duration.ZERO);
        Node node = new Node(settling, new ConcurrentLinkedQueue<>());
        ofNode.forEach(queue -> opened.nodes.put(queue, node));
      }
      return opened;
    } catch (BrokerException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  private BoundedConnection add(String queue, Duration blocking) throws BrokerException {
    BoundedConnection connection = connections.open(queue, blocking);
    try {
      Member member = new Member(queue, connection, RedisClientId.of(connection));
      connection.limit(largest);
      synchronized (members) {
        if (closed) {
          throw new JedisException("the task has already closed its Redis connections");
        }
        members.add(member);
      }
      return connection;
    } catch (JedisException e) {
      connection.close();
      throw failed("opening queue " + queue, e);
    }
  }

  /** Runs an action for each queue in parallel, each on a borrowed connection. */
  void forEach(List<QueueLists> all, Task task) throws BrokerException {
    ParallelCalls.ask(
        all,
        "redis-open",
        lists -> {
          BoundedConnection lent = lend(lists.queue());
          task.run(lists, lent);
          giveBack(lists.queue(), lent);
          return lists;
        });
  }

  private Node node(String queue) {
    return Objects.requireNonNull(nodes.get(queue));
  }

  /** The connection that settles a queue's messages. Used by one thread at a time. */
  BoundedConnection settling(String queue) {
    return node(queue).settling();
  }

  /**
   * Lends a connection to one thread; its commands may block for {@link #BLOCK}. Do not give it
   * back after a failure, since responses may still be outstanding.
   */
  BoundedConnection lend(String queue) throws BrokerException {
    BoundedConnection free = node(queue).free().poll();
    return free == null ? add(queue, BLOCK) : free;
  }

  @SuppressWarnings("ReferenceEquality")
  void giveBack(String queue, BoundedConnection lent) {
    Queue<BoundedConnection> free = node(queue).free();
    if (free.size() < MAX_IDLE) {
      free.add(lent);
    } else {
      lent.close();
      synchronized (members) {
        members.removeIf(member -> member.connection() == lent);
      }
    }
  }

  /**
   * Sends a probe for each queue, in one round trip to each node.
   *
   * @return the queues that may have messages: any response except 0 or an empty list, even an
   *     error
   */
  Set<String> holding(List<String> queues, Function<String, CommandArguments> probe)
      throws BrokerException {
    Set<String> holding = new HashSet<>();
    for (List<String> ofNode :
        queues.stream().collect(Collectors.groupingBy(this::node)).values()) {
      BoundedConnection lent = lend(ofNode.get(0));
      try {
        ofNode.forEach(queue -> lent.sendCommand(probe.apply(queue)));
        for (String queue : ofNode) {
          if (hasMessages(lent)) {
            holding.add(queue);
          }
        }
      } catch (JedisException e) {
        throw failed("polling idle queues", e);
      }
      giveBack(ofNode.get(0), lent);
    }
    verifyMaster();
    return holding;
  }

  private static boolean hasMessages(BoundedConnection asked) {
    try {
      return !NOTHING.contains(asked.skimOne());
    } catch (JedisDataException e) {
      return true;
    }
  }

  /**
   * Ensures that the server executes no more commands of earlier, possibly half-open connections.
   * Closes those connections with CLIENT KILL or, if that is denied, waits as long as a command can
   * block.
   */
  void awaitSilence() throws BrokerException {
    boolean certain = true;
    for (OpenConnections previous = earlier; previous != null; previous = previous.earlier) {
      for (Member member : previous.members()) {
        for (String queue : queuesOnNodeOf(member)) {
          BoundedConnection over = lend(queue);
          certain &= end(member, over);
          giveBack(queue, over);
        }
      }
    }
    try {
      if (!certain) {
        TimeUnit.MILLISECONDS.sleep(BLOCK.toMillis());
      }
      earlier = null;
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("reconnecting", e);
    }
  }

  /**
   * Closes the connections that the previous task left on any worker, since a half-open connection
   * may still deliver commands. They are found by client name. Nothing is closed if
   * redis.client.name is set, since other clients may share that name.
   */
  void closeNamesakes() throws BrokerException {
    if (!connections.haveOwnName()) {
      return;
    }
    try {
      for (Node node : new HashSet<>(nodes.values())) {
        // Lift the message size limit, since the CLIENT LIST response is one large value.
        node.settling().limit(Long.MAX_VALUE);
        for (RedisClientId namesake : RedisClientId.namesakes(node.settling())) {
          namesake.close(node.settling());
        }
        node.settling().limit(largest);
      }
    } catch (JedisException e) {
      throw failed("closing connections of an earlier task", e);
    }
  }

  /**
   * Returns an earlier connection's queue, which identifies its node. If that queue is no longer
   * read, the node is unknown, so this method returns one queue per node.
   */
  private List<String> queuesOnNodeOf(Member member) {
    if (nodes.containsKey(member.queue())) {
      return List.of(member.queue());
    }
    Map<Node, String> ways = new HashMap<>();
    nodes.forEach((queue, node) -> ways.put(node, queue));
    return List.copyOf(ways.values());
  }

  private boolean end(Member member, Connection over) throws BrokerException {
    try {
      return member.clientId().isPresent() && member.clientId().get().close(over);
    } catch (JedisException e) {
      throw failed("closing an earlier connection for queue " + member.queue(), e);
    }
  }

  private List<Member> members() {
    synchronized (members) {
      return List.copyOf(members);
    }
  }

  void verifyMaster() throws BrokerException {
    master.verify();
  }

  BrokerException failed(String doing, JedisException e) {
    return Fence.hasRefused(e)
        ? Fence.replaced(doing, e)
        : connections.failures().inUse(doing, RedisSourceConfig.QUEUES.key(), e);
  }

  /** Closes the connections; a running pull fails. Never throws. */
  void close() {
    synchronized (members) {
      closed = true;
    }
    master.close();
    members().forEach(member -> RedisConnections.closeQuietly(member.connection()));
  }

  /**
   * One connection.
   *
   * @param queue a queue on its node
   */
  private record Member(String queue, Connection connection, Optional<RedisClientId> clientId) {}

  /**
   * The connections to one node.
   *
   * @param free the idle connections; used in turn, so that the server does not time them out
   */
  private record Node(BoundedConnection settling, Queue<BoundedConnection> free) {}

  @FunctionalInterface
  interface Task {
    void run(QueueLists lists, BoundedConnection lent) throws BrokerException;
  }
}
