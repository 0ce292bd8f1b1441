package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.status.Inspection;
import com.babelqueue.connect.cli.status.ServerOptions;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code check}: the problems of a saved file, or the ACLs that it needs. */
@Command(
    name = "check",
    sortOptions = false,
    abbreviateSynopsis = true,
    description = "Check a connector file with a worker and Kafka; print the problems.",
    footer = {
      "",
      "Examples:",
      "  babelqueue-connect check orders.json",
      "  babelqueue-connect check orders.json --acls",
      "  babelqueue-connect check orders.properties --worker https://connect:8443 \\",
      "      --truststore ca.pem --user admin"
    })
public final class CheckCommand implements Callable<Integer> {
  private final Context context;

  @Parameters(
      paramLabel = "FILE",
      description =
          "JSON as it is posted, its config object alone, .properties, or Strimzi's YAML.")
  Path file = Path.of("");

  @Option(
      names = "--acls",
      order = 1,
      description = "Only print the ACLs that it needs, as arguments of kafka-acls.")
  boolean acls;

  @Mixin ServerOptions servers = new ServerOptions();

  public CheckCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() throws InterruptedException {
    FileCheck check = new FileCheck(context.terminal(), file);
    if (acls) {
      printAcls(check.entries());
      return 0;
    }
    try (Inspection inspection = servers.open(context, Duration.ZERO)) {
      CheckReport report = check.run(inspection);
      report.print(servers.json());
      return report.isValid() ? 0 : 1;
    }
  }

  private void printAcls(List<ConnectorFile.Entry> entries) {
    Set<List<String>> grants = new LinkedHashSet<>();
    Set<String> notes = new LinkedHashSet<>();
    for (ConnectorFile.Entry entry : entries) {
      Acls needed = new Acls(entry.connector());
      grants.addAll(needed.grants());
      notes.addAll(needed.notes());
    }
    Terminal terminal = context.terminal();
    if (servers.json()) {
      ObjectNode result = JsonNodeFactory.instance.objectNode().put("file", file.toString());
      ArrayNode list = result.putArray("acls");
      for (List<String> grant : grants) {
        grant.forEach(list.addArray()::add);
      }
      notes.forEach(result.putArray("notes")::add);
      terminal.json(result, false);
    } else {
      grants.forEach(grant -> terminal.verbatim(Acls.quoted(grant)));
      notes.forEach(terminal::note);
    }
  }
}
