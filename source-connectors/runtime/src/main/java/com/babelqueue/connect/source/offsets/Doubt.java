package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.StoredOffset.Evidence;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes redeliveries of messages without a unique broker id. An instance holds the messages
 * <em>in doubt</em> that one task run or connection wrote to Kafka and may have left on their
 * queue. Guarded by the lock of their {@link QueueOffset}.
 *
 * <p>Equal content alone is no evidence, since another message may be equal. A delivery is
 * certainly a redelivery if the equal message is <b>owed</b>: its acknowledgement was never sent,
 * so the broker has to deliver it again. Otherwise a redelivery can only be <b>assumed</b>, and
 * only if the message counts as unique ({@link Repeats}) and arrives in the expected order. A
 * broker redelivers in order, so once a redelivery is not in Kafka, neither is any later
 * redelivery.
 */
final class Doubt {
  /**
   * The time within which a broker notices a dead connection. Afterwards the broker delivers that
   * connection's unsettled messages before any new messages.
   */
  static final Duration REQUEUED_WITHIN = Duration.ofMinutes(3);

  /** The number of the task run whose offset lists these messages. */
  final long start;

  /** When this task learned of these messages, in epoch ms. */
  private final long since;

  /**
   * Whether these messages come from an earlier connection of this task, which therefore knows
   * which acknowledgements were confirmed.
   */
  private final boolean ofThisTask;

  /** The messages by identity, in the order of their deliveries. */
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  /** Whether the broker may redeliver these messages without the redelivery flag. */
  private boolean mayComeAsNew;

  /**
   * Whether the messages come from an offset of version 1, which does not say whether the queue has
   * had equal messages.
   */
  private boolean unconfirmed;

  private boolean hasVersion1;
  private boolean newIdsCame;

  // "passed" is true once a redelivery that matched none of these messages has become a record.
  // "passedById" is true once such a redelivery had an id.
  private boolean passed;
  private boolean passedById;

  /**
   * Whether the broker has finished its in-order redeliveries, so that the remaining messages can
   * only be redelivered out of order.
   */
  private boolean ended;

  private Doubt(long start, long since, boolean ofThisTask) {
    this.start = start;
    this.since = since;
    this.ofThisTask = ofThisTask;
  }

  /**
   * Creates an empty instance for the messages that an earlier task run's offset lists.
   *
   * @param followed whether the offset's {@link Evidence#followed} is still true
   */
  static Doubt ofOffset(StoredOffset offset, long now, boolean followed) {
    Doubt doubt = new Doubt(offset.start(), now, false);
    // If "followed" is true, an unwritten message on the queue separates the listed messages from
    // any new ones. So an equal delivery that comes before the unwritten message is a redelivery
    // even without the redelivery flag, provided that the delivery has an id and ids count as
    // unique.
    doubt.mayComeAsNew = followed;
    doubt.unconfirmed = offset.evidence().equals(Evidence.NONE);
    return doubt;
  }

  /**
   * Creates an empty instance for the messages that a closed connection of this task run left on
   * the queue.
   *
   * @param rolledBack whether the broker is known to have lost acknowledgements
   */
  static Doubt ofConnection(long start, long now, boolean rolledBack) {
    Doubt doubt = new Doubt(start, now, true);
    doubt.mayComeAsNew = rolledBack;
    return doubt;
  }

  /**
   * Adds a message; call it in the order of delivery. Only one of several equal messages is kept,
   * except that all owed messages are kept.
   *
   * @param owed whether the message was never acknowledged, so that the broker must redeliver it
   */
  void add(RecordedMessage message, boolean owed) {
    Entry equal = entries.get(message.identity);
    if (equal == null || (owed && !equal.owed)) {
      entries.put(message.identity, new Entry(message, owed));
    } else if (owed) {
      equal.append(new Entry(message, true));
    }
    hasVersion1 |= MessageIdentity.isOfContentInVersion1(message.identity);
  }

  /** Whether one of the messages in doubt equals the delivery. */
  boolean has(Delivery delivery, String identity) {
    return find(delivery, identity) != null;
  }

  /**
   * Removes the message in doubt that equals the delivery, and returns that message if the delivery
   * counts as its redelivery.
   *
   * @return null if no message is equal, or if there is too little evidence of a redelivery
   */
  @Nullable Match take(Delivery delivery, String identity, Repeats repeats) {
    Entry entry = find(delivery, identity);
    if (entry == null) {
      return null;
    }
    RecordedMessage message = entry.message;
    entries.compute(message.identity, (same, taken) -> entry.later);
    boolean certain = entry.owed && delivery.isRedelivered();
    boolean assumed =
        repeats.isUnique(message)
            && (delivery.isRedelivered() ? isInOrder(delivery, message) : isExpected(message));
    if (!certain && !assumed) {
      // The delivery may be a new, equal message, so it is written. Also forget the messages that
      // are not owed and whose hasId equals this message's. Otherwise the next task could find them
      // in an offset and skip a new message.
      keep(other -> other.owed || other.message.hasId != message.hasId);
      return null;
    }
    unconfirmed = false;
    mayComeAsNew |= message.settled;
    return new Match(message, certain);
  }

  /**
   * Whether the order of redeliveries allows this match. The order is ignored for a message with a
   * sender-chosen identity: Artemis may delay each redelivery differently. Ignoring the order is
   * safe because Artemis sets no redelivery flag on a message that a stopping task has requeued.
   */
  private boolean isInOrder(Delivery delivery, RecordedMessage message) {
    return !(message.hasId ? passedById : passed) || delivery.isIdentityFromSender();
  }

  /**
   * Whether a delivery without the redelivery flag may still be this message, since a crash of
   * Redis or Artemis loses that flag. The message needs an id, plus either a sender's timestamp or
   * a reason to expect a redelivery.
   */
  private boolean isExpected(RecordedMessage message) {
    return message.hasId
        && !newIdsCame
        && (mayComeAsNew
            || (ofThisTask && !message.settled)
            || MessageIdentity.isOfSender(message.identity));
  }

  /**
   * Called when a delivery that matched no message in doubt becomes a record. Offsets may omit
   * messages without ids, so an unmatched delivery without an id does not rule out later matches
   * for messages with ids.
   */
  void passedBy(Delivery other, boolean hasId) {
    newIdsCame |= hasId;
    if (other.isRedelivered()) {
      passed = true;
      passedById |= hasId;
    } else if (passed) {
      end();
    }
  }

  private void end() {
    if (!ended) {
      ended = true;
      newIdsCame = true;
      keep(entry -> entry.owed || MessageIdentity.isOfSender(entry.message.identity));
    }
  }

  /**
   * Whether a matching redelivery needs confirmation: the next delivery must match the next stored
   * message too. Confirmation is needed for the first redelivery of a queue that may be full of
   * equal messages. It is also needed after new messages have come, because a quorum queue puts a
   * twice-requeued message behind new messages.
   */
  boolean needsNextDelivery(Delivery delivery) {
    return (passed ? delivery.deliveryCount() > 2 : unconfirmed) && after(delivery) != null;
  }

  /**
   * Checks that two consecutive redeliveries arrive in the stored order, and remembers the result.
   */
  void compare(Delivery first, Delivery second) {
    if (!needsNextDelivery(first)) {
      return;
    }
    boolean consecutive =
        second.isRedelivered() && after(first) == find(second, MessageIdentity.of(second));
    passed = !consecutive;
    passedById &= passed;
  }

  private @Nullable Entry after(Delivery delivery) {
    Entry own = find(delivery, MessageIdentity.of(delivery));
    return own == null
        ? null
        : entries.values().stream()
            .dropWhile(entry -> entry != own)
            .skip(1)
            .findFirst()
            .orElse(null);
  }

  private @Nullable Entry find(Delivery delivery, String identity) {
    Entry entry = entries.get(identity);
    return entry == null && hasVersion1 && delivery.identity() == null
        ? entries.get(MessageIdentity.ofVersion1(delivery))
        : entry;
  }

  /**
   * Marks all messages as no longer owed, since an equal redelivery could now be another message
   * that a later connection left unsettled.
   */
  void mixWithLater() {
    for (Entry entry : entries.values()) {
      entry.owed = false;
      entry.later = null;
    }
  }

  /**
   * Called while new messages arrive. Forgets the messages that the broker would have redelivered
   * by now. The time is in epoch ms.
   */
  void forgetOld(long now) {
    if (now - since >= NumberedMessages.REMEMBERED.toMillis()) {
      entries.clear();
    } else if (now - since >= REQUEUED_WITHIN.toMillis()) {
      mixWithLater();
      ended = false;
      end();
    }
  }

  private void keep(Predicate<Entry> wanted) {
    entries.values().removeIf(wanted.negate());
  }

  /**
   * Returns the messages whose acknowledgement the broker has not confirmed. Of several equal
   * messages, only the first is returned.
   */
  List<RecordedMessage> unsettled() {
    return entries.values().stream()
        .map(entry -> entry.message)
        .filter(message -> !message.settled)
        .toList();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /**
   * A message that is delivered again.
   *
   * @param certain false if the redelivery is only assumed
   */
  record Match(RecordedMessage message, boolean certain) {}

  private static final class Entry {
    final RecordedMessage message;
    boolean owed;

    /**
     * The next entry with an equal message. The broker must redeliver every message in such a
     * chain.
     */
    @Nullable Entry later;

    /** The last entry of the chain. Only the first entry keeps this up to date. */
    private Entry last = this;

    Entry(RecordedMessage message, boolean owed) {
      this.message = message;
      this.owed = owed;
    }

    void append(Entry equal) {
      last.later = equal;
      last = equal;
    }
  }
}
