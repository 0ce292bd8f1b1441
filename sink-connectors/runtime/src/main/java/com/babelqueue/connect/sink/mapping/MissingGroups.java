package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Warns, once per setting, when a record has no value for a group, session or routing key template.
 * The message is still sent, so only this warning shows that its order or route is lost.
 * Thread-safe.
 */
final class MissingGroups {

  private static final EscapingLogger LOG = EscapingLogger.of(MissingGroups.class);

  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  void warn(NameTemplate template, RecordOrigin origin, UnaryOperator<String> variables) {
    if (!warned.add(template.setting())) {
      return;
    }
    template.variables().stream()
        .filter(variable -> variables.apply(variable) == null)
        .findFirst()
        .ifPresent(variable ->
            LOG.warn(
                "{} is not applied to the record at {}, which has no value for {}. Such messages can lose"
                    + " their order or route, or all share one group. This is logged once. {}",
                template.setting(),
                origin,
                "${" + variable + "}",
                remedy(variable, variables)));
  }

  private static String remedy(String variable, UnaryOperator<String> variables) {
    boolean inKey = variable.startsWith(TemplateVariables.IN_KEY);
    boolean inBody = variable.startsWith(BodyPath.VARIABLE);
    if ((inKey || inBody)
        && variables.apply(variable.replaceFirst("\\.(\\$\\.)?", ".payload.")) != null) {
      String converter = inKey ? "key.converter" : "value.converter";
      return "The field is inside 'payload', as in JSON with a schema: set "
          + converter
          + "=org.apache.kafka.connect.json.JsonConverter and "
          + converter
          + ".schemas.enable=true";
    }
    if (variable.matches("body\\.(\\$\\.)?(payload\\.)?(after|before)\\..*")) {
      return "A change event has no 'after' for a delete, and no 'before' for an insert:"
          + " use a field of the key, such as ${key.id}";
    }
    if (inKey || variable.equals(TemplateVariables.KEY)) {
      return "Check that every record has such a key, and that key.converter decodes it";
    }
    return inBody
        ? "Check that every value has this field, and that value.converter decodes it"
        : "Check the variable's name, or use a variable that every record has";
  }
}
