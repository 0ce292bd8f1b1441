package com.babelqueue.connect.sink.rabbitmq;

import org.jspecify.annotations.Nullable;

/**
 * The exchange and routing key of one publish.
 *
 * @param exchange empty for the default exchange
 * @param routingKey the queue's name for the default exchange
 * @param mandatory whether the broker must return an unroutable message
 * @param delayMs the value of the header {@code x-delay}; null omits it
 * @param returnIsFinal whether a returned message is never retried: it is dropped if it was for an
 *     exchange, and dead-lettered if it was for a queue
 */
record Route(
    String exchange,
    String routingKey,
    boolean mandatory,
    @Nullable Long delayMs,
    boolean returnIsFinal) {
  /** The text that precedes a forbidden routing key in the broker's error. */
  private static final String TOPIC = "topic '";

  /**
   * Whether the broker's error names this exchange and, if it names a routing key, this routing
   * key.
   */
  boolean isNamedIn(String refusal) {
    return refusal.contains("exchange '" + exchange + "'")
        && (!isKeyNamedIn(refusal) || refusal.contains(TOPIC + routingKey + "'"));
  }

  /** Whether a refusal concerns only one routing key. */
  static boolean isKeyNamedIn(String refusal) {
    return refusal.contains(TOPIC);
  }

  String describe() {
    return exchange.isEmpty()
        ? "queue " + routingKey
        : "exchange " + exchange + ", routing key " + routingKey;
  }
}
