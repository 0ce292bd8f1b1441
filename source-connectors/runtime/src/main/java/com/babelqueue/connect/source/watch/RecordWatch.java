package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.RecordProgress.Step;
import com.babelqueue.connect.source.watch.WatchedMessage.Drop;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Infers why Connect dropped a record, since Connect gives no reason (CONNECT-5). It uses the
 * record's progress and Connect's error counters. It acts before Connect takes the next record,
 * because that record's offset could mark the dropped message as written. Owned by the task's
 * thread, except for {@link #accepts}.
 */
public final class RecordWatch {
  private static final String SKIPPED =
      "Connect skipped a record of the same batch after a retriable error, such as a schema"
          + " registry's timeout. Restart the task, and raise errors.retry.timeout";

  private static final String EARLY_COMMIT =
      "The task stops, since Kafka's producer committed a transaction before it had sent all of its"
          + " records, which is a rare race in Kafka's client. Their messages stay on the queue;"
          + " restart the task";

  private final DeliveryTracking tracking;
  private final ProducerAcks acks = new ProducerAcks();
  private final boolean tolerant;

  /** Whether each record's progress through the transforms must be tracked. */
  private final boolean followsRecords;

  private final DroppedRecords drops;
  private final boolean readsLogs;

  /**
   * Whether the user has set {@code dropped.records}, which then also applies to drops of unknown
   * cause.
   */
  private final boolean hasExplicitDropPolicy;

  /**
   * Whether a later record's offset would mark an unwritten message as written, as with
   * exactly-once or streams.
   */
  private final boolean offsetsPass;

  /** Counts the transform and converter failures that remain after Connect's retries. */
  private final ErrorCounter errors;

  /** Counts every failed attempt, including the producer's. */
  private final ErrorCounter failures;

  private OptionalLong errorsSeen = OptionalLong.empty();
  private OptionalLong failuresSeen = OptionalLong.empty();

  /** The record that Connect is transforming or converting, until its outcome is determined. */
  private @Nullable BridgeSourceRecord current;

  private @Nullable BridgeSourceRecord replacement;

  /**
   * Whether the converter may write a value's {@code toString()}. Cleared once a record's size
   * disproves that; written by the producer's thread.
   */
  private volatile boolean mayWriteToString;

  /** Whether Connect has begun the latest batch, and not reached its end. */
  private volatile boolean midBatch;

  /**
   * Whether the transaction holds a record, which shows in Connect's reading an offset after the
   * batch (CONNECT-20). Without transactions, another thread reads offsets, and this is ignored.
   */
  private volatile boolean holdsRecords;

  private final Runnable offsetRead = this::offsetRead;

  /** The error that fails the task. Written by the task's thread or the producer's. */
  private volatile @Nullable RuntimeException failure;

  public RecordWatch(SourceConfig config, DeliveryTracking tracking) {
    ConnectorSettings settings = ConnectorSettings.of(config);
    this.tracking = tracking;
    this.tolerant = settings.toleratesErrors();
    boolean mayGarble = Converters.mayWriteAddresses(settings);
    this.mayWriteToString = mayGarble && !settings.transforms().endsInText();
    this.followsRecords =
        tolerant
            || (mayGarble && config.hasTransforms())
            || Converters.isGlue(settings)
            || (!config.hasTransforms() && maySkipUncounted());
    this.drops = config.droppedRecords();
    this.hasExplicitDropPolicy = settings.has(Keys.DROPPED_RECORDS);
    this.readsLogs = config.hasLogs();
    this.offsetsPass = config.isExactlyOnce() || readsLogs;
    this.errors = new ErrorCounter(config.connectorName(), config.taskId(), "total-record-errors");
    this.failures =
        new ErrorCounter(config.connectorName(), config.taskId(), "total-record-failures");
  }

  /**
   * Whether the worker may skip records after a retriable error (KAFKA-18073), and has no error
   * counter that would show it.
   */
  private static boolean maySkipUncounted() {
    return WorkerVersion.isBefore42(WorkerVersion.current()) && !ErrorCounter.workerHasJmx();
  }

  /** Throws the recorded failure, if any, since continuing could lose a message. */
  public void check() {
    if (failure != null) {
      throw failure;
    }
  }

  /** Wraps the records of a poll, to see when Connect moves from one record to the next. */
  public List<SourceRecord> watch(List<SourceRecord> records) {
    if (records instanceof AbortedBatch) {
      return records;
    }
    errorsSeen = errors.count();
    if (tolerant) {
      failuresSeen = failures.count();
    }
    return new Batch(records);
  }

  private void offsetRead() {
    if (!midBatch) {
      holdsRecords = true;
    }
  }

  /**
   * Judges a transaction that has ended. If it held any record, Connect has reported all of them.
   * So a missing report means that the producer left records behind (CONNECT-36).
   *
   * @param allReported whether Connect has reported each record that it has polled
   * @return whether Kafka has each polled record that was not dropped. False if a pause has ended
   *     the transaction within a batch, or if the task must fail
   */
  public boolean transactionEnded(boolean allReported) {
    if (midBatch) {
      return false;
    }
    if (holdsRecords && !allReported && failure == null) {
      failure = ConnectErrors.fatal(EARLY_COMMIT);
    }
    holdsRecords = false;
    return failure == null;
  }

  /**
   * Handles Connect's {@code commitRecord} call, on the task's thread or the producer's.
   *
   * @return false if the call must not be passed on to the engine; the message then stays unsettled
   */
  public boolean accepts(
      SourceRecord record, @Nullable RecordMetadata metadata, boolean onTaskThread) {
    if (!(record instanceof BridgeSourceRecord own)) {
      return true;
    }
    return isSafe(own, metadata, onTaskThread) && isLastReport(own, metadata != null);
  }

  /**
   * Whether an {@linkplain #accepts accepted} record belongs to a split dead letter of which Kafka
   * has only some parts.
   */
  public static boolean isTorn(SourceRecord record) {
    SplitDeadLetter split = record instanceof BridgeSourceRecord own ? own.progress().split : null;
    return split != null && split.isTorn();
  }

  private boolean isLastReport(BridgeSourceRecord record, boolean inKafka) {
    SplitDeadLetter split = record.progress().split;
    if (split == null || record.isReplaced()) {
      return true;
    }
    if (!split.report(inKafka)) {
      return false;
    }
    if (split.isTorn()) {
      refused(record, Drop.REFUSED);
    }
    return failure == null;
  }

  private boolean isSafe(
      BridgeSourceRecord own, @Nullable RecordMetadata metadata, boolean onTaskThread) {
    if (metadata != null && !acks.isAcknowledged(metadata)) {
      stop(own, ProducerAcks.MISSING);
      return false;
    }
    if (metadata != null && own.progress().isHidden()) {
      stop(
          own,
          "a transform fails on the message's dead letter. Let dead letters bypass that transform, with the predicate HasHeaderKey for bq-error-reason");
      return false;
    }
    if (metadata != null) {
      return !mayWriteToString || isIntact(own, metadata.serializedValueSize());
    }
    if (tolerant && !onTaskThread) {
      own.refusedByKafka();
      refused(own, Drop.BATCH_REFUSED);
    } else if (onTaskThread && Objects.equals(own, current)) {
      judge(true);
    }
    return failure == null;
  }

  /**
   * Checks from the serialized size that the value was not garbled. The size is the only evidence
   * if a transform built a new record or the converter is unknown.
   */
  private boolean isIntact(BridgeSourceRecord record, int size) {
    if (record.progress().mayBeGarbled(size)) {
      stop(
          record,
          "value.converter seems to write the Java toString() of the record's value, such as [B@7b4ceb or {a=1}. Use"
              + " ByteArrayConverter or JsonConverter. If the values in the topic are correct, end the"
              + " transforms with Cast$Value and spec=string");
      return false;
    }
    if (record.progress().provesChain(size)) {
      mayWriteToString = false;
    }
    return true;
  }

  /**
   * Determines the current record's outcome without waiting for {@code commitRecord}, which under
   * exactly-once comes only after the commit.
   */
  private void judge(boolean dropped) {
    BridgeSourceRecord record = current;
    current = null;
    if (record == null) {
      return;
    }
    Step step = record.progress().end();
    if (mayWriteToString && record.progress().isAtRisk()) {
      tracking.unverified(record.message());
    }
    if (!tolerant && step == Step.CONVERTERS && errorsSeen.isEmpty()) {
      stop(record, SKIPPED);
    }
    if (!tolerant || (step == Step.PRODUCER && !dropped)) {
      return;
    }
    OptionalLong errorsBefore = errorsSeen;
    OptionalLong failuresBefore = failuresSeen;
    errorsSeen = errors.count();
    failuresSeen = failures.count();
    boolean failed = !errorsSeen.equals(errorsBefore);
    if (step != Step.TRANSFORMS || failed || (dropped && !failuresSeen.equals(failuresBefore))) {
      // A schema registry or Kafka may have an outage, so retry if possible instead of
      // dead-lettering at once.
      boolean atOnce = offsetsPass || (step == Step.TRANSFORMS && failed);
      if (atOnce && Fate.of(Fate.Cause.REFUSED, drops, false) == Fate.POISON) {
        replacement = record.replace();
      }
      if (replacement == null) {
        refused(record, Drop.REFUSED);
      }
    } else if (record.message().replaced) {
      refused(record, Drop.REFUSED);
    } else if (errorsSeen.isEmpty() && hasExplicitDropPolicy) {
      record.message().drop = Drop.UNKNOWN;
    } else if (errorsSeen.isEmpty()) {
      stop(
          record,
          "Connect dropped its record, and on a worker without JMX metrics a failed record looks like a filtered record. Set"
              + " errors.tolerance=none, or add JmxReporter to the worker's metric.reporters");
    }
  }

  private void refused(BridgeSourceRecord record, Drop cause) {
    record.message().drop = cause;
    if (Fate.of(Fate.Cause.REFUSED, drops, offsetsPass) == Fate.FAILED) {
      stop(
          record,
          "a transform, a converter or Kafka refused its record, and no dead letter could take its"
              + " place. errors.log.enable=true logs the cause; fix the cause and restart the task");
    }
  }

  private void stop(BridgeSourceRecord record, String reason) {
    tracking.unwritten(record.message());
    if (failure == null) {
      failure =
          ConnectErrors.data(
              "The task stops at " + record.message() + ", which stays on its queue: " + reason);
    }
  }

  /**
   * The records of one poll. Connect has finished with a record when it asks for the next
   * (CONNECT-28).
   */
  private final class Batch extends AbstractList<SourceRecord> {
    private final List<SourceRecord> records;

    Batch(List<SourceRecord> records) {
      this.records = records;
    }

    @Override
    public SourceRecord get(int index) {
      return records.get(index);
    }

    @Override
    public int size() {
      return records.size();
    }

    /**
     * Returns a sublist that is watched too. Connect resumes with a sublist after a retriable
     * producer error.
     */
    @Override
    public List<SourceRecord> subList(int from, int to) {
      return new Batch(new ArrayList<>(records.subList(from, to)));
    }

    @Override
    public Iterator<SourceRecord> iterator() {
      return new Iterator<>() {
        private int next;
        private @Nullable BridgeSourceRecord previous;

        @Override
        public boolean hasNext() {
          judge(false);
          if (previous != null) {
            previous.message().sending = false;
            BridgeSourceRecord follower = replacement != null ? replacement : previous.nextPart();
            if (follower != null) {
              records.add(next, follower);
            }
            previous = null;
            replacement = null;
          }
          if (next == records.size() && !tolerant) {
            failIfConnectSkipped();
          }
          check();
          midBatch = next < records.size();
          return midBatch;
        }

        @Override
        public SourceRecord next() {
          BridgeSourceRecord record = (BridgeSourceRecord) records.get(next++);
          previous = record;
          record.log = readsLogs ? tracking : null;
          record.offsetRead = offsetRead;
          record.message().sent = record.progress();
          record.message().sending = true;
          if (followsRecords) {
            current = record;
            current.progress().begin();
          }
          return record;
        }
      };
    }

    /**
     * Fails the task if Connect skipped a record. Older workers do that after a retriable error,
     * even with {@code errors.tolerance=none} (KAFKA-18073).
     */
    private void failIfConnectSkipped() {
      if (errorsSeen.isPresent() && errors.count().orElse(0) > errorsSeen.getAsLong()) {
        records.forEach(record -> stop((BridgeSourceRecord) record, SKIPPED));
      }
    }
  }
}
