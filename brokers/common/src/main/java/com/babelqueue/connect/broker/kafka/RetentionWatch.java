package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.broker.kafka.internal.TaskConsumer.Position;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Reports the records that Kafka deleted before a sink task read them (SINK-9). It sends no
 * request: each fetch tells the consumer where a partition's log starts, and records are lost if
 * that is past the task's next offset. The gaps of compaction and transactions do not move that
 * start. Owned by the task's thread.
 */
public final class RetentionWatch {
  private static final EscapingLogger LOG = EscapingLogger.of(RetentionWatch.class);

  private final String task;
  private final SinkTaskContext context;
  private final TaskConsumer consumer;
  private final LongConsumer deleted;

  private final Map<TopicPartition, Progress> watched = new HashMap<>();

  /** How far the task has read a partition. */
  private static final class Progress {
    /** The first offset that the task has neither read nor reported as deleted. */
    long unread;

    /**
     * The lowest offset that the consumer may have asked for since its last fetch. It is below
     * {@link #unread} if a paused task reads a record again, only to be woken.
     */
    long requested;

    Progress(long offset) {
      moveTo(offset);
    }

    void moveTo(long offset) {
      unread = offset;
      requested = offset;
    }
  }

  /**
   * Creates a watch, which does nothing if the worker hides its consumer's state.
   *
   * @param task names the task, at the start of a sentence
   * @param deleted receives the number of offsets in each loss
   */
  public RetentionWatch(String task, SinkTaskContext context, LongConsumer deleted) {
    this.task = task;
    this.context = context;
    this.consumer = new TaskConsumer(context);
    this.deleted = deleted;
  }

  /** Begins to watch partitions, at their committed offsets. Call it in the task's {@code open}. */
  public void open(Collection<TopicPartition> partitions) {
    consumer
        .positions(partitions)
        .forEach((partition, position) -> watched.put(partition, new Progress(position.offset())));
  }

  public void close(Collection<TopicPartition> partitions) {
    partitions.forEach(watched::remove);
  }

  /** Notes that the task needs a partition's records again, from this offset. */
  public void rewound(TopicPartition partition, long offset) {
    watched.replace(partition, new Progress(offset));
  }

  /**
   * Checks the last poll for losses. Call it at the start of each {@code put}.
   *
   * @return the records to process. If the consumer has also skipped records that Kafka still has,
   *     as with {@code auto.offset.reset=latest}, it is rewound to those, and the later records of
   *     their partition are left out until they are read again
   */
  public Collection<SinkRecord> check(Collection<SinkRecord> records) {
    if (watched.isEmpty()) {
      return records;
    }
    Set<TopicPartition> rewound = new HashSet<>();
    Map<TopicPartition, Long> read = new HashMap<>();
    consumer
        .positions(watched.keySet())
        .forEach((partition, position) -> {
          Progress progress = Objects.requireNonNull(watched.get(partition));
          if (advance(partition, progress, position)) {
            context.offset(partition, progress.unread);
            rewound.add(partition);
          }
          if (progress.unread == position.offset() || rewound.contains(partition)) {
            read.put(partition, progress.unread);
          }
        });
    // Connect commits the offset after the last record. The next task would then report a loss
    // again, or take the expired marker of a transaction for a record.
    consumer.markRead(read);
    return rewound.isEmpty()
        ? records
        : records.stream().filter(record -> !rewound.contains(partitionOf(record))).toList();
  }

  /** Follows the consumer, and returns whether it has skipped records that Kafka still has. */
  private boolean advance(TopicPartition partition, Progress progress, Position position) {
    long logStart = position.logStart();
    if (logStart > progress.requested) {
      if (logStart > progress.unread) {
        report(partition, progress.unread, logStart);
      }
      progress.moveTo(Math.max(logStart, progress.unread));
      if (position.offset() > progress.unread && consumer.resetsPastBeginning()) {
        return true;
      }
    }
    if (position.fetched()) {
      progress.moveTo(position.offset());
    } else {
      // A reset moves the position too, but only the next fetch shows why.
      progress.requested = Math.min(progress.requested, position.offset());
    }
    return false;
  }

  private static TopicPartition partitionOf(SinkRecord record) {
    return new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
  }

  private void report(TopicPartition partition, long from, long logStart) {
    deleted.accept(logStart - from);
    LOG.warn(
        "{}: Kafka deleted {} records of partition {} (offsets {} to {}) before the task read them, so"
            + " they are lost; raise the topic's retention. The count includes any compacted records"
            + " and transaction markers",
        task,
        logStart - from,
        partition,
        from,
        logStart - 1);
  }
}
