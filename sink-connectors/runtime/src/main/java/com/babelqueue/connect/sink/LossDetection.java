package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Sender} that can tell when its broker has lost messages that it had
 * confirmed, as in a failover. The engine then reads them from Kafka again, so the sender must skip
 * what the broker still has. Called on the task's thread.
 */
public interface LossDetection {
  /** How often an idle task calls {@link #findLost}. */
  Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * These partitions are the task's now, until {@link Sender#revoked}. Also called while closed.
   */
  void assigned(Collection<TopicPartition> partitions);

  /**
   * Called while open and without unread answers: after each {@link Sender#open} before anything is
   * sent, and then as often as Connect calls the task.
   *
   * @return for each partition that lost messages the offset to read again from, reported once;
   *     never beyond the committed offset unless this task has sent that record
   * @throws BrokerException on an outage or a misconfiguration
   * @throws InterruptedException when the task is being torn down
   */
  Map<TopicPartition, Long> findLost() throws BrokerException, InterruptedException;

  /**
   * What the next owner of a partition needs to detect a loss; stored with the committed offset.
   *
   * @return null while the previous owner's is unread: nothing is committed then, which would
   *     overwrite it
   */
  @Nullable String checkpoint(TopicPartition partition);
}
