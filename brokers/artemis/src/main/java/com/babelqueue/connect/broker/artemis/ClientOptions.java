package com.babelqueue.connect.broker.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * The settings under {@value #PREFIX}, which become Qpid JMS URI options. Options are refused if
 * the delivery guarantees depend on them, or if they would put a secret into a visible setting.
 */
final class ClientOptions {
  static final String PREFIX = "artemis.client.";

  private static final List<String> FAMILIES =
      List.of("jms.", "amqp.", "transport.", "failover.", "provider.");

  /** The options that the connector sets itself, since they control delivery and settlement. */
  private static final List<String> RESERVED =
      List.of(
          "jms.clientid",
          "jms.prefetchpolicy.",
          "jms.presettlepolicy.",
          "jms.redeliverypolicy.",
          "jms.deserializationpolicy.",
          "jms.receivelocalonly",
          "jms.receivenowaitlocalonly",
          "jms.localmessageexpiry",
          "jms.localmessagepriority",
          "jms.validatepropertynames",
          "jms.sendtimeout",
          "failover.maxreconnectattempts",
          "jms.usedaemonthread");

  private ClientOptions() {}

  /** Returns why an option is refused; empty if it is allowed. */
  static Optional<String> refusal(String name) {
    String lower = name.toLowerCase(Locale.ROOT).replace("failover.nested.", "");
    if (FAMILIES.stream().noneMatch(lower::startsWith)) {
      return Optional.of("must begin with one of " + String.join(" ", FAMILIES));
    }
    if (lower.startsWith("jms.username") || lower.startsWith("jms.password")) {
      return Optional.of(
          "is not allowed; use " + ArtemisSettings.USERNAME + " and " + ArtemisSettings.PASSWORD);
    }
    if (lower.startsWith("transport.keystore")
        || lower.startsWith("transport.truststore")
        || lower.contains("password")) {
      return Optional.of(
          "is not allowed; use the settings under " + ArtemisSettings.PREFIX + "ssl.");
    }
    if (RESERVED.stream().anyMatch(lower::startsWith)) {
      return Optional.of("is managed by the connector and cannot be overridden; remove it");
    }
    return Optional.empty();
  }

  static void check(AbstractConfig config, BiConsumer<String, String> problems) {
    for (String name : new TreeSet<>(config.originalsWithPrefix(PREFIX).keySet())) {
      refusal(name).ifPresent(why -> problems.accept(PREFIX + name, PREFIX + name + " " + why));
    }
  }

  /** Returns the configured options, URL-encoded. */
  static Map<String, String> of(AbstractConfig config) {
    Map<String, String> encoded = new TreeMap<>();
    config
        .originalsWithPrefix(PREFIX)
        .forEach((name, value) ->
            encoded.put(name, URLEncoder.encode(String.valueOf(value).strip(), UTF_8)));
    return encoded;
  }
}
