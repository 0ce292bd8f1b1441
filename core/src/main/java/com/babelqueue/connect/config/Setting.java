package com.babelqueue.connect.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Recommender;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one setting, which also reads its typed value from a configuration. Immutable.
 *
 * @param form the key, type, default and validator
 * @param display the label in a user interface
 * @param doc the description, in sentences
 * @param <T> the type of the value, which is null if the setting is unset and has no default
 */
public record Setting<T>(Form<T> form, Importance importance, String display, String doc) {
  /** Defines an optional string, which is null if unset. */
  public static Form<String> text(String key) {
    return text(key, null, null);
  }

  public static Form<String> text(String key, String fallback) {
    return text(key, fallback, null);
  }

  /**
   * Defines a validated string.
   *
   * @param fallback the default; {@code NO_DEFAULT_VALUE} makes the setting required
   * @param check the validator, or null to accept any value; a validator that implements {@code
   *     Recommender} also recommends values
   */
  public static Form<String> text(
      String key, @Nullable Object fallback, @Nullable Validator check) {
    return new Form<>(key, Type.STRING, fallback, check, AbstractConfig::getString);
  }

  /**
   * Defines an optional string that is null if unset or empty, since UIs and templates submit unset
   * values as empty.
   */
  public static Form<String> optionalText(String key) {
    return new Form<>(key, Type.STRING, null, null, Setting::unlessEmpty);
  }

  private static @Nullable String unlessEmpty(AbstractConfig config, String key) {
    String text = config.getString(key);
    return text == null || text.isEmpty() ? null : text;
  }

  /** Defines an optional password, which Connect masks; null if unset. */
  public static Form<Password> secret(String key) {
    return secret(key, null, null);
  }

  /** Defines a password, with the parameters of {@link #text(String, Object, Validator)}. */
  public static Form<Password> secret(
      String key, @Nullable Object fallback, @Nullable Validator check) {
    return new Form<>(key, Type.PASSWORD, fallback, check, AbstractConfig::getPassword);
  }

  public static Form<List<String>> list(String key, List<String> fallback) {
    return list(key, fallback, null);
  }

  /**
   * Defines a {@link NameList}, with the parameters of {@link #text(String, Object, Validator)}.
   */
  public static Form<List<String>> list(String key, Object fallback, @Nullable Validator check) {
    return new Form<>(key, Type.LIST, fallback, check, NameList::of);
  }

  /** Defines a choice among an enum's constants, written as {@link EnumSetting} describes. */
  public static <E extends Enum<E>> Form<E> oneOf(String key, E fallback) {
    return oneOf(key, fallback, Map.of());
  }

  /** Defines a choice with lower-case aliases, which are accepted but not recommended. */
  public static <E extends Enum<E>> Form<E> oneOf(String key, E fallback, Map<String, E> aliases) {
    EnumSetting<E> values = EnumSetting.of(fallback.getDeclaringClass()).withAliases(aliases);
    return new Form<>(
        key,
        Type.STRING,
        EnumSetting.text(fallback),
        values,
        (config, name) -> {
          String text = config.getString(name);
          return text == null ? fallback : values.parse(name, text);
        });
  }

  /** Defines a choice among texts. */
  public static Form<String> oneOf(String key, String fallback, Collection<String> values) {
    Validator check = ConfigDef.ValidString.in(values.toArray(String[]::new));
    return text(key, fallback, new Choices(check, List.copyOf(values)));
  }

  public static Form<Boolean> flag(String key, boolean fallback) {
    return new Form<>(key, Type.BOOLEAN, fallback, null, AbstractConfig::getBoolean);
  }

  public static Form<Integer> integer(String key, int fallback, Range range) {
    return new Form<>(key, Type.INT, fallback, range, AbstractConfig::getInt);
  }

  public static Form<Long> number(String key, long fallback, Range range) {
    return new Form<>(key, Type.LONG, fallback, range, AbstractConfig::getLong);
  }

  /**
   * Adds settings to a ConfigDef as ungrouped keys, for transforms.
   *
   * @return the same definition, for chaining
   */
  public static ConfigDef define(ConfigDef def, Setting<?>... settings) {
    for (Setting<?> setting : settings) {
      def.define(
          setting.form.key,
          setting.form.type,
          setting.form.fallback,
          setting.form.check,
          setting.importance,
          setting.doc,
          null,
          -1,
          ConfigDef.Width.NONE,
          setting.display,
          setting.form.check instanceof Recommender choices ? choices : null);
    }
    return def;
  }

  /**
   * Returns a copy with another default, for use in a different ConfigDef. The copy and the
   * original read the same key.
   */
  public Setting<T> withDefault(Object fallback) {
    return new Setting<>(
        new Form<>(form.key, form.type, fallback, form.check, form.reader),
        importance,
        display,
        doc);
  }

  /** Returns this setting's value in a parsed configuration. */
  public T of(AbstractConfig config) {
    return form.reader.apply(config, key());
  }

  public String key() {
    return form.key;
  }

  /** Returns the key, so that a message can name the setting. */
  @Override
  public String toString() {
    return key();
  }

  /**
   * A setting's key, type, default, validator and reader. Adding an importance and a description
   * makes it a {@link Setting}.
   */
  public record Form<T>(
      String key,
      Type type,
      @Nullable Object fallback,
      @Nullable Validator check,
      BiFunction<AbstractConfig, String, T> reader) {
    /** Returns a copy that converts the value when it is read. */
    public <R> Form<R> as(Function<? super T, ? extends R> conversion) {
      return new Form<>(
          key,
          type,
          fallback,
          check,
          (config, name) -> conversion.apply(reader.apply(config, name)));
    }

    /**
     * Returns a copy that reads the default if it is unset, but does not publish it. Forms submit
     * published defaults, so this is for a setting whose absence has a meaning of its own.
     */
    public Form<T> withHiddenDefault() {
      ConfigDef alone = new ConfigDef().define(key, type, fallback, Importance.LOW, "");
      T unset = reader.apply(new AbstractConfig(alone, Map.of(), false), key);
      List<?> values =
          check instanceof Recommender choices ? choices.validValues(key, Map.of()) : List.of();
      return new Form<>(
          key,
          type,
          null,
          check == null ? null : new Choices(check, values),
          (config, name) -> Objects.requireNonNullElse(reader.apply(config, name), unset));
    }

    public Setting<T> high(String doc) {
      return high(key, doc);
    }

    public Setting<T> medium(String doc) {
      return medium(key, doc);
    }

    public Setting<T> low(String doc) {
      return low(key, doc);
    }

    public Setting<T> high(String display, String doc) {
      return new Setting<>(this, Importance.HIGH, display, doc);
    }

    public Setting<T> medium(String display, String doc) {
      return new Setting<>(this, Importance.MEDIUM, display, doc);
    }

    public Setting<T> low(String display, String doc) {
      return new Setting<>(this, Importance.LOW, display, doc);
    }
  }
}
