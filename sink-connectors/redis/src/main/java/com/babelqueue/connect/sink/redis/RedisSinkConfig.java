package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.redis.EntryFields;
import com.babelqueue.connect.broker.redis.HashSlots;
import com.babelqueue.connect.broker.redis.LaravelQueue;
import com.babelqueue.connect.broker.redis.RedisBinding;
import com.babelqueue.connect.broker.redis.RedisQueueType;
import com.babelqueue.connect.broker.redis.RedisSettings;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.StoredContent;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings of the Redis sink: the queue, the form of its elements, and everything that {@link
 * RedisSettings} and {@link SinkConfig} share with other connectors. Any thread may read it.
 */
public final class RedisSinkConfig extends SinkConfig {
  static final Setting<String> QUEUE =
      Setting.text("redis.queue", NO_DEFAULT_VALUE, new NameTemplate.Validator(VARIABLES))
          .high(
              "Queue",
              "The key of the list or stream to write to, or a template such as queues:${topic}. A record"
                  + " that lacks a value for a template variable is dead-lettered.");

  static final Setting<Frames> FRAME_ENABLED =
      Setting.oneOf("redis.frame.enabled", Frames.ENVELOPES)
          .withHiddenDefault()
          .medium(
              "Write frames",
              "Which messages a list gets in a JSON frame (__bq_frame), which keeps their headers and"
                  + " which consumers must unwrap: all (true), none (false), or only BabelQueue envelopes that"
                  + " have a header besides the mq_ ones (envelopes). The other messages lose their headers. A message without headers is"
                  + " framed only if its body looks like a frame. It must be set, except with"
                  + " redis.laravel=true or message.format=babelqueue, where unset means envelopes.");

  /** The element size limit. Its default is that of the server's {@code proto-max-bulk-len}. */
  static final Setting<Integer> MAX_ELEMENT_BYTES =
      Setting.integer("redis.max.element.bytes", 512 * 1024 * 1024, Range.atLeast(1024))
          .low(
              "Largest element",
              "The largest list element or stream body in bytes; set it to the server's proto-max-bulk-len. A larger element is"
                  + " dead-lettered as too_large, since the server would close the connection.");

  static final Setting<Long> STREAM_MAX_LENGTH =
      Setting.number("redis.stream.max.length", 0, Range.atLeast(0))
          .medium(
              "Length of streams",
              "Trims the stream to about this many entries (XADD MAXLEN ~), deleting the oldest even if"
                  + " nobody has read them. 0 keeps all entries.");

  private static final String OFFSETS = ":kafka-offsets:";

  private static final Setting<Boolean> LARAVEL =
      Setting.flag(LaravelQueue.SETTING, false)
          .medium(
              "Laravel",
              "Whether the queue belongs to Laravel's Redis driver. redis.queue is then the full key, such"
                  + " as laravel_database_queues:default. Delayed delivery is supported; headers are dropped.");

  /**
   * The default of {@code max.in.flight.messages}. With one push at a time, it sustains a task's
   * full Kafka read rate at a latency of 20 ms.
   */
  private static final int IN_FLIGHT = 10_000;

  public static final ConfigDef CONFIG_DEF = define();

  private final RedisSettings redis;
  private final NameTemplate queue;

  /**
   * @param props the connector's or the task's settings
   * @throws ConfigException naming the key at fault
   */
  RedisSinkConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.redis = new RedisSettings(this);
    this.queue = NameTemplate.parse(QUEUE.key(), QUEUE.of(this), VARIABLES);
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    ConfigSection section = new ConfigSection(def, "Queue");
    section.add(QUEUE).allowedNames(QUEUE);
    RedisQueueType.define(section);
    section
        .addWith(RedisQueueType.STREAMS, STREAM_MAX_LENGTH)
        .addWith(Map.of(LARAVEL, "false"), FRAME_ENABLED)
        .addWith(RedisQueueType.LISTS, LARAVEL)
        .add(MAX_ELEMENT_BYTES);
    RedisSettings.define(def);
    return defineCommon(def, IN_FLIGHT);
  }

  @Override
  public NameTemplate destination() {
    return queue;
  }

  @Override
  protected boolean deduplicatesByOffset() {
    return delivery() == Delivery.EXACTLY_ONCE;
  }

  @Override
  public String destinationSetting() {
    return QUEUE.key();
  }

  /** Returns the patterns of the sources' processing lists and of the offsets hashes. */
  @Override
  protected List<String> reservedNames() {
    return List.of("*:processing:*", "*" + OFFSETS + "*");
  }

  /**
   * Returns the key of a list's offsets hash, which holds the last offset pushed from each
   * partition. The key shares the list's hash slot.
   */
  String offsetsKey(String list) {
    return HashSlots.tagged(list) + OFFSETS + connectorName();
  }

  /** The consumer group that Connect gives this connector. */
  String group() {
    return ReturnAddress.groupOf(originalsStrings());
  }

  boolean mayWriteTo(String list) {
    return !queue.isFixed() || QUEUE.of(this).equals(list);
  }

  @Override
  public NativeFields nativeFields() {
    return writesStreams() ? RedisBinding.STREAM_FIELDS : RedisBinding.LIST_FIELDS;
  }

  @Override
  public StoredContent storedContent(OutboundMessage message) {
    if (!writesStreams() || message.header(EntryFields.HEADER) == null) {
      return super.storedContent(message);
    }
    StreamEntry entry = new StreamEntry("", StreamPush.fields(message, bodyField()));
    byte[] body = entry.body(bodyField());
    return body == null
        ? new StoredContent(EntryFields.of(entry).json().getBytes(UTF_8), List.of())
        : new StoredContent(body, entry.headers(bodyField()));
  }

  RedisSettings redis() {
    return redis;
  }

  boolean writesStreams() {
    return redis.queueType() == RedisQueueType.STREAM;
  }

  String bodyField() {
    return RedisQueueType.BODY_FIELD.of(this);
  }

  boolean isLaravel() {
    return LARAVEL.of(this);
  }

  /** Returns the client name that the server shows unless {@code redis.client.name} is set. */
  String clientName() {
    return "babelqueue-" + connectorName() + "-" + taskId();
  }

  /** The values of {@link #FRAME_ENABLED}. */
  enum Frames {
    TRUE,
    FALSE,
    ENVELOPES
  }
}
