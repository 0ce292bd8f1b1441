package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.worker.Worker;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A setting that {@code apply} changes. The old and new values are masked unless both are safe to
 * print.
 *
 * @param from the old value; null if there was none
 * @param to the new value; null if the setting is removed
 */
record SettingChange(String key, @Nullable String from, @Nullable String to) {

  /** Returns the changed settings, sorted by key. */
  static List<SettingChange> between(
      ConnectorSettings before, ConnectorSettings after, Worker worker, Secrets secrets)
      throws InterruptedException {
    secrets.addSettings(before.asMap());
    if (before.asMap().equals(after.asMap())) {
      return List.of();
    }
    PublicSettings publicBefore = new PublicSettings(worker, before);
    PublicSettings publicAfter = new PublicSettings(worker, after);
    return Stream.concat(before.asMap().keySet().stream(), after.asMap().keySet().stream())
        .distinct()
        .sorted()
        .map(key -> new SettingChange(key, before.asMap().get(key), after.asMap().get(key)))
        .filter(change -> !Objects.equals(change.from, change.to))
        .map(change ->
            publicBefore.isPublic(change.key, secrets) && publicAfter.isPublic(change.key, secrets)
                ? change
                : change.masked())
        .toList();
  }

  private SettingChange masked() {
    return new SettingChange(
        key, from == null ? null : Secrets.MASK, to == null ? null : Secrets.MASK);
  }

  String line() {
    return equals(masked())
        ? key + " changes"
        : key
            + ": "
            + Objects.requireNonNullElse(from, "(not set)")
            + " -> "
            + Objects.requireNonNullElse(to, "(not set)");
  }
}
