package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.pulsar.EncryptionKeys;
import com.babelqueue.connect.broker.pulsar.PassThrough;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarSettings;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.TopicStats;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.StrictValidator;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the Pulsar source, including those of {@link PulsarSettings} and {@link
 * SourceConfig}. Immutable; any thread may read it.
 */
public final class PulsarSourceConfig extends SourceConfig {
  private static final EnumSetting<SubscriptionType> TYPES =
      EnumSetting.of(SubscriptionType.class, type -> type.name().toLowerCase(Locale.ROOT));

  private static final EnumSetting<SubscriptionInitialPosition> POSITIONS =
      EnumSetting.of(
          SubscriptionInitialPosition.class, position -> position.name().toLowerCase(Locale.ROOT));

  private static final Setting<List<String>> TOPICS =
      Setting.list("pulsar.topics", List.of(), PulsarTopic.LIST)
          .high(
              "Topics",
              "The topics to read, written as orders, tenant/namespace/orders or persistent://tenant/namespace/orders."
                  + " In templates, ${queue} is then orders."
                  + " Set this or pulsar.topics.pattern."
                  + " max.in.flight.messages must be at least three times the number of partitions."
                  + " A task with ten or more topics may exceed max.in.flight.messages by two messages per topic and three per partition.");

  private static final StrictValidator PATTERN =
      ValueCheck.ofText("a regular expression", PulsarSourceConfig::compile)
          .strictly(PulsarSourceConfig::refuseWildcard);

  private static final Setting<String> TOPICS_PATTERN =
      Setting.text("pulsar.topics.pattern", null, PATTERN)
          .medium(
              "Topic pattern",
              "A regular expression for the topics of one namespace, such as orders-.* or tenant/namespace/orders-.*; "
                  + "topics created later are found too. One task reads them all, unless "
                  + CONSUMERS_PER_QUEUE
                  + " is above 1. The task may prefetch three messages per topic and partition beyond "
                  + MAX_IN_FLIGHT_MESSAGES
                  + ".");

  static final String DEFAULT_SUBSCRIPTION = "babelqueue";

  private static final Setting<String> SUBSCRIPTION_NAME =
      Setting.text("pulsar.subscription.name", DEFAULT_SUBSCRIPTION, new ConfigDef.NonEmptyString())
          .withHiddenDefault()
          .high(
              "Subscription",
              "The subscription's name. It must be set, since sources with the same name each get only some of the messages. The subscription is created if missing.");

  private static final Setting<String> SUBSCRIPTION_TYPE =
      Setting.text("pulsar.subscription.type", SubscriptionType.Shared.name(), TYPES)
          .medium(
              "Subscription type",
              "How consumers share the subscription: Shared (round-robin), Key_Shared (one consumer per key), Failover (one active, others stand by) or Exclusive (only one)."
                  + " Only Shared and Key_Shared let several tasks share a partition or unpartitioned topic."
                  + " These two types redeliver out of order."
                  + " With exactly.once.support=required, the default is Exclusive, and the only alternative is Failover.");

  private static final Setting<String> INITIAL_POSITION =
      Setting.text("pulsar.subscription.initial.position", "earliest", POSITIONS)
          .low(
              "Initial position",
              "Where a new subscription starts: earliest (the oldest retained message) or latest "
                  + "(new messages).");

  /** The default is Pulsar's own {@code maxUnackedMessagesPerConsumer}. */
  private static final Setting<Integer> MAX_UNACKED =
      Setting.integer("pulsar.max.unacked.messages", 50_000, Range.atLeast(0))
          .low(
              "Broker's unacknowledged limit",
              "The cluster's maxUnackedMessagesPerConsumer, at which Pulsar stops delivering; 0 is unlimited."
                  + " max.in.flight.messages must be lower than this value."
                  + " Prefetched messages count towards both limits."
                  + " A producer's batch is never split, so it may exceed both limits.");

  /**
   * The default of {@code max.in.flight.messages}. It is higher than for most sources, since a few
   * producer batches, which arrive whole, would fill a lower limit.
   */
  private static final int DEFAULT_IN_FLIGHT = 10_000;

  /**
   * The setting key that limits the number of incomplete chunked messages. {@link ChunkAssembler},
   * not the client, applies this limit and {@code CHUNK_EXPIRY}.
   */
  private static final String MAX_PENDING_CHUNKED =
      PassThrough.CONSUMER.prefix() + "maxPendingChunkedMessage";

  static final String CHUNK_EXPIRY =
      PassThrough.CONSUMER.prefix() + "expireTimeOfIncompleteChunkedMessageMillis";

  private static final Duration DEFAULT_CHUNK_EXPIRY = Duration.ofMinutes(10);

  public static final ConfigDef CONFIG_DEF = define();

  private final PulsarSettings settings;
  private final EncryptionKeys keys;
  private final @Nullable Pattern pattern;

  PulsarSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new PulsarSettings(this);
    this.keys = new EncryptionKeys(this, EncryptionKeys.PRIVATE);
    String text = TOPICS_PATTERN.of(this);
    // Expand the pattern to a full topic name, since the client matches only full names.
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
            TopicStats.ADMIN_URL,
            EncryptionKeys.PRIVATE);
    PulsarSettings.define(def);
    return defineCommon(def, DEFAULT_IN_FLIGHT);
  }

  void check(BiConsumer<String, String> problems) {
    boolean listed = !TOPICS.of(this).isEmpty();
    if (!listed && pattern == null) {
      problems.accept(TOPICS.key(), "No topics are given; set " + TOPICS + " or " + TOPICS_PATTERN);
    } else if (listed && pattern != null) {
      problems.accept(
          TOPICS_PATTERN.key(), "Only one of " + TOPICS + " and " + TOPICS_PATTERN + " may be set");
    }
    int inFlight = MAX_IN_FLIGHT_MESSAGES.of(this);
    if (inFlight < TOPICS.of(this).size()) {
      problems.accept(
          MAX_IN_FLIGHT_MESSAGES.key(),
          "must be at least the number of topics, since each needs one message in flight");
    }
    if (MAX_UNACKED.of(this) > 0 && inFlight >= MAX_UNACKED.of(this)) {
      problems.accept(MAX_IN_FLIGHT_MESSAGES.key(), "must be less than " + MAX_UNACKED);
    }
    SubscriptionType type = subscriptionType();
    if (CONSUMERS_PER_QUEUE.of(this) > 1 && type == SubscriptionType.Exclusive) {
      problems.accept(
          SUBSCRIPTION_TYPE.key(),
          "Exclusive allows one consumer, but " + CONSUMERS_PER_QUEUE + " asks for more than one");
    }
    if (isExactlyOnce()) {
      checkExactlyOnce(type, problems);
    }
    if (!keys.isEmpty() && rejects()) {
      problems.accept(
          EncryptionKeys.PRIVATE.key(),
          "cannot be combined with a policy that rejects messages: their dead-letter copies in Pulsar would not be encrypted");
    }
    deadLetters().check(queueNames(), problems);
    TopicPattern.check(this, problems);
    settings.check(problems);
    PassThrough.CONSUMER.check(this, problems);
  }

  private void checkExactlyOnce(SubscriptionType type, BiConsumer<String, String> problems) {
    if (type == SubscriptionType.Shared || type == SubscriptionType.Key_Shared) {
      problems.accept(
          SUBSCRIPTION_TYPE.key(),
          "must be Exclusive or Failover with exactly.once.support=required: another consumer would get"
              + " messages that are already in Kafka but not yet acknowledged in Pulsar");
    }
    if (pattern != null) {
      problems.accept(
          TOPICS_PATTERN.key(),
          "cannot be used with exactly.once.support=required: offsets are kept by topic, so name the topics in "
              + TOPICS);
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

  /** The topic pattern; null if the topics are listed. */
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

  long maxPendingChunkedMessages() {
    return limit(MAX_PENDING_CHUNKED, Long.MAX_VALUE);
  }

  Duration chunkExpiry() {
    return Duration.ofMillis(limit(CHUNK_EXPIRY, DEFAULT_CHUNK_EXPIRY.toMillis()));
  }

  /** Reads a limit; as in the client, zero or less means unlimited. */
  private long limit(String key, long byDefault) {
    String given = Objects.toString(originals().get(key), "").strip();
    long limit = given.isEmpty() ? byDefault : Long.parseLong(given);
    return limit > 0 ? limit : Long.MAX_VALUE;
  }

  DeliveryReader reader() {
    return new DeliveryReader(
        largestMessage(),
        String.valueOf(get(POISON_POLICY.key())).strip().equalsIgnoreCase("forward"),
        subscriptionType() == SubscriptionType.Key_Shared);
  }

  Map<String, Object> consumerSettings() {
    return PassThrough.CONSUMER.of(this);
  }

  /**
   * Creates a client factory. Each new factory classifies failures as if no connection had
   * succeeded yet.
   */
  PulsarClients clients() {
    return new PulsarClients(settings, queuesSetting(), SUBSCRIPTION_TYPE.key());
  }

  private static Pattern compile(String setting, String text) {
    try {
      return Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      throw new ConfigException(
          setting + " is not a valid regular expression: " + e.getDescription());
    }
  }

  private static void refuseWildcard(String setting, String value) {
    if (value.matches("[\\w:/-]*[_/-]\\*")) {
      throw new ConfigException(
          setting,
          value,
          "is a regular expression, in which * only repeats the character before it; write .* for any text");
    }
  }

  /**
   * Opens a client for topic statistics, which the caller closes; empty without an admin URL, and
   * for a pattern.
   */
  Optional<TopicStats> openStats() throws BrokerException {
    String url = TopicStats.ADMIN_URL.of(this);
    return url.isBlank() || pattern != null
        ? Optional.empty()
        : Optional.of(new TopicStats(settings, url));
  }
}
