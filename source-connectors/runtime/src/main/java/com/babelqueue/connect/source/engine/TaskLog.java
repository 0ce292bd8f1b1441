package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.mapping.Poison;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Words a task's failures and its warnings about single messages, and counts the reasons that
 * {@code status} shows. Owned by the engine's thread.
 */
final class TaskLog {
  private final String name;
  private final RepeatedWarnings warnings;
  private final SourceMetrics metrics;

  TaskLog(SourceConfig config, RepeatedWarnings warnings, SourceMetrics metrics) {
    this.name = TaskSettings.name(config);
    this.warnings = warnings;
    this.metrics = metrics;
  }

  /** Returns the task's name. */
  String task() {
    return name;
  }

  /** Returns the exception that fails the task; the text follows the task's name. */
  ConnectException fatal(String what, Throwable cause) {
    return ConnectErrors.fatal("Task " + name + " " + what, cause);
  }

  /** Logs a warning, or adds it to the sum of its kind if that kind has just been logged. */
  void warn(String kind, String format, Object... arguments) {
    warnings.warn(kind, format, arguments);
  }

  void warnOf(InFlightMessage message, Poison poison, String outcome) {
    if (poison.isGateRefusal()) {
      metrics.gateRefusals.increment();
    }
    warn(poison.code(), "Task {}: {} {}: {}", name, message, outcome, describe(poison));
  }

  void warnOfDeadLetter(InFlightMessage message, Poison poison, String outcome) {
    metrics.deadLetterReason(describe(poison));
    warnOf(message, poison, outcome);
  }

  static String describe(Poison poison) {
    return poison.code() + " (" + poison.detail() + ")";
  }
}
