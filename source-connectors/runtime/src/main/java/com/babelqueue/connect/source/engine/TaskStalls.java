package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.metrics.MetricsRegistration;
import com.babelqueue.connect.logging.PrintableText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Tells the command line's {@code status} why a source's tasks on this worker stall. A validation
 * is the only request that a worker without extensions passes to a plugin, and a source has no
 * commit to which it could add a report. Stateless.
 */
public final class TaskStalls {
  /** Long enough for Kafka to elect another leader. */
  static final Duration KAFKA_PATIENCE = Duration.ofSeconds(20);

  /** One lost connection is no stall. */
  private static final Duration BROKER_PATIENCE = Duration.ofSeconds(2);

  /** Reached with a message's third attempt. */
  private static final Duration DROP_PATIENCE = Duration.ofSeconds(2);

  private TaskStalls() {}

  /** Empty unless the settings have {@link ConnectionKeys#CHECK_TASKS} and a task stalls. */
  public static Optional<Config> asValidation(Map<String, String> settings) {
    String connector = settings.get(ConnectionKeys.CHECK_TASKS);
    if (connector == null) {
      return Optional.empty();
    }
    for (var task : MetricsRegistration.shown(connector, SourceMetrics.class).entrySet()) {
      Optional<String> stall = of(task.getValue());
      if (stall.isPresent()) {
        ConfigValue report = new ConfigValue(ConnectionKeys.CHECK_TASKS);
        report.addErrorMessage("task " + task.getKey() + " " + stall.get());
        return Optional.of(new Config(List.of(report)));
      }
    }
    return Optional.empty();
  }

  /** What follows the task's name in a sentence; empty if it works or has failed. */
  static Optional<String> of(SourceMetrics task) {
    Duration outage = task.outage();
    if (outage.compareTo(BROKER_PATIENCE) >= 0) {
      return Optional.of(
          "has had no working connection for "
              + outage.toSeconds()
              + " s: "
              + task.getLastFailure());
    }
    if (task.dropping().compareTo(DROP_PATIENCE) >= 0 && !task.hasFailed()) {
      return Optional.of(
          "writes nothing, since Connect drops its records, and retries their messages; check the"
              + " schema registry and the transforms, and set errors.log.enable=true to log the cause");
    }
    Map<String, String> unreadable = task.unreadable();
    if (!unreadable.isEmpty()) {
      return Optional.of(
          "cannot read queue "
              + String.join(", ", unreadable.keySet())
              + ": "
              + unreadable.values().iterator().next());
    }
    String topic = task.awaitedTopic;
    // A failed task stays in the metrics, and may be running on another worker by now.
    return topic.isEmpty() || task.hasFailed()
        ? Optional.empty()
        : Optional.of(
            "is waiting for Kafka to acknowledge a record of topic "
                + PrintableText.of(topic)
                + "; check that the topic exists, and that the worker can reach and write it");
  }
}
