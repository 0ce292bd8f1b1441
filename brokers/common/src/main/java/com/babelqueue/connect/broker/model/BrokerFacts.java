package com.babelqueue.connect.broker.model;

import static com.babelqueue.connect.broker.message.MessageProperty.APP_ID;
import static com.babelqueue.connect.broker.message.MessageProperty.BODY_KIND;
import static com.babelqueue.connect.broker.message.MessageProperty.CONTENT_ENCODING;
import static com.babelqueue.connect.broker.message.MessageProperty.CONTENT_TYPE;
import static com.babelqueue.connect.broker.message.MessageProperty.CORRELATION_ID;
import static com.babelqueue.connect.broker.message.MessageProperty.GROUP;
import static com.babelqueue.connect.broker.message.MessageProperty.ID;
import static com.babelqueue.connect.broker.message.MessageProperty.PARTITION_KEY;
import static com.babelqueue.connect.broker.message.MessageProperty.PERSISTENT;
import static com.babelqueue.connect.broker.message.MessageProperty.PRIORITY;
import static com.babelqueue.connect.broker.message.MessageProperty.REPLY_TO;
import static com.babelqueue.connect.broker.message.MessageProperty.REPLY_TO_GROUP;
import static com.babelqueue.connect.broker.message.MessageProperty.TIMESTAMP;
import static com.babelqueue.connect.broker.message.MessageProperty.TO;
import static com.babelqueue.connect.broker.message.MessageProperty.TTL_MS;
import static com.babelqueue.connect.broker.message.MessageProperty.TYPE;
import static com.babelqueue.connect.broker.model.BrokerFact.BINDINGS_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.DEAD_LETTER_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.DEFAULT_SUBSCRIPTION;
import static com.babelqueue.connect.broker.model.BrokerFact.DELETE_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.EXCHANGE_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.FRAME_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.KEEPS_REJECTED_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.NAMESPACE_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.OFFSET_GUARANTEE;
import static com.babelqueue.connect.broker.model.BrokerFact.PATTERN_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.PUSH_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.READS_GROUPS_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.READS_GROUPS_VALUE;
import static com.babelqueue.connect.broker.model.BrokerFact.REMOVE_COMMAND;
import static com.babelqueue.connect.broker.model.BrokerFact.ROUTING_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.SELECTOR_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.STREAM_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.STREAM_VALUE;
import static com.babelqueue.connect.broker.model.BrokerFact.SUBSCRIPTION_KEY;
import static com.babelqueue.connect.broker.model.BrokerFact.UNBIND_COMMAND;

import com.babelqueue.connect.broker.message.MessageProperty;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes one broker's setting keys and capabilities, so that validation rules and the command
 * line can work without its plugin. The test {@code SettingsReferenceContract} checks each
 * description against the real configuration. Keys that the broker lacks are empty strings.
 * Immutable.
 *
 * @param name the broker's name as its connector classes spell it
 * @param fields the message properties that the broker has a field for, apart from those in {@code
 *     fieldKeys}
 * @param fieldKeys maps a property to the broker-specific sink setting that overrides its native
 *     field
 */
public record BrokerFacts(
    String name,
    String queuesKey,
    String destinationKey,
    List<String> addressKeys,
    Set<Trait> traits,
    Map<BrokerFact, String> facts,
    Set<MessageProperty> fields,
    Map<MessageProperty, String> fieldKeys) {

  public enum Trait {
    /** A URL, an ARN or a namespace may come before a queue's name. */
    QUALIFIED_NAMES,
    /** The broker gives every message a unique id or number, which identifies a redelivery. */
    NUMBERED_MESSAGES,
    /**
     * Groups or keys are optional per message, so the settings do not show whether a queue has
     * grouped messages.
     */
    OPTIONAL_GROUPS
  }

  public static final BrokerFacts SQS =
      new BrokerFacts(
          "Sqs",
          "sqs.queues",
          "sqs.queue",
          List.of("sqs.endpoint", "sqs.region"),
          Set.of(Trait.QUALIFIED_NAMES, Trait.NUMBERED_MESSAGES),
          Map.of(READS_GROUPS_KEY, "sqs.queues", READS_GROUPS_VALUE, "(?i).*[.]fifo"),
          Set.of(),
          Map.of(GROUP, "sqs.message.group.id"));

  public static final BrokerFacts RABBITMQ =
      new BrokerFacts(
          "RabbitMq",
          "rabbitmq.queues",
          "rabbitmq.queue",
          List.of("rabbitmq.addresses", "rabbitmq.uri"),
          Set.of(),
          Map.of(
              STREAM_KEY,
              "rabbitmq.stream.offset",
              KEEPS_REJECTED_KEY,
              "rabbitmq.dead.letters.by.policy",
              BINDINGS_KEY,
              "rabbitmq.queue.bindings",
              EXCHANGE_KEY,
              "rabbitmq.exchange",
              ROUTING_KEY,
              "rabbitmq.routing.key",
              NAMESPACE_KEY,
              "rabbitmq.virtual.host",
              REMOVE_COMMAND,
              "rabbitmqctl delete_queue --vhost=%1$s -- %2$s",
              UNBIND_COMMAND,
              "curl -fsS -u USER -X DELETE http://HOST:15672/api/bindings/%s/e/%s/q/%s/%s"),
          Set.of(ID, CORRELATION_ID, TYPE, TIMESTAMP, APP_ID, CONTENT_ENCODING),
          Map.of(
              REPLY_TO,
              "rabbitmq.property.reply.to",
              CONTENT_TYPE,
              "rabbitmq.property.content.type",
              PERSISTENT,
              "rabbitmq.property.delivery.mode",
              PRIORITY,
              "rabbitmq.property.priority",
              TTL_MS,
              "rabbitmq.property.expiration"));

  public static final BrokerFacts SERVICE_BUS =
      new BrokerFacts(
          "ServiceBus",
          "servicebus.queues",
          "servicebus.entity",
          List.of("servicebus.namespace", "servicebus.connection.string"),
          Set.of(Trait.NUMBERED_MESSAGES),
          Map.of(
              READS_GROUPS_KEY,
              "servicebus.sessions.enabled",
              READS_GROUPS_VALUE,
              "(?i)true",
              REMOVE_COMMAND,
              "az servicebus topic subscription delete --resource-group=GROUP --namespace-name=NAMESPACE --topic-name=%1$s --name=%2$s"),
          Set.of(
              ID,
              CORRELATION_ID,
              TYPE,
              TIMESTAMP,
              CONTENT_TYPE,
              CONTENT_ENCODING,
              REPLY_TO_GROUP,
              BODY_KIND),
          Map.of(
              GROUP,
              "servicebus.session.id",
              PARTITION_KEY,
              "servicebus.partition.key",
              TO,
              "servicebus.to",
              REPLY_TO,
              "servicebus.reply.to",
              TTL_MS,
              "servicebus.time.to.live.ms"));

  public static final BrokerFacts PULSAR =
      new BrokerFacts(
          "Pulsar",
          "pulsar.topics",
          "pulsar.topic",
          List.of("pulsar.service.url"),
          Set.of(Trait.QUALIFIED_NAMES, Trait.NUMBERED_MESSAGES, Trait.OPTIONAL_GROUPS),
          Map.of(
              PATTERN_KEY,
              "pulsar.topics.pattern",
              SUBSCRIPTION_KEY,
              "pulsar.subscription.name",
              DEFAULT_SUBSCRIPTION,
              "babelqueue",
              READS_GROUPS_KEY,
              "pulsar.subscription.type",
              READS_GROUPS_VALUE,
              "(?i)Key_Shared",
              DEAD_LETTER_KEY,
              "pulsar.dead.letter.topic",
              OFFSET_GUARANTEE,
              "exactly-once",
              REMOVE_COMMAND,
              "pulsar-admin topics unsubscribe -s %1$s persistent://%2$s"),
          Set.of(TIMESTAMP, GROUP, PARTITION_KEY),
          Map.of());

  public static final BrokerFacts REDIS =
      new BrokerFacts(
          "Redis",
          "redis.queues",
          "redis.queue",
          List.of("redis.host.and.ports", "redis.uri"),
          Set.of(),
          Map.of(
              STREAM_KEY,
              "redis.queue.type",
              STREAM_VALUE,
              "stream",
              DELETE_KEY,
              "redis.stream.delete.acknowledged",
              SUBSCRIPTION_KEY,
              "redis.stream.group",
              DEAD_LETTER_KEY,
              "redis.dead.letter.list",
              NAMESPACE_KEY,
              "redis.database",
              PUSH_KEY,
              "redis.list.push",
              FRAME_KEY,
              "redis.frame.enabled",
              OFFSET_GUARANTEE,
              "exactly-once",
              REMOVE_COMMAND,
              "redis-cli -n %1$s XGROUP DESTROY %2$s %3$s"),
          Set.of(),
          Map.of());

  public static final BrokerFacts ARTEMIS =
      new BrokerFacts(
          "Artemis",
          "artemis.queues",
          "artemis.queue",
          List.of("artemis.uri"),
          Set.of(Trait.OPTIONAL_GROUPS),
          Map.of(
              SUBSCRIPTION_KEY,
              "artemis.subscription",
              SELECTOR_KEY,
              "artemis.selector",
              KEEPS_REJECTED_KEY,
              "artemis.dead.letter.address.exists",
              OFFSET_GUARANTEE,
              "effectively-once",
              REMOVE_COMMAND,
              "artemis queue delete --name=%s"),
          Set.of(
              ID,
              CORRELATION_ID,
              TYPE,
              TIMESTAMP,
              CONTENT_TYPE,
              CONTENT_ENCODING,
              REPLY_TO,
              REPLY_TO_GROUP,
              PERSISTENT,
              BODY_KIND),
          Map.of(
              GROUP,
              "artemis.group.id",
              PRIORITY,
              "artemis.priority",
              TTL_MS,
              "artemis.time.to.live.ms"));

  public static final List<BrokerFacts> ALL =
      List.of(SQS, RABBITMQ, SERVICE_BUS, PULSAR, REDIS, ARTEMIS);

  /**
   * Finds a connector's broker by the connector's class, or by its setting keys if no class is set.
   * For a broker that is not in {@link #ALL}, assumes keys such as {@code <prefix>.queues}.
   */
  static BrokerFacts of(ConnectorSettings settings) {
    String name = settings.text(Keys.CLASS).replaceAll(".*\\.|(Source|Sink)(Connector)?$", "");
    Set<String> keys = settings.asMap().keySet();
    for (BrokerFacts row : ALL) {
      if (name.isEmpty()
          ? keys.stream().anyMatch(key -> key.startsWith(row.prefix() + "."))
          : name.equals(row.name)) {
        return row;
      }
    }
    String prefix = name.toLowerCase(Locale.ROOT);
    String queuesKey =
        keys.stream()
            .filter(key -> key.matches("(?!redrive)\\w+\\.queues"))
            .findFirst()
            .orElse(prefix + ".queues");
    return new BrokerFacts(
        name,
        queuesKey,
        prefix + ".queue",
        List.of(prefix + ".uri"),
        Set.of(),
        Map.of(),
        Set.of(),
        Map.of());
  }

  public boolean isListed() {
    return ALL.contains(this);
  }

  /** Returns the prefix of the broker's keys, without the dot, such as {@code sqs}. */
  public String prefix() {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Returns the key, value or command for this broker, or "" if the broker has none. */
  public String get(BrokerFact fact) {
    return facts.getOrDefault(fact, "");
  }

  /**
   * Returns a shell command as a list of words, with the arguments filled in. An argument with
   * spaces is not split.
   */
  public List<String> command(BrokerFact command, Object... arguments) {
    return Stream.of(get(command).split(" ", -1)).map(word -> word.formatted(arguments)).toList();
  }

  /** Returns the key that names a source's queues, or a sink's destination. */
  public String queueKey(boolean source) {
    return source ? queuesKey : destinationKey;
  }

  public boolean qualifiesNames() {
    return traits.contains(Trait.QUALIFIED_NAMES);
  }

  public boolean readsStreams(ConnectorSettings source) {
    return facts.containsKey(STREAM_VALUE)
        ? source.is(get(STREAM_KEY), get(STREAM_VALUE))
        : source.has(get(STREAM_KEY));
  }

  /** Whether a source or sink is known to use Redis lists. */
  public boolean usesLists(ConnectorSettings settings) {
    return facts.containsKey(PUSH_KEY) && settings.is(get(STREAM_KEY), "", "list");
  }

  public String readsGroupsKey() {
    return get(READS_GROUPS_KEY);
  }

  /** Whether the settings show that a source reads FIFO groups, sessions or keys in their order. */
  public boolean readsGroups(ConnectorSettings source) {
    return source.list(readsGroupsKey()).stream()
        .anyMatch(value -> value.matches(get(READS_GROUPS_VALUE)));
  }

  public boolean hasOptionalGroups() {
    return traits.contains(Trait.OPTIONAL_GROUPS);
  }

  /**
   * Returns the sink setting that overrides a property's native field: "" if there is no such
   * setting, null if the broker has no such field.
   */
  public @Nullable String fieldKey(MessageProperty property) {
    return fields.contains(property) ? "" : fieldKeys.get(property);
  }

  /** Whether a queue's name marks it as a FIFO queue with message groups, as on SQS. */
  public boolean isFifo(String queue) {
    return readsGroupsKey().equals(queuesKey) && queue.matches(get(READS_GROUPS_VALUE));
  }

  /** Returns the key that gives a sink's messages their group or session. */
  public String groupKey() {
    return fieldKeys.getOrDefault(GROUP, "");
  }

  /**
   * Whether the broker gives this source's messages unique ids or numbers, which identify a
   * redelivery.
   */
  public boolean numbersMessages(ConnectorSettings source) {
    return traits.contains(Trait.NUMBERED_MESSAGES) || readsStreams(source);
  }

  public String subscriptionKey() {
    return get(SUBSCRIPTION_KEY);
  }

  /**
   * Returns a source's subscription or group, or "" for a plain queue. Sources of one queue with
   * different subscriptions each get all messages.
   */
  public String subscriptionOf(ConnectorSettings source) {
    boolean hasStreams = facts.containsKey(STREAM_KEY);
    if (hasStreams && !readsStreams(source)) {
      return "";
    }
    String fallback = hasStreams ? source.text("name") : get(DEFAULT_SUBSCRIPTION);
    return source.has(subscriptionKey()) ? source.text(subscriptionKey()) : fallback;
  }

  /** Whether the sink skips a record whose offset it has sent before. */
  public boolean skipsByOffset(ConnectorSettings sink) {
    return sink.has(Keys.DELIVERY) && sink.is(Keys.DELIVERY, get(OFFSET_GUARANTEE));
  }

  @Override
  public String toString() {
    return prefix();
  }
}
