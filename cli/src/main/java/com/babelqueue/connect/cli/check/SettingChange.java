package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.cli.console.Secrets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A setting that {@code apply} changes, without its secrets.
 *
 * @param from null if it was not set
 * @param to null if it is removed
 */
record SettingChange(String key, @Nullable String from, @Nullable String to) {

  /** In the order of their keys. */
  static List<SettingChange> between(
      Map<String, String> before, Map<String, String> after, Secrets secrets) {
    secrets.addSettings(before);
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
        .map(
            key ->
                new SettingChange(
                    key, shown(key, before.get(key), secrets), shown(key, after.get(key), secrets)))
        .toList();
  }

  private static @Nullable String shown(String key, @Nullable String value, Secrets secrets) {
    return value == null ? null : Secrets.isSecret(key) ? Secrets.MASK : secrets.mask(value);
  }

  String line() {
    // Both sides look the same where only a hidden part differs.
    return Secrets.isSecret(key) || Objects.equals(from, to)
        ? key + " changes"
        : key
            + ": "
            + Objects.requireNonNullElse(from, "(not set)")
            + " -> "
            + Objects.requireNonNullElse(to, "(not set)");
  }
}
