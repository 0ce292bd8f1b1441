package com.babelqueue.connect.source;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.broker.message.HeaderRenames;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.settings.BridgeConfig;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.envelope.RecentTime;
import com.babelqueue.connect.source.settings.ExactlyOnceSettings;
import com.babelqueue.connect.source.settings.HeaderFormat;
import com.babelqueue.connect.source.settings.KeySelector;
import com.babelqueue.connect.source.settings.WildcardSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/**
 * The settings that all source connectors share: where records go, how much may be in flight, and
 * what happens to a message that Kafka refuses or that is an invalid envelope.
 *
 * <p>A broker's configuration extends it with the broker's keys. Only its credentials may be
 * replaced while a task runs; any thread may read it.
 */
public abstract class SourceConfig extends BridgeConfig {
  /** The template variable for the queue, as the settings name it. */
  public static final String VARIABLE_QUEUE = "queue";

  /** The template variable for the envelope's logical queue. */
  public static final String VARIABLE_META_QUEUE = "meta.queue";

  public static final String VARIABLE_URN = "urn";

  public static final String VARIABLE_HEADER = "header.";

  /** The dead-letter topic's template variable for the destination topic. */
  public static final String VARIABLE_TOPIC = "topic";

  static final Set<String> TOPIC_VARIABLES =
      Set.of(
          VARIABLE_QUEUE,
          VARIABLE_META_QUEUE,
          VARIABLE_URN,
          VARIABLE_HEADER + "*",
          MessageProperty.VARIABLE + "*",
          BodyPath.VARIABLE + "*");

  static final Set<String> DEAD_LETTER_VARIABLES = Set.of(VARIABLE_TOPIC, VARIABLE_QUEUE);

  /**
   * The values of {@code kafka.timestamp}. They are spelled with an underscore, like the envelope's
   * {@code created_at}.
   */
  static final EnumSetting<TimestampSource> TIMESTAMPS =
      EnumSetting.of(TimestampSource.class, source -> source.name().toLowerCase(Locale.ROOT));

  /** The key that lists the allowed topics if {@link #TOPIC} depends on the message. */
  public static final String TOPIC_ALLOWED = Keys.KAFKA_TOPIC + AllowedNames.SUFFIX;

  public static final Setting<String> TOPIC =
      Setting.text(Keys.KAFKA_TOPIC, NO_DEFAULT_VALUE, new TopicTemplate.Validator(TOPIC_VARIABLES))
          .high(
              "Kafka topic",
              "The topic that records go to: a name or a template. The variables are "
                  + "${queue}, ${property.NAME} (such as ${property.type}), ${header.NAME}, "
                  + "${body.PATH} (a value in a JSON body), and for envelopes ${urn} and "
                  + "${meta.queue}. All except ${queue} come from the message, so they require "
                  + "kafka.topic.allowed.");

  public static final Setting<List<String>> TOPIC_DENIED =
      Setting.list("kafka.topic.denied", AllowedNames.STATE_TOPICS)
          .medium(
              "Topics denied to dynamic routing",
              "Names or patterns of topics that a kafka.topic template may never select, "
                  + "even if kafka.topic.allowed lists them. The default protects Kafka "
                  + "Connect's internal topics. Add your workers' config, offset and status "
                  + "topics if no default pattern matches them. Names that begin with __ are "
                  + "always refused.");

  public static final Setting<String> KEY_FALLBACK =
      Setting.text(Keys.KEY_FALLBACK, Keys.NO_KEY, KeySelector.CHOICES)
          .low(
              "Fallback key",
              "The record key if a message lacks the field that kafka.key selects. Takes the same values as kafka.key, and has no effect with kafka.key=none.");

  public static final Setting<String> KEY =
      Setting.text(Keys.KAFKA_KEY, Keys.NO_KEY, KeySelector.CHOICES)
          .withHiddenDefault()
          .high(
              "Record key",
              "The record key: none, id (the message id, or an envelope's meta.id), "
                  + "trace_id (the correlation id, or an envelope's trace_id), group (message "
                  + "group, session, routing or partition key), queue (the queue's name), "
                  + "property:NAME, header:NAME, body.PATH (a value in a JSON body, such as "
                  + "body.customer.id) or data.PATH (a value in an envelope's data). If a "
                  + "message lacks the value, kafka.key.fallback applies. In a topic with "
                  + "several partitions, order is kept only per key. It must be set on Artemis and "
                  + "Pulsar, and for FIFO queues and sessions. Elsewhere, unset means none.");

  static final Setting<Duration> DEPTH_INTERVAL =
      Setting.number("queue.depth.interval.ms", 30_000, Range.atLeast(0))
          .as(Duration::ofMillis)
          .low(
              "Queue depth interval",
              "How often, in ms, each task polls its queues for the metrics QueueDepth and OtherConsumers;"
                  + " 0 for never. See docs/monitoring.md.");

  public static final Setting<String> TIMESTAMP =
      Setting.text("kafka.timestamp", "auto", TIMESTAMPS)
          .low(
              "Record timestamp",
              "Where the record timestamp comes from. auto uses an envelope's "
                  + "meta.created_at if it is within an hour of now, and otherwise the current time. "
                  + "created_at uses it however old it is, so retention may delete the record at once. "
                  + "message is like created_at, and gives other messages their producer's or broker's "
                  + "timestamp. received always uses the current time.");

  public static final Setting<Boolean> TOPIC_SANITIZE =
      Setting.flag(Keys.TOPIC_SANITIZE, false)
          .medium(
              "Replace illegal characters",
              "Whether characters that Kafka does not allow in a topic become underscores, "
                  + "so queue Shop:Placed goes to topic Shop_Placed. kafka.topic.allowed and "
                  + "kafka.topic.denied apply to the result.");

  public static final Setting<Long> TIMESTAMP_MAX_AHEAD =
      Setting.number("kafka.timestamp.max.ahead.ms", RecentTime.MAX_AHEAD_MILLIS, Range.atLeast(0))
          .low(
              "Timestamp limit",
              "How far in the future, in ms, a record timestamp may be. Keep it below the "
                  + "topic's message.timestamp.after.max.ms. A later time is replaced by the current time. "
                  + "With kafka.timestamp=created_at or message, an envelope with a later meta.created_at "
                  + "is instead handled according to poison.policy.");

  /** The record size limit. Its default is that of the producer's {@code max.request.size}. */
  public static final Setting<Integer> MAX_RECORD_BYTES =
      Setting.integer(Keys.MAX_RECORD_BYTES, Keys.DEFAULT_MAX_RECORD_BYTES, Range.atLeast(1024))
          .medium(
              "Largest record",
              "The largest record in bytes, including key, headers and overhead. Keep it "
                  + "at or below the producer's max.request.size and the topic's "
                  + "max.message.bytes. Larger messages, up to max.receive.bytes, are handled "
                  + "according to oversize.policy.");

  public static final Setting<Long> MAX_RECEIVE_BYTES =
      Setting.number("max.receive.bytes", 0, Range.atLeast(0))
          .low(
              "Largest message to load",
              "The largest body in bytes that a task loads; 0 means an eighth of the "
                  + "worker's heap. A larger message stops the task if oversize.policy=fail. It "
                  + "is rejected if oversize.policy or poison.policy is reject. In other cases "
                  + "it is logged and stays on its queue.");

  public static final Setting<Integer> MAX_IN_FLIGHT_MESSAGES =
      inFlightMessagesSetting(
          "The most unacknowledged messages in one task; a crash can duplicate them. The "
              + "default is 4000 on Artemis, and 10000 on Pulsar and Redis or with "
              + "exactly.once.support=required. A task may exceed the limit by 10% while it "
              + "retries a refused record, and by one message per queue if it reads many queues.");

  public static final Setting<Long> MAX_IN_FLIGHT_BYTES =
      inFlightBytesSetting(
          "The most bytes of unacknowledged messages in one task; the last"
              + " message may exceed this limit. Prefetching adds up to 32 MiB by default."
              + " For the heap size see docs/tuning.md.");

  public static final Setting<Integer> MAX_BATCH_RECORDS =
      Setting.integer("max.batch.records", 500, Range.between(1, 10_000))
          .low(
              "Records per poll",
              "The most records that one poll returns to Connect. With exactly.once.support=required, the default is 5000, and each poll is a transaction of at most half of max.in.flight.messages.");

  public static final Setting<Integer> CONSUMERS_PER_QUEUE =
      Setting.integer(Keys.CONSUMERS_PER_QUEUE, 1, Range.between(1, 100))
          .low(
              "Tasks per queue",
              "How many tasks may read the same queue, within tasks.max. With more than one task, message order is lost.");

  public static final Setting<PoisonPolicy> POISON_POLICY =
      Setting.oneOf(
              Keys.POISON_POLICY,
              PoisonPolicy.DEAD_LETTER_TOPIC,
              Map.of("dead-letter", PoisonPolicy.DEAD_LETTER_TOPIC))
          .high(
              "Poison messages",
              "What happens to an invalid envelope or a message that Kafka would never "
                  + "accept. dead-letter-topic (or dead-letter) writes it to dead.letter.topic, "
                  + "with the reason. reject leaves it to the broker's own dead-letter "
                  + "mechanism. fail stops the task. forward writes it to kafka.topic if Kafka "
                  + "can accept it, and otherwise to dead.letter.topic. With "
                  + "errors.tolerance=all and dropped.records=settle, the policy also covers "
                  + "records that a transform, a converter or Kafka refuses. To bridge messages "
                  + "that are not envelopes, set message.format instead.");

  public static final Setting<String> DEAD_LETTER_TOPIC =
      deadLetterTopicSetting(
          DEAD_LETTER_VARIABLES,
          "The topic for dead letters: a name, or a template with ${topic} and ${queue}. "
              + "If kafka.topic depends on the message, ${topic} is the queue's name. A missing "
              + "topic blocks all messages at the first dead letter, unless the Kafka brokers or "
              + "Connect create it. For Connect to create it, set "
              + "topic.creation.default.replication.factor and topic.creation.default.partitions "
              + "(-1 for the brokers' defaults).");

  public static final Setting<Integer> MAX_DELIVERIES =
      Setting.integer(Keys.MAX_DELIVERIES, 0, Range.atLeast(0))
          .low(
              "Delivery limit",
              "How many times a message may be delivered before it is handled according to "
                  + "poison.policy; 0 means unlimited. The task's own retries count as "
                  + "deliveries; RabbitMQ classic queues and Redis lists count no others.");

  public static final Setting<OversizePolicy> OVERSIZE_POLICY =
      Setting.oneOf("oversize.policy", OversizePolicy.HOLD)
          .low(
              "Oversized messages",
              "What happens to a message larger than max.record.bytes. reject leaves it to "
                  + "the broker's own dead-letter mechanism. fail stops the task. hold leaves it "
                  + "on its queue for up to ten minutes, so that you can raise the limit, and "
                  + "then applies poison.policy. hold does not wait on a RabbitMQ stream, or for "
                  + "a redelivery on a queue with a delivery limit.");

  public static final Setting<DroppedRecords> DROPPED_RECORDS =
      Setting.oneOf(Keys.DROPPED_RECORDS, DroppedRecords.SETTLE)
          .withHiddenDefault()
          .medium(
              "Dropped records",
              "What happens to a message whose record a transform filtered out: settle "
                  + "(acknowledge it, as if unset), reject (the broker's own dead-letter mechanism) or "
                  + "release (requeue it after 1 s, doubling up to 5 minutes). With "
                  + "errors.tolerance=all, reject and release also apply if a transform or "
                  + "converter fails. With settle, poison.policy handles such failures. On a "
                  + "worker without JMX metrics, leave this unset: writing settle there loses "
                  + "the failed messages.");

  public static final Setting<List<String>> HEADERS_INCLUDE =
      includedHeadersSetting(
          "Message headers to copy to records and dead letters; * matches any text. For an envelope, the BabelQueue headers are not copied, since the record gets its own bq- headers.");

  public static final Setting<List<String>> HEADERS_EXCLUDE =
      excludedHeadersSetting(
          "Message headers not to copy; * matches any text. Overrides headers.include, and "
              + "also removes mq_ headers (message properties) and those from headers.metadata. "
              + "Dead letters lose the same headers, but keep their properties and the headers that a redrive needs.");

  public static final Setting<Boolean> HEADERS_METADATA =
      Setting.flag(Keys.HEADERS_METADATA, false)
          .low(
              "Metadata headers",
              "Whether the broker's own metadata (message id, sent time, group, exchange, sequence"
                  + " number) is added as record headers, prefixed with the broker's name. The SNS topic, and a named"
                  + " RabbitMQ exchange with its routing key, are added even without it, subject to headers.include.");

  public static final Setting<Boolean> HEADERS_QUEUE =
      Setting.flag(Keys.HEADERS_QUEUE, false)
          .low(
              "Queue header",
              "Whether each record names its message's queue in the header "
                  + MetadataHeaders.QUEUE
                  + ". Sinks before 2.1.0 send that header on, so upgrade them first.");

  static final Setting<HeaderFormat> HEADERS_FORMAT =
      Setting.oneOf(Keys.HEADERS_FORMAT, HeaderFormat.AUTO)
          .medium(
              "Header format",
              "The type of the header values given to the header converter: text (for"
                  + " StringConverter and SimpleHeaderConverter), bytes (for"
                  + " ByteArrayConverter), typed (the broker's types, for JsonConverter) or auto"
                  + " (chosen by this connector's header.converter; text if that is not set).");

  public static final Setting<AttemptsWrite> ATTEMPTS_WRITE =
      Setting.oneOf("attempts.write", AttemptsWrite.HEADER)
          .low(
              "Attempts written to",
              "Where the attempt count is written if the broker's count is higher than the "
                  + "envelope's. header sets the record header bq-attempts and leaves the body "
                  + "unchanged. both also updates the envelope's attempts field.");

  /**
   * The settings and values that make the source reject messages; a condition for {@link
   * ConfigSection#addWith}.
   */
  protected static final Map<Setting<?>, String> REJECTING =
      Map.of(POISON_POLICY, "reject", OVERSIZE_POLICY, "reject", DROPPED_RECORDS, "reject");

  /**
   * The internal setting with the {@link QueueReader} for each of a task's queues, such as {@code
   * 0/1,2/3}.
   */
  public static final String TASK_READERS = "task.readers";

  /**
   * The key prefix under which a task gets its assigned queues. The plain key is not enough: if the
   * queue list has a config provider's placeholder, Connect restores the whole list under that key
   * (CONNECT-25), and each task would read all queues.
   */
  public static final String TASK_SHARE = "task.share.";

  /** The {@link #TOPIC_VARIABLES} that a message's producer does not control. */
  private static final Set<String> OWN_VARIABLES = Set.of(VARIABLE_QUEUE);

  /**
   * The heap size divided by this number is the default limit on a body's size. A client holds up
   * to three copies of a body while reading it, in addition to all messages in flight.
   */
  private static final int MESSAGES_PER_HEAP = 8;

  /**
   * Whether exactly-once is required. Cached, since it is read for each message and {@link
   * #originals} copies all settings.
   */
  private final boolean exactlyOnce;

  /**
   * Parses the settings.
   *
   * @param definition the broker's keys and, through {@link #defineCommon}, the common ones
   * @param props the connector's or the task's settings
   */
  protected SourceConfig(ConfigDef definition, Map<String, String> props) {
    super(definition, withOwnQueues(props));
    this.exactlyOnce = ExactlyOnceSettings.isAskedFor(originals());
  }

  /** Returns the settings with each {@link #TASK_SHARE} value copied to its plain key. */
  private static Map<String, String> withOwnQueues(Map<String, String> props) {
    Map<String, String> own = new HashMap<>(props);
    props.forEach((key, value) -> {
      if (key.startsWith(TASK_SHARE)) {
        // A stored share with a reader for each comma has no escapes, only final backslashes.
        List<String> plain = List.of(value.split(",", -1));
        boolean unescaped =
            plain.size() == props.getOrDefault(TASK_READERS, "").split(",", -1).length;
        own.put(key.substring(TASK_SHARE.length()), unescaped ? NameList.join(plain) : value);
      }
    });
    return own;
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
   * Adds the common keys with a higher default in-flight limit, for fast brokers whose throughput
   * the usual limit would cap over a network.
   *
   * @param inFlight the default of {@code max.in.flight.messages}
   */
  protected static ConfigDef defineCommon(ConfigDef def, int inFlight) {
    return addTo(def, MAX_IN_FLIGHT_MESSAGES.withDefault(inFlight));
  }

  private static ConfigDef addTo(ConfigDef def, Setting<Integer> inFlight) {
    new ConfigSection(def, "Wildcards")
        .add(WildcardSettings.EXCLUDE, WildcardSettings.INCLUDE_DEAD_LETTERS);
    messagesSection(def);
    kafka(def);
    flow(def, inFlight);
    failure(def);
    headers(def);
    return ConfigSection.withEssentialsFirst(IdempotencySettings.define(def));
  }

  private static void kafka(ConfigDef def) {
    topic(new ConfigSection(def, "Kafka"))
        .add(
            TOPIC_SANITIZE,
            KEY,
            KEY_FALLBACK,
            TIMESTAMP,
            TIMESTAMP_MAX_AHEAD,
            MAX_RECORD_BYTES,
            MAX_RECEIVE_BYTES);
  }

  private static ConfigSection topic(ConfigSection kafka) {
    kafka.add(TOPIC).allowedNames(TOPIC).addWith(Map.of(TOPIC, "\\$\\{"), TOPIC_DENIED);
    return KafkaSettings.addTo(
        kafka,
        "",
        "used only to check topics: whether a topic is compacted, and whether a "
            + "dynamically chosen topic exists and is writable. If this setting is empty or a "
            + "transform renames topics, records are not checked, and errors.tolerance applies "
            + "to those that Kafka refuses. Use the credentials of the worker's producer");
  }

  private static void flow(ConfigDef def, Setting<Integer> inFlight) {
    ConfigSection flow =
        new ConfigSection(def, "Flow")
            .add(
                inFlight,
                MAX_IN_FLIGHT_BYTES,
                MAX_BATCH_RECORDS,
                CONSUMERS_PER_QUEUE,
                DEPTH_INTERVAL);
    ConnectionKeys.addTo(flow);
  }

  private static void failure(ConfigDef def) {
    new ConfigSection(def, "Failure")
        .add(POISON_POLICY)
        .addWith(Map.of(POISON_POLICY, "dead-letter|forward"), DEAD_LETTER_TOPIC)
        .add(
            MAX_DELIVERIES,
            OVERSIZE_POLICY,
            DROPPED_RECORDS,
            ExactlyOnceSettings.IDENTICAL_MESSAGES);
  }

  private static void headers(ConfigDef def) {
    new ConfigSection(def, "Headers")
        .add(
            HEADERS_INCLUDE,
            HEADERS_EXCLUDE,
            HeaderRenames.SETTING,
            HEADERS_METADATA,
            HEADERS_QUEUE,
            HEADERS_FORMAT,
            ATTEMPTS_WRITE,
            BRIDGE_NAME);
  }

  /**
   * The queues to read, as the settings name them. A task's settings list only that task's queues.
   */
  public abstract List<String> queues();

  /**
   * Tells apart queues of the same name, as a virtual host does. Only a source whose stop can make
   * its broker drop a message needs it (SOURCE-20).
   */
  public String namespace() {
    return "";
  }

  /** The {@link #queues} as deliveries and offsets name them, such as names instead of URLs. */
  protected List<String> queueNames() {
    return queues();
  }

  /** Exposes {@link #queueNames()} to the runtime's other packages. */
  public final List<String> deliveryQueues() {
    return queueNames();
  }

  /**
   * Whether the queues are streams; exposes {@link #readsLogs()} to the runtime's other packages.
   */
  public final boolean hasLogs() {
    return readsLogs();
  }

  /** The most queues that one task of the connector has to read. */
  public final int largestShare() {
    int queues = queues().size();
    // Connect itself reports a tasks.max that is not a number.
    long most = Math.max(1, ConnectorSettings.of(this).number(Keys.TASKS_MAX, 1).orElse(queues));
    return (int) Math.min(queues, ((long) queues * CONSUMERS_PER_QUEUE.of(this) + most - 1) / most);
  }

  /**
   * Whether a crash of the broker may undo acknowledgements that it has confirmed; true by default.
   * Exactly-once then remembers the latest settled messages too.
   */
  public boolean mayLoseAcknowledgements() {
    return true;
  }

  /**
   * Whether the queues are streams, which keep their messages (see {@link StoredPosition}); false
   * by default.
   */
  protected boolean readsLogs() {
    return false;
  }

  @Override
  protected final Map<String, Object> postProcessParsedConfig(Map<String, Object> parsed) {
    return ExactlyOnceSettings.defaults(originals(), MAX_IN_FLIGHT_MESSAGES, MAX_BATCH_RECORDS);
  }

  /** Whether each message must reach Kafka exactly once, despite crashes (SOURCE-10). */
  public final boolean isExactlyOnce() {
    return exactlyOnce;
  }

  /** The largest body in bytes that a receiver loads; see {@link DeliveryBuilder#tooLarge}. */
  public final long largestMessage() {
    long chosen = MAX_RECEIVE_BYTES.of(this);
    return chosen > 0 ? chosen : Runtime.getRuntime().maxMemory() / MESSAGES_PER_HEAP;
  }

  /**
   * The key of the setting that lists the {@link #queues()}; the connector sets its value for each
   * task.
   */
  public abstract String queuesSetting();

  /**
   * Returns this task's index among the tasks that read a queue. Outside a task, returns reader 0
   * of 1.
   */
  public final QueueReader readerOf(String queue) {
    String readers = originalsStrings().get(TASK_READERS);
    return readers == null
        ? Objects.requireNonNull(QueueReader.of(queue, this))
        : QueueReader.parse(readers.split(",", -1)[queues().indexOf(queue)]);
  }

  public final TopicTemplate topic() {
    return TopicTemplate.parse(TOPIC.key(), TOPIC.of(this), TOPIC_VARIABLES);
  }

  /** Whether a record's topic depends on its message (dynamic routing). */
  public final boolean messagesChooseTopics() {
    return topic().takesMoreThan(OWN_VARIABLES);
  }

  public final AllowedNames allowedTopics() {
    List<String> denied = TOPIC_DENIED.of(this);
    return messagesChooseTopics()
        ? AllowedNames.of(getList(TOPIC_ALLOWED), denied)
        : AllowedNames.allBut(denied);
  }

  public final TopicTemplate deadLetterTopic() {
    return TopicTemplate.parse(
        DEAD_LETTER_TOPIC.key(), DEAD_LETTER_TOPIC.of(this), DEAD_LETTER_VARIABLES);
  }

  public final KeySelector key() {
    return KeySelector.parse(KEY.key(), KEY.of(this));
  }

  public final KeySelector keyFallback() {
    return KeySelector.parse(KEY_FALLBACK.key(), KEY_FALLBACK.of(this));
  }

  public final TimestampSource timestamp() {
    return TIMESTAMPS.parse(TIMESTAMP.key(), TIMESTAMP.of(this));
  }

  public final PoisonPolicy poisonPolicy() {
    return POISON_POLICY.of(this);
  }

  public final OversizePolicy oversizePolicy() {
    return OVERSIZE_POLICY.of(this);
  }

  public final DroppedRecords droppedRecords() {
    return DROPPED_RECORDS.of(this);
  }

  /** Whether any policy rejects messages to the broker's own dead-letter mechanism. */
  public final boolean rejects() {
    return poisonPolicy() == PoisonPolicy.REJECT
        || oversizePolicy() == OversizePolicy.REJECT
        || droppedRecords() == DroppedRecords.REJECT;
  }

  public final AttemptsWrite attemptsWrite() {
    return ATTEMPTS_WRITE.of(this);
  }

  public final HeaderFormat headerFormat() {
    return HEADERS_FORMAT.of(this).resolve(originalsStrings().get(Keys.HEADER_CONVERTER));
  }

  public final HeaderFormat keyFormat() {
    return HeaderFormat.AUTO.resolve(originalsStrings().get(Keys.KEY_CONVERTER));
  }

  public enum TimestampSource {
    AUTO,
    CREATED_AT,
    RECEIVED,
    MESSAGE
  }

  public enum PoisonPolicy {
    DEAD_LETTER_TOPIC,
    REJECT,
    FAIL,
    FORWARD
  }

  public enum OversizePolicy {
    HOLD,
    REJECT,
    FAIL
  }

  public enum DroppedRecords {
    SETTLE,
    REJECT,
    RELEASE
  }

  public enum AttemptsWrite {
    HEADER,
    BOTH
  }
}
