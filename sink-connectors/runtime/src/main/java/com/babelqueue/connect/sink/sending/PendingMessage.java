package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.sink.OffsetTracker;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.RecordOrigin;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * A message that was accepted and that the broker has not confirmed yet, together with the record
 * it came from. Owned by the task's thread.
 */
public final class PendingMessage {
  final SinkRecord record;
  final RecordOrigin origin;
  final OffsetTracker.Entry entry;
  final OutboundMessage message;

  /** Its place in the order in which messages were accepted, which is the order to send in. */
  final long sequence;

  /** About how many bytes it takes. */
  final int size;

  /**
   * Whether it waits in its destination's queue; otherwise an attempt is in flight or it is
   * settled.
   */
  boolean waiting;

  /** How often the connection ended while nothing else was in flight. */
  int endings;

  /** Whether it is at fault should the connection end with it once more. */
  boolean hasLastChance;

  /** Whether it has stepped aside for those behind it. */
  boolean overtaken;

  /** Whether nothing is to happen with it any more. */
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
    // A value that is text or a structure, or has another counter, is kept beside the body.
    this.size =
        message.size() + (record.value() == (Object) message.body() ? 0 : message.body().length);
  }
}
