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
 * The messages without a number that one task or connection left in Kafka and perhaps on their
 * queue, and the evidence that a delivery is one of them. Guarded by the lock of their {@link
 * QueueOffset}.
 *
 * <p>Equal content alone is no evidence, since another message may be equal. A delivery is one of
 * these if it is <b>owed</b>: its acknowledgement was never sent, so it has to come again.
 * Otherwise it can only be <b>assumed</b> to be, where the queue has never repeated a message and
 * the order agrees: a broker redelivers in order, so from its first redelivery that is not in Kafka
 * on, all are new.
 */
final class Doubt {
  /**
   * What was unsettled comes before anything new once the broker misses the connection, which it
   * does in less.
   */
  static final Duration REQUEUED_WITHIN = Duration.ofMinutes(3);

  /** Which start of a task names these messages in its offset. */
  final long start;

  /** Epoch ms. */
  private final long since;

  /** Whether a connection left it, so that it is known which acknowledgements were confirmed. */
  private final boolean ofThisTask;

  /** By identity, in the order of their deliveries. */
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  /** Whether the broker may have forgotten that it has delivered them. */
  private boolean mayComeAsNew;

  /** Whether an offset of version 1 named them, which does not say whether the queue repeats. */
  private boolean unconfirmed;

  private boolean hasVersion1;
  private boolean newIdsCame;

  // Whether a redelivery was written: any, one with an id.
  private boolean passed;
  private boolean passedById;

  /** Whether only those are left whose redelivery keeps no order. */
  private boolean ended;

  private Doubt(long start, long since, boolean ofThisTask) {
    this.start = start;
    this.since = since;
    this.ofThisTask = ofThisTask;
  }

  /**
   * What an earlier start left.
   *
   * @param followed whether its {@link Evidence#followed} still holds
   */
  static Doubt ofOffset(StoredOffset offset, long now, boolean followed) {
    Doubt doubt = new Doubt(offset.start(), now, false);
    // The later message would come before any new one.
    doubt.mayComeAsNew = followed;
    doubt.unconfirmed = offset.evidence().equals(Evidence.NONE);
    return doubt;
  }

  /**
   * What a connection of this start left.
   *
   * @param rolledBack whether the broker is known to have lost acknowledgements
   */
  static Doubt ofConnection(long start, long now, boolean rolledBack) {
    Doubt doubt = new Doubt(start, now, true);
    doubt.mayComeAsNew = rolledBack;
    return doubt;
  }

  /**
   * Adds a message, in the order of their deliveries. Of equal ones only those that are owed count.
   *
   * @param owed whether it has to come again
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

  /** Whether one of these equals the delivery. */
  boolean has(Delivery delivery, String identity) {
    return find(delivery, identity) != null;
  }

  /**
   * Takes out the message that a delivery may be.
   *
   * @return null without evidence that it is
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
      // It may be a repeat. The next task must not find these in an offset and skip it after all.
      keep(other -> other.owed || other.message.hasId != message.hasId);
      return null;
    }
    unconfirmed = false;
    mayComeAsNew |= message.settled;
    return new Match(message, certain);
  }

  /** Artemis may delay each redelivery differently, but flags none that a stop has requeued. */
  private boolean isInOrder(Delivery delivery, RecordedMessage message) {
    return !(message.hasId ? passedById : passed) || delivery.isIdentityFromSender();
  }

  /**
   * Redis and Artemis forget in a crash what they have delivered. Without their flag it takes an
   * id, and a reason to expect the message or the sender's timestamp as well.
   */
  private boolean isExpected(RecordedMessage message) {
    return message.hasId
        && !newIdsCame
        && (mayComeAsNew
            || (ofThisTask && !message.settled)
            || MessageIdentity.isOfSender(message.identity));
  }

  /**
   * A delivery that is none of these becomes a record. Messages without ids may be left out of an
   * offset, so one of them says nothing about those with ids.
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
   * Whether a redelivery equals one of these, and is that message only if the one that was named
   * after it comes next. So it is with the first on a queue that may be full of equal messages. It
   * is also so behind new messages, where a quorum queue puts what it requeues a second time.
   */
  boolean needsNextDelivery(Delivery delivery) {
    return (passed ? delivery.deliveryCount() > 2 : unconfirmed) && after(delivery) != null;
  }

  /** Takes note of whether two consecutive deliveries are consecutive here too. */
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
        : entries.values().stream().dropWhile(one -> one != own).skip(1).findFirst().orElse(null);
  }

  private @Nullable Entry find(Delivery delivery, String identity) {
    Entry entry = entries.get(identity);
    return entry == null && hasVersion1 && delivery.identity() == null
        ? entries.get(MessageIdentity.ofVersion1(delivery))
        : entry;
  }

  /** Another connection has left messages on the queue, which may be equal to these. */
  void mixWithLater() {
    for (Entry entry : entries.values()) {
      entry.owed = false;
      entry.later = null;
    }
  }

  /** Forgets what would have come again by now, since new messages come. Time is epoch ms. */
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

  /** Those whose acknowledgement the broker has not confirmed; one of equal ones. */
  List<RecordedMessage> unsettled() {
    return entries.values().stream().map(one -> one.message).filter(one -> !one.settled).toList();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /**
   * A message that is delivered again.
   *
   * @param certain false if that is assumed
   */
  record Match(RecordedMessage message, boolean certain) {}

  private static final class Entry {
    final RecordedMessage message;
    boolean owed;

    /** The next equal one; all of them are owed. */
    @Nullable Entry later;

    /** The last of those; kept by the first. */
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
