package com.babelqueue.connect.sink;

import java.time.Duration;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Tells Connect when to call {@code put} again. Connect calls when it has records, or when the most
 * recently set timeout expires. Owned by the task thread.
 */
final class NextCall {
  /**
   * The timeout while work is pending, so that outcomes are applied and offsets become committable.
   */
  static final Duration SOON = Duration.ofMillis(50);

  private final SinkTaskContext context;

  NextCall(SinkTaskContext context) {
    this.context = context;
  }

  void atOnce() {
    context.timeout(1);
  }

  void soon() {
    context.timeout(SOON.toMillis());
  }

  /**
   * Asks Connect to call {@code put} when a retry is due.
   *
   * @param wait the time until then; not positive if it is overdue
   */
  void after(Duration wait) {
    context.timeout(Math.max(1, wait.toMillis() + 1));
  }
}
