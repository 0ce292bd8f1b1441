package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaWriter;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.broker.metrics.TopicCounters;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutcomeQueue;
import com.babelqueue.connect.sink.RecordOrigin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * Writes retries and dead letters to Kafka, acknowledged by all in-sync replicas. A retriable
 * failure is retried with a backoff for each topic, and nothing is skipped (SET-1). Owned by the
 * task's thread; results come from the producer's thread through {@link OutcomeQueue}.
 */
public final class KafkaWrites {
  private static final EscapingLogger LOG = EscapingLogger.of(KafkaWrites.class);

  private final String task;

  /** The writer, or null if the connector itself writes nothing to Kafka. */
  private final @Nullable RecordWriter writer;

  private final OutcomeQueue outcomes;
  private final Supplier<Backoff> backoffs;
  private final LongSupplier ticker;
  private final Map<String, TopicWrites> topics = new HashMap<>();

  /** The unacknowledged writes for records of assigned partitions. */
  private final Set<Write> open = new LinkedHashSet<>();

  private long bytes;
  private long sequence;

  /** The number of writes without a result, including those of revoked partitions. */
  private int inFlight;

  /** Why the last write failed; empty once no write is pending. */
  private String lastFailure = "";

  /**
   * @param writer null when the connector writes nothing to Kafka itself
   * @param backoffs makes a new topic's backoff
   */
  public KafkaWrites(
      String task,
      @Nullable RecordWriter writer,
      OutcomeQueue outcomes,
      Supplier<Backoff> backoffs,
      LongSupplier ticker) {
    this.task = task;
    this.writer = writer;
    this.outcomes = outcomes;
    this.backoffs = backoffs;
    this.ticker = ticker;
  }

  /** Whether there is a cluster to write to. */
  boolean arePossible() {
    return writer != null;
  }

  /**
   * Writes a record, now or after its topic's backoff.
   *
   * @param origin the position of the consumed record
   * @param setting the key that names the topic, for errors
   * @param record what to write
   * @param smaller what to write instead if it is too large for its topic
   * @param counter incremented on the acknowledgement
   * @return a future that the task thread completes on the acknowledgement, or fails if no retry
   *     can help
   */
  Future<?> add(
      RecordOrigin origin,
      String setting,
      ProducerRecord<byte[], byte[]> record,
      @Nullable ProducerRecord<byte[], byte[]> smaller,
      TopicCounters counter) {
    Write write =
        new Write(origin, setting, record, smaller, counter, sequence++, new CompletableFuture<>());
    add(write);
    return write.outcome();
  }

  private void add(Write write) {
    open.add(write);
    bytes += write.size();
    TopicWrites topic = topic(write);
    topic.add(write);
    begin(topic);
  }

  private TopicWrites topic(Write write) {
    return topics.computeIfAbsent(
        write.record().topic(), name -> new TopicWrites(task, name, backoffs.get()));
  }

  /** Starts the writes that are due. */
  public void proceed() {
    new ArrayList<>(topics.values()).forEach(this::begin);
  }

  /** Whether results are still to arrive through {@link OutcomeQueue}. */
  public boolean hasInFlight() {
    return inFlight > 0;
  }

  public int records() {
    return open.size();
  }

  public long bytes() {
    return bytes;
  }

  /** Drops the writes of revoked partitions, which their next owner repeats. */
  public void forget(Collection<TopicPartition> closed) {
    for (Write write : new ArrayList<>(open)) {
      if (closed.contains(write.origin().partition())) {
        TopicWrites topic = topic(write);
        topic.remove(write);
        close(write);
        dropIfIdle(topic);
      }
    }
  }

  /** Returns why records wait for a retry; empty if none does. */
  public String failure() {
    return open.isEmpty() ? "" : lastFailure;
  }

  private void begin(TopicWrites topic) {
    // Read the clock for each write, since a failing write may block for seconds.
    for (Write next = topic.next(ticker.getAsLong());
        next != null;
        next = topic.next(ticker.getAsLong())) {
      begin(topic, next);
    }
  }

  private void begin(TopicWrites topic, Write write) {
    inFlight++;
    try {
      // The writer is not null: callers check arePossible() before they add records.
      Objects.requireNonNull(writer)
          .write(write.record(), failure -> outcomes.add(() -> end(topic, write, failure)));
    } catch (BrokerException e) {
      end(topic, write, e);
    }
  }

  private void end(TopicWrites topic, Write write, @Nullable BrokerException reported) {
    inFlight--;
    // A record that is too large is never retried; other refusals may be temporary.
    BrokerException failure =
        reported == null || KafkaWriter.isTooLarge(reported) ? reported : topic.judge(reported);
    if (failure == null) {
      topic.written();
      lastFailure = open.size() <= 1 ? "" : lastFailure;
      if (close(write)) {
        write.counter().increment(write.origin().partition().topic());
        write.outcome().complete(null);
      }
    } else if (failure.isRetriable()) {
      lastFailure = failure.getMessage();
      topic.failed(ticker.getAsLong(), failure);
      if (open.contains(write)) {
        topic.add(write);
      }
    } else {
      topic.abandoned();
      if (close(write)) {
        giveUp(write, failure);
      }
    }
    dropIfIdle(topic);
  }

  /**
   * Handles a write that cannot be retried. An oversized record is written again without the error
   * details; otherwise the write fails.
   */
  private void giveUp(Write write, BrokerException failure) {
    ProducerRecord<byte[], byte[]> smaller = write.smaller();
    if (smaller == null || !KafkaWriter.isTooLarge(failure)) {
      write.outcome().completeExceptionally(refused(write, failure));
      return;
    }
    LOG.warn(
        "Task {} writes the record at {} to {} unchanged, since it is too large with the error details: {}",
        task,
        write.origin(),
        smaller.topic(),
        failure.getMessage());
    add(write.with(smaller));
  }

  private void dropIfIdle(TopicWrites topic) {
    if (topic.isIdle()) {
      topics.remove(topic.name());
    }
  }

  private static ConnectException refused(Write write, BrokerException failure) {
    return ConnectErrors.fatal(
        "Kafka refuses the record in the topic named by "
            + write.setting()
            + ": "
            + failure.getMessage(),
        failure);
  }

  /** Stops tracking a write, and returns whether it was tracked. */
  private boolean close(Write write) {
    if (!open.remove(write)) {
      return false;
    }
    bytes -= write.size();
    return true;
  }

  /** One pending write, compared by identity. Its sequence number is unique. */
  record Write(
      RecordOrigin origin,
      String setting,
      ProducerRecord<byte[], byte[]> record,
      @Nullable ProducerRecord<byte[], byte[]> smaller,
      TopicCounters counter,
      long sequence,
      CompletableFuture<Void> outcome) {

    Write with(ProducerRecord<byte[], byte[]> other) {
      return new Write(origin, setting, other, null, counter, sequence, outcome);
    }

    /** Returns the approximate size in bytes. */
    long size() {
      return length(record.key()) + length(record.value());
    }

    private static long length(byte @Nullable [] part) {
      return part == null ? 0 : part.length;
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(sequence);
    }
  }
}
