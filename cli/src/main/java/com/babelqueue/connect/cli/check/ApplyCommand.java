package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.validation.ForeignSettings;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.status.HealthWait;
import com.babelqueue.connect.cli.status.Inspection;
import com.babelqueue.connect.cli.status.ServerOptions;
import com.babelqueue.connect.cli.worker.Worker;
import com.babelqueue.connect.config.WildcardPattern;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code apply}. */
@Command(
    name = "apply",
    description = "Check files, create or update their connectors, and wait for them.",
    footer = {
      "",
      "Exits with 1 if a file has a problem, or a connector does not get healthy.",
      "",
      "Examples:",
      "  babelqueue-connect apply orders.json",
      "  babelqueue-connect apply connectors/ --dry-run"
    })
public final class ApplyCommand implements Callable<Integer> {
  /** Only the broker knows which queues these settings select. */
  private static final Set<String> ROUTES = Set.of("pulsar.topics.pattern", "rabbitmq.routing.key");

  private final Context context;
  private final Terminal terminal;

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "JSON as it is posted, its config object alone, or .properties.")
  Path file = Path.of("");

  @Parameters(
      index = "1..*",
      paramLabel = "MORE",
      description = "Further files. A folder stands for the connector files in it.")
  List<Path> more = new ArrayList<>();

  @Option(
      names = "--no-check",
      order = 1,
      description = "Leave the checking to the worker, which finds less.")
  boolean unchecked;

  @Option(
      names = "--dry-run",
      order = 2,
      description = "Only say what would be created or changed.")
  boolean dryRun;

  @Mixin HealthWait health = new HealthWait();
  @Mixin ServerOptions servers = new ServerOptions();

  public ApplyCommand(Context context) {
    this.context = context;
    this.terminal = context.terminal();
  }

  @Override
  public Integer call() throws InterruptedException {
    FileSet files = new FileSet(terminal, file, more);
    for (FileFindings one : files.files()) {
      if (one.entries().stream().anyMatch(entry -> entry.form() == ConnectorFile.Form.RESOURCE)) {
        throw new CommandFailure(
            one.path()
                + " is for Strimzi, whose operator undoes changes to the worker. Use kubectl apply.");
      }
    }
    try (Inspection inspection = servers.open(context, HealthWait.REUSE)) {
      if (!unchecked) {
        files.check(inspection);
      }
      if (!files.isValid()) {
        files.print(servers.json());
        terminal.note("Nothing was applied.");
        return 1;
      }
      files.files().forEach(one -> one.report().noteWarnings());
      ObjectNode result = JsonNodeFactory.instance.objectNode().put("valid", true);
      terminal.collectJson(files.isSingle() ? null : result.putArray("connectors"));
      int exit = apply(inspection, files);
      terminal.collectJson(null);
      if (servers.json() && !files.isSingle()) {
        terminal.json(result, false);
      }
      return exit;
    }
  }

  /** Waits only after the last change, since one connector may need another to get healthy. */
  private int apply(Inspection inspection, FileSet files) throws InterruptedException {
    Map<String, String> changes = new LinkedHashMap<>();
    for (ConnectorFile.Entry entry : files.entries()) {
      String name = entry.connector().name();
      try {
        changes.put(name, put(inspection.worker(), entry, files.isSingle() ? "" : name + ": "));
      } catch (CommandFailure e) {
        if (!files.isSingle() && !dryRun) {
          changes.forEach((done, change) -> terminal.note(done + ": " + change));
          terminal.note(name + " and the connectors after it were not applied.");
        }
        throw e;
      }
    }
    int exit = 0;
    if (!dryRun) {
      for (Map.Entry<String, String> done : changes.entrySet()) {
        exit |= health.report(terminal, inspection, done.getKey(), done.getValue(), servers.json());
      }
    }
    return exit;
  }

  /**
   * Returns what was done, or would be.
   *
   * @param prefix begins each line about a changed setting
   */
  private String put(Worker worker, ConnectorFile.Entry entry, String prefix)
      throws InterruptedException {
    String name = entry.connector().name();
    Map<String, String> config = entry.connector().config();
    String path = Worker.connector(name) + "/config";
    Worker.Response present = worker.find(path);
    ConnectorState before =
        present.isOk() ? ConnectorState.ofFile(ConnectorState.settings(present.body())) : null;
    List<SettingChange> changed =
        before == null
            ? List.of()
            : SettingChange.between(
                before.view(), entry.connector().view(), worker, terminal.secrets());
    if (dryRun && before == null && present.status() != 404) {
      throw worker.failed(present);
    } else if (dryRun) {
      printPlan(
          name, before == null ? "created" : changed.isEmpty() ? "unchanged" : "updated", changed);
    }
    if (before != null && changed.isEmpty()) {
      // An update would restart the tasks for nothing.
      return "unchanged";
    }
    if (before != null) {
      for (SettingChange change : changed) {
        if (!dryRun) {
          terminal.note(prefix + change.line());
        }
        warnOfLostQueues(change.key(), before, entry.connector());
      }
      warnIfPaused(worker, name);
    }
    if (dryRun) {
      return "";
    }
    if (present.status() == 404 && !entry.initialState().isEmpty()) {
      worker.change(
          "POST",
          "/connectors",
          Map.of("name", name, "config", config, "initial_state", entry.initialState()));
      return "created";
    }
    return worker.change("PUT", path, config).status() == 201 ? "created" : "updated";
  }

  private void printPlan(String name, String change, List<SettingChange> changed) {
    if (servers.json()) {
      ObjectNode result =
          JsonNodeFactory.instance
              .objectNode()
              .put("name", name)
              .put("change", change)
              .put("dry_run", true);
      ArrayNode settings = result.putArray("settings");
      changed.forEach(
          one ->
              settings
                  .addObject()
                  .put("setting", one.key())
                  .put("from", one.from())
                  .put("to", one.to()));
      terminal.json(result, false);
    } else {
      terminal.say(name + ": would be " + (change.equals("unchanged") ? "left unchanged" : change));
      changed.forEach(one -> terminal.say(Terminal.Style.PLAIN, "  ", one.line()));
    }
  }

  /** Connect makes new task settings only after a resume, when the old tasks already run again. */
  private void warnIfPaused(Worker worker, String name) throws InterruptedException {
    String path = Worker.connector(name);
    if (ConnectorState.stateOf(worker.find(path + "/status").body().path("connector"))
        .equals("PAUSED")) {
      terminal.note(
          "warning: %s is paused, and its tasks would resume with the old settings. Stop it first (PUT %s/stop), then resume it."
              .formatted(name, path));
    }
  }

  private void warnOfLostQueues(String key, ConnectorState before, ConnectorState after) {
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
