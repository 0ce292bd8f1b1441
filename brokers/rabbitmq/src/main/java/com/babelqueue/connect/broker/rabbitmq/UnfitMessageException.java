package com.babelqueue.connect.broker.rabbitmq;

/**
 * Signals a message that AMQP 0-9-1, the broker or the sink's settings do not allow. Only this
 * record is affected. The text may name destinations, sizes and delays, but never quotes the body.
 */
public final class UnfitMessageException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;

  /**
   * @param reason a short stable code, such as {@code too_large}
   * @param detail a human-readable explanation, without any payload
   */
  public UnfitMessageException(String reason, String detail) {
    super(detail);
    this.reason = reason;
  }

  /** A short stable code, such as {@code too_large}. */
  public String reason() {
    return reason;
  }
}
