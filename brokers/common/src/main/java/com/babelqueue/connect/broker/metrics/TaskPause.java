package com.babelqueue.connect.broker.metrics;

import java.util.function.BooleanSupplier;

/** Reads from Connect's metrics whether a task is paused, which no API tells it. Thread-safe. */
public final class TaskPause {
  private TaskPause() {}

  /**
   * Returns a check of whether the task is paused now.
   *
   * @param withoutJmx decides if the worker does not show the task's status
   */
  public static BooleanSupplier of(String connector, int task, BooleanSupplier withoutJmx) {
    ErrorCounter metric = new ErrorCounter("connector-task-metrics", connector, task, "status");
    return () ->
        metric.value() instanceof String status
            ? status.equals("paused")
            : withoutJmx.getAsBoolean();
  }
}
