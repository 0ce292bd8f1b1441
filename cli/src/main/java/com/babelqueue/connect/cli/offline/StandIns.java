package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Settings in which made-up values stand for the placeholders of config providers, so that no
 * secret is needed. Each such setting tries the forms of {@link #VALUES} until validation takes
 * one. For one thread.
 */
final class StandIns {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]+:[^}]*}");

  /** Nothing connects to them. After the last, the setting is left out. */
  private static final List<String> VALUES =
      List.of(
          "placeholder",
          "1",
          "placeholder.invalid:1",
          "amqps://placeholder.invalid",
          "rediss://placeholder.invalid",
          "pulsar+ssl://placeholder.invalid:1",
          "https://placeholder.invalid",
          "us-east-1",
          "Endpoint=sb://placeholder.invalid/;SharedAccessKeyName=a;SharedAccessKey=b");

  private final Map<String, String> posted;

  /** For each setting with a placeholder, the index of its current value. */
  private final Map<String, Integer> tried = new TreeMap<>();

  StandIns(ConnectorSettings settings) {
    posted = settings.asMap();
    posted.keySet().stream().filter(settings::isUnknown).forEach(key -> tried.put(key, 0));
  }

  Set<String> keys() {
    return tried.keySet();
  }

  Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(posted);
    tried.forEach(
        (key, index) ->
            settings.computeIfPresent(
                key,
                (same, value) ->
                    index == VALUES.size()
                        ? null
                        : PLACEHOLDER.matcher(value).replaceAll(VALUES.get(index))));
    return settings;
  }

  /** Gives each refused setting its next value, and returns whether any had one. */
  boolean replaceRefused(List<ConfigValue> result) {
    boolean replaced = false;
    for (ConfigValue value : result) {
      if (!value.errorMessages().isEmpty()
          && tried.getOrDefault(value.name(), VALUES.size()) < VALUES.size()) {
        tried.merge(value.name(), 1, Integer::sum);
        replaced = true;
      }
    }
    return replaced;
  }

  /** Whether a finding may be due to a made-up value. */
  boolean mayCause(Finding finding) {
    return keys().stream()
        .anyMatch(key -> finding.setting().equals(key) || finding.cause().contains(key));
  }
}
