package com.babelqueue.connect.config;

import org.apache.kafka.common.config.ConfigDef;

/**
 * A validator that also detects values that parse but would not work as intended. Connect's config
 * validation refuses such a value; a connector that already uses it keeps running, with a warning.
 */
public interface StrictValidator extends ConfigDef.Validator {

  /**
   * Checks a value that {@link #ensureValid} accepted.
   *
   * @param value parsed, never null
   * @throws org.apache.kafka.common.config.ConfigException with the cause and the remedy
   */
  void ensureIntended(String key, Object value);
}
