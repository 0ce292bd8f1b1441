package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.config.NearestName;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Finds the values of Connect's own settings that pass a worker's validation, but keep the
 * connector from starting. For one thread.
 */
public final class StartRules {
  private static final String OFFSETS_TOPIC = "offsets.storage.topic";
  private static final String IDEMPOTENCE = "enable.idempotence";

  /** The settings that hold class names, but that Kafka declares as plain lists. */
  private static final Set<String> CLASS_LISTS =
      Set.of("partition.assignment.strategy", "interceptor.classes", "metric.reporters");

  private final ConnectorSettings settings;
  private final Set<String> standIns;
  private final List<Finding> found = new ArrayList<>();

  private StartRules(ConnectorSettings settings, Set<String> standIns) {
    this.settings = settings;
    this.standIns = standIns;
  }

  /**
   * Returns the problems, and warnings where the connector may still start.
   *
   * @param settings the settings, with placeholders replaced
   * @param standIns the keys whose config provider placeholders got made-up values
   */
  public static List<Finding> of(ConnectorSettings settings, boolean source, Set<String> standIns) {
    StartRules rules = new StartRules(settings, standIns);
    if (source) {
      rules.checkSource();
    } else {
      rules.checkSink();
    }
    return rules.found;
  }

  private void checkSource() {
    boolean creates = !settings.withPrefix(KafkaDefinitions.TOPIC_CREATION).isEmpty();
    boolean readsOffsets = settings.isExactlyOnceSource() || settings.has(OFFSETS_TOPIC);
    checkClients(true, readsOffsets, creates || readsOffsets);
    checkName(OFFSETS_TOPIC, List.of(settings.text(OFFSETS_TOPIC)), "");
    if (creates) {
      KafkaDefinitions.ofTopicCreation(settings).forEach(this::checkGroup);
      checkCreationKeys();
    }
  }

  private void checkGroup(String prefix, ConfigDef group) {
    found.addAll(KafkaDefinitions.refused(settings, prefix, group));
    for (ConfigDef.ConfigKey key : group.configKeys().values()) {
      if (!key.hasDefault() && !settings.asMap().containsKey(prefix + key.name)) {
        found.add(
            Finding.problem(
                prefix + key.name,
                "A source with any topic.creation setting cannot start without this setting",
                "Add the setting; -1 stands for Kafka's default."));
      }
    }
    for (Finding finding : KafkaDefinitions.refused(settings, prefix, KafkaDefinitions.ofTopic())) {
      found.add(
          Finding.warning(
              finding.setting(),
              finding.cause(),
              "Correct the value, or the task fails when it has to create a topic."));
    }
  }

  private void checkCreationKeys() {
    String creation = KafkaDefinitions.TOPIC_CREATION;
    Map<String, ConfigDef> groups = KafkaDefinitions.ofTopicCreation(settings);
    Set<String> known = new HashSet<>(Set.of(creation + "groups"));
    groups.forEach((prefix, group) -> {
      group.names().forEach(name -> known.add(prefix + name));
      KafkaDefinitions.ofTopic().names().forEach(name -> known.add(prefix + name));
    });
    for (String key : settings.asMap().keySet()) {
      if (key.startsWith(creation) && !known.contains(key)) {
        Optional<String> meant =
            nearMiss(key, known)
                .or(() -> nearMiss(key.replace(creation, creation + "default."), known));
        if (meant.isPresent()) {
          warnUnknown(key, "did you mean " + meant.get() + "?");
        } else if (groups.keySet().stream().anyMatch(key::startsWith)) {
          warnUnknown(
              key, "Unless the brokers know this topic setting, the task cannot create a topic.");
        }
      }
    }
  }

  private static Optional<String> nearMiss(String name, Set<String> known) {
    return Optional.ofNullable(NearestName.of(name, known))
        .filter(nearest -> NearestName.isTypoOf(name, nearest));
  }

  private void warnUnknown(String key, String remedy) {
    found.add(Finding.warning(key, "Unknown setting " + key, remedy));
  }

  private void checkSink() {
    boolean writes = settings.has(Keys.ERRORS_TOPIC);
    checkClients(writes, true, writes);
    checkName(Keys.TOPICS, settings.list(Keys.TOPICS), " For a pattern, use topics.regex.");
    // For our connectors, SettingRules checks the dead-letter topic's name.
    if (!settings.isOurs()) {
      checkName(Keys.ERRORS_TOPIC, List.of(settings.text(Keys.ERRORS_TOPIC)), "");
    }
    if (writes && settings.text(Keys.ERRORS_REPLICAS).matches("0+|-(?!1$)\\d+")) {
      found.add(
          Finding.warning(
              Keys.ERRORS_REPLICAS,
              "Kafka creates no topic with this replication factor, so the sink starts only if its dead-letter topic exists",
              "Set 1 or more, or -1 for Kafka's default."));
    }
  }

  private void checkName(String key, List<String> topics, String hint) {
    if (!topics.stream().allMatch(topic -> topic.isEmpty() || TopicTemplate.isLegal(topic))) {
      found.add(
          Finding.problem(
              key,
              "Kafka allows no topic of this name, so the tasks cannot start",
              "Use only ASCII letters, digits, dots, underscores and hyphens." + hint));
    }
  }

  /**
   * Checks the client overrides. Each flag is true if the worker is certain to create that client.
   */
  private void checkClients(boolean producer, boolean consumer, boolean admin) {
    Map<String, Boolean> used =
        Map.of(
            KafkaDefinitions.PRODUCER, producer,
            KafkaDefinitions.CONSUMER, consumer,
            KafkaDefinitions.ADMIN, admin);
    KafkaDefinitions.ofClients()
        .forEach((prefix, def) ->
            KafkaDefinitions.refused(settings, prefix, def)
                .forEach(
                    finding -> found.add(finding.warningIf(!used.getOrDefault(prefix, false)))));
    if (found.isEmpty()) {
      checkContradictions(producer, consumer);
    }
    KafkaDefinitions.ofClients()
        .forEach((prefix, def) -> checkClient(prefix, def, used.getOrDefault(prefix, false)));
  }

  /** Checks the client overrides for mistakes that Kafka's ConfigDef misses. */
  private void checkClient(String prefix, ConfigDef def, boolean used) {
    List<Finding> own = new ArrayList<>(KafkaDefinitions.refusedByClient(settings, prefix));
    for (String name : settings.withPrefix(prefix).keySet()) {
      String key = prefix + name;
      if (!def.names().contains(name)) {
        nearMiss(name, def.names())
            .ifPresent(meant -> warnUnknown(key, "did you mean " + prefix + meant + "?"));
      } else if (CLASS_LISTS.contains(name)) {
        for (String type : settings.list(key)) {
          if (isMissingClass(type)) {
            own.add(
                Finding.problem(
                        key,
                        "Kafka has no class " + type,
                        "Write the class's name with its package.")
                    .warningIf(type.contains(".")));
          }
        }
      }
    }
    if (prefix.equals(KafkaDefinitions.PRODUCER)) {
      shortDeliveryTimeout(def).ifPresent(own::add);
    }
    own.forEach(finding -> found.add(finding.warningIf(!used)));
  }

  /**
   * Whether a class name lacks its package, or names a Kafka class that does not exist. Third-party
   * classes are assumed to exist. A worker with a newer Kafka may have a Kafka class that is
   * missing here.
   */
  private static boolean isMissingClass(String type) {
    return type.startsWith("org.apache.kafka.")
        ? ConfigDef.class.getResource("/" + type.replace('.', '/') + ".class") == null
        : !type.contains(".");
  }

  /**
   * Finds a delivery timeout below linger plus request timeout. The finding is only a warning if
   * that sum depends on defaults, since a worker may have other defaults.
   */
  private Optional<Finding> shortDeliveryTimeout(ConfigDef producer) {
    long written = 0;
    long withDefaults = 0;
    for (String name : List.of("linger.ms", "request.timeout.ms")) {
      Number fallback = (Number) Objects.requireNonNull(producer.defaultValues().get(name));
      written += producerNumber(name, 0).orElse(0);
      withDefaults += producerNumber(name, fallback.longValue()).orElse(0);
    }
    // Connect's default delivery timeout is Integer.MAX_VALUE, and the producer caps the sum at
    // that value.
    long timeout =
        producerNumber("delivery.timeout.ms", Integer.MAX_VALUE).orElse(Integer.MAX_VALUE);
    return timeout >= Math.min(withDefaults, Integer.MAX_VALUE)
        ? Optional.empty()
        : Optional.of(
            Finding.problem(
                    KafkaDefinitions.PRODUCER + "delivery.timeout.ms",
                    "The producer cannot start with a delivery.timeout.ms below linger.ms plus request.timeout.ms",
                    "Set at least " + withDefaults + ", or lower linger.ms or request.timeout.ms.")
                .warningIf(timeout >= written));
  }

  private OptionalLong producerNumber(String name, long fallback) {
    String key = KafkaDefinitions.PRODUCER + name;
    return standIns.contains(key) ? OptionalLong.empty() : settings.number(key, fallback);
  }

  /** Checks for overrides that contradict each other whatever the worker's own settings are. */
  private void checkContradictions(boolean producer, boolean consumer) {
    String idempotence = KafkaDefinitions.PRODUCER + IDEMPOTENCE;
    if (producer && (settings.isExactlyOnceSource() || settings.is(idempotence, "true"))) {
      checkTogether(
          settings.isExactlyOnceSource() ? Keys.EXACTLY_ONCE : idempotence,
          KafkaDefinitions.PRODUCER,
          "acks|retries|max\\.in\\.flight.*",
          client -> {
            client.put(IDEMPOTENCE, true);
            client.put("key.serializer", ByteArraySerializer.class);
            client.put("value.serializer", ByteArraySerializer.class);
            var unused = new ProducerConfig(client);
          });
    }
    String protocol = KafkaDefinitions.CONSUMER + "group.protocol";
    if (consumer && settings.is(protocol, "consumer")) {
      checkTogether(
          protocol,
          KafkaDefinitions.CONSUMER,
          "group\\.protocol|(session|heartbeat|partition)\\..*",
          client -> {
            client.put("key.deserializer", ByteArrayDeserializer.class);
            client.put("value.deserializer", ByteArrayDeserializer.class);
            var unused = new ConsumerConfig(client);
          });
    }
  }

  /**
   * Validates the matching overrides together, with ProducerConfig or ConsumerConfig. Other keys
   * are left out, since they could make those classes run config providers.
   */
  private void checkTogether(
      String blamed, String prefix, String keys, Consumer<Map<String, Object>> parser) {
    Map<String, Object> client = new HashMap<>(settings.withPrefix(prefix));
    client.keySet().removeIf(key -> !key.matches(keys) || standIns.contains(prefix + key));
    client.put("bootstrap.servers", "placeholder.invalid:1");
    try {
      parser.accept(client);
    } catch (ConfigException e) {
      found.add(KafkaDefinitions.refusal(blamed, e, "Remove one of these settings."));
    }
  }
}
