package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.SinkConnectorConfig;
import org.apache.kafka.connect.runtime.SourceConnectorConfig;
import org.apache.kafka.connect.runtime.TopicCreationConfig;
import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.maven.artifact.versioning.DefaultArtifactVersion;
import org.apache.maven.artifact.versioning.InvalidVersionSpecificationException;
import org.apache.maven.artifact.versioning.VersionRange;

/**
 * Kafka's own definitions of a connector's settings, from the Kafka version that the command line
 * bundles. Only this class may use Kafka's internal APIs; bundling pins their version. Stateless.
 */
public final class KafkaDefinitions {
  public static final String PRODUCER = "producer.override.";
  public static final String CONSUMER = "consumer.override.";
  public static final String ADMIN = "admin.override.";
  public static final String TOPIC_CREATION = "topic.creation.";

  private KafkaDefinitions() {}

  /** Whether a version satisfies the value of a {@code plugin.version} setting. */
  public static boolean allows(String pin, String version) {
    try {
      VersionRange range = PluginUtils.connectorVersionRequirement(pin);
      return range == null || range.containsVersion(new DefaultArtifactVersion(version));
    } catch (InvalidVersionSpecificationException e) {
      return false;
    }
  }

  /** Returns the settings that a worker validates for every source or sink. */
  public static ConfigDef ofConnect(boolean source) {
    return source ? SourceConnectorConfig.configDef() : SinkConnectorConfig.configDef();
  }

  /** Returns the settings of each Kafka client, by the prefix of its overrides. */
  public static Map<String, ConfigDef> ofClients() {
    Map<String, ConfigDef> clients = new LinkedHashMap<>();
    clients.put(PRODUCER, ProducerConfig.configDef());
    clients.put(CONSUMER, ConsumerConfig.configDef());
    clients.put(ADMIN, AdminClientConfig.configDef());
    return clients;
  }

  /** Returns the settings of each topic creation group, by its prefix. */
  public static Map<String, ConfigDef> ofTopicCreation(ConnectorSettings settings) {
    Map<String, ConfigDef> groups = new LinkedHashMap<>();
    groups.put(TOPIC_CREATION + "default.", TopicCreationConfig.defaultGroupConfigDef());
    for (String group : settings.list(TOPIC_CREATION + "groups")) {
      groups.putIfAbsent(
          TOPIC_CREATION + group + ".", TopicCreationConfig.configDef(group, (short) 1, 1));
    }
    return groups;
  }

  /** Returns Kafka's topic-level settings, which a {@code topic.creation} group may set. */
  public static ConfigDef ofTopic() {
    ConfigDef topic = new ConfigDef();
    LogConfig.configKeys().values().forEach(topic::define);
    return topic;
  }

  /**
   * Finds values that a Kafka client's ConfigDef accepts but its constructor rejects. Makes no DNS
   * lookup.
   */
  static List<Finding> refusedByClient(ConnectorSettings settings, String prefix) {
    List<Finding> found = new ArrayList<>();
    String servers = prefix + "bootstrap.servers";
    for (String address : settings.list(servers)) {
      if (Utils.getHost(address) == null) {
        // Older clients ignore any text before the last host and port.
        found.add(
            Finding.problem(servers, "An address is not host:port", "Write a:9092,b:9092.")
                .warningIf(address.matches(".*:\\d+")));
      }
    }
    String instance = prefix + ConsumerConfig.GROUP_INSTANCE_ID_CONFIG;
    if (prefix.equals(CONSUMER) && settings.has(instance)) {
      try {
        JoinGroupRequest.validateGroupInstanceId(settings.text(instance));
      } catch (InvalidConfigurationException e) {
        found.add(refusal(instance, e, "Correct the value."));
      }
    }
    return found;
  }

  /**
   * Validates the settings under a prefix against a ConfigDef. Unknown keys and class names are
   * ignored, since the worker may be newer and has other plugins.
   */
  public static List<Finding> refused(ConnectorSettings settings, String prefix, ConfigDef def) {
    List<Finding> found = new ArrayList<>();
    for (ConfigDef.ConfigKey key : def.configKeys().values()) {
      String name = prefix + key.name;
      String value = settings.asMap().get(name);
      if (value != null && key.type != ConfigDef.Type.CLASS) {
        try {
          Object parsed = ConfigDef.parseType(name, value, key.type);
          if (key.validator != null) {
            key.validator.ensureValid(name, parsed);
          }
        } catch (ConfigException e) {
          found.add(refusal(name, e, "Correct the value."));
        }
      }
    }
    return found;
  }

  /**
   * Runs Connect's cross-check of a sink's topics and dead-letter topic, and returns the first
   * error.
   */
  public static Optional<Finding> refusedSubscription(Map<String, String> sink) {
    Map<String, ConfigValue> errors = new LinkedHashMap<>();
    SinkConnectorConfig.validate(sink, errors);
    return errors.values().stream()
        .findFirst()
        .map(value -> Finding.problem(value.name(), value.errorMessages().get(0), ""));
  }

  /**
   * Turns Kafka's exception into a problem. An empty or repeated list entry is only a warning,
   * since Kafka before 4.2 accepts it.
   */
  public static Finding refusal(String setting, RuntimeException failure, String remedy) {
    String message = String.valueOf(failure.getMessage());
    return Finding.problem(setting, message, remedy)
        .warningIf(message.matches("Configuration '.*' values must not be (empty|duplicated).*"));
  }
}
