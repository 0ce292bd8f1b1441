package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;

/** Keeps the links of one entity open while the engine receives. Owned by the engine's thread. */
interface EntitySource {
  /**
   * Opens the links that are needed, and releases those that have ended.
   *
   * @throws BrokerException when a link failed permanently
   */
  void advance() throws BrokerException;

  /** Whether {@link #advance} should be called again soon, even if no link opens or closes. */
  default boolean isDueSoon() {
    return false;
  }

  /** Revokes unused credit until the next {@link #advance}, unless revoking would lose a lock. */
  void suspend();

  /** Closes a link that {@link #suspend} or an overflow has left open for messages in transit. */
  default void closeWhenQuiet() {}

  /** Revokes credit just before the connection closes, without waiting for messages in transit. */
  default void drain() {
    suspend();
  }

  /**
   * Winds down an entity that is no longer read. Called instead of {@link #advance}, until it
   * returns true.
   *
   * @return whether {@link #close} may follow without leaving a message or session locked
   */
  boolean retire();

  /**
   * Closes every link, which frees sessions. Also called on the thread that closes the connection.
   */
  void close();
}
