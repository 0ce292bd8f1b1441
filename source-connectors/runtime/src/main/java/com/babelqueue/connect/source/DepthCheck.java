package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Asks a broker how many messages wait in a source's queues, without taking any. The check may keep
 * its client between runs, and is closed after a failure. Not thread-safe.
 */
@FunctionalInterface
public interface DepthCheck extends AutoCloseable {
  /** How long a consumer must stay to be reported, which outlasts a task's restart. */
  Duration CONSUMER_PERIOD = Duration.ofSeconds(30);

  /** One run, which returns the depths and adds the counts for {@link #consumers} to its map. */
  @FunctionalInterface
  interface Run {
    Map<String, Long> depths(Map<String, Integer> consumers) throws BrokerException;
  }

  /** Returns a check that keeps no client between runs. */
  static DepthCheck of(Run each) {
    Map<String, Integer> consumers = new HashMap<>();
    return new DepthCheck() {
      @Override
      public Map<String, Long> run() throws BrokerException {
        consumers.clear();
        return each.depths(consumers);
      }

      @Override
      public Map<String, Integer> consumers() {
        return consumers;
      }
    };
  }

  /** Returns the depth of each queue for which the broker gave one. */
  Map<String, Long> run() throws BrokerException;

  /**
   * Returns how many consumers the last run found competing for each queue's messages, including
   * the connector's tasks. Omits the queues for which the broker does not tell.
   */
  default Map<String, Integer> consumers() {
    return Map.of();
  }

  /** Whether a depth includes deferred messages, which the broker delivers to no consumer. */
  default boolean includesDeferred() {
    return false;
  }

  @Override
  default void close() {}
}
