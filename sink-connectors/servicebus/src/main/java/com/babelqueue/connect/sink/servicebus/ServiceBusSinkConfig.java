package com.babelqueue.connect.sink.servicebus;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.ServiceBusProperties;
import com.babelqueue.connect.broker.servicebus.ServiceBusSettings;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.mapping.HeaderTypes;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the Service Bus sink: the queue or topic, how it is written, and everything that
 * {@link ServiceBusSettings} and {@link SinkConfig} share with other connectors. Any thread may
 * read it.
 */
public final class ServiceBusSinkConfig extends SinkConfig {
  static final Setting<String> ENTITY =
      Setting.text(
              "servicebus.entity",
              NO_DEFAULT_VALUE,
              ValueCheck.ofText(
                  new NameTemplate.Validator(VARIABLES).toString(),
                  ServiceBusSinkConfig::checkEntity))
          .high(
              "Queue or topic",
              "The queue or topic to send to: a name or a template. If it does not exist, the task fails; with a template, the record is dead-lettered instead.");

  static final Setting<String> SESSION_ID =
      Setting.text("servicebus.session.id", null, new NameTemplate.Validator(VARIABLES))
          .high(
              "Session",
              "The session id of each message, usually ${key}. A session-enabled queue or "
                  + "subscription requires one, and keeps the order within each session. If a "
                  + "template variable has no value, the record header mq_group is used, if "
                  + "present.");

  static final Setting<String> PARTITION_KEY =
      Setting.text("servicebus.partition.key", null, new NameTemplate.Validator(VARIABLES))
          .low(
              "Partition key",
              "The partition key of each message that has no session id. A partitioned "
                  + "queue or topic keeps the order only per key. With both partitioning and "
                  + "duplicate detection, messages without a key are sent one at a time. Must "
                  + "equal servicebus.session.id if both are set.");

  static final Setting<String> TIME_TO_LIVE =
      Setting.text("servicebus.time.to.live.ms", null, new NameTemplate.Validator(VARIABLES))
          .low(
              "Time to live",
              "The time in ms until an unreceived message expires: a number, or a template such as ${header.ttl}. If a"
                  + " variable has no value, the message keeps its own time to live. The entity's default time to live applies if shorter. "
                  + "An expired message is lost unless the entity dead-letters on expiration.");

  static final Setting<String> TO =
      Setting.text("servicebus.to", null, new NameTemplate.Validator(VARIABLES))
          .low("To", "The To field of each message, which subscription rules can filter on.");

  static final Setting<String> REPLY_TO =
      Setting.text("servicebus.reply.to", null, new NameTemplate.Validator(VARIABLES))
          .low("Reply to", "The ReplyTo field of each message: the address for replies.");

  /**
   * The batch size limit. Its maximum is the Premium tier's batch limit, which is lower than that
   * tier's limit for a single message.
   */
  static final Setting<Integer> BATCH_BYTES =
      Setting.integer("servicebus.batch.bytes", 1024 * 1024, Range.between(1024, 1024 * 1024))
          .low(
              "Batch bytes",
              "The size limit of a batch in bytes. The entity's own limit applies where it is lower (256"
                  + " KB on the Standard tier). A larger message is sent alone.");

  /**
   * The number of parallel batches. The default sustains throughput at about 20 ms latency when
   * every message has its own session.
   */
  static final Setting<Integer> SEND_CONCURRENCY =
      Setting.integer("servicebus.send.concurrency", 64, Range.between(1, 1_000))
          .low(
              "Send concurrency",
              "The most batches that a task sends in parallel. Each session or partition key has at most one batch in flight. Messages with neither are grouped by Kafka partition.");

  /**
   * The default of {@code max.in.flight.messages}. Each Kafka partition has only one batch in
   * flight, and Connect reads 1 MiB of each partition in turn, so only a high limit lets partitions
   * send in parallel.
   */
  private static final int IN_FLIGHT = 10_000;

  public static final ConfigDef CONFIG_DEF = define();

  private final ServiceBusSettings settings;
  private final NameTemplate destination;
  private final @Nullable NameTemplate sessionId;
  private final @Nullable NameTemplate partitionKey;

  /**
   * @param props the connector's or the task's settings
   * @throws ConfigException naming the key at fault
   */
  ServiceBusSinkConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new ServiceBusSettings(this);
    this.destination = NameTemplate.parse(ENTITY.key(), ENTITY.of(this), VARIABLES);
    this.sessionId = TemplateVariables.in(this, SESSION_ID.key());
    this.partitionKey = TemplateVariables.in(this, PARTITION_KEY.key());
  }

  private static void checkEntity(String setting, String text) {
    if (NameTemplate.parse(setting, text, VARIABLES).isFixed()) {
      EntityPath entity = EntityPath.parse(setting, text);
      if (entity.deadLetters()) {
        throw new ConfigException(
            setting,
            text,
            "is a dead-letter queue, to which only Service Bus can write; name a queue or"
                + " topic");
      }
      if (entity.subscription() != null) {
        throw new ConfigException(
            setting, text, "is a subscription, which can only be read; name the topic to write to");
      }
    }
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Queue or topic")
        .add(ENTITY)
        .allowedNames(ENTITY)
        .add(SESSION_ID, PARTITION_KEY, BATCH_BYTES, SEND_CONCURRENCY);
    new ConfigSection(def, "Message").add(TIME_TO_LIVE, TO, REPLY_TO, HeaderTypes.SETTING);
    ServiceBusSettings.define(def);
    return defineCommon(def, IN_FLIGHT);
  }

  @Override
  public NameTemplate destination() {
    return destination;
  }

  @Override
  protected boolean deduplicatesById() {
    return true;
  }

  @Override
  public NativeFields nativeFields() {
    return ServiceBusProperties.FIELDS;
  }

  @Override
  public String destinationSetting() {
    return ENTITY.key();
  }

  /** Returns the pattern of the service's internal endpoints, such as {@code $management}. */
  @Override
  protected List<String> reservedNames() {
    return List.of("*$*");
  }

  /** The queue or topic that every record goes to; empty where it depends on the record. */
  Optional<EntityPath> fixedEntity() {
    return destination.isFixed()
        ? Optional.of(EntityPath.parse(ENTITY.key(), ENTITY.of(this)))
        : Optional.empty();
  }

  ServiceBusSettings settings() {
    return settings;
  }

  ServiceBusFailures failures() {
    return new ServiceBusFailures(settings, ENTITY.key(), SESSION_ID.key());
  }

  /**
   * Returns the misconfiguration to report if the entity requires sessions.
   *
   * @return empty if messages may have a session id, or the entity is a template
   */
  Optional<BrokerException> missingSession() {
    return fixedEntity()
        .filter(entity ->
            sessionId == null
                && messageFormat() == MessageFormat.BABELQUEUE
                && getString("message.group") == null)
        .map(entity ->
            BrokerException.misconfigured(
                SESSION_ID.key(),
                entity
                    + " has sessions, so each message needs a session id; set servicebus.session.id=${key}, or another template",
                null));
  }

  @Nullable NameTemplate sessionId() {
    return sessionId;
  }

  @Nullable NameTemplate partitionKey() {
    return partitionKey;
  }
}
