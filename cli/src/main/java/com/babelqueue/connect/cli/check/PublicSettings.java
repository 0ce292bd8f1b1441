package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.cli.connector.KafkaDefinitions;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.worker.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Decides which of a connector's values are safe to print. A plugin or Kafka must declare the
 * setting with a type other than PASSWORD. The value must not be a fixed header value or an address
 * with credentials. Immutable.
 */
final class PublicSettings {
  /**
   * Matches the keys of fixed header values, and of secrets that plugins often declare as STRING.
   */
  private static final Pattern RISKY_KEY =
      Pattern.compile(
          "(?i)header(?!s\\.(include|exclude|format|metadata|rename|types)$)"
              + "|(literal|static\\.value|account\\.?key|key\\.?file|pass|pwd)$");

  /** Matches a URL with credentials or a query, a PEM or JSON key, or an authorization header. */
  private static final Pattern RISKY_VALUE =
      Pattern.compile(
          "(?is)\\S@|(//|jdbc:).*[?;#]|-----BEGIN|\\b(bearer|basic) "
              + "|(key|pwd|pass|password|secret|token|authorization)[\"']?\\s*(=|:\\s|:\")");

  private final ConnectorSettings settings;

  /** The name of each setting's {@link ConfigDef.Type}. */
  private final Map<String, String> types = new HashMap<>();

  PublicSettings(Worker worker, ConnectorSettings settings) throws InterruptedException {
    this.settings = settings;
    add("", KafkaDefinitions.ofConnect(settings.isSource()));
    KafkaDefinitions.ofTopicCreation(settings).forEach(this::add);
    KafkaDefinitions.ofClients().forEach(this::add);
    KafkaDefinitions.ofClients().values().forEach(def -> add(KafkaSettings.CLIENT_PREFIX, def));
    add("", worker, Keys.CLASS);
    for (String key : List.of(Keys.KEY_CONVERTER, Keys.VALUE_CONVERTER, Keys.HEADER_CONVERTER)) {
      add(key + ".", worker, key);
    }
    for (String chain : List.of(Keys.TRANSFORMS, "predicates")) {
      for (String alias : settings.list(chain)) {
        String prefix = chain + "." + alias + ".";
        add(prefix, worker, prefix + "type");
        types.put(prefix + "type", "CLASS");
        types.put(prefix + "predicate", "STRING");
        types.put(prefix + "negate", "BOOLEAN");
      }
    }
  }

  private void add(String prefix, ConfigDef def) {
    def.configKeys().forEach((name, key) -> types.put(prefix + name, key.type.name()));
  }

  private void add(String prefix, Worker worker, String classKey) throws InterruptedException {
    if (settings.has(classKey)) {
      worker
          .settingTypes(settings.text(classKey))
          .forEach((name, type) -> types.put(prefix + name, type));
    }
  }

  /** Whether a setting's value may be printed; true for an unset setting. */
  boolean isPublic(String key, Secrets secrets) {
    String value = settings.asMap().get(key);
    if (value == null) {
      return true;
    }
    String type = types.getOrDefault(key, "PASSWORD");
    if (type.equals("PASSWORD") || Secrets.isSecret(key) || !secrets.mask(value).equals(value)) {
      return false;
    }
    // Any setting of a header transform may hold a header value, such as a token.
    boolean ofHeader =
        key.matches("transforms\\.[^.]+\\.(?!predicate$).*")
            && settings.text(key.replaceFirst("^([^.]+\\.[^.]+).*", "$1.type")).contains("Header");
    // The path of a webhook is its credential.
    boolean webhook = !settings.isOurs() && value.matches("(?s).*https?://[^/,]+/[^,].*");
    return !type.matches("STRING|LIST")
        || !(ofHeader
            || Secrets.holdsHeaderValue(key, settings.asMap())
            || webhook
            || RISKY_KEY.matcher(key).find()
            || RISKY_VALUE.matcher(value).find());
  }
}
