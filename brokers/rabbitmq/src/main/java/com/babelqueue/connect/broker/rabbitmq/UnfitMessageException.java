package com.babelqueue.connect.broker.rabbitmq;

/**
 * Signals a message that AMQP 0-9-1 or the broker can never accept. The record is at fault, so
 * neither a retry nor another setting helps. The text names fields and limits, never their values.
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
