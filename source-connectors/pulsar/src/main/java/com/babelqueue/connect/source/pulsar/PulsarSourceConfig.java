package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.ConfigSection;
import com.babelqueue.connect.broker.pulsar.EncryptionKeys;
import com.babelqueue.connect.broker.pulsar.PassThrough;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarSettings;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the Pulsar source: the topics, the subscription, and everything that {@link
 * PulsarSettings} and {@link SourceConfig} share with other connectors. Immutable; any thread may
 * read it.
 */
public final class PulsarSourceConfig extends SourceConfig {
  private static final EnumSetting<SubscriptionType> TYPES =
      EnumSetting.of(SubscriptionType.class, type -> type.name().toLowerCase(Locale.ROOT));

  private static final EnumSetting<SubscriptionInitialPosition> POSITIONS =
      EnumSetting.of(
          SubscriptionInitialPosition.class, position -> position.name().toLowerCase(Locale.ROOT));

  private static final Setting<List<String>> TOPICS =
      Setting.list("pulsar.topics", List.of(), new PulsarTopic.ListValidator())
          .high(
              "Topics",
              "The topics to read, partitioned or not, as orders, tenant/namespace/orders or "
                  + "persistent://tenant/namespace/orders. Each is read by one task, and they are dealt out to at most "
                  + "tasks.max tasks. In templates ${queue} is the last part of the name. A topic with partitions needs "
                  + "three messages of "
                  + MAX_IN_FLIGHT_MESSAGES
                  + " for each. From ten topics a task on, each may hold two messages beyond it, and three for each partition. "
                  + "Either this or pulsar.topics.pattern.");

  private static final Setting<String> TOPICS_PATTERN =
      Setting.text("pulsar.topics.pattern", null, new PatternValidator())
          .medium(
              "Topic pattern",
              "A regular expression for the topics of one namespace, such as orders-.* or tenant/namespace/orders-.*; "
                  + "topics that are made later are found too. One task reads all of them, unless "
                  + CONSUMERS_PER_QUEUE
                  + " says otherwise. Each topic that matches, and each of its partitions, may hold three messages beyond "
                  + MAX_IN_FLIGHT_MESSAGES
                  + ".");

  private static final Setting<String> SUBSCRIPTION_NAME =
      Setting.text("pulsar.subscription.name", "babelqueue", new ConfigDef.NonEmptyString())
          .high(
              "Subscription", "The subscription to read through. One that does not exist is made.");

  private static final Setting<String> SUBSCRIPTION_TYPE =
      Setting.text("pulsar.subscription.type", SubscriptionType.Shared.name(), TYPES)
          .medium(
              "Subscription type",
              "How the subscription is shared with other consumers: Shared (messages go to all of them in turn), "
                  + "Key_Shared (those of one key to one of them), Failover (all to one, others stand by) or Exclusive "
                  + "(no others). Several tasks on one topic need Shared or Key_Shared to share its work. When messages "
                  + "come again, Shared and Key_Shared do not keep the topic's order. With exactly.once.support=required it "
                  + "is Exclusive unless set to Failover.");

  private static final Setting<String> INITIAL_POSITION =
      Setting.text("pulsar.subscription.initial.position", "earliest", POSITIONS)
          .low(
              "First position",
              "Where a subscription begins that this connector makes: earliest (whatever the topic still holds) or latest "
                  + "(what is sent from then on).");

  /** What a cluster allows unless its operator says otherwise. */
  private static final Setting<Integer> MAX_UNACKED =
      Setting.integer("pulsar.max.unacked.messages", 50_000, Range.atLeast(0))
          .low(
              "Broker's limit of unsettled messages",
              "What the cluster's maxUnackedMessagesPerConsumer says; 0 is no limit. "
                  + MAX_IN_FLIGHT_MESSAGES
                  + " must stay below it, or the cluster would stop delivering first. What the client has received and the "
                  + "connector has not taken yet counts in both; only the last batch of a producer, which comes whole, "
                  + "may exceed them.");

  /** A few of a producer's batches, which come whole, would take all of the usual slots. */
  private static final int IN_FLIGHT = 10_000;

  /** Settings of the client's consumer that hold for {@link ChunkAssembler} in its place. */
  private static final String MAX_PENDING_CHUNKED =
      PassThrough.CONSUMER.prefix() + "maxPendingChunkedMessage";

  static final String CHUNK_EXPIRY =
      PassThrough.CONSUMER.prefix() + "expireTimeOfIncompleteChunkedMessageMillis";

  private static final Duration DEFAULT_CHUNK_EXPIRY = Duration.ofMinutes(10);

  /** Every key of the connector. */
  public static final ConfigDef CONFIG_DEF = define();

  private final PulsarSettings settings;
  private final EncryptionKeys keys;
  private final @Nullable Pattern pattern;

  /**
   * @param props the connector's or the task's settings
   */
  PulsarSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new PulsarSettings(this);
    this.keys = new EncryptionKeys(this, EncryptionKeys.PRIVATE);
    String text = TOPICS_PATTERN.of(this);
    // The client compares it with full names, so that a short one would match nothing.
    this.pattern =
        text == null
            ? null
            : compile(TOPICS_PATTERN.key(), new PulsarTopic(text.strip()).fullName());
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Topics")
        .add(
            TOPICS,
            TOPICS_PATTERN,
            ListedTopics.MISSING,
            SUBSCRIPTION_NAME,
            SUBSCRIPTION_TYPE,
            INITIAL_POSITION,
            DeadLetterNames.TOPIC,
            DeadLetterNames.SUBSCRIPTION,
            MAX_UNACKED,
            EncryptionKeys.PRIVATE);
    PulsarSettings.define(def);
    return defineCommon(def, IN_FLIGHT);
  }

  /** Reports what single-key validators cannot see. */
  void check(BiConsumer<String, String> problems) {
    boolean listed = !TOPICS.of(this).isEmpty();
    if (!listed && pattern == null) {
      problems.accept(
          TOPICS.key(), "Either " + TOPICS + " or " + TOPICS_PATTERN + " must say what to read");
    } else if (listed && pattern != null) {
      problems.accept(
          TOPICS_PATTERN.key(), "Only one of " + TOPICS + " and " + TOPICS_PATTERN + " may be set");
    }
    int inFlight = MAX_IN_FLIGHT_MESSAGES.of(this);
    if (inFlight < TOPICS.of(this).size()) {
      problems.accept(
          MAX_IN_FLIGHT_MESSAGES.key(),
          "must be at least the number of topics, since each needs a slot");
    }
    if (MAX_UNACKED.of(this) > 0 && inFlight >= MAX_UNACKED.of(this)) {
      problems.accept(MAX_IN_FLIGHT_MESSAGES.key(), "must be less than " + MAX_UNACKED);
    }
    SubscriptionType type = subscriptionType();
    if (CONSUMERS_PER_QUEUE.of(this) > 1 && type == SubscriptionType.Exclusive) {
      problems.accept(
          SUBSCRIPTION_TYPE.key(),
          "Exclusive allows one consumer, but " + CONSUMERS_PER_QUEUE + " asks for more");
    }
    if (isExactlyOnce()) {
      checkExactlyOnce(type, problems);
    }
    if (!keys.isEmpty() && rejects()) {
      problems.accept(
          EncryptionKeys.PRIVATE.key(),
          "cannot be used where messages are rejected: their copies in Pulsar would not be encrypted");
    }
    deadLetters().check(queueNames(), problems);
    settings.check(problems);
    PassThrough.CONSUMER.check(this, this::tryConsumerSettings, problems);
  }

  private void checkExactlyOnce(SubscriptionType type, BiConsumer<String, String> problems) {
    if (type == SubscriptionType.Shared || type == SubscriptionType.Key_Shared) {
      problems.accept(
          SUBSCRIPTION_TYPE.key(),
          "must be Exclusive or Failover with exactly.once.support=required: another consumer would get"
              + " messages that are in Kafka and not settled");
    }
    if (pattern != null) {
      problems.accept(
          TOPICS_PATTERN.key(),
          "cannot be used with exactly.once.support=required: offsets are kept by topic, so name them in "
              + TOPICS);
    }
  }

  /** A client that never connects, since only a client hands out builders. */
  private void tryConsumerSettings(Map<String, Object> passed) {
    try (PulsarClient client = PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:1").build()) {
      client.newConsumer().loadConf(passed);
    } catch (PulsarClientException e) {
      throw new IllegalStateException("a client could not be made", e);
    }
  }

  @Override
  public List<String> queues() {
    return pattern == null ? TOPICS.of(this) : List.of(pattern.pattern());
  }

  @Override
  protected List<String> queueNames() {
    return queues().stream().map(topic -> PulsarTopic.of(topic.strip()).queue()).toList();
  }

  @Override
  public String queuesSetting() {
    return pattern == null ? TOPICS.key() : TOPICS_PATTERN.key();
  }

  DeadLetterNames deadLetters() {
    return new DeadLetterNames(this);
  }

  /** Null where the topics are listed. */
  @Nullable Pattern pattern() {
    return pattern;
  }

  String subscriptionName() {
    return SUBSCRIPTION_NAME.of(this).strip();
  }

  SubscriptionType subscriptionType() {
    if (isExactlyOnce() && !originals().containsKey(SUBSCRIPTION_TYPE.key())) {
      return SubscriptionType.Exclusive;
    }
    return TYPES.parse(SUBSCRIPTION_TYPE.key(), SUBSCRIPTION_TYPE.of(this));
  }

  SubscriptionInitialPosition initialPosition() {
    return POSITIONS.parse(INITIAL_POSITION.key(), INITIAL_POSITION.of(this));
  }

  EncryptionKeys keys() {
    return keys;
  }

  /** How many incomplete chunked messages may be in memory. */
  long maxPendingChunkedMessages() {
    return limit(MAX_PENDING_CHUNKED, Long.MAX_VALUE);
  }

  /** How long a chunked message may stay incomplete. */
  Duration chunkExpiry() {
    return Duration.ofMillis(limit(CHUNK_EXPIRY, DEFAULT_CHUNK_EXPIRY.toMillis()));
  }

  /** To the client, zero and less mean no limit. */
  private long limit(String key, long byDefault) {
    String given = Objects.toString(originals().get(key), "").strip();
    long limit = given.isEmpty() ? byDefault : Long.parseLong(given);
    return limit > 0 ? limit : Long.MAX_VALUE;
  }

  DeliveryReader reader() {
    return new DeliveryReader(
        largestMessage(),
        String.valueOf(get(POISON_POLICY.key())).strip().equalsIgnoreCase("forward"));
  }

  /** What passes to the client's consumer. */
  Map<String, Object> consumerSettings() {
    return PassThrough.CONSUMER.of(this);
  }

  /** Clients for these settings, with a failure table that has not seen them work. */
  PulsarClients clients() {
    return new PulsarClients(settings, queuesSetting(), SUBSCRIPTION_TYPE.key());
  }

  private static Pattern compile(String setting, String text) {
    try {
      return Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      throw new ConfigException(setting + " is no regular expression: " + e.getDescription());
    }
  }

  private static final class PatternValidator implements ConfigDef.Validator {
    @Override
    public void ensureValid(String setting, @Nullable Object value) {
      if (value != null) {
        compile(setting, value.toString());
      }
    }

    @Override
    public String toString() {
      return "a regular expression";
    }
  }
}
