package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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

    /** Returns the facts of several topics, sorted by name. */
    default Map<String, TopicFacts> ofAll(Collection<String> topics)
        throws BrokerException, InterruptedException {
      Map<String, TopicFacts> facts = new TreeMap<>();
      for (String topic : topics) {
        facts.put(topic, of(topic));
      }
      return facts;
    }

    /** Returns a lookup in earlier results, to which any other topic is unknown. */
    static Lookup in(Map<String, TopicFacts> facts) {
      return topic -> facts.getOrDefault(topic, UNKNOWN);
    }

    static Lookup batched(BatchLookup batch) {
      return new Lookup() {
        @Override
        public TopicFacts of(String topic) throws BrokerException, InterruptedException {
          return in(ofAll(List.of(topic))).of(topic);
        }

        @Override
        public Map<String, TopicFacts> ofAll(Collection<String> topics)
            throws BrokerException, InterruptedException {
          return batch.ofAll(topics);
        }
      };
    }
  }

  /** Looks up many topics in the round trips of one. */
  @FunctionalInterface
  public interface BatchLookup {
    Map<String, TopicFacts> ofAll(Collection<String> topics)
        throws BrokerException, InterruptedException;
  }

  /** Returns the facts of a topic that is not known to exist. */
  public static TopicFacts unseen(TopicState state) {
    return new TopicFacts(state, false, Integer.MAX_VALUE);
  }

  public boolean hasKnownLimit() {
    return maxBytes != Integer.MAX_VALUE;
  }
}
