package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.idempotency.Deduplicator;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.broker.metrics.SinkPause;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.Reconnector;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.errors.ErrantRecords;
import com.babelqueue.connect.sink.errors.KafkaWrites;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.sending.Backlog;
import com.babelqueue.connect.sink.sending.DuplicateDetection;
import com.babelqueue.connect.sink.sending.PendingMessage;
import com.babelqueue.connect.sink.sending.SendPipeline;
import com.babelqueue.connect.sink.sending.SenderConnection;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a sink task: accepts records, keeps the sender busy within its limits, and tells Connect
 * what is confirmed (SINK-1 to SINK-5 in docs/development/promises.md).
 *
 * <p>Everything runs on the task thread; outcomes from other threads wait in {@link OutcomeQueue}.
 * While work is pending, Connect is asked to call again soon.
 */
final class SinkEngine {

  /** How long one put may wait for capacity. */
  static final Duration PUT_WAIT = Duration.ofMillis(500);

  /** How long a commit, which may be the last one before a stop, waits for confirmations. */
  static final Duration COMMIT_WAIT = Duration.ofSeconds(3);

  /**
   * The number of records, across all tasks, after which a commit is requested. It is a quarter of
   * Artemis' default duplicate-id cache, so that records resent after a crash are still detected
   * (SINK-5).
   */
  static final int RECORDS_PER_COMMIT = 5_000;

  private static final EscapingLogger LOG = EscapingLogger.of(SinkEngine.class);

  private final String task;
  private final SinkTaskContext context;
  private final @Nullable LossDetection losses;
  private final ClusterGuard cluster;
  private final NextCall nextCall;
  private final SinkPause pause;
  private final OffsetTracker offsets;
  private final StallReports stalls;
  private final RecordProcessor processor;
  private final SenderConnection connection;
  private final OutcomeQueue outcomes;
  private final DuplicateDetection duplicates;
  private final SendPipeline pipeline;
  private final ErrantRecords errant;
  private final KafkaWrites writes;
  private final PartitionPauser partitionPauser;
  private final SendLinger linger;
  private final LongSupplier ticker;
  private final int recordsPerCommit;

  /** The failure that the next put throws. */
  private final TaskFailure failure;

  /**
   * Gives a brief commit the rest of {@link #COMMIT_WAIT} if {@link #close} follows it, and raises
   * the returned offsets. Connect reads them only after close (SINK-5).
   */
  private @Nullable Runnable finishCommit;

  /**
   * Creates an engine.
   *
   * @param context Connect's task context
   * @param sender the broker's sender, not yet opened
   * @param kafka writes retries and dead letters; null if the connector writes none itself
   * @param deduplicator skips duplicates, and is closed with the engine; null to send every message
   * @param outcomes an empty queue for the results of sends
   * @param clock gives the time of dead-lettering
   * @param ticker a monotonic clock in nanoseconds
   * @param random yields values in [0, 1), for the jitter of backoffs
   */
  SinkEngine(
      SinkConfig config,
      SinkTaskContext context,
      Sender sender,
      @Nullable RecordWriter kafka,
      @Nullable Deduplicator<PendingMessage> deduplicator,
      OutcomeQueue outcomes,
      SinkMetrics metrics,
      Clock clock,
      LongSupplier ticker,
      DoubleSupplier random) {
    this.task = TaskSettings.name(config);
    this.context = context;
    this.losses = sender.lossDetection();
    this.cluster = new ClusterGuard(config, context);
    this.failure = new TaskFailure(task);
    this.nextCall = new NextCall(context);
    this.pause = new SinkPause(context, SinkPause.status(config.connectorName(), config.taskId()));
    this.offsets = new OffsetTracker(metrics);
    this.stalls = new StallReports(task, context, offsets, metrics, clock);
    this.outcomes = outcomes;
    this.ticker = ticker;
    int tasks = Integer.parseInt(config.originalsStrings().getOrDefault("tasks.max", "1").strip());
    // Commit at most once per max.in.flight.messages records: a commit waits for messages in
    // flight, so committing more often would halve the throughput.
    this.recordsPerCommit =
        Math.max(RECORDS_PER_COMMIT / tasks, SinkConfig.MAX_IN_FLIGHT_MESSAGES.of(config));

    Supplier<Backoff> backoffs = () -> Backoff.of(config, random);
    this.writes = new KafkaWrites(task, kafka, outcomes, backoffs, ticker);
    this.errant =
        ErrantRecords.of(
            config, task, context.errantRecordReporter(), writes, metrics, clock, ticker);
    this.connection = new SenderConnection(task, sender, outcomes, backoffs.get(), metrics, ticker);
    this.duplicates = new DuplicateDetection(task, deduplicator, backoffs, metrics, ticker);
    this.pipeline =
        new SendPipeline(
            config,
            task,
            sender.holdsBack(),
            duplicates,
            backoffs,
            connection,
            errant,
            outcomes,
            metrics,
            ticker);
    this.linger = new SendLinger(connection, pipeline, ticker);
    this.processor =
        new RecordProcessor(
            task,
            new MessageMapper(config, metrics),
            offsets,
            duplicates,
            pipeline,
            errant,
            metrics);
    this.partitionPauser = new PartitionPauser(context, config, metrics);
    // Without records, Connect would delay the first put, and so the first connection, until the
    // first commit.
    nextCall.soon();
  }

  /**
   * Accepts records and sends what the limits allow. While the broker is unavailable the records
   * wait, and a full backlog pauses the partitions; a RetriableException would only make Connect
   * redeliver the records and log it each time (CONNECT-18). A paused connector sends nothing.
   *
   * @throws ConnectException if an earlier call found that the task must fail. It is thrown one
   *     call late, since Connect commits nothing of a batch whose put threw
   */
  void put(Collection<SinkRecord> records) {
    finishCommit = null;
    failure.raise();
    boolean paused = records.isEmpty() && pause.isPaused();
    if (!paused) {
      processor.take(pause.resume(records, partitionPauser::restore), partitionPauser);
    }
    boolean gathering = false;
    try {
      admit();
      linger.readAnswers(this::hasCapacity);
      outcomes.applyAll();
      pipeline.checkOverdue();
      writes.proceed();
      errant.settle();
      if (connection.open() && !paused) {
        if (pipeline.waiting().messages() > 0) {
          cluster.check();
        }
        rewindToLost();
        gathering = send(!records.isEmpty());
        errant.settle();
      }
    } catch (BrokerException e) {
      disconnect(e);
    } catch (ConnectException e) {
      failure.add(e);
    }
    duplicates.flush();
    if (paused) {
      offsets.resetStalls();
    }
    stalls.update(obstacle());
    partitionPauser.update(flowing(), pipeline.blocked(), pipeline::isBlocked);
    if (paused) {
      connection.returnUnsent();
      // A paused task gets no confirmations, so treat an outage as over once the connection has
      // stayed open long enough.
      connection.isProvenIdle();
      pause.awaitResume(offsets::hasOpen, partitionPauser::restore);
    }
    callAgain(gathering || (!records.isEmpty() && hasCapacity()), paused);
    if (offsets.uncommitted() >= recordsPerCommit) {
      context.requestCommit();
    }
  }

  /**
   * Returns the offsets to commit, after a bounded wait for messages in flight, since this may be
   * the last call before a rebalance. Never throws, since Connect would then rewind to its last
   * commit and redeliver all later records.
   */
  Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> current) {
    if (pause.isPaused()) {
      connection.returnUnsent();
    }
    Duration wait = commitWait();
    Map<TopicPartition, OffsetAndMetadata> committable = awaitCommittable(current, wait);
    finishCommit =
        wait.equals(COMMIT_WAIT)
            ? null
            : () -> committable.putAll(awaitCommittable(current, COMMIT_WAIT.minus(wait)));
    return committable;
  }

  /**
   * Returns how long a commit waits at first. Nothing is sent meanwhile, so a wait for an
   * unresponsive destination would delay the others, and commits by count are frequent.
   */
  private Duration commitWait() {
    if (pipeline.hasUnresponsiveDestination()) {
      return NextCall.SOON;
    }
    return offsets.uncommitted() >= recordsPerCommit ? PUT_WAIT : COMMIT_WAIT;
  }

  private Map<TopicPartition, OffsetAndMetadata> awaitCommittable(
      Map<TopicPartition, OffsetAndMetadata> current, Duration limit) {
    long begin = ticker.getAsLong();
    boolean more = true;
    while (more) {
      try {
        more = awaitInFlight(begin, limit);
      } catch (BrokerException e) {
        disconnect(e);
      } catch (RuntimeException e) {
        // Keep waiting for the other messages in flight, so that their offsets are committed.
        failure.add(e);
      }
    }
    duplicates.flush();
    pause.notePositions(current);
    Map<TopicPartition, OffsetAndMetadata> committable = offsets.committable(current);
    stalls.addTo(committable, obstacle());
    // Schedule a put again: if a connector pause caused this commit, Connect discarded the last
    // timeout (CONNECT-32).
    nextCall.atOnce();
    return withCheckpoints(committable);
  }

  private Map<TopicPartition, OffsetAndMetadata> withCheckpoints(
      Map<TopicPartition, OffsetAndMetadata> committable) {
    if (losses == null) {
      return committable;
    }
    for (Map.Entry<TopicPartition, OffsetAndMetadata> partition : committable.entrySet()) {
      String checkpoint = losses.checkpoint(partition.getKey());
      if (checkpoint == null) {
        // Commit nothing: if only this partition were omitted, Connect would still commit it,
        // without its metadata.
        return new HashMap<>();
      }
      OffsetAndMetadata offset = partition.getValue();
      partition.setValue(
          new OffsetAndMetadata(offset.offset(), (offset.metadata() + " " + checkpoint).strip()));
    }
    return committable;
  }

  /** Rewinds partitions to the records that the broker confirmed and then lost. */
  private void rewindToLost() throws BrokerException {
    if (losses == null || connection.hasUnreadAnswers()) {
      return;
    }
    Map<TopicPartition, Long> lost;
    try {
      lost = losses.findLost();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConnectErrors.fatal("The task was interrupted while checking its broker", e);
    }
    lost.forEach((partition, offset) -> {
      dropRecords(List.of(partition));
      partitionPauser.restore(partition);
      long from = offsets.rewind(partition, offset);
      context.offset(partition, from);
      LOG.warn(
          "Task {}: the broker has lost confirmed messages of {}, probably in a failover; the messages are sent again from offset {}",
          task,
          partition,
          from);
    });
  }

  /** Passes on the partitions that the last put has rewound, each with its next offset. */
  void drainRewinds(BiConsumer<TopicPartition, Long> rewound) {
    offsets.drainRewinds(rewound);
  }

  /** Whether the next put throws. */
  boolean hasFailed() {
    return failure.isPresent();
  }

  void open(Collection<TopicPartition> partitions) {
    offsets.forget(partitions);
    partitionPauser.opened(partitions);
    if (losses != null) {
      losses.assigned(partitions);
      nextCall.soon();
    }
  }

  /** Forgets revoked partitions, and ignores their messages in flight. */
  void close(Collection<TopicPartition> partitions) {
    if (finishCommit != null) {
      finishCommit.run();
      finishCommit = null;
    }
    offsets.forget(partitions);
    dropRecords(partitions);
    partitionPauser.forget(partitions);
    connection.revoked(partitions);
    offsets.showOpen();
  }

  private void dropRecords(Collection<TopicPartition> partitions) {
    processor.forget(partitions);
    pipeline.forget(partitions);
    errant.forget(partitions);
    writes.forget(partitions);
    pause.forget(partitions);
  }

  /** Closes all connections. Unconfirmed records are redelivered from their offsets. */
  void stop() {
    connection.close();
    errant.close();
    duplicates.close();
  }

  /**
   * Passes accepted records to the pipeline. A fatal failure is thrown by the next put. Unprocessed
   * records keep waiting.
   */
  private void admit() {
    try {
      processor.admit();
    } catch (BrokerException e) {
      failure.addIfFatal(e);
    } catch (ConnectException e) {
      failure.add(e);
    }
  }

  /**
   * Sends messages until no more may be sent, or {@link #PUT_WAIT} is over.
   *
   * @param more whether Connect may have more records. If so, this method waits for outcomes only
   *     once the backlog is full. Brokers confirm in bursts, so enough messages must be queued to
   *     refill the send window
   * @return whether the time ran out while sending. The time limit is needed because Connect can
   *     pause the task only between puts
   */
  private boolean send(boolean more) throws BrokerException {
    long begin = ticker.getAsLong();
    while (linger.readAnswers(this::hasCapacity)) {
      outcomes.applyAll();
      List<Send> sends = pipeline.next();
      if (!sends.isEmpty()) {
        pipeline.send(sends);
        linger.sent(sends.size());
        if (left(begin, PUT_WAIT).isZero()) {
          return true;
        }
      } else if ((more && hasCapacity()) || !awaitOutcome(begin, putWait())) {
        break;
      }
    }
    return false;
  }

  /** Describes what, other than the broker, is delaying records; empty if nothing is. */
  private String obstacle() {
    return processor.isEmpty() || !duplicates.isEnabled()
        ? writes.failure()
        : "the idempotency store is unavailable; see the worker's log";
  }

  private boolean hasCapacity() {
    return partitionPauser.hasCapacityFor(flowing(), pipeline.blocked());
  }

  /**
   * Returns how long a put may wait for an outcome. A full or unresponsive destination must not
   * delay new records for other destinations.
   */
  private Duration putWait() {
    if (pipeline.waitsForCapacity()) {
      return PUT_WAIT;
    }
    return pipeline.waitsForConfirmations() ? NextCall.SOON : Duration.ZERO;
  }

  /**
   * Applies the available or next outcomes. Returns false if nothing is in flight or the time is
   * up.
   */
  private boolean awaitInFlight(long begin, Duration limit) throws BrokerException {
    linger.readAnswers(() -> false);
    outcomes.applyAll();
    errant.settle();
    if (pipeline.hasInFlight() || writes.hasInFlight()) {
      return awaitOutcome(begin, limit);
    }
    return !errant.isEmpty() && errant.awaitFirst(left(begin, limit));
  }

  /** Returns the backlog, excluding blocked destinations. */
  private Backlog flowing() {
    return pipeline
        .waiting()
        .minus(pipeline.blocked())
        .plus(processor.waiting())
        .plus(writes.records(), writes.bytes());
  }

  /** Waits for an outcome and applies it, or returns false on a timeout. */
  private boolean awaitOutcome(long begin, Duration limit) throws BrokerException {
    Duration left = left(begin, limit);
    return !left.isZero() && outcomes.await(left);
  }

  private Duration left(long begin, Duration limit) {
    return Duration.ofNanos(Math.max(0, limit.toNanos() - (ticker.getAsLong() - begin)));
  }

  private boolean hasPendingWork() {
    return pipeline.hasInFlight()
        || (connection.isOpen() && pipeline.waiting().messages() > 0)
        || !errant.isEmpty();
  }

  private void disconnect(BrokerException cause) {
    // The count stays 1 if connectionLost throws, which happens only when exactly one message was
    // unconfirmed.
    int unconfirmed = 1;
    try {
      unconfirmed = pipeline.connectionLost(cause);
    } catch (ConnectException e) {
      failure.add(e);
    }
    failure.addIfFatal(connection.lost(cause, unconfirmed));
  }

  /**
   * Schedules the next put, since Connect otherwise calls only when it has records.
   *
   * @param gathering whether this put did not wait for confirmations, because Connect may have more
   *     records or the put ran out of time. The next put then follows at once and waits for the
   *     confirmations, so that queued messages are sent promptly. A full send window also causes an
   *     immediate put, since each put waits only briefly
   */
  private void callAgain(boolean gathering, boolean paused) {
    if (failure.isPresent()
        || connection.hasUnreadAnswers()
        || (!paused
            && pipeline.waitsForConfirmations()
            && (gathering || !pipeline.waitsForCapacity()))) {
      nextCall.atOnce();
    } else if (hasPendingWork()) {
      nextCall.soon();
    } else if (!connection.isOpen()) {
      nextCall.after(connection.untilRetry());
    } else if (!processor.isEmpty()) {
      nextCall.after(duplicates.untilRetry());
    } else if (!connection.isProvenIdle() || losses != null) {
      nextCall.after(losses == null ? Reconnector.LASTING : LossDetection.INTERVAL);
    }
  }
}
