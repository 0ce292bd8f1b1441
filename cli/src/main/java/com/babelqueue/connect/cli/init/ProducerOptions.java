package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Times;
import com.babelqueue.connect.cli.kafka.KafkaOptions;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code init} fits a source's producer to its topics. */
final class ProducerOptions {

  private static final String POLICY = "connector.client.config.override.policy";
  private static final String ALLOWLIST = "connector.client.config.override.allowlist";

  /** No variable stands in for it: scripts that export one rely on init contacting no server. */
  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "Kafka, to give a source the fastest producer settings that its topics allow.")
  @Nullable String servers;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "With --bootstrap-server: properties of Kafka's clients, such as TLS and SASL. Default: $BABELQUEUE_COMMAND_CONFIG.")
  @Nullable Path file;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = Times.Span.class,
      description = "How long to wait for Kafka. Default: $BABELQUEUE_TIMEOUT, else 5s.")
  Duration timeout = Duration.ofSeconds(5);

  /**
   * Returns the configuration with the {@link ProducerSettings}, or as it is without an address.
   *
   * @param chosen the keys that the user has set or removed, which stay so
   * @param worker the worker's properties, as far as they are known
   */
  Map<String, String> fit(
      Context context, Map<String, String> config, Set<String> chosen, Map<String, String> worker)
      throws InterruptedException {
    if (servers == null) {
      return config;
    }
    if (!new ConnectorSettings(config).isSource()) {
      context.terminal().note("--bootstrap-server has no effect on a sink.");
      return config;
    }
    Map<String, String> effective = new HashMap<>(config);
    worker.forEach(
        (key, value) -> {
          if (key.startsWith("producer.")) {
            effective.putIfAbsent(key.replaceFirst("^producer\\.", ProducerSettings.PREFIX), value);
          }
        });
    // Compression could push a batch of the user's size over a topic's limit.
    if (chosen.contains(ProducerSettings.BATCH_SIZE)
        || chosen.contains(ProducerSettings.COMPRESSION)
        || !allows(worker, ProducerSettings.COMPRESSION)) {
      effective.putIfAbsent(ProducerSettings.COMPRESSION, "none");
    }
    ProducerSettings rule;
    try (KafkaSession kafka = KafkaOptions.of(servers, file).open(context, timeout)) {
      try {
        rule = ProducerSettings.read(new ConnectorSettings(effective), kafka.admin());
      } catch (BrokerException e) {
        throw new CommandFailure(kafka.explain(e));
      }
    }
    Map<String, String> overrides = rule.overrides();
    overrides.keySet().removeAll(chosen);
    if (overrides.keySet().removeIf(key -> !allows(worker, key))) {
      context
          .terminal()
          .note(
              "The worker's "
                  + POLICY
                  + " forbids faster producer settings. Allow batch.size, linger.ms and compression.type.");
    }
    if (!chosen.contains(Keys.MAX_RECORD_BYTES) && !config.containsKey(Keys.MAX_RECORD_BYTES)) {
      rule.maxRecordBytes()
          .ifPresent(bytes -> overrides.put(Keys.MAX_RECORD_BYTES, Integer.toString(bytes)));
    }
    Map<String, String> fitted = new LinkedHashMap<>(config);
    fitted.putAll(overrides);
    if (!overrides.isEmpty()) {
      String written =
          overrides.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
      context.terminal().note("The source gets " + written + ". " + rule.assumptions());
    }
    if (!overrides.containsKey(ProducerSettings.BATCH_SIZE)) {
      rule.aboveLimit().ifPresent(fault -> context.terminal().note("warning: " + fault.line()));
    }
    return fitted;
  }

  private static boolean allows(Map<String, String> worker, String override) {
    String policy = worker.getOrDefault(POLICY, "All");
    return policy.contains("Allowlist")
        ? List.of(worker.getOrDefault(ALLOWLIST, "").split("[,\\s]+", -1))
            .contains(override.substring(ProducerSettings.PREFIX.length()))
        : !policy.matches(".*(None|Principal).*");
  }
}
