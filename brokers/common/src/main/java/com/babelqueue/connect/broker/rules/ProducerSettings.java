package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Recommends the largest safe settings of Connect's producer for a source. In each round trip, that
 * producer sends one batch per partition, and TCP carries one socket buffer. Batch size and buffer
 * size therefore limit throughput over a high-latency link. The command line, validation and the
 * log share this rule. Immutable.
 *
 * <p>A batch must be within every topic's size limit, or a producer before Kafka 4.2 resends it for
 * ever (KAFKA-8350). Each active partition also reserves two full-size batches in the producer's
 * buffer, however little they hold: one in flight, and one being filled. An idle producer does not
 * release that memory.
 */
public final class ProducerSettings {
  public static final String PREFIX = Keys.PRODUCER_OVERRIDE;
  public static final String BATCH_SIZE = PREFIX + "batch.size";
  public static final String COMPRESSION = PREFIX + "compression.type";
  static final String LINGER = PREFIX + "linger.ms";
  public static final String SEND_BUFFER = PREFIX + "send.buffer.bytes";

  /**
   * The example configurations' batch size in bytes: the largest that is safe for a topic limited
   * to 128 KB. The producer's default buffer holds two such batches for each of 131 partitions.
   */
  private static final int EXAMPLE_BATCH = 128_000;

  /**
   * The batch size for a source that may write to many partitions at once, or that resends refused
   * batches. The producer's default buffer holds two such batches for each of 256 partitions.
   */
  private static final int SMALL_BATCH = 65_536;

  /** Kafka's defaults. A connector cannot see whether its worker has changed them. */
  private static final int DEFAULT_BATCH = 16_384;

  private static final int DEFAULT_BUFFER = 32 << 20;
  private static final int DEFAULT_REQUEST = 1 << 20;

  /**
   * The target total size of all partitions' batches. The total may be higher, to keep each batch
   * at {@link #SMALL_BATCH}.
   */
  private static final int ALL_BATCHES = 4 << 20;

  /** The minimum of {@code max.record.bytes}. */
  private static final int SMALLEST_RECORD_LIMIT = 1024;

  /** The bytes reserved for the framing that a codec adds to a small record. */
  private static final int CODEC_FRAMING = 128;

  /**
   * The recommended codec: the fastest in the benchmarks, and unlike zstd and Snappy it needs no
   * native library.
   */
  private static final String CODEC = "lz4";

  private static final String NONE = "none";

  private static final int MUCH_FASTER = 3;

  private static final String RESENT_ALONE =
      "with errors.tolerance=all each record of a refused batch is resent alone, so a large batch holds up its queue for a long time";

  private final ConnectorSettings settings;
  private final List<TopicLimits> topics;

  private final boolean spread;

  /** Whether the settings name every topic that the source may write to. */
  private final boolean namesTopics;

  /** How many partitions are being written at once. */
  private final long partitions;

  /** The highest size limit among the topics of ordinary records. */
  private final int largestRecord;

  /** Why the recommendation cannot follow the topics' limits; empty if it can. */
  private final String fallbackReason;

  private ProducerSettings(
      ConnectorSettings settings,
      Collection<String> queues,
      List<TopicLimits> topics,
      String fallbackReason) {
    SourceTopics source = new SourceTopics(settings);
    Collection<String> deadLetters = source.deadLetters(queues);
    this.settings = settings;
    this.topics = topics;
    this.spread = source.maySpread();
    this.namesTopics = source.areAllNamed(queues);
    List<TopicLimits> targets =
        topics.stream().filter(topic -> !deadLetters.contains(topic.topic())).toList();
    this.partitions = targets.stream().mapToLong(topic -> spread ? topic.partitions() : 1).sum();
    this.largestRecord =
        targets.stream().mapToInt(TopicLimits::maxBytes).max().orElse(TopicLimits.UNKNOWN);
    this.fallbackReason = fallbackReason.isEmpty() ? fallbackReasonOfTopics() : fallbackReason;
  }

  /** Looks up a source's topics in Kafka, and returns the recommendation for them. */
  public static ProducerSettings read(ConnectorSettings settings, KafkaAdmin kafka)
      throws BrokerException, InterruptedException {
    SourceTopics source = new SourceTopics(settings);
    List<String> queues = settings.queues();
    return kafka.isEventHubs()
        ? unknown(settings, "Event Hubs does not report its limits")
        : of(settings, queues, TopicLimits.read(kafka, settings, source.named(queues).keySet()));
  }

  public static ProducerSettings of(
      ConnectorSettings settings, Collection<String> queues, List<TopicLimits> topics) {
    return new ProducerSettings(settings, queues, topics, "");
  }

  /**
   * Returns the recommendation for topics that cannot be looked up.
   *
   * @param reason why the topics are unknown, as a clause to print after "since"
   */
  public static ProducerSettings unknown(ConnectorSettings settings, String reason) {
    return new ProducerSettings(settings, settings.queues(), List.of(), reason);
  }

  /** Returns the batch size for a source whose topics have not been looked up. */
  public static long starterBatch(ConnectorSettings settings) {
    return unknown(settings, "Kafka was not asked").batch();
  }

  private String fallbackReasonOfTopics() {
    if (!namesTopics) {
      return "messages, wildcards, config providers or transforms may choose other topics";
    }
    for (TopicLimits topic : topics) {
      if (topic.maxBytes() == TopicLimits.UNKNOWN
          || (spread && topic.partitions() == TopicLimits.UNKNOWN)) {
        return topic.exists()
            ? "Kafka does not describe topic "
                + topic.topic()
                + "; grant Describe and DescribeConfigs on it"
            : "topic "
                + topic.topic()
                + " is missing, and its future limits are unknown; create it, or grant DescribeConfigs on the cluster";
      }
      if (!ownCodec().equals(NONE) && !topic.keeps(ownCodec())) {
        return "the compression.type or segment.bytes of topic "
            + topic.topic()
            + " may refuse large compressed batches";
      }
    }
    return "";
  }

  /**
   * Returns the recommended overrides. Compression, linger, socket buffer and record limit are left
   * out if the source already sets them.
   */
  public Map<String, String> overrides() {
    Map<String, String> overrides = new LinkedHashMap<>();
    overrides.put(BATCH_SIZE, Long.toString(batch()));
    if (!settings.has(LINGER)) {
      overrides.put(LINGER, "0");
    }
    if (addsCodec()) {
      overrides.put(COMPRESSION, CODEC);
    } else if (choosesCodec() && !topicsKeepCodec()) {
      // Turn compression off explicitly, since the worker's settings may turn it on.
      overrides.put(COMPRESSION, NONE);
    }
    overrides.putAll(socketBuffer());
    boolean compressed =
        addsCodec()
            || !ownCodec().equals(NONE)
            || topics.stream().anyMatch(TopicLimits::compresses);
    long largest = recordLimit(compressed);
    if (!settings.has(Keys.MAX_RECORD_BYTES) && largest < ownRecordLimit()) {
      overrides.put(Keys.MAX_RECORD_BYTES, Long.toString(largest));
    }
    return overrides;
  }

  /** Returns the socket buffer override, which suits all topics; empty if the source sets it. */
  public Map<String, String> socketBuffer() {
    return settings.has(SEND_BUFFER) ? Map.of() : Map.of(SEND_BUFFER, KafkaSettings.GROWING_BUFFER);
  }

  private boolean choosesCodec() {
    return fallbackReason.isEmpty() && !settings.has(COMPRESSION);
  }

  private boolean topicsKeepCodec() {
    return topics.stream().allMatch(topic -> topic.keeps(CODEC));
  }

  private boolean addsCodec() {
    return choosesCodec()
        && topicsKeepCodec()
        // With several partitions and low latency, batches are small and compression lowers
        // throughput.
        && partitions == 1
        // Avoid compression with errors.tolerance=all, which resends a refused batch record by
        // record: a compressed batch holds more records.
        && !settings.toleratesErrors()
        && (!settings.has(Keys.MAX_RECORD_BYTES) || ownRecordLimit() <= recordLimit(true));
  }

  /**
   * Returns the largest record size that does not fail the task. With compression it leaves a
   * margin, since incompressible data grows slightly.
   */
  private long recordLimit(boolean compressed) {
    // A topic that accepts the source's largest record must still accept it compressed.
    long limit =
        topics.stream()
            .mapToLong(TopicLimits::maxBytes)
            .filter(bytes -> bytes >= ownRecordLimit())
            .reduce(fallbackReason.isEmpty() ? largestRecord : DEFAULT_REQUEST, Math::min);
    long margin = compressed ? Math.max(CODEC_FRAMING, limit / 1_000) : 0;
    return Math.max(SMALLEST_RECORD_LIMIT, limit - margin);
  }

  /** The source's {@code max.record.bytes}; unlimited if a config provider hides it. */
  private long ownRecordLimit() {
    return settings
        .number(Keys.MAX_RECORD_BYTES, Keys.DEFAULT_MAX_RECORD_BYTES)
        .orElse(Long.MAX_VALUE);
  }

  private long batch() {
    long written = Math.max(1, partitions);
    long wanted;
    if (!fallbackReason.isEmpty()) {
      wanted = spread || !namesTopics || settings.toleratesErrors() ? SMALL_BATCH : EXAMPLE_BATCH;
    } else if (buffer() / written < SMALL_BATCH) {
      // Batches of SMALL_BATCH would exhaust the buffer, which is slower than no override at all.
      wanted = Math.max(DEFAULT_BATCH, half(buffer() / written));
    } else if (settings.toleratesErrors()) {
      wanted = SMALL_BATCH;
    } else {
      wanted = Math.max(SMALL_BATCH, half(Math.min(buffer(), ALL_BATCHES) / written));
    }
    return Math.min(belowLimit(limit()), wanted);
  }

  /** Halves a size, rounding down to hundreds. */
  private static long half(long bytes) {
    return bytes / 200 * 100;
  }

  private long limit() {
    // Ignore a max.request.size above the default. It is meant for single large messages, and
    // batches that large would use more memory in every consumer.
    long request = Math.min(DEFAULT_REQUEST, number(PREFIX + "max.request.size", DEFAULT_REQUEST));
    return topics.stream()
        .mapToLong(topic -> Math.min(topic.maxBytes(), topic.segmentBytes()))
        .reduce(Math.min(buffer(), request), Math::min);
  }

  /** Returns 90% of a limit, since incompressible data grows slightly when compressed. */
  private static long belowLimit(long limit) {
    return limit * 9 / 1_000 * 100;
  }

  /** Explains why the {@link #overrides} do not raise the source's batch size by much. */
  public String whyNoLargerBatch() {
    if (settings.toleratesErrors()) {
      return "A larger batch is not advised, since " + RESENT_ALONE + ". Add partitions or tasks.";
    }
    return fallbackReason.isEmpty()
        ? "The source's topics do not allow a much larger batch. Add partitions or tasks."
        : "Whether a larger batch is safe is unknown, since " + fallbackReason + ".";
  }

  public String assumptions() {
    if (settings.toleratesErrors() || !fallbackReason.isEmpty()) {
      return "A larger batch.size is not advised, since "
          + (settings.toleratesErrors() ? RESENT_ALONE : fallbackReason)
          + ".";
    }
    return "These settings assume that every topic of the source takes batches of "
        + Amounts.bytes(limit())
        + (topics.stream().allMatch(TopicLimits::exists) ? "" : " (also those not yet created)")
        + (spread
            ? ", that records go to " + Amounts.partitions(partitions)
            : ", that records have no key")
        + ", and that the producer's buffer.memory is "
        + Amounts.bytes(buffer())
        + ". Run check again when any of that changes.";
  }

  /**
   * Returns a warning about clients that cannot read the codec, if the {@link #overrides} add one.
   *
   * @param set how the user gives a setting, such as {@code --set}
   */
  public Optional<String> codecWarning(String set) {
    return addsCodec()
        ? Optional.of(
            "KafkaJS, kafka-python and aiokafka cannot read %s as installed. If they read the topic, %s %s=gzip."
                .formatted(CODEC, set, COMPRESSION))
        : Optional.empty();
  }

  /**
   * Whether the recommendation is much faster than the current settings, either on a high-latency
   * link or because the current batches exhaust the producer's buffer.
   */
  public boolean areMuchFaster() {
    // If a config provider hides the batch size, assume the recommended size.
    long own = number(BATCH_SIZE, settings.has(BATCH_SIZE) ? batch() : DEFAULT_BATCH);
    // Compression at least halves typical text.
    long carried = batch() * (addsCodec() ? 2 : 1);
    return carried >= own * MUCH_FASTER
        || (fallbackReason.isEmpty() && own > batch() && 2 * own * partitions > buffer());
  }

  /** Returns a warning if a topic would refuse a batch of the source's configured size. */
  public Optional<Finding> aboveLimit() {
    long own = number(BATCH_SIZE, 0);
    return topics.stream()
        .min(Comparator.comparingInt(TopicLimits::maxBytes))
        .filter(topic ->
            own > (ownCodec().equals(NONE) ? topic.maxBytes() : topic.maxBytes() * 9L / 10))
        .map(topic ->
            Finding.warning(
                BATCH_SIZE,
                (own > topic.maxBytes() ? "A full batch is" : "A compressed batch can be")
                    + " above max.message.bytes="
                    + topic.maxBytes()
                    + " of topic "
                    + topic.topic()
                    + ", which stalls a worker before Kafka 4.2 and slows a newer worker",
                "Set " + BATCH_SIZE + "=" + batch() + ", or raise the topic's max.message.bytes."));
  }

  /** Whether a topic refuses every full batch of the source's configured size. */
  public boolean exceeds(TopicLimits topic) {
    return number(BATCH_SIZE, 0) > topic.maxBytes();
  }

  private String ownCodec() {
    return settings.text(COMPRESSION, NONE);
  }

  private long buffer() {
    return number(PREFIX + "buffer.memory", DEFAULT_BUFFER);
  }

  /**
   * Reads a number. A malformed value also gives the fallback, since Connect reports that error
   * itself.
   */
  private long number(String key, long otherwise) {
    return settings.number(key, otherwise).orElse(otherwise);
  }
}
