package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.broker.metrics.TaskProgress;
import com.babelqueue.connect.broker.metrics.TaskProgress.Stage;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.Secrets;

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

  private final Secrets secrets;
  private int healthyPolls;
  private int failedPolls;
  private int pendingPolls;

  Rollout(String change, Secrets secrets) {
    this.change = change;
    this.secrets = secrets;
  }

  /** Judges the connector by a new status, and returns whether its wait has ended. */
  boolean update(BridgeStatus status, ConnectorState connector) {
    boolean unchanged = change.equals("unchanged");
    // A plugin before 1.7.0 reports no progress.
    TaskProgress progress =
        status
            .progress(connector)
            .filter(ignored -> connector.isActive())
            .orElse(new TaskProgress(Stage.DELIVERED, ""));
    Stage stage = progress.stage();
    boolean pending = stage == Stage.PENDING && !unchanged && !connector.commitsByInterval();
    pendingPolls = pending ? pendingPolls + 1 : 0;
    Flow seen = status.flow(connector);
    boolean deadLettered = stage == Stage.DEAD_LETTERED;
    if (!seen.isStalled()
        && (stage == Stage.REFUSED || deadLettered || pendingPolls >= PENDING_POLLS)) {
      String cause = Remedy.after("task " + progress.text());
      // A failure that may predate this command is only a warning.
      boolean earlier = unchanged || (deadLettered && !change.equals("created"));
      seen = earlier ? seen.adding(cause) : Flow.stalled("its " + cause);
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
    healthyPolls = healthy && !(backlog && status.isUnassigned(connector)) ? healthyPolls + 1 : 0;
    failedPolls = connector.hasFailed() ? failedPolls + 1 : 0;
    int needed = unchanged ? 1 : backlog ? BACKLOG_POLLS : HEALTHY_POLLS;
    return failedPolls >= FAILED_POLLS || (healthyPolls >= needed && !pending);
  }
}
