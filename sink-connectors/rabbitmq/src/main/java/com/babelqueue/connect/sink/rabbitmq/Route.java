package com.babelqueue.connect.sink.rabbitmq;

import org.jspecify.annotations.Nullable;

/**
 * Where one message is published.
 *
 * @param exchange empty for the default exchange
 * @param routingKey the queue's name for the default exchange
 * @param mandatory whether the broker is to return a message that has no route
 * @param delayMs for the header {@code x-delay}; null leaves it out
 */
record Route(
    String exchange,
    String routingKey,
    boolean mandatory,
    @Nullable Long delayMs,
    boolean mayBeDropped) {
  /** Stands before a routing key that the user may not publish with. */
  private static final String TOPIC = "topic '";

  /** One that has to end in a queue. */
  Route(String exchange, String routingKey, boolean mandatory, @Nullable Long delayMs) {
    this(exchange, routingKey, mandatory, delayMs, false);
  }

  /** Whether the broker's refusal names this exchange, and this routing key if it names one. */
  boolean isNamedIn(String refusal) {
    return refusal.contains("exchange '" + exchange + "'")
        && (!isKeyNamedIn(refusal) || refusal.contains(TOPIC + routingKey + "'"));
  }

  /** Whether the broker refuses a routing key, while others may be published with. */
  static boolean isKeyNamedIn(String refusal) {
    return refusal.contains(TOPIC);
  }

  /** For people. */
  String describe() {
    return exchange.isEmpty()
        ? "queue " + routingKey
        : "exchange " + exchange + ", routing key " + routingKey;
  }
}
