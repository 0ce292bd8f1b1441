package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.errors.ErrantRecord;
import com.babelqueue.connect.sink.errors.ErrantRecords;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.mapping.MessageMappingResult;
import com.babelqueue.connect.sink.mapping.RecordError;
import com.babelqueue.connect.sink.sending.Backlog;
import com.babelqueue.connect.sink.sending.DuplicateDetection;
import com.babelqueue.connect.sink.sending.SendPipeline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Accepts records from Connect, and registers them with the offset tracker. Each becomes a message
 * or an errant record, or is skipped. Owned by the task thread.
 */
final class RecordProcessor {
  private static final EscapingLogger LOG = EscapingLogger.of(RecordProcessor.class);

  private final String task;
  private final MessageMapper mapper;
  private final OffsetTracker offsets;
  private final DuplicateDetection duplicates;
  private final SendPipeline pipeline;
  private final ErrantRecords errant;
  private final SinkMetrics metrics;

  /** The topics for which the task has warned that it skips its own retries or dead letters. */
  private final Set<String> loggedOwnTopics = new HashSet<>();

  /** The accepted records that await {@link #admit}. */
  private final Deque<Arrival> arrived = new ArrayDeque<>();

  RecordProcessor(
      String task,
      MessageMapper mapper,
      OffsetTracker offsets,
      DuplicateDetection duplicates,
      SendPipeline pipeline,
      ErrantRecords errant,
      SinkMetrics metrics) {
    this.task = task;
    this.mapper = mapper;
    this.offsets = offsets;
    this.duplicates = duplicates;
    this.pipeline = pipeline;
    this.errant = errant;
    this.metrics = metrics;
  }

  /** Accepts records. No commit passes them until they are done. */
  void take(Collection<SinkRecord> records, PartitionPauser partitionPauser) {
    boolean defers = partitionPauser.defers(pipeline.blocked());
    Set<TopicPartition> deferred = new HashSet<>();
    for (SinkRecord consumed : records) {
      RecordOrigin origin = RecordOrigin.of(consumed);
      if (defers && deferred.contains(origin.partition())) {
        continue;
      }
      SinkRecord record = mapper.styled(consumed);
      MessageMappingResult mapped = map(record, origin);
      if (defers
          && mapped instanceof MessageMappingResult.Message next
          && pipeline.isBlocked(next.message().queue())) {
        deferred.add(origin.partition());
        offsets.stopAt(origin);
        partitionPauser.defer(origin, next.message().queue());
        continue;
      }
      arrived.add(new Arrival(record, origin, offsets.take(origin), mapped));
      metrics.received.increment();
    }
    if (!records.isEmpty()) {
      metrics.receivedNow();
    }
  }

  /**
   * Passes accepted records to the send pipeline or the error handling. While the idempotency store
   * is unavailable, the records wait for the next call.
   *
   * @throws BrokerException if the idempotency store fails fatally
   * @throws ConnectException if a record fails the task; earlier records are passed on, while that
   *     record and later records stay unfinished
   */
  void admit() throws BrokerException {
    if (duplicates.isEnabled() && !duplicates.lookUp(ids())) {
      return;
    }
    while (!arrived.isEmpty()) {
      process(arrived.remove());
    }
  }

  private List<String> ids() {
    List<String> ids = new ArrayList<>();
    for (Arrival arrival : arrived) {
      String id =
          arrival.mapped() instanceof MessageMappingResult.Message sendable
              ? sendable.message().idempotencyKey()
              : null;
      if (id != null) {
        ids.add(id);
      }
    }
    return ids;
  }

  /** Returns the backlog that awaits {@link #admit}. */
  Backlog waiting() {
    Backlog waiting = new Backlog(0, 0);
    for (Arrival arrival : arrived) {
      waiting =
          waiting.plus(
              1,
              arrival.mapped() instanceof MessageMappingResult.Message sendable
                  ? sendable.message().size()
                  : 0);
    }
    return waiting;
  }

  boolean isEmpty() {
    return arrived.isEmpty();
  }

  /** Drops the waiting records of revoked or rewound partitions. */
  void forget(Collection<TopicPartition> closed) {
    arrived.removeIf(arrival -> closed.contains(arrival.origin().partition()));
  }

  private void process(Arrival arrival) {
    SinkRecord record = arrival.record();
    RecordOrigin origin = arrival.origin();
    OffsetTracker.Entry entry = arrival.entry();
    MessageMappingResult mapped = arrival.mapped();
    if (mapped instanceof MessageMappingResult.Message sendable) {
      pipeline.add(record, origin, entry, sendable.message());
    } else if (mapped instanceof MessageMappingResult.Errant error) {
      errant.add(
          new ErrantRecord(record, origin, error.envelope(), error.attempts(), error.error()),
          entry);
    } else if (mapped instanceof MessageMappingResult.Fatal fatal) {
      throw ConnectErrors.fatal(
          "Task "
              + task
              + " stops. The record at "
              + origin
              + " cannot be sent: "
              + fatal.error()
              + ". "
              + fatal.remedy());
    } else {
      entry.done();
      if (mapped instanceof MessageMappingResult.Skipped) {
        metrics.skippedNullValues.increment();
      } else if (mapped instanceof MessageMappingResult.Echo) {
        metrics.echoesSkipped.increment();
      } else if (mapped instanceof MessageMappingResult.OfOtherSink other) {
        if (metrics.ofOtherSinks.sum() == 0) {
          LOG.info(
              "Task {} skips retries and redrives that are addressed to other sinks; the first is for consumer group {}, at {}",
              task,
              other.group(),
              origin);
        }
        metrics.ofOtherSinks.increment();
      } else if (loggedOwnTopics.add(origin.partition().topic())) {
        LOG.warn(
            "Task {} skips the records of {}, which is its own retry or dead-letter topic; change {} so that it does not match"
                + " that topic",
            task,
            origin.partition().topic(),
            Keys.TOPICS_REGEX);
      }
    }
  }

  /**
   * Maps a record. An unexpected exception makes the record errant, so that it is not lost and does
   * not stop other records.
   */
  private MessageMappingResult map(SinkRecord record, RecordOrigin origin) {
    try {
      return mapper.map(record, origin);
    } catch (RuntimeException e) {
      LOG.error("Task {} cannot create a message from the record at {}", task, origin, e);
      return new MessageMappingResult.Errant(
          new RecordError(
              RecordError.INTERNAL,
              "unexpected error in the connector: " + e.getClass().getSimpleName()));
    }
  }

  private record Arrival(
      SinkRecord record,
      RecordOrigin origin,
      OffsetTracker.Entry entry,
      MessageMappingResult mapped) {}
}
