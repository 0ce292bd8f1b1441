package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;

/**
 * Prepares and checks the settings of Kafka's clients, and explains why a client rejects them.
 * Stateless.
 */
final class KafkaClients {
  /** How long a task or a validation waits for Kafka's response. */
  static final Duration LIMIT = Duration.ofSeconds(4);

  private static final String SERVERS = AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG;
  private static final Pattern INVALID =
      Pattern.compile("(?s)Invalid value .* for configuration ([a-z0-9.]+)");

  /**
   * Matches a malformed JAAS entry, in which the text after the login module and its control flag
   * has neither an equals sign nor a comment.
   */
  private static final Pattern OPTION_WITHOUT_VALUE =
      Pattern.compile("\\s*+[\\w.$]++\\s++\\w++\\s++\\w[^=/]*+");

  /**
   * Defaults that reduce logging. Without them, Kafka's clients log a failed connection or a
   * missing topic every second, and a rebootstrap even more often. Older clients ignore the
   * settings that they lack. Rebootstrap is off, since {@link ClientHolder} replaces the client to
   * find brokers that have moved.
   */
  private static final Map<String, Object> QUIET =
      Map.of(
          "reconnect.backoff.ms", 250,
          "reconnect.backoff.max.ms", 30_000,
          "retry.backoff.max.ms", 15_000,
          "metadata.recovery.strategy", "none");

  private KafkaClients() {}

  /**
   * Returns a client's properties without the bootstrap addresses of non-Kafka servers, and with
   * backoffs that keep the client from flooding the log.
   *
   * @throws BrokerException if Kafka responds at none of the addresses
   */
  static Map<String, Object> probed(Map<String, Object> properties, Duration limit)
      throws BrokerException {
    Map<String, Object> probed = new HashMap<>(QUIET);
    probed.putAll(properties);
    if (hasPlugins(properties)) {
      return probed;
    }
    List<String> usable =
        probe(AdminClientConfig.configDef(), properties, limit).usable(addresses(properties));
    probed.put(SERVERS, String.join(",", usable));
    return probed;
  }

  /**
   * Checks a client's settings without connecting.
   *
   * @throws BrokerException naming the setting at fault
   */
  static void check(ConfigDef definition, Map<String, Object> properties) throws BrokerException {
    if (!hasPlugins(properties)) {
      addresses(properties);
      probe(definition, properties, LIMIT);
    }
  }

  /**
   * Whether the settings name an SSL engine factory, security provider or config provider, which
   * only the client can evaluate.
   */
  private static boolean hasPlugins(Map<String, Object> properties) {
    return Stream.of(
            SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, "security.providers", "config.providers")
        .anyMatch(properties::containsKey);
  }

  /**
   * Validates the settings and creates the {@link BootstrapCheck}, without connecting. A wrong
   * setting is thus reported even while Kafka is down.
   */
  private static BootstrapCheck probe(
      ConfigDef definition, Map<String, Object> properties, Duration limit) throws BrokerException {
    try {
      Map<String, Object> config = definition.parse(properties);
      BootstrapCheck probe = new BootstrapCheck(config, limit);
      if (probe.usesSasl() && lacksJaas(config)) {
        throw new IllegalArgumentException("The JAAS configuration is missing or malformed");
      }
      return probe;
    } catch (KafkaException | IllegalArgumentException | SecurityException e) {
      throw rejected(e);
    }
  }

  /**
   * Whether the JAAS configuration is missing or plainly malformed. Kafka's parser is not public,
   * so the client finds subtler mistakes.
   */
  private static boolean lacksJaas(Map<String, Object> config) {
    return config.get(SaslConfigs.SASL_JAAS_CONFIG) instanceof Password jaas
        ? !jaas.value().contains(";") || OPTION_WITHOUT_VALUE.matcher(jaas.value()).matches()
        : Configuration.getConfiguration().getAppConfigurationEntry("KafkaClient") == null;
  }

  private static List<String> addresses(Map<String, Object> properties) throws BrokerException {
    List<String> addresses =
        Stream.of(String.valueOf(properties.get(SERVERS)).split(",", -1))
            .map(String::strip)
            .filter(address -> !address.isEmpty())
            .toList();
    if (addresses.isEmpty() || !addresses.stream().allMatch(BootstrapCheck::isAddress)) {
      throw BrokerException.misconfigured(
          KafkaSettings.BOOTSTRAP_SERVERS,
          "the address is malformed; write host:9092, with commas between several addresses",
          null);
    }
    return addresses;
  }

  /**
   * Returns an error that names the setting that a client rejects. The client's own message is left
   * out, since it may quote a secret.
   */
  static BrokerException rejected(RuntimeException failure) {
    String message =
        Causes.of(failure).stream()
            .map(cause -> String.valueOf(cause.getMessage()))
            .collect(Collectors.joining("\n"));
    Matcher invalid = INVALID.matcher(message);
    String setting = "*";
    String advice;
    if (invalid.find()) {
      setting = invalid.group(1);
      advice = "correct the value of " + setting;
    } else if (message.contains("No serviceName defined")) {
      setting = "sasl.mechanism";
      advice =
          "sasl.mechanism defaults to GSSAPI (Kerberos); set it to Kafka's mechanism, such as SCRAM-SHA-512";
    } else if (message.contains("No LoginModule found")) {
      setting = "sasl.jaas.config";
      advice = "the login module of sasl.jaas.config is not on the class path; add its jar";
    } else if (message.contains("JAAS")) {
      setting = "sasl.jaas.config";
      advice =
          "sasl.jaas.config is missing or malformed; write it as MODULE required username=\"...\""
              + " password=\"...\"; with the semicolon at its end";
    } else if (message.matches("(?si).*(key ?store|trust ?store|PEM).*")) {
      setting = "ssl.*";
      advice = "a trust store or key store cannot be loaded; check its location, type and password";
    } else {
      advice = "check those settings (" + Causes.last(failure).getClass().getSimpleName() + ")";
    }
    return BrokerException.misconfigured(
        KafkaSettings.CLIENT_PREFIX + setting,
        "Kafka's client rejects its settings (" + KafkaSettings.CLIENT_PREFIX + "*): " + advice,
        new RejectedSettingsException(advice, failure));
  }
}
