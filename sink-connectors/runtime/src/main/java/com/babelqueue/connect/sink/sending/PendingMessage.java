package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.sink.OffsetTracker;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.RecordOrigin;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** A message that the broker has not confirmed yet, with its record. Owned by the task's thread. */
public final class PendingMessage {
  final SinkRecord record;
  final RecordOrigin origin;
  final OffsetTracker.Entry entry;
  final OutboundMessage message;

  /** The message's position in the order of acceptance, which is the sending order. */
  final long sequence;

  /** The approximate size in bytes. */
  final int size;

  /** Whether the message waits in its destination's queue. */
  boolean waiting;

  /**
   * How many consecutive connection losses are attributed to this message; see {@link Suspects}.
   */
  int endings;

  /**
   * The monotonic time in ns when a connection first ended with only this message in flight. {@link
   * Suspects} resets this time whenever it tries a later message first.
   */
  @Nullable Long failingSince;

  /** How many messages, starting with this one, the last {@link Suspects} trial skipped. */
  int skippedInTrial;

  /**
   * Whether {@link Suspects} sent a later message to this destination first, and the broker
   * responded.
   */
  boolean overtaken;

  /** Whether the message needs no further send: confirmed, a duplicate, errant or revoked. */
  boolean settled;

  @SuppressWarnings("ReferenceEquality")
  PendingMessage(
      SinkRecord record,
      RecordOrigin origin,
      OffsetTracker.Entry entry,
      OutboundMessage message,
      long sequence) {
    this.record = record;
    this.origin = origin;
    this.entry = entry;
    this.message = message;
    this.sequence = sequence;
    // Count the body twice if the record holds a separate copy, as for a string, a struct or an
    // edited envelope.
    this.size =
        message.size() + (record.value() == (Object) message.body() ? 0 : message.body().length);
  }
}
