package com.babelqueue.connect.harness;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.connector.Connector;

/**
 * What validation finds wrong with one key.
 *
 * @param errors the messages; never empty
 */
public record ConfigErrors(String key, List<String> errors) {
  private static final String CONNECTION_TIMEOUT = "validate.connection.timeout.ms";

  /** Has each error stay under its exact key, also where no definition has that. */
  static final String AS_COMMAND_LINE = "cli.check.keys";

  /** Copies the messages. */
  public ConfigErrors {
    errors = List.copyOf(errors);
  }

  /** Validates settings outside of a worker, with byte-exact converters unless they name others. */
  public static List<ConfigErrors> of(Connector connector, Map<String, String> settings) {
    Map<String, String> whole = new HashMap<>(settings);
    WorkerSettings.addConverters(whole);
    whole.put(AS_COMMAND_LINE, "true");
    if (connector.config().names().contains(CONNECTION_TIMEOUT)) {
      whole.putIfAbsent(CONNECTION_TIMEOUT, "60000");
    }
    return connector.validate(whole).configValues().stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .map(value -> new ConfigErrors(value.name(), value.errorMessages()))
        .toList();
  }

  /** The same by key, in the order of the connector's definition. */
  public static Map<String, List<String>> byKey(Connector connector, Map<String, String> settings) {
    Map<String, List<String>> errors = new LinkedHashMap<>();
    of(connector, settings).forEach(found -> errors.put(found.key(), found.errors()));
    return errors;
  }
}
