package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.metrics.Loss;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.EnumMap;
import java.util.Map;

/**
 * Logs, at most once a minute, how many messages were lost. The {@code status} command shows the
 * same counts. Owned by the task's thread.
 */
final class LossLog {
  private static final EscapingLogger LOG = EscapingLogger.of(LossLog.class);

  private final String task;
  private final SinkMetrics metrics;
  private final RepeatedWarnings warnings;
  private final Map<Loss, Long> logged = new EnumMap<>(Loss.class);

  LossLog(String task, SinkMetrics metrics) {
    this.task = task;
    this.metrics = metrics;
    this.warnings = new RepeatedWarnings(LOG, metrics::now);
  }

  void update() {
    metrics.forEachLoss(this::log);
    warnings.logSums();
  }

  private void log(Loss loss, long count) {
    if (count > logged.getOrDefault(loss, 0L)) {
      logged.put(loss, count);
      warnings.warn(
          loss.name(),
          "Task {}: messages were {} ({} since the task started); {}",
          task,
          loss.event(),
          count,
          loss.remedy());
    }
  }

  void close() {
    update();
    warnings.close();
  }
}
