package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.rabbitmq.ManagedService;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.mapping.HeaderTypes;
import com.babelqueue.connect.sink.settings.MessageDelay;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The settings of the RabbitMQ sink. Any thread may read it. */
public final class RabbitMqSinkConfig extends SinkConfig {

  /** The prefix of the queues that RabbitMQ names, and that no client can declare by name. */
  static final String SERVER_NAMED = "amq.gen";

  private static final Validator DESTINATION_VALIDATOR =
      ConfigDef.CompositeValidator.of(
          new NameTemplate.Validator(VARIABLES), new ConfigDef.NonEmptyString());

  static final Setting<String> QUEUE =
      Setting.text("rabbitmq.queue", null, DESTINATION_VALIDATOR)
          .high(
              "Queue",
              "The queue to write to, through the default exchange. Set this or rabbitmq.exchange.");

  static final Setting<String> EXCHANGE =
      Setting.text("rabbitmq.exchange", null, DESTINATION_VALIDATOR)
          .high(
              "Exchange",
              "The exchange to publish to."
                  + " A missing exchange fails the task."
                  + " If this setting is a template, the record is dead-lettered after refused.timeout.ms instead.");

  private static final Setting<String> ROUTING_KEY =
      Setting.text("rabbitmq.routing.key", null, new NameTemplate.Validator(VARIABLES))
          .high(
              "Routing key",
              "The routing key for rabbitmq.exchange, or a template such as ${key}."
                  + " The routing key is empty if this is unset or a template variable has no value."
                  + " rabbitmq.unroutable decides what happens if no binding matches.");

  /** What happens to a message that an exchange routes nowhere. */
  enum Unroutable {
    RETRY,
    DROP
  }

  static final Setting<Unroutable> UNROUTABLE =
      Setting.oneOf("rabbitmq.unroutable", Unroutable.RETRY)
          .medium(
              "Messages without a subscriber",
              "What happens to a message that rabbitmq.exchange routes to no queue: retry resends it for up to refused.timeout.ms; drop discards it and counts it in the metric Unrouted.");

  static final Setting<List<String>> ROUTING_KEY_ALLOWED =
      Setting.list(ROUTING_KEY + AllowedNames.SUFFIX, List.of(), new AllowedNames.Validator())
          .medium(
              "Routing keys a record may choose",
              "The keys, or patterns such as urn:babel:orders:*, that a template in rabbitmq.routing.key may produce."
                  + " If this list is empty, a record can reach every queue bound to the exchange.");

  static final Setting<DelayMode> DELAY =
      Setting.oneOf("rabbitmq.delay", DelayMode.NONE)
          .medium(
              "Delays",
              "How messages are delayed."
                  + " With none, a record that asks for a delay is dead-lettered."
                  + " exchange uses the x-delayed-message plugin."
                  + " queue and quorum hold messages in a classic or quorum queue per delay, and require rabbitmq.queue."
                  + " With queue, a message is lost if its destination is full or missing when the delay ends.");

  static final Setting<String> DELAY_EXCHANGE =
      Setting.text("rabbitmq.delay.exchange", null, new ConfigDef.NonEmptyString())
          .medium(
              "Delayed-message exchange",
              "The exchange of type x-delayed-message for delayed messages, which keep "
                  + "their usual routing key. The sink binds rabbitmq.queue to this exchange; "
                  + "with rabbitmq.exchange, bind the queues yourself. This exchange type cannot "
                  + "report an unroutable message, so a message that no binding matches is lost.");

  static final Setting<Integer> DELAY_QUEUES_MAX =
      Setting.integer("rabbitmq.delay.queues.max", 100, Range.between(1, 10_000))
          .low(
              "Delay queues",
              "The maximum number of delay queues per task; each destination needs one per distinct delay."
                  + " A record that would exceed this limit is dead-lettered."
                  + " With rabbitmq.delay=queue, an unused queue is deleted after its delay plus about two hours.");

  /**
   * The message size limit. Its default is that of RabbitMQ before version 4; version 4 lowered the
   * broker's default to 16 MiB.
   */
  private static final Setting<Integer> MAX_MESSAGE_BYTES =
      Setting.integer(
              "rabbitmq.max.message.bytes",
              128 * 1024 * 1024,
              Range.between(1, RabbitMqSettings.LARGEST_MESSAGE_BYTES))
          .low(
              "Largest message",
              "The largest body in bytes to send; a larger body is rejected with the reason"
                  + " too_large. If the broker's max_message_size is smaller, the first oversized"
                  + " message causes a reconnect, and the sink learns that limit from the error.");

  public static final ConfigDef CONFIG_DEF = define();

  private static final String NO_DESTINATION =
      "Either " + QUEUE + " or " + EXCHANGE + " must be set";

  private final RabbitMqSettings broker;
  private final QueueDeclaration declaration;
  private final @Nullable NameTemplate destination;
  private final @Nullable NameTemplate routingKey;
  private final DelayMode delayMode;
  private final PropertySettings propertySettings;

  /**
   * Parses settings.
   *
   * @throws ConfigException naming the key at fault
   */
  public RabbitMqSinkConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.broker = new RabbitMqSettings(this);
    this.declaration = new QueueDeclaration(this);
    this.destination = template(destinationSetting());
    this.routingKey = template(ROUTING_KEY.key());
    this.delayMode = DELAY.of(this);
    this.propertySettings = new PropertySettings(this);
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "RabbitMQ")
        .add(QUEUE)
        .allowedNames(QUEUE)
        .add(EXCHANGE)
        .allowedNames(EXCHANGE)
        .addWith(Map.of(EXCHANGE, "."), ROUTING_KEY, UNROUTABLE)
        .addWith(Map.of(ROUTING_KEY, "\\$\\{"), ROUTING_KEY_ALLOWED)
        .add(MAX_MESSAGE_BYTES, HeaderTypes.SETTING);
    new ConfigSection(def, "RabbitMQ delays")
        .add(DELAY)
        .addWith(Map.of(DELAY, "exchange"), DELAY_EXCHANGE)
        .addWith(Map.of(DELAY, "queue|quorum"), DELAY_QUEUES_MAX);
    RabbitMqSettings.define(def);
    QueueDeclaration.define(def);
    return defineCommon(def);
  }

  private @Nullable NameTemplate template(String setting) {
    String text = getString(setting);
    return text == null ? null : NameTemplate.parse(setting, text.strip(), VARIABLES);
  }

  /**
   * Returns the exchange if one is set, otherwise the queue. RabbitMQ keeps the publishing order
   * for either.
   */
  @Override
  public NameTemplate destination() {
    if (destination == null) {
      throw new ConfigException(NO_DESTINATION);
    }
    return destination;
  }

  @Override
  public String destinationSetting() {
    return toExchange() ? EXCHANGE.key() : QUEUE.key();
  }

  /**
   * Returns the routing key's template, or null without an exchange. A routing key without a
   * binding blocks only the messages with that key.
   */
  @Override
  public @Nullable NameTemplate route() {
    return toExchange() ? routingKey : null;
  }

  @Override
  public NativeFields nativeFields() {
    return RabbitMqProperties.FIELDS;
  }

  /** Returns the internal exchanges, and the names of direct reply-to. */
  @Override
  protected List<String> reservedNames() {
    return List.of("amq.rabbitmq.*");
  }

  @Override
  protected List<String> replyPrefixes() {
    return List.of(SERVER_NAMED);
  }

  /** Reports errors that involve several settings. */
  void check(ConfigErrors problems) {
    broker.check(problems::add);
    declaration.check(problems::add);
    declaration.warnOfUnsupportedType(broker);
    propertySettings.check(problems::add);
    if (destination == null) {
      problems.add(QUEUE.key(), NO_DESTINATION);
      return;
    }
    if (toExchange() && QUEUE.of(this) != null) {
      problems.add(QUEUE.key(), "Only one of " + QUEUE + " and " + EXCHANGE + " may be set");
    }
    if (!toExchange() && ROUTING_KEY.of(this) != null) {
      problems.add(ROUTING_KEY.key(), ROUTING_KEY + " needs " + EXCHANGE);
    }
    if (toExchange() && declaration.declares()) {
      problems.add(
          QueueDeclaration.DECLARE.key(),
          "Queues are declared for "
              + QUEUE
              + " only; with an exchange, declare and bind the queues yourself");
    }
    if (destination.isFixed() && RabbitMqProjection.isTooLong(getString(destinationSetting()))) {
      problems.add(
          destinationSetting(),
          "is longer than RabbitMQ's limit of 255 bytes; shorten the queue or exchange name");
    }
    checkDelay(problems);
  }

  private void checkDelay(ConfigErrors problems) {
    long fixed = MessageDelay.fixed(this);
    if (delayMode == DelayMode.NONE && MessageDelay.isRequested(this)) {
      problems.add(
          DELAY.key(),
          MessageDelay.SETTING
              + " needs a way to delay messages; set "
              + DELAY
              + (toExchange() ? "=exchange" : "=quorum"));
    } else if ((delayMode.usesQueues() ? DelayQueues.expiresAfter(fixed) : fixed)
        > Routing.MAX_DELAY_MS) {
      problems.add(
          MessageDelay.SETTING.key(),
          "is longer than RabbitMQ can delay a message; set at most 49 days");
    }
    if (delayMode.usesQueues() && broker.isOn(ManagedService.CLOUDAMQP)) {
      PluginFindings.report(
          this,
          Finding.warning(
              DELAY.key(),
              "Delayed messages can be lost: CloudAMQP's shared plans delete a queue that had no consumer for 28 days, and the delay queues of %s=%s have no consumer"
                  .formatted(DELAY, text(delayMode)),
              "Keep delays shorter, or use a dedicated plan"));
    }
    if (delayMode == DelayMode.EXCHANGE && DELAY_EXCHANGE.of(this) == null) {
      problems.add(
          DELAY_EXCHANGE.key(),
          DELAY_EXCHANGE + " must be set to a delayed-message exchange, as required by " + DELAY);
    }
    if (delayMode != DelayMode.EXCHANGE && DELAY_EXCHANGE.of(this) != null) {
      problems.add(
          DELAY_EXCHANGE.key(),
          DELAY_EXCHANGE + " needs " + DELAY + "=" + text(DelayMode.EXCHANGE));
    }
    if (delayMode.usesQueues() && propertySettings.has(PropertySettings.EXPIRATION)) {
      problems.add(
          PropertySettings.PREFIX + PropertySettings.EXPIRATION,
          "would expire a delayed message before it is due; remove it, since messages wait in a delay queue with "
              + DELAY
              + "="
              + text(delayMode));
    }
    if (delayMode.usesQueues() && toExchange()) {
      problems.add(DELAY.key(), DELAY + "=" + text(delayMode) + " needs " + QUEUE);
    }
  }

  private static String text(DelayMode mode) {
    return EnumSetting.text(mode);
  }

  RabbitMqSettings broker() {
    return broker;
  }

  PropertySettings propertySettings() {
    return propertySettings;
  }

  QueueDeclaration declaration() {
    return declaration;
  }

  /**
   * Whether messages go to a configured exchange, rather than through the default exchange to a
   * queue.
   */
  boolean toExchange() {
    return EXCHANGE.of(this) != null;
  }

  @Nullable NameTemplate routingKey() {
    return routingKey;
  }

  /** Returns the routing keys that a record may choose, or null if all are allowed. */
  @Nullable AllowedNames allowedRoutingKeys() {
    List<String> allowed = ROUTING_KEY_ALLOWED.of(this);
    return allowed.isEmpty() ? null : AllowedNames.of(allowed, List.of());
  }

  DelayMode delayMode() {
    return delayMode;
  }

  /** Returns the delayed-message exchange, which is set only with {@link DelayMode#EXCHANGE}. */
  String delayExchange() {
    return DELAY_EXCHANGE.of(this);
  }

  int maxDelayQueues() {
    return DELAY_QUEUES_MAX.of(this);
  }

  int maxMessageBytes() {
    return MAX_MESSAGE_BYTES.of(this);
  }

  /** How messages are delayed (DLY-3). */
  enum DelayMode {
    /** A record with a delay is rejected (DLY-2). */
    NONE,

    /** Messages wait in an exchange of the delayed-message plugin. */
    EXCHANGE,

    /** Messages wait in a queue, from which they expire into the destination queue. */
    QUEUE,

    /**
     * Messages wait in a quorum queue, which keeps an expired message until the destination queue
     * confirms it.
     */
    QUORUM;

    boolean usesQueues() {
      return this == QUEUE || this == QUORUM;
    }
  }
}
