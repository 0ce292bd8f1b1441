package com.babelqueue.connect.sink;

import java.time.Duration;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Tells Connect when to call again: it calls by itself when there are records, and otherwise after
 * the time that was set last. Owned by the task's thread.
 */
final class NextCall {
  /** While something is open, for outcomes to be applied and offsets to become committable. */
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
   * Has Connect call when something may be tried again.
   *
   * @param wait until then; not positive when that is overdue
   */
  void after(Duration wait) {
    context.timeout(Math.max(1, wait.toMillis() + 1));
  }
}
