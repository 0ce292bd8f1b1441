package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.metrics.WorkerMetrics;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.assignment.QueuePatterns;
import com.babelqueue.connect.source.assignment.QueueSearch;
import com.babelqueue.connect.source.engine.EngineThread;
import com.babelqueue.connect.source.engine.QueueDepths;
import com.babelqueue.connect.source.engine.RecordHandoff;
import com.babelqueue.connect.source.engine.SourceEngine;
import com.babelqueue.connect.source.engine.SourceMetrics;
import com.babelqueue.connect.source.engine.Transactions;
import com.babelqueue.connect.source.mapping.StartFindings;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.settings.ExactlyOnceSettings;
import com.babelqueue.connect.source.watch.RecordWatch;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * The base of all source tasks. Its lifecycle is final; a broker's task only supplies its
 * connector, binding and receiver.
 *
 * <p>{@code start}, {@code poll} and {@code stop} run on the task's thread; {@code commitRecord} on
 * the producer's I/O thread or the task's. None of them calls the broker; the engine's thread
 * ({@link SourceEngine}) drives the receiver.
 */
public abstract class BridgeSourceTask extends SourceTask {
  private static final EscapingLogger LOG = EscapingLogger.of(BridgeSourceTask.class);

  /**
   * The start-up duration above which a task warns. Start-up includes the worker reading its whole
   * offsets topic.
   */
  private static final Duration LONG_START = Duration.ofSeconds(10);

  /**
   * How long {@code poll} may block in at-least-once mode. The wait is short, since {@code stop}
   * cannot interrupt it.
   */
  private static final Duration POLL_WAIT = Duration.ofMillis(500);

  private final long createdNanos = System.nanoTime();

  /** Set by {@code start} on the task's thread; {@code commitRecord} reads it afterwards. */
  private volatile EngineThread engine;

  /** Finds the queues to read; null for a task with one named queue. Owned by the task's thread. */
  private @Nullable QueueSearch search;

  /** Polls the queue depths. Owned by the task's thread. */
  private @Nullable QueueDepths depths;

  /** The task's JMX metrics. Owned by the task's thread. */
  private SourceMetrics metrics;

  /**
   * Passes records from the engine to {@code poll}. Set by the task's thread before the first poll.
   */
  private RecordHandoff handoff;

  /** Follows records through the transforms. Set by the task's thread before the first poll. */
  private RecordWatch watch;

  /** The most records per poll. Owned by the task's thread. */
  private int maxBatch;

  /** Whether exactly-once is required. Set by the task's thread before the first poll. */
  private boolean exactlyOnce;

  /**
   * Groups records into transactions; null unless exactly-once is required or Connect provides a
   * transaction context. Owned by the task's thread.
   */
  private @Nullable Transactions transactions;

  /** Whether exactly-once is required but the worker turned out to have no transactions. */
  private volatile boolean withoutTransactions;

  /**
   * The thread that polls. Written by that thread, read by the callers of {@code commit} and {@code
   * commitRecord}.
   */
  private volatile @Nullable Thread poller;

  /** Creates this broker's connector. The task uses it to parse settings and find queues. */
  protected abstract BridgeSourceConnector connector();

  /**
   * Returns the broker's binding, which maps the envelope contract to the broker's native fields.
   *
   * @param config the settings, as {@link BridgeSourceConnector#configure} made them
   */
  protected abstract BrokerBinding binding(SourceConfig config);

  /**
   * Builds the receiver for this task's queues without connecting.
   *
   * @param config the settings, as {@link BridgeSourceConnector#configure} made them
   * @param clock the wall clock
   */
  protected abstract Receiver receiver(SourceConfig config, Clock clock);

  @Override
  public final String version() {
    return PluginVersion.get();
  }

  @Override
  public final void start(Map<String, String> props) {
    DemandRules.enforce(props);
    BridgeSourceConnector connector = connector();
    QueuePatterns patterns = QueuePatterns.of(props, connector.listing());
    SourceConfig config =
        connector.configure(
            patterns.any()
                ? NamedQueues.addTo(patterns.withExamples(props), patterns.names())
                : props);
    config.rotateCredentialsFrom(props, () -> context.configs());
    StartFindings warnings =
        new StartFindings(config, patterns.any() ? List.of() : config.deliveryQueues());
    warnings.ofSettings();
    maxBatch = SourceConfig.MAX_BATCH_RECORDS.of(config);

    int maxInFlight = SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    exactlyOnce = config.isExactlyOnce();
    if (exactlyOnce) {
      // A batch takes at most half of the in-flight limit, so that the other half can be
      // received during the commit.
      maxBatch = Math.min(maxBatch, (maxInFlight + 1) / 2);
      warnOfLongStart(config);
    }

    metrics = new SourceMetrics(System::nanoTime);
    Clock clock = Clock.systemUTC();
    DeliveryTracking tracking =
        DeliveryTracking.of(
            config, () -> context.offsetStorageReader(), metrics.forgottenMessages(), clock);
    watch = new RecordWatch(config, tracking);
    handoff = new RecordHandoff(tracking, System::nanoTime);
    TransactionContext boundaries = context == null ? null : context.transactionContext();
    if (exactlyOnce || boundaries != null) {
      transactions =
          new Transactions(handoff, tracking, boundaries, props, maxInFlight, System::nanoTime);
    }
    if (!patterns.any()) {
      tracking.read(config);
    }
    Receiver receiver = receiver(config, clock);
    if (patterns.any() || (config.queues().size() > 1 && receiver instanceof QueueReceiver)) {
      search = new QueueSearch(patterns, connector.broker(), config, tracking::read, metrics);
      search.start();
    }

    engine =
        EngineThread.start(
            config, search, binding(config), receiver, handoff, tracking, metrics, warnings, clock);
    publishMetrics(connector, config);
    LOG.info(
        "Task {} of {} started: reads {} into {}",
        config.taskId(),
        config.connectorName(),
        patterns.any() ? patterns.entries() : config.queues(),
        SourceConfig.TOPIC.of(config));
  }

  private void publishMetrics(BridgeSourceConnector connector, SourceConfig config) {
    Supplier<@Nullable SourceConfig> reading = search == null ? () -> config : search::current;
    depths =
        new QueueDepths(
            SourceConfig.DEPTH_INTERVAL.of(config),
            reading,
            connector::depthCheck,
            metrics,
            context == null
                ? ignored -> {}
                : WorkerMetrics.add(context, SourceMetricsMXBean.class, metrics));
  }

  private void warnOfLongStart(SourceConfig config) {
    Duration taken = Duration.ofNanos(System.nanoTime() - createdNanos);
    if (taken.compareTo(LONG_START) > 0) {
      LOG.warn(
          "Task {} of {} waited {} s for the worker to read its offsets topic. After a "
              + "crash that is normal: the open transaction has to time out first; a lower "
              + "producer.override.transaction.timeout.ms shortens the wait. If every start is "
              + "slow and the offsets topic is large, set its segment.bytes to a few MiB",
          config.taskId(),
          config.connectorName(),
          taken.toSeconds());
    }
  }

  @Override
  public final @Nullable List<SourceRecord> poll() throws InterruptedException {
    EngineThread current = engine;
    poller = Thread.currentThread();

    if (withoutTransactions) {
      throw ConnectErrors.fatal(
          ExactlyOnceSettings.SUPPORT
              + "=required needs a worker with transactions: a distributed worker with"
              + " exactly.once.source.support=enabled");
    }
    try {
      // Throw any failure before pollBegins, which lets the engine settle messages whose records
      // Connect dropped.
      watch.check();
      current.wake(handoff.pollBegins());
      List<SourceRecord> records =
          transactions == null ? handoff.take(maxBatch, POLL_WAIT) : transactions.poll(maxBatch);
      return records == null ? null : watch.watch(records);
    } catch (RuntimeException e) {
      metrics.failed(e);
      throw e;
    } finally {
      handoff.pollEnds();
      // Wake the engine, since the records that Connect took have freed capacity.
      current.wake(false);
    }
  }

  @Override
  public final void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    EngineThread current = engine;
    if (exactlyOnce && metadata != null && Thread.currentThread() != poller) {
      // A transactional worker calls commitRecord on the polling thread, so this worker has no
      // transactions. Standalone workers ignore exactly.once.support.
      withoutTransactions = true;
      return;
    }
    if (exactlyOnce && metadata != null && transactions != null) {
      transactions.committed(record);
    }
    if (current != null
        && watch.accepts(record, metadata, Thread.currentThread() == poller)
        && handoff.report(record, metadata != null && !RecordWatch.isTorn(record))) {
      current.wake(true);
    }
  }

  /**
   * Notes the end of a transaction. A worker with exactly-once calls this after each transaction,
   * between two polls and on the polling thread.
   */
  @Override
  public final void commit() {
    if (Thread.currentThread() == poller && watch.transactionEnded(handoff.isAllReported())) {
      handoff.transactionEnded();
    }
  }

  @Override
  public final void stop() {
    if (depths != null) {
      depths.close();
    }
    if (search != null) {
      search.close();
    }
    EngineThread current = engine;
    if (current != null) {
      current.stop();
    }
  }
}
