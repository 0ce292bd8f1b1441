package com.babelqueue.connect.broker.metrics;

/** The state that every source and sink task shows over JMX, beside its counters. */
public interface TaskStateMXBean {
  /**
   * 1 while the broker connection works, else 0. After an outage it is 1 again when a message has
   * been delivered, or, after most failures, when the new connection has lasted for 10 s.
   */
  int getConnected();

  /** Whether messages are received, and if not, why; see the values of {@link Intake}. */
  String getIntake();

  /**
   * Why the task is stalled, as {@code status} reports it, or {@code none}. docs/monitoring.md
   * lists the values.
   */
  String getStall();

  /** Seconds since the last message was received, or since the start. */
  double getSecondsSinceLastReceive();

  /** Seconds since the oldest unsettled message was received; 0 if none. */
  double getOldestInFlightSeconds();

  /**
   * The total seconds that settled messages spent in flight. Divide by the message count for the
   * mean latency.
   */
  double getSettledAfterSeconds();

  /** The effective {@code max.in.flight.messages}. */
  long getMaxInFlightMessages();

  /** The effective {@code max.in.flight.bytes}. */
  long getMaxInFlightBytes();

  /** The latest broker failure, or the cause of the task's failure; empty if there was neither. */
  String getLastFailure();
}
