package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.settings.BridgeConfig;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;
import com.babelqueue.connect.sink.reinject.redrive.RedriveSelection;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTarget;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTime;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The settings of re-injection and redrive. Immutable; any thread may read it. */
final class ReinjectConfig extends RotatableConfig {
  static final Setting<Mode> MODE =
      Setting.oneOf("mode", Mode.RETRY)
          .high(
              "Mode",
              "Which records return to their original topic. retry returns records from "
                  + "<topic>.retry.<n> after their delay. redrive returns each dead letter in "
                  + "<topic>.dlq once. A redrive ignores dead letters that arrive after it "
                  + "began, even across restarts."
                  + " Set topics or topics.regex to the topics to read.");

  static final Setting<List<String>> WORK_TOPICS =
      Setting.list("work.topics", List.of())
          .low(
              "Work topics",
              "Additional topics that records may return to if they came from there. By default, records in orders.retry.1 or orders.dlq may return only to orders.");

  static final Setting<List<String>> TIERS =
      Setting.list("retry.tiers", List.of(), new RetryTiers.Validator())
          .high(
              "Retry tiers",
              "The delay of each retry topic. Use the same list in every connector and consumer that writes to retry topics. The shortest delay belongs to <topic>.retry.1. Required in mode"
                  + " retry.");

  static final Setting<Boolean> CREATE_TOPICS =
      Setting.flag("retry.topics.create", false)
          .medium(
              "Create retry topics",
              "Whether the connector creates missing retry topics when it starts, with"
                  + " message.timestamp.type=LogAppendTime, as many partitions as the original topic has"
                  + " and the cluster's default replication.");

  static final String REDRIVE_PREFIX = "redrive.";

  private static final Setting<List<String>> REDRIVE_REASONS =
      Setting.list("redrive.reasons", List.of())
          .medium(
              "Reasons",
              "Redrives only dead letters with one of these reasons: a code such as"
                  + " missing_urn, or a category: failed, unknown_urn or poison. Empty for"
                  + " all. Other dead letters stay in the topic for a later redrive.");

  private static final Setting<List<String>> REDRIVE_URNS =
      Setting.list("redrive.urns", List.of("*"))
          .medium(
              "URNs",
              "Redrives only dead letters with one of these URNs (envelope message types); * is a wildcard.");

  private static final Setting<List<String>> REDRIVE_QUEUES =
      Setting.list("redrive.queues", List.of("*"))
          .medium(
              "Queues",
              "Redrives only dead letters that came from one of these queues or topics, such as orders"
                  + " or sqs:orders; * is a wildcard.");

  private static final Setting<MessageFormat> FORMAT =
      MessageFormat.SETTING
          .form()
          .high(
              "Message format",
              "Which messages are redriven, and how. raw redrives every message unchanged. "
                  + "auto redrives every message, but resets a BabelQueue envelope's attempts. "
                  + "babelqueue redrives only envelopes, resets their attempts and drops "
                  + "non-BabelQueue headers. Required in mode redrive.");

  private static final ValueCheck<String> TIME =
      ValueCheck.ofText("a time in UTC such as 2026-01-31T08:00:00Z", ReinjectConfig::parseTime);

  static final Setting<String> REDRIVE_FROM =
      Setting.text("redrive.from", "", TIME)
          .medium(
              "Dead-lettered from",
              "Redrives only dead letters that were written at this time or later. Empty for"
                  + " no limit.");

  static final Setting<String> REDRIVE_UNTIL =
      Setting.text("redrive.until", "", TIME)
          .medium(
              "Dead-lettered before",
              "Redrives only dead letters that were written before this time. Empty for no"
                  + " limit.");

  private static final Setting<Integer> REDRIVE_MAX =
      Setting.integer("redrive.max", 0, Range.atLeast(0))
          .medium(
              "Maximum dead letters",
              "How many dead letters each task redrives at most; 0 for all.");

  static final Setting<Boolean> REDRIVE_DRY_RUN =
      Setting.flag("redrive.dry.run", false)
          .medium(
              "Dry run",
              "Whether to only count and log what would be redriven. Nothing is written and"
                  + " no offset is committed.");

  private static final Setting<Boolean> REDRIVE_BYPASS =
      Setting.flag("redrive.bypass", false)
          .low(
              "Bypass duplicate checks",
              "Whether redriven records get the header bq-replay-bypass, which asks consumers to skip their duplicate check.");

  static final Setting<String> REDRIVE_TOPIC =
      Setting.text("redrive.topic", "")
          .medium(
              "Target topic",
              "The topic for all redriven records. If empty, each record returns to its original topic, which must be in work.topics or match the dead-letter topic's name (orders for orders.dlq).");

  static final Setting<String> REDRIVE_SINK =
      Setting.text("redrive.sink", "")
          .medium(
              "Target sink",
              "The name or consumer group of the sink that gets all redriven records, or * for every sink."
                  + " If empty, a sink's dead letter returns only to that sink.");

  static final Setting<RedriveTime> REDRIVE_TIMESTAMP =
      Setting.oneOf("redrive.timestamp", RedriveTime.AUTO)
          .low(
              "Timestamp",
              "The timestamp of a redriven envelope. auto uses meta.created_at if that is within the last hour, and otherwise the current time. "
                  + "created-at uses meta.created_at, so "
                  + "retention may delete an old message at once. now uses the current time. "
                  + "Non-envelopes always get the current time, as does every message with "
                  + "message.format=raw.");

  static final Setting<Boolean> REDRIVE_OVERWRITE =
      Setting.flag("redrive.overwrite", false)
          .medium(
              "Overwrite in compacted topics",
              "Whether dead letters may return to a compacted topic, where each replaces any newer value or delete of its key."
                  + " If false, they stay in the dead-letter topic. So do all dead letters with a key if the connector lacks DescribeConfigs on the target topic.");

  static final ConfigDef CONFIG_DEF = define();

  private final RetryTiers tiers;

  /**
   * @param props the connector's or the task's settings
   * @throws ConfigException naming the key at fault
   */
  ReinjectConfig(Map<String, String> props) {
    super(CONFIG_DEF, props, false);
    tiers = RetryTiers.parse(TIERS.key(), TIERS.of(this));
    if (mode() == Mode.RETRY && tiers.count() == 0) {
      throw new ConfigException(
          TIERS + " is required in mode retry; set the delays that the sinks use");
    }
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Topics")
        .add(MODE)
        .addWith(Map.of(MODE, "retry"), TIERS, CREATE_TOPICS)
        .add(WORK_TOPICS);
    new ConfigSection(def, "Redrive")
        .addWith(
            Map.of(MODE, "redrive"),
            FORMAT,
            REDRIVE_REASONS,
            REDRIVE_URNS,
            REDRIVE_QUEUES,
            REDRIVE_FROM,
            REDRIVE_UNTIL,
            REDRIVE_MAX,
            REDRIVE_DRY_RUN,
            REDRIVE_TOPIC,
            REDRIVE_SINK,
            REDRIVE_OVERWRITE,
            REDRIVE_BYPASS,
            REDRIVE_TIMESTAMP);
    ConnectionKeys.addTo(
        KafkaSettings.addTo(
            new ConfigSection(def, "Kafka"),
            ConfigDef.NO_DEFAULT_VALUE,
            "that the connector uses to return records to their topics"));
    return ConfigSection.withEssentialsFirst(def);
  }

  Mode mode() {
    return MODE.of(this);
  }

  RetryTiers tiers() {
    return tiers;
  }

  KafkaSettings kafka() {
    return new KafkaSettings(this);
  }

  boolean createsTopics() {
    return CREATE_TOPICS.of(this);
  }

  /** Returns the value of {@code topics}; {@code topics.regex} is not resolved. */
  List<String> topics() {
    return ConnectorSettings.of(this).list(Keys.TOPICS);
  }

  /**
   * Returns the destination topics: {@code work.topics}, plus the work topic of each consumed
   * topic.
   */
  Set<String> workTopics() {
    Set<String> work = new TreeSet<>(nameableTopics());
    topics().forEach(topic -> workTopicOf(topic).ifPresent(work::add));
    return work;
  }

  /**
   * Returns the topics that a record may choose as its target: only {@code work.topics} (REI-9).
   * Including every consumed topic's work topic would let one team's producers reach another team's
   * topic.
   */
  Set<String> nameableTopics() {
    return Set.copyOf(WORK_TOPICS.of(this));
  }

  /** Derives the work topic from a consumed topic's name, as orders from orders.dlq. */
  Optional<String> workTopicOf(String topic) {
    return mode() == Mode.RETRY
        ? RetryTopic.parse(topic).map(RetryTopic::workTopic)
        : RetryTopic.workTopicOfDeadLetters(topic);
  }

  RedriveSelection selection() {
    return new RedriveSelection(
        DeadLetterFilter.of(
            REDRIVE_REASONS.of(this),
            REDRIVE_URNS.of(this),
            REDRIVE_QUEUES.of(this),
            parseTime(REDRIVE_FROM.key(), REDRIVE_FROM.of(this)),
            parseTime(REDRIVE_UNTIL.key(), REDRIVE_UNTIL.of(this))),
        FORMAT.of(this),
        REDRIVE_MAX.of(this),
        false,
        REDRIVE_DRY_RUN.of(this));
  }

  SelectionDigests digests() {
    return new SelectionDigests(originalsStrings(), FORMAT.of(this));
  }

  RedriveTarget redriveTarget() {
    return new RedriveTarget(
        REDRIVE_TOPIC.of(this),
        nameableTopics(),
        REDRIVE_BYPASS.of(this),
        REDRIVE_TIMESTAMP.of(this),
        REDRIVE_OVERWRITE.of(this));
  }

  /** Parses a time, or returns null if it is blank. */
  private static @Nullable Instant parseTime(String setting, String text) {
    try {
      return text.isBlank() ? null : Instant.parse(text.strip());
    } catch (DateTimeParseException e) {
      throw new ConfigException(setting, text, "must be a time such as 2026-01-31T08:00:00Z");
    }
  }

  String connectorName() {
    return originalsStrings().getOrDefault("name", "unnamed");
  }

  /** The group in which Connect commits this connector's offsets. */
  String consumerGroup() {
    return ReturnAddress.groupOf(originalsStrings());
  }

  /** The number of the task; 0 for the connector itself. */
  int taskId() {
    return Integer.parseInt(originalsStrings().getOrDefault(BridgeConfig.TASK_ID, "0"));
  }

  /** Whether the connector returns retries or dead letters. */
  enum Mode {
    RETRY,
    REDRIVE
  }
}
