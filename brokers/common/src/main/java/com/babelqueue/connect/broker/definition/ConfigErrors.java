package com.babelqueue.connect.broker.definition;

import com.babelqueue.connect.logging.PrintableText;
import java.util.List;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Collects validation errors under the keys at fault, as the worker's REST API shows them. Each
 * error is escaped as {@link PrintableText}, since it may repeat a value or a broker's response.
 * Not thread-safe.
 */
public final class ConfigErrors {
  private final Config config;

  public ConfigErrors(Config config) {
    this.config = config;
    config.configValues().forEach(value -> value.errorMessages().replaceAll(PrintableText::of));
  }

  /**
   * Adds an error to a key, even if the {@code ConfigDef} does not define that key.
   *
   * @param message what is wrong, without any secret value
   */
  public void add(String key, String message) {
    // The message must name its key, since a REST client that creates a connector sees only the
    // messages.
    String named = PrintableText.of(message.contains(key) ? message : key + ": " + message);
    for (ConfigValue value : config.configValues()) {
      if (value.name().equals(key)) {
        value.addErrorMessage(named);
        value.visible(true);
        return;
      }
    }
    ConfigValue added = new ConfigValue(key);
    added.addErrorMessage(named);
    config.configValues().add(added);
  }

  /** Whether any key has an error, from this collector or a validator. */
  public boolean any() {
    return !in(config).isEmpty();
  }

  public static List<ConfigValue> in(Config result) {
    return result.configValues().stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .toList();
  }
}
