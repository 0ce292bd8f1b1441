package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.metrics.TaskStateMXBean;
import java.util.Map;

/**
 * The JMX metrics of a source task, named {@code
 * babelqueue.connect:type=source-task,connector=NAME,task=NUMBER}. Counters start at zero with the
 * task.
 */
public interface SourceMetricsMXBean extends TaskStateMXBean {
  /** Messages received from the broker. */
  long getReceived();

  /** Messages whose records Kafka acknowledged. */
  long getAcknowledged();

  /** Messages acknowledged to the broker. */
  long getSettled();

  /** Settlements that failed or that the broker refused; those messages may be redelivered. */
  long getSettlementFailures();

  /**
   * Settlements not sent because their broker connection had ended; those messages are redelivered.
   */
  long getStaleSettlements();

  /** Messages that the task requeued. */
  long getReleased();

  /**
   * Redeliveries that this task caused: messages that the task released, and prefetched messages
   * that its flow control requeued. Most brokers count each against the message's delivery limit.
   */
  long getCausedRedeliveries();

  /**
   * The highest delivery count of any message since the task started; 1 for a first delivery. At
   * most 2 where the broker only marks redeliveries.
   */
  long getHighestDeliveryCount();

  /** Messages rejected, which the broker dead-letters or drops. */
  long getRejected();

  /** Rejected messages other than those that a filter dropped. */
  long getRejectedErrors();

  /** Records that a transform filtered or whose failure was tolerated. Each retry counts. */
  long getDropped();

  /** Messages held unacknowledged because they are too large for one record. */
  long getHeld();

  /** Messages that the source or a transform sent to a dead-letter topic. */
  long getDeadLettered();

  /** Messages refused because of an unsupported envelope schema version. */
  long getGateRefusals();

  /** Successful renewals of message locks. */
  long getLocksRenewed();

  /** Failed renewals of message locks; those messages may be redelivered. */
  long getLocksLost();

  /** How often the connection was lost. */
  long getConnectionsLost();

  /**
   * Duplicates acknowledged without a record because the idempotency store knew their id, by topic.
   */
  Map<String, Long> getDeduplicated();

  /**
   * Failed calls to the idempotency store. The calls are retried, and received messages wait
   * meanwhile.
   */
  long getIdempotencyStoreFailures();

  /** Ids that {@code idempotency.store=memory} evicted early because it was full. */
  long getIdempotencyEvictions();

  /**
   * Messages that were acknowledged without a record, because a sink with the same {@code
   * bridge.name} wrote them.
   */
  long getEchoesSkipped();

  /**
   * Redeliveries that exactly-once acknowledged without a second record, because their record was
   * in Kafka.
   */
  long getRedeliveriesSkipped();

  /**
   * Deliveries that exactly-once skipped only because their content equals a message in Kafka, on a
   * queue whose messages seemed unique. Each could have been a new, identical message.
   */
  long getRedeliveriesAssumed();

  /**
   * Messages in Kafka that exactly-once stopped tracking although the broker may redeliver them.
   * Each could still cause a duplicate.
   */
  long getForgottenMessages();

  /** Messages now waiting in this task's queues; -1 if the depth of any is unknown. */
  long getWaitingMessages();

  /**
   * Waiting messages by queue, polled every {@code queue.depth.interval.ms}; queues of unknown
   * depth are omitted.
   */
  Map<String, Long> getQueueDepth();

  /**
   * Deliveries received, by queue. The next six tables count their outcomes, and the rest are in
   * flight. Queues beyond a task's first 100 share the row {@code (others)}.
   */
  Map<String, Long> getQueueReceived();

  /** Deliveries whose record Kafka acknowledged, by queue. Dead letters are not included. */
  Map<String, Long> getQueueWritten();

  /** Deliveries whose dead letter Kafka acknowledged, by queue. */
  Map<String, Long> getQueueDeadLettered();

  /**
   * Deliveries that left their queue without a record, such as filtered or rejected ones, by queue.
   */
  Map<String, Long> getQueueDropped();

  /**
   * Deliveries that were skipped because their message was written or filtered before, by queue.
   */
  Map<String, Long> getQueueRepeated();

  /**
   * Deliveries that were skipped because a sink with the same {@code bridge.name} wrote them, by
   * queue.
   */
  Map<String, Long> getQueueEchoes();

  /** Deliveries without a record that were left with the broker, to come again, by queue. */
  Map<String, Long> getQueueReturned();

  /**
   * Consumers that are not the connector's, by queue; only queues that are known to have any.
   * Queues beyond the first 100 share the row {@code (others)}.
   */
  Map<String, Long> getOtherConsumers();

  /** The age of the latest message when it was received; -1 if the broker gave no timestamp. */
  double getLatestMessageAgeSeconds();

  /**
   * Messages that their queue deleted before anybody received them, such as entries trimmed from a
   * Redis stream. They are lost. For a RabbitMQ stream, the count can be too high.
   */
  long getDeletedUnread();

  /**
   * Messages now in Kafka whose acknowledgement to the broker is unconfirmed, because a task or
   * connection ended while acknowledging. Exactly-once only.
   */
  long getMessagesInDoubt();

  /**
   * The topic whose records Kafka has not acknowledged for 90 s, perhaps because the topic is
   * missing; empty if there is none now.
   */
  String getSilentTopic();

  /** Messages received and not settled, now. */
  long getInFlightMessages();

  /** Bytes of messages received and not settled, now. */
  long getInFlightBytes();

  /** The number of queues now skipped as unreadable while other queues are read. */
  long getUnreadableQueues();
}
