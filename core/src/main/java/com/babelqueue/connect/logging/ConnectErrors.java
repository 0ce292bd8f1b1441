package com.babelqueue.connect.logging;

import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions that are thrown to Connect. Connect writes each exception and all its
 * causes to the log, to the task's status and to the headers of dead letters, so messages and
 * causes are escaped as {@link PrintableText}. Stateless.
 */
public final class ConnectErrors {
  /**
   * The length limit of an error message: enough for several truncated names or errors, plus the
   * remedy at the end.
   */
  private static final int LONGEST = 4 * PrintableText.LONGEST;

  private ConnectErrors() {}

  /** Returns an exception that fails the task. */
  public static ConnectException fatal(String message) {
    return fatal(message, null);
  }

  /**
   * Returns an exception that fails the task.
   *
   * @param cause null if there is none
   */
  public static ConnectException fatal(String message, @Nullable Throwable cause) {
    return new ConnectException(printable(message), EscapedThrowable.of(cause));
  }

  /**
   * Wraps an unexpected exception in one that fails the task.
   *
   * @param failure returned unchanged if it is already a {@link ConnectException}
   */
  public static ConnectException unexpected(RuntimeException failure) {
    return failure instanceof ConnectException expected
        ? expected
        : fatal("The task failed unexpectedly", failure);
  }

  /**
   * Returns an exception for a bad record. If a transform throws it, {@code errors.tolerance}
   * applies.
   */
  public static DataException data(String message) {
    return data(message, null);
  }

  /**
   * Returns an exception for a bad record. If a transform throws it, {@code errors.tolerance}
   * applies.
   *
   * @param cause null if there is none
   */
  public static DataException data(String message, @Nullable Throwable cause) {
    return new DataException(printable(message), EscapedThrowable.of(cause));
  }

  private static String printable(String message) {
    return PrintableText.of(message, LONGEST);
  }
}
