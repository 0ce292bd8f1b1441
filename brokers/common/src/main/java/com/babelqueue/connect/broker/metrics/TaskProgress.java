package com.babelqueue.connect.broker.metrics;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports whether a task has delivered a message since it started, and if not, why. The {@code
 * apply} command waits for this report, since a running task may still deliver nothing. The encoded
 * line does not parse as a {@link TaskReport}, so command lines before 1.7.0 ignore it.
 *
 * @param text why nothing was delivered, or empty; it is printed after the words "its task"
 */
public record TaskProgress(Stage stage, String text) {

  /**
   * The stages of a task. A connector's stage is the first in this list that any of its tasks has.
   */
  public enum Stage {
    DELIVERED,
    /** The broker has refused a message, and accepted none. */
    REFUSED,
    /** Messages were dead-lettered or skipped after an error, and none was delivered. */
    DEAD_LETTERED,
    /** The transforms have dropped messages, and passed none. */
    FILTERED,
    /** The task is still connecting, or its first messages are in flight. */
    PENDING,
    NO_MESSAGE
  }

  String line() {
    return "progress " + stage + " " + text;
  }

  /** Parses a progress line of a task's response; empty for any other kind of line. */
  public static Optional<TaskProgress> parse(String line) {
    return Stream.of(Stage.values())
        .filter(stage -> line.startsWith("progress " + stage + " "))
        .findFirst()
        .map(stage -> new TaskProgress(stage, line.split(" ", 3)[2]));
  }
}
