package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.logging.PrintableText;
import org.apache.kafka.connect.header.Headers;

/**
 * Why a message cannot become an ordinary record.
 *
 * @param code a stable code for headers, counters and searches
 * @param detail the explanation for an operator; must not contain the payload
 */
public record Poison(String code, String detail) {
  static final String GATE = "schema_version_gate";
  static final String MAX_DELIVERIES = "max_deliveries";
  static final String TOPIC = "illegal_topic";
  static final String TOPIC_NOT_ALLOWED = "topic_not_allowed";
  static final String TOPIC_MISSING = "missing_topic";
  static final String TOPIC_FORBIDDEN = "forbidden_topic";
  static final String KEY_MISSING = "missing_key";
  static final String TIMESTAMP = "timestamp_out_of_range";
  static final String TOO_LARGE = "record_too_large";

  static final String DELIVERY_LIMIT = "delivery_limit";
  static final String UNREADABLE = "unreadable";
  static final String INTERNAL = "internal_error";
  static final String REFUSED = "record_refused";

  /**
   * The reason for a refused record. It is generic, since Connect does not tell a task why a record
   * was dropped.
   */
  public static final Poison OF_REFUSED =
      new Poison(
          REFUSED,
          "A transform, a converter or Kafka refused its record; errors.log.enable=true logs the cause");

  /** Makes the detail printable, since it may contain text from the message. */
  public Poison {
    detail = PrintableText.of(detail);
  }

  public static Poison of(Envelope scanned, Refusal refusal) {
    return new Poison(refusal.code(), MessageFormat.explain(scanned, refusal));
  }

  /**
   * Returns the poison reason for a message that caused an exception in the connector or its
   * client.
   */
  public static Poison of(Throwable fault) {
    return new Poison(
        INTERNAL, "The connector cannot handle the message: " + fault.getClass().getName());
  }

  /** Returns the reason that a transform has written into a dead letter's headers. */
  public static Poison of(Headers letter) {
    return new Poison(
        String.valueOf(HeaderText.lastText(letter, DeadLetterHeaders.REASON)),
        String.valueOf(HeaderText.lastText(letter, DeadLetterHeaders.DETAIL)));
  }

  public boolean isGateRefusal() {
    return code.equals(GATE);
  }
}
