package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one queue's messages that have a record and a unique broker id. A delivery with a known id
 * is certainly a redelivery, however late it comes. Guarded by the lock of their {@link
 * QueueOffset}.
 */
final class NumberedMessages {
  /** How long a message is remembered; SQS's longest retention. */
  static final Duration REMEMBERED = Duration.ofDays(14);

  private final Map<String, RecordedMessage> known = new HashMap<>();

  /**
   * The messages that this task run gave to Connect and that are not certainly settled, in the
   * order in which Connect got them.
   */
  private final Set<RecordedMessage> unsettled = new LinkedHashSet<>();

  /**
   * The messages that earlier task runs wrote to Kafka and may not have settled, earliest run
   * first. Settled messages are removed lazily.
   */
  private final Deque<RecordedMessage> leftOver = new ArrayDeque<>();

  /**
   * Adds a message that an earlier task run's offset lists. That offset was written at the given
   * time, in epoch ms.
   */
  void load(RecordedMessage message, long written) {
    message.since = written;
    leftOver.add(message);
    add(message);
  }

  /** Returns the message of which this is a redelivery, or null if the delivery is new. */
  @Nullable RecordedMessage find(Delivery delivery) {
    RecordedMessage message = known.get(MessageIdentity.of(delivery));
    // After losing entries in a crash, Redis may reuse their ids, so compare the body too.
    return message == null || (message.checksum != null && message.checksum != checksum(delivery))
        ? null
        : message;
  }

  /**
   * Like {@link #find}, for a message that an offset of version 1 has under its sender's id as if
   * that id were unique.
   */
  @Nullable RecordedMessage findBySendersId(Delivery delivery) {
    if (known.isEmpty() || !delivery.isIdentityFromSender() || !delivery.isRedelivered()) {
      return null;
    }
    RecordedMessage message = known.get(MessageIdentity.ofVersion1(delivery));
    return message != null && isInDoubt(message) ? message : null;
  }

  /** Registers a new delivery that becomes a record, so that its redelivery is recognized. */
  RecordedMessage record(TrackedDelivery tracked, long start) {
    RecordedMessage message =
        new RecordedMessage(MessageIdentity.of(tracked.delivery()), start, tracked);
    message.checksum = checksum(tracked.delivery());
    add(message);
    return message;
  }

  private void add(RecordedMessage message) {
    RecordedMessage replaced = known.put(message.identity, message);
    if (replaced != null) {
      replaced.forgotten = true;
    }
  }

  private static long checksum(Delivery delivery) {
    CRC32C checksum = new CRC32C();
    checksum.update(delivery.body());
    return checksum.getValue();
  }

  /** Called when Connect gets the last record of the message. */
  void sent(RecordedMessage message) {
    unsettled.add(message);
  }

  /**
   * Removes a settled message at once. Pruning when the next offset is built would leak memory,
   * since no offset is built while a transform drops every record.
   */
  void settled(RecordedMessage message) {
    unsettled.remove(message);
  }

  /** Forgets the message, so that its redelivery will be treated as a new message. */
  void forget(RecordedMessage message) {
    message.forgotten = true;
    known.remove(message.identity, message);
  }

  /**
   * Called when a connection has ended, so that the broker will redeliver its unsettled messages.
   *
   * @param max how many messages an offset may list
   * @return how many messages had to be forgotten to stay within that limit
   */
  int sessionOver(long now, int max) {
    for (RecordedMessage message : List.copyOf(known.values())) {
      if (message.latest != null && !message.isOpen()) {
        message.latest = null;
        message.since = now;
        if (!message.isWithConnect()) {
          forget(message);
        }
      }
    }
    unsettled.removeIf(message -> message.forgotten);
    int forgotten = 0;
    for (RecordedMessage message : unsettled) {
      if (unsettled.size() - forgotten > max && isInDoubt(message) && message.isDecided()) {
        forget(message);
        forgotten++;
      }
    }
    return forgotten;
  }

  /** Forgets the messages that have been in doubt for {@link #REMEMBERED}. */
  void forgetOld(long now) {
    known.values().stream()
        .filter(message -> isInDoubt(message) && message.isDecided())
        .filter(message -> now - message.since >= REMEMBERED.toMillis())
        .toList()
        .forEach(this::forget);
  }

  /** Counts the messages that may be redelivered and that the task does not hold at present. */
  long inDoubt() {
    return known.values().stream().filter(NumberedMessages::isInDoubt).count();
  }

  private static boolean isInDoubt(RecordedMessage message) {
    return message.latest == null && !message.settled;
  }

  /**
   * Returns the messages that an offset must list when it is committed with the records up to this
   * position.
   */
  List<RecordedMessage> named(long position) {
    unsettled.removeIf(message -> message.forgotten);
    List<RecordedMessage> named = new ArrayList<>(unsettled.size());
    for (RecordedMessage message : unsettled) {
      if (message.position > position) {
        break;
      }
      named.add(message);
    }
    return named;
  }

  /**
   * Returns the number of the earliest task run whose messages may still be redelivered, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  long since() {
    leftOver.removeIf(message -> message.settled || message.forgotten);
    return leftOver.isEmpty() ? Long.MAX_VALUE : leftOver.getFirst().start;
  }
}
