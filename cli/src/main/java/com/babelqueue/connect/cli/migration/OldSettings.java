package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.rules.ConnectorSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The old connector's settings with those of {@code --set} on top, and which of them are accounted
 * for. Used by one thread.
 */
final class OldSettings {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}:]*:[^}]*}");

  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, String> file;
  private final Map<String, String> flags;
  private final Set<String> taken = new HashSet<>();

  /** The user's spelling of each setting that a vendor asks for by another. */
  private final Map<String, String> spellings = new HashMap<>();

  OldSettings(Map<String, String> file, Map<String, String> flags) {
    this.file = file;
    this.flags = flags;
    values.putAll(file);
    flags.forEach(
        (key, value) -> values.compute(key, (same, old) -> value.isEmpty() ? null : value));
  }

  /** Whether a config provider fills in a part of it, so that only the worker knows the value. */
  static boolean hasPlaceholder(String value) {
    return PLACEHOLDER.matcher(value).find();
  }

  /** The entries of a list setting. */
  static List<String> split(String list) {
    return ConnectorSettings.entries(list).stream().distinct().toList();
  }

  /** The value without accounting for it, stripped as Connect does; empty if there is none. */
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

  /** Takes all that match, also empty ones. */
  Map<String, String> takeAll(String regex) {
    Map<String, String> found = new LinkedHashMap<>(values);
    found.keySet().removeIf(key -> !key.matches(regex));
    found.replaceAll((key, value) -> value.strip());
    taken.addAll(found.keySet());
    flags.keySet().stream().filter(key -> key.matches(regex)).forEach(taken::add);
    return found;
  }

  /**
   * Accounts for settings without an effect on messages: regular expressions between whitespace.
   */
  void ignore(String patterns) {
    String any = patterns.strip().replaceAll("\\s+", "|");
    keys(any).stream().filter(key -> !isForNewConnector(key)).forEach(taken::add);
    spellings.keySet().stream().filter(key -> key.matches(any)).forEach(this::take);
  }

  /** Accounts for a setting only if it has a value that changes nothing. */
  void ignoreIf(String key, String regex) {
    if (peek(key).matches("(?i)" + regex)) {
      take(key);
    }
  }

  List<String> keys(String regex) {
    return values.keySet().stream().filter(key -> key.matches(regex)).toList();
  }

  /** Makes a setting known by another name, in place of any that had this name before. */
  void alias(String name, String key) {
    String overridden = spellings.put(name, key);
    if (overridden != null && !overridden.equals(key)) {
      taken.add(overridden);
    }
  }

  /** Corrects or adds a setting, unless {@code --set} has decided on it. */
  void put(String key, String value) {
    if (!isFlag(key)) {
      values.put(key, value);
    }
  }

  /** Replaces a value by another form of it, also one from {@code --set}. */
  void rewrite(String key, String value) {
    values.replace(key, value);
  }

  String spelling(String key) {
    return spellings.getOrDefault(key, key);
  }

  /** Whether {@code --set} gives or removes it. */
  boolean isFlag(String key) {
    return flags.containsKey(key);
  }

  /** What {@code --set} gives and no vendor takes is ours, unless it has the name of Camel's. */
  private boolean isForNewConnector(String key) {
    return isFlag(key) && !key.startsWith("camel.");
  }

  /** The value before {@code --set}; empty if there is none. */
  String inFile(String key) {
    return file.getOrDefault(key, "").strip();
  }

  /** Whether a part of any value matches, also of one that {@code --set} removes. */
  boolean mentions(String regex) {
    return file.values().stream().anyMatch(Pattern.compile(regex).asPredicate());
  }

  /** The value that {@code --set} gives; empty if there is none. */
  String flagValue(String key) {
    return flags.getOrDefault(key, "").strip();
  }

  /** Whether only {@code --set} gives it. */
  boolean isAdded(String key) {
    return values.containsKey(key) && !file.containsKey(key);
  }

  /** The file's settings that nothing has accounted for. */
  List<String> unknown() {
    return values.keySet().stream()
        .filter(key -> !taken.contains(key) && !isForNewConnector(key) && !peek(key).isEmpty())
        .toList();
  }

  /**
   * Applies the flags that name no setting of the old connector, and those that remove one of ours.
   */
  void applyFlagsTo(Map<String, String> ours) {
    flags.forEach(
        (key, value) -> {
          // These are gone already. A setting of ours with the same name is the conversion's own.
          boolean onlyOld =
              key.equals("transforms") || (file.containsKey(key) && !taken.contains(key));
          if (value.isEmpty() && !onlyOld) {
            ours.remove(key);
          } else if (!value.isEmpty() && !taken.contains(key)) {
            ours.put(key, value);
          }
        });
  }
}
