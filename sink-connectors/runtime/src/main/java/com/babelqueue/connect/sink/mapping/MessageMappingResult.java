package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.errors.OwnTopics;
import org.jspecify.annotations.Nullable;

/** The result of mapping a record, before any broker sees it. */
public sealed interface MessageMappingResult {
  /** The record becomes this message. */
  record Message(OutboundMessage message) implements MessageMappingResult {}

  /** The record is skipped because of {@code null.values=skip} or {@code skip.empty.values}. */
  record Skipped() implements MessageMappingResult {}

  /** The record is skipped because it is in one of the sink's {@link OwnTopics}. */
  record Aside() implements MessageMappingResult {}

  /** The record is skipped because a source with the same {@code bridge.name} wrote it. */
  record Echo() implements MessageMappingResult {}

  /**
   * The record can never be sent, and goes to the error handling.
   *
   * @param envelope its valid envelope, or null
   * @param attempts the envelope's attempts count; 0 without an envelope
   */
  record Errant(RecordError error, @Nullable Envelope envelope, int attempts)
      implements MessageMappingResult {
    /** A record without a valid envelope. */
    public Errant(RecordError error) {
      this(error, null, 0);
    }
  }

  /**
   * The record fails the task, as a setting demands.
   *
   * @param setting the key that could let the task continue
   */
  record Fatal(RecordError error, String setting) implements MessageMappingResult {
    public String remedy() {
      return error.reason().equals(RecordError.NULL_VALUE)
          ? "Set %s=skip if the queue's consumers need no deletes, or get each as an event of its own, as from Debezium. Set %1$s=send if they must delete the record's key"
              .formatted(setting)
          : "Change " + setting + " to let the task continue";
    }
  }

  /**
   * The record is skipped because it is a retry or redrive for the sink with this consumer group
   * (RTY-7).
   */
  record OfOtherSink(String group) implements MessageMappingResult {}
}
