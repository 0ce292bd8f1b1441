package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;

/**
 * A topic's writability, existence and record size limit, as Kafka reported them.
 *
 * @param exists whether the topic is known to exist
 * @param maxBytes its {@code max.message.bytes}; the largest int if that is unknown
 */
public record TopicFacts(TopicState state, boolean exists, int maxBytes) {
  public static final TopicFacts UNKNOWN = unseen(TopicState.UNKNOWN);

  /** The facts of an existing topic whose settings are unknown. */
  public static final TopicFacts EXISTING =
      new TopicFacts(TopicState.OPEN, true, Integer.MAX_VALUE);

  /** Looks up whether and how a topic accepts a connector's records. */
  @FunctionalInterface
  public interface Lookup {
    TopicFacts of(String topic) throws BrokerException, InterruptedException;
  }

  /** Returns the facts of a topic that is not known to exist. */
  public static TopicFacts unseen(TopicState state) {
    return new TopicFacts(state, false, Integer.MAX_VALUE);
  }

  public boolean hasKnownLimit() {
    return maxBytes != Integer.MAX_VALUE;
  }
}
