package com.babelqueue.connect.cli.migration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The transforms of the new connector: the old connector's transforms, plus any that the conversion
 * adds.
 */
final class Transforms {
  static final String KAFKA_PACKAGE = "org.apache.kafka.connect.transforms.";

  private final Conversion conversion;

  Transforms(Conversion conversion) {
    this.conversion = conversion;
  }

  List<String> aliases() {
    return OldSettings.split(conversion.get("transforms")).stream()
        .filter(alias -> !get(alias, "type").isEmpty())
        .toList();
  }

  String get(String alias, String option) {
    return conversion.get("transforms." + alias + "." + option);
  }

  /** Returns the first transform that may read or change the key; empty for none. */
  String firstOnKey() {
    return firstExcept(KAFKA_PACKAGE + ".*\\$Value|.*\\.kafkaconnector\\..*\\$Value");
  }

  /** Returns the first transform that may read or change the value; empty for none. */
  String firstOnValue() {
    return firstExcept(KAFKA_PACKAGE + ".*\\$Key");
  }

  private String firstExcept(String others) {
    String neither =
        "(" + KAFKA_PACKAGE + ")?(RegexRouter|TimestampRouter|Filter|InsertHeader|DropHeaders)";
    return aliases().stream()
        .filter(alias -> !get(alias, "type").matches(neither + "|" + others))
        .findFirst()
        .orElse("");
  }

  /** Whether a transform is of this type and applies to every record. */
  boolean is(String alias, String type) {
    return ("." + get(alias, "type")).endsWith("." + type) && get(alias, "predicate").isEmpty();
  }

  /** Whether any setting of a configured transform contains this text. */
  boolean mentions(String text) {
    return conversion.ours.keySet().stream()
        .filter(key -> conversion.get(key).contains(text))
        .anyMatch(key ->
            aliases().stream().anyMatch(alias -> key.startsWith("transforms." + alias + ".")));
  }

  /** Removes the transforms whose {@code type} setting was removed with {@code --set}. */
  void removeUntyped() {
    for (String alias : OldSettings.split(conversion.get("transforms"))) {
      if (get(alias, "type").isEmpty() && conversion.old.isFlag("transforms." + alias + ".type")) {
        remove(alias);
      }
    }
  }

  void remove(String alias) {
    conversion.removeAll("transforms." + alias + ".");
    List<String> rest = aliases();
    conversion.ours.compute(
        "transforms", (key, all) -> rest.isEmpty() ? null : String.join(",", rest));
  }

  /**
   * Inserts a transform. Its options from {@code --set} take precedence.
   *
   * @param options alternating names and values; an empty value is left out
   */
  void add(int position, String alias, String type, String... options) {
    List<String> all = new ArrayList<>(aliases());
    all.add(position, alias);
    conversion.set("transforms", String.join(",", all));
    conversion.set("transforms." + alias + ".type", type);
    for (int i = 0; i < options.length; i += 2) {
      if (get(alias, options[i]).isEmpty()) {
        conversion.set("transforms." + alias + "." + options[i], options[i + 1]);
      }
    }
  }

  /**
   * Inserts a RegexRouter for each topic to rename.
   *
   * @param prefix the prefix of topics not yet renamed, which keeps a topic from being renamed
   *     twice
   * @param fallback the new name of all other topics; empty for none
   */
  void route(int position, String prefix, Map<String, String> names, String fallback) {
    Map<String, String> routes = new LinkedHashMap<>();
    names.forEach((from, to) -> routes.put(Pattern.quote(prefix + from), to));
    if (!fallback.isEmpty()) {
      routes.put(Pattern.quote(prefix) + ".*", fallback);
    }
    int count = 0;
    for (Map.Entry<String, String> route : routes.entrySet()) {
      String to = route.getValue();
      add(
          position + count,
          "formerRoute" + (count + 1),
          KAFKA_PACKAGE + "RegexRouter",
          "regex",
          route.getKey(),
          "replacement",
          OldSettings.hasPlaceholder(to) ? to : Matcher.quoteReplacement(to));
      count++;
    }
  }

  /**
   * Forces all records to the given topic. Inserts a RegexRouter after the last router or
   * third-party transform, if there is any.
   */
  void endAt(String topic) {
    List<String> all = aliases();
    for (int i = all.size() - 1; i >= 0; i--) {
      String type = get(all.get(i), "type");
      if (type.contains("Rout")
          || !(type.startsWith(KAFKA_PACKAGE) || type.startsWith("com.babelqueue."))) {
        add(
            i + 1,
            "chosenTopic",
            KAFKA_PACKAGE + "RegexRouter",
            "regex",
            ".+",
            "replacement",
            topic);
        conversion.note(
            "The transform chosenTopic sends every record to "
                + topic
                + ", whatever topic your transforms choose.");
        return;
      }
    }
  }

  /**
   * Asks the user to fix each transform that uses a class, field or header that only the old
   * connector had.
   */
  void refuseThoseNaming(String regex) {
    Pattern gone = Pattern.compile("(?<!\\w)(" + regex + ")(?!\\w)");
    for (String alias : aliases()) {
      String own = "transforms." + alias + ".";
      String predicate = "predicates." + get(alias, "predicate") + ".";
      conversion.ours.forEach((key, value) -> {
        if ((key.startsWith(own) || key.startsWith(predicate))
            && !key.matches(".*\\.(regex|replacement|pattern|predicate|exclude|blacklist)")) {
          gone.matcher(value)
              .results()
              .map(MatchResult::group)
              .filter(name -> !isCarried(name))
              .findFirst()
              .ifPresent(name ->
                  conversion.ask(
                      "The transform %s needs %s, which only the old connector has. Change the transform in the file, or drop the transform: --set %stype="
                          .formatted(alias, name, own)));
        }
      });
    }
  }

  /** Whether a setting of the new connector reads or renames this header. */
  private boolean isCarried(String header) {
    Map<String, String> settings = new LinkedHashMap<>(conversion.ours);
    conversion.old.applyFlagsTo(settings);
    return settings.values().stream().anyMatch(value -> value.contains("${header." + header + "}"))
        || OldSettings.split(settings.getOrDefault("headers.rename", "").replace('=', ','))
            .contains(header);
  }
}
