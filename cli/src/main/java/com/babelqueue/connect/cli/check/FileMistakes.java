package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.rules.JobIdLists;
import com.babelqueue.connect.broker.rules.RequestsInFlight;
import com.babelqueue.connect.broker.rules.SourceWarnings;
import com.babelqueue.connect.broker.validation.MisreadValues;
import com.babelqueue.connect.broker.validation.SettingsValidation;
import com.babelqueue.connect.broker.validation.UnknownSettings;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.Problem;
import com.babelqueue.connect.cli.console.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds what a worker accepts, and reads otherwise than its writer meant. Stateless. */
final class FileMistakes {

  private FileMistakes() {}

  static List<Problem> in(ConnectorFile.Entry entry) {
    ConnectorState connector = entry.connector();
    List<Problem> problems = new ArrayList<>();
    if (entry.form() == ConnectorFile.Form.UNNAMED_REQUEST) {
      problems.add(
          Problem.of(
              connector.name(),
              "name",
              "The file has config but no name beside it, so a worker refuses it",
              "Write {\"name\": ..., \"config\": {...}}."));
    }
    for (Map.Entry<String, String> setting : connector.config().entrySet()) {
      if (entry.form() == ConnectorFile.Form.PROPERTIES) {
        checkSyntax(connector, setting.getKey(), setting.getValue().strip(), problems);
      }
      checkMeaning(connector, setting.getKey(), setting.getValue(), problems);
    }
    if (connector.isOurs() && !connector.setting("redis.queue.type").equalsIgnoreCase("stream")) {
      connector.list(JobIdLists.SETTING).stream()
          .flatMap(key -> JobIdLists.warningOfKey(key).stream())
          .map(text -> Problem.warning(connector.name(), JobIdLists.SETTING, text, ""))
          .forEach(problems::add);
    }
    if (connector.isOurs() && connector.setting("redis.laravel").equalsIgnoreCase("true")) {
      checkLaravelKeys(connector, problems);
    }
    if (connector.isOurs()) {

      RequestsInFlight.warning(connector.config())
          .filter(text -> connector.isSource())
          .map(text -> Problem.warning(connector.name(), RequestsInFlight.IN_FLIGHT, text, ""))
          .ifPresent(problems::add);
      SettingsValidation.advice(connector.config())
          .forEach((key, text) -> problems.add(Problem.warning(connector.name(), key, text, "")));
    }
    if (connector.isOurs() && connector.isSource()) {
      SourceWarnings.of(connector.config())
          .forEach((key, text) -> problems.add(Problem.warning(connector.name(), key, text, "")));
    }
    return problems;
  }

  private static void checkSyntax(
      ConnectorState connector, String key, String value, List<Problem> problems) {
    // A password, a selector or another connector's query may really be written so.
    boolean possible =
        Secrets.isSecret(key)
            || key.matches(".*selector|transforms\\..*")
            || !(connector.isOurs() || key.equals(ConnectorFile.CLASS));
    if (MisreadValues.isQuoted(value)) {
      problems.add(
          new Problem(
              connector.name(),
              key,
              "The value has quotes, which in a .properties file are part of it",
              "Remove them.",
              possible && !connector.setting(ConnectorFile.CLASS).matches("[\"'].*")));
    } else if (MisreadValues.hasComment(value)) {
      problems.add(
          new Problem(
              connector.name(),
              key,
              "The value has a #, and in a .properties file what follows is part of it",
              "Move the comment to a line of its own.",
              possible));
    }
  }

  private static void checkMeaning(
      ConnectorState connector, String key, String value, List<Problem> problems) {
    Optional<String> variable = MisreadValues.shellVariable(value);
    if (variable.isPresent()) {
      // Files are often checked before a deployment fills them in.
      // Without braces it may as well be a real password, also in a URI, which is not shown.
      boolean hidden =
          (Secrets.isSecret(key) || value.contains("@"))
              && !value.contains("${" + variable.get() + "}");
      problems.add(
          Problem.warning(
              connector.name(),
              key,
              "The value has a shell variable, which a worker uses as it is written",
              "Write ${env:%s}, and add env to the worker's config.providers."
                  .formatted(hidden ? "NAME" : variable.get())));
    }
    UnknownSettings.unlisted(key, connector.config())
        .ifPresent(
            step ->
                problems.add(
                    Problem.warning(
                        connector.name(),
                        key,
                        "%s is not listed in %s, so it is ignored"
                            .formatted(step.alias(), step.chain()),
                        "Add %s to %s.".formatted(step.alias(), step.chain()))));
  }

  private static void checkLaravelKeys(ConnectorState connector, List<Problem> problems) {
    for (String setting : List.of(JobIdLists.SETTING, "redis.queue")) {
      connector.list(setting).stream()
          // A wildcard, a template or a config provider may supply the rest of the key.
          .filter(key -> !key.contains("*") && !key.contains("${"))
          .flatMap(key -> JobIdLists.warningOfLaravelKey(setting, key).stream())
          .forEach(text -> problems.add(Problem.warning(connector.name(), setting, text, "")));
    }
  }
}
