package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.sink.reinject.ParkedPartition.Parked;
import com.babelqueue.connect.sink.reinject.Reinjection.Decision;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Holds a task's retry-topic records, writes each to its work topic once its delay has passed, and
 * tracks which offsets are done. Owned by the task thread; write results arrive from the producer's
 * thread through a queue.
 */
final class ParkedRecords {
  /**
   * The limit of writes in flight, enough for full batches. Further records wait in partition
   * order.
   */
  private static final int MAX_WRITES = 1_000;

  /**
   * The limit of bytes in flight: half the producer's default buffer, so that a write rarely
   * blocks.
   */
  private static final long MAX_WRITE_BYTES = 16L * 1024 * 1024;

  private final Reinjection router;
  private final RecordWriter writer;
  private final TargetOutages outages;
  private final ReinjectMetrics metrics;
  private final Clock clock;
  private final Map<TopicPartition, ParkedPartition> partitions = new HashMap<>();

  /** The partitions in writing order, rotated before each round for fairness. */
  private final List<ParkedPartition> turns = new ArrayList<>();

  /** The write results, added by the producer's thread and taken by the task thread. */
  private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();

  /** The number of writes in flight, including those of revoked partitions. */
  private int writes;

  private long writeBytes;

  /** The first non-retriable failure, or null. */
  private @Nullable ConnectException fault;

  ParkedRecords(
      Reinjection router,
      RecordWriter writer,
      TargetOutages outages,
      ReinjectMetrics metrics,
      Clock clock) {
    this.router = router;
    this.writer = writer;
    this.outages = outages;
    this.metrics = metrics;
    this.clock = clock;
  }

  /**
   * Queues records for writing, without deduplicating by offset. This task never asks Connect to
   * redeliver, so a repeated offset is a new record in a truncated or recreated log (CONNECT-7).
   *
   * @throws ConnectException if a record cannot be copied
   */
  void take(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      ParkedPartition partition =
          partition(new TopicPartition(record.originalTopic(), record.originalKafkaPartition()));
      partition.add(record.originalKafkaOffset(), router.decide(partition.at(), record));
    }
  }

  private ParkedPartition partition(TopicPartition at) {
    ParkedPartition known = partitions.get(at);
    if (known != null) {
      return known;
    }
    ParkedPartition added = new ParkedPartition(at);
    partitions.put(at, added);
    turns.add(added);
    return added;
  }

  /**
   * Writes the due records, in each partition's order.
   *
   * @throws ConnectException if an operator must fix something first; nothing is skipped (REI-6)
   */
  void write() {
    long now = clock.millis();
    Collections.rotate(turns, 1);
    for (ParkedPartition partition : turns) {
      while (fault == null && hasCapacity() && isDue(partition.next(), now)) {
        begin(partition.begin());
        // A write to a failing topic can block for a second, so record the failure before another
        // record is written to that topic.
        applyResults();
      }
    }
    settle();
  }

  private boolean hasCapacity() {
    return writes < MAX_WRITES && (writeBytes < MAX_WRITE_BYTES || writes == 0);
  }

  private boolean isDue(@Nullable Parked next, long now) {
    return next != null && dueMillis(next) <= now;
  }

  private long dueMillis(Parked next) {
    Decision decision = next.decision();
    return Math.max(decision.dueMillis(), outages.retryAt(decision.target().topic()));
  }

  private void begin(Parked parked) {
    ProducerRecord<byte[], byte[]> target = parked.decision().target();

    writes++;
    writeBytes += parked.decision().bytes();
    try {
      writer.write(target, failure -> results.add(new Result(parked, failure)));
    } catch (BrokerException e) {
      results.add(new Result(parked, e));
    }
  }

  /**
   * Applies the write results that have arrived from the producer.
   *
   * @throws ConnectException on a failure that an operator must fix
   */
  void settle() {
    applyResults();
    metrics.parked(size());
    if (fault != null) {
      throw fault;
    }
  }

  private void applyResults() {
    for (Result result = results.poll(); result != null; result = results.poll()) {
      apply(result);
    }
  }

  /**
   * Waits until all writes of assigned partitions have their result, or the time is up. The next
   * {@link #settle} throws any failure.
   */
  void awaitWrites(long limitMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
    try {
      while (isWriting()) {
        Result result = results.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (result == null) {
          return;
        }
        apply(result);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void apply(Result result) {
    Parked parked = result.parked();
    Decision decision = parked.decision();
    writes--;
    writeBytes -= decision.bytes();
    String topic = decision.target().topic();
    if (result.failure() == null) {
      outages.accepted(topic);
      metrics.reinjected.increment(topic);
      parked.partition().done(parked);
      return;
    }
    metrics.writeFailures.increment();
    parked.partition().failed(parked);
    BrokerException cause = outages.refused(topic, result.failure(), clock.millis());
    if (!cause.isRetriable()
        && fault == null
        && partitions.get(parked.partition().at()) == parked.partition()) {
      fault =
          ConnectErrors.fatal(
              "The record at "
                  + parked
                  + " cannot be re-injected into its topic: "
                  + cause.getMessage(),
              cause);
    }
  }

  /**
   * Returns when the next record is due, in ms since the epoch; empty if no partition has a next
   * record.
   */
  OptionalLong nextDue() {
    return turns.stream()
        .filter(partition -> partition.next() != null)
        .mapToLong(partition -> dueMillis(partition.next()))
        .min();
  }

  boolean isWriting() {
    return turns.stream().anyMatch(ParkedPartition::isWriting);
  }

  long size() {
    return turns.stream().mapToLong(ParkedPartition::size).sum();
  }

  /** Whether a partition must stay paused. */
  boolean isHeld(TopicPartition partition) {
    ParkedPartition parked = partitions.get(partition);
    return parked != null && parked.isHeld();
  }

  /** Drops revoked partitions. Their next owner rereads the unwritten records. */
  void forget(Collection<TopicPartition> gone) {
    for (TopicPartition at : gone) {
      ParkedPartition partition = partitions.remove(at);
      if (partition != null) {
        turns.remove(partition);
      }
    }
  }

  /**
   * Returns the offsets to commit, never beyond an unwritten record (REI-6). The plugin version is
   * attached, since Connect commits a partition's starting offset only with metadata (CONNECT-24).
   */
  Map<TopicPartition, OffsetAndMetadata> committable(
      Map<TopicPartition, OffsetAndMetadata> consumed) {

    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    consumed.forEach((at, offset) -> {
      ParkedPartition partition = partitions.get(at);
      offsets.put(
          at,
          new OffsetAndMetadata(
              partition == null ? offset.offset() : partition.committable(offset.offset()),
              PluginVersion.get()));
    });
    return offsets;
  }

  private record Result(Parked parked, BrokerException failure) {}
}
