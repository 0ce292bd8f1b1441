package com.babelqueue.connect.broker.rules;

/**
 * An optional column of {@link BrokerFacts}: a setting's key, a value or a command that only some
 * brokers have.
 */
public enum BrokerFact {
  /** The source's key for a regular expression that selects queues. */
  PATTERN_KEY,
  /** The source's key that makes it read streams. */
  STREAM_KEY,
  /** The value that {@link #STREAM_KEY} needs; without this fact, any value counts. */
  STREAM_VALUE,
  /** The source's key that deletes the stream entries that it has read. */
  DELETE_KEY,
  SUBSCRIPTION_KEY,
  DEFAULT_SUBSCRIPTION,
  SELECTOR_KEY,
  /** The source's key that shows whether it reads FIFO groups, sessions or keys in their order. */
  READS_GROUPS_KEY,
  /**
   * The regular expression that a value of {@link #READS_GROUPS_KEY} matches if the source reads
   * groups in order.
   */
  READS_GROUPS_VALUE,
  /** The source's key for the queue to which it moves the messages that it rejects. */
  DEAD_LETTER_KEY,
  BINDINGS_KEY,
  EXCHANGE_KEY,
  ROUTING_KEY,
  /** The key for a virtual host or database. */
  NAMESPACE_KEY,
  /** The sink's key that lets the elements of a Redis list carry headers and properties. */
  FRAME_KEY,
  /** The {@code delivery.guarantee} with which the sink skips records by their offset. */
  OFFSET_GUARANTEE,
  /** The command that removes a source's subscription, group or bound queue. */
  REMOVE_COMMAND,
  /** The command that removes a binding. */
  UNBIND_COMMAND
}
