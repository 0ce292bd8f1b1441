package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports the first failure of a connection, from any of the client's threads. Thread-safe. */
final class Losses extends ConnectionLoss {
  private final ArtemisFailures failures;
  private final Consumer<BrokerException> lost;

  /** The first failure, or null. Guarded by this. */
  private @Nullable BrokerException first;

  /** Whether the connection is being closed on purpose. Guarded by this. */
  private boolean ignoring;

  /**
   * @param lost takes the first failure, on any thread
   */
  Losses(ArtemisFailures failures, Consumer<BrokerException> lost) {
    this.failures = failures;
    this.lost = lost;
  }

  @Override
  protected void lost(@Nullable Throwable cause) {
    report(failures.inUse("the connection was lost", cause));
  }

  /** Records and reports a failure if it is the first. Callable from any thread. */
  void report(BrokerException failure) {
    synchronized (this) {
      if (ignoring || first != null) {
        return;
      }
      first = failure;
    }
    lost.accept(failure);
  }

  /**
   * Suppresses further reports. Called by the closing thread.
   *
   * @return whether the connection had already failed
   */
  synchronized boolean ignore() {
    ignoring = true;
    return first != null;
  }

  /** Throws the first failure, if there is one. Called by the task thread. */
  synchronized void check() throws BrokerException {
    if (first != null) {
      throw first;
    }
  }
}
