package com.babelqueue.connect.sink.artemis;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.artemis.ArtemisProperties;
import com.babelqueue.connect.broker.artemis.ArtemisSettings;
import com.babelqueue.connect.broker.artemis.RoutingType;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import jakarta.jms.Message;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The settings of the Artemis sink. Any thread may read it. */
public final class ArtemisSinkConfig extends SinkConfig {
  static final Setting<String> QUEUE =
      Setting.text(
              "artemis.queue",
              NO_DEFAULT_VALUE,
              ValueCheck.ofText(
                  new NameTemplate.Validator(VARIABLES).toString(), ArtemisSinkConfig::checkQueue))
          .high(
              "Queue",
              "The queue to write to: a name, address::queue, or a template such as ${topic}."
                  + " The queue must exist unless the broker creates it (auto-create-queues, the default)."
                  + " If a template yields a missing queue, the record is dead-lettered.");

  private static final Setting<RoutingType> ROUTING_TYPE =
      Setting.oneOf("artemis.routing.type", RoutingType.ANYCAST)
          .low(
              "Routing type",
              "Whether the destination is a queue (anycast) or a topic (multicast)."
                  + " The broker confirms and discards messages for a topic without subscriptions.");

  private static final Setting<String> GROUP_ID =
      Setting.text("artemis.group.id", null, new NameTemplate.Validator(VARIABLES))
          .low(
              "Message group",
              "The message group (JMSXGroupID), usually the template ${key}."
                  + " One consumer at a time gets a group's messages, in order."
                  + " If a template variable has no value, the message keeps its original group.");

  private static final Setting<Integer> PRIORITY =
      Setting.integer("artemis.priority", Message.DEFAULT_PRIORITY, Range.between(0, 9))
          .withHiddenDefault()
          .low(
              "Priority",
              "The priority of all messages; higher priorities are delivered first. If unset, a message keeps its own priority (at most 9), or gets 4 if it has none.");

  private static final Setting<Long> TIME_TO_LIVE =
      Setting.number("artemis.time.to.live.ms", 0, Range.atLeast(0))
          .withHiddenDefault()
          .low(
              "Time to live",
              "The time to live in ms, counted from the send or the end of a delivery "
                  + "delay; 0 for no expiry. The broker moves an expired message to the "
                  + "expiry-address, or drops it if there is none. If unset, a message keeps its own time to live.");

  static final Setting<Boolean> CORE_IDS =
      Setting.flag("artemis.core.message.ids", true)
          .low(
              "Core consumers",
              "Whether messages are adapted to consumers that use Artemis' Core protocol. Timestamp and UUID properties,"
                  + " with which such a consumer never gets a message, are then sent as text. A Core producer's"
                  + " JMSMessageID is sent as an AMQP uuid, so that it stays the same. Set false if all consumers"
                  + " use AMQP: they then see the original id, and the property types of an AMQP producer.");

  /** The maximum time to live. The client adds it to the current time, which must not overflow. */
  private static final long MAX_TIME_TO_LIVE = Long.MAX_VALUE / 2;

  public static final ConfigDef CONFIG_DEF = define();

  private final ArtemisSettings broker;
  private final NameTemplate destination;
  private final JavaObjectGuard javaObjects;

  /**
   * The configured priority and time to live. Each is null if not set, so that messages keep their
   * own value.
   */
  private final @Nullable Integer priority;

  private final @Nullable Long timeToLive;

  private final @Nullable NameTemplate group;

  /**
   * Parses settings.
   *
   * @throws ConfigException naming the key at fault
   */
  public ArtemisSinkConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.broker = new ArtemisSettings(this);
    this.javaObjects = new JavaObjectGuard(this);
    this.destination = NameTemplate.parse(QUEUE.key(), QUEUE.of(this).strip(), VARIABLES);
    this.priority = originals().containsKey(PRIORITY.key()) ? PRIORITY.of(this) : null;
    this.timeToLive =
        originals().containsKey(TIME_TO_LIVE.key())
            ? Math.min(TIME_TO_LIVE.of(this), MAX_TIME_TO_LIVE)
            : null;
    this.group = TemplateVariables.in(this, GROUP_ID.key());
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Artemis")
        .add(QUEUE)
        .allowedNames(QUEUE)
        .add(ROUTING_TYPE, GROUP_ID, PRIORITY, TIME_TO_LIVE, CORE_IDS);
    ArtemisSettings.define(def);
    return defineCommon(def);
  }

  @Override
  public NameTemplate destination() {
    return destination;
  }

  @Override
  public String destinationSetting() {
    return QUEUE.key();
  }

  /** Returns the broker's internal addresses. Messages to the management address are commands. */
  @Override
  protected List<String> reservedNames() {
    return List.of("activemq.management*", "activemq.notifications*", "$*");
  }

  @Override
  public NativeFields nativeFields() {
    return ArtemisProperties.FIELDS;
  }

  int priority(MessageProperties own) {
    return priority == null
        ? Objects.requireNonNullElse(own.priority(), Message.DEFAULT_PRIORITY)
        : priority;
  }

  /** Returns a message's time to live in ms, or 0 for none. */
  long timeToLive(MessageProperties own) {
    return timeToLive == null ? Objects.requireNonNullElse(own.ttlMillis(), 0L) : timeToLive;
  }

  JavaObjectGuard javaObjects() {
    return javaObjects;
  }

  ArtemisSettings broker() {
    return broker;
  }

  @Nullable NameTemplate group() {
    return group;
  }

  /** Returns the routing type for names without a prefix. */
  RoutingType routingType() {
    return ROUTING_TYPE.of(this);
  }

  /**
   * Whether a name from a template is one of the {@link #reservedNames}. A fixed destination is
   * never checked.
   */
  boolean isReserved(String name) {
    return !destination.isFixed() && !AllowedNames.allBut(reservedNames()).allow(name);
  }

  private static void checkQueue(String setting, String text) {
    if (text.isBlank()) {
      throw new ConfigException(setting, text, "must not be blank");
    }
    NameTemplate.parse(setting, text, VARIABLES);
  }
}
