package com.babelqueue.connect.source.offsets;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new message (the copy) from being lost when it equals a message that the last stored
 * offset lists (the original). If the original were acknowledged and the task then ended, the next
 * task would mistake the copy for the original's redelivery and skip the copy. So the original is
 * not acknowledged until the copy is in Kafka. If the task ends before that, the broker redelivers
 * both, and only one is skipped. Guarded by the lock of its {@link QueueOffset}.
 */
final class LateCopy {
  private Set<String> named = Set.of();
  private @Nullable RecordedMessage copy;

  /**
   * The original's postponed acknowledgement, if only the redelivery flag would identify its
   * redelivery; otherwise null.
   */
  private @Nullable Runnable needsFlag;

  /**
   * Notes the identities that a stored offset lists. Pass an empty list if another message follows
   * them on the queue, since that message would be redelivered before any copy.
   */
  void offsetStored(List<String> identities) {
    named = new HashSet<>(identities);
  }

  boolean isNamed(String identity) {
    return named.contains(identity);
  }

  /**
   * Notes a message that equals an earlier message. Only the first copy is tracked, since later
   * copies are behind it on the queue.
   */
  void recorded(RecordedMessage message) {
    if (!isAwaited() && isNamed(message.identity)) {
      copy = message;
      needsFlag = null;
    }
  }

  /**
   * Returns whether a message's acknowledgement has to wait. If so, {@code acknowledge} runs once
   * the copy's record is written or dropped.
   */
  boolean delays(RecordedMessage message, Runnable acknowledge) {
    if (copy == null || !isAwaited() || !copy.identity.equals(message.identity)) {
      return false;
    }
    copy.await(acknowledge);
    needsFlag = MessageIdentity.isOfSender(message.identity) ? null : acknowledge;
    return true;
  }

  /**
   * Called when the broker will flag neither the original nor the copy as redelivered. Returns the
   * postponed acknowledgement for the caller to run.
   */
  Runnable ignore() {
    if (needsFlag == null || !isAwaited()) {
      return () -> {};
    }
    copy = null;
    return needsFlag;
  }

  private boolean isAwaited() {
    return copy != null && !copy.isDecided() && copy.isOpen();
  }
}
