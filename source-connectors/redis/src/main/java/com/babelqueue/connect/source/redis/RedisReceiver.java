package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.PullReceiver;
import com.babelqueue.connect.source.SourceConfig;
import java.net.SocketTimeoutException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.exceptions.JedisException;

/**
 * What lists and streams have in common: a few connections receive, another settles, and what was
 * received stays the task's whatever happens to a connection, so there is one epoch for ever.
 */
abstract class RedisReceiver extends PullReceiver<RedisSourceConfig> {
  private static final EscapingLogger LOG = EscapingLogger.of(RedisReceiver.class);

  static final long ONLY_EPOCH = 0;

  /** So many queues have a thread each that waits for messages; more take turns. */
  static final int PULL_THREADS = 16;

  /** One look at idle queues in so many asks for what is rare, and dear to ask for. */
  private static final int LOOKS_FOR_DUE = 10;

  /** One round trip each: at 20 ms so many allow 50,000 messages a second. */
  private static final int SETTLEMENT_BATCH = 1_000;

  /** While one part of what is in flight is pulled, one is with Kafka and one is settled. */
  private static final int PARTS = 3;

  /** A response is awaited for at most so many socket timeouts. */
  private static final int MOST_TIMEOUTS = 8;

  final RedisConnections connections;
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(MOST_TIMEOUTS);

  private final Clock clock;
  private final Instant started;

  /** By queue. */
  private final Map<String, Fence> fences = new ConcurrentHashMap<>();

  /** Owned by the engine's thread. */
  private boolean warnedOfNoFence;

  /** Null while closed. Written by the engine's thread before there are pull threads. */
  volatile @Nullable OpenConnections open;

  /** What {@link #timeout} was for the present connections; written by the engine's thread. */
  private volatile int timeoutFactor = 1;

  /** Null before the first; owned by the engine's thread. */
  private @Nullable OpenConnections last;

  /** Whether there was a session; owned by the engine's thread. */
  private boolean begun;

  /** Owned by the thread that looks at idle queues. */
  private int looks;

  RedisReceiver(RedisSourceConfig config, Clock clock) {
    super(config, "redis-pull-" + config.clientName());
    this.connections = new RedisConnections(config.redis(), config.clientName());
    this.clock = clock;
    this.started = clock.instant();
  }

  /** Of a queue that is, or was, read. */
  final Fence fence(String queue) {
    return Objects.requireNonNull(fences.get(queue));
  }

  /** Brings the queues into line with what the task has in hand, before anything is received. */
  abstract void begin(OpenConnections opened) throws BrokerException;

  /**
   * What is asked of an idle queue; the answer is 0 or an empty list where it holds nothing.
   *
   * @param due whether to ask for messages that are there again, and not for new ones
   */
  abstract CommandArguments question(String queue, boolean due);

  @Override
  protected final int pullThreads() {
    return Math.min(PULL_THREADS, config.queues().size());
  }

  @Override
  protected Set<String> filled(List<String> idle) throws BrokerException {
    OpenConnections current = open;
    boolean due = ++looks % LOOKS_FOR_DUE == 0;
    try {
      return current == null ? Set.of() : current.holding(idle, queue -> question(queue, due));
    } catch (BrokerException e) {
      throw noted(e);
    }
  }

  @Override
  protected final void connect() throws BrokerException {
    timeoutFactor = timeout.factor();
    connections.patience(timeoutFactor);
    try {
      OpenConnections opened = OpenConnections.open(connections, config, last);
      last = opened;
      try {
        claim(opened);
        if (!begun) {
          opened.closeNamesakes();
        }
        opened.awaitSilence();
        begin(opened);
        begun = true;
        open = opened;
      } catch (BrokerException | RuntimeException e) {
        opened.close();
        throw e;
      }
    } catch (BrokerException e) {
      throw noted(e);
    }
  }

  /** Has the next connections wait longer if this failure is a timeout, and returns it. */
  final BrokerException noted(BrokerException failure) {
    if (Causes.find(failure, SocketTimeoutException.class).isPresent()) {
      timeout.timedOut(timeoutFactor);
    }
    return failure;
  }

  /** Comes first: a replaced task must not even close the connections of its successor. */
  private void claim(OpenConnections opened) throws BrokerException {
    BrokerException failure = null;
    try {
      for (QueueLists lists : config.lists()) {
        fences
            .computeIfAbsent(lists.queue(), queue -> new Fence(config, lists, started, clock))
            .sendClaim(opened.settling(lists.queue()));
      }
      // All are read, so that the silence of their owners is timed together.
      for (String queue : config.queues()) {
        try {
          warnOfNoFence(fence(queue).awaitClaim(opened.settling(queue), connections.failures()));
        } catch (BrokerException e) {
          failure = e;
        }
      }
    } catch (JedisException e) {
      throw opened.failed("opening the queues", e);
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void warnOfNoFence(@Nullable String reason) {
    if (reason != null && !warnedOfNoFence) {
      warnedOfNoFence = true;
      LOG.warn(
          "Connector {} reads without fencing, so a task that freezes and is replaced can cause"
              + " duplicates and change the order ({}). Allow its user EVAL, GET and SET on that key",
          config.connectorName(),
          reason);
    }
  }

  @Override
  protected void disconnect() {
    open = null;
    if (last != null) {
      last.close();
    }
  }

  @Override
  protected final int pullBatch() {
    return Math.max(SETTLEMENT_BATCH, SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config) / PARTS);
  }

  @Override
  public final long epoch() {
    return ONLY_EPOCH;
  }

  @Override
  public final int settlementBatch() {
    return SETTLEMENT_BATCH;
  }

  /** One connection settles; what comes while it waits for answers goes together afterwards. */
  @Override
  public final int settlementThreads() {
    return 1;
  }

  static Map<String, List<Delivery>> byQueue(List<Delivery> deliveries) {
    Map<String, List<Delivery>> shares = new LinkedHashMap<>();
    for (Delivery delivery : deliveries) {
      shares.computeIfAbsent(delivery.queue(), queue -> new ArrayList<>()).add(delivery);
    }
    return shares;
  }
}
