package com.babelqueue.connect.broker.metrics;

/**
 * Reports whether a task has delivered a message since it started, and if not, why. The {@code
 * apply} command waits for this report, since a running task may still deliver nothing.
 *
 * @param undelivered how many messages were dead-lettered or skipped; 0 unless that is the outcome
 * @param dropped how many messages the transforms have dropped; negative if the task cannot count
 *     them
 * @param text why nothing was delivered, or empty; it is printed after the words "its task"
 */
public record TaskProgress(Stage stage, long undelivered, long dropped, String text) {
  /**
   * The most dead letters that do not yet point to wrong settings. An update that gets past a
   * poison message causes one, and a quiet queue may hold nothing but a stray or two.
   */
  public static final int MAX_STRAYS = 2;

  public TaskProgress(Stage stage, String text) {
    this(stage, 0, 0, text);
  }

  /**
   * The stages of a task. A connector's stage is the first in this list that any of its tasks has.
   */
  public enum Stage {
    DELIVERED,
    /** The broker has refused a message, and accepted none. */
    REFUSED,
    /** A transform has dead-lettered a message, and none was delivered. */
    ROUTED,
    /** Messages were dead-lettered or skipped after an error, and none was delivered. */
    DEAD_LETTERED,
    /** The transforms have dropped messages, and there are no more dead letters than that. */
    FILTERED,
    /** The task is still connecting, or its first messages are in flight. */
    PENDING,
    NO_MESSAGE
  }
}
