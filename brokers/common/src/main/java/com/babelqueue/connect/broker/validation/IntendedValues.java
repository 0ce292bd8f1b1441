package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.config.StrictValidator;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;

/** Applies the {@link StrictValidator}s of a definition. Stateless. */
final class IntendedValues {

  private IntendedValues() {}

  /** Reports values that parse, but probably do not mean what the user intended. */
  static void check(ConfigDef def, Map<String, String> props, BiConsumer<String, String> problems) {
    for (ConfigValue value : def.validate(props)) {
      ConfigDef.ConfigKey key = def.configKeys().get(value.name());
      if (props.containsKey(value.name())
          && value.value() != null
          && value.errorMessages().isEmpty()
          && key != null
          && key.validator instanceof StrictValidator strict) {
        try {
          strict.ensureIntended(value.name(), value.value());
        } catch (ConfigException e) {
          problems.accept(value.name(), String.valueOf(e.getMessage()));
        }
      }
    }
  }
}
