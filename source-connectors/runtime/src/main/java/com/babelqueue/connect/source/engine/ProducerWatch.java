package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.ProducerSettings;
import com.babelqueue.connect.broker.rules.RequestsInFlight;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Logs problems of Connect's producer, during which the task still shows as RUNNING. It warns when
 * no record is acknowledged (a missing topic, no permission, Kafka unavailable, batches above the
 * topic's limit). It also warns once if the producer's settings limit throughput. Owned by the
 * engine's thread.
 */
final class ProducerWatch {
  /**
   * The time without an acknowledged record after which a stall is logged; longer than an
   * exactly-once worker's default transaction timeout.
   */
  static final Duration SILENCE_THRESHOLD = Duration.ofSeconds(90);

  /** How long the producer must limit the task's throughput before a warning is logged. */
  static final Duration SLOW_PERIOD = Duration.ofMinutes(2);

  /** A wait for an acknowledgement that is longer than this counts as a stall, not as slowness. */
  private static final Duration STALL = Duration.ofSeconds(10);

  private static final Duration SAMPLE = Duration.ofSeconds(5);

  private static final String BATCH_SIZE = ProducerSettings.BATCH_SIZE;

  /**
   * The remedy for batches that Kafka refuses as too large. Even Kafka 4.4's producer never splits
   * a batch of one tiny and one large record.
   */
  static final String BATCH_REMEDY =
      "Set max.record.bytes and "
          + BATCH_SIZE
          + " (or the worker's producer.batch.size) to the topic's max.message.bytes or less, and with compression to 10% below that limit";

  private static final EscapingLogger LOG = EscapingLogger.of(ProducerWatch.class);

  private final String task;

  /**
   * Text appended to the stall warning. It names a setting that may cause the stall, or is empty.
   */
  private final String risk;

  private final RecordHandoff handoff;
  private final SourceMetrics metrics;
  private final LongSupplier ticker;

  /** The ticker value at which Connect last reported a record, or had no record to report. */
  private long since;

  private boolean silent;

  /** Tuning advice for the log; empty once it is logged. */
  private final List<String> advice = new ArrayList<>();

  /**
   * The ticker value at which this sample period began; the next two fields are ticker values too.
   */
  private long periodStart;

  private long checkedAt;
  private long limitedSince;

  /** The nanoseconds of this period in which the producer kept the task from receiving. */
  private long heldBackFor;

  private boolean holdsBack;

  /**
   * Whether Connect has had unreported records in this period. If not, the producer's metrics are
   * not read.
   */
  private boolean busy;

  /** The producer's totals at the last sample. */
  private ProducerMetrics.Totals totals = new ProducerMetrics.Totals(0, 0);

  /**
   * The producer's batch split count at the last sample of this stall; -1 before the first sample.
   */
  private long splits = -1;

  /** The ticker value at which {@link #splits} was sampled. */
  private long sampledAt;

  ProducerWatch(
      String task,
      Map<String, String> posted,
      RecordHandoff handoff,
      SourceMetrics metrics,
      LongSupplier ticker) {
    ConnectorSettings settings = new ConnectorSettings(posted);
    if (!settings.has(BATCH_SIZE)) {
      advice.add(
          "Set %s=%s, if the topic's max.message.bytes is at least that size."
              .formatted(BATCH_SIZE, ProducerSettings.starterBatch(settings)));
    }
    if (!advice.isEmpty() || !settings.has(ProducerSettings.COMPRESSION)) {
      advice.add(
          "babelqueue-connect status prints the fastest settings for the connector's topics.");
      advice.add(
          "Where the worker forbids overrides, set these in the worker's configuration, as producer.* instead of producer.override.*.");
    }
    boolean oldWorker = WorkerVersion.isBefore42(WorkerVersion.current());
    if (!oldWorker) {
      RequestsInFlight.moreRequests(settings).ifPresent(advice::add);
    }
    this.risk =
        RequestsInFlight.warning(settings, oldWorker)
            .map(found -> ". Also, " + found.line())
            .orElse("");
    this.task = task;
    this.handoff = handoff;
    this.metrics = metrics;
    this.ticker = ticker;
    this.since = ticker.getAsLong();
    this.periodStart = since;
    this.checkedAt = since;
    this.limitedSince = since;
  }

  /** Notes that Connect has reported a record, which ends a stall. */
  void progress() {
    since = ticker.getAsLong();
    splits = -1;
    metrics.awaitedTopic = "";
    if (silent || metrics.batchesRefused) {
      silent = false;
      metrics.batchesRefused = false;
      metrics.silentTopic("");
      LOG.info("Task {}: Connect acknowledges records again", task);
    }
  }

  double requestNanos() {
    return ProducerMetrics.requestNanos(task);
  }

  boolean isDrained() {
    return handoff.unreported() == 0;
  }

  /** Whether Connect has reported none of its outstanding records for {@code SILENCE_THRESHOLD}. */
  boolean isSilent() {
    return silent;
  }

  /** Notes whether the task receives nothing because records wait for the producer. */
  void holdsBack(boolean now) {
    holdsBack = now;
  }

  /** Updates the producer's metrics and logs a stall. Called in each step. */
  void check() {
    int waiting = handoff.withConnect();
    if (waiting == 0) {
      progress();
    }
    long now = ticker.getAsLong();
    busy |= waiting > 0;
    checkSpeed(now);
    checkSplits(now);
    if (now - since >= TaskStalls.KAFKA_GRACE_PERIOD.toNanos()) {
      metrics.awaitedTopic = handoff.oldestTopic();
    }
    if (silent || now - since < SILENCE_THRESHOLD.toNanos()) {
      return;
    }
    silent = true;
    String topic = handoff.oldestTopic();
    metrics.silentTopic(topic);
    if (metrics.batchesRefused) {
      return;
    }
    LOG.warn(
        "Task {} gave {} records to Connect, and none was acknowledged for {} s. Check that topic {}"
            + " exists, that the worker may write to the topic and that Kafka is available. With"
            + " topic.creation.default.* Connect creates missing topics. Before Kafka 4.2 a batch"
            + " above the topic's limit is also resent for ever: {}",
        task,
        waiting,
        TimeUnit.NANOSECONDS.toSeconds(now - since),
        topic,
        BATCH_REMEDY + risk);
  }

  /**
   * Detects the loop of KAFKA-8350, in which the producer keeps splitting batches and Kafka accepts
   * none.
   */
  private void checkSplits(long now) {
    long interval = STALL.toNanos() / 2;
    if (metrics.batchesRefused
        || now - since < interval
        || (splits >= 0 && now - sampledAt < interval)) {
      return;
    }
    long before = splits;
    splits = ProducerMetrics.batchSplits(task);
    sampledAt = now;
    metrics.batchesRefused = before >= 0 && splits > before;
    if (metrics.batchesRefused) {
      LOG.warn(
          "Task {} is stalled: Kafka refuses its batches for topic {} as too large, and Connect's"
              + " producer resends them for ever (KAFKA-8350). {}. The messages stay on their queue",
          task,
          handoff.oldestTopic(),
          BATCH_REMEDY);
    }
  }

  private void checkSpeed(long now) {
    heldBackFor += holdsBack ? now - checkedAt : 0;
    checkedAt = now;
    if (now - periodStart < SAMPLE.toNanos()) {
      return;
    }
    // A stall does not count as slowness: it is an outage, which tuning would not fix.
    metrics.limitedByProducer =
        busy && isLimited(now - periodStart) && now - since <= STALL.toNanos();
    if (!metrics.limitedByProducer) {
      limitedSince = now;
    } else if (!advice.isEmpty() && now - limitedSince >= SLOW_PERIOD.toNanos()) {
      LOG.warn(
          "Task {} has been limited by Connect's producer for {} minutes. {}",
          task,
          SLOW_PERIOD.toMinutes(),
          String.join(" ", advice));
      advice.clear();
    }
    periodStart = now;
    heldBackFor = 0;
    busy = false;
  }

  /**
   * Whether the producer limited the task in this period. Producer metrics distinguish a slow
   * producer from a slow transform or converter. Without the metrics, true if unreported records
   * kept the task from receiving for 90% of the period.
   */
  private boolean isLimited(long period) {
    double roundTrip = requestNanos();
    if (Double.isNaN(roundTrip)) {
      return heldBackFor >= period * 0.9;
    }
    ProducerMetrics.Totals before = totals;
    totals = ProducerMetrics.totals(task);
    boolean keepsSending = (totals.requests() - before.requests()) * roundTrip >= period / 2.0;
    // Batches wait longer than one round trip only if full batches pile up in the producer.
    return (keepsSending && ProducerMetrics.queueNanos(task) > 2 * roundTrip)
        || totals.bufferWaitNanos() - before.bufferWaitNanos() >= period / 2.0;
  }
}
