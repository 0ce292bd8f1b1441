package com.babelqueue.connect.broker;

import com.babelqueue.connect.logging.PrintableText;
import java.util.List;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Collects messages under the keys at fault, in the form the worker's REST interface shows, as
 * {@link PrintableText}: they repeat values and what a broker said. For one thread.
 */
public final class ConfigErrors {
  private final Config config;

  /**
   * @param config what every key's own validator found; receives the messages
   */
  public ConfigErrors(Config config) {
    this.config = config;
    config.configValues().forEach(value -> value.errorMessages().replaceAll(PrintableText::of));
  }

  /**
   * Blames a key; one the definition does not know is added.
   *
   * @param key the setting's name
   * @param message what is wrong, without any secret value
   */
  public void add(String key, String message) {
    // Whoever posts a connector gets the messages only, without their keys.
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

  /** Whether any key has been blamed, by whomever. */
  public boolean any() {
    return !in(config).isEmpty();
  }

  /** The entries that have an error. */
  public static List<ConfigValue> in(Config result) {
    return result.configValues().stream().filter(one -> !one.errorMessages().isEmpty()).toList();
  }
}
