package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import java.util.Map;

/**
 * Asks a broker how many messages wait in a source's queues, without taking any. The check may keep
 * its client between runs, and is closed after a failure. Not thread-safe.
 */
@FunctionalInterface
public interface DepthCheck extends AutoCloseable {
  /** Returns the depth of each queue for which the broker gave one. */
  Map<String, Long> run() throws BrokerException;

  /** Whether a depth includes deferred messages, which the broker delivers to no consumer. */
  default boolean includesDeferred() {
    return false;
  }

  @Override
  default void close() {}
}
