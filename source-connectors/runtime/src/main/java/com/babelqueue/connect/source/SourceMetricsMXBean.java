package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.metrics.TaskStateMXBean;
import java.util.Map;

/**
 * What a source task shows over JMX, as {@code
 * babelqueue.connect:type=source-task,connector=NAME,task=NUMBER}. All but those that say "now"
 * count up from the start of the task.
 */
public interface SourceMetricsMXBean extends TaskStateMXBean {
  /** Messages received from the broker. */
  long getReceived();

  /** Records that Kafka acknowledged. */
  long getAcknowledged();

  /** Messages acknowledged to the broker. */
  long getSettled();

  /** Settlements the broker refused or that failed; those messages are redelivered. */
  long getSettlementFailures();

  /** Acknowledgements that came after their session had ended; those messages are redelivered. */
  long getStaleSettlements();

  /** Messages that the task requeued. */
  long getReleased();

  /**
   * Redeliveries that this task caused: messages that it released, and prefetched ones that its
   * flow control requeued. Most brokers count each against the message's delivery limit.
   */
  long getCausedRedeliveries();

  /**
   * The highest delivery count of any message since the task started; 1 for a first delivery. At
   * most 2 where the broker only marks redeliveries.
   */
  long getHighestDeliveryCount();

  /** Messages rejected, which the broker dead-letters or drops. */
  long getRejected();

  /** Records that a transform filtered or whose failure was tolerated. Each retry counts. */
  long getDropped();

  /** Messages held unacknowledged because they are too large for one record. */
  long getHeld();

  /** Messages written to a dead-letter topic. */
  long getDeadLettered();

  /** Messages that the schema version gate refused. */
  long getGateRefusals();

  /** Locks extended. */
  long getLocksRenewed();

  /** Locks that could not be extended; those messages are redelivered. */
  long getLocksLost();

  /** How often the connection was lost. */
  long getConnectionsLost();

  /** Messages settled without a record since theirs was in Kafka already, by its topic. */
  Map<String, Long> getDeduplicated();

  /**
   * Calls to the idempotency store that failed. They are made again; until then what was received
   * waits.
   */
  long getIdempotencyStoreFailures();

  /** Ids that {@code idempotency.store=memory} dropped before their time because it was full. */
  long getIdempotencyEvictions();

  /**
   * With {@code exactly.once.support=required}: messages that the broker delivered again although
   * their record was in Kafka, and that were settled without another one.
   */
  long getRedeliveriesSkipped();

  /**
   * Those of them that were recognized by their content alone, on a queue that had never had two
   * equal messages. A new, equal message would have looked the same.
   */
  long getRedeliveriesAssumed();

  /**
   * With {@code exactly.once.support=required}: messages in Kafka that had to be forgotten before
   * it was certain that they are settled. Any of them could still make a duplicate.
   */
  long getForgottenMessages();

  /** The messages that wait in this task's queues, now; -1 if the depth of any is unknown. */
  long getWaitingMessages();

  /**
   * The same by queue, as of the last {@code queue.depth.interval.ms}; without the queues whose
   * depth is unknown.
   */
  Map<String, Long> getQueueDepth();

  /** How old the latest message was when it was received; -1 if its broker gave no time. */
  double getLatestMessageAgeSeconds();

  /**
   * Messages that their queue deleted before anybody received them, such as entries trimmed from a
   * Redis stream. They are lost.
   */
  long getDeletedUnread();

  /**
   * With {@code exactly.once.support=required}: messages in Kafka of which nobody knows whether
   * they are settled, since a task or a connection ended at that moment; now.
   */
  long getMessagesInDoubt();

  /**
   * The topic whose records Kafka has not acknowledged for 90 s, perhaps because it is missing;
   * empty while all is well, now.
   */
  String getSilentTopic();

  /** Messages received and not settled, now. */
  long getInFlightMessages();

  /** Bytes of messages received and not settled, now. */
  long getInFlightBytes();

  /** Queues that cannot be read and are skipped while the others flow, now. */
  long getUnreadableQueues();
}
