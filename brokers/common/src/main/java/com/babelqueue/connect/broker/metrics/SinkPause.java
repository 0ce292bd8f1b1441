package com.babelqueue.connect.broker.metrics;

import java.util.Collection;
import java.util.HashMap;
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
 * record, which Connect delivers on resume. The task discards that delivery and restores the
 * position. Thus nothing is sent twice, and a task at its in-flight limit takes no more records.
 * Owned by the task's thread.
 */
public final class SinkPause {
  private final SinkTaskContext context;
  private final BooleanSupplier status;

  /** The consumer's positions when the pause began. */
  private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();

  private @Nullable TopicPartition rewound;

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
    ErrorCounter metric = new ErrorCounter("connector-task-metrics", connector, task, "status");
    return () -> "paused".equals(metric.value());
  }

  /**
   * Whether the connector is paused. The state changes only between Connect's calls to the task.
   */
  public boolean isPaused() {
    return status.getAsBoolean();
  }

  /**
   * Undoes the rewind of {@link #awaitResume}. Call it at the start of {@code put} if the connector
   * is not paused.
   *
   * @param restored receives the partition that was rewound, which the task may want to pause again
   * @return the records without those of the rewound partition
   */
  public Collection<SinkRecord> resume(
      Collection<SinkRecord> records, Consumer<TopicPartition> restored) {
    TopicPartition partition = rewound;
    positions.keySet().removeIf(other -> !other.equals(partition));
    if (partition == null) {
      return records;
    }
    restore(restored);
    return records.stream()
        .filter(
            record ->
                !partition.equals(
                    new TopicPartition(record.originalTopic(), record.originalKafkaPartition())))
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
      restore(restored);
    }
    for (TopicPartition partition : positions.keySet()) {
      if (rewound == null && holds.test(partition)) {
        rewound = partition;
        context.offset(partition, positions.get(partition).offset() - 1);
      }
    }
    if (rewound != null) {
      context.resume(rewound);
    }
  }

  private void restore(Consumer<TopicPartition> restored) {
    context.offset(rewound, Objects.requireNonNull(positions.get(rewound)).offset());
    restored.accept(rewound);
    rewound = null;
  }

  /**
   * Returns the consumer's positions for a commit, capped so that records discarded by {@link
   * #resume} are not committed.
   */
  public Map<TopicPartition, OffsetAndMetadata> limit(
      Map<TopicPartition, OffsetAndMetadata> current) {
    if (isPaused()) {
      current.forEach(positions::putIfAbsent);
    }
    Map<TopicPartition, OffsetAndMetadata> limited = new HashMap<>(current);
    limited.replaceAll(
        (partition, now) -> {
          OffsetAndMetadata before = positions.getOrDefault(partition, now);
          return before.offset() < now.offset() ? before : now;
        });
    return limited;
  }

  public void forget(Collection<TopicPartition> partitions) {
    positions.keySet().removeAll(partitions);
    if (!positions.containsKey(rewound)) {
      rewound = null;
    }
  }
}
