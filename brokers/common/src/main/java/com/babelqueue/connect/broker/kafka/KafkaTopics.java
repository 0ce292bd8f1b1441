package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Looks at topics, and creates missing ones for retries and redrives. For one thread; every call
 * ends within a few seconds.
 */
public final class KafkaTopics extends ClientHolder.Client implements AutoCloseable {
  private static final String TIMESTAMP_TYPE = "message.timestamp.type";
  private static final String LOG_APPEND_TIME = "LogAppendTime";
  private static final Duration LIMIT = KafkaClients.LIMIT;

  private static final String CLEANUP_POLICY = "cleanup.policy";
  private static final String SIZE_LIMIT = "max.message.bytes";
  private static final String AUTO_CREATE = "auto.create.topics.enable";

  private static final int TASK_BACKOFF_MS = 30_000;

  private final Admin admin;

  private final KafkaSettings settings;

  /** What the client was made with. */
  private final List<Long> credentials;

  private KafkaTopics(KafkaSettings settings, Map<String, Object> properties)
      throws BrokerException {
    this.settings = settings;
    this.credentials = settings.credentialsAndStores();
    this.admin = KafkaClients.admin(KafkaClients.probed(properties, KafkaClients.LIMIT));
  }

  /**
   * Makes the client.
   *
   * @param settings where the cluster is
   * @param clientId tells the connector apart in Kafka's logs
   * @throws BrokerException when Kafka is not there, or the client rejects its settings
   */
  public static KafkaTopics open(KafkaSettings settings, String clientId) throws BrokerException {
    return new KafkaTopics(settings, settings.adminProperties(clientId));
  }

  /**
   * Makes a client that a task keeps, and that repeats no request: the task does. Otherwise each
   * refused login would leave another request for metadata behind, which logs its timeout.
   *
   * @throws BrokerException as {@link #open} does
   */
  public static KafkaTopics openForTask(KafkaSettings settings, String clientId)
      throws BrokerException {
    Map<String, Object> properties = settings.adminProperties(clientId);
    properties.putIfAbsent("retry.backoff.ms", TASK_BACKOFF_MS);
    properties.putIfAbsent("retry.backoff.max.ms", TASK_BACKOFF_MS);
    return new KafkaTopics(settings, properties);
  }

  /** Whether a new client would authenticate differently. */
  @Override
  boolean isStale() {
    return !credentials.equals(settings.credentialsAndStores());
  }

  /** With the backoff of {@link #openForTask}. */
  @Override
  boolean isQuietWhenRefused() {
    return true;
  }

  /**
   * Those of the topics that do not exist, in alphabetical order.
   *
   * @throws BrokerException when the cluster does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public Set<String> missing(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Set<String> missing = new TreeSet<>(topics);
    missing.removeAll(names());
    return missing;
  }

  /**
   * The topics of the cluster that this user may see, Kafka's internal ones left out.
   *
   * @throws BrokerException when the cluster does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public Set<String> names() throws BrokerException, InterruptedException {
    return await("listing topics", admin.listTopics().names());
  }

  /**
   * Creates a topic whose records carry the broker's own clock, on which retry waits rest (TIER-2),
   * with the cluster's default replication. One that somebody else creates meanwhile is fine.
   *
   * @param partitions how many; empty for the cluster's default
   * @throws BrokerException when the cluster refuses or does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public void createWithLogAppendTime(String topic, Optional<Integer> partitions)
      throws BrokerException, InterruptedException {
    NewTopic wanted =
        new NewTopic(topic, partitions, Optional.empty())
            .configs(Map.of(TIMESTAMP_TYPE, LOG_APPEND_TIME));
    try {
      await("creating topic " + topic, admin.createTopics(List.of(wanted)).all());
    } catch (BrokerException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  /**
   * What Kafka would say to a record for a topic. One that does not exist is open where a record
   * makes it, by the worker's {@code topic.creation} or by the brokers.
   *
   * @throws BrokerException when the cluster does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public TopicState state(String topic) throws BrokerException, InterruptedException {
    try {
      Set<AclOperation> rights =
          describe(topic, new DescribeTopicsOptions().includeAuthorizedOperations(true))
              .authorizedOperations();
      if (rights != null && !rights.contains(AclOperation.WRITE)) {
        return TopicState.FORBIDDEN;
      }
      return isCompacted(topic) ? TopicState.COMPACTED : TopicState.OPEN;
    } catch (BrokerException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return makesTopics() ? stateOfNew(topic) : TopicState.MISSING;
      }
      return stateBy(e);
    }
  }

  /**
   * Makes sure that this user can write a topic.
   *
   * @param setting the key to blame
   * @throws BrokerException when it cannot, or the cluster does not answer
   * @throws InterruptedException when the time is up
   */
  public void requireWritable(String topic, String setting)
      throws BrokerException, InterruptedException {
    String fault =
        switch (state(topic)) {
          case MISSING -> "Kafka has no topic %s, and it is not created automatically; create it";
          case ILLEGAL -> "Kafka refuses the name of topic %s; choose another";
          case FORBIDDEN ->
              "the user of kafka.client.* may not write topic %s; grant Write on it, and create it if it is missing";
          default -> null;
        };
    if (fault != null) {
      throw BrokerException.misconfigured(setting, fault.replace("%s", topic), null);
    }
  }

  /** Has the cluster try everything but the making: a name too close to another is refused. */
  private TopicState stateOfNew(String topic) throws BrokerException, InterruptedException {
    NewTopic wanted = new NewTopic(topic, Optional.empty(), Optional.empty());
    try {
      await(
          "trying to create topic " + topic,
          admin.createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(true)).all());
      return TopicState.OPEN;
    } catch (BrokerException e) {
      return stateBy(e);
    }
  }

  private static TopicState stateBy(BrokerException e) throws BrokerException {
    if (e.getCause() instanceof InvalidTopicException) {
      return TopicState.ILLEGAL;
    }
    if (e.getCause() instanceof TopicExistsException) {
      return TopicState.OPEN;
    }
    if (e.getCause() instanceof AuthorizationException
        || e.getCause() instanceof PolicyViolationException) {
      return TopicState.FORBIDDEN;
    }
    throw e;
  }

  private boolean isCompacted(String topic) throws BrokerException, InterruptedException {
    String policy = valueOf(ConfigResource.Type.TOPIC, topic, CLEANUP_POLICY);
    return policy != null && policy.contains("compact");
  }

  /** Connect makes topics where it has been told how; the brokers do unless told otherwise. */
  private boolean makesTopics() throws BrokerException, InterruptedException {
    if (settings.hasConnectCreateTopics()) {
      return true;
    }
    try {
      return !"false".equals(valueOf(ConfigResource.Type.BROKER, anyBroker(), AUTO_CREATE));
    } catch (BrokerException e) {
      if (hidesBrokers(e)) {
        // A record for a topic that is not created would stall the task.
        return false;
      }
      throw e;
    }
  }

  /**
   * The {@code max.message.bytes} of topics, by their names in alphabetical order. Leaves out those
   * that are missing, or whose settings this user may not read.
   *
   * @throws BrokerException when the cluster does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public Map<String, Integer> sizeLimits(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, Integer> limits = new TreeMap<>();
    for (var topic : admin.describeConfigs(resources(topics)).values().entrySet()) {
      try {
        ConfigEntry limit = await("describing topics", topic.getValue()).get(SIZE_LIMIT);
        if (limit != null && limit.value() != null) {
          limits.put(topic.getKey().name(), Integer.valueOf(limit.value()));
        }
      } catch (BrokerException e) {
        if (!(e.getCause() instanceof AuthorizationException
            || e.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw e;
        }
      }
    }
    return limits;
  }

  /**
   * A broker's value of a setting; null where this user may not read it.
   *
   * @throws BrokerException when the cluster does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public @Nullable String brokerValue(String key) throws BrokerException, InterruptedException {
    try {
      return valueOf(ConfigResource.Type.BROKER, anyBroker(), key);
    } catch (BrokerException e) {
      if (hidesBrokers(e)) {
        return null;
      }
      throw e;
    }
  }

  private String anyBroker() throws BrokerException, InterruptedException {
    return await("describing the cluster", admin.describeCluster().nodes())
        .iterator()
        .next()
        .idString();
  }

  /** MSK Serverless tells the settings of its brokers to nobody. */
  private static boolean hidesBrokers(BrokerException failure) {
    return failure.getCause() instanceof InvalidRequestException;
  }

  /** Null where this user may not ask. */
  private @Nullable String valueOf(ConfigResource.Type type, String name, String key)
      throws BrokerException, InterruptedException {
    ConfigResource resource = new ConfigResource(type, name);
    try {
      ConfigEntry entry =
          await(
                  "reading settings of " + type.name().toLowerCase(Locale.ROOT) + " " + name,
                  admin.describeConfigs(List.of(resource)).all())
              .values()
              .iterator()
              .next()
              .get(key);
      return entry == null ? null : entry.value();
    } catch (BrokerException e) {
      if (e.getCause() instanceof AuthorizationException) {
        return null;
      }
      throw e;
    }
  }

  /**
   * The {@linkplain PartitionIds#ofTopic identity} of an existing topic.
   *
   * @throws BrokerException when the cluster refuses or does not answer
   * @throws InterruptedException when the task is being torn down
   */
  String id(String topic) throws BrokerException, InterruptedException {
    return PartitionIds.ofTopic(describe(topic, new DescribeTopicsOptions()));
  }

  /**
   * How many partitions an existing topic has.
   *
   * @throws BrokerException when the cluster refuses or does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public int partitions(String topic) throws BrokerException, InterruptedException {
    return describe(topic, new DescribeTopicsOptions()).partitions().size();
  }

  private TopicDescription describe(String topic, DescribeTopicsOptions options)
      throws BrokerException, InterruptedException {
    return await(
            "describing topic " + topic,
            admin.describeTopics(List.of(topic), options).allTopicNames())
        .values()
        .iterator()
        .next();
  }

  /**
   * Those of the existing topics whose records carry their producers' clocks.
   *
   * @throws BrokerException when the cluster refuses or does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public List<String> withCreateTime(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<ConfigResource, Config> configs =
        await("describing topics", admin.describeConfigs(resources(topics)).all());
    List<String> found = new ArrayList<>();
    configs.forEach(
        (resource, config) -> {
          ConfigEntry type = config.get(TIMESTAMP_TYPE);
          if (type != null && !LOG_APPEND_TIME.equals(type.value())) {
            found.add(resource.name());
          }
        });
    found.sort(null);
    return found;
  }

  private static Set<ConfigResource> resources(Collection<String> topics) {
    Set<ConfigResource> resources = new HashSet<>();
    topics.forEach(topic -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    return resources;
  }

  private static <T> T await(String attempted, KafkaFuture<T> future)
      throws BrokerException, InterruptedException {
    return KafkaFailures.await(attempted, future, LIMIT);
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(1));
  }
}
