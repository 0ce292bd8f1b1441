package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.PullReceiver;
import com.babelqueue.connect.source.SourceConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;

/**
 * What lists and streams have in common: a few connections receive, another settles, and what was
 * received stays the task's whatever happens to a connection, so there is one epoch for ever.
 */
abstract class RedisReceiver extends PullReceiver<RedisSourceConfig> {
  static final long ONLY_EPOCH = 0;

  /** So many queues have a thread each that waits for messages; more take turns. */
  static final int PULL_THREADS = 16;

  /** One look at idle queues in so many asks for what is rare, and dear to ask for. */
  private static final int LOOKS_FOR_DUE = 10;

  /** One round trip each: at 20 ms so many allow 50,000 messages a second. */
  private static final int SETTLEMENT_BATCH = 1_000;

  /** While one part of what is in flight is pulled, one is with Kafka and one is settled. */
  private static final int PARTS = 3;

  final RedisConnections connections;
  final Patience patience = new Patience();

  /** Null while closed. Written by the engine's thread before there are pull threads. */
  volatile @Nullable OpenConnections open;

  /** Null before the first; owned by the engine's thread. */
  private @Nullable OpenConnections last;

  /** Whether there was a session; owned by the engine's thread. */
  private boolean begun;

  /** Owned by the thread that looks at idle queues. */
  private int looks;

  RedisReceiver(RedisSourceConfig config) {
    super(config, "redis-pull-" + config.clientName());
    this.connections = new RedisConnections(config.redis(), config.clientName());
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
      throw patience.after(e);
    }
  }

  @Override
  protected final void connect() throws BrokerException {
    connections.patience(patience.begin());
    try {
      OpenConnections opened = OpenConnections.open(connections, config.queues(), last);
      last = opened;
      try {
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
      throw patience.after(e);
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
