package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.rules.ConsumerSettings;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.connector.ProducerTip;
import com.babelqueue.connect.cli.connector.TopicSafety;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Terminal;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code init} tunes Connect's producer or consumer for the topics. */
final class ProducerOptions {

  private static final String OVERRIDE = "override.";
  private static final String POLICY = "connector.client.config.override.policy";
  private static final String ALLOWLIST = "connector.client.config.override.allowlist";

  /**
   * Kafka's address. BABELQUEUE_BOOTSTRAP_SERVER is ignored, since scripts that export it expect
   * init to contact no server.
   */
  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description =
          "Kafka's address, used to give the connector enough replicas for its topics, and the fastest client settings that they allow.")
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
   * Returns the configuration with the {@link ProducerSettings} or {@link ConsumerSettings}, or
   * unchanged without {@code --bootstrap-server}.
   *
   * @param chosen the keys that the user has set or removed, which stay unchanged
   * @param worker the worker's properties, as far as they are known
   */
  Map<String, String> fit(
      Context context, Map<String, String> config, Set<String> chosen, Map<String, String> worker)
      throws InterruptedException {
    if (servers == null) {
      return config;
    }
    boolean source = new ConnectorSettings(config).isSource();
    String client = source ? "producer." : "consumer.";
    Map<String, String> effective = new HashMap<>(config);
    worker.forEach((key, value) -> {
      if (key.startsWith(client)) {
        effective.putIfAbsent(client + OVERRIDE + key.substring(client.length()), value);
      }
    });
    Map<String, String> fitted = new LinkedHashMap<>(config);
    Terminal terminal = context.terminal();
    try (KafkaSession kafka = KafkaOptions.of(servers, file).open(context, timeout)) {
      if (source) {
        if (!chosen.contains(Keys.KAFKA_KEY)
            && wouldCompactGroups(kafka, new ConnectorSettings(config))) {
          effective.remove(Keys.KAFKA_KEY);
          fitted.remove(Keys.KAFKA_KEY);
          terminal.note(
              "The topic is compacted, and keeps only the last record of each key. Choose the key, such as --set kafka.key=id.");
        }
        ProducerSettings rule = ruleForSource(kafka, effective, chosen, worker);
        Map<String, String> overrides =
            choose(terminal, "source", rule.overrides(), rule.assumptions(), chosen, worker);
        rule.codecWarning("add --set").ifPresent(terminal::note);
        if (!overrides.containsKey(ProducerSettings.BATCH_SIZE)) {
          rule.aboveLimit().ifPresent(fault -> terminal.note("warning: " + fault.line()));
        }
        fitted.putAll(overrides);
      } else {
        // A failed lookup is not fatal here, since scripts rely on getting a sink's file while
        // Kafka is down.
        ConsumerSettings rule = ProducerTip.ruleForSink(ConnectorState.ofFile(effective), kafka);
        fitted.putAll(
            choose(terminal, "sink", rule.overrides(), rule.assumptions(), chosen, worker));
      }
      return safe(terminal, kafka, fitted, chosen);
    }
  }

  private static Map<String, String> safe(
      Terminal terminal, KafkaSession kafka, Map<String, String> config, Set<String> chosen)
      throws InterruptedException {
    ConnectorSettings settings = new ConnectorSettings(config);
    try {
      return new TopicSafety(kafka.admin(), settings, kafka.topics()).fitted(chosen, terminal);
    } catch (BrokerException e) {
      if (settings.isSource()) {
        throw new CommandFailure(kafka.explain(e));
      }
      return config;
    }
  }

  /** Returns the overrides of socket buffers that the worker forbids, or whose size it has set. */
  static List<String> buffersLeftToWorker(Map<String, String> worker) {
    return Stream.of(ProducerSettings.SEND_BUFFER, ConsumerSettings.RECEIVE_BUFFER)
        .filter(key -> !allows(worker, key) || worker.containsKey(key.replace(OVERRIDE, "")))
        .toList();
  }

  private static boolean wouldCompactGroups(KafkaSession kafka, ConnectorSettings source)
      throws InterruptedException {
    try {
      return source.is(Keys.KAFKA_KEY, Keys.GROUP_AS_KEY)
          && kafka.admin().facts(new SourceTopics(source).targets()).values().stream()
              .anyMatch(topic -> topic.state() == TopicState.COMPACTED);
    } catch (BrokerException e) {
      throw new CommandFailure(kafka.explain(e));
    }
  }

  private static ProducerSettings ruleForSource(
      KafkaSession kafka,
      Map<String, String> effective,
      Set<String> chosen,
      Map<String, String> worker)
      throws InterruptedException {
    // Compression could push a batch of the user's chosen size over a topic's limit.
    if (chosen.contains(ProducerSettings.BATCH_SIZE)
        || chosen.contains(ProducerSettings.COMPRESSION)
        || !allows(worker, ProducerSettings.COMPRESSION)) {
      effective.putIfAbsent(ProducerSettings.COMPRESSION, "none");
    }
    if (chosen.contains(Keys.MAX_RECORD_BYTES)) {
      effective.putIfAbsent(Keys.MAX_RECORD_BYTES, Integer.toString(Keys.DEFAULT_MAX_RECORD_BYTES));
    }
    try {
      return ProducerSettings.read(new ConnectorSettings(effective), kafka.admin());
    } catch (BrokerException e) {
      throw new CommandFailure(kafka.explain(e));
    }
  }

  /**
   * Returns the advised overrides, except keys that the user has chosen or the worker forbids.
   * Prints the forbidden keys, and the result with its assumptions.
   */
  private static Map<String, String> choose(
      Terminal terminal,
      String direction,
      Map<String, String> advised,
      String assumptions,
      Set<String> chosen,
      Map<String, String> worker) {
    Map<String, String> overrides = new LinkedHashMap<>(advised);
    overrides.keySet().removeAll(chosen);
    noteForbidden(terminal, "faster settings", overrides.keySet(), worker);
    overrides.keySet().removeIf(key -> !allows(worker, key));
    if (!overrides.isEmpty()) {
      String written =
          overrides.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
      terminal.note("The " + direction + " gets " + written + ". " + assumptions);
    } else if (advised.isEmpty() && !assumptions.isEmpty()) {
      terminal.note(assumptions);
    }
    return overrides;
  }

  static void noteForbidden(
      Terminal terminal, String what, Set<String> keys, Map<String, String> worker) {
    List<String> forbidden = keys.stream().filter(key -> !allows(worker, key)).toList();
    if (!forbidden.isEmpty()) {
      terminal.note(
          "The worker's %s forbids %s. Allow %s."
              .formatted(
                  POLICY,
                  what,
                  forbidden.stream()
                      .map(ProducerOptions::ofClient)
                      .collect(Collectors.joining(", "))));
    }
  }

  /** Returns the client's own key, such as {@code acks} for {@code producer.override.acks}. */
  private static String ofClient(String override) {
    return override.substring(override.indexOf(OVERRIDE) + OVERRIDE.length());
  }

  private static boolean allows(Map<String, String> worker, String key) {
    if (!key.matches("(producer|consumer|admin)\\.override\\..+")) {
      return true;
    }
    String policy = worker.getOrDefault(POLICY, "All");
    return policy.contains("Allowlist")
        ? List.of(worker.getOrDefault(ALLOWLIST, "").split("[,\\s]+", -1)).contains(ofClient(key))
        : !policy.matches(".*(None|Principal).*");
  }
}
