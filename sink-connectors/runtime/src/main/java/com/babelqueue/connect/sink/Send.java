package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;

/**
 * One attempt to send a message, and the callback for its outcome. The first outcome counts, and
 * later ones are ignored. Any thread may report.
 */
public interface Send {
  OutboundMessage message();

  /** Returns the record's position in Kafka, for brokers that deduplicate by offset. */
  RecordOrigin origin();

  /** Reports that the broker has confirmed the message. */
  void sent();

  /** Reports that the message has no subscriber, and that the settings allow dropping it. */
  default void unrouted() {
    sent();
  }

  /**
   * Reports a transient failure that is not the message's fault: throttling, a failed entry of a
   * batch, a busy server. The message is resent before anything else to its destination, and no
   * attempt is counted.
   *
   * @param reason the broker's response for the log, without any payload
   */
  void retry(String reason);

  /** Works like {@link #retry}, for a resend that costs no request and so needs no long backoff. */
  default void retrySoon(String reason) {
    retry(reason);
  }

  /**
   * Reports that a call for one of several destinations failed with a server error, a timeout or a
   * broken connection, so that the message may or may not have arrived. The destination backs off
   * alone, and the record is never blamed. The engine decides whether this is an outage (SINK-10).
   *
   * @param failure an outage, which the engine treats as a lost connection if all destinations fail
   */
  default void unavailable(BrokerException failure) {
    retry(failure.getMessage());
  }

  /**
   * Reports that the broker throttled a message that the sender could resend by itself, so that the
   * engine keeps fewer messages in flight. This is not an outcome, and may be called repeatedly.
   *
   * @return whether the sender may resend the message. If not, too many earlier messages were in
   *     flight, and the sender must report {@link #retry}, so that the oldest are sent first
   */
  default boolean throttled() {
    return true;
  }

  /**
   * Reports that the message was not sent, and may be sent again at once; see {@link
   * Sender#returnUnsent} and {@link ParkedSends}.
   */
  default void unsent() {
    retry("not sent yet");
  }

  /**
   * Reports a refusal that may be temporary: a negative confirm, a full queue. With retry tiers it
   * counts as a failed attempt (RTY-1), unless the destination accepted a message recently.
   * Otherwise the message is resent. If the record's content chose the destination, resending stops
   * after {@link SinkConfig#REFUSED_TIMEOUT}.
   *
   * @param reason a short stable code, such as {@code queue_full}
   * @param detail readable text, without any payload
   */
  void refused(String reason, String detail);

  /**
   * Reports a missing destination, route or permission, which an operator may fix. It is handled
   * like {@link #refused}, but {@link SinkConfig#REFUSED_TIMEOUT} also applies to a fixed or
   * topic-based destination. With a fixed destination and no retry tiers, the task fails after the
   * timeout.
   *
   * @param reason a short stable code, such as {@code no_route}
   * @param detail readable text, without any payload
   */
  void unroutable(String reason, String detail);

  /**
   * Reports that resending this message cannot help: too large, illegal characters, an unsupported
   * delay (DLY-2). The record is handled as an errant record.
   *
   * @param reason a short stable code, such as {@code too_large}
   * @param detail readable text, without any payload
   */
  void rejected(String reason, String detail);
}
