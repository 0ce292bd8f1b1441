package com.babelqueue.connect.broker.kafka;

/** Whether a topic would accept a record, as known before the record is written. */
public enum TopicState {
  /** The topic accepts records, or the first record would create it. */
  OPEN,

  /** The topic is compacted, so it accepts only records with a key. */
  COMPACTED,

  /** The topic does not exist, and would not be created. */
  MISSING,

  /**
   * Kafka refuses the name, perhaps since another topic's name differs only in periods and
   * underscores.
   */
  ILLEGAL,

  /** The user of {@code kafka.client.*} lacks permission to write to or create the topic. */
  FORBIDDEN,

  /** The lookup failed, or this user may not read the topic's settings. */
  UNKNOWN
}
