package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.config.PluginVersion;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.reinject.redrive.Ledger;
import com.babelqueue.connect.sink.reinject.redrive.PartitionRedrive;
import com.babelqueue.connect.sink.reinject.redrive.Redrive;
import com.babelqueue.connect.sink.reinject.redrive.RedriveReport;
import com.babelqueue.connect.sink.reinject.redrive.Skip;
import com.babelqueue.connect.sink.reinject.redrive.TopicLedger;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task in mode redrive: feeds Connect's records to a {@link Redrive}, and pauses a partition
 * while its records cannot be written. Owned by the task thread.
 *
 * <p>The committed offset stays at the first skipped dead letter, so that a run with another filter
 * rereads it. The {@link Ledger} records which later dead letters were redriven. A {@link
 * RedriveCheckpoint} in the offset's metadata keeps a restart from beginning another redrive.
 */
final class RedriveEngine implements TaskEngine {
  private static final EscapingLogger LOG = EscapingLogger.of(RedriveEngine.class);

  /** How long a put or a commit waits for the writes of each batch. */
  private static final Duration WRITE_WAIT = Duration.ofSeconds(2);

  private static final long BUSY_MS = 250;

  /** The idle time after which the redrive is reported as finished. */
  private static final long IDLE_MS = 5_000;

  private final String task;
  private final SinkTaskContext context;
  private final BooleanSupplier connectorPaused;
  private final Redrive run;
  private final Lookups ledgers;
  private final TargetOutages outages;
  private final ReinjectMetrics metrics;
  private final Clock clock;
  private final Map<TopicPartition, Assigned> assigned = new HashMap<>();

  /** How many dead letters of each revoked partition already count towards {@code redrive.max}. */
  private final Map<TopicPartition, Long> counted = new HashMap<>();

  /** When a put last found unfinished work, in ms since the epoch. */
  private long busyAt;

  /**
   * Whether the redrive's summary has yet to be logged. False until the task has a partition, since
   * joining the group can take arbitrarily long.
   */
  private boolean summaryDue;

  /**
   * @param task names the task in the log
   */
  RedriveEngine(
      String task,
      SinkTaskContext context,
      BooleanSupplier connectorPaused,
      Redrive run,
      Lookups ledgers,
      TargetOutages outages,
      ReinjectMetrics metrics,
      Clock clock) {
    this.task = task;
    this.context = context;
    this.connectorPaused = connectorPaused;
    this.run = run;
    this.ledgers = ledgers;
    this.outages = outages;
    this.metrics = metrics;
    this.clock = clock;
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    ledgers.forgetCheckpoints();
    partitions.forEach(partition -> assigned.putIfAbsent(partition, new Assigned(partition)));
    // Connect keeps a partition paused if it was paused in an earlier assignment.
    context.resume(partitions.toArray(new TopicPartition[0]));
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      TopicPartition at =
          new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
      assigned.computeIfAbsent(at, Assigned::new).unread.add(record);
    }
    boolean hadWork = assigned.values().stream().anyMatch(Assigned::isBehind);
    // redrive.max covers all partitions, so read all checkpoints before processing any record.
    assigned.values().forEach(partition -> attempt(partition, partition::start));
    long held = 0;
    for (Assigned partition : assigned.values()) {
      attempt(partition, () -> advance(partition));
      partition.pauseOrResume();
      held += partition.size();
    }
    boolean busy = assigned.values().stream().anyMatch(Assigned::isBehind);
    observeEnd(busy || hadWork);
    metrics.parked(held);
    metrics.show(run);
    context.timeout(busy ? BUSY_MS : IDLE_MS);
  }

  private void advance(Assigned partition) throws BrokerException, InterruptedException {
    PartitionRedrive redrive = partition.start();
    for (SinkRecord record : partition.unread) {
      redrive.add(record.originalKafkaOffset(), record.timestamp(), CarriedRecord.of(record));
    }
    partition.unread.clear();
    if (connectorPaused.getAsBoolean()) {
      // Finishing the batch releases the partition's ledger lock, which another redrive may need.
      redrive.settle(WRITE_WAIT);
    } else if (!redrive.isFlushed()
        && redrive.flush(WRITE_WAIT) == PartitionRedrive.Progress.DONE) {
      outages.accepted(partition.at.topic());
      context.requestCommit();
    }
  }

  private interface Step {
    void run() throws BrokerException, InterruptedException;
  }

  /**
   * Runs a step, and backs off after a retriable failure. That failure is not rethrown, since
   * Connect would log each exception (CONNECT-18).
   */
  private void attempt(Assigned partition, Step step) {
    String topic = partition.at.topic();
    if (clock.millis() < outages.retryAt(topic)) {
      return;
    }
    try {
      step.run();
    } catch (BrokerException e) {
      metrics.writeFailures.increment();
      BrokerException cause = outages.refused(topic, e, clock.millis());
      if (!cause.isRetriable()) {
        throw ConnectErrors.fatal(
            "The redrive of " + topic + " failed: " + cause.getMessage(), cause);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConnectErrors.fatal(task + " was interrupted", e);
    }
  }

  private void observeEnd(boolean busy) {
    if (busy) {
      busyAt = clock.millis();
      summaryDue = true;
    } else if (summaryDue && clock.millis() - busyAt >= IDLE_MS) {
      summaryDue = false;
      if (run.report().skipped().containsKey(Skip.MAY_OVERWRITE)) {
        LOG.warn("{}: {}", task, summary());
      } else {
        LOG.info("{}: {}", task, summary());
      }
      run.recipients().warnings().forEach(warning -> LOG.warn("{}: {}", task, warning));
    }
  }

  private String summary() {
    RedriveReport report = run.report();
    StringBuilder text =
        new StringBuilder(
            run.isDryRun()
                ? "A dry run is over: it would redrive %d dead letters"
                    .formatted(report.totalRedriven())
                : "The redrive is over: %d dead letters redriven"
                    .formatted(report.totalRedriven()));
    report
        .skipped()
        .forEach((why, count) ->
            text.append(", ")
                .append(count)
                .append(' ')
                .append(why.description())
                .append(remedy(why)));
    long newer =
        assigned.values().stream().mapToLong(p -> p.origin == null ? 0 : p.origin.newer()).sum();
    if (newer > 0) {
      text.append(
              ". This run resumed an earlier redrive and stopped at its end offsets, which skipped ")
          .append(newer)
          .append(
              " newer records; to redrive them, use another connector name or reset this connector's offsets");
    }
    return text.toString();
  }

  private static String remedy(Skip why) {
    return switch (why) {
      case NOT_AN_ENVELOPE -> " (set message.format=auto to redrive them)";
      case TYPED ->
          " (set "
              + ReinjectConfig.REDRIVE_TOPIC
              + " to a topic whose records a sink sends back to the source's queue; see docs/avro.md)";
      case NO_TARGET -> " (add the original topic to " + ReinjectConfig.WORK_TOPICS + ")";
      case NO_SINK ->
          " (start that sink and restart this connector, or set "
              + ReinjectConfig.REDRIVE_SINK
              + ")";
      case OVERWRITES ->
          " (give the sink a return topic, or set " + ReinjectConfig.REDRIVE_OVERWRITE + "=true)";
      case MAY_OVERWRITE ->
          " (grant DescribeConfigs on that topic and restart this connector, or set "
              + ReinjectConfig.REDRIVE_OVERWRITE
              + "=true)";
      case KEYLESS -> " (set " + ReinjectConfig.REDRIVE_TOPIC + " to another topic)";
      case TOO_LARGE -> " (raise the topic's max.message.bytes)";
      case ALREADY_REDRIVEN, NOT_SELECTED, INCOMPLETE -> "";
    };
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> consumed) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    if (!run.isDryRun()) {
      consumed.forEach((at, offset) -> {
        Assigned partition = assigned.get(at);
        if (partition != null && partition.redrive != null && partition.unread.isEmpty()) {
          settle(partition.redrive);
          long open = Math.min(offset.offset(), partition.redrive.firstOpenOffset());
          offsets.put(at, new OffsetAndMetadata(open, partition.metadata()));
        }
      });
    }
    return offsets;
  }

  /**
   * Waits for writes in flight, so that a stop or a rebalance does not duplicate written records.
   */
  private static void settle(PartitionRedrive redrive) {
    try {
      redrive.settle(WRITE_WAIT);
    } catch (BrokerException e) {
      LOG.debug("A write failed; the task retries the write", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    for (TopicPartition at : partitions) {
      Assigned partition = assigned.remove(at);
      if (partition != null && partition.redrive != null) {
        partition.redrive.abandon();
        counted.put(at, partition.redriven());
      }
    }
  }

  private final class Assigned {
    private final TopicPartition at;

    /** Unprocessed records that arrived while the ledger could not be read, or during a backoff. */
    private final List<SinkRecord> unread = new ArrayList<>();

    /** The partition's redrive, or null until the ledger is read. */
    private @Nullable PartitionRedrive redrive;

    /** The redrive's starting state, or null until the ledger is read. */
    private RedriveLedgers.@Nullable Start origin;

    /** How many dead letters were redriven before this assignment. */
    private long earlier;

    private boolean paused;

    Assigned(TopicPartition at) {
      this.at = at;
    }

    PartitionRedrive start() throws BrokerException, InterruptedException {
      if (redrive == null) {
        origin = ledgers.of(at);
        long known = counted.getOrDefault(at, 0L);
        earlier = Math.max(known, origin.checkpoint().redriven());
        run.countEarlier(earlier - known);
        redrive = run.open(at, origin.checkpoint().end(), origin.ledger());
        // Commit the checkpoint now. By default Connect commits after a minute, and a crash before
        // then would move the redrive's end offset.
        context.requestCommit();
      }
      return redrive;
    }

    long redriven() {
      return earlier + (redrive == null ? 0 : redrive.redriven());
    }

    /**
     * Returns the offset's metadata. Connect would not commit the initial offset without metadata
     * (CONNECT-24).
     */
    @SuppressWarnings("ReferenceEquality")
    String metadata() {
      RedriveLedgers.Start from = Objects.requireNonNull(origin);
      return (from.ledger() == Ledger.NONE ? PluginVersion.get() : TopicLedger.OFFSET_METADATA)
          + from.checkpoint().withRedriven(redriven()).suffix();
    }

    boolean isBehind() {
      return redrive == null || !unread.isEmpty() || !redrive.isFlushed();
    }

    int size() {
      return unread.size() + (redrive == null ? 0 : redrive.size());
    }

    void pauseOrResume() {
      boolean hold = isBehind() || (redrive != null && redrive.isFinished());
      if (hold && !paused) {
        context.pause(at);
      } else if (!hold && paused) {
        context.resume(at);
      }
      paused = hold;
    }
  }

  /** Reads from Kafka the state that a partition's redrive starts from. */
  @FunctionalInterface
  interface Lookups {
    RedriveLedgers.Start of(TopicPartition partition) throws BrokerException, InterruptedException;

    /** Makes {@link #of} reread the checkpoints, which another task may have changed. */
    default void forgetCheckpoints() {}
  }
}
