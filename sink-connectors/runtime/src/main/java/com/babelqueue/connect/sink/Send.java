package com.babelqueue.connect.sink;

/**
 * One attempt to send a message, and the place to report its outcome. The first outcome counts,
 * later ones are ignored. Any thread may report.
 */
public interface Send {
  /** What to send. */
  OutboundMessage message();

  /** Where the record lies in Kafka, for brokers that remember what they have of a partition. */
  RecordOrigin origin();

  /**
   * Whether messages behind this one may have been sent before it, so that nothing that is
   * remembered of them says anything of this one.
   */
  boolean isOvertaken();

  /** The broker confirmed that it holds the message. */
  void sent();

  /** The broker has no subscriber for the message, and the settings let such messages go. */
  default void unrouted() {
    sent();
  }

  /**
   * The broker could not take it now, for a reason that passes by itself and says nothing about the
   * message: throttling, a failed entry of a batch, a busy server. It is sent again, before
   * anything else to the same destination, and no attempt is counted.
   *
   * @param reason for the log; the broker's word, without any payload
   */
  void retry(String reason);

  /** The message has not left the sender, and waits for a resume: {@link Sender#returnUnsent}. */
  default void unsent() {
    retry("paused");
  }

  /**
   * The broker refused this delivery, and may take another one later: a negative confirm, a full
   * queue. Counts as a failed attempt where retry tiers are configured (RTY-1). Otherwise it is
   * sent again; where the record chose the place, for {@link SinkConfig#REFUSED_TIMEOUT}.
   *
   * @param reason a short stable code, such as {@code queue_full}
   * @param detail for people, without any payload
   */
  void refused(String reason, String detail);

  /**
   * There is no such place, or no right to it, and somebody may mend that: no route, a queue that a
   * record names and the user may not write. Like {@link #refused}, but ends also where the record
   * did not choose: where the settings fix one place for all, the task fails.
   *
   * @param reason a short stable code, such as {@code no_route}
   * @param detail for people, without any payload
   */
  void unroutable(String reason, String detail);

  /**
   * The broker can never take this message: too large, illegal characters, a delay it cannot keep
   * (DLY-2). A record fault.
   *
   * @param reason a short stable code, such as {@code too_large}
   * @param detail for people, without any payload
   */
  void rejected(String reason, String detail);
}
