package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.broker.metrics.UndeliveredRun.Outcome;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OffsetTracker;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkMetrics;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Tracks errant or refused records until they are written to a retry or dead-letter topic. Only
 * then may their offsets be committed. Owned by the task thread.
 */
public final class ErrantRecords {
  private static final EscapingLogger LOG = EscapingLogger.of(ErrantRecords.class);

  private final String task;
  private final ErrantRecordHandler handler;

  /** The handler for refused deliveries, or null if the task resends them itself. */
  private final @Nullable ErrantRecordHandler retries;

  private final SinkMetrics metrics;
  private final RepeatedWarnings warnings;

  /** The records whose retry or dead letter is not yet written, oldest first. */
  private final Deque<Reported> reported = new ArrayDeque<>();

  public ErrantRecords(
      String task,
      ErrantRecordHandler handler,
      @Nullable ErrantRecordHandler retries,
      SinkMetrics metrics,
      LongSupplier ticker) {
    this.task = task;
    this.handler = handler;
    this.retries = retries;
    this.metrics = metrics;
    this.warnings = new RepeatedWarnings(LOG, ticker);
  }

  /**
   * Creates an instance that writes to the sink's own retry and dead-letter topics or to Connect's
   * error reporter, as configured.
   *
   * @param reporter Connect's reporter; null if none is configured
   * @param writes the sink's own writes to Kafka
   * @param clock gives the time of dead-lettering
   * @param ticker a monotonic clock in nanoseconds
   */
  public static ErrantRecords of(
      SinkConfig config,
      String task,
      @Nullable ErrantRecordReporter reporter,
      KafkaWrites writes,
      SinkMetrics metrics,
      Clock clock,
      LongSupplier ticker) {
    if (!writes.arePossible() || decodes(config)) {
      return new ErrantRecords(
          task,
          new ConnectErrorReporter(
              task,
              reporter,
              config,
              new ErrorCounter(
                  config.connectorName(), config.taskId(), "deadletterqueue-produce-failures"),
              clock),
          null,
          metrics,
          ticker);
    }
    DeadLetterTopic deadLetters = new DeadLetterTopic(config, writes, metrics, clock);
    ErrantRecordHandler retries =
        config.retryTiers().count() == 0
            ? null
            : ConsumedRecords.to(
                new RetryTopics(task, config, deadLetters, writes, metrics), config);
    return new ErrantRecords(
        task, ConsumedRecords.to(deadLetters, config), retries, metrics, ticker);
  }

  /** Whether a converter decodes the records, so that only Connect still has their bytes. */
  static boolean decodes(SinkConfig config) {
    return Converters.firstDecoding(ConnectorSettings.of(config)).isPresent();
  }

  /**
   * Returns the topic to which the sink itself would write a record's dead letter, or null if
   * Connect does that.
   */
  public static @Nullable String ownDeadLetterTopic(
      SinkConfig config, SinkRecord record, RecordOrigin origin) {
    return !config.kafka().isPresent() || decodes(config)
        ? null
        : WorkTopic.of(RepublishedRecord.carry(record), origin, SinkConfig.WORK_TOPICS.of(config))
            .deadLetterTopic(config.deadLetterTopic(), origin);
  }

  /** Dead-letters a record that will not be retried. */
  public void add(ErrantRecord errant, OffsetTracker.Entry entry) {
    metrics.faults.increment();
    metrics.run.add(Outcome.FAILED, entry.number());
    RecordError error = errant.error();
    metrics.deadLetterReason(error.toString());
    warnings.warn(
        error.reason(), "Task {} cannot send the record at {}: {}", task, errant.origin(), error);
    reported.addLast(new Reported(errant.origin(), entry, handler.take(errant)));
  }

  public boolean haveRetryTopics() {
    return retries != null;
  }

  /** Writes a refused record to its retry topic. Requires {@link #haveRetryTopics}. */
  public void addRefused(ErrantRecord refused, OffsetTracker.Entry entry) {
    long exhausted = metrics.retriesExhausted;
    reported.addLast(
        new Reported(refused.origin(), entry, Objects.requireNonNull(retries).take(refused)));
    if (metrics.retriesExhausted > exhausted) {
      metrics.run.add(Outcome.FAILED, entry.number());
    }
  }

  public boolean isEmpty() {
    return reported.isEmpty();
  }

  /**
   * Marks records as done once their retry or dead-letter topic has them.
   *
   * @throws ConnectException if the handler failed for a record
   */
  public void settle() {
    warnings.logSums();
    for (Reported record : List.copyOf(reported)) {
      if (record.outcome.isDone()) {
        await(record, Duration.ZERO);
      }
    }
  }

  /**
   * Waits for the oldest record passed to Connect's error reporter, and returns whether it was
   * written.
   */
  public boolean awaitFirst(Duration wait) {
    Reported head = reported.peekFirst();
    return head != null && handler.isCompletedByOthers() && await(head, wait);
  }

  /** Logs the counts of suppressed warnings. */
  public void close() {
    warnings.close();
  }

  public void forget(Collection<TopicPartition> closed) {
    reported.removeIf(record -> closed.contains(record.origin.partition()));
  }

  private boolean await(Reported head, Duration wait) {
    try {
      head.outcome.get(wait.toNanos(), TimeUnit.NANOSECONDS);
      reported.remove(head);
      head.entry.done();
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | CancellationException e) {
      // The record's offset is never marked as done.
      reported.remove(head);
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw ConnectErrors.fatal(
          "Task "
              + task
              + " stops: the record at "
              + head.origin
              + " could not be moved to its retry or dead-letter topic: "
              + cause.getMessage(),
          cause);
    }
  }

  private record Reported(RecordOrigin origin, OffsetTracker.Entry entry, Future<?> outcome) {}
}
