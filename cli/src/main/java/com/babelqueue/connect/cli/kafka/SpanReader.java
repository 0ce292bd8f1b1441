package com.babelqueue.connect.cli.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterJoiner;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Header;

/**
 * Reads the committed records of one span after another. Each fetch also asks for the spans that
 * are planned next, so many small partitions take the round trips of one. For one thread.
 */
public final class SpanReader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  /** The size of the buffered records at which reading ahead stops. */
  private static final long MAX_BUFFERED_BYTES = 8L * 1024 * 1024;

  private static final int MAX_FETCHED_PARTITIONS = 1_000;
  private static final int MAX_BATCH_RECORDS = 1_000;

  /** The records of one poll. They are few, since only a poll's end shows their real size. */
  private static final int POLL_RECORDS = 50;

  /** The estimated heap size of a record's or header's objects. */
  private static final int OVERHEAD_BYTES = 200;

  private final KafkaAdmin admin;
  private final Consumer<byte[], byte[]> consumer;
  private final Deque<Cursor> planned = new ArrayDeque<>();
  private Map<TopicPartition, Cursor> assigned = Map.of();

  /** Handles some consecutive records. */
  @FunctionalInterface
  public interface Batch {
    /** Returns whether to continue reading. */
    boolean accept(List<ConsumerRecord<byte[], byte[]>> records)
        throws BrokerException, InterruptedException;
  }

  /** A span's records that are fetched and not yet handled, and the next offset to fetch. */
  private static final class Cursor {
    final Span span;
    final List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    long bytes;
    long position;

    Cursor(Span span) {
      this.span = span;
      this.position = span.from();
    }

    boolean isFetched() {
      return position >= span.to();
    }

    boolean hasFullBatch() {
      return isFetched() || records.size() >= MAX_BATCH_RECORDS || bytes >= MAX_BUFFERED_BYTES;
    }

    /** Passes the buffered records on, and returns whether to continue reading. */
    boolean drainTo(Batch batch) throws BrokerException, InterruptedException {
      int from = 0;
      do {
        int to = Math.min(from + MAX_BATCH_RECORDS, records.size());
        if (!batch.accept(List.copyOf(records.subList(from, to)))) {
          return false;
        }
        from = to;
      } while (from < records.size());
      records.clear();
      bytes = 0;
      return true;
    }

    void add(ConsumerRecord<byte[], byte[]> record) {
      if (record.offset() < span.to()) {
        records.add(record);
        bytes += OVERHEAD_BYTES + record.serializedKeySize() + record.serializedValueSize();
        // A header refers to the whole fetch response until its key and value have been read.
        for (Header header : record.headers()) {
          byte[] value = header.value();
          bytes += OVERHEAD_BYTES + header.key().length() + (value == null ? 0 : value.length);
        }
      }
    }
  }

  SpanReader(KafkaAdmin admin) throws BrokerException {
    this.admin = admin;
    this.consumer = admin.consumer(POLL_RECORDS);
  }

  /** Announces the next reads, in their order. Any may be skipped, and others may come between. */
  public void plan(Collection<Span> spans) {
    planned.clear();
    spans.forEach(span -> planned.add(new Cursor(span)));
  }

  /** Reads a span's records in order. */
  public void read(Span span, Batch batch) throws BrokerException, InterruptedException {
    Cursor own = cursorOf(span);
    String attempted = "reading topic " + span.partition().topic();
    long progressAt = System.nanoTime();
    while (own.drainTo(batch) && !own.isFetched()) {
      try {
        if (fetch(own)) {
          progressAt = System.nanoTime();
        } else if (System.nanoTime() - progressAt > admin.timeout().toNanos()) {
          throw admin.timedOut(attempted);
        }
      } catch (KafkaException e) {
        // The failure may be that of a planned span, whose own read will report it.
        if (!planned.removeIf(other -> mayConcern(e, other.span))) {
          throw admin.failed(attempted, e);
        }
        assigned = Map.of();
      }
    }
  }

  /**
   * Passes a span's records to a joiner, which reassembles split dead letters.
   *
   * @param proceed gets the offset of each added record, and returns whether to continue
   */
  public void read(Span span, DeadLetterJoiner joiner, LongPredicate proceed)
      throws BrokerException, InterruptedException {
    read(
        span,
        records -> {
          for (ConsumerRecord<byte[], byte[]> record : records) {
            joiner.add(record.offset(), record.timestamp(), KafkaSession.carried(record));
            if (!proceed.test(record.offset())) {
              return false;
            }
          }
          return true;
        });
    joiner.finish();
  }

  /** Takes a span out of the plan, together with the skipped spans before it. */
  private Cursor cursorOf(Span span) {
    if (planned.stream().noneMatch(next -> next.span.equals(span))) {
      return new Cursor(span);
    }
    while (!planned.element().span.equals(span)) {
      planned.remove();
    }
    return planned.remove();
  }

  private static boolean mayConcern(KafkaException failure, Span span) {
    return !(failure instanceof TopicAuthorizationException denial)
        || denial.unauthorizedTopics().contains(span.partition().topic());
  }

  /** Polls for one batch while records keep coming, and returns whether any position advanced. */
  private boolean fetch(Cursor own) {
    boolean advanced = false;
    ConsumerRecords<byte[], byte[]> polled;
    do {
      assign(own);
      polled = consumer.poll(POLL);
      for (Cursor cursor : assigned.values()) {
        TopicPartition partition = cursor.span.partition();
        long reached = consumer.position(partition, admin.timeout());
        polled.records(partition).forEach(cursor::add);
        advanced |= reached != cursor.position;
        cursor.position = reached;
      }
    } while (polled.count() == POLL_RECORDS && !own.hasFullBatch());
    return advanced;
  }

  private void assign(Cursor own) {
    Map<TopicPartition, Cursor> wanted = new HashMap<>(Map.of(own.span.partition(), own));
    if (planned.stream().mapToLong(next -> next.bytes).sum() < MAX_BUFFERED_BYTES) {
      planned.stream()
          .filter(next -> !next.isFetched())
          .limit(MAX_FETCHED_PARTITIONS)
          .forEach(next -> wanted.putIfAbsent(next.span.partition(), next));
    }
    if (!wanted.equals(assigned)) {
      consumer.assign(wanted.keySet());
      for (Cursor cursor : wanted.values()) {
        if (!cursor.equals(assigned.get(cursor.span.partition()))) {
          consumer.seek(cursor.span.partition(), cursor.position);
        }
      }
      assigned = wanted;
    }
  }

  @Override
  public void close() {
    KafkaAdmin.close(consumer);
  }
}
