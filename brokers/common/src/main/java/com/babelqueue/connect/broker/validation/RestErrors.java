package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.questions.CheckKey;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Adapts validation errors for users of Connect's REST API, a Kubernetes operator or a UI.
 * Stateless.
 */
final class RestErrors {

  /**
   * Matches the Connect settings for which our rules report errors, and which every worker defines.
   */
  private static final Pattern CONNECT_KEYS =
      Pattern.compile(
          "(key|value|header)\\.converter|tasks\\.max|transforms(\\.[^.]+\\.type)?|errors\\.tolerance");

  private static final Pattern CONNECT_SOURCE_KEYS =
      Pattern.compile("exactly\\.once\\.support|transaction\\.boundary");
  private static final Pattern CONNECT_SINK_KEYS = Pattern.compile("topics(\\.regex)?");
  private static final Pattern KEY = Pattern.compile("\\w+(\\.\\w+)+");

  private RestErrors() {}

  /**
   * Moves each error of an undefined key to a defined key. Does nothing if the command line
   * requested the validation: the command line shows the errors of any key.
   */
  static void complete(Config checked, Map<String, String> props, ConfigDef def) {
    List<ConfigValue> wrong = ConfigErrors.in(checked);
    if (wrong.isEmpty() || props.keySet().stream().anyMatch(CheckKey::isOne)) {
      return;
    }
    Pattern ofType =
        def.names().contains(Keys.KAFKA_TOPIC) ? CONNECT_SOURCE_KEYS : CONNECT_SINK_KEYS;
    for (ConfigValue value : wrong) {
      String key = value.name();
      // Connect returns a null definition for an undefined key, which breaks some tools.
      if (!def.names().contains(key)
          && !CONNECT_KEYS.matcher(key).matches()
          && !ofType.matcher(key).matches()) {
        checked.configValues().remove(value);
        value
            .errorMessages()
            .forEach(error -> attach(error, nearest(key, error, def), checked, props));
      }
    }
  }

  static String joined(String message, String sentence) {
    return message + (message.matches("(?s).*[.?]") ? " " : ". ") + sentence;
  }

  /**
   * Returns the defined setting under which an undefined key's error is shown: {@code transforms}
   * or {@code kafka.bootstrap.servers} for related keys, else a setting that the error names, else
   * {@code connector.class}.
   */
  private static String nearest(String key, String error, ConfigDef def) {
    if (key.startsWith("transforms.")) {
      return "transforms";
    }
    String text =
        key.startsWith(KafkaSettings.CLIENT_PREFIX) ? KafkaSettings.BOOTSTRAP_SERVERS : error;
    return KEY.matcher(text)
        .results()
        .map(MatchResult::group)
        .filter(def.names()::contains)
        .findFirst()
        .orElse(Keys.CLASS);
  }

  private static void attach(
      String error, String setting, Config checked, Map<String, String> props) {
    List<ConfigValue> values = checked.configValues();
    ConfigValue value =
        values.stream().filter(entry -> entry.name().equals(setting)).findFirst().orElse(null);
    if (value == null) {
      value = new ConfigValue(setting);
      // Set the value too: this entry replaces Connect's entry, and UI forms read the value.
      value.value(
          ConfigDef.parseType(
              setting,
              props.get(setting),
              setting.equals(Keys.CLASS) ? ConfigDef.Type.STRING : ConfigDef.Type.LIST));
      values.add(value);
    }
    value.addErrorMessage(error);
    value.visible(true);
  }
}
