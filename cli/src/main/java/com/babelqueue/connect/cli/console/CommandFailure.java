package com.babelqueue.connect.cli.console;

import com.babelqueue.connect.broker.EnvironmentFault;
import java.util.Optional;

/** Ends a command with exit code 1. Its message says what happened and what to do, in one line. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CommandFailure(String message) {
    super(message);
  }

  public CommandFailure(String message, Throwable cause) {
    super(message, cause);
  }

  /** Returns the error line for a failure that the JVM or its machine caused; empty for others. */
  public static Optional<String> ofEnvironment(Throwable failure) {
    return EnvironmentFault.in(failure)
        .map(fault -> "On this machine " + fault + ". Set the JVM's options in JAVA_OPTS.");
  }
}
