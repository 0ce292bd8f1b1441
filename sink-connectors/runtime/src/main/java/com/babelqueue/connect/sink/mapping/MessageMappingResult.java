package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.errors.OwnTopics;
import org.jspecify.annotations.Nullable;

/** What becomes of a record before any broker sees it. */
public sealed interface MessageMappingResult {
  /** It is sent. */
  record Message(OutboundMessage message) implements MessageMappingResult {}

  /** It is passed over; only {@code null.values=skip} says so. */
  record Skipped() implements MessageMappingResult {}

  /** It lies where the connector itself has put it, and stays there, see {@link OwnTopics}. */
  record Aside() implements MessageMappingResult {}

  /**
   * It goes the way of errant records.
   *
   * @param envelope the acceptable envelope in it; null when there is none
   * @param attempts the envelope's reconciled counter; 0 without one
   */
  record Errant(RecordError error, @Nullable Envelope envelope, int attempts)
      implements MessageMappingResult {
    /** A record without an acceptable envelope. */
    public Errant(RecordError error) {
      this(error, null, 0);
    }
  }

  /**
   * It fails the task, because a setting says so.
   *
   * @param setting the key that would let it go on
   */
  record Fatal(RecordError error, String setting) implements MessageMappingResult {}

  /** A retry or redrive for the sink with this consumer group (RTY-7). */
  record OfOtherSink(String group) implements MessageMappingResult {}
}
