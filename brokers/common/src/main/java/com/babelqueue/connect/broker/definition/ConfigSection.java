package com.babelqueue.connect.broker.definition;

import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.Setting;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Recommender;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * Adds settings to a {@link ConfigDef} under one group, in the order in which they are written.
 *
 * <p>Used while a class is initialised; not thread-safe.
 */
public final class ConfigSection {
  /** The group of the settings of high importance. The digit sorts it before all other groups. */
  private static final String FIRST_GROUP = "1. Essentials";

  private final ConfigDef def;
  private final String group;
  private int order;

  /**
   * Creates a section.
   *
   * @param def receives the settings
   * @param group the heading that a user interface shows them under
   */
  public ConfigSection(ConfigDef def, String group) {
    this.def = Objects.requireNonNull(def, "def");
    this.group = Objects.requireNonNull(group, "group");
  }

  /** Adds settings that user interfaces always show. */
  public ConfigSection add(Setting<?>... settings) {
    return addWith(Map.of(), settings);
  }

  /**
   * Adds settings that user interfaces may hide while they have no effect. A setting that is set is
   * always shown, since it may have an error.
   *
   * @param others the controlling settings, each with a regular expression. The added settings take
   *     effect if any controlling setting's value contains a match
   */
  public ConfigSection addWith(Map<?, String> others, Setting<?>... settings) {
    return embed(others, Setting.define(new ConfigDef(), settings));
  }

  /**
   * Adds the settings of another definition, with its groups nested under this section's. Nested
   * settings are never of high importance.
   *
   * @param others as for {@link #addWith}
   */
  public ConfigSection embed(Map<?, String> others, ConfigDef part) {
    for (ConfigKey key : part.configKeys().values()) {
      boolean nested = key.group != null;
      define(
          key,
          nested ? group + ": " + key.group : group,
          nested && key.importance == Importance.HIGH ? Importance.MEDIUM : key.importance,
          new Relevance(key, others));
    }
    return this;
  }

  private void define(
      ConfigKey key, String heading, Importance importance, Recommender recommender) {
    def.define(
        key.name,
        key.type,
        key.defaultValue,
        key.validator,
        importance,
        key.documentation,
        heading,
        ++order,
        width(key.type),
        key.displayName,
        recommender);
  }

  /** Adds the {@code .allowed} setting, which limits a destination template's dynamic routing. */
  public ConfigSection allowedNames(Setting<?> template) {
    return addWith(
        Map.of(template, "\\$\\{"),
        Setting.list(template + AllowedNames.SUFFIX, List.of(), new AllowedNames.Validator())
            .medium(
                "Allowed names",
                "The allow-list for dynamic routing: names, or patterns such as orders-*. Messages for other names are dead-lettered. Required if "
                    + template
                    + " is filled in from message data, and ignored otherwise."));
  }

  /**
   * Returns a copy of a finished definition whose first group has the settings of high importance,
   * so that a form leads with what a first connector needs.
   */
  public static ConfigDef withEssentialsFirst(ConfigDef def) {
    ConfigDef sorted = FormValues.newDefinition();
    ConfigSection first = new ConfigSection(sorted, FIRST_GROUP);
    for (ConfigKey key : def.configKeys().values()) {
      if (key.group != null && key.importance == Importance.HIGH) {
        first.define(key, FIRST_GROUP, key.importance, key.recommender);
      }
    }
    def.configKeys().values().stream()
        .filter(key -> !sorted.names().contains(key.name))
        .forEach(sorted::define);
    return sorted;
  }

  /**
   * Returns each setting that differs from its default but is disabled, with the settings that
   * disable it.
   */
  public static Map<String, List<String>> ignored(ConfigDef def, Map<String, String> props) {
    Map<String, Object> values = new HashMap<>();
    def.validate(props).forEach(value -> values.put(value.name(), value.value()));
    Map<String, List<String>> ignored = new LinkedHashMap<>();
    for (ConfigKey key : def.configKeys().values()) {
      if (key.recommender instanceof Relevance relevance
          && !text(values.get(key.name)).isEmpty()
          && !Objects.equals(values.get(key.name), key.defaultValue)) {
        List<String> switches = relevance.switchedOffBy(values);
        if (!switches.isEmpty()) {
          ignored.put(key.name, switches);
        }
      }
    }
    return ignored;
  }

  private static Width width(Type type) {
    return switch (type) {
      case BOOLEAN, INT, LONG, SHORT, DOUBLE -> Width.SHORT;
      case LIST, CLASS -> Width.LONG;
      default -> Width.MEDIUM;
    };
  }

  private static String text(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.isEmpty() ? "" : list.toString();
    }
    return value instanceof Password secret ? secret.value() : Objects.toString(value, "");
  }

  /** Decides whether a key is visible, and recommends the values that its validator knows. */
  private static final class Relevance implements Recommender {
    private final @Nullable Object fallback;
    private final @Nullable Recommender values;
    private final boolean isFlag;
    private final Map<?, String> others;

    Relevance(ConfigKey key, Map<?, String> others) {
      this.fallback = key.defaultValue;
      this.values = key.recommender;
      this.isFlag = key.type == Type.BOOLEAN;
      this.others = others;
    }

    @Override
    public List<Object> validValues(String name, Map<String, Object> config) {
      if (isFlag) {
        return List.of(true, false);
      }
      return values == null ? List.of() : values.validValues(name, config);
    }

    @Override
    public boolean visible(String name, Map<String, Object> config) {
      return !Objects.equals(config.get(name), fallback)
          || ((values == null || values.visible(name, config)) && hasEffect(config));
    }

    List<String> switchedOffBy(Map<String, Object> config) {
      if (!hasEffect(config)) {
        return others.keySet().stream().map(Object::toString).sorted().toList();
      }
      return values instanceof Relevance inner ? inner.switchedOffBy(config) : List.of();
    }

    private boolean hasEffect(Map<String, Object> config) {
      return others.isEmpty()
          || others.entrySet().stream()
              .anyMatch(other ->
                  Pattern.compile(other.getValue(), Pattern.CASE_INSENSITIVE)
                      .matcher(text(config.get(other.getKey().toString())))
                      .find());
    }
  }
}
