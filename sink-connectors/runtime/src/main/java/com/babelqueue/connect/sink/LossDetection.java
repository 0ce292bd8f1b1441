package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Sender} that detects when its broker has lost confirmed messages, as in a
 * failover. The engine then rereads the records from Kafka, so the sender must skip what the broker
 * still has. Called on the task thread.
 */
public interface LossDetection {
  /** How often an idle task calls {@link #findLost}. */
  Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * Reports newly assigned partitions, which the task owns until {@link Sender#revoked}. Also
   * called while the sender is closed.
   */
  void assigned(Collection<TopicPartition> partitions);

  /**
   * Checks for lost messages. Called only while the sender is open and has no unread responses:
   * after each {@link Sender#open} before anything is sent, and then on each put unless the
   * connector is paused.
   *
   * @return the offset to rewind to for each partition that lost messages. Each loss is reported
   *     once. The offset may be above the committed offset only if this task has sent that record
   * @throws BrokerException on an outage or a misconfiguration
   * @throws InterruptedException if the task is being stopped
   */
  Map<TopicPartition, Long> findLost() throws BrokerException, InterruptedException;

  /**
   * Returns the state that a partition's next owner needs to detect a loss. It is stored with the
   * committed offset.
   *
   * @return null until the previous owner's checkpoint is read; nothing is committed meanwhile, so
   *     that this checkpoint is not overwritten
   */
  @Nullable String checkpoint(TopicPartition partition);
}
