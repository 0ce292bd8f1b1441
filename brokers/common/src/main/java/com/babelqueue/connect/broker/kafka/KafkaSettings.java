package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.questions.CheckKey;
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
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The settings of the Kafka clients that a connector creates, since a worker does not share its
 * clients with connectors. Thread-safe.
 */
public final class KafkaSettings {
  public static final String BOOTSTRAP_SERVERS = "kafka.bootstrap.servers";

  /** The prefix of settings that pass through to Kafka's clients, such as security and timeouts. */
  public static final String CLIENT_PREFIX = "kafka.client.";

  /** The entry that documents {@link #CLIENT_PREFIX} in the settings reference. */
  public static final Setting<String> CLIENT_SETTINGS =
      Setting.text(CLIENT_PREFIX + "*")
          .low(
              "Any setting of the Kafka clients that connect to "
                  + BOOTSTRAP_SERVERS
                  + ", such as kafka.client.security.protocol."
                  + " The connector sets client.id and some consumer settings itself, and refuses acks, enable.idempotence, serializers, bootstrap.servers and transactional.id.");

  /** See {@link CheckKey#TOPICS}. */
  public static final String CHECK_TOPICS = CheckKey.TOPICS.key();

  /**
   * The buffer size that lets the operating system grow a socket buffer. TCP carries about one
   * buffer per round trip, so Kafka's fixed default sizes limit throughput on high-latency links.
   */
  public static final String GROWING_BUFFER = "-1";

  /**
   * The key that makes Connect create a source's missing topics. Without it, only the brokers'
   * auto-creation applies.
   */
  private static final String TOPIC_CREATION = "topic.creation.default.replication.factor";

  /**
   * The producer's {@code max.block.ms}. It is short, since each missing topic blocks {@code put}
   * this long, and {@code put} must return within the consumer's poll interval and the task's
   * shutdown timeout. Metadata that arrives later is used by the next attempt.
   */
  private static final int MAX_BLOCK_MS = 1_000;

  /**
   * The producer's {@code max.request.size}, equal to its default {@code buffer.memory}. It is this
   * high so that only the brokers decide, after compression, whether a record is too large for its
   * topic.
   */
  private static final int MAX_REQUEST_BYTES = 32 * 1024 * 1024;

  /**
   * The request limit for Event Hubs, which closes the connection if a request with its header
   * exceeds 1,046,528 bytes.
   */
  private static final int EVENT_HUBS_REQUEST_BYTES = 1_046_000;

  /** The only codec that KafkaJS, kafka-python and aiokafka read without another package. */
  private static final String COMPRESSION = "gzip";

  /** Matches the Event Hubs domains of Azure's public, US government and Chinese clouds. */
  private static final Pattern EVENT_HUBS =
      Pattern.compile(
          "(?i)\\.servicebus\\.(windows\\.net|usgovcloudapi\\.net|chinacloudapi\\.cn):");

  /**
   * The client settings that users cannot set, since retries and dead letters rely on them (REI-6).
   */
  private static final Set<String> RESERVED =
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

  /** Wraps a config that defines {@link #BOOTSTRAP_SERVERS}. */
  public KafkaSettings(AbstractConfig config) {
    this.config = config;
  }

  /** Creates settings from a cluster's address and the properties of a Kafka client. */
  public static KafkaSettings of(String address, Map<String, ?> client) {
    Map<String, Object> settings = new TreeMap<>(Map.of(BOOTSTRAP_SERVERS, address));
    client.forEach((key, value) -> settings.put(CLIENT_PREFIX + key, value));
    ConfigDef definition = new ConfigDef();
    addTo(new ConfigSection(definition, "Kafka"), "", "to connect to");
    return new KafkaSettings(new AbstractConfig(definition, settings, false));
  }

  /**
   * Adds {@code kafka.bootstrap.servers} to a section.
   *
   * @param fallback the default address: {@code NO_DEFAULT_VALUE} makes the setting required, and
   *     "" makes it optional
   * @param use what the connector needs the address for, as a clause after "The Kafka brokers"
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

  boolean hasConnectCreateTopics() {
    return config.originals().containsKey(TOPIC_CREATION);
  }

  public boolean checksTopics() {
    return config.originals().containsKey(CHECK_TOPICS);
  }

  /** Reads {@code kafka.client.*} again, for the clients that the task creates from now on. */
  public void rereadCredentials() {
    RotatableConfig.rereadCredentials(config);
  }

  /** A number that changes when the task has read new credentials. */
  int credentialsVersion() {
    return RotatableConfig.credentialsVersion(config);
  }

  /**
   * Returns a value that changes whenever the credentials, the trust store file or the key store
   * file change.
   */
  List<Long> credentialsAndStores() {
    return Stream.concat(
            Stream.of((long) credentialsVersion()),
            clientSettings().entrySet().stream()
                .filter(setting -> setting.getKey().endsWith("store.location"))
                .map(store -> new File(String.valueOf(store.getValue()).strip()).lastModified()))
        .toList();
  }

  /** Whether the address is that of Azure Event Hubs, whose limits cannot be queried. */
  public boolean isEventHubs() {
    return isEventHubs(config.getString(BOOTSTRAP_SERVERS));
  }

  /** Whether an address of Kafka's brokers is that of Azure Event Hubs. */
  public static boolean isEventHubs(String address) {
    return EVENT_HUBS.matcher(address).find();
  }

  public boolean isPresent() {
    return !config.getString(BOOTSTRAP_SERVERS).isBlank();
  }

  /**
   * Reports client settings that are reserved or misspelled, and TLS settings that would not be
   * used.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(BiConsumer<String, String> problems) {
    for (String name : clientSettings().keySet()) {
      if (RESERVED.contains(name)) {
        problems.accept(
            CLIENT_PREFIX + name,
            "cannot be overridden, since the connector controls it to prevent record loss; remove this setting");
      } else if (!KNOWN.contains(name)) {
        // Only typos are reported: other keys may be for a plugin, such as a callback handler.
        String nearest = Objects.requireNonNull(NearestName.of(name, KNOWN));
        if (NearestName.isTypoOf(name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "."), nearest)) {
          problems.accept(
              CLIENT_PREFIX + name,
              "is not a setting of Kafka's clients; did you mean " + CLIENT_PREFIX + nearest + "?");
        }
      }
    }
    if (!isEncrypted()) {
      clientSettings().keySet().stream()
          .filter(name -> name.startsWith("ssl."))
          .findFirst()
          .ifPresent(name ->
              problems.accept(
                  CLIENT_PREFIX + AdminClientConfig.SECURITY_PROTOCOL_CONFIG,
                  "must be SSL or SASL_SSL: otherwise "
                      + CLIENT_PREFIX
                      + name
                      + " is not used and nothing is encrypted"));
    }
  }

  private boolean isEncrypted() {
    return String.valueOf(clientSettings().get(AdminClientConfig.SECURITY_PROTOCOL_CONFIG))
        .strip()
        .toUpperCase(Locale.ROOT)
        .endsWith("SSL");
  }

  /** The properties of an admin client, which are also the base for producers and consumers. */
  Map<String, Object> adminProperties(String clientId) {
    Map<String, Object> properties = clientSettings();
    properties.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, config.getString(BOOTSTRAP_SERVERS));
    properties.put(AdminClientConfig.CLIENT_ID_CONFIG, clientId);
    properties.putIfAbsent(AdminClientConfig.SEND_BUFFER_CONFIG, GROWING_BUFFER);
    properties.putIfAbsent(AdminClientConfig.RECEIVE_BUFFER_CONFIG, GROWING_BUFFER);
    return properties;
  }

  /** The properties of an idempotent producer with {@code acks=all} (REI-6). */
  Map<String, Object> producerProperties(String clientId) {
    Map<String, Object> properties = adminProperties(clientId);
    properties.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, MAX_BLOCK_MS);
    properties.putIfAbsent(
        ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
        isEventHubs() ? EVENT_HUBS_REQUEST_BYTES : MAX_REQUEST_BYTES);
    if (isEventHubs()) {
      // Its Standard tier refuses all compression.
      properties.putIfAbsent(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none");
    } else if (properties.putIfAbsent(ProducerConfig.COMPRESSION_TYPE_CONFIG, COMPRESSION)
        == null) {
      // The fastest level. Kafka 3.7's client has no such setting, and ignores it.
      properties.putIfAbsent("compression.gzip.level", "1");
    }
    // Allow only one request in flight: if a producer's first batch fails and its second succeeds,
    // the partition refuses every retry of the first (KAFKA-15591).
    properties.putIfAbsent(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
    properties.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
    properties.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
    properties.put(ProducerConfig.ACKS_CONFIG, "all");
    properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    return properties;
  }

  private Map<String, Object> clientSettings() {
    return new TreeMap<>(config.originalsWithPrefix(CLIENT_PREFIX));
  }
}
