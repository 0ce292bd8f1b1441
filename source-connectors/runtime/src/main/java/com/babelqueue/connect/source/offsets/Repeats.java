package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.offsets.StoredOffset.Evidence;
import java.util.HashMap;
import java.util.Map;

/**
 * Notices equal messages on a queue that numbers none. A queue that has repeated a message will
 * repeat another, so none of its messages counts as unique any more. Guarded by the lock of its
 * {@link QueueOffset}.
 */
final class Repeats {
  /**
   * Ids count as unique again after so many without a repeat: a producer that once sent a message
   * twice, having missed its confirmation, must not cost the queue its guarantee for ever.
   */
  static final int IDS_UNTIL_UNIQUE = 100_000;

  /**
   * A prefetch window begins with one message, so a task may store an offset before it has seen the
   * second of a backlog that is all repeats. So many messages are a fair sample.
   */
  private static final int SAMPLE = 8;

  /** The first may be the one that brought the latest message, or that gave the credit. */
  private static final int FREE_RECEIVES = 2;

  private final boolean mayDuplicate;

  /** By identity, the latest message that has a record and is not forgotten. */
  private final Map<String, RecordedMessage> recent = new HashMap<>();

  private boolean contentRepeats;
  private int idsUntilUnique;

  /** How many messages this start has seen, up to {@link #SAMPLE}. */
  private int sampled;

  /** Whether some of those have come since the last {@link #sampleTaken}. */
  private boolean sampling;

  /** How many receives in a row have left the queue free to deliver, since its latest message. */
  private int freeReceives;

  /** Whether more messages may have waited when the sample was last found too small. */
  private boolean backlog;

  Repeats(boolean mayDuplicate) {
    this.mayDuplicate = mayDuplicate;
  }

  /** Takes what an earlier start knew of the queue. */
  void load(Evidence evidence) {
    contentRepeats = evidence.contentRepeats();
    idsUntilUnique = evidence.idsUntilUnique();
  }

  /** Takes a message that is in Kafka and delivered again. */
  void redelivered(RecordedMessage message) {
    recent.put(message.identity, message);
  }

  /** Takes a new message, and returns whether a recent one is equal to it. */
  boolean add(RecordedMessage message) {
    RecordedMessage equal = recent.put(message.identity, message);
    // The equal of what a lost connection had may just be a duplicate.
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

  /** Whether it is worth waiting for more messages before an offset names the first few. */
  boolean needsSample() {
    return sampling && sampled < SAMPLE && !contentRepeats && !mayDuplicate;
  }

  /** Takes, after each receive, whether the queue could deliver another message if it had one. */
  void mayDeliver(boolean may) {
    freeReceives = may ? Math.min(FREE_RECEIVES, freeReceives + 1) : 0;
  }

  /**
   * Takes whether that wait ended because no more came. The sample is then all there is, unless no
   * more could come.
   */
  void sampleTaken(boolean drained) {
    sampling = false;
    backlog = !drained || freeReceives < FREE_RECEIVES;
  }

  /** An equal message will no longer be noticed. */
  void forget(RecordedMessage message) {
    recent.remove(message.identity, message);
  }

  /** Whether the message is ever skipped. */
  boolean maySkip(RecordedMessage message) {
    return message.hasId || !mayDuplicate;
  }

  /** Whether a redelivery that equals the message may be taken for it. */
  boolean isUnique(RecordedMessage message) {
    return !mayDuplicate
        && (message.hasId
            ? idsUntilUnique == 0
            : !contentRepeats && !(backlog && sampled < SAMPLE));
  }

  /** What an offset says beside the messages that it names. */
  Evidence evidence(int withoutId, boolean followed) {
    return new Evidence(withoutId, followed, idsUntilUnique, contentRepeats);
  }
}
