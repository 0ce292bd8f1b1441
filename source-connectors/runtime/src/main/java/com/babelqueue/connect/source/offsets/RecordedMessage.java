package com.babelqueue.connect.source.offsets;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message whose record is in Kafka or may get there, as its {@link QueueOffset} knows it. All
 * fields that change are guarded by the lock of that.
 */
final class RecordedMessage {
  /** See {@link MessageIdentity}. */
  final String identity;

  /** Which start of a task brought it to Kafka. */
  final long start;

  /**
   * The delivery that its records are made of; null once it is decided, so that its body is freed.
   */
  private @Nullable TrackedDelivery origin;

  /** The delivery that settles it; null when its session is over and no other has come yet. */
  @Nullable TrackedDelivery latest;

  /** The place of its last record among those for Connect; 0 before, and without a record. */
  long position;

  /** Whether the broker has confirmed its acknowledgement. */
  boolean settled;

  /** When that was, or since when it may come again, in epoch ms. */
  long since;

  /** Whether a delivery of it would be taken for a new message. */
  boolean forgotten;

  /** Whether offsets leave it out, so that the next task writes it again. */
  boolean unnamed;

  /** Of a numbered message: a checksum of its body; null where an offset gave the number alone. */
  @Nullable Long checksum;

  // The rest is of messages without a number.

  /** Whether its sender or its envelope gave it an id. */
  boolean hasId;

  /** Whether the broker may have had its acknowledgement. */
  boolean acknowledged;

  /** Counts the lost connections before its delivery. */
  int session;

  /** The acknowledgements that wait until it is decided. */
  private List<Runnable> waiting = List.of();

  /** Takes a new message, or without an origin one that is in Kafka already. */
  RecordedMessage(String identity, long start, @Nullable TrackedDelivery origin) {
    this.identity = identity;
    this.start = start;
    this.origin = origin;
    this.latest = origin;
  }

  /** Whether Connect is done with its record: in Kafka, or dropped on purpose. */
  boolean isDecided() {
    return origin == null;
  }

  /** Whether its broker numbers messages, so that no other one can have its identity. */
  boolean isNumbered() {
    return MessageIdentity.isNumber(identity);
  }

  /** Whether Connect has its record, or had. */
  boolean isWithConnect() {
    return origin == null || origin.isWithConnect();
  }

  /** Whether it needs no further record once the records up to this position are committed. */
  boolean isWrittenBy(long committed) {
    return position > 0 ? position <= committed : isDecided();
  }

  /** Whether a delivery of it can still be settled. */
  boolean isOpen() {
    return latest != null && latest.isOpen();
  }

  /** Puts an acknowledgement off until it is decided. */
  void await(Runnable acknowledge) {
    if (waiting.isEmpty()) {
      waiting = new ArrayList<>(1);
    }
    waiting.add(acknowledge);
  }

  /** Marks it decided, and returns the acknowledgements that waited for that. */
  List<Runnable> decide() {
    origin = null;
    List<Runnable> all = waiting;
    waiting = List.of();
    return all;
  }
}
