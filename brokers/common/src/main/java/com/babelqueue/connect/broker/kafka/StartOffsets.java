package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Makes a task without a committed offset read retries and dead letters from their beginning,
 * whatever the worker's {@code auto.offset.reset} is (CONNECT-34). A connector's own override still
 * applies. Owned by the task's thread.
 */
public final class StartOffsets {
  /** The setting with which a connector chooses where it starts. */
  public static final String OVERRIDE = "consumer.override.auto.offset.reset";

  private static final EscapingLogger LOG = EscapingLogger.of(StartOffsets.class);

  private final String task;
  private final SinkTaskContext context;
  private final TaskConsumer consumer;

  /** Whether the consumer starts elsewhere than at the beginning, without the connector's wish. */
  private final boolean workerSkips;

  /**
   * Reads the consumer's setting. Call it in the task's {@code start}.
   *
   * @param task names the task, at the start of a sentence
   */
  public StartOffsets(String task, SinkTaskContext context, Map<String, String> settings) {
    this.task = task;
    this.context = context;
    this.consumer = new TaskConsumer(context);
    this.workerSkips = settings.get(OVERRIDE) == null && consumer.resetsPastBeginning();
  }

  /** Applies to all topics of the task. Call it in the task's {@code start}. */
  public void readAllFromBeginning() {
    if (workerSkips && !consumer.resetToBeginning()) {
      warn();
    }
  }

  /** Applies to the return topics among a sink's new partitions. Call it in {@code open}. */
  public void readReturnTopicsFromBeginning(Collection<TopicPartition> opened) {
    Set<TopicPartition> returns =
        opened.stream()
            .filter(partition -> ReturnAddress.isReturnTopic(partition.topic()))
            .collect(Collectors.toSet());
    if (workerSkips && !returns.isEmpty()) {
      consumer.beginningsOfUncommitted(returns).ifPresentOrElse(context::offset, this::warn);
    }
  }

  private void warn() {
    LOG.warn(
        "{} cannot override the worker's consumer.auto.offset.reset, and may skip waiting retries"
            + " and dead letters; set {}=earliest",
        task,
        OVERRIDE);
  }
}
