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

  private static final long NONE = -1;

  private final SinkTaskContext context;
  private long requestedMillis = NONE;

  NextCall(SinkTaskContext context) {
    this.context = context;
  }

  void atOnce() {
    request(1);
  }

  void soon() {
    request(SOON.toMillis());
  }

  /**
   * Has Connect call when something may be tried again.
   *
   * @param wait until then; not positive when that is overdue
   */
  void after(Duration wait) {
    request(Math.max(1, wait.toMillis() + 1));
  }

  /** Nothing is open, so Connect need not call without records. */
  void withRecords() {
    requestedMillis = NONE;
  }

  /** For a commit: the pause that may have caused it drops the last request (CONNECT-32). */
  void repeat() {
    if (requestedMillis != NONE) {
      context.timeout(requestedMillis);
    }
  }

  private void request(long millis) {
    requestedMillis = millis;
    context.timeout(millis);
  }
}
