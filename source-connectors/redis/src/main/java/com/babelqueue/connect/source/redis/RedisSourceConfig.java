package com.babelqueue.connect.source.redis;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.QueueNames;
import com.babelqueue.connect.broker.redis.HashSlots;
import com.babelqueue.connect.broker.redis.LaravelQueue;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.RedisQueueType;
import com.babelqueue.connect.broker.redis.RedisSettings;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.QueueReader;
import com.babelqueue.connect.source.SourceConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings of the Redis source, including those of {@link RedisSettings} and {@link
 * SourceConfig}. Immutable; any thread may read it.
 */
public final class RedisSourceConfig extends SourceConfig {
  static final Setting<List<String>> QUEUES =
      Setting.list("redis.queues", NO_DEFAULT_VALUE, new QueueNames())
          .high(
              "Queues",
              "The keys of the lists or streams to read. A wildcard such as orders:* also"
                  + " matches keys created later. Wildcards skip lists of in-flight messages"
                  + " (redis.processing.list). By default they also skip dead-letter lists.");

  static final Setting<String> PROCESSING_LIST =
      Setting.text(
              "redis.processing.list",
              ListTemplate.QUEUE
                  + ":processing:"
                  + ListTemplate.CONNECTOR
                  + "-"
                  + ListTemplate.READER,
              ListTemplate.VALIDATOR)
          .low(
              "Processing list",
              "The list that holds a queue's in-flight messages. ${reader} numbers the tasks that read the same queue, from 0. Nothing else may use the list,"
                  + " because a starting task recovers all its elements. In a cluster the list"
                  + " must share the queue's hash slot, as in"
                  + " {${queue}}:processing:${connector}-${reader}.");

  static final Setting<String> DEAD_LETTER_LIST =
      Setting.text("redis.dead.letter.list", ListTemplate.QUEUE + ".dlq", ListTemplate.VALIDATOR)
          .low(
              "Dead-letter list",
              "The list or stream that receives the messages rejected by poison.policy, "
                  + "oversize.policy or dropped.records. Messages are moved unchanged. In a "
                  + "cluster the list must share the queue's hash slot, as in {${queue}}.dlq.");

  private static final Setting<String> STREAM_GROUP =
      Setting.text("redis.stream.group", "")
          .medium(
              "Consumer group",
              "The consumer group for streams; by default the connector's name. The group is created if "
                  + "missing. Other consumers of the group share the entries.");

  private static final Setting<StreamOffset> STREAM_OFFSET =
      Setting.oneOf("redis.stream.offset", StreamOffset.FIRST)
          .medium(
              "Stream start",
              "Where a new consumer group starts: first (the oldest entry) or next (new entries).");

  private static final Setting<Long> STREAM_CLAIM_IDLE =
      Setting.number("redis.stream.claim.idle.ms", 60_000, ConfigDef.Range.atLeast(1_000))
          .low(
              "Claim after (ms)",
              "How long in ms another consumer's pending entry must be idle before the connector claims it. The connector renews its own in-flight entries after half that time.");

  private static final Setting<Boolean> STREAM_DELETE =
      Setting.flag("redis.stream.delete.acknowledged", false)
          .medium(
              "Delete acknowledged entries",
              "Whether acknowledged entries are deleted, so that a stream used as a queue does not grow. An entry stays until every other consumer group has"
                  + " acknowledged it too; readers without a group, and groups created later, miss deleted entries.");

  static final Setting<Boolean> FRAME_ENABLED =
      Setting.flag("redis.frame.enabled", true)
          .low(
              "Unwrap frames",
              "Whether a list element that is a __bq_frame (a JSON wrapper) is unwrapped into body and headers. If false, the whole element is the body.");

  private static final Setting<Boolean> LARAVEL =
      Setting.flag(LaravelQueue.SETTING, false)
          .medium(
              "Laravel",
              "Whether the queues belong to Laravel's Redis driver. For a Laravel queue "
                  + "named orders, the key is the application's prefix plus queues:orders. The "
                  + "source reads a delayed job when it is due, and Laravel's workers may read "
                  + "the same queue.");

  /**
   * The default of {@code max.in.flight.messages}. Each message stays in flight for at least two
   * round trips, and one pull may take a third of the limit.
   */
  private static final int DEFAULT_IN_FLIGHT = 10_000;

  public static final ConfigDef CONFIG_DEF = define();

  /**
   * The divisor that limits concurrent pulls to a quarter of {@code max.in.flight.bytes}, since the
   * engine still holds earlier pulls' messages.
   */
  private static final int PULLS_AT_ONCE = 4;

  /** The highest allowed value of {@link #CONSUMERS_PER_QUEUE}. */
  private static final int MAX_READERS = 100;

  private final RedisSettings redis;

  /**
   * @param props the connector's or the task's settings
   * @throws ConfigException naming the key at fault
   */
  RedisSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.redis = new RedisSettings(this);
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    ConfigSection section = new ConfigSection(def, "Queues");
    section.add(QUEUES);
    RedisQueueType.define(section);
    section
        .addWith(
            RedisQueueType.STREAMS, STREAM_GROUP, STREAM_OFFSET, STREAM_CLAIM_IDLE, STREAM_DELETE)
        .addWith(RedisQueueType.LISTS, LARAVEL, PROCESSING_LIST)
        .addWith(REJECTING, DEAD_LETTER_LIST)
        .addWith(RedisQueueType.LISTS, FRAME_ENABLED)
        .add(QueueListing.REFRESH);
    RedisSettings.define(def);
    return defineCommon(def, DEFAULT_IN_FLIGHT);
  }

  @Override
  public List<String> queues() {
    return QueueNames.of(QUEUES.of(this));
  }

  @Override
  public String queuesSetting() {
    return QUEUES.key();
  }

  RedisSettings redis() {
    return redis;
  }

  /** The byte limit of one pull, so that all concurrent pulls stay within the in-flight limit. */
  long maxPullBytes() {
    int busy = Math.min(RedisReceiver.PULL_THREADS, queues().size());
    return Math.max(1, MAX_IN_FLIGHT_BYTES.of(this) / PULLS_AT_ONCE / busy);
  }

  boolean isLaravel() {
    return LARAVEL.of(this);
  }

  boolean unwrapsFrames() {
    return FRAME_ENABLED.of(this);
  }

  boolean readsStreams() {
    return redis.queueType() == RedisQueueType.STREAM;
  }

  String bodyField() {
    return RedisQueueType.BODY_FIELD.of(this);
  }

  /** The id at which a new group starts, as an argument of XGROUP CREATE. */
  String streamStart() {
    return STREAM_OFFSET.of(this) == StreamOffset.FIRST ? "0" : "$";
  }

  /** The idle time, in ms, after which a pending entry is claimed. */
  long claimIdle() {
    return STREAM_CLAIM_IDLE.of(this);
  }

  /**
   * Returns this task's commands for a stream. Its consumer name is the connector's name and the
   * reader's number.
   */
  StreamCommands streamCommands(QueueLists keys) {

    return new StreamCommands(
        keys, streamGroup(), connectorName() + "-" + readerOf(keys.queue()).number());
  }

  String streamGroup() {
    String group = STREAM_GROUP.of(this);
    return group.isBlank() ? connectorName() : group;
  }

  boolean deletesEntries() {
    return STREAM_DELETE.of(this);
  }

  /**
   * Returns the key, in the queue's hash slot, that records which task owns a processing list or
   * consumer name. Its hash suffix distinguishes same-named connectors with different processing
   * lists or groups.
   */
  String ownerKey(QueueLists keys) {
    String owned = readsStreams() ? streamCommands(keys).group() : keys.processing();
    return ownerKey(keys.queue(), connectorName() + "-" + readerOf(keys.queue()).number(), owned);
  }

  /** Returns the owner key for a consumer name, which may belong to another connector. */
  static String ownerKey(String queue, String reader, String owned) {
    return "%s:owner:%s:%x".formatted(HashSlots.tagged(queue), reader, owned.hashCode());
  }

  /** The connections' name on the server, unless {@code redis.client.name} is set. */
  String clientName() {
    return "babelqueue-" + connectorName() + "-" + taskId();
  }

  /** The lists of each queue, in the order of {@link #queues()}. */
  List<QueueLists> lists() {
    return queues().stream().map(queue -> listsOf(queue, readerOf(queue).number())).toList();
  }

  /**
   * Returns the lists that former tasks may have left, if more tasks used to read this queue. Only
   * the queue's reader number 0 recovers those lists; other readers get an empty result.
   */
  List<QueueLists> formerLists(String queue) {
    QueueReader reader = readerOf(queue);
    if (reader.number() > 0 || !PROCESSING_LIST.of(this).contains(ListTemplate.READER)) {
      return List.of();
    }
    return IntStream.range(reader.count(), MAX_READERS)
        .mapToObj(former -> listsOf(queue, former))
        .toList();
  }

  private QueueLists listsOf(String queue, int reader) {
    return new QueueLists(
        queue,
        fill(PROCESSING_LIST.key(), queue, reader),
        fill(DEAD_LETTER_LIST.key(), queue, reader),
        ListEnd.PUSH.of(this).opposite());
  }

  private String fill(String setting, String queue, int reader) {
    return ListTemplate.fill(getString(setting), queue, connectorName(), reader);
  }

  private enum StreamOffset {
    FIRST,
    NEXT
  }

  boolean hasSeveralReaders() {
    return CONSUMERS_PER_QUEUE.of(this) > 1;
  }
}
