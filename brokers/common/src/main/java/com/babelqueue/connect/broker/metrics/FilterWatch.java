package com.babelqueue.connect.broker.metrics;

import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Detects a task whose transforms have dropped many messages and passed none, as a misconfigured
 * filter does. That is not a stall, since a correct filter may drop most messages. One thread of
 * the task updates this object, and any thread may read it.
 */
final class FilterWatch {
  private static final EscapingLogger LOG = EscapingLogger.of(FilterWatch.class);

  /**
   * The number of dropped messages that triggers the warning. It is low, so that a user's first
   * test reaches it.
   */
  private static final int DROP_THRESHOLD = 20;

  /**
   * The monotonic time at which the drops reached {@link #DROP_THRESHOLD}. For the writing thread
   * only.
   */
  private @Nullable Long thresholdReachedAt;

  /** The warning, which callers append to the task's name; empty if there is none. */
  volatile String warning = "";

  volatile boolean droppedAll;

  volatile long dropped;

  /**
   * Updates the warning.
   *
   * @param oldest the monotonic arrival time of the oldest message in flight; null if there is none
   */
  void update(long dropped, boolean passedAny, long now, @Nullable Long oldest) {
    this.dropped = dropped;
    droppedAll = !passedAny && dropped > 0;
    if (passedAny || dropped < DROP_THRESHOLD) {
      warning = "";
      return;
    }
    thresholdReachedAt = Objects.requireNonNullElse(thresholdReachedAt, now);
    // Delay the warning while a message from before the threshold is in flight. That message may
    // have passed the transforms: Connect reports drops sooner than Kafka acknowledges writes.
    if (oldest == null || oldest - thresholdReachedAt > 0) {
      boolean first = warning.isEmpty();
      warning =
          "has passed no message since it started, and its transforms have dropped "
              + dropped
              + "; if any of them should have passed, test the filter with babelqueue-connect preview";
      if (first) {
        LOG.warn("This task {}", warning);
      }
    }
  }
}
