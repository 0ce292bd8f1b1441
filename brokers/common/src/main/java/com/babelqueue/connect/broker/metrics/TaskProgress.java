package com.babelqueue.connect.broker.metrics;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
   * The most dead letters that do not yet point to wrong settings. An update that gets past a
   * poison message causes one, and a quiet queue may hold nothing but a stray or two.
   */
  public static final int MAX_STRAYS = 2;

  /** The start of the text before the count. It is part of the line's format since 1.7.0. */
  static final String UNDELIVERED = "has delivered no message, and has dead-lettered or skipped ";

  /** Follows that count since 1.8.0, if the task can count the messages that were filtered. */
  static final String DROPPED = "; transforms have dropped ";

  /**
   * The stages of a task. A connector's stage is the first in this list that any of its tasks has.
   */
  public enum Stage {
    DELIVERED,
    /** The broker has refused a message, and accepted none. */
    REFUSED,
    /**
     * A transform has dead-lettered a message, and none was delivered. The command line of 1.7.0
     * ignores this stage, as its plugins took such a message for a delivery.
     */
    ROUTED,
    /** Messages were dead-lettered or skipped after an error, and none was delivered. */
    DEAD_LETTERED,
    /** The transforms have dropped messages, and there are no more dead letters than that. */
    FILTERED,
    /** The task is still connecting, or its first messages are in flight. */
    PENDING,
    NO_MESSAGE
  }

  /** Returns how many messages were dead-lettered or skipped; 0 once one was delivered. */
  public long undelivered() {
    return countAfter(UNDELIVERED);
  }

  /** Returns how many messages the transforms have dropped; 0 if the task does not say. */
  public long dropped() {
    return countAfter(DROPPED);
  }

  /** Whether the task has an outcome, but does not say how many messages were filtered. */
  public boolean mayHideDrops() {
    return stage.compareTo(Stage.FILTERED) <= 0 && !text.contains(DROPPED);
  }

  private long countAfter(String words) {
    Matcher count = Pattern.compile(words + "(\\d{1,18})").matcher(text);
    return count.find() ? Long.parseLong(count.group(1)) : 0;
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
