package com.babelqueue.connect.broker;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Tells a user's values from those that a form submits for untouched fields: the default, or an
 * empty string if there is none. Stateless.
 */
public final class FormValues {
  /** Matches the settings without a default in which an empty value turns something off. */
  private static final Pattern OFF_IF_EMPTY =
      Pattern.compile("message\\..*|.*redis\\.client\\.name");

  /** Matches the start of a URI that has a user and no password. */
  private static final Pattern USER_ALONE = Pattern.compile("\\w+://[^:/@]+@");

  private FormValues() {}

  /** Returns an empty definition that validates settings {@link #withoutEmpty}. */
  static ConfigDef newDefinition() {
    return new ConfigDef() {
      @Override
      public Map<String, ConfigValue> validateAll(Map<String, String> props) {
        return super.validateAll(withoutEmpty(this, props));
      }
    };
  }

  /**
   * Returns a copy without the empty values of settings that have no default. An empty value that
   * turns something off is kept, unless the settings name its whole group, as only a form does.
   */
  static Map<String, String> withoutEmpty(ConfigDef def, Map<String, String> props) {
    Map<String, String> kept = new HashMap<>(props);
    for (ConfigKey key : def.configKeys().values()) {
      String value = props.get(key.name);
      if (key.defaultValue == null
          && value != null
          && value.isBlank()
          && !isPasswordOfNamedUser(key.name, props)
          && (!OFF_IF_EMPTY.matcher(key.name).matches() || hasWholeGroup(def, key, props))) {
        kept.remove(key.name);
      }
    }
    return kept;
  }

  /** A Redis user's password may be empty. Without any, the client connects as the default user. */
  private static boolean isPasswordOfNamedUser(String key, Map<String, String> props) {
    if (!key.endsWith("redis.password") && !key.endsWith("redis.sentinel.password")) {
      return false;
    }
    String prefix = key.substring(0, key.lastIndexOf('.'));
    String user = Objects.toString(props.get(prefix + ".username"), "");
    String uri = Objects.toString(props.get(prefix + ".uri"), "");
    String login = Objects.toString(props.get(prefix + ".login"), "password");
    return login.strip().equalsIgnoreCase("password")
        && (uri.contains("@") ? USER_ALONE.matcher(uri).lookingAt() : !user.isBlank());
  }

  private static boolean hasWholeGroup(ConfigDef def, ConfigKey member, Map<String, String> props) {
    return def.configKeys().values().stream()
        .filter(key -> Objects.equals(key.group, member.group))
        .allMatch(key -> props.containsKey(key.name));
  }

  /** Returns the keys of the definition whose values differ from their defaults, sorted. */
  public static Set<String> changed(ConfigDef def, AbstractConfig config) {
    Map<String, ?> values = config.values();
    return def.configKeys().values().stream()
        .filter(key -> !Objects.equals(values.get(key.name), key.defaultValue))
        .map(key -> key.name)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
