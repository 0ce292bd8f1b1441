package com.babelqueue.connect.broker.metrics;

/** The state that every source and sink task shows over JMX, beside its counters. */
public interface TaskStateMXBean {
  /**
   * 1 while the broker connection works, else 0. After an outage, a delivered message restores 1.
   * So does a connection that lasts 10 s, unless the failure affected only requests with messages.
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
