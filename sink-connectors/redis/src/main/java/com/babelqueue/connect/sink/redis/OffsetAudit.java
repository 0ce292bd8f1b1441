package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.redis.NodeConnections;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.LossDetection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisAskDataException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Compares the offsets stored in Redis with the offsets that Redis confirmed to this task or to the
 * partition's previous owner. A queue and its offsets are replicated together, so the difference is
 * exactly what a failover has lost. Owned by the task's thread.
 */
final class OffsetAudit implements LossDetection {
  private static final EscapingLogger LOG = EscapingLogger.of(OffsetAudit.class);

  /**
   * The limit of stored offsets read per {@link #INTERVAL}, on average. An audit that reads more
   * offsets runs less often.
   */
  private static final int OFFSETS_PER_INTERVAL = 100;

  private final RedisSinkConfig config;
  private final RedisFailures failures;
  private final LongSupplier ticker;
  private final Map<TopicPartition, ConfirmedOffsets> partitions = new HashMap<>();

  /** The assigned partitions whose previous owner's checkpoint is not yet read. */
  private final Set<TopicPartition> unread = new HashSet<>();

  /** The connections, or null until the sender is opened. */
  private @Nullable NodeConnections nodes;

  /** The monotonic time in ns at which the next audit is due. */
  private long dueAt;

  private boolean warnedOfPermission;

  OffsetAudit(RedisSinkConfig config, RedisFailures failures, LongSupplier ticker) {
    this.config = config;
    this.failures = failures;
    this.ticker = ticker;
  }

  /** Schedules an immediate audit, since new connections may lead to another server. */
  void connected(NodeConnections opened) {
    nodes = opened;
    dueAt = ticker.getAsLong();
  }

  @Override
  public void assigned(Collection<TopicPartition> assigned) {
    revoked(assigned);
    unread.addAll(assigned);
    try {
      readCheckpoints();
    } catch (BrokerException e) {
      LOG.debug(
          "Reading the committed offsets failed; the read is retried before anything is sent", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void revoked(Collection<TopicPartition> revoked) {
    partitions.keySet().removeAll(revoked);
    unread.removeAll(revoked);
  }

  /**
   * Reads the checkpoints of new partitions. Must run before a send, which could advance the stored
   * offsets and hide a loss.
   */
  void readCheckpoints() throws BrokerException, InterruptedException {
    if (unread.isEmpty()) {
      return;
    }
    Map<TopicPartition, OffsetAndMetadata> committed = committed();
    unread.forEach(name -> partitions.put(name, read(name, committed.get(name))));
    unread.clear();
    dueAt = ticker.getAsLong();
  }

  private Map<TopicPartition, OffsetAndMetadata> committed()
      throws BrokerException, InterruptedException {
    try (KafkaAdmin kafka =
        KafkaAdmin.open(config.kafka(), config.clientName() + "-offsets", Duration.ofSeconds(10))) {
      return kafka.committed(config.group());
    } catch (BrokerException e) {
      if (Causes.find(e, AuthorizationException.class).isEmpty()) {
        throw e;
      }
      if (!warnedOfPermission) {
        warnedOfPermission = true;
        LOG.warn(
            "The Kafka user in kafka.client.* may not read the offsets of group {}. If Redis loses messages in a failover while this task restarts, they are not sent again."
                + " Grant Describe on the group",
            config.group());
      }
      return Map.of();
    }
  }

  private ConfirmedOffsets read(TopicPartition name, @Nullable OffsetAndMetadata committed) {
    try {
      return committed == null
          ? new ConfirmedOffsets()
          : ConfirmedOffsets.read(committed.metadata(), committed.offset(), config::mayWriteTo);
    } catch (IllegalArgumentException e) {
      LOG.warn(
          "The metadata of the committed offset of {} cannot be read ({}), so any message that Redis lost before this task started is not sent again",
          name,
          e.getMessage());
      return new ConfirmedOffsets();
    }
  }

  /**
   * Returns a partition's confirmed offsets, or null if this task does not own the partition or has
   * not yet read its checkpoint.
   */
  @Nullable ConfirmedOffsets of(TopicPartition partition) {
    return partitions.get(partition);
  }

  long now() {
    return ticker.getAsLong();
  }

  @Override
  public @Nullable String checkpoint(TopicPartition partition) {
    ConfirmedOffsets confirmed = partitions.get(partition);
    if (confirmed == null) {
      return unread.contains(partition) ? null : "";
    }
    return config.kafka().isEventHubs()
        ? confirmed.checkpointForEventHubs()
        : confirmed.checkpoint();
  }

  @Override
  public Map<TopicPartition, Long> findLost() throws BrokerException, InterruptedException {
    readCheckpoints();
    if (ticker.getAsLong() - dueAt < 0) {
      return Map.of();
    }
    NodeConnections open = Objects.requireNonNull(nodes);
    List<Query> queries = new ArrayList<>();
    List<Gap> gaps = new ArrayList<>();
    try {
      for (Map.Entry<TopicPartition, ConfirmedOffsets> partition : partitions.entrySet()) {
        for (String queue : partition.getValue().queues()) {
          Query query =
              new Query(partition.getKey(), partition.getValue(), queue, open.holding(queue));
          query.node.sendCommand(command(query));
          queries.add(query);
        }
      }
      for (Query query : queries) {
        compare(query, open, gaps);
      }
    } catch (JedisException e) {
      throw failed(e);
    }
    open.verifyMaster();
    dueAt = ticker.getAsLong() + INTERVAL.toNanos() * (1 + queries.size() / OFFSETS_PER_INTERVAL);
    Map<TopicPartition, Long> lost = new HashMap<>();
    for (Gap gap : gaps) {
      accept(gap).ifPresent(from -> lost.merge(gap.query.partition, from, Math::min));
    }
    return Map.copyOf(lost);
  }

  private CommandArguments command(Query query) {
    return new CommandArguments(Command.HGET)
        .add(config.offsetsKey(query.queue))
        .add(query.confirmed.id());
  }

  private void compare(Query query, NodeConnections open, List<Gap> gaps) throws BrokerException {
    Object reply;
    try {
      try {
        reply = query.node.getOne();
      } catch (JedisAskDataException moving) {
        reply = open.asking(moving.getTargetNode()).executeCommand(command(query));
      }
    } catch (JedisDataException e) {
      if (failed(e).isOfPlace()) {
        // The next send to this queue reports the error.
        return;
      }
      throw e;
    }
    Long stored = reply == null ? null : Long.valueOf(new String((byte[]) reply, UTF_8));
    ConfirmedOffsets confirmed = query.confirmed;
    if (stored == null || stored < confirmed.expected(confirmed.id(), query.queue)) {
      gaps.add(new Gap(query, stored));
    }
  }

  private OptionalLong accept(Gap gap) {
    Query query = gap.query;
    OptionalLong from = query.confirmed.lost(query.queue, gap.stored);
    if (from.isEmpty()) {
      LOG.warn(
          "Redis no longer has the offsets of {} for queue {}: their key was deleted or evicted, or Redis was emptied or replaced. Nothing"
              + " is sent again. If the queue has lost messages too, reset the connector's offsets to replay the records",
          query.partition,
          query.queue);
    }
    return from;
  }

  private BrokerException failed(JedisException e) {
    return failures.inUse("reading the stored offsets", RedisSinkConfig.QUEUE.key(), e);
  }

  private record Query(
      TopicPartition partition, ConfirmedOffsets confirmed, String queue, Connection node) {}

  private record Gap(Query query, @Nullable Long stored) {}
}
