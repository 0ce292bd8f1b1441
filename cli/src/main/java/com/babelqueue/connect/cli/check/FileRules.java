package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.ConverterRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SettingRules;
import com.babelqueue.connect.broker.rules.dialect.DialectRules;
import com.babelqueue.connect.broker.validation.MisreadValues;
import com.babelqueue.connect.broker.validation.UnknownSettings;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.offline.TransformSteps;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the mistakes in a connector file that need no server to detect, such as values that a
 * worker accepts but misreads. Stateless.
 */
final class FileRules {

  private FileRules() {}

  static List<Finding> in(ConnectorFile.Entry entry) {
    ConnectorState connector = entry.connector();
    List<Finding> problems = new ArrayList<>(entry.ambiguities());
    if (entry.form() == ConnectorFile.Form.UNNAMED_REQUEST) {
      problems.add(
          Finding.problem(
              "name",
              "The file has config but no name beside it, so a worker refuses it",
              "Write {\"name\": ..., \"config\": {...}}."));
    }
    connector
        .config()
        .forEach((key, value) -> {
          if (entry.form() == ConnectorFile.Form.PROPERTIES) {
            checkSyntax(connector, key, value.strip(), problems);
          }
          checkMeaning(connector, key, value, problems);
        });
    for (String transform : connector.list(Keys.TRANSFORMS)) {
      TransformSteps.unlistedPredicate(connector.view(), transform).ifPresent(problems::add);
    }
    if (connector.isOurs()) {
      problems.addAll(DialectRules.ask(rules -> rules.ofFile(connector.view())));
      problems.addAll(SettingRules.of(connector.view(), false));
    } else {
      problems.addAll(ConverterRules.ofForeign(connector.view()));
    }
    return problems;
  }

  private static void checkSyntax(
      ConnectorState connector, String key, String value, List<Finding> problems) {
    // A password, a selector or a third-party connector's query may really contain quotes or a #.
    boolean possible =
        Secrets.isSecret(key)
            || key.matches(".*selector|transforms\\..*")
            || !(connector.isOurs() || key.equals(Keys.CLASS));
    if (MisreadValues.isQuoted(value)) {
      problems.add(
          Finding.problem(
                  key,
                  "The value has quotes, which in a .properties file are part of the value",
                  "Remove the quotes.")
              .warningIf(possible && !connector.setting(Keys.CLASS).matches("[\"'].*")));
    } else if (MisreadValues.hasComment(value)) {
      problems.add(
          Finding.problem(
                  key,
                  "The value has a #, and in a .properties file what follows is part of the value",
                  "Move the comment to a line of its own.")
              .warningIf(possible));
    }
  }

  private static void checkMeaning(
      ConnectorState connector, String key, String value, List<Finding> problems) {
    Optional<String> variable = MisreadValues.shellVariable(value);
    if (variable.isPresent()) {
      // Only a warning, since files are often checked before a deployment fills in their variables.
      // In a secret or a URI, $NAME without braces may be a real password, so the name is not
      // printed.
      boolean hidden =
          (Secrets.isSecret(key)
                  || Secrets.holdsHeaderValue(key, connector.config())
                  || value.contains("@"))
              && !value.contains("${" + variable.get() + "}");
      problems.add(
          Finding.warning(
              key,
              "The value has a shell variable, which a worker does not expand",
              "Write ${env:%s}, and add env to the worker's config.providers."
                  .formatted(hidden ? "NAME" : variable.get())));
    }
    UnknownSettings.unlisted(key, connector.config())
        .ifPresent(step ->
            problems.add(
                Finding.warning(
                    key,
                    "%s is not listed in %s, so it is ignored"
                        .formatted(step.alias(), step.chain()),
                    "Add %s to %s.".formatted(step.alias(), step.chain()))));
  }
}
