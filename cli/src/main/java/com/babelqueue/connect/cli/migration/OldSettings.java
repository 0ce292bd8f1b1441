package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The old connector's settings, overridden by {@code --set}. {@link #take} reads a setting and
 * marks it as handled; {@link #unknown} lists the unhandled rest. Used by one thread.
 */
final class OldSettings {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}:]*:[^}]*}");

  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, String> file;
  private final Map<String, String> flags;
  private final Set<String> taken = new HashSet<>();

  /** Maps each alias to the setting's key as the user spelled it. */
  private final Map<String, String> spellings = new HashMap<>();

  OldSettings(Map<String, String> file, Map<String, String> flags) {
    this.file = file;
    this.flags = flags;
    values.putAll(file);
    flags.forEach(
        (key, value) -> values.compute(key, (same, old) -> value.isEmpty() ? null : value));
  }

  /** Whether a value refers to a config provider, so that only the worker knows it. */
  static boolean hasPlaceholder(String value) {
    return PLACEHOLDER.matcher(value).find();
  }

  /** Returns the distinct entries of a list. */
  static List<String> split(String list) {
    return ConnectorSettings.entries(list).stream().distinct().toList();
  }

  /** Returns a trimmed value without marking it as handled; empty if there is none. */
  String peek(String key) {
    return values.getOrDefault(spelling(key), "").strip();
  }

  String take(String key) {
    taken.add(spelling(key));
    return peek(key);
  }

  String take(String key, String fallback) {
    String value = take(key);
    return value.isEmpty() ? fallback : value;
  }

  /** Returns all matching settings, even empty ones, and marks them as handled. */
  Map<String, String> takeAll(String regex) {
    Map<String, String> found = new LinkedHashMap<>(values);
    found.keySet().removeIf(key -> !key.matches(regex));
    found.replaceAll((key, value) -> value.strip());
    taken.addAll(found.keySet());
    flags.keySet().stream().filter(key -> key.matches(regex)).forEach(taken::add);
    return found;
  }

  /**
   * Marks settings that do not affect messages as handled. {@code patterns} holds
   * whitespace-separated regexes.
   */
  void ignore(String patterns) {
    String regex = patterns.strip().replaceAll("\\s+", "|");
    keys(regex).stream().filter(key -> !isForNewConnector(key)).forEach(taken::add);
    spellings.keySet().stream().filter(key -> key.matches(regex)).forEach(this::take);
  }

  /** Marks a setting as handled if its value matches a regex of harmless values. */
  void ignoreIf(String key, String regex) {
    if (peek(key).matches("(?i)" + regex)) {
      take(key);
    }
  }

  List<String> keys(String regex) {
    return values.keySet().stream().filter(key -> key.matches(regex)).toList();
  }

  /** Gives a setting an alias. A setting that had this alias before is marked as handled. */
  void alias(String name, String key) {
    String overridden = spellings.put(name, key);
    if (overridden != null && !overridden.equals(key)) {
      taken.add(overridden);
    }
  }

  /** Corrects or adds a setting, unless {@code --set} names it. */
  void put(String key, String value) {
    if (!isFlag(key)) {
      values.put(key, value);
    }
  }

  /** Replaces a value with an equivalent form, even if the value comes from {@code --set}. */
  void rewrite(String key, String value) {
    values.replace(key, value);
  }

  String spelling(String key) {
    return spellings.getOrDefault(key, key);
  }

  /** Whether {@code --set} gives or removes a setting. */
  boolean isFlag(String key) {
    return flags.containsKey(key);
  }

  /**
   * Whether a setting comes from {@code --set} and is not Camel's. Such a setting is for the new
   * connector unless a {@link Vendor} handles it.
   */
  private boolean isForNewConnector(String key) {
    return isFlag(key) && !key.startsWith("camel.");
  }

  /** Returns the file's value, ignoring {@code --set}; empty if there is none. */
  String inFile(String key) {
    return file.getOrDefault(key, "").strip();
  }

  /** Whether the regex occurs in any value of the file, even a value that {@code --set} removes. */
  boolean mentions(String regex) {
    return file.values().stream().anyMatch(Pattern.compile(regex).asPredicate());
  }

  /** The value that {@code --set} gives; empty if there is none. */
  String flagValue(String key) {
    return flags.getOrDefault(key, "").strip();
  }

  /** Whether a setting comes from {@code --set} and is not in the file. */
  boolean isAdded(String key) {
    return values.containsKey(key) && !file.containsKey(key);
  }

  /** Returns the old settings that the conversion has not handled. */
  List<String> unknown() {
    return values.keySet().stream()
        .filter(key -> !taken.contains(key) && !isForNewConnector(key) && !peek(key).isEmpty())
        .toList();
  }

  /**
   * Applies the unhandled {@code --set} flags to the new connector's settings. An empty value
   * removes a setting.
   */
  void applyFlagsTo(Map<String, String> ours) {
    flags.forEach((key, value) -> {
      // An empty --set for an old setting was applied in the constructor. It must not remove a
      // new setting of the same name.
      boolean onlyOld = key.equals("transforms") || (file.containsKey(key) && !taken.contains(key));
      if (value.isEmpty() && !onlyOld) {
        ours.remove(key);
      } else if (!value.isEmpty() && !taken.contains(key)) {
        ours.put(key, value);
      }
    });
  }
}
