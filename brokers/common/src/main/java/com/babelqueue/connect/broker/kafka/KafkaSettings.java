package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.ConfigSection;
import com.babelqueue.connect.broker.RotatableConfig;
import com.babelqueue.connect.config.NearestName;
import com.babelqueue.connect.config.Setting;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Where the Kafka cluster is that a connector itself writes to, since a worker does not lend its
 * own clients to connectors. Immutable; any thread may read it.
 */
public final class KafkaSettings {
  /** The brokers to begin with; {@link #addTo} says what they are for. */
  public static final String BOOTSTRAP_SERVERS = "kafka.bootstrap.servers";

  /** What passes through to Kafka's own clients, security and timeouts among it. */
  public static final String CLIENT_PREFIX = "kafka.client.";

  /** The reference's entry for {@link #CLIENT_PREFIX}. */
  public static final Setting<String> CLIENT_SETTINGS =
      Setting.text(CLIENT_PREFIX + "*")
          .low(
              "Any setting of the Kafka clients that connect to "
                  + BOOTSTRAP_SERVERS
                  + ", such as kafka.client.security.protocol."
                  + " The connector sets acks, idempotence, serializers and transactional.id itself.");

  /** See {@link CheckKey#TOPICS}. */
  public static final String CHECK_TOPICS = CheckKey.TOPICS.key();

  /**
   * The size that lets the operating system grow a socket buffer. TCP carries about one buffer in
   * each round trip, so the fixed sizes that Kafka's clients have by default limit a long link.
   */
  public static final String GROWING_BUFFER = "-1";

  /** Connect's own; without it a source leaves the making of topics to the brokers. */
  private static final String TOPIC_CREATION = "topic.creation.default.replication.factor";

  /**
   * A put must come back long before the consumer is taken for dead, or a stop for one that hangs,
   * however many topics are missing. What is asked of Kafka meanwhile is there for the next
   * attempt.
   */
  private static final int MAX_BLOCK_MS = 1_000;

  /**
   * All that a producer buffers by default. What was read from a topic was not too large for it;
   * whether it is for another one is the brokers' to say, who look at what compression leaves.
   */
  private static final int MAX_REQUEST_BYTES = 32 * 1024 * 1024;

  /** Event Hubs closes the connection above 1,046,528 bytes, the request's header included. */
  private static final int EVENT_HUBS_REQUEST_BYTES = 1_046_000;

  private static final String COMPRESSION = "lz4";

  /** The domains of Azure's public, US government and Chinese clouds. */
  private static final Pattern EVENT_HUBS =
      Pattern.compile(
          "(?i)\\.servicebus\\.(windows\\.net|usgovcloudapi\\.net|chinacloudapi\\.cn):");

  /** What the promises of retries and dead letters rest on (REI-6), and so cannot be set. */
  private static final Set<String> OURS =
      Set.of(
          ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
          ProducerConfig.ACKS_CONFIG,
          ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
          ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
          ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
          ProducerConfig.TRANSACTIONAL_ID_CONFIG);

  private static final Set<String> KNOWN =
      Stream.of(
              ProducerConfig.configNames(),
              AdminClientConfig.configNames(),
              ConsumerConfig.configNames())
          .flatMap(Set::stream)
          .collect(Collectors.toUnmodifiableSet());

  private final AbstractConfig config;

  /**
   * @param config holds the keys that {@link #addTo} defines
   */
  public KafkaSettings(AbstractConfig config) {
    this.config = config;
  }

  /** For a cluster that is given by its address and the properties of a Kafka client. */
  public static KafkaSettings of(String address, Map<String, ?> client) {
    Map<String, Object> settings = new TreeMap<>(Map.of(BOOTSTRAP_SERVERS, address));
    client.forEach((key, value) -> settings.put(CLIENT_PREFIX + key, value));
    ConfigDef definition = new ConfigDef();
    addTo(new ConfigSection(definition, "Kafka"), "", "to connect to");
    return new KafkaSettings(new AbstractConfig(definition, settings, false));
  }

  /**
   * Adds the keys to a section.
   *
   * @param fallback the default; {@code NO_DEFAULT_VALUE} makes the address required, the empty
   *     text means that the connector writes nothing by itself
   * @param use what the connector needs them for, as a clause behind "The Kafka brokers"
   */
  public static ConfigSection addTo(ConfigSection section, Object fallback, String use) {
    return section.add(
        Setting.text(BOOTSTRAP_SERVERS, fallback, null)
            .high(
                "Kafka brokers",
                "The Kafka brokers, as host:port pairs, "
                    + use
                    + ". Security settings go under "
                    + CLIENT_PREFIX
                    + "*."));
  }

  /** Whether Connect makes the topics that a source's records need. */
  boolean hasConnectCreateTopics() {
    return config.originals().containsKey(TOPIC_CREATION);
  }

  /** Whether {@link #CHECK_TOPICS} is there. */
  public boolean checksTopics() {
    return config.originals().containsKey(CHECK_TOPICS);
  }

  /** Has the task read {@code kafka.client.*} again, for the clients that it makes from now on. */
  public void rereadCredentials() {
    RotatableConfig.rereadCredentials(config);
  }

  /** Changes when the task has read new credentials. */
  int credentialsVersion() {
    return RotatableConfig.credentialsVersion(config);
  }

  /** The same, but it also changes when the file of a trust store or key store is renewed. */
  List<Long> credentialsAndStores() {
    return Stream.concat(
            Stream.of((long) credentialsVersion()),
            passed().entrySet().stream()
                .filter(setting -> setting.getKey().endsWith("store.location"))
                .map(store -> new File(String.valueOf(store.getValue()).strip()).lastModified()))
        .toList();
  }

  /** Whether the address is one of Azure Event Hubs, whose limits no request tells. */
  public boolean isEventHubs() {
    return EVENT_HUBS.matcher(config.getString(BOOTSTRAP_SERVERS)).find();
  }

  /** Whether there is a cluster to write to. */
  public boolean isPresent() {
    return !config.getString(BOOTSTRAP_SERVERS).isBlank();
  }

  /**
   * Reports passed settings that would break a promise, or TLS that would not be used.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    for (String name : passed().keySet()) {
      if (OURS.contains(name)) {
        problems.accept(
            CLIENT_PREFIX + name,
            "is fixed by the connector, so that no record is lost; remove it");
      } else if (!KNOWN.contains(name)) {
        // Others may be for a plugin of the client, such as a callback handler.
        String nearest = Objects.requireNonNull(NearestName.of(name, KNOWN));
        if (NearestName.isTypoOf(name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "."), nearest)) {
          problems.accept(
              CLIENT_PREFIX + name,
              "is not a setting of Kafka's clients; did you mean " + CLIENT_PREFIX + nearest + "?");
        }
      }
    }
    if (!isEncrypted()) {
      passed().keySet().stream()
          .filter(name -> name.startsWith("ssl."))
          .findFirst()
          .ifPresent(
              name ->
                  problems.accept(
                      CLIENT_PREFIX + CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                      "must be SSL or SASL_SSL: without it "
                          + CLIENT_PREFIX
                          + name
                          + " is not used and nothing is encrypted"));
    }
  }

  private boolean isEncrypted() {
    return String.valueOf(passed().get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG))
        .strip()
        .toUpperCase(Locale.ROOT)
        .endsWith("SSL");
  }

  /** What an admin client is made of, and what producers and consumers start from. */
  Map<String, Object> adminProperties(String clientId) {
    Map<String, Object> properties = passed();
    properties.put(
        CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, config.getString(BOOTSTRAP_SERVERS));
    properties.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientId);
    properties.putIfAbsent(CommonClientConfigs.SEND_BUFFER_CONFIG, GROWING_BUFFER);
    properties.putIfAbsent(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, GROWING_BUFFER);
    return properties;
  }

  /** What a producer is made of: every write acknowledged by all replicas, none twice (REI-6). */
  Map<String, Object> producerProperties(String clientId) {
    Map<String, Object> properties = adminProperties(clientId);
    properties.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, MAX_BLOCK_MS);
    properties.putIfAbsent(
        ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
        isEventHubs() ? EVENT_HUBS_REQUEST_BYTES : MAX_REQUEST_BYTES);
    // Event Hubs refuses lz4, and its Standard tier all compression.
    properties.putIfAbsent(
        ProducerConfig.COMPRESSION_TYPE_CONFIG, isEventHubs() ? "none" : COMPRESSION);
    // With more, a partition that refuses the first batch and takes the second never takes the
    // first (KAFKA-15591).
    properties.putIfAbsent(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
    properties.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
    properties.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
    properties.put(ProducerConfig.ACKS_CONFIG, "all");
    properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    return properties;
  }

  private Map<String, Object> passed() {
    return new TreeMap<>(config.originalsWithPrefix(CLIENT_PREFIX));
  }
}
