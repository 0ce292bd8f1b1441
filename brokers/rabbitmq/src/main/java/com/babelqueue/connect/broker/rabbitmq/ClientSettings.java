package com.babelqueue.connect.broker.rabbitmq;

import static com.rabbitmq.client.ConnectionFactoryConfigurator.CLIENT_PROPERTIES_PREFIX;

import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ConnectionFactoryConfigurator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings under {@value #PREFIX}, which are passed to RabbitMQ's client. An allow-list admits
 * only the client settings for which the connector has no setting of its own. The list also catches
 * typos and keeps passwords out of unmasked settings.
 */
final class ClientSettings {
  static final String PREFIX = "rabbitmq.client.";

  private static final Set<String> PASSED =
      Set.of(
          ConnectionFactoryConfigurator.CONNECTION_CHANNEL_MAX,
          ConnectionFactoryConfigurator.CONNECTION_FRAME_MAX,
          ConnectionFactoryConfigurator.HANDSHAKE_TIMEOUT,
          ConnectionFactoryConfigurator.SHUTDOWN_TIMEOUT,
          ConnectionFactoryConfigurator.CHANNEL_RPC_TIMEOUT,
          ConnectionFactoryConfigurator.CHANNEL_SHOULD_CHECK_RPC_RESPONSE_TYPE);

  private ClientSettings() {}

  static void applyTo(ConnectionFactory factory, AbstractConfig config) {
    passed(config).forEach((key, value) -> load(factory, key, value));
    Map<String, String> properties = new TreeMap<>();
    config
        .originalsWithPrefix(PREFIX + CLIENT_PROPERTIES_PREFIX)
        .forEach((key, value) -> properties.put(key, String.valueOf(value)));
    factory.getClientProperties().putAll(properties);
  }

  /** Reports unsupported keys, and values that the client rejects. */
  static void check(AbstractConfig config, BiConsumer<String, String> problems) {
    passed(config)
        .forEach((key, value) -> {
          if (!PASSED.contains(key)) {
            problems.accept(
                PREFIX + key, PREFIX + key + " is not supported; use one of " + names());
            return;
          }
          try {
            load(new ConnectionFactory(), key, value);
          } catch (ConfigException e) {
            problems.accept(PREFIX + key, e.getMessage());
          }
        });
  }

  /** Lists the supported keys, for documentation and messages. */
  static String names() {
    return String.join(", ", new TreeSet<>(PASSED)) + ", " + CLIENT_PROPERTIES_PREFIX + "*";
  }

  private static Map<String, String> passed(AbstractConfig config) {
    Map<String, String> passed = new TreeMap<>();
    config
        .originalsWithPrefix(PREFIX)
        .forEach((key, value) -> passed.put(key, String.valueOf(value)));
    passed.keySet().removeIf(key -> key.startsWith(CLIENT_PROPERTIES_PREFIX));
    return passed;
  }

  private static void load(ConnectionFactory factory, String key, String value) {
    try {
      ConnectionFactoryConfigurator.load(factory, Map.of(key, value.strip()), "");
    } catch (RuntimeException e) {
      throw new ConfigException(
          PREFIX + key + " has a value that the client rejects; give a whole number");
    }
  }
}
