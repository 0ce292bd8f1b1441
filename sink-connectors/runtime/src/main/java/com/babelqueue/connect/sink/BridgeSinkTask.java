package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.kafka.CommittedReads;
import com.babelqueue.connect.broker.kafka.KafkaWriter;
import com.babelqueue.connect.broker.kafka.RetentionWatch;
import com.babelqueue.connect.broker.kafka.StartOffsets;
import com.babelqueue.connect.broker.kafka.WorkerClients;
import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.broker.metrics.MetricsRegistration;
import com.babelqueue.connect.broker.metrics.WorkerMetrics;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Clock;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;

/**
 * The base of all brokers' sink tasks. Its lifecycle methods are final, and delegate to {@link
 * SinkEngine}; a subclass only parses the settings and supplies the sender. All methods run on the
 * task thread.
 */
public abstract class BridgeSinkTask extends SinkTask {
  private static final EscapingLogger LOG = EscapingLogger.of(BridgeSinkTask.class);

  /** The engine. This field and the fields below are unset until {@code start}. */
  private SinkEngine engine;

  /** The producer, or null if the connector itself writes nothing to Kafka. */
  private @Nullable KafkaWriter kafka;

  private SinkMetrics metrics;

  private MetricsRegistration registration;

  /** Connect's count of record errors. */
  private ErrorCounter skipped;

  /**
   * Connect's count of records read, used to count the records that the transforms drop. Null
   * without transforms.
   */
  private @Nullable ErrorCounter read;

  /** The records that have passed the transforms. */
  private long passed;

  private LossLog losses;
  private StartOffsets startOffsets;
  private RetentionWatch retention;

  private boolean tolerant;
  private boolean keepsErrantRecords;

  protected abstract SinkConfig configure(Map<String, String> props);

  /**
   * Builds the sender without connecting.
   *
   * @param config the settings, as {@link #configure} made them
   * @param clock the wall clock, for senders that stamp times
   */
  protected abstract Sender sender(SinkConfig config, Clock clock);

  @Override
  public final String version() {
    return PluginVersion.get();
  }

  @Override
  public final void start(Map<String, String> props) {
    DemandRules.enforce(props);
    SinkConfig config = configure(props);
    config.rotateCredentialsFrom(props, () -> context.configs());
    String task = "Task " + TaskSettings.name(config);
    WorkerClients.check(context, props, task);
    CommittedReads.enforce(
        context,
        props,
        task,
        config.delivery() == SinkConfig.Delivery.AT_LEAST_ONCE
            ? CommittedReads.Refusal.IF_UNCOMMITTED
            : CommittedReads.Refusal.UNLESS_VERIFIED);
    metrics = new SinkMetrics(System::nanoTime);
    startOffsets = new StartOffsets(task, context, props);
    retention = new RetentionWatch(task, context, metrics.deletedUnread::add);
    Clock clock = Clock.systemUTC();
    Sender sender = sender(config, clock);
    kafka = open(config);
    tolerant = ConnectorSettings.of(config).toleratesErrors();
    keepsErrantRecords = config.keepsFaultyRecords();
    losses = new LossLog(TaskSettings.name(config), metrics);
    skipped = new ErrorCounter(config.connectorName(), config.taskId(), "total-record-errors");
    if (config.hasTransforms()) {
      read =
          new ErrorCounter(
              "sink-task-metrics",
              config.connectorName(),
              config.taskId(),
              "sink-record-read-total");
    }

    engine =
        new SinkEngine(
            config,
            context,
            sender,
            kafka == null ? null : kafka::write,
            config.idempotency().deduplicator(System::nanoTime),
            new OutcomeQueue(),
            metrics,
            clock,
            System::nanoTime,
            () -> ThreadLocalRandom.current().nextDouble());
    registration =
        MetricsRegistration.of("sink-task", config.connectorName(), config.taskId(), metrics);
    WorkerMetrics.add(context, SinkMetricsMXBean.class, metrics);
    LOG.info("Task {} of {} started", config.taskId(), config.connectorName());
  }

  private static @Nullable KafkaWriter open(SinkConfig config) {
    if (!config.kafka().isPresent()) {
      return null;
    }
    try {
      return KafkaWriter.open(config.kafka(), TaskSettings.name(config));
    } catch (BrokerException e) {
      throw ConnectErrors.fatal(e.getMessage(), e);
    }
  }

  @Override
  public final void open(Collection<TopicPartition> partitions) {
    startOffsets.readReturnTopicsFromBeginning(partitions);
    retention.open(partitions);
    engine.open(partitions);
  }

  @Override
  public final void put(Collection<SinkRecord> records) {
    try {
      long errors = skipped.count().orElse(0);
      refuseSkips(errors);
      boolean sentNothing = metrics.getSent() == 0;
      long first = metrics.getReceived();
      engine.put(retention.check(records));
      engine.drainRewinds(retention::rewound);
      metrics.skippedAfterErrors = tolerant && !keepsErrantRecords ? errors : 0;
      losses.update();
      if (keepsErrantRecords) {
        losses.logDeadLettersOfConnect(errors);
      }
      passed += records.size();
      long drops = -1;
      // After the first delivery, drops matter only as a balance to routed dead letters.
      if (read != null && (sentNothing || metrics.routed.sum() > 0)) {
        // Without JMX the result is negative, which means unknown.
        drops = read.count().orElse(-1) - errors - passed;
        metrics.filtered(drops, passed > 0);
      }
      metrics.batchEnded(first, errors, drops);
    } catch (RuntimeException e) {
      metrics.failed(e);
      throw ConnectErrors.unexpected(e);
    }
  }

  /**
   * Fails the task if Connect skipped a record despite {@code errors.tolerance=none}, as older
   * workers do after a retriable error (KAFKA-18073).
   */
  private void refuseSkips(long errors) {
    if (!tolerant && !engine.hasFailed() && errors > 0) {
      throw ConnectErrors.fatal(
          "Connect skipped a record after a retriable error, such as a schema "
              + "registry's timeout. That record's offset was not committed. Restart the "
              + "task, and raise errors.retry.timeout");
    }
  }

  @Override
  public final Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    return engine.preCommit(currentOffsets);
  }

  @Override
  public final void close(Collection<TopicPartition> partitions) {
    engine.close(partitions);
    retention.close(partitions);
  }

  /**
   * Closes the Kafka producer on another thread, within 3 s. Closing the producer and the sender in
   * sequence could take longer than Connect waits for a stop.
   */
  private void closeKafka() {
    if (kafka != null) {
      LogContext.thread(kafka::close, "babelqueue-close-kafka").start();
    }
  }

  @Override
  public final void stop() {
    closeKafka();
    if (engine != null) {
      engine.stop();
      losses.close();
      registration.close();
      LOG.info("Task stopped");
    }
  }
}
