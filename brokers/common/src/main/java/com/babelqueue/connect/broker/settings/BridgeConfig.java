package com.babelqueue.connect.broker.settings;

import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.PoisonRecord;
import com.babelqueue.connect.envelope.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/**
 * The base of source and sink configurations. This class defines the key, default and limits of
 * each shared setting, while sources and sinks supply their own descriptions. Any thread may read
 * it.
 */
public abstract class BridgeConfig extends RotatableConfig {
  /** The key of a task's number; set by the connector, never by a user. */
  public static final String TASK_ID = "task.id";

  protected static final Setting<String> BRIDGE_NAME =
      Setting.text(
              Keys.BRIDGE_NAME,
              "",
              ValueCheck.ofText("a name, or empty", BridgeConfig::checkBridgeName))
          .low(
              "Name of a two-way bridge",
              "Stops messages from looping between a source and a sink that connect the same queues"
                  + " and topics. Give both the same name: each then marks what it writes with the"
                  + " header mq_bridge, and skips what would return to where it came from. If empty, nothing is marked"
                  + " or skipped. See docs/two-way-bridge.md.");

  private static final Setting<Boolean> SDK_POISON =
      Setting.flag(Keys.POISON_SDK_FORMAT, false)
          .low(
              "Dead letters in SDK format",
              "Whether an invalid envelope goes to dead.letter.topic in the BabelQueue "
                  + "SDKs' format (JSON with a dead_letter block) instead of unchanged. Headers "
                  + "give the reason either way. Ignored by a source with a schema-based "
                  + "converter.");

  /**
   * The connector's name, cached since senders read it for each message and {@link #originals}
   * copies all settings.
   */
  private final String connectorName;

  /** The findings reported through {@link PluginFindings}, by any validation thread. */
  final Set<Finding> warnings = new CopyOnWriteArraySet<>();

  protected BridgeConfig(ConfigDef definition, Map<String, String> props) {
    super(definition, props, true);
    this.connectorName = props.getOrDefault("name", "unnamed");
  }

  private static void checkBridgeName(String key, String name) {
    if (!name.matches("[\\w.-]{0,64}")) {
      throw new ConfigException(
          key, name, "may have up to 64 ASCII letters, digits, dots, underscores and hyphens");
    }
  }

  protected static Setting<Integer> inFlightMessagesSetting(String doc) {
    return Setting.integer("max.in.flight.messages", 2000, Range.between(1, 60_000))
        .medium("Messages in flight", doc);
  }

  protected static Setting<Long> inFlightBytesSetting(String doc) {
    return Setting.number("max.in.flight.bytes", 64L * 1024 * 1024, Range.atLeast(1024))
        .medium("Bytes in flight", doc);
  }

  protected static Setting<String> deadLetterTopicSetting(Set<String> variables, String doc) {
    return Setting.text(
            Keys.DEAD_LETTER_TOPIC,
            TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC,
            new TopicTemplate.Validator(variables))
        .medium("Dead-letter topic", doc);
  }

  protected static Setting<List<String>> includedHeadersSetting(String doc) {
    return Setting.list(Keys.HEADERS_INCLUDE, List.of("*")).low("Included headers", doc);
  }

  protected static Setting<List<String>> excludedHeadersSetting(String doc) {
    return Setting.list(Keys.HEADERS_EXCLUDE, List.of()).low("Excluded headers", doc);
  }

  /**
   * Creates the settings group "Messages", with {@code message.format} and the envelope settings.
   */
  protected static ConfigSection messagesSection(ConfigDef def) {
    return new ConfigSection(def, "Messages")
        .add(MessageFormat.SETTING)
        .addWith(
            Map.of(MessageFormat.SETTING, "babelqueue|auto"),
            MessageFormat.EMPTY_LIST,
            MessageFormat.NONCONFORMING,
            SDK_POISON);
  }

  /** The connector's name; {@code unnamed} if the settings have none. */
  public final String connectorName() {
    return connectorName;
  }

  /** The number of the task; 0 for the connector itself. */
  public final int taskId() {
    return Integer.parseInt(originalsStrings().getOrDefault(TASK_ID, "0"));
  }

  /** Returns the name of the connector's two-way bridge; empty if it belongs to none. */
  public final String bridgeName() {
    return Objects.requireNonNullElse(BRIDGE_NAME.of(this), "");
  }

  public final MessageFormat messageFormat() {
    return MessageFormat.SETTING.of(this);
  }

  /**
   * Returns the settings of the Kafka cluster where a source checks topics, and a sink writes
   * retries and dead letters.
   */
  public final KafkaSettings kafka() {
    return new KafkaSettings(this);
  }

  public final IdempotencySettings idempotency() {
    return new IdempotencySettings(this, connectorName);
  }

  public final boolean hasTransforms() {
    return ConnectorSettings.of(this).has(Keys.TRANSFORMS);
  }

  /** Whether a dead letter with this reason code is written as a {@link PoisonRecord}. */
  public final boolean writesPoisonRecord(String reason) {
    return SDK_POISON.of(this)
        && Stream.of(Refusal.values()).anyMatch(refusal -> refusal.code().equals(reason));
  }
}
