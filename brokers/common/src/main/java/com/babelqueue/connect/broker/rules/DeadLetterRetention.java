package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The {@code topic.creation} group with which Connect creates a source's dead-letter topics without
 * a time limit. A dead letter there is the only copy of its message. Stateless.
 */
public final class DeadLetterRetention {
  /** The key that lists the groups. */
  public static final String GROUPS = "topic.creation.groups";

  /** The prefix of the group's keys. */
  public static final String GROUP = "topic.creation.dead.";

  /** The group's key for the retention. */
  public static final String RETENTION = GROUP + "retention.ms";

  /** The retention without a limit. */
  public static final String FOR_EVER = "-1";

  private static final String NAME = "dead";
  private static final String VARIABLE = "\\$\\{[^}]*}";

  private DeadLetterRetention() {}

  /**
   * Returns the lines that a new source lacks, if Connect creates its topics. The group comes after
   * the source's own groups, which therefore win.
   *
   * @param chosen the keys that the user has set or removed
   */
  public static Map<String, String> missing(ConnectorSettings source, Set<String> chosen) {
    if (source.list(GROUPS).contains(NAME)
        || source.isUnknown(GROUPS)
        || (chosen.contains(GROUPS) && !source.has(GROUPS))
        // It refuses a topic without a time limit.
        || KafkaSettings.isEventHubs(source.text(KafkaSettings.BOOTSTRAP_SERVERS))) {
      return Map.of();
    }
    Map<String, String> missing = new LinkedHashMap<>(lines(source));
    missing
        .keySet()
        .removeIf(key -> !key.equals(GROUPS) && (chosen.contains(key) || source.has(key)));
    if (source.has(GROUPS)) {
      missing.replace(GROUPS, source.text(GROUPS) + "," + NAME);
    }
    return missing;
  }

  /** Returns the group's settings; none if the source writes no dead letters, or hides where. */
  public static Map<String, String> lines(ConnectorSettings source) {
    SourceTopics topics = new SourceTopics(source);
    if (source.isUnknown(Keys.DEAD_LETTER_TOPIC)
        || (!topics.mayTakeDeadLetters()
            && source.transforms().steps().stream().noneMatch(Step::makesDeadLetters))) {
      return Map.of();
    }
    // The general form comes first, so that it still holds after a change of kafka.topic.
    List<String> included =
        new ArrayList<>(
            List.of(regexOf(source.deadLetterTopic(Keys.DEAD_LETTER_TOPIC, "*"), ".*")));
    for (String template : topics.deadLetterTemplates(source.queues())) {
      if (!matchesAny(template, included)) {
        included.add(regexOf(template, ".*"));
      }
    }
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put(GROUPS, NAME);
    lines.put(GROUP + "include", String.join(",", included));
    List<String> excluded =
        workTopics(source, topics).stream()
            .filter(topic -> matchesAny(topic, included))
            .map(topic -> regexOf(topic, "[^.]*"))
            .toList();
    if (!excluded.isEmpty()) {
      lines.put(GROUP + "exclude", String.join(",", excluded));
    }
    lines.put(RETENTION, FOR_EVER);
    // A group inherits only the default group's partitions and replication factor.
    source.withPrefix("topic.creation.default.").entrySet().stream()
        .filter(own ->
            !own.getKey()
                .matches("partitions|replication.factor|include|exclude|retention.*|cleanup.*"))
        .sorted(Map.Entry.comparingByKey())
        .forEach(own -> lines.put(GROUP + own.getKey(), own.getValue()));
    return lines;
  }

  /** Returns the topics of ordinary records, with the wildcards of their queues. */
  private static List<String> workTopics(ConnectorSettings source, SourceTopics topics) {
    List<String> names = new ArrayList<>(topics.targets());
    source.queues().stream()
        .filter(queue -> queue.contains("*"))
        .map(queue -> source.text(Keys.KAFKA_TOPIC).replace("${queue}", queue))
        .filter(topic -> !names.contains(topic))
        .forEach(names::add);
    return names;
  }

  private static boolean matchesAny(String template, List<String> regexes) {
    return regexes.stream().anyMatch(template.replaceAll(VARIABLE + "|\\*", "x")::matches);
  }

  private static String regexOf(String template, String anyText) {
    return template
        .replaceAll(VARIABLE, "*")
        // No topic has any other character, and a regex could fail on it.
        .replaceAll("[^\\w.*-]", "_")
        .replace(".", "[.]")
        .replace("*", anyText);
  }
}
