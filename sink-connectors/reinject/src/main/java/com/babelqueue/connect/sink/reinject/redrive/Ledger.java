package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.BrokerException;
import java.util.List;

/**
 * Tracks which records of one dead-letter topic have been redriven, across all its redrives. Not
 * thread-safe.
 */
public interface Ledger {
  /** An empty ledger that locks nothing, for a redrive without permission for the ledger topic. */
  Ledger NONE =
      new Ledger() {
        @Override
        public boolean contains(int partition, long offset) {
          return false;
        }

        @Override
        public boolean tryLock(int partition) {
          return true;
        }

        @Override
        public void recordAndUnlock(int partition, List<Long> offsets) {}
      };

  /** Whether a record has been redriven, as of the last {@link #tryLock}. */
  boolean contains(int partition, long offset);

  /**
   * Locks a partition against other redrives, and reads what they have recorded.
   *
   * @return false while another redrive holds the lock
   */
  boolean tryLock(int partition) throws BrokerException, InterruptedException;

  /**
   * Stores the redriven offsets synchronously, and releases the lock. May be retried after a
   * failure.
   */
  void recordAndUnlock(int partition, List<Long> offsets)
      throws BrokerException, InterruptedException;
}
