package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.metrics.Loss;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.EnumMap;
import java.util.Map;

/**
 * Logs, at most once a minute, how many messages were lost or dead-lettered by Connect. The {@code
 * status} command shows the same counts. Owned by the task's thread.
 */
final class LossLog {
  private static final EscapingLogger LOG = EscapingLogger.of(LossLog.class);

  private final String task;
  private final SinkMetrics metrics;
  private final RepeatedWarnings warnings;
  private final Map<Loss, Long> logged = new EnumMap<>(Loss.class);

  private long deadLettersOfConnect;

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

  /** Logs the records that failed before they reached the task, which Connect does not log. */
  void logDeadLettersOfConnect(long count) {
    if (count > deadLettersOfConnect) {
      deadLettersOfConnect = count;
      warnings.warn(
          "dead letters",
          "Task {}: Connect dead-lettered records on which a converter or transform failed; see dlq"
              + " list, or set errors.log.enable=true to log the cause",
          task);
    }
  }

  void close() {
    update();
    warnings.close();
  }
}
