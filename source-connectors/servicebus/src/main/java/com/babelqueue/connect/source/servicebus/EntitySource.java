package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;

/** Keeps the links of one entity open while there is demand. Owned by the engine's thread. */
interface EntitySource {
  /**
   * Opens what should be open and lets go of what has ended.
   *
   * @throws BrokerException when a link failed for good
   */
  void advance() throws BrokerException;

  /** Whether {@link #advance} should follow soon even if no link begins or ends. */
  default boolean isDueSoon() {
    return false;
  }

  /** Takes back unused credit, as far as that voids no lock, until the next {@link #advance}. */
  void suspend();

  /** Closes a link that {@link #suspend} or an overflow has left open for messages in transit. */
  default void closeWhenQuiet() {}

  /** The same as {@link #suspend} before the connection ends, when nothing can be waited for. */
  default void drain() {
    suspend();
  }

  /** Closes every link, which frees sessions. */
  void close();
}
