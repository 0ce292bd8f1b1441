package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.message.HeaderRenames;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.BridgeConfig;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.sink.settings.HeaderTemplate;
import com.babelqueue.connect.sink.settings.JsonStyle;
import com.babelqueue.connect.sink.settings.PropertyTemplates;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The settings every sink connector has, whatever its broker: the in-flight limits, and what
 * happens to an invalid or refused record.
 *
 * <p>A broker's own configuration extends it with the broker's keys. Any thread may read it.
 */
public abstract class SinkConfig extends BridgeConfig {
  /** The template variable for the record's topic after all transforms. */
  public static final String VARIABLE_TOPIC = TemplateVariables.TOPIC;

  static final Set<String> DEAD_LETTER_VARIABLES = Set.of(VARIABLE_TOPIC);

  public static final Setting<Integer> MAX_IN_FLIGHT_MESSAGES =
      inFlightMessagesSetting(
          "The limit of unconfirmed messages per task; a lost connection can duplicate "
              + "that many. A crash also repeats the messages confirmed since the last offset"
              + " commit. A task commits after max(this limit, 5000/tasks.max) records. The "
              + "default is 10000 on Service Bus, Pulsar and Redis.");

  public static final Setting<Long> MAX_IN_FLIGHT_BYTES =
      inFlightBytesSetting(
          "The limit in bytes of the messages that a task holds. Unconfirmed ones may use an "
              + "eighth, unsent ones a quarter, and those waiting for a full or unresponsive destination "
              + "half. Each share is at least 4 MiB if this limit allows. A single "
              + "larger message is sent alone.");

  public static final Setting<Integer> MAX_RATE =
      Setting.integer("max.messages.per.second", 0, Range.atLeast(0))
          .low(
              "Rate limit",
              "The limit of messages per second for each task, so that a replay does not flood a queue; 0 for no limit.");

  public static final Setting<Duration> SEND_TIMEOUT =
      Setting.number("send.timeout.ms", 30_000, Range.atLeast(100))
          .as(Duration::ofMillis)
          .low(
              "Confirmation timeout",
              "How long in ms the task waits for a confirmation before it reconnects and"
                  + " resends the unconfirmed messages. While heartbeats or other confirmations"
                  + " show that the broker is alive, the task waits ten times as long.");

  public static final Setting<Duration> REFUSED_TIMEOUT =
      Setting.number("refused.timeout.ms", 300_000, Range.atLeast(0))
          .as(Duration::ofMillis)
          .medium(
              "Refusal timeout",
              "How long in ms the task resends to a queue, exchange or topic that accepts"
                  + " nothing. After that, a missing route or permission fails the task. If "
                  + "the destination or routing key is a template, the record is "
                  + "dead-lettered instead. A full or throttled destination is retried "
                  + "indefinitely, unless the record's content selected it. With "
                  + "retry.tiers, refused records go to"
                  + " retry topics.");

  public static final Setting<Delivery> DELIVERY =
      Setting.oneOf(Keys.DELIVERY, Delivery.AT_LEAST_ONCE)
          .medium(
              "Delivery guarantee",
              "Whether a record may arrive twice. at-least-once allows duplicates after a"
                  + " crash or a lost connection. effectively-once (SQS, Service Bus, Artemis)"
                  + " prevents duplicates within the broker's deduplication window. exactly-once"
                  + " (Redis, Pulsar) prevents them by tracking Kafka offsets. On Redis, Pulsar and"
                  + " Artemis both require kafka.bootstrap.servers. See"
                  + " docs/exactly-once.md.");

  public static final Setting<NullValues> NULL_VALUES =
      Setting.oneOf(Keys.NULL_VALUES, NullValues.FAIL)
          .medium(
              "Records without a value",
              "What happens to a record with a null value (a tombstone). Choose skip if"
                  + " consumers need no deletes, or get them as events, as from Debezium. send delivers a"
                  + " message without a body, with the record's key in the header mq_key. "
                  + "With message.format raw or auto, a record that a source marked with "
                  + "mq_body_kind=null is no tombstone, and is always sent.");

  public static final Setting<Boolean> SKIP_EMPTY =
      Setting.flag("skip.empty.values", false)
          .low(
              "Skip empty values",
              "Whether a record whose value is empty text or zero bytes is skipped.");

  public static final Setting<PoisonPolicy> POISON_POLICY =
      Setting.oneOf(
              Keys.POISON_POLICY,
              PoisonPolicy.DEAD_LETTER,
              Map.of("dead-letter-topic", PoisonPolicy.DEAD_LETTER))
          .high(
              "Poison records",
              "What happens to an invalid BabelQueue envelope, or a record whose header"
                  + " bq-schema-version is not 1: dead-letter (alias dead-letter-topic), fail"
                  + " (stop the task) or forward. forward sends the value and headers, but sets"
                  + " no broker properties from the envelope. For ordinary messages set"
                  + " message.format instead.");

  public static final Setting<List<String>> RETRY_TIERS =
      Setting.list(Keys.RETRY_TIERS, List.of(), new RetryTiers.Validator())
          .medium(
              "Retry tiers",
              "The delays before retrying a message that the broker refused, such as"
                  + " 5s,30s,5m,30m. The record waits in <topic>.retry.<n>, where n=1 is the"
                  + " shortest delay. A re-injection connector with the same tiers must return"
                  + " the record to its topic. Tiers need kafka.bootstrap.servers. Without"
                  + " tiers, the task resends the message itself, and later messages to that"
                  + " destination wait.");

  public static final Setting<Integer> MAX_ATTEMPTS =
      Setting.integer("max.attempts", 3, Range.atLeast(1))
          .medium(
              "Attempts",
              "The number of refused deliveries after which a record is dead-lettered. Applies only with "
                  + RETRY_TIERS
                  + ".");

  public static final Setting<String> DEAD_LETTER_TOPIC =
      deadLetterTopicSetting(
          DEAD_LETTER_VARIABLES,
          "The topic for records that cannot be sent or run out of attempts; it may contain ${topic}. Needs "
              + KafkaSettings.BOOTSTRAP_SERVERS
              + "; without that, Connect's errors.* settings apply.");

  public static final Setting<List<String>> WORK_TOPICS =
      Setting.list(
              Keys.WORK_TOPICS,
              List.of(),
              ValueCheck.ofList(
                  "names of topics, none of them a retry or dead-letter topic",
                  SinkConfig::checkWorkTopics))
          .low(
              "Work topics",
              "The topics that the sink accepts as a record's origin in the header"
                  + " bq-original-topic. Retry and dead-letter topics are named after an"
                  + " accepted origin, and otherwise after the consumed topic, without any retry or dead-letter suffix.");

  public static final Setting<List<String>> HEADERS_INCLUDE =
      includedHeadersSetting(
          "Record headers to copy to the message, as names in which * stands for any "
              + "text. The bq- headers of an envelope are never copied, since native fields "
              + "replace them. Broker metadata, such as x-death or a source's "
              + "headers.metadata headers, is copied only if renamed or listed here by its "
              + "exact name.");

  public static final Setting<List<String>> HEADERS_EXCLUDE =
      excludedHeadersSetting(
          "Record headers not to copy, as names in which * stands for any text. Overrides "
              + "headers.include. Excluding mq_* drops properties and type information that the broker can carry only as headers; native fields are still set.");

  /** The template variable for the envelope's logical queue. */
  public static final String VARIABLE_QUEUE = TemplateVariables.QUEUE;

  /** The template variable for the message URN. */
  public static final String VARIABLE_URN = TemplateVariables.URN;

  /** The prefix of the template variables for record headers. */
  public static final String VARIABLE_HEADER = TemplateVariables.HEADER;

  /** The template variable for the record's key as text. */
  public static final String VARIABLE_KEY = TemplateVariables.KEY;

  public static final Set<String> VARIABLES = TemplateVariables.ALL;

  /** The variables that depend only on a record's topic, not on its content. */
  private static final Set<String> OWN_VARIABLES = Set.of(VARIABLE_TOPIC);

  /**
   * The minimum of each byte limit derived from {@code max.in.flight.bytes}, unless that setting is
   * lower. A smaller limit would hold too few messages and save little heap.
   */
  private static final long MIN_PART_BYTES = 4L << 20;

  private final List<String> topics;
  private final String group;

  /**
   * @param definition the broker's keys and, through {@link #defineCommon}, the common ones
   * @param props the connector's or the task's settings
   */
  protected SinkConfig(ConfigDef definition, Map<String, String> props) {
    super(definition, props);
    this.topics = new ConnectorSettings(props).list(Keys.TOPICS);
    this.group = ReturnAddress.groupOf(props);
  }

  /**
   * Adds the common keys after a broker's own.
   *
   * @return the connector's complete definition
   */
  protected static ConfigDef defineCommon(ConfigDef def) {
    return addTo(def, MAX_IN_FLIGHT_MESSAGES);
  }

  /**
   * Adds the common keys with a higher in-flight default, for brokers where network latency would
   * otherwise limit throughput.
   *
   * @param inFlight the default of {@code max.in.flight.messages}
   */
  protected static ConfigDef defineCommon(ConfigDef def, int inFlight) {
    return addTo(def, MAX_IN_FLIGHT_MESSAGES.withDefault(inFlight));
  }

  private static ConfigDef addTo(ConfigDef def, Setting<Integer> inFlight) {
    messagesSection(def).add(JsonStyle.SETTING);
    PropertyTemplates.addTo(new ConfigSection(def, "Message properties"));
    ConnectionKeys.addTo(
        new ConfigSection(def, "Flow")
            .add(inFlight, MAX_IN_FLIGHT_BYTES, MAX_RATE, DELIVERY, SEND_TIMEOUT));
    new ConfigSection(def, "Failure").add(POISON_POLICY, REFUSED_TIMEOUT, NULL_VALUES, SKIP_EMPTY);
    retries(def);
    new ConfigSection(def, "Headers")
        .add(
            HEADERS_INCLUDE,
            HEADERS_EXCLUDE,
            HeaderRenames.SETTING,
            HeaderTemplate.SETTING,
            BRIDGE_NAME);
    return ConfigSection.withEssentialsFirst(IdempotencySettings.define(def));
  }

  /**
   * Refuses work topics that have illegal names, or that are retry or dead-letter topics, where a
   * record would loop.
   */
  private static void checkWorkTopics(String setting, List<String> topics) {
    for (String topic : topics) {
      if (!TopicTemplate.isLegal(topic) || RetryTopic.isParked(topic)) {
        throw new ConfigException(
            setting,
            topic,
            "must be a legal Kafka topic name, and not a retry or dead-letter topic");
      }
    }
  }

  private static void retries(ConfigDef def) {
    ConfigSection retries =
        new ConfigSection(def, "Retries and dead letters")
            .add(RETRY_TIERS)
            .addWith(Map.of(RETRY_TIERS, "."), MAX_ATTEMPTS)
            .addWith(Map.of(KafkaSettings.BOOTSTRAP_SERVERS, "."), DEAD_LETTER_TOPIC, WORK_TOPICS);
    KafkaSettings.addTo(
        retries,
        "",
        "to which the connector itself writes retries and dead letters; if empty, the connector writes no retries or dead letters, and Connect's errors.* settings handle unsendable records");
  }

  /**
   * Returns the destination's template, which may use {@link #VARIABLES}. Each destination's
   * messages reach the sender in order.
   */
  public abstract NameTemplate destination();

  /** Returns the key of the setting that holds {@link #destination()}, for error messages. */
  public abstract String destinationSetting();

  /**
   * Returns the template of the route within a destination, such as a routing key. If the broker
   * refuses one route, messages with other routes continue.
   *
   * @return null if there is none
   */
  public @Nullable NameTemplate route() {
    return null;
  }

  /**
   * Returns the broker's internal names or patterns, which no record may choose; none by default.
   */
  protected List<String> reservedNames() {
    return List.of();
  }

  /** Returns the prefixes of reply queues, which an allow-list must spell out; none by default. */
  protected List<String> replyPrefixes() {
    return List.of();
  }

  /**
   * Returns the message fields and header types that the broker supports; by default text headers
   * and no fields.
   */
  public abstract NativeFields nativeFields();

  /** The names that a record may choose as its destination. */
  public final AllowedNames allowedDestinations() {
    AllowedNames names =
        recordsChoose()
            ? AllowedNames.of(
                NameList.of(this, destinationSetting() + AllowedNames.SUFFIX), reservedNames())
            : AllowedNames.allBut(reservedNames());
    return names.guarding(replyPrefixes());
  }

  private boolean recordsChoose() {
    return destination().takesMoreThan(OWN_VARIABLES);
  }

  public final Chooser chooser() {
    NameTemplate route = route();
    if (recordsChoose() || (route != null && route.takesMoreThan(OWN_VARIABLES))) {
      return Chooser.RECORD;
    }
    return destination().isFixed() && (route == null || route.isFixed())
        ? Chooser.SETTING
        : Chooser.TOPIC;
  }

  /** Whether Connect's own dead-letter queue takes errant records. */
  public final boolean keepsFaultyRecords() {
    ConnectorSettings settings = ConnectorSettings.of(this);
    return settings.toleratesErrors() && settings.has(Keys.ERRORS_TOPIC);
  }

  /**
   * Reports settings that would let a record choose any destination, or stop the task by naming an
   * unusable destination.
   */
  final void checkDestination(BiConsumer<String, String> problems) {
    if (!recordsChoose()) {
      return;
    }
    String setting = destinationSetting();
    if (getList(setting + AllowedNames.SUFFIX).isEmpty()) {
      problems.accept(
          setting + AllowedNames.SUFFIX,
          setting
              + " routes by record content, so this setting must list the allowed names, or patterns such as orders-*");
    }
    for (String entry : NameList.of(this, setting + AllowedNames.SUFFIX)) {
      if (!entry.contains("${") && !allowedDestinations().allow(entry)) {
        PluginFindings.report(
            this,
            Finding.warning(
                setting + AllowedNames.SUFFIX,
                entry + " is reserved, so records that choose it become dead letters",
                "use another destination"));
      }
    }
    if (!kafka().isPresent() && !keepsFaultyRecords()) {
      problems.accept(
          setting,
          "routes by record content, so errant records need a dead-letter topic: set "
              + KafkaSettings.BOOTSTRAP_SERVERS
              + ", or errors.tolerance=all and errors.deadletterqueue.topic.name");
    }
  }

  /**
   * How many bytes of messages may be unconfirmed (SINK-4): an eighth of {@code
   * max.in.flight.bytes}, since a client holds up to five copies of what it sends.
   */
  public final long unconfirmedBytes() {
    return partOfBytes(8);
  }

  /** Returns how many bytes may wait for destinations that are not blocked. */
  final long flowingBytes() {
    return partOfBytes(4);
  }

  /** Returns how many bytes may wait for blocked destinations. */
  final long blockedBytes() {
    return partOfBytes(2);
  }

  private long partOfBytes(int parts) {
    long whole = MAX_IN_FLIGHT_BYTES.of(this);
    return Math.max(Math.min(whole, MIN_PART_BYTES), whole / parts);
  }

  public final Delivery delivery() {
    return DELIVERY.of(this);
  }

  /** Whether the broker detects duplicates by message id, rather than by the record's offset. */
  protected boolean deduplicatesById() {
    return false;
  }

  /** Whether, with these settings, a record is skipped if its offset was sent before. */
  protected boolean deduplicatesByOffset() {
    return delivery() != Delivery.AT_LEAST_ONCE && !deduplicatesById();
  }

  /**
   * Returns what a source will read from a message, which a bridge's mark must describe. Override
   * it if the sender changes the body, or moves headers into it.
   */
  public StoredContent storedContent(OutboundMessage message) {
    return new StoredContent(message.body(), message.headers());
  }

  public final NullValues nullValues() {
    return NULL_VALUES.of(this);
  }

  public final PoisonPolicy poisonPolicy() {
    return POISON_POLICY.of(this);
  }

  /** The retry tiers; none unless configured (TIER-1). */
  public final RetryTiers retryTiers() {
    return RetryTiers.parse(RETRY_TIERS.key(), RETRY_TIERS.of(this));
  }

  /** Returns the topics that {@code topics} lists; none with {@code topics.regex}. */
  public final List<String> topics() {
    return topics;
  }

  /**
   * Returns the address by which a work topic's retried and redriven records return to this sink.
   */
  public final ReturnAddress returnAddress(String work) {
    return ReturnAddress.of(work, topics, group);
  }

  /** Whether a retried or redriven record is addressed to another sink, and so must be skipped. */
  public final boolean leavesTo(ReturnAddress owner, String consumed) {
    // A sink that lists another sink's return topic in its topics takes over those records, as
    // after renaming a connector.
    return owner.appliesTo(consumed)
        && !owner.group().equals(group)
        && !(consumed.contains(ReturnAddress.INFIX) && topics.contains(consumed));
  }

  public final TopicTemplate deadLetterTopic() {
    return TopicTemplate.parse(
        DEAD_LETTER_TOPIC.key(), DEAD_LETTER_TOPIC.of(this), DEAD_LETTER_VARIABLES);
  }

  /** The delivery guarantee, weakest first. */
  public enum Delivery {
    /** A record is never lost, but may arrive twice after a crash or a lost connection. */
    AT_LEAST_ONCE,
    /** A record arrives once, within the broker's deduplication window. */
    EFFECTIVELY_ONCE,
    /** A record arrives exactly once. */
    EXACTLY_ONCE
  }

  /** The values of {@code null.values}. */
  public enum NullValues {
    SKIP,
    DEAD_LETTER,
    FAIL,
    SEND
  }

  /** The policy for records that are not acceptable envelopes. */
  public enum PoisonPolicy {
    DEAD_LETTER,
    FAIL,
    FORWARD
  }
}
