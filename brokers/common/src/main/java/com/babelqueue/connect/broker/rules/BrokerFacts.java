package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageProperty;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One row of the table of brokers: what rules and the command line know of a broker without its
 * plugin. {@code SettingsReferenceContract} holds each row against the real configuration. A key
 * that the broker lacks is empty. A row does not change once this class has handed it out.
 */
public final class BrokerFacts {
  public static final BrokerFacts SQS = new BrokerFacts("Sqs", "queues", "queue");
  public static final BrokerFacts RABBITMQ = new BrokerFacts("RabbitMq", "queues", "queue");
  public static final BrokerFacts SERVICE_BUS = new BrokerFacts("ServiceBus", "queues", "entity");
  public static final BrokerFacts PULSAR = new BrokerFacts("Pulsar", "topics", "topic");
  public static final BrokerFacts REDIS = new BrokerFacts("Redis", "queues", "queue");
  public static final BrokerFacts ARTEMIS = new BrokerFacts("Artemis", "queues", "queue");
  public static final List<BrokerFacts> ALL =
      List.of(SQS, RABBITMQ, SERVICE_BUS, PULSAR, REDIS, ARTEMIS);

  static {
    SQS.addressKeys = List.of("sqs.endpoint", "sqs.region");
    SQS.qualifiesNames = true;
    SQS.numbersEveryQueue = true;
    SQS.readsGroupsKey = "sqs.queues";
    SQS.showsGroups = queue -> queue.matches("(?i).*[.]fifo");
    SQS.groupKey = "sqs.message.group.id";
    SQS.fields = "group=sqs.message.group.id";

    RABBITMQ.addressKeys = List.of("rabbitmq.addresses", "rabbitmq.uri");
    RABBITMQ.streamKey = "rabbitmq.stream.offset";
    RABBITMQ.fields =
        """
        id correlation.id type timestamp app.id content.encoding reply.to=rabbitmq.property.reply.to
        content.type=rabbitmq.property.content.type persistent=rabbitmq.property.delivery.mode
        priority=rabbitmq.property.priority ttl.ms=rabbitmq.property.expiration""";

    SERVICE_BUS.addressKeys = List.of("servicebus.namespace", "servicebus.connection.string");
    SERVICE_BUS.numbersEveryQueue = true;
    SERVICE_BUS.readsGroupsKey = "servicebus.sessions.enabled";
    SERVICE_BUS.showsGroups = "true"::equalsIgnoreCase;
    SERVICE_BUS.groupKey = "servicebus.session.id";
    SERVICE_BUS.fields =
        """
        id correlation.id type timestamp content.type content.encoding reply.to.group body.kind
        group=servicebus.session.id partition.key=servicebus.partition.key to=servicebus.to
        reply.to=servicebus.reply.to ttl.ms=servicebus.time.to.live.ms""";

    PULSAR.addressKeys = List.of("pulsar.service.url");
    PULSAR.qualifiesNames = true;
    PULSAR.numbersEveryQueue = true;
    PULSAR.subscriptionKey = "pulsar.subscription.name";
    PULSAR.defaultSubscription = "babelqueue";
    PULSAR.readsGroupsKey = "pulsar.subscription.type";
    PULSAR.showsGroups = "Key_Shared"::equalsIgnoreCase;
    PULSAR.skipsByOffsetWith = "exactly-once";
    PULSAR.hasOptionalGroups = true;
    PULSAR.fields = "timestamp group partition.key";

    REDIS.addressKeys = List.of("redis.host.and.ports", "redis.uri");
    REDIS.streamKey = "redis.queue.type";
    REDIS.requiredStreamValue = "stream";
    REDIS.subscriptionKey = "redis.stream.group";
    REDIS.skipsByOffsetWith = "exactly-once";

    ARTEMIS.addressKeys = List.of("artemis.uri");
    ARTEMIS.subscriptionKey = "artemis.subscription";
    ARTEMIS.groupKey = "artemis.group.id";
    ARTEMIS.skipsByOffsetWith = "effectively-once";
    ARTEMIS.hasOptionalGroups = true;
    ARTEMIS.fields =
        """
        id correlation.id type timestamp content.type content.encoding reply.to reply.to.group
        persistent body.kind group=artemis.group.id priority=artemis.priority
        ttl.ms=artemis.time.to.live.ms""";
  }

  private final String name;
  private final String destinationKey;
  private String queuesKey;
  private List<String> addressKeys;
  private boolean qualifiesNames;
  private boolean numbersEveryQueue;
  private String streamKey = "";
  private String requiredStreamValue = "";
  private String subscriptionKey = "";
  private String defaultSubscription = "";
  private String readsGroupsKey = "";
  private Predicate<String> showsGroups = value -> false;
  private String groupKey = "";
  private String skipsByOffsetWith = "";
  private boolean hasOptionalGroups;

  /** The properties that have a field, each with the sink's own setting for it, if there is one. */
  private String fields = "";

  private BrokerFacts(String name, String queuesSuffix, String destinationSuffix) {
    this.name = name;
    queuesKey = prefix() + "." + queuesSuffix;
    destinationKey = prefix() + "." + destinationSuffix;
    addressKeys = List.of(prefix() + ".uri");
  }

  /** By the connector's class, or without one by its keys. Any other broker gets the usual keys. */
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
    BrokerFacts other = new BrokerFacts(name, "queues", "queue");
    keys.stream()
        .filter(key -> key.matches("(?!redrive)\\w+\\.queues"))
        .findFirst()
        .ifPresent(key -> other.queuesKey = key);
    return other;
  }

  public boolean isListed() {
    return ALL.contains(this);
  }

  /** As in the names of its connector classes. */
  public String name() {
    return name;
  }

  /** How its settings begin, without the dot, such as {@code sqs}. */
  public String prefix() {
    return name.toLowerCase(Locale.ROOT);
  }

  public String queuesKey() {
    return queuesKey;
  }

  public String destinationKey() {
    return destinationKey;
  }

  /** The key that names a source's queues, or a sink's destination. */
  public String queueKey(boolean source) {
    return source ? queuesKey : destinationKey;
  }

  public List<String> addressKeys() {
    return addressKeys;
  }

  /** Whether a URL, an ARN or a namespace may come before a queue's name. */
  public boolean qualifiesNames() {
    return qualifiesNames;
  }

  public boolean readsStreams(ConnectorSettings source) {
    return requiredStreamValue.isEmpty()
        ? source.has(streamKey)
        : source.is(streamKey, requiredStreamValue);
  }

  /** The key that {@link #readsGroups} looks at. */
  public String readsGroupsKey() {
    return readsGroupsKey;
  }

  /** Whether the settings show that a source reads FIFO groups, sessions or keys in their order. */
  public boolean readsGroups(ConnectorSettings source) {
    return source.list(readsGroupsKey).stream().anyMatch(showsGroups);
  }

  /** Whether any message may have a group or key, so that no setting shows whether some do. */
  public boolean hasOptionalGroups() {
    return hasOptionalGroups;
  }

  /** Empty if the property has no field; else the key that overrides it, or "" for none. */
  Optional<String> fieldKey(MessageProperty property) {
    return Stream.of(fields.split("\\s", -1))
        .map(entry -> (entry + "=").split("=", -1))
        .filter(entry -> entry[0].equals(property.key()))
        .map(entry -> entry[1])
        .findFirst();
  }

  /** Whether a queue's name alone shows that it has groups. */
  public boolean isFifo(String queue) {
    return readsGroupsKey.equals(queuesKey) && showsGroups.test(queue);
  }

  /** The key that gives a sink's messages their group or session. */
  public String groupKey() {
    return groupKey;
  }

  /** Whether a redelivery is recognized by its number, and so whatever its content is. */
  public boolean numbersMessages(ConnectorSettings source) {
    return numbersEveryQueue || readsStreams(source);
  }

  public String subscriptionKey() {
    return subscriptionKey;
  }

  /** Sources of one queue that differ in this each get all messages. Empty for a plain queue. */
  public String subscriptionOf(ConnectorSettings source) {
    if (!streamKey.isEmpty() && !readsStreams(source)) {
      return "";
    }
    String fallback = streamKey.isEmpty() ? defaultSubscription : source.text("name");
    return source.has(subscriptionKey) ? source.text(subscriptionKey) : fallback;
  }

  /** The {@code delivery.guarantee} with which its sink skips by offset. */
  String skipsByOffsetWith() {
    return skipsByOffsetWith;
  }

  /** Whether the sink skips a record whose offset it has sent before. */
  public boolean skipsByOffset(ConnectorSettings sink) {
    return sink.has(Keys.DELIVERY) && sink.is(Keys.DELIVERY, skipsByOffsetWith);
  }

  @Override
  public String toString() {
    return prefix();
  }
}
