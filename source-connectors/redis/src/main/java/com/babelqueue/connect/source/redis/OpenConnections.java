package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.redis.MasterWatch;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.logging.EscapingLogger;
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
 * The connections that live between a connect and a disconnect: to each node that has queues one
 * that settles, and as many others as threads ask for at once. Thread-safe.
 */
final class OpenConnections {
  /** Far below the second that a receiver may take, so that a stop is not held up. */
  static final Duration BLOCK = Duration.ofMillis(500);

  /** How many that nobody uses stay open, to each node; recovery needs more for a moment. */
  private static final int KEPT = RedisReceiver.PULL_THREADS + 1;

  private static final Set<Object> NOTHING = Set.of(0L, List.of());

  private static final EscapingLogger LOG = EscapingLogger.of(OpenConnections.class);

  private final RedisConnections connections;
  private final MasterWatch master;

  /** No larger value is loaded. */
  private final long largest;

  /** Whose commands the server may still carry out; null where it certainly does not. */
  private @Nullable OpenConnections earlier;

  /** Guarded by itself, like {@link #closed}. */
  private final List<Member> members = new ArrayList<>();

  private boolean closed;

  /** By queue; queues of one node share it. Does not change once open. */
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
   * Opens them.
   *
   * @param earlier those before them; null where there were none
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
          throw new JedisException("the session is over");
        }
        members.add(member);
      }
      return connection;
    } catch (JedisException e) {
      connection.close();
      throw failed("opening queue " + queue, e);
    }
  }

  /** Does something for each queue, side by side, each over a connection of its own. */
  void forEach(List<QueueLists> all, Task task) throws BrokerException {
    SideBySide.ask(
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

  /** What settles messages of a queue. Used by one thread at a time. */
  BoundedConnection settling(String queue) {
    return node(queue).settling();
  }

  /**
   * A connection for one thread, on which commands may wait for {@link #BLOCK}. Whoever fails on it
   * keeps it: nothing is known of the answers that are still to come.
   */
  BoundedConnection lend(String queue) throws BrokerException {
    BoundedConnection free = node(queue).free().poll();
    return free == null ? add(queue, BLOCK) : free;
  }

  void giveBack(String queue, BoundedConnection lent) {
    Queue<BoundedConnection> free = node(queue).free();
    if (free.size() < KEPT) {
      free.add(lent);
    } else {
      lent.close();
      synchronized (members) {
        members.removeIf(member -> member.connection() == lent);
      }
    }
  }

  /**
   * Asks something of each of many queues, in one round trip to each node.
   *
   * @return those of which the answer is neither 0 nor an empty list; it may be a refusal
   */
  Set<String> holding(List<String> queues, Function<String, CommandArguments> question)
      throws BrokerException {
    Set<String> holding = new HashSet<>();
    for (List<String> ofNode :
        queues.stream().collect(Collectors.groupingBy(this::node)).values()) {
      BoundedConnection lent = lend(ofNode.get(0));
      try {
        ofNode.forEach(queue -> lent.sendCommand(question.apply(queue)));
        for (String queue : ofNode) {
          if (isSomething(lent)) {
            holding.add(queue);
          }
        }
      } catch (JedisException e) {
        throw failed("looking at queues", e);
      }
      giveBack(ofNode.get(0), lent);
    }
    verifyMaster();
    return holding;
  }

  private static boolean isSomething(BoundedConnection asked) {
    try {
      return !NOTHING.contains(asked.skimOne());
    } catch (JedisDataException e) {
      return true;
    }
  }

  /**
   * A server that has not noticed the end of a connection still carries out what came over it. Only
   * when it does not is a queue at rest. Where the user may not close connections, the longest that
   * a command can wait has to do.
   */
  void awaitSilence() throws BrokerException {
    boolean certain = true;
    for (OpenConnections one = earlier; one != null; one = one.earlier) {
      for (Member member : one.members()) {
        for (String queue : waysTo(member)) {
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
   * Closes what the task before this one has left, on whichever worker that was: a link that went
   * silent may bring its commands as soon as it speaks again. It is known by its name alone, so
   * nothing is closed where the settings give one, which others may have too.
   */
  void closeNamesakes() throws BrokerException {
    if (!connections.haveOwnName()) {
      return;
    }
    try {
      for (Node node : new HashSet<>(nodes.values())) {
        // The list of all clients is one value, and no message.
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

  /** A queue on the node of an earlier connection; one of each node if its own is not read now. */
  private List<String> waysTo(Member member) {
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

  /** See {@link MasterWatch#verify}. */
  void verifyMaster() throws BrokerException {
    master.verify();
  }

  /** Judges what went wrong over one of them. */
  BrokerException failed(String doing, JedisException e) {
    return Fence.hasRefused(e)
        ? Fence.replaced(doing, e)
        : connections.failures().inUse(doing, RedisSourceConfig.QUEUES.key(), e);
  }

  /** Closes the connections; a pull under way fails. Never throws. */
  void close() {
    synchronized (members) {
      closed = true;
    }
    master.close();
    for (Member member : members()) {
      try {
        member.connection().close();
      } catch (JedisException e) {
        LOG.debug("A connection for queue {} did not close in good order", member.queue(), e);
      }
    }
  }

  /**
   * One of the connections.
   *
   * @param queue on whose node it ends
   */
  private record Member(String queue, Connection connection, Optional<RedisClientId> clientId) {}

  /**
   * What leads to one node.
   *
   * @param free those that wait for a thread; used in turn, since a server may close idle ones
   */
  private record Node(BoundedConnection settling, Queue<BoundedConnection> free) {}

  /** What is done for one of many queues. */
  @FunctionalInterface
  interface Task {
    void run(QueueLists lists, BoundedConnection lent) throws BrokerException;
  }
}
