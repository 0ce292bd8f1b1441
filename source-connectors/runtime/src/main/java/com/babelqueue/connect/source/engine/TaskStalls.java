package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.metrics.Intake;
import com.babelqueue.connect.broker.metrics.MetricsRegistration;
import com.babelqueue.connect.broker.metrics.SkippedMatches;
import com.babelqueue.connect.broker.metrics.Stall;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import com.babelqueue.connect.logging.PrintableText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.Config;

/**
 * Finds out why a source's tasks on this worker stall, for the command line's {@code status}.
 * Unlike a sink, a source has no consumer offset commits in which to report stalls. Stateless.
 */
public final class TaskStalls {
  /** The wait for Kafka that counts as a stall; long enough for a leader election. */
  static final Duration KAFKA_GRACE_PERIOD = Duration.ofSeconds(20);

  /**
   * The time after which dropped records and held messages count as a stall; a message has its
   * third attempt at about that time.
   */
  private static final Duration DROP_GRACE_PERIOD = Duration.ofSeconds(2);

  /**
   * The time after which a backlog without deliveries counts as a stall; the queue depth that SQS
   * reports may lag by a minute.
   */
  private static final Duration DEPTH_GRACE_PERIOD = Duration.ofMinutes(1);

  private TaskStalls() {}

  /**
   * Returns the first stalled task as a validation result; empty unless the settings have {@link
   * CheckKey#TASKS} and a task stalls.
   */
  public static Optional<Config> asValidation(Map<String, String> settings) {
    String connector = settings.get(CheckKey.TASKS.key());
    // If the command line also requests DEPTH, it reads the stalls and their codes from the task
    // reports instead.
    if (connector == null || CheckKey.DEPTH.isAskedIn(settings)) {
      return Optional.empty();
    }
    for (var task : MetricsRegistration.shown(connector, SourceMetrics.class).entrySet()) {
      Optional<String> stall = of(task.getValue());
      if (stall.isPresent()) {
        String line = "task " + task.getKey() + " " + stall.get();
        return Optional.of(new Config(List.of(CheckKey.TASKS.answer(List.of(line)))));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the stall as text to follow the task's name, for release 1.1.0 of the command line;
   * empty unless the task is stalled.
   */
  static Optional<String> of(SourceMetrics task) {
    TaskReport report = report(0, task);
    return report.code().compareTo(Code.UNREADABLE_QUEUE) <= 0 && !task.hasFailed()
        ? Optional.of(report.text())
        : Optional.empty();
  }

  public static TaskReport report(int number, SourceMetrics task) {
    Stall found = task.stall();
    String own = task.reportText(found);
    String text = own.isEmpty() && task.limitedByProducer ? TaskReport.LIMITED : own;
    return new TaskReport(
        number, found.code(), task.depth(), (long) task.getLatestMessageAgeSeconds(), text);
  }

  /** Finds the stalls that only a source can have. */
  static Stall find(SourceMetrics task) {
    String head = PrintableText.of(task.stoppedAt);
    if (!head.isEmpty() && task.getOldestInFlightSeconds() >= DROP_GRACE_PERIOD.toSeconds()) {
      return new Stall(
          Code.DROPPING,
          "waits at "
              + head
              + ", since Kafka or a converter refuses its record; check the topic's permissions and"
              + " limits and the schema registry, and set errors.log.enable=true to log the cause"
              + task.refusalAdvice);
    }
    String holds = PrintableText.of(task.holds);
    if (task.dropping().compareTo(DROP_GRACE_PERIOD) >= 0) {
      return new Stall(
          Code.DROPPING,
          "writes nothing, since Connect drops its records. The task keeps retrying the messages; check the"
              + " schema registry and the transforms, and set errors.log.enable=true to log the cause"
              + (holds.isEmpty() ? "" : ". It holds messages " + holds));
    }
    String topic = task.awaitedTopic;
    if (!topic.isEmpty()) {
      return new Stall(
          Code.AWAITS_KAFKA,
          "is waiting for Kafka to acknowledge a record of topic "
              + PrintableText.of(topic)
              + (task.batchesRefused
                  ? ", which refuses the task's batches as too large. " + ProducerWatch.BATCH_REMEDY
                  : "; check that the topic exists, and that the worker can reach Kafka and write to the topic"));
    }
    Map<String, String> unreadable = task.unreadable();
    if (!unreadable.isEmpty()) {
      return new Stall(
          Code.UNREADABLE_QUEUE,
          "cannot read queue "
              + SkippedMatches.list(unreadable.keySet())
              + ": "
              + unreadable.values().iterator().next());
    }
    if (task.intake() == Intake.STORE_AWAY
        && task.getOldestInFlightSeconds() >= KAFKA_GRACE_PERIOD.toSeconds()) {
      return new Stall(Code.BLOCKED, "is waiting for its idempotency store; see the worker's log");
    }
    if (!holds.isEmpty() && task.getOldestInFlightSeconds() >= DROP_GRACE_PERIOD.toSeconds()) {
      return new Stall(
          Code.HELD, "holds messages that it cannot write " + holds + "; see the worker's log");
    }
    if (task.intake() != Intake.PAUSED && task.starved().compareTo(DEPTH_GRACE_PERIOD) >= 0) {
      return new Stall(
          Code.NOT_RECEIVING,
          "has received nothing for "
              + (long) task.getSecondsSinceLastReceive()
              + " s while "
              + task.knownDepth()
              + " messages wait; check whether another consumer holds the queue");
    }
    return Stall.NONE;
  }
}
