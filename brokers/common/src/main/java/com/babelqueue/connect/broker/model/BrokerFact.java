package com.babelqueue.connect.broker.model;

/**
 * An optional entry in a broker's {@link BrokerFacts}: a setting's key, a value or a command that
 * only some brokers have.
 */
public enum BrokerFact {
  /** The source's key for a regular expression that selects queues. */
  PATTERN_KEY,
  /** The source's key that makes it read streams. */
  STREAM_KEY,
  /** The value that {@link #STREAM_KEY} needs; if absent, any value selects streams. */
  STREAM_VALUE,
  /** The key that makes a source delete the stream entries that it has read. */
  DELETE_KEY,
  SUBSCRIPTION_KEY,
  DEFAULT_SUBSCRIPTION,
  SELECTOR_KEY,
  /**
   * The key of the setting that shows whether a source reads FIFO groups, sessions or message keys
   * in order.
   */
  READS_GROUPS_KEY,
  /**
   * The regular expression that a value of {@link #READS_GROUPS_KEY} matches if the source reads
   * groups in order.
   */
  READS_GROUPS_VALUE,
  /** The source's key for the queue to which it moves the messages that it rejects. */
  DEAD_LETTER_KEY,
  /**
   * The source's key with which a user confirms that the broker keeps rejected messages, where the
   * source may be unable to look that up.
   */
  KEEPS_REJECTED_KEY,
  BINDINGS_KEY,
  EXCHANGE_KEY,
  ROUTING_KEY,
  /** The key that selects a RabbitMQ virtual host or a Redis database. */
  NAMESPACE_KEY,
  /** The key that names the end of a Redis list to which new messages are pushed. */
  PUSH_KEY,
  /** The sink's key that lets the elements of a Redis list carry headers and properties. */
  FRAME_KEY,
  /**
   * The {@code delivery.guarantee} with which the sink deduplicates records by their Kafka offset.
   */
  OFFSET_GUARANTEE,
  /** The command that removes a source's subscription, group or bound queue. */
  REMOVE_COMMAND,
  UNBIND_COMMAND
}
