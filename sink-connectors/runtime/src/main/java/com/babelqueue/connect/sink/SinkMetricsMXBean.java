package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.metrics.TaskStateMXBean;
import java.util.Map;

/**
 * A sink task's JMX metrics, under {@code
 * babelqueue.connect:type=sink-task,connector=NAME,task=NUMBER}. The counters start at zero with
 * the task. In the inherited metrics, a record is "settled" once the broker confirms its message.
 */
public interface SinkMetricsMXBean extends TaskStateMXBean {
  /** Records received from Kafka. */
  long getReceived();

  /** Messages that the broker confirmed. */
  long getSent();

  /** Sends that failed temporarily, such as by throttling, and are retried. */
  long getRetried();

  /** Deliveries that the broker refused; they are retried, or go to a retry topic. */
  long getRefused();

  /**
   * Records that could not be sent and were dead-lettered, except those that ran out of attempts.
   */
  long getFaults();

  /** Tombstones and empty values that were skipped. */
  long getSkippedNullValues();

  /** Retries and redrives that were skipped because they belong to another sink. */
  long getSkippedForOtherSinks();

  /** Records that were skipped because a source with the same {@code bridge.name} wrote them. */
  long getEchoesSkipped();

  /** Confirmed messages that had no subscriber, with {@code rabbitmq.unroutable=drop}. */
  long getUnrouted();

  /**
   * Records that Kafka deleted before the task read them, as when retention passes a paused sink.
   * They are lost. For a compacted or transactional topic, the count can be too high.
   */
  long getDeletedUnread();

  /** Records refused for an unsupported schema version header. */
  long getGateRefusals();

  /** Records that should be BabelQueue envelopes but are invalid. */
  long getPoison();

  /** Records refused for an unsupported schema version header, by the topic they were read from. */
  Map<String, Long> getGateRefused();

  /** Records written to a retry topic and acknowledged, by the topic they were read from. */
  Map<String, Long> getRetriedToTier();

  /**
   * Dead letters that the connector itself wrote to a topic, or sent to a queue for a transform, by
   * the topic they were read from.
   */
  Map<String, Long> getDeadLettered();

  /** Records that were not sent because they were duplicates, by the topic they were read from. */
  Map<String, Long> getDeduplicated();

  /** How often the idempotency store could not be read or written. */
  long getIdempotencyStoreFailures();

  /** Ids that {@code idempotency.store=memory} evicted early because the store was full. */
  long getIdempotencyEvictions();

  /** How often the connection was lost. */
  long getConnectionsLost();

  /** Messages currently sent but unconfirmed. */
  long getInFlightMessages();

  /** Bytes of the messages currently sent but unconfirmed. */
  long getInFlightBytes();

  /**
   * Records read from Kafka and not yet delivered or dead-lettered. A sink's lag is this plus the
   * lag of its consumer.
   */
  long getBufferedRecords();
}
