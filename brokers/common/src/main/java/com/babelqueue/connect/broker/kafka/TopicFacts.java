package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;

/**
 * What Kafka has said of a topic.
 *
 * @param exists false also where that is unknown
 * @param maxBytes its {@code max.message.bytes}; the largest int where that is unknown
 */
public record TopicFacts(TopicState state, boolean exists, int maxBytes) {
  public static final TopicFacts UNKNOWN = unseen(TopicState.UNKNOWN);

  /** Exists, with settings that are unknown. */
  public static final TopicFacts EXISTING =
      new TopicFacts(TopicState.OPEN, true, Integer.MAX_VALUE);

  /** Says what Kafka would do with a connector's records. */
  @FunctionalInterface
  public interface Lookup {
    TopicFacts of(String topic) throws BrokerException, InterruptedException;
  }

  /** Of a topic that is not known to exist. */
  public static TopicFacts unseen(TopicState state) {
    return new TopicFacts(state, false, Integer.MAX_VALUE);
  }

  public boolean hasKnownLimit() {
    return maxBytes != Integer.MAX_VALUE;
  }
}
