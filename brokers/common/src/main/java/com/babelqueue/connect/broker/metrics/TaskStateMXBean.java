package com.babelqueue.connect.broker.metrics;

/** What every task that works with a broker shows of its state over JMX, beside its counters. */
public interface TaskStateMXBean {
  /**
   * 1 while the broker works, else 0. After an outage it is 1 again when a message has gone
   * through, or the new connection has lasted for 10 s.
   */
  int getConnected();

  /** Whether messages are received, and if not, why; see the values of {@link Intake}. */
  String getIntake();

  /**
   * Why messages do not move, as {@code status} reports it, or {@code none}. docs/monitoring.md
   * lists the values.
   */
  String getStall();

  /** Seconds since the last message was received, or since the start. */
  double getSecondsSinceLastReceive();

  /** For how many seconds the oldest message that is not settled has been here; 0 without one. */
  double getOldestInFlightSeconds();

  /**
   * For how many seconds all messages that are settled had been here, added up. Divided by their
   * number it is the mean latency.
   */
  double getSettledAfterSeconds();

  /** The effective {@code max.in.flight.messages}. */
  long getMaxInFlightMessages();

  /** The effective {@code max.in.flight.bytes}. */
  long getMaxInFlightBytes();

  /** Why the broker was lost last, or the task failed; empty if neither happened. */
  String getLastFailure();
}
