package com.babelqueue.connect.broker.idempotency;

import com.babelqueue.connect.broker.BrokerException;
import java.util.Collection;
import java.util.Set;

/**
 * Stores the {@link IdempotencyKeys} of delivered messages for a limited time.
 *
 * <p>{@link Deduplicator} ensures that an id is stored only after success. Used only by the thread
 * that owns the deduplicator; tasks share ids only through a server such as Redis.
 */
public interface IdempotencyStore extends AutoCloseable {
  /**
   * Returns the given ids that are stored.
   *
   * @throws BrokerException when the store cannot be read; the caller must not assume that the ids
   *     are new (IDM-4)
   */
  Set<String> seen(Collection<String> ids) throws BrokerException;

  /**
   * Stores ids. Their time to live starts now.
   *
   * @throws BrokerException when the store may not have saved all ids
   */
  void remember(Collection<String> ids) throws BrokerException;

  /**
   * Removes an id, so that its message is delivered again (IDM-2).
   *
   * @throws BrokerException when the store cannot be reached
   */
  void forget(String id) throws BrokerException;

  /**
   * Logs a warning if the server may evict ids before they expire. Called by validation.
   *
   * @throws BrokerException when the store cannot be reached
   */
  default void warnOfEviction() throws BrokerException {}

  /** How many ids the store is known to have evicted for lack of capacity. */
  default long evicted() {
    return 0;
  }

  /** Closes the connections. An external store keeps its ids. */
  @Override
  void close();
}
