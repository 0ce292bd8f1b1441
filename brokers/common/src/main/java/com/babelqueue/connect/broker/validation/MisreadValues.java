package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.tls.PemText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Finds values that a worker takes literally, although they are written for a shell, another file
 * format or a config provider. No message quotes a value. Stateless.
 */
public final class MisreadValues {
  /** Matches a shell variable, in upper case. Our template variables are in lower case. */
  private static final Pattern VARIABLE =
      Pattern.compile("\\$[{(][A-Z][A-Z0-9_]*[})]|(?<![^:/@])\\$[A-Z][A-Z0-9_]+(?![^:/@])");

  private static final Pattern QUOTED = Pattern.compile("(\"[^\"]*\"|'[^']*'),?");
  private static final Pattern COMMENT = Pattern.compile("\\S\\s+#");

  private MisreadValues() {}

  /** The name in {@code ${NAME}}, {@code $(NAME)} or {@code $NAME}. */
  public static Optional<String> shellVariable(String value) {
    return VARIABLE.matcher(value).results().findFirst().map(v -> v.group().replaceAll("\\W", ""));
  }

  /** Whether the whole value is in quotes, as in JSON. */
  public static boolean isQuoted(String value) {
    return QUOTED.matcher(value).matches();
  }

  public static boolean hasComment(String value) {
    // PEM text may have comments between its blocks.
    return COMMENT.matcher(value).find() && !PemText.hasCertificate(value);
  }

  /**
   * Returns a warning for each value that has a shell variable. Settings in {@code def} or under
   * {@code prefixes} are also checked for quotes and trailing comments.
   */
  static Map<String, String> in(Map<String, String> props, ConfigDef def, List<String> prefixes) {
    Map<String, String> found = new TreeMap<>();
    props.forEach((key, value) -> {
      if (value != null
          && (def.names().contains(key)
              || shellVariable(value).isPresent()
              || prefixes.stream().anyMatch(key::startsWith))) {
        mistake(key, value.strip()).ifPresent(text -> found.put(key, key + " " + text));
      }
    });
    return found;
  }

  /**
   * Returns a validation error for each unresolved config provider placeholder. A worker silently
   * leaves a placeholder unresolved if the provider or the provider's key is missing. Also refuses
   * a private key in a setting that is no password.
   */
  static Map<String, String> unresolved(
      ConnectorSettings settings, ConfigDef def, List<String> prefixes) {
    Map<String, String> found = new TreeMap<>();
    for (String key : settings.asMap().keySet()) {
      ConfigDef.ConfigKey defined = def.configKeys().get(key);
      if (defined != null
          && defined.type != ConfigDef.Type.PASSWORD
          && PemText.hasKey(settings.text(key))) {
        found.put(
            key,
            key
                + " holds a private key, which workers would log; give a file's path, or put the text into a setting that ends in keystore.key or certificate.key");
      } else if (def.names().contains(key)
          || key.equals("name")
          || prefixes.stream().anyMatch(key::startsWith)) {
        settings
            .provider(key)
            .or(() -> ownProvider(settings, key))
            .ifPresent(provider ->
                found.put(
                    key,
                    "%s has a placeholder ${%s:...} that the worker did not resolve; add %2$s to config.providers of every worker, and check the placeholder's path and key"
                        .formatted(key, provider)));
      }
    }
    return found;
  }

  /**
   * Finds the placeholder of a provider that the connector declares itself, under any name. Kafka's
   * classes would resolve it, and so let a connector send any file of the worker to its server.
   */
  private static Optional<String> ownProvider(ConnectorSettings settings, String key) {
    return Stream.of("config.providers", "kafka.client.config.providers")
        .map(settings.asMap()::get)
        .filter(Objects::nonNull)
        .flatMap(names -> Stream.of(names.split(",", -1)))
        .filter(name -> settings.text(key).contains("${" + name + ":"))
        .findFirst();
  }

  private static Optional<String> mistake(String key, String value) {
    if (shellVariable(value).isPresent()) {
      return Optional.of(
          "seems to hold a shell variable, which a worker does not replace; write ${env:NAME},"
              + " and add env to the worker's config.providers");
    }
    if (key.endsWith("selector")) {
      return Optional.empty();
    }
    if (isQuoted(value)) {
      return Optional.of(
          "has quotes, which are part of the value; remove them unless they are intended");
    }
    return hasComment(value)
        ? Optional.of(
            "has a #, and what follows is part of the value; move the comment to a separate line")
        : Optional.empty();
  }

  /**
   * Appends each warning to the validation error that it may explain: the error of the same key, or
   * else of another key with the same prefix. For example, a quoted password can cause an
   * authentication error under the URI's key. Removes the values that hold a private key.
   */
  static void explain(Map<String, String> misread, List<ConfigValue> values) {
    List<ConfigValue> wrong = values.stream().filter(v -> !v.errorMessages().isEmpty()).toList();
    wrong.stream()
        .filter(value -> PemText.hasKey(String.valueOf(value.value())))
        .forEach(value -> value.value(null));
    misread.forEach((key, message) -> {
      String client = key.substring(0, key.indexOf('.') + 1);
      wrong.stream()
          .filter(value -> value.name().equals(key))
          .findFirst()
          .or(() -> wrong.stream().filter(v -> v.name().startsWith(client)).findFirst())
          .map(ConfigValue::errorMessages)
          .ifPresent(errors -> errors.set(0, errors.get(0).replaceFirst("\\.?$", ". ") + message));
    });
  }
}
