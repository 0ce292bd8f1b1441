package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.broker.metrics.TaskProgress;
import com.babelqueue.connect.broker.metrics.TaskProgress.Stage;
import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.Secrets;
import java.util.List;
import java.util.Set;

/**
 * Tracks one connector's health after {@code apply} or {@code restart}, poll by poll. A RUNNING
 * task may still fail to deliver, so the command also awaits the first message's outcome. For one
 * thread.
 */
final class Rollout {
  /**
   * The number of consecutive healthy polls that end the wait. The first poll may still show the
   * old tasks.
   */
  private static final int HEALTHY_POLLS = 2;

  /**
   * Replaces {@link #HEALTHY_POLLS} while a backlog is possible but no task has received a message.
   * No message may ever arrive, since the backlog may be delayed or belong to another consumer.
   */
  private static final int BACKLOG_POLLS = 5;

  /**
   * The number of consecutive polls after which a first message still in flight counts as a stall.
   */
  private static final int PENDING_POLLS = 5;

  /** The number of consecutive polls with a failed task that end the wait. */
  private static final int FAILED_POLLS = 4;

  /** What the command did, such as "created". */
  final String change;

  Flow flow = Flow.unknown("no worker has started the connector. See the worker's log.");
  boolean healthy;

  /** Whether the latest poll found nothing more to wait for. */
  boolean done;

  /** Why a healthy connector's delivery could not be verified; empty if it could. */
  String unverified = "";

  /** What a connector that has failed goes on doing; empty otherwise. */
  String aftermath = "";

  private final Secrets secrets;
  private int healthyPolls;
  private int failedPolls;
  private int pendingPolls;

  /** Whether any poll has found nothing more to wait for. */
  private boolean passed;

  private boolean hadBacklog;

  Rollout(String change, Secrets secrets) {
    this.change = change;
    this.secrets = secrets;
  }

  /**
   * Judges the connector by a new status, and returns whether it needs no further poll. A changed
   * connector is polled while the command waits, since another may yet give it its first message.
   */
  boolean update(BridgeStatus status, ConnectorState connector) {
    boolean unchanged = change.equals("unchanged");
    boolean deployed = change.matches("created|updated");
    TaskReports.Responses tasks = status.responses(connector);
    boolean allReported = tasks.progress().size() >= connector.tasks().size();
    TaskProgress progress = status.progress(connector);
    Stage stage = progress.stage();
    boolean pending = stage == Stage.PENDING && !unchanged && !connector.commitsByInterval();
    pendingPolls = pending ? pendingPolls + 1 : 0;
    Flow seen = status.flow(connector);
    boolean onlyDeadLetters =
        deployed
            && !seen.isStalled()
            && hasOnlyDeadLetters(
                stage,
                tasks.progress(),
                allReported
                    && (tasks.progress().stream().noneMatch(TaskProgress::mayHideDrops)
                        || connector.setting("transforms").isEmpty()));
    boolean fails = stage == Stage.REFUSED || onlyDeadLetters || pendingPolls >= PENDING_POLLS;
    if (!seen.isStalled() && (fails || progress.undelivered() > 0)) {
      String cause = Remedy.after("task " + progress.text());
      // Strays, and a failure that predates this command, are only a warning.
      if (fails && !unchanged) {
        seen = Flow.stalled("its " + cause);
      } else if (!seen.detail().contains(cause)) {
        seen = seen.adding(cause);
      }
    }
    flow =
        new Flow(
            seen.kind(),
            connector
                .trace()
                .map(trace -> ConnectorState.cause(trace, secrets))
                .orElse(secrets.mask(seen.detail())));
    // Once the tasks run, an unknown flow is printed but counts as healthy.
    healthy = flow.kind() == Flow.Kind.PAUSED || (connector.isRunning() && !flow.isStalled());
    boolean backlog = !unchanged && stage == Stage.NO_MESSAGE && status.mayHaveBacklog(connector);
    // Dead letters do not restart the count, since they may be those of an update's old task.
    boolean counts = (healthy || onlyDeadLetters) && !(backlog && status.isUnassigned(connector));
    healthyPolls = counts ? healthyPolls + 1 : 0;
    failedPolls = connector.hasFailed() ? failedPolls + 1 : 0;
    int needed = unchanged ? 1 : backlog ? BACKLOG_POLLS : HEALTHY_POLLS;
    // A backlog that appears after the connector has passed gets one poll to reach a task.
    boolean waited = passed ? hadBacklog || !backlog : healthyPolls >= needed;
    hadBacklog = backlog;
    done = failedPolls >= FAILED_POLLS || (healthy && waited && !pending);
    passed |= done;

    unverified = "";
    aftermath = "";
    if (onlyDeadLetters
        || (!healthy
            && tasks.reports().stream().anyMatch(task -> task.code() == Code.DELIVERS_NOTHING))) {
      aftermath = ofDeadLetters(connector);
    } else if (deployed && !healthy) {
      aftermath = "stays deployed with these settings.";
    } else if (deployed && !allReported && connector.isBridge()) {
      unverified =
          tasks.silent().isEmpty()
              ? "a task did not report within --timeout, or its plugin is older than 1.7.0"
              : "no report came from a worker that may be unreachable from here, "
                  + String.join(", ", tasks.silent());
    }
    return unchanged && done;
  }

  /**
   * Whether the dead letters point to wrong settings. One is enough for a new connector that has no
   * other outcome; otherwise they must be more than strays. They must also outnumber the filtered
   * messages. Both are summed, so that it does not matter which task got which message.
   *
   * @param countIsExact false if a task is unaccounted for, or a transform may have dropped
   *     messages that its plugin does not report
   */
  boolean hasOnlyDeadLetters(Stage stage, List<TaskProgress> tasks, boolean countIsExact) {
    long deadLetters = tasks.stream().mapToLong(TaskProgress::undelivered).sum();
    return deadLetters > tasks.stream().mapToLong(TaskProgress::dropped).sum()
        && ((change.equals("created") && !passed && stage == Stage.DEAD_LETTERED)
            || (stage != Stage.DELIVERED && countIsExact && deadLetters > TaskProgress.MAX_STRAYS));
  }

  private static String ofDeadLetters(ConnectorState connector) {
    String topics =
        connector.view().is(Keys.POISON_POLICY, "reject")
            ? "the broker's dead-letter queue"
            : String.join(
                " or ", connector.namedDeadLetterTopics(Set.copyOf(connector.list(Keys.TOPICS))));
    return "is still %s into dead letters. Look for them in %s, and redrive them after the fix."
        .formatted(
            connector.isSource() ? "emptying its queue" : "turning its records",
            topics.isEmpty() ? "the topic or queue that the worker's log names" : topics);
  }
}
