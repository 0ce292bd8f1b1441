package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.ConnectErrors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the failure that ends a task until it can be thrown to Connect. Owned by the task thread.
 */
final class TaskFailure {
  private final String task;

  /** The first failure, with later ones suppressed; null if there is none. */
  private @Nullable RuntimeException cause;

  TaskFailure(String task) {
    this.task = task;
  }

  @SuppressWarnings("ReferenceEquality")
  void add(RuntimeException more) {
    if (cause == null) {
      cause = more;
    } else if (cause != more) {
      cause.addSuppressed(more);
    }
  }

  void addIfFatal(BrokerException failure) {
    if (!failure.isRetriable()) {
      add(ConnectErrors.fatal("Task " + task + " cannot go on: " + failure.getMessage(), failure));
    }
  }

  boolean isPresent() {
    return cause != null;
  }

  /**
   * Throws the failure, if there is one.
   *
   * @throws RuntimeException which fails the task
   */
  void raise() {
    if (cause != null) {
      throw cause;
    }
  }
}
