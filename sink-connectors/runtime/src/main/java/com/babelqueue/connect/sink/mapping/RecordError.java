package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.logging.PrintableText;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Why a record cannot become a message, or why the broker did not take it.
 *
 * @param reason a stable code for dead letters, counters and searches
 * @param detail the explanation for an operator; never the payload
 */
public record RecordError(String reason, String detail) {
  public static final String GATE = "schema_version_gate";
  public static final String NULL_VALUE = "null_value";
  public static final String VALUE_TYPE = "value_type";
  public static final String HEADER_TYPE = "header_type";
  public static final String PROPERTY = "invalid_property";
  public static final String DELAY = "delay";
  public static final String DESTINATION = "destination";
  public static final String NOT_ALLOWED = "destination_not_allowed";
  public static final String BUSY = "busy";
  public static final String ENDS_CONNECTION = "ends_connection";
  public static final String INTERNAL = "internal_error";

  /** Makes both texts printable, since they contain input from brokers, clients and records. */
  public RecordError {
    reason = PrintableText.of(reason);
    detail = PrintableText.of(detail);
  }

  static RecordError of(Envelope scanned, Refusal refusal) {
    return new RecordError(refusal.code(), MessageFormat.explain(scanned, refusal));
  }

  /** Returns the reason that a transform has written into a dead letter's headers. */
  public static RecordError ofLetter(SinkRecord record) {
    return new RecordError(
        String.valueOf(HeaderText.lastText(record.headers(), DeadLetterHeaders.REASON)),
        String.valueOf(HeaderText.lastText(record.headers(), DeadLetterHeaders.DETAIL)));
  }

  @Override
  public String toString() {
    return reason + " (" + detail + ")";
  }
}
