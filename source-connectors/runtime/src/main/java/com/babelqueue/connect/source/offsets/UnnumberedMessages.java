package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.StoredOffset.Evidence;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one queue's messages that have no unique broker id. Several may be identical, even in
 * their sender-assigned ids. Messages that may be redelivered are handed to the next connection as
 * a {@link Doubt}, and to the next task in an offset. Guarded by the lock of their {@link
 * QueueOffset}.
 *
 * <p>A stopping task acknowledges all messages that Kafka has, but cannot store another offset. So
 * an offset must still be right after all its listed messages have left the queue. It therefore
 * omits any message that equals the queue's next unwritten message, and lists only messages that
 * count as unique ({@link Repeats}).
 */
final class UnnumberedMessages {
  private final long start;
  private final OffsetRules rules;
  private final Repeats repeats;
  private final LateCopy lateCopy = new LateCopy();

  /**
   * The messages that are received and not settled, with or without a record, in the order of their
   * delivery.
   */
  private final Set<RecordedMessage> received = new LinkedHashSet<>();

  /**
   * The messages that earlier task runs and connections wrote to Kafka and that may be redelivered,
   * earliest first.
   */
  private final List<Doubt> doubts = new ArrayList<>();

  /** The priority of the last message; -1 if it had none, null before the first message. */
  private @Nullable Integer priority;

  /**
   * Whether messages have had different priorities, so that later ones may overtake earlier ones.
   */
  private boolean prioritized;

  private int session;
  private boolean receivedInSession;

  /** Whether the last delivery was a redelivery, so that more redeliveries may follow. */
  private boolean amidRedeliveries;

  UnnumberedMessages(long start, OffsetRules rules) {
    this.start = start;
    this.rules = rules;
    this.repeats = new Repeats(rules.mayDuplicate());
  }

  /**
   * Adds the messages that an earlier task run left in doubt. Call it for the earliest run first.
   *
   * @param now in epoch ms
   */
  void load(StoredOffset offset, List<RecordedMessage> named, long now) {
    // The evidence "followed" no longer holds if another task run has written since, or if a
    // message can be acknowledged without an offset.
    boolean followed =
        offset.evidence().followed() && offset.start() + 1 == start && !rules.mayDrop();
    Doubt doubt = Doubt.ofOffset(offset, now, followed);
    named.stream().filter(repeats::maySkip).forEach(message -> doubt.add(message, false));
    if (!doubt.isEmpty()) {
      doubts.add(doubt);
    }
  }

  /** Notes a delivery, and returns whether its message already has a record. */
  boolean admit(TrackedDelivery tracked) {
    Delivery delivery = tracked.delivery();
    String identity = MessageIdentity.of(delivery);
    int own = Objects.requireNonNullElse(delivery.properties().priority(), -1);
    prioritized |= priority != null && priority != own;
    priority = own;
    receivedInSession = true;
    amidRedeliveries = delivery.isRedelivered();

    tracked.equalsNamedMessage = lateCopy.isNamed(identity);
    Doubt.Match match = null;
    for (int i = doubts.size() - 1; i >= 0 && match == null; i--) {
      tracked.equalsNamedMessage |= doubts.get(i).has(delivery, identity);
      match = doubts.get(i).take(delivery, identity, repeats);
    }
    RecordedMessage message =
        match == null ? new RecordedMessage(identity, start, tracked) : again(match, identity);
    message.latest = tracked;
    message.session = session;
    tracked.recorded = message;
    tracked.skippedOnAssumption = match != null && !match.certain();
    received.add(message);
    if (received.size() > 2 * rules.maxNamed()) {
      dropUnwritten();
    }
    return match != null;
  }

  private RecordedMessage again(Doubt.Match match, String identity) {
    RecordedMessage message = match.message();
    if (message.isDecided()) {
      // Use a new RecordedMessage, since the matched object may be among the settled messages and
      // must not change.
      message = new RecordedMessage(identity, start, null);
      message.hasId = match.message().hasId;
    }
    repeats.redelivered(message);
    return message;
  }

  /** Registers a delivery that matched no message in doubt and becomes a record. */
  void record(RecordedMessage message, Delivery delivery, boolean hasId) {
    message.hasId = hasId;
    if (repeats.add(message)) {
      lateCopy.recorded(message);
    }
    for (Doubt doubt : doubts) {
      doubt.passedBy(delivery, hasId);
    }
  }

  Stream<Doubt> doubts() {
    return doubts.stream();
  }

  Repeats repeats() {
    return repeats;
  }

  LateCopy lateCopy() {
    return lateCopy;
  }

  void settled(RecordedMessage message) {
    received.remove(message);
  }

  /**
   * Removes rejected and requeued messages, since this class is not notified of them. The task's
   * thread may see a delivery as open for a moment longer than it is, which only delays its
   * removal.
   */
  private void dropUnwritten() {
    received.removeIf(
        candidate -> candidate.position == 0 && !candidate.isDecided() && !candidate.isOpen());
  }

  /**
   * Called when a connection has ended, so that the broker will redeliver its unsettled messages.
   *
   * @param unsaved settled messages whose acknowledgements the broker may have lost
   * @param rolledBack whether the broker is known to have lost acknowledgements
   * @return how many messages had to be forgotten, since an offset cannot list them all
   */
  int sessionOver(long now, List<RecordedMessage> unsaved, boolean rolledBack) {
    List<RecordedMessage> closed = received.stream().filter(message -> !message.isOpen()).toList();

    Doubt doubt = Doubt.ofConnection(start, now, rolledBack);
    Set<String> unwritten = following(closed, RecordedMessage::isWithConnect).first();
    for (List<RecordedMessage> part : List.of(unsaved, closed)) {
      for (RecordedMessage message : part) {
        boolean owed = !message.acknowledged;
        if (message.isWithConnect()
            && repeats.maySkip(message)
            && (owed || !unwritten.contains(message.identity))) {
          doubt.add(message, owed);
        }
        message.latest = null;
      }
    }
    closed.forEach(received::remove);
    closed.forEach(repeats::forget);
    if (receivedInSession) {
      doubts.forEach(Doubt::mixWithLater);
    }
    receivedInSession = false;
    doubts.add(doubt);
    doubts.removeIf(Doubt::isEmpty);
    session += closed.isEmpty() && unsaved.isEmpty() ? 0 : 1;
    return forgetExcess();
  }

  private int forgetExcess() {
    int forgotten = 0;
    for (int excess = ofThisStart().size() - rules.maxNamed(); excess > forgotten; ) {
      Doubt oldest =
          doubts.stream().filter(doubt -> doubt.start == start).findFirst().orElseThrow();
      forgotten += oldest.unsettled().size();
      doubts.remove(oldest);
    }
    return forgotten;
  }

  /**
   * Finds the messages that the broker would deliver first if those that match {@code gone} were
   * acknowledged. The result is not reliable if a found message can leave the queue without another
   * offset being stored, or if other messages can overtake it.
   */
  private Following following(Iterable<RecordedMessage> messages, Predicate<RecordedMessage> gone) {
    Set<String> first = new HashSet<>();
    boolean any = false;
    for (RecordedMessage message : messages) {
      TrackedDelivery latest = message.latest;
      if (latest == null || gone.test(message)) {
        continue;
      }
      first.add(message.identity);
      any |= message.position > 0;
      if (message.position > 0 && message.hasId) {
        boolean stays = !rules.mayDrop() && latest.delivery().properties().ttlMillis() == null;
        return new Following(first, true, stays && !prioritized && !amidRedeliveries);
      }
    }
    return new Following(first, any, false);
  }

  /**
   * Returns the messages without a unique broker id that the offset for this position must list.
   *
   * @param settled settled messages whose acknowledgements may not be on the broker's disk
   */
  Named named(long position, List<RecordedMessage> settled) {
    dropUnwritten();
    Following following = following(received, message -> message.isWrittenBy(position));
    // List a message without an id only if this offset will soon be replaced. Otherwise the next
    // task could skip a new, equal message, however much later it comes.
    boolean soonReplaced = rules.corrects() || (following.any() && !rules.mayDrop());
    List<String> all = new ArrayList<>();
    List<String> withoutId = new ArrayList<>();
    for (Iterable<RecordedMessage> part : List.of(settled, ofThisStart(), received)) {
      for (RecordedMessage message : part) {
        if (message.isWrittenBy(position)
            && !message.unnamed
            && repeats.isUnique(message)
            && (message.hasId || soonReplaced)
            && !following.first().contains(message.identity)) {
          (message.hasId ? all : withoutId).add(message.identity);
        }
      }
    }
    all.addAll(withoutId);
    lateCopy.offsetStored(following.any() ? List.of() : all);
    return new Named(all, repeats.evidence(withoutId.size(), following.reliably()));
  }

  /** Returns the messages that may be redelivered because this task lost a connection. */
  private List<RecordedMessage> ofThisStart() {
    return doubts.stream()
        .filter(doubt -> doubt.start == start)
        .flatMap(doubt -> doubt.unsettled().stream())
        .toList();
  }

  /** Whether this task has received a message without a unique broker id. */
  boolean isUsed() {
    return priority != null;
  }

  boolean hasUnsettled() {
    return !received.isEmpty();
  }

  /**
   * Whether any message may be in Kafka although the broker has not confirmed its acknowledgement.
   */
  boolean mayComeAgain() {
    return received.stream().anyMatch(RecordedMessage::isWithConnect) || !ofThisStart().isEmpty();
  }

  /** Forgets old messages in doubt. Called when new messages arrive; the time is in epoch ms. */
  void forgetOld(long now) {
    doubts.forEach(doubt -> doubt.forgetOld(now));
  }

  /** Counts the messages that may be redelivered and that the task does not hold at present. */
  long inDoubt() {
    return doubts.stream().mapToLong(doubt -> doubt.unsettled().size()).sum();
  }

  /**
   * Returns the number of the earliest task run whose messages may still be redelivered, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  long since() {
    doubts.removeIf(Doubt::isEmpty);
    return doubts.isEmpty() ? Long.MAX_VALUE : doubts.get(0).start;
  }

  /** The part of an offset that covers messages without a unique broker id. */
  record Named(List<String> messages, Evidence evidence) {}

  /**
   * The messages that stay on the queue once the written messages are acknowledged.
   *
   * @param first their identities, up to and including the first message with a record and an id
   * @param any whether one of them has a record
   * @param reliably see {@link Evidence#followed}
   */
  private record Following(Set<String> first, boolean any, boolean reliably) {}
}
