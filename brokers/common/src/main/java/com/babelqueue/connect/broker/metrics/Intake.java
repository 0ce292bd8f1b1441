package com.babelqueue.connect.broker.metrics;

import java.util.Locale;

/** Whether a task is receiving messages, and if not, why. */
public enum Intake {
  /** The task has not tried its broker yet. */
  STARTING,

  /** Messages are received as they arrive. */
  RECEIVING,

  /** The connector is paused, or Connect does not call the task for another reason. */
  PAUSED,

  /** Connect has not yet taken the received messages: Kafka is slower than the broker. */
  KAFKA_SLOW,

  /**
   * The task has reached {@code max.in.flight.messages} or {@code max.in.flight.bytes}, or a sink
   * has paused a partition for a blocked destination.
   */
  BOUND_REACHED,

  /**
   * A sink still reads records, but one of them has not been delivered for 20 s, or the broker is
   * refusing the sink's first message.
   */
  BLOCKED,

  /** The broker is unreachable or refuses the task, which keeps retrying. */
  BROKER_AWAY,

  /** The idempotency store is unavailable, so received messages cannot be checked. */
  STORE_AWAY,

  /** The task has failed and needs a restart. */
  FAILED;

  private final String text = name().toLowerCase(Locale.ROOT).replace('_', ' ');

  /** Returns the text that JMX shows, such as {@code broker away}. */
  @Override
  public String toString() {
    return text;
  }
}
