package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;

/**
 * Narrows a source to one message at a time when its connection keeps dying before any message is
 * settled (SOURCE-15). Each death costs every prefetched message a delivery; one at a time, only
 * the message that causes it pays. Owned by the engine's thread.
 */
final class Isolation {
  /** One or two early losses are usual while a broker restarts. */
  private static final int LOSSES = 3;

  /** More than the first prefetch of a connection, which is where the culprit was. */
  static final int MESSAGES = 50;

  private static final EscapingLogger LOG = EscapingLogger.of(Isolation.class);

  private final String task;
  private final Receiver receiver;

  private final SourceMetrics metrics;

  /** Connections in a row that died early. */
  private int losses;

  private boolean on;

  /** How many messages had been settled when the last of them died. */
  private long settledBefore;

  Isolation(String task, Receiver receiver, SourceMetrics metrics) {
    this.task = task;
    this.receiver = receiver;

    this.metrics = metrics;
  }

  boolean isOn() {
    return on;
  }

  /** A connection died soon after it was opened. */
  void lost(BrokerException cause) {
    settledBefore = metrics.getSettled();
    if (++losses >= LOSSES && !on) {
      on = true;
      receiver.isolate(true);
      // The outage has its warning already.
      LOG.info(
          "Task {} lost {} connections in a row while receiving and now takes one message at a time."
              + " If this goes on, the client cannot receive the first message of a queue; move that message away. Cause: {}",
          task,
          losses,
          cause.getMessage());
    }
  }

  /** A message was settled, or the connection has lasted. */
  void progress() {
    if (!on) {
      losses = 0;
    } else if (metrics.getSettled() - settledBefore >= MESSAGES) {
      end();
    }
  }

  /** Widens again. Until a message is settled that way, one more loss is enough to narrow. */
  void end() {
    if (on) {
      on = false;
      receiver.isolate(false);
    }
  }
}
