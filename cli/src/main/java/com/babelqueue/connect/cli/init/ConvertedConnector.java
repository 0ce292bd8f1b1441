package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.DeadLetterRetention;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.console.TextFile;
import com.babelqueue.connect.cli.migration.Migration;
import com.babelqueue.connect.cli.migration.Redirection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Writes the file that {@link Migration} makes of a third-party connector's file. */
final class ConvertedConnector {
  private final Context context;
  private final Terminal terminal;
  private final InitOptions options;

  ConvertedConnector(Context context, InitOptions options) {
    this.context = context;
    this.terminal = context.terminal();
    this.options = options;
  }

  /** Converts the file, and returns the exit code. */
  int write(Path path) throws IOException, InterruptedException {
    TextFile file = TextFile.read(path);
    ConnectorFile.Entry theirs = ConnectorFile.only(file);
    boolean isResource = theirs.form() == ConnectorFile.Form.RESOURCE;
    boolean edits = isResource && staysResource(new StrimziResource(file));
    Migration migration =
        Migration.of(
            theirs.settings(),
            new Migration.Answers(
                options.name,
                new Redirection(
                    Objects.requireNonNullElse(options.queue, "").strip(),
                    Objects.requireNonNullElse(options.topic, "")),
                options.settings,
                options.worker(),
                options.accepted));
    options.refuseSettingsOfOtherBrokers(migration.broker());
    if (!migration.obstacles().isEmpty()) {
      migration.obstacles().forEach(terminal::error);
      return 1;
    }
    boolean confidential =
        !NewFile.isPublic(path)
            || (options.workerConfig != null && !NewFile.isPublic(options.workerConfig))
            || (edits && new StrimziResource(file).hasSecret());
    Set<String> chosen = new LinkedHashSet<>(options.settings.keySet());
    chosen.addAll(theirs.settings().keySet());
    Map<String, String> config = new LinkedHashMap<>(migration.config());
    ConnectorSettings ours = new ConnectorSettings(config);
    if (ours.isSource() && ours.has(Keys.CREATED_REPLICAS)) {
      config.putAll(DeadLetterRetention.missing(ours, chosen));
    }
    new ConnectorOutput(terminal, options.output)
        .write(
            options.producer.fit(context, config, chosen, options.worker()),
            confidential,
            shown ->
                edits
                    ? edited(new StrimziResource(file), migration, shown)
                    : options
                        .chosenFormat()
                        .write(migration.name(), shown, options.cluster, theirs.initialState()));
    // The notes are not wrapped, so that their flags can be copied.
    terminal.note(migration.notes());
    if (isResource && !edits) {
      terminal.note(
          "The output is not a KafkaConnector resource. To keep it a resource, use --format strimzi");
    } else if (options.chosenFormat() == ConfigFormat.properties
        && !theirs.initialState().isEmpty()) {
      terminal.note("Properties have no initial_state, so the connector starts at once.");
    }
    return 0;
  }

  private String edited(StrimziResource resource, Migration migration, Map<String, String> config) {
    boolean moves = options.spec.commandLine().getParseResult().hasMatchedOption("--cluster");
    String text = resource.with(migration.name(), config, moves ? options.cluster : null);
    if (migration.trial()) {
      // Omits the file's other resources; otherwise kubectl delete -f would also delete production
      // topics and secrets.
      return resource.connectorIn(text);
    }
    if (options.output != null || !terminal.isInteractive()) {
      return text;
    }
    terminal.note("A terminal shows only the KafkaConnector. Write the whole file with --output.");
    return resource.connectorIn(text);
  }

  private boolean staysResource(StrimziResource resource) {
    return options.chosenFormat() == ConfigFormat.strimzi
        || (!options.json
            && options.format == null
            && options.chosenFormat() == ConfigFormat.json
            && (resource.isJson() || !String.valueOf(options.output).endsWith(".json")));
  }
}
