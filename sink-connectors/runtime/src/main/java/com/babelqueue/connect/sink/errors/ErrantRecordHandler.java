package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.sink.OutcomeQueue;
import java.util.concurrent.Future;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Receives records that cannot be sent, so that later ones continue. Called on the task thread; it
 * must not wait.
 */
public interface ErrantRecordHandler {
  /**
   * Takes a record.
   *
   * @return a future that completes once a retry or dead-letter topic has the record; only then may
   *     its offset be committed. A failed future fails the task
   * @throws ConnectException if there is no such topic; the task fails and the record is
   *     redelivered
   */
  Future<?> take(ErrantRecord errant);

  /**
   * Whether another thread completes the future from {@link #take}. Otherwise the task thread
   * completes it, through {@link OutcomeQueue}, and must not block on it.
   */
  default boolean isCompletedByOthers() {
    return false;
  }
}
