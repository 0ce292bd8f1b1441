package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.offsets.StoredOffset.Evidence;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects equal messages on a queue whose broker assigns no unique ids. A queue that has had two
 * equal messages (a repeat) is likely to have more, so its messages stop counting as unique.
 * Messages with and without ids are judged separately. Guarded by the lock of its {@link
 * QueueOffset}.
 */
final class Repeats {
  /**
   * The number of messages without a repeat after which ids count as unique again. Without this
   * limit, a single producer retry would weaken the queue's exactly-once guarantee for ever.
   */
  static final int IDS_UNTIL_UNIQUE = 100_000;

  /**
   * How many messages a task should see before it assumes that they all differ. A prefetch window
   * begins with one message, so a task could otherwise store an offset before it has seen the
   * second message of a backlog of identical messages.
   */
  private static final int SAMPLE = 8;

  /**
   * How many consecutive receives with unused credit prove a queue empty. One is not enough,
   * because that receive may have brought the latest message or granted the credit.
   */
  private static final int FREE_RECEIVES = 2;

  private final boolean mayDuplicate;

  /** Each identity's latest message that has a record and is not forgotten. */
  private final Map<String, RecordedMessage> recent = new HashMap<>();

  private boolean contentRepeats;
  private int idsUntilUnique;

  /** How many messages this task has seen since starting, up to {@link #SAMPLE}. */
  private int sampled;

  /** Whether messages have arrived since the last {@link #sampleTaken}. */
  private boolean sampling;

  /** How many consecutive receives have left the queue with credit since its latest message. */
  private int freeReceives;

  /** Whether the queue may have had more messages when sampling last ended. */
  private boolean backlog;

  Repeats(boolean mayDuplicate) {
    this.mayDuplicate = mayDuplicate;
  }

  /** Restores what an earlier task run knew about identical messages on the queue. */
  void load(Evidence evidence) {
    contentRepeats = evidence.contentRepeats();
    idsUntilUnique = evidence.idsUntilUnique();
  }

  /** Notes the redelivery of a message that is already in Kafka. */
  void redelivered(RecordedMessage message) {
    recent.put(message.identity, message);
  }

  /** Notes a new message, and returns whether a recent message is equal to it. */
  boolean add(RecordedMessage message) {
    RecordedMessage equal = recent.put(message.identity, message);
    // A message that equals one from an earlier connection may be a redelivery, not a repeat.
    boolean repeat = equal != null && equal != message && equal.session == message.session;
    if (message.hasId) {
      idsUntilUnique = repeat ? IDS_UNTIL_UNIQUE : Math.max(0, idsUntilUnique - 1);
    } else {
      contentRepeats |= repeat;
    }
    sampled = Math.min(SAMPLE, sampled + 1);
    sampling = true;
    freeReceives = 0;
    return equal != null;
  }

  /**
   * Whether to wait for more messages, which may turn out to be identical, before an offset lists
   * the queue's first messages.
   */
  boolean needsSample() {
    return sampling && sampled < SAMPLE && !contentRepeats && !mayDuplicate;
  }

  /** Called after each receive, with whether the queue has credit left. */
  void mayDeliver(boolean may) {
    freeReceives = may ? Math.min(FREE_RECEIVES, freeReceives + 1) : 0;
  }

  /**
   * Called after waiting for more messages to compare; {@code drained} says whether the wait ended
   * because no message came. The queue then counts as empty, unless it lacked credit.
   */
  void sampleTaken(boolean drained) {
    sampling = false;
    backlog = !drained || freeReceives < FREE_RECEIVES;
  }

  /** Forgets the message, so that an equal message no longer counts as a repeat. */
  void forget(RecordedMessage message) {
    recent.remove(message.identity, message);
  }

  /** Whether the settings allow a redelivery of the message to be skipped at all. */
  boolean maySkip(RecordedMessage message) {
    return message.hasId || !mayDuplicate;
  }

  /**
   * Whether the message counts as unique, so that an equal redelivery may be assumed to be this
   * message.
   */
  boolean isUnique(RecordedMessage message) {
    return !mayDuplicate
        && (message.hasId
            ? idsUntilUnique == 0
            : !contentRepeats && !(backlog && sampled < SAMPLE));
  }

  /** Returns the facts about equal messages that an offset stores for the next task. */
  Evidence evidence(int withoutId, boolean followed) {
    return new Evidence(withoutId, followed, idsUntilUnique, contentRepeats);
  }
}
