package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.validation.ForeignSettings;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.status.HealthWait;
import com.babelqueue.connect.cli.status.Inspection;
import com.babelqueue.connect.cli.status.ServerOptions;
import com.babelqueue.connect.cli.worker.Worker;
import com.babelqueue.connect.config.WildcardPattern;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code apply}. */
@Command(
    name = "apply",
    sortOptions = false,
    abbreviateSynopsis = true,
    description = "Check a file, create or update its connector, and wait for it.",
    footer = {
      "",
      "Exits with 1 if the file has a problem, or the connector does not get healthy.",
      "",
      "Example:",
      "  babelqueue-connect apply orders.json"
    })
public final class ApplyCommand implements Callable<Integer> {
  /** Only the broker knows which queues these settings select. */
  private static final Set<String> ROUTES = Set.of("pulsar.topics.pattern", "rabbitmq.routing.key");

  private final Context context;

  @Parameters(
      paramLabel = "FILE",
      description = "JSON as it is posted, its config object alone, or .properties.")
  Path file = Path.of("");

  @Option(
      names = "--no-check",
      order = 1,
      description = "Leave the checking to the worker, which finds less.")
  boolean unchecked;

  @Mixin HealthWait health = new HealthWait();
  @Mixin ServerOptions servers = new ServerOptions();

  public ApplyCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() throws InterruptedException {
    FileCheck check = new FileCheck(context.terminal(), file);
    ConnectorFile.Entry entry = check.entries().get(0);
    if (entry.form() == ConnectorFile.Form.RESOURCE) {
      throw new CommandFailure(
          file
              + " is for Strimzi, whose operator undoes changes to the worker. Use kubectl apply.");
    }
    try (Inspection inspection = servers.open(context, HealthWait.REUSE)) {
      if (!unchecked) {
        CheckReport report = check.run(inspection);
        if (!report.isValid()) {
          report.print(servers.json());
          context.terminal().note("Nothing was applied.");
          return 1;
        }
        report.noteWarnings();
      }
      String change = put(inspection.worker(), entry);
      return health.report(
          context.terminal(), inspection, entry.connector().name(), change, servers.json());
    }
  }

  /** Returns what was done. */
  private String put(Worker worker, ConnectorFile.Entry entry) throws InterruptedException {
    String name = entry.connector().name();
    Map<String, String> config = entry.connector().config();
    String path = Worker.connector(name) + "/config";
    Worker.Response present = worker.find(path);
    if (present.status() == 404 && !entry.initialState().isEmpty()) {
      worker.change(
          "POST",
          "/connectors",
          Map.of("name", name, "config", config, "initial_state", entry.initialState()));
      return "created";
    }
    if (present.isOk() && ConnectorState.settings(present.body()).equals(config)) {
      // An update would restart the tasks for nothing.
      return "unchanged";
    }
    if (present.isOk()) {
      noteChanges(
          ConnectorState.ofFile(ConnectorState.settings(present.body())), entry.connector());
      warnIfPaused(worker, name);
    }
    return worker.change("PUT", path, config).status() == 201 ? "created" : "updated";
  }

  /** Connect makes new task settings only after a resume, when the old tasks already run again. */
  private void warnIfPaused(Worker worker, String name) throws InterruptedException {
    String path = Worker.connector(name);
    if (ConnectorState.stateOf(worker.find(path + "/status").body().path("connector"))
        .equals("PAUSED")) {
      context
          .terminal()
          .note(
              "warning: %s is paused, and its tasks would resume with the old settings. Stop it first (PUT %s/stop), then resume it."
                  .formatted(name, path));
    }
  }

  private void noteChanges(ConnectorState before, ConnectorState after) {
    Terminal terminal = context.terminal();
    terminal.secrets().addSettings(before.config());
    Set<String> keys = new TreeSet<>(before.config().keySet());
    keys.addAll(after.config().keySet());
    keys.removeIf(key -> Objects.equals(before.config().get(key), after.config().get(key)));
    for (String key : keys) {
      terminal.note(
          Secrets.isSecret(key)
              ? key + " changes"
              : key
                  + ": "
                  + terminal.secrets().mask(before.config().getOrDefault(key, "(not set)"))
                  + " -> "
                  + terminal.secrets().mask(after.config().getOrDefault(key, "(not set)")));
      if (key.equals(before.view().broker().queueKey(before.isSource()))
          || key.matches("(?!redrive|work)\\w+\\.(queues?|entity|exchange)")) {
        before.list(key).stream()
            .filter(
                queue ->
                    successors(key, before, after)
                        .noneMatch(kept -> new WildcardPattern(kept).matches(queue)))
            .forEach(
                queue ->
                    terminal.note(
                        "warning: %s will no longer be %s. If you meant to add a connector, restore this one and give the new one another name."
                            .formatted(queue, before.isSource() ? "read" : "written")));
      } else if (ROUTES.contains(key) && before.isOurs() && !before.setting(key).isEmpty()) {
        terminal.note(
            "warning: The queues of the old %s may no longer be %s. If you meant to add a connector, restore this one and give the new one another name."
                .formatted(key, before.isSource() ? "read" : "written"));
      }
    }
  }

  /** The queues that take the place of those in an old setting, which may be another project's. */
  private static Stream<String> successors(
      String key, ConnectorState before, ConnectorState after) {
    if (before.isOurs()) {
      return after.list(key).stream();
    }
    // Without an equivalent, nothing is known to be lost.
    return ForeignSettings.ours(key, before.isSource())
        .map(after::list)
        .orElse(before.list(key))
        .stream();
  }
}
