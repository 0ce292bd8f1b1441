package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Makes all Kafka admin requests of validation, tasks and the command line, and creates consumers
 * without a group. Not thread-safe.
 *
 * <p>Each request ends within the timeout. If Kafka refuses it or does not respond, the {@link
 * BrokerException} has the client's exception as its cause.
 */
public final class KafkaAdmin implements AutoCloseable {
  private static final String LOG_APPEND_TIME = "LogAppendTime";
  private static final String AUTO_CREATE = "auto.create.topics.enable";
  private static final int TASK_BACKOFF_MS = 30_000;

  /**
   * The fetch size limit, lowered since the default of 50 MiB overflows a small heap. A larger
   * record is still fetched.
   */
  private static final int MAX_FETCH_BYTES = 4 * 1024 * 1024;

  /**
   * The consumer's {@code fetch.max.wait.ms}. It is short, since a fetch that waits at one
   * partition's end delays the next fetch.
   */
  private static final int MAX_FETCH_WAIT_MS = 25;

  /** The most topics in a dry run of their creation; Kafka refuses over 10,000 partitions. */
  private static final int MAX_DRY_RUNS = 50;

  private final KafkaSettings settings;
  private final Duration timeout;
  private final ClientHolder<Connection> clients;

  /**
   * The number of consumers created. It is appended to each client id, since JMX needs unique ids.
   */
  private int consumers;

  /**
   * The pending response to a request. A caller can send several requests before waiting for any
   * response.
   */
  @FunctionalInterface
  public interface Response<T> {
    T get() throws BrokerException, InterruptedException;

    /**
     * Returns the result, or the fallback if Kafka refuses, as for a missing permission. An outage
     * is rethrown.
     */
    default T orElse(T fallback) throws BrokerException, InterruptedException {
      try {
        return get();
      } catch (BrokerException e) {
        return resultIfExpected(e, !e.isRetriable(), fallback);
      }
    }
  }

  /** Maps an expected failure to a result, and rethrows any other failure. */
  private interface Fallback<T> {
    T of(BrokerException failure) throws BrokerException;
  }

  private final class Connection extends ClientHolder.Client {
    private final List<Long> credentials = settings.credentialsAndStores();
    private final boolean keptByTask;
    private final Map<String, Object> properties;
    private final Admin admin;

    Connection(String clientId, boolean keptByTask) throws BrokerException {
      this.keptByTask = keptByTask;
      Map<String, Object> own = settings.adminProperties(clientId);
      if (keptByTask) {
        own.putIfAbsent("retry.backoff.ms", TASK_BACKOFF_MS);
        own.putIfAbsent("retry.backoff.max.ms", TASK_BACKOFF_MS);
      }
      properties = KafkaClients.probed(own, timeout);
      try {
        admin = Admin.create(properties);
      } catch (KafkaException e) {
        throw KafkaClients.rejected(e);
      }
    }

    @Override
    boolean isStale() {
      return !credentials.equals(settings.credentialsAndStores());
    }

    @Override
    boolean isQuietWhenRefused() {
      return keptByTask;
    }

    @Override
    void close() {
      // With a zero timeout, the client would wait indefinitely for its thread.
      admin.close(Duration.ofMillis(100));
    }
  }

  private KafkaAdmin(
      KafkaSettings settings,
      String clientId,
      Duration timeout,
      boolean keptByTask,
      LongSupplier ticker) {
    this.settings = settings;
    this.timeout = timeout;
    clients = new ClientHolder<>(() -> new Connection(clientId, keptByTask), ticker);
  }

  /** Connects with a timeout of a few seconds. */
  public static KafkaAdmin open(KafkaSettings settings, String clientId) throws BrokerException {
    return open(settings, clientId, KafkaClients.LIMIT);
  }

  /**
   * Connects to Kafka.
   *
   * @param clientId identifies the connector in Kafka's logs
   * @throws BrokerException when Kafka is unavailable, or the client rejects its settings
   */
  public static KafkaAdmin open(KafkaSettings settings, String clientId, Duration timeout)
      throws BrokerException {
    KafkaAdmin kafka = new KafkaAdmin(settings, clientId, timeout, false, System::nanoTime);
    kafka.clients.get();
    return kafka;
  }

  /**
   * Creates a task's long-lived admin client, which connects on demand, even after {@link #close}.
   * Its {@code retry.backoff.ms} is long, so that the task retries instead of the client. With the
   * default backoff, each failed authentication would also log a metadata timeout.
   */
  public static KafkaAdmin forTask(KafkaSettings settings, String clientId, LongSupplier ticker) {
    return new KafkaAdmin(settings, clientId, KafkaClients.LIMIT, true, ticker);
  }

  public Duration timeout() {
    return timeout;
  }

  public boolean isEventHubs() {
    return settings.isEventHubs();
  }

  /**
   * Returns the cluster's id, which needs no ACL; empty if a Kafka-compatible service has no id or
   * hides it.
   */
  public String clusterId() throws BrokerException, InterruptedException {
    return await(
        "describing the cluster",
        admin().describeCluster().clusterId().thenApply(id -> Objects.requireNonNullElse(id, "")),
        e -> resultIfExpected(e, isWithheld(e), ""));
  }

  /** Returns the number of brokers that are up, which needs no ACL. */
  public int brokerCount() throws BrokerException, InterruptedException {
    return await("describing the cluster", admin().describeCluster().nodes()).size();
  }

  /**
   * Returns how many replicas a new topic gets by default. That needs {@code DescribeConfigs} on
   * the cluster, or {@code Create} and {@code DescribeConfigs} on the topic.
   *
   * @param missing a topic that does not exist, and is not created
   * @return empty if this user cannot find out
   */
  public Optional<Integer> defaultReplicas(String missing)
      throws BrokerException, InterruptedException {
    String setting = brokerSettings().get("default.replication.factor");
    if (setting != null) {
      return Optional.of(Integer.valueOf(setting));
    }
    return await(
        "trying to create topic " + missing,
        dryRun(missing, Map.of()).replicationFactor(missing).thenApply(Optional::of),
        e -> resultIfExpected(e, isWithheld(e), Optional.empty()));
  }

  /**
   * Whether the cluster is known to refuse a new topic for its unlimited retention.
   *
   * @param missing a topic that does not exist, and is not created
   */
  public boolean limitsRetention(String missing) throws BrokerException, InterruptedException {
    return isEventHubs()
        || (refuses(missing, Map.of(TopicConfig.RETENTION_MS_CONFIG, "-1"))
            && !refuses(missing, Map.of()));
  }

  private boolean refuses(String topic, Map<String, String> configs)
      throws BrokerException, InterruptedException {
    return await(
        "trying to create topic " + topic,
        dryRun(topic, configs).all().thenApply(done -> false),
        e -> resultIfExpected(e, isWithheld(e), true));
  }

  private CreateTopicsResult dryRun(String topic, Map<String, String> configs)
      throws BrokerException {
    NewTopic wanted = new NewTopic(topic, Optional.empty(), Optional.empty()).configs(configs);
    return admin().createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(true));
  }

  /**
   * Whether the brokers create a topic on first use; empty if this user cannot read the setting.
   */
  public Optional<Boolean> createsTopics() throws BrokerException, InterruptedException {
    return Optional.ofNullable(brokerSettings().get(AUTO_CREATE)).map(Boolean::valueOf);
  }

  /** Returns the settings of one broker; empty if this user cannot read them. */
  public Map<String, String> brokerSettings() throws BrokerException, InterruptedException {
    return brokerSettings(Map.of());
  }

  /**
   * Returns one broker's settings, or {@code ifHidden} if the cluster hides them from all users, as
   * MSK Serverless does.
   */
  private Map<String, String> brokerSettings(Map<String, String> ifHidden)
      throws BrokerException, InterruptedException {
    String broker =
        await("describing the cluster", admin().describeCluster().nodes())
            .iterator()
            .next()
            .idString();
    ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
    return await(
        "reading the settings of broker " + broker,
        only(admin().describeConfigs(List.of(resource)).values()).thenApply(KafkaAdmin::values),
        e ->
            e.getCause() instanceof InvalidRequestException
                ? ifHidden
                : resultIfExpected(e, isWithheld(e), Map.of()));
  }

  /**
   * Returns the settings of each existing topic. A topic's map is empty if this user lacks the
   * {@code DescribeConfigs} permission.
   */
  public Map<String, Map<String, String>> topicSettings(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, Map<String, String>> found = new TreeMap<>();
    for (var topic : settingsOf(topics).entrySet()) {
      String name = topic.getKey().name();
      Optional<Map<String, String>> values =
          await(
              "reading the settings of topic " + name,
              topic.getValue().thenApply(config -> Optional.of(values(config))),
              e ->
                  isMissing(e)
                      ? Optional.empty()
                      : resultIfExpected(e, isWithheld(e), Optional.of(Map.of())));
      values.ifPresent(all -> found.put(name, all));
    }
    return found;
  }

  /** The topics that this user may see, without Kafka's internal ones. */
  public Set<String> topics() throws BrokerException, InterruptedException {
    return await("listing topics", admin().listTopics().names());
  }

  /** Returns the given topics that are not among {@link #topics}, sorted. */
  public Set<String> missing(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Set<String> missing = new TreeSet<>(topics);
    missing.removeAll(topics());
    return missing;
  }

  public static boolean isMissing(BrokerException failure) {
    return failure.getCause() instanceof UnknownTopicOrPartitionException
        || failure.getCause() instanceof InvalidTopicException;
  }

  public TopicDescription describe(String topic) throws BrokerException, InterruptedException {
    return only(describe(List.of(topic))).get();
  }

  public Map<String, Response<TopicDescription>> describe(Collection<String> topics)
      throws BrokerException {
    Map<String, Response<TopicDescription>> responses = new TreeMap<>();
    if (topics.isEmpty()) {
      // The client would still send a request.
      return responses;
    }
    admin()
        .describeTopics(topics)
        .topicNameValues()
        .forEach(
            (topic, sent) -> responses.put(topic, () -> await("describing topic " + topic, sent)));
    return responses;
  }

  /**
   * Looks up a topic's existence, compaction and size limit, but not its write permissions.
   * Compaction and limit are unknown without the {@code DescribeConfigs} permission.
   */
  public TopicFacts facts(String topic) throws BrokerException, InterruptedException {
    return only(facts(List.of(topic)));
  }

  /** Returns the {@link TopicFacts} of several topics, sorted by name. */
  public Map<String, TopicFacts> facts(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, TopicFacts> facts = new TreeMap<>();
    topics.forEach(name -> facts.put(name, TopicFacts.unseen(TopicState.MISSING)));
    topicSettings(topics)
        .forEach((name, values) ->
            facts.put(name, values.isEmpty() ? TopicFacts.UNKNOWN : factsIn(values)));
    return facts;
  }

  private static TopicFacts factsIn(Map<String, String> topic) {
    boolean compacted =
        topic.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains("compact");
    String bytes = topic.getOrDefault(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, "");
    return new TopicFacts(
        compacted ? TopicState.COMPACTED : TopicState.OPEN,
        true,
        bytes.matches("[1-9]\\d{0,8}") ? Integer.parseInt(bytes) : Integer.MAX_VALUE);
  }

  /**
   * Looks up a topic's {@link TopicFacts}, including whether this user may write to it. A missing
   * topic counts as {@code OPEN} if a record would create it, through Connect's {@code
   * topic.creation} or the brokers.
   */
  public TopicFacts factsForWriter(String topic) throws BrokerException, InterruptedException {
    return only(factsForWriter(List.of(topic)));
  }

  /** Looks up several topics together, as {@link #factsForWriter(String)} does one. */
  public Map<String, TopicFacts> factsForWriter(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Map<String, TopicFacts> facts = new TreeMap<>();
    if (topics.isEmpty()) {
      return facts;
    }
    List<String> open = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    for (var topic : admin().describeTopics(topics, options).topicNameValues().entrySet()) {
      String name = topic.getKey();
      TopicState state =
          await(
              "describing topic " + name,
              topic.getValue().thenApply(KafkaAdmin::stateForWriter),
              KafkaAdmin::stateOnFailure);
      facts.put(name, TopicFacts.unseen(state));
      if (state == TopicState.OPEN) {
        open.add(name);
      } else if (state == TopicState.MISSING) {
        missing.add(name);
      }
    }
    facts(open).forEach((name, own) -> facts.put(name, own.exists() ? own : TopicFacts.EXISTING));
    if (!missing.isEmpty() && mayCreateTopics()) {
      for (int from = 0; from < missing.size(); from += MAX_DRY_RUNS) {
        facts.putAll(
            factsOfNew(missing.subList(from, Math.min(from + MAX_DRY_RUNS, missing.size()))));
      }
    }
    return facts;
  }

  private static TopicState stateForWriter(TopicDescription topic) {
    Set<AclOperation> allowed = topic.authorizedOperations();
    return allowed == null || allowed.contains(AclOperation.WRITE)
        ? TopicState.OPEN
        : TopicState.FORBIDDEN;
  }

  private boolean mayCreateTopics() throws BrokerException, InterruptedException {
    // If the broker hides its settings, assume no auto-creation, since a record for a missing topic
    // stalls the task.
    Map<String, String> no = Map.of(AUTO_CREATE, "false");
    return settings.hasConnectCreateTopics()
        || !"false".equals(brokerSettings(no).get(AUTO_CREATE));
  }

  /** Looks up missing topics by a dry run of their creation, which also finds name collisions. */
  private Map<String, TopicFacts> factsOfNew(List<String> topics)
      throws BrokerException, InterruptedException {
    List<NewTopic> wanted =
        topics.stream()
            .map(name -> new NewTopic(name, Optional.empty(), Optional.empty()))
            .toList();
    CreateTopicsOptions options = new CreateTopicsOptions().validateOnly(true);
    Map<String, TopicFacts> facts = new HashMap<>();
    for (var topic : admin().createTopics(wanted, options).values().entrySet()) {
      TopicState state =
          await(
              "trying to create topic " + topic.getKey(),
              topic.getValue().thenApply(done -> TopicState.OPEN),
              KafkaAdmin::stateOnFailure);
      facts.put(topic.getKey(), TopicFacts.unseen(state));
    }
    return facts;
  }

  private static TopicState stateOnFailure(BrokerException e) throws BrokerException {
    Throwable cause = e.getCause();
    if (isMissing(e)) {
      return cause instanceof InvalidTopicException ? TopicState.ILLEGAL : TopicState.MISSING;
    }
    return cause instanceof AuthorizationException || cause instanceof PolicyViolationException
        ? TopicState.FORBIDDEN
        : resultIfExpected(e, cause instanceof TopicExistsException, TopicState.OPEN);
  }

  /**
   * Returns the given topics that use the producers' timestamps (CreateTime). All given topics must
   * exist.
   */
  public List<String> withCreateTime(Collection<String> topics)
      throws BrokerException, InterruptedException {
    Set<String> found = new TreeSet<>();
    for (var topic : settingsOf(topics).entrySet()) {
      Map<String, String> values = values(await("describing topics", topic.getValue()));
      String type = values.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG);
      if (type != null && !type.equals(LOG_APPEND_TIME)) {
        found.add(topic.getKey().name());
      }
    }
    return List.copyOf(found);
  }

  /**
   * Returns the retention of a topic that expires records by their producer's timestamp
   * (CreateTime). A missing topic counts as having the brokers' defaults.
   *
   * @return empty if the topic never deletes records or uses LogAppendTime, or if this user cannot
   *     read the settings
   */
  public Optional<Duration> retentionByCreateTime(String topic)
      throws BrokerException, InterruptedException {
    Map<String, String> own = topicSettings(List.of(topic)).get(topic);
    Map<String, String> values = own == null ? brokerSettings() : own;
    String prefix = own == null ? "log." : "";
    if (values
            .getOrDefault(prefix + TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, LOG_APPEND_TIME)
            .equals(LOG_APPEND_TIME)
        || !values
            .getOrDefault(prefix + TopicConfig.CLEANUP_POLICY_CONFIG, "")
            .contains("delete")) {
      return Optional.empty();
    }
    // The brokers have three retention settings, and the one with the finest unit wins.
    for (var unit :
        List.of(
            Map.entry("ms", TimeUnit.MILLISECONDS),
            Map.entry("minutes", TimeUnit.MINUTES),
            Map.entry("hours", TimeUnit.HOURS))) {
      String time = values.get(prefix + "retention." + unit.getKey());
      if (time != null) {
        return time.matches("\\d{1,15}")
            ? Optional.of(Duration.ofMillis(unit.getValue().toMillis(Long.parseLong(time))))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /** Creates a topic with LogAppendTime timestamps, on which retry delays rely (TIER-2). */
  public void createWithLogAppendTime(String topic, Optional<Integer> partitions)
      throws BrokerException, InterruptedException {
    create(topic, partitions, Map.of(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, LOG_APPEND_TIME));
  }

  /**
   * Creates a topic with the cluster's default replication, unless it exists.
   *
   * @param partitions empty for the cluster's default
   */
  public void create(String topic, Optional<Integer> partitions, Map<String, String> configs)
      throws BrokerException, InterruptedException {
    NewTopic wanted = new NewTopic(topic, partitions, Optional.empty()).configs(configs);
    await(
        "creating topic " + topic,
        admin().createTopics(List.of(wanted)).all().thenApply(done -> topic),
        e -> resultIfExpected(e, e.getCause() instanceof TopicExistsException, topic));
  }

  /** Requests an offset of each partition. The result keeps the partitions' order. */
  public Response<Map<TopicPartition, Long>> offsets(
      Collection<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation)
      throws BrokerException {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    partitions.forEach(partition -> wanted.put(partition, which));
    ListOffsetsResult sent = admin().listOffsets(wanted, new ListOffsetsOptions(isolation));
    return () -> {
      Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
      for (TopicPartition partition : partitions) {
        String attempted = "listing the offsets of topic " + partition.topic();
        offsets.put(partition, await(attempted, sent.partitionResult(partition)).offset());
      }
      return offsets;
    };
  }

  /**
   * The oldest timestamp among the first records of these partitions; empty if they have no
   * records.
   */
  public OptionalLong firstTimestamp(Collection<TopicPartition> partitions)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    partitions.forEach(partition -> wanted.put(partition, OffsetSpec.forTimestamp(0)));
    return await("listing offsets by time", admin().listOffsets(wanted).all()).values().stream()
        .mapToLong(ListOffsetsResultInfo::timestamp)
        .filter(time -> time >= 0)
        .min();
  }

  /** The consumer groups that this user may see. */
  public List<String> groups() throws BrokerException, InterruptedException {
    return groupKinds().entrySet().stream()
        .filter(group -> group.getValue() == GroupKind.CONSUMER)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The groups of every kind that this user may see, sorted by id. */
  public Map<String, GroupKind> groupKinds() throws BrokerException, InterruptedException {
    return await("listing groups", ConsumerGroups.list(admin()));
  }

  /** Requests the topics that each of these share groups reads. */
  public Map<String, Response<Set<String>>> topicsOfShareGroups(Collection<String> groups)
      throws BrokerException {
    return ofGroups(ConsumerGroups.topicsOfShareGroups(admin(), groups));
  }

  /** Requests the input topics of each of these Streams groups. */
  public Map<String, Response<Set<String>>> topicsOfStreamsGroups(Collection<String> groups)
      throws BrokerException {
    return ofGroups(ConsumerGroups.topicsOfStreamsGroups(admin(), groups));
  }

  /** Requests the settings that the brokers keep for each of these share groups. */
  public Map<String, Response<Map<String, String>>> groupSettings(Collection<String> groups)
      throws BrokerException {
    Map<String, KafkaFuture<Map<String, String>>> sent = new HashMap<>();
    ConsumerGroups.settings(admin(), groups)
        .forEach((group, config) -> sent.put(group.name(), config.thenApply(KafkaAdmin::values)));
    return ofGroups(sent);
  }

  private <T> Map<String, Response<T>> ofGroups(Map<String, KafkaFuture<T>> sent) {
    Map<String, Response<T>> responses = new TreeMap<>();
    sent.forEach(
        (group, result) -> responses.put(group, () -> await("describing group " + group, result)));
    return responses;
  }

  /** Requests the members of each group. A group that does not exist has no members. */
  public Map<String, Response<List<MemberDescription>>> members(Collection<String> groups)
      throws BrokerException {
    Map<String, Response<List<MemberDescription>>> responses = new TreeMap<>();
    for (var group : admin().describeConsumerGroups(groups).describedGroups().entrySet()) {
      responses.put(
          group.getKey(),
          () ->
              await(
                  "describing group " + group.getKey(),
                  group.getValue().thenApply(found -> List.copyOf(found.members())),
                  e ->
                      resultIfExpected(
                          e, e.getCause() instanceof GroupIdNotFoundException, List.of())));
    }
    return responses;
  }

  public List<MemberDescription> members(String group)
      throws BrokerException, InterruptedException {
    return only(members(List.of(group))).get();
  }

  /**
   * Returns a group's committed offsets with their metadata, which Connect hides from tasks. No
   * value is null.
   */
  public Map<TopicPartition, OffsetAndMetadata> committed(String group)
      throws BrokerException, InterruptedException {
    return only(committed(List.of(group))).get();
  }

  public Map<String, Response<Map<TopicPartition, OffsetAndMetadata>>> committed(
      Collection<String> groups) throws BrokerException {
    Map<String, ListConsumerGroupOffsetsSpec> wanted = new HashMap<>();
    groups.forEach(group -> wanted.put(group, new ListConsumerGroupOffsetsSpec()));
    ListConsumerGroupOffsetsResult sent = admin().listConsumerGroupOffsets(wanted);
    Map<String, Response<Map<TopicPartition, OffsetAndMetadata>>> responses = new TreeMap<>();
    for (String group : groups) {
      String attempted = "reading the offsets of group " + group;
      responses.put(
          group,
          () -> {
            var offsets =
                new HashMap<>(await(attempted, sent.partitionsToOffsetAndMetadata(group)));
            offsets.values().removeIf(Objects::isNull);
            return offsets;
          });
    }
    return responses;
  }

  private Map<ConfigResource, KafkaFuture<Config>> settingsOf(Collection<String> topics)
      throws BrokerException {
    return admin()
        .describeConfigs(
            topics.stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList())
        .values();
  }

  private static Map<String, String> values(Config config) {
    return config.entries().stream()
        .filter(entry -> entry.value() != null)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  /** Whether Kafka has authenticated the user, but refuses this request. */
  private static boolean isWithheld(BrokerException failure) {
    return !failure.isRetriable() && !(failure.getCause() instanceof AuthenticationException);
  }

  private static <T> T resultIfExpected(BrokerException failure, boolean expected, T result)
      throws BrokerException {
    if (!expected) {
      throw failure;
    }
    return result;
  }

  private static <T> T only(Map<?, T> responses) {
    return responses.values().iterator().next();
  }

  private Admin admin() throws BrokerException {
    return clients.get().admin;
  }

  private <T> T await(String attempted, KafkaFuture<T> sent)
      throws BrokerException, InterruptedException {
    return clients.run(client -> KafkaFailures.await(attempted, sent, timeout));
  }

  /** Waits for a response. A failure that the fallback handles does not cause a reconnect. */
  private <T> T await(String attempted, KafkaFuture<T> sent, Fallback<T> fallback)
      throws BrokerException, InterruptedException {
    return clients.run(client -> {
      try {
        return KafkaFailures.await(attempted, sent, timeout);
      } catch (BrokerException e) {
        return fallback.of(e);
      }
    });
  }

  /**
   * Creates a consumer, which the caller assigns and closes. It creates no topic.
   *
   * @throws BrokerException when the client rejects its settings
   */
  public Consumer<byte[], byte[]> consumer(int maxPollRecords) throws BrokerException {
    Map<String, Object> own = new HashMap<>(clients.get().properties);
    own.remove(ConsumerConfig.GROUP_ID_CONFIG);
    own.put(
        ConsumerConfig.CLIENT_ID_CONFIG,
        own.get(ConsumerConfig.CLIENT_ID_CONFIG) + "-" + consumers++);
    own.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    own.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    own.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    own.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    own.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, maxPollRecords);
    own.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, MAX_FETCH_BYTES);
    own.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, MAX_FETCH_WAIT_MS);
    try {
      return new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    } catch (KafkaException e) {
      throw KafkaClients.rejected(e);
    }
  }

  /** Classifies what a client threw as an outage or a misconfiguration. */
  public BrokerException failed(String attempted, Throwable failure) {
    return clients.failed(KafkaFailures.of(attempted, failure));
  }

  /**
   * Returns the outage for a request that timed out, and closes the client so that it is replaced.
   */
  public BrokerException timedOut(String attempted) {
    return clients.failed(KafkaFailures.timedOut(attempted, timeout));
  }

  /** Closes a consumer without waiting for its last fetch. */
  @SuppressWarnings("deprecation") // The replacement for close(Duration) needs Kafka 4.1.
  public static void close(Consumer<?, ?> consumer) {
    consumer.close(Duration.ZERO);
  }

  @Override
  public void close() {
    clients.close();
  }
}
