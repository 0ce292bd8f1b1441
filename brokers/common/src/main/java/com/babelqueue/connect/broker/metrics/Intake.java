package com.babelqueue.connect.broker.metrics;

import java.util.Locale;

/** Whether a task takes messages in, and if it does not, why. */
public enum Intake {
  /** The task has not tried its broker yet. */
  STARTING,

  /** Messages are received as they arrive. */
  RECEIVING,

  /** The connector is paused, or Connect does not call the task for another reason of its own. */
  PAUSED,

  /** Connect has not taken yet what was received before: Kafka takes less than the broker gives. */
  KAFKA_SLOW,

  /**
   * As much is in flight as {@code max.in.flight.messages} or {@code max.in.flight.bytes} allow.
   */
  BOUND_REACHED,

  /** A sink still reads records, but one of them has not been delivered for 20 s. */
  BLOCKED,

  /** The broker cannot be reached, or refuses; the task goes on trying. */
  BROKER_AWAY,

  /** The idempotency store cannot be asked about what was received before. */
  STORE_AWAY,

  /** The task has failed and will not go on by itself. */
  FAILED;

  private final String text = name().toLowerCase(Locale.ROOT).replace('_', ' ');

  /** As JMX shows it, such as {@code broker away}. */
  @Override
  public String toString() {
    return text;
  }
}
