package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.cli.connector.ConnectorState;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a connector's messages flow, from its state, validation, task reports and
 * offsets. Stateless.
 */
final class Verdict {
  private static final String REASSIGNMENT =
      " If its worker has stopped, Connect assigns the task again after scheduled.rebalance.max.delay.ms, five minutes by default, even if that worker returns sooner.";

  private Verdict() {}

  /**
   * Returns a connector's flow.
   *
   * @param validation the result of the worker's validation
   * @param waiting whether a source has a known backlog, or a sink has records in an unassigned
   *     partition
   * @param movement the flow derived from Kafka's offsets alone
   * @param topics the findings on the connector's topics or their cluster
   */
  static Flow of(
      ConnectorState connector,
      Validations.Result validation,
      TaskReports.Responses tasks,
      boolean waiting,
      Flow movement,
      List<Finding> topics) {
    if (connector.hasFailed()) {
      return Flow.stalled(Remedy.ofFailure(connector));
    }
    if (connector.isPaused()) {
      return Flow.PAUSED;
    }
    if (connector.countTasks("UNASSIGNED") > 0) {
      return Flow.stalled("a task is assigned to no worker." + REASSIGNMENT);
    }
    TaskReport report = tasks.worst().orElse(null);
    boolean awaitsKafka = report != null && report.code() == TaskReport.Code.AWAITS_KAFKA;
    Flow seen = fromOutside(connector, validation, awaitsKafka, movement, topics);
    Flow reported = report == null ? seen : ofTask(connector, report, seen);
    if (reported.isStalled()) {
      return reported;
    }
    if (tasks.otherRelease() || validation.flow().equals(Flow.OTHER_RELEASE)) {
      return Flow.OTHER_RELEASE;
    }
    if (!tasks.silent().isEmpty()) {
      String silent = "its task does not respond at worker " + String.join(", ", tasks.silent());
      return waiting && (!connector.isSource() || movement.isIdle())
          ? Flow.stalled("messages are waiting, and " + silent + "." + REASSIGNMENT)
          : Flow.unknown(silent + ". That worker is down, or cannot be reached from here.");
    }
    Flow flow =
        tasks.late() && reported.isIdle()
            ? Flow.unknown("its tasks did not respond in time. Raise --timeout.")
            : reported;
    return tasks.reports().stream()
        .filter(TaskReport::isWarning)
        .findFirst()
        .map(warning -> flow.adding(Remedy.after("task " + warning.task() + " " + warning.text())))
        .orElse(flow);
  }

  private static Flow ofTask(ConnectorState connector, TaskReport report, Flow seen) {
    String detail = Remedy.after("task " + report.task() + " " + report.text());
    boolean stalled = seen.isStalled();
    return switch (report.code()) {
      case NO_CONNECTION -> stalled && !connector.isSource() ? seen : Flow.stalled(detail);
      case DROPPING, UNREADABLE_QUEUE -> Flow.stalled(detail);
      // Reports both causes. The cause found earlier, such as a missing topic, is more specific,
      // but the task may be blocked on another topic.
      case AWAITS_KAFKA ->
          stalled
              ? Flow.stalled(seen.detail() + " Its " + detail)
              : connector.mayAwaitTransaction()
                  ? Flow.unknown(detail + " It may only be waiting for the end of a transaction.")
                  : Flow.stalled(detail);
      case BLOCKED, DELIVERS_NOTHING -> stalled ? seen : Flow.stalled(detail);
      // If tasks share a queue, some may be on standby.
      case NOT_RECEIVING ->
          stalled || (connector.sharesQueues() && seen.isFlowing()) ? seen : Flow.stalled(detail);
      case HELD ->
          stalled ? seen : new Flow(seen.isFlowing() ? seen.kind() : Flow.Kind.STALLED, detail);
      case OK -> seen;
    };
  }

  /** Derives the flow from the validation and Kafka's offsets, without the tasks' reports. */
  private static Flow fromOutside(
      ConnectorState connector,
      Validations.Result validation,
      boolean awaitsKafka,
      Flow movement,
      List<Finding> topics) {
    Flow validated = validation.flow();
    boolean refused = validated.isStalled();
    Optional<Finding> missing = topics.stream().filter(Finding::isProblem).findFirst();
    if (awaitsKafka && missing.isPresent()) {
      return Flow.stalled(missing.get().line());
    }
    // A broker error wins over growing offsets, since other producers may write to a source's
    // topic.
    if (refused && !validation.affectsOnlySomeMessages()) {
      return validated;
    }
    if (movement.isStalled()) {
      return refused ? validated : movement;
    }
    boolean flows = connector.isRunning() && movement.isFlowing();
    if (missing.isPresent()) {
      return new Flow(flows ? Flow.Kind.FLOWING : Flow.Kind.STALLED, missing.get().line());
    }
    if (refused) {
      // Despite the validation error, an idle sink is healthy, since it has no lag. An idle source
      // may be stuck writing a dead letter.
      boolean works = flows || (!connector.isSource() && movement.isIdle());
      return works ? new Flow(movement.kind(), validated.detail()) : validated;
    }
    if (!connector.isRunning()) {
      return Flow.unknown("not all its tasks are running yet.");
    }
    if (validated.isUnknown() && !flows) {
      return validated;
    }
    return (movement.isUnknown() && validation.otherCluster().isEmpty()) || topics.isEmpty()
        ? movement
        : new Flow(movement.kind(), topics.get(0).line());
  }
}
