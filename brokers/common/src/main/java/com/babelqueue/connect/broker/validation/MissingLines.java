package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.dialect.BrokerDialect;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.GroupRules;
import com.babelqueue.connect.broker.rules.StarterSettings;
import com.babelqueue.connect.logging.PrintableText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Completes the first error about a missing setting with the {@link StarterSettings} as JSON, so
 * that the user's next request is right. It never fails a validation that would pass. Stateless.
 */
final class MissingLines {
  private MissingLines() {}

  /**
   * Adds the offer to a validation's result, if that has an error about a missing setting.
   *
   * @param hasSessions asks the broker; called only if the settings have no other fault
   */
  static void offer(Config checked, ConnectorSettings posted, BooleanSupplier hasSessions) {
    Map<String, String> sessions = forSessions(posted);
    List<String> missing = new ArrayList<>(Converters.KEYS);
    missing.removeIf(posted::has);
    missing.addAll(DemandRules.missing(posted));
    missing.addAll(sessions.keySet());
    List<ConfigValue> wrong = ConfigErrors.in(checked);
    List<ConfigValue> aboutMissing =
        missing.stream()
            .flatMap(key -> wrong.stream().filter(value -> value.name().equals(key)))
            .toList();
    if (aboutMissing.isEmpty()) {
      return;
    }
    Map<String, String> lines = new LinkedHashMap<>();
    if (!sessions.isEmpty() && aboutMissing.containsAll(wrong) && hasSessions.getAsBoolean()) {
      lines.putAll(sessions);
    }
    Map<String, String> completed = new HashMap<>(posted.asMap());
    completed.putAll(lines);
    ConnectorSettings settings = new ConnectorSettings(completed);
    List<Finding> woken = new ArrayList<>(DemandRules.of(settings));
    woken.removeAll(DemandRules.of(posted));
    Finding.refuse(woken, new ConfigErrors(checked));

    String offer = text(settings, lines);
    if (!offer.isEmpty()) {
      List<String> errors = aboutMissing.get(0).errorMessages();
      errors.set(0, RestErrors.joined(errors.get(0), PrintableText.of(offer)));
    }
  }

  /** Returns the line that the settings lack if the queue has sessions, which its name hides. */
  private static Map<String, String> forSessions(ConnectorSettings settings) {
    BrokerDialect broker = settings.broker();
    if (!broker.hasSessions()) {
      return Map.of();
    } else if (settings.isSource()) {
      return broker.readsGroups(settings) ? Map.of() : Map.of(broker.readsGroupsKey(), "true");
    }
    return GroupRules.template(settings).isEmpty()
        ? Map.of(broker.groupKey(), GroupRules.KEY)
        : Map.of();
  }

  /** Adds the starter settings to the lines, and returns the offer; empty without any line. */
  private static String text(ConnectorSettings settings, Map<String, String> lines) {
    List<String> choices = new ArrayList<>(DemandRules.missing(settings));
    choices.removeAll(DemandRules.offers(settings).keySet());
    StarterSettings starter =
        new StarterSettings(settings, settings.text("name"), Set.copyOf(choices));
    lines.putAll(starter.lines());
    List<String> needed = new ArrayList<>();
    List<String> optional = new ArrayList<>();
    lines.forEach((key, value) ->
        (key.contains(".override.") ? optional : needed)
            .add(NativeText.json(key) + ": " + NativeText.json(value)));
    List<String> sentences = new ArrayList<>();
    addList(sentences, "For a new connector, add these lines: ", needed);
    addList(sentences, "Optional, if the worker allows client overrides: ", optional);
    sentences.addAll(starter.notes());
    if (!sentences.isEmpty()) {
      addList(sentences, "These have no right default, so choose their values: ", choices);
    }
    return String.join(" ", sentences);
  }

  private static void addList(List<String> sentences, String opening, List<String> entries) {
    if (!entries.isEmpty()) {
      sentences.add(opening + String.join(", ", entries) + ".");
    }
  }
}
