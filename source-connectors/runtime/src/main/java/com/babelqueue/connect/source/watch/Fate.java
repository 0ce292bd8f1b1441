package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.SourceConfig.DroppedRecords;

/** What becomes of a message without a record in Kafka. A task and a preview both ask here. */
public enum Fate {
  ACKNOWLEDGED,
  /** As {@code poison.policy} says. */
  POISON,
  HELD,
  REJECTED,
  REQUEUED,
  FAILED;

  /** Why Kafka has no record. After either refusal, no dead letter has taken the record's place. */
  public enum Cause {
    TOO_LARGE,
    UNWRITABLE,
    FILTERED,
    REFUSED,
    LETTER_REFUSED
  }

  /** If {@code offsetsPass}, a later record's offset would count a waiting message as written. */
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
