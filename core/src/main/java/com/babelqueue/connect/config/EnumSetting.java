package com.babelqueue.connect.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A setting whose values are the constants of an enum. It is validator, recommender and parser in
 * one, so that the three cannot disagree.
 *
 * <p>Values are written in lower case, with a hyphen for an underscore ({@code DEAD_LETTER} is
 * {@code dead-letter}), and are read in any case. Immutable.
 *
 * @param <E> the enum
 */
public final class EnumSetting<E extends Enum<E>>
    implements ConfigDef.Validator, ConfigDef.Recommender {
  private final Map<String, E> constants;

  private final Map<String, E> aliases;

  private EnumSetting(Map<String, E> constants, Map<String, E> aliases) {
    this.aliases = aliases;
    this.constants = constants;
  }

  /** Returns a setting that accepts each constant under its own name. */
  public static <E extends Enum<E>> EnumSetting<E> of(Class<E> type) {
    return of(type, EnumSetting::text);
  }

  /**
   * Returns a setting that accepts each constant under a custom name.
   *
   * @param text gives the lower-case name of a constant
   */
  public static <E extends Enum<E>> EnumSetting<E> of(Class<E> type, Function<E, String> text) {
    Map<String, E> constants = new LinkedHashMap<>();
    for (E constant : type.getEnumConstants()) {
      constants.put(text.apply(constant), constant);
    }
    return new EnumSetting<>(constants, Map.of());
  }

  /** Returns a copy with lower-case aliases, which are accepted but not recommended. */
  EnumSetting<E> withAliases(Map<String, E> names) {
    return new EnumSetting<>(constants, Map.copyOf(names));
  }

  /** Returns a constant as it is written in a configuration. */
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Parses a value into its constant.
   *
   * @param key the setting, for the error message
   * @throws ConfigException naming the key and the valid values, if {@code value} is none of them
   */
  public E parse(String key, @Nullable String value) {
    String text = value == null ? "" : value.strip().toLowerCase(Locale.ROOT);
    E constant = constants.getOrDefault(text, aliases.get(text));
    if (constant == null) {
      throw new ConfigException(key, value, "must be " + this);
    }
    return constant;
  }

  @Override
  public void ensureValid(String key, @Nullable Object value) {
    parse(key, value == null ? null : value.toString());
  }

  @Override
  public List<Object> validValues(String key, Map<String, Object> config) {
    return List.copyOf(constants.keySet());
  }

  @Override
  public boolean visible(String key, Map<String, Object> config) {
    return true;
  }

  /** Lists the valid values, for errors and the generated reference. */
  @Override
  public String toString() {
    return "one of " + String.join(", ", constants.keySet());
  }
}
