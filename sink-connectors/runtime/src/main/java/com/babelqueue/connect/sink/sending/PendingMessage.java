package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.sink.OffsetTracker;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.RecordOrigin;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * A message that was accepted and that the broker has not confirmed yet, together with the record
 * it came from. Owned by the task's thread.
 */
public final class PendingMessage {
  final SinkRecord record;
  final RecordOrigin origin;
  final OffsetTracker.Entry entry;
  final OutboundMessage message;

  /** The message's position in the order of acceptance, which is the sending order. */
  final long sequence;

  /** The approximate size in bytes. */
  final int size;

  /**
   * Whether it waits in its destination's queue; otherwise an attempt is in flight or it is
   * settled.
   */
  boolean waiting;

  /**
   * How many connections in a row this message has ended with evidence against it; see {@link
   * Suspects}.
   */
  int endings;

  /**
   * The ticker's value at its last trial, or when a connection first ended with it alone in flight.
   */
  @Nullable Long failingSince;

  /** How many messages that trial skipped. */
  int skippedInTrial;

  /** Whether a later message to its destination was sent first in a successful trial. */
  boolean overtaken;

  /** Whether it needs no further send: confirmed, a duplicate, errant or revoked. */
  boolean settled;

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
    // A value that is text, a structure or has another attempts counter takes memory besides the
    // body.
    this.size =
        message.size() + (record.value() == (Object) message.body() ? 0 : message.body().length);
  }
}
