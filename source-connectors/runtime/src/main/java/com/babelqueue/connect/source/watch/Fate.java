package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.SourceConfig.DroppedRecords;

/**
 * The outcome for a message that has no record in Kafka. Tasks and previews both use {@link #of}.
 */
public enum Fate {
  ACKNOWLEDGED,
  /** The message is handled according to {@code poison.policy}. */
  POISON,
  HELD,
  REJECTED,
  REQUEUED,
  FAILED;

  /**
   * Why a message has no record in Kafka. {@code REFUSED} and {@code LETTER_REFUSED} mean that no
   * dead letter has replaced the record.
   */
  public enum Cause {
    TOO_LARGE,
    UNWRITABLE,
    FILTERED,
    REFUSED,
    LETTER_REFUSED
  }

  /**
   * Returns the outcome for a cause.
   *
   * @param offsetsPass whether a later record's offset would mark this message as written, so that
   *     the message cannot be retried later
   */
  public static Fate of(Cause cause, DroppedRecords drops, boolean offsetsPass) {
    boolean settles = drops == DroppedRecords.SETTLE;
    Fate otherwise = drops == DroppedRecords.REJECT ? REJECTED : REQUEUED;
    return switch (cause) {
      case TOO_LARGE -> offsetsPass ? POISON : HELD;
      case UNWRITABLE -> offsetsPass ? FAILED : REQUEUED;
      case FILTERED -> settles ? ACKNOWLEDGED : otherwise;
      case REFUSED -> offsetsPass ? FAILED : settles ? POISON : otherwise;
      case LETTER_REFUSED -> offsetsPass ? FAILED : settles ? HELD : otherwise;
    };
  }
}
