package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.rules.ConnectorSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Finds config provider placeholders that the worker left as they are, which it does in silence
 * when it lacks the provider or the provider lacks the key. Stateless.
 */
final class Placeholders {

  private Placeholders() {}

  /** A message for each such key; it names the provider and nothing else of the value. */
  static Map<String, String> unresolved(
      ConnectorSettings settings, ConfigDef def, List<String> prefixes) {
    Map<String, String> found = new TreeMap<>();
    for (String key : settings.asMap().keySet()) {
      if (def.names().contains(key) || prefixes.stream().anyMatch(key::startsWith)) {
        settings
            .provider(key)
            .ifPresent(
                provider ->
                    found.put(
                        key,
                        "%s has a placeholder ${%s:...} that the worker did not resolve; add %2$s to config.providers of every worker, and check the placeholder's path and key"
                            .formatted(key, provider)));
      }
    }
    return found;
  }
}
