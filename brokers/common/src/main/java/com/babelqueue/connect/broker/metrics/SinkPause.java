package com.babelqueue.connect.broker.metrics;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/**
 * Tells a sink task whether its connector is paused, and makes Connect call it on resume.
 *
 * <p>After a resume Connect calls a task only with records, or at the next commit (CONNECT-32). To
 * force a call, a paused task with unfinished records rewinds one of their partitions by one
 * record, which Connect delivers on resume. The task discards that record, so nothing is sent
 * twice. It keeps the rest of that poll, even at its in-flight limit, since reading those records
 * again would repeat the dead letters of Connect's converters and transforms. Owned by the task's
 * thread.
 */
public final class SinkPause {
  private final SinkTaskContext context;
  private final BooleanSupplier status;

  /** The consumer's positions when the pause began. */
  private final Map<TopicPartition, Long> positions = new HashMap<>();

  /** The rewound partition, until a record of it has arrived. */
  private @Nullable TopicPartition rewound;

  /** Whether this pause has rewound that partition; the consumer logs each seek. */
  private boolean sought;

  /**
   * Creates a tracker.
   *
   * @param status whether the connector is paused, as from {@link #status}
   */
  public SinkPause(SinkTaskContext context, BooleanSupplier status) {
    this.context = context;
    this.status = status;
  }

  /** Reads from Connect's metrics whether a task is paused. Always false without JMX. */
  public static BooleanSupplier status(String connector, int task) {
    return TaskPause.of(connector, task, () -> false);
  }

  /**
   * Whether the connector is paused. The state changes only between Connect's calls to the task.
   */
  public boolean isPaused() {
    return status.getAsBoolean();
  }

  /**
   * Discards the record that {@link #awaitResume} rewound. Call it at the start of {@code put} if
   * the connector is not paused.
   *
   * <p>The rewind is never undone here. Without a record of its partition, Connect may not have
   * read it yet, or a converter or transform may have dropped it and the records after it.
   *
   * @param restored receives the partition that was rewound, which the task may want to pause again
   * @return the records without the rewound one
   */
  public Collection<SinkRecord> resume(
      Collection<SinkRecord> records, Consumer<TopicPartition> restored) {
    sought = false;
    TopicPartition partition = rewound;
    positions.keySet().removeIf(other -> !other.equals(partition));
    if (partition == null) {
      return records;
    }
    Predicate<SinkRecord> ofPartition =
        record ->
            partition.equals(
                new TopicPartition(record.originalTopic(), record.originalKafkaPartition()));
    if (records.stream().noneMatch(ofPartition)) {
      // Until Connect has read the record again, it cannot commit past it.
      context.resume(partition);
      return records;
    }
    long repeated = positionOf(partition) - 1;
    forget(List.of(partition));
    restored.accept(partition);
    return records.stream()
        .filter(record -> record.originalKafkaOffset() != repeated || !ofPartition.test(record))
        .toList();
  }

  /**
   * Rewinds one partition by one record, so that Connect calls the task on resume. Call this method
   * at the end of {@code put} if the connector is paused.
   *
   * @param holds whether a partition has unfinished records. Only such a partition stays rewound,
   *     since a rewind keeps the partition's last record from being committed
   * @param restored as for {@link #resume}
   */
  public void awaitResume(Predicate<TopicPartition> holds, Consumer<TopicPartition> restored) {
    if (rewound != null && !holds.test(rewound)) {
      context.offset(rewound, positionOf(rewound));
      restored.accept(rewound);
      rewound = null;
    }
    if (rewound == null) {
      rewound = positions.keySet().stream().filter(holds).findFirst().orElse(null);
      sought = false;
    }
    if (rewound != null) {
      if (!sought) {
        context.offset(rewound, positionOf(rewound) - 1);
      }
      sought = true;
      context.resume(rewound);
    }
  }

  private long positionOf(TopicPartition partition) {
    return Objects.requireNonNull(positions.get(partition));
  }

  /** Notes the consumer's positions at a commit. */
  public void notePositions(Map<TopicPartition, OffsetAndMetadata> current) {
    if (isPaused()) {
      current.forEach((partition, now) -> positions.merge(partition, now.offset(), Math::max));
    }
  }

  /** Forgets partitions that are revoked, or that the task rewinds for another reason. */
  public void forget(Collection<TopicPartition> partitions) {
    positions.keySet().removeAll(partitions);
    if (!positions.containsKey(rewound)) {
      rewound = null;
    }
  }
}
