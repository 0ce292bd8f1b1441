package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.console.Terminal.Style;
import com.babelqueue.connect.cli.console.Times;
import com.babelqueue.connect.cli.worker.Worker;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Waits until a connector that was just changed is healthy, or says why it is not. */
public final class HealthWait {
  /** How long the result of a validation stands meanwhile. */
  public static final Duration REUSE = Duration.ofSeconds(3);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The first may still show the tasks from before the change. */
  private static final int HEALTHY_LOOKS = 2;

  private static final int FAILED_LOOKS = 4;

  @Option(
      names = "--wait",
      order = 5,
      paramLabel = "TIME",
      converter = Times.Span.class,
      description = "How long to wait until it is healthy. Default: 90s.")
  Duration limit = Duration.ofSeconds(90);

  /**
   * Returns the exit code.
   *
   * @param change what was done, such as "created"
   * @param json further fields of the result; null for text
   */
  public int report(
      Terminal terminal,
      Inspection inspection,
      String name,
      String change,
      @Nullable ObjectNode json)
      throws InterruptedException {
    terminal.progress(name + ": " + change + ", waiting for its tasks ...");
    BridgeStatus status = await(inspection, name, System.nanoTime() + limit.toNanos());
    Flow flow = Flow.unknown("no worker has started it. See the worker's log.");
    if (status != null) {
      ConnectorState connector = status.connectors().get(0);
      flow = status.flow(connector);
      Optional<String> cause =
          connector.trace().map(trace -> ConnectorState.cause(trace, terminal.secrets()));
      flow = new Flow(flow.kind(), cause.orElse(terminal.secrets().mask(flow.detail())));
    }
    boolean healthy = status != null && isHealthy(status);
    if (json != null) {
      ObjectNode result =
          JsonNodeFactory.instance
              .objectNode()
              .put("name", name)
              .put("change", change)
              .put("healthy", healthy)
              .put("flow", flow.kind().label())
              .put("flow_detail", flow.detail().isEmpty() ? null : flow.detail());
      terminal.json(result.setAll(json), false);
    } else {
      String state = healthy && flow.kind() == Flow.Kind.UNKNOWN ? "running" : flow.kind().label();
      terminal.say(healthy ? Style.GREEN : Style.RED, "", name + ": " + change + ", " + state);
      if (!flow.detail().isEmpty()) {
        terminal.say(Style.PLAIN, "  ", flow.remark());
      }
    }
    return healthy ? 0 : 1;
  }

  /** Null if the worker never listed it. */
  private static @Nullable BridgeStatus await(Inspection inspection, String name, long deadline)
      throws InterruptedException {
    BridgeStatus status = null;
    int healthy = 0;
    int failed = 0;
    do {
      Thread.sleep(PAUSE.toMillis());
      // A new connector has no status until a worker has been assigned to it.
      if (inspection.worker().find(Worker.connector(name) + "/status").isOk()) {
        status = inspection.status(name);
        healthy = isHealthy(status) ? healthy + 1 : 0;
        failed = status.connectors().get(0).hasFailed() ? failed + 1 : 0;
      }
    } while (healthy < HEALTHY_LOOKS && failed < FAILED_LOOKS && System.nanoTime() - deadline < 0);
    return status;
  }

  /** What cannot be found out is said, and is no reason to wait once the tasks run. */
  private static boolean isHealthy(BridgeStatus status) {
    ConnectorState connector = status.connectors().get(0);
    Flow.Kind flow = status.flow(connector).kind();
    return flow == Flow.Kind.PAUSED || (connector.isRunning() && flow != Flow.Kind.STALLED);
  }
}
