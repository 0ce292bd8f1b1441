package com.babelqueue.connect.source.offsets;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message whose record is in Kafka or may get there, as tracked by its {@link QueueOffset}. All
 * fields that change are guarded by the lock of that {@code QueueOffset}.
 */
final class RecordedMessage {
  /** The name under which offsets list the message; see {@link MessageIdentity}. */
  final String identity;

  /** The number of the task run that wrote the message to Kafka. */
  final long start;

  /**
   * The delivery from which the records were made; null once they are written or dropped, so that
   * the body can be freed.
   */
  private @Nullable TrackedDelivery origin;

  /**
   * The delivery through which the message can be settled; null once settled, or between a
   * connection's end and the redelivery.
   */
  @Nullable TrackedDelivery latest;

  /**
   * The sequence number of the message's last record among the queue's records; 0 while Connect has
   * no such record.
   */
  long position;

  /** Whether the broker has confirmed the message's acknowledgement. */
  boolean settled;

  /**
   * When the message was settled, in epoch ms. For an unsettled message, when it was left for
   * redelivery.
   */
  long since;

  /** Whether the message is no longer tracked, so that its redelivery counts as new. */
  boolean forgotten;

  /** Whether offsets omit the message, so that the next task writes it again. */
  boolean unnamed;

  /**
   * The checksum of the body, for a message with a unique broker id; null if the message was loaded
   * from an offset.
   */
  @Nullable Long checksum;

  // The following fields apply to messages without a unique broker id.

  /** Whether the message has an id from its sender or envelope. */
  boolean hasId;

  /** Whether the broker may have received the message's acknowledgement. */
  boolean acknowledged;

  /** The number of connections that were lost before the message was delivered. */
  int session;

  /** The acknowledgements that wait until the message's record is written or dropped. */
  private List<Runnable> waiting = List.of();

  /** Creates a new message or, if {@code origin} is null, one that is already in Kafka. */
  RecordedMessage(String identity, long start, @Nullable TrackedDelivery origin) {
    this.identity = identity;
    this.start = start;
    this.origin = origin;
    this.latest = origin;
  }

  /** Whether the message's record is in Kafka, or was dropped on purpose. */
  boolean isDecided() {
    return origin == null;
  }

  /** Whether the identity is a unique broker id. */
  boolean isNumbered() {
    return MessageIdentity.isNumber(identity);
  }

  /** Whether the message's record has been given to Connect. */
  boolean isWithConnect() {
    return origin == null || origin.isWithConnect();
  }

  /**
   * Whether the message needs no further record once the records up to this position are committed.
   */
  boolean isWrittenBy(long committed) {
    return position > 0 ? position <= committed : isDecided();
  }

  /** Whether a delivery of the message can still be settled. */
  boolean isOpen() {
    return latest != null && latest.isOpen();
  }

  /** Postpones an acknowledgement until the message's record is written or dropped. */
  void await(Runnable acknowledge) {
    if (waiting.isEmpty()) {
      waiting = new ArrayList<>(1);
    }
    waiting.add(acknowledge);
  }

  /**
   * Marks the message's record as written or dropped, and returns the acknowledgements that waited
   * for that.
   */
  List<Runnable> decide() {
    origin = null;
    List<Runnable> all = waiting;
    waiting = List.of();
    return all;
  }
}
