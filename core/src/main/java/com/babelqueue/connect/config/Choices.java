package com.babelqueue.connect.config;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef.Recommender;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.jspecify.annotations.Nullable;

/**
 * A validator that also recommends values to user interfaces, and accepts an unset value.
 * Immutable.
 *
 * @param check decides which values are valid; it may accept more than the recommended ones
 */
public record Choices(Validator check, List<?> values) implements Validator, Recommender {
  @Override
  public void ensureValid(String key, @Nullable Object value) {
    if (value != null) {
      check.ensureValid(key, value);
    }
  }

  @Override
  public List<Object> validValues(String key, Map<String, Object> config) {
    return List.copyOf(values);
  }

  @Override
  public boolean visible(String key, Map<String, Object> config) {
    return true;
  }

  @Override
  public String toString() {
    return check.toString();
  }
}
