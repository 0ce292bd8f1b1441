package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.broker.kafka.KafkaWriter;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterJoiner;
import com.babelqueue.connect.sink.reinject.deadletter.Diagnosis;
import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Redrives one partition in batches. It locks the partition in the ledger and writes a batch. Once
 * Kafka acknowledges the batch, a ledger entry records it and releases the lock. So a crash loses
 * nothing, and repeats one batch at most (RDV-5). Not thread-safe.
 */
public final class PartitionRedrive {
  private static final EscapingLogger LOG = EscapingLogger.of(PartitionRedrive.class);

  /** The most records in a batch, and thus the documented limit on duplicates after a crash. */
  public static final int BATCH_RECORDS = 1_000;

  private static final long BATCH_BYTES = 8L * 1024 * 1024;

  private final Redrive run;
  private final TopicPartition partition;
  private final long end;
  private final Ledger ledger;
  private final RecordWriter writer;
  private final DeadLetterJoiner joiner;

  /** The dead letters that wait for the lookup of a target topic, in order. */
  private final Deque<StoredDeadLetter> undecided = new ArrayDeque<>();

  /** The selected dead letters that are not yet written, in order. */
  private final Deque<Write> waiting = new ArrayDeque<>();

  /** The writes passed to the producer and not yet in the ledger, in order. */
  private final List<Write> batch = new ArrayList<>();

  /** Whether this redrive holds the partition's ledger lock. */
  private boolean locked;

  /** The lowest offset that this run skipped and a later redrive must read. */
  private long firstLeft = Long.MAX_VALUE;

  private boolean finished;

  private long redriven;

  public enum Progress {
    DONE,
    /** Kafka has not responded to every write yet. */
    WRITING,
    /** Another redrive holds this partition's lock, or crashed while holding it. */
    LOCKED
  }

  PartitionRedrive(
      Redrive run,
      TopicPartition partition,
      long end,
      Ledger ledger,
      RecordWriter writer,
      long largest) {
    this.run = run;
    this.partition = partition;
    this.end = end;
    this.ledger = ledger;
    this.writer = writer;
    this.joiner = new DeadLetterJoiner(partition, largest, this::take);
  }

  /** Adds the partition's next record. Nothing is written before {@link #flush}. */
  public void add(long offset, @Nullable Long timestamp, CarriedRecord record) {
    if (finished || offset >= end || run.isSpent()) {
      firstLeft = Math.min(firstLeft, offset);
      finish();
      return;
    }
    if (putsBack() && record.header(DeadLetterHeaders.PART) != null) {
      // Copy each part back to the dead-letter topic separately; the joined parts would be too
      // large for one record.
      putBack(
          Skip.TOO_LARGE, new RedriveReport.Example(partition, offset, Diagnosis.UNKNOWN), record);
    } else {
      joiner.add(offset, timestamp, record);
    }
    if (offset == end - 1) {
      finish();
    }
  }

  /** Stops accepting records, and counts dead letters with missing parts as skipped. */
  public void finish() {
    finished = true;
    if (!run.isSpent()) {
      joiner.finish();
    }
  }

  /** Whether further records would be ignored. */
  public boolean isFinished() {
    return finished;
  }

  /** Whether nothing waits for {@link #flush}. */
  public boolean isFlushed() {
    return undecided.isEmpty() && waiting.isEmpty() && !locked;
  }

  /** How many dead letters wait for {@link #flush}. */
  public int size() {
    return undecided.size() + waiting.size() + batch.size();
  }

  /** How many dead letters have been written and recorded. */
  public long redriven() {
    return redriven;
  }

  /**
   * Returns the first offset that a later redrive must read, or {@code Long.MAX_VALUE} if there is
   * none.
   */
  public long firstOpenOffset() {
    return LongStream.concat(
            Stream.concat(batch.stream(), waiting.stream())
                .mapToLong(write -> write.source.offset()),
            undecided.stream().mapToLong(StoredDeadLetter::offset))
        .reduce(Math.min(firstLeft, joiner.firstOpenOffset()), Math::min);
  }

  /** Gives up the partition. Its next owner re-evaluates the pending dead letters. */
  public void abandon() {
    run.unselect(
        (int)
            Stream.concat(batch.stream(), waiting.stream())
                .filter(write -> !isPutBack(write))
                .count());
  }

  private void take(StoredDeadLetter letter) {
    undecided.add(letter);
    try {
      if (undecided.size() == 1) {
        decideAll();
      }
    } catch (BrokerException e) {
      LOG.debug("A target topic could not be looked up; the next flush tries again", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void decideAll() throws BrokerException, InterruptedException {
    while (!undecided.isEmpty()) {
      if (run.isSpent()) {
        firstLeft = Math.min(firstLeft, undecided.element().offset());
      } else {
        decide(undecided.element());
      }
      undecided.remove();
    }
  }

  private void decide(StoredDeadLetter letter) throws BrokerException, InterruptedException {
    Redrive.Decision decision = run.decide(letter, ledger);
    RedriveReport.Example source =
        new RedriveReport.Example(partition, letter.offset(), letter.diagnosis().origin());
    ProducerRecord<byte[], byte[]> record = decision.record();
    if (record == null && putsBack()) {
      putBack(Objects.requireNonNull(decision.skip()), source, letter.stored());
    } else if (record == null) {
      skip(Objects.requireNonNull(decision.skip()), source);
    } else if (run.isDryRun()) {
      run.report().countWritten(record.topic(), false);
    } else {
      waiting.add(new Write(source, letter.offsets(), record));
    }
  }

  /**
   * Whether skipped dead letters are copied to the topic's end. Without a ledger only the committed
   * offset marks progress, so a later redrive would never see the skipped originals (RDV-4).
   */
  @SuppressWarnings("ReferenceEquality")
  private boolean putsBack() {
    return ledger == Ledger.NONE && !run.isDryRun();
  }

  private void putBack(Skip why, RedriveReport.Example source, CarriedRecord record) {
    run.report().countSkipped(why, source);
    waiting.add(new Write(source, List.of(source.offset()), record.to(partition.topic())));
  }

  private boolean isPutBack(Write write) {
    return write.record.topic().equals(partition.topic());
  }

  private void skip(Skip why, RedriveReport.Example source) {
    run.report().countSkipped(why, source);
    if (why != Skip.ALREADY_REDRIVEN) {
      firstLeft = Math.min(firstLeft, source.offset());
    }
  }

  /**
   * Writes the waiting dead letters.
   *
   * @param limit how long to wait for the writes of one batch
   * @throws BrokerException if a lookup or a write failed; the next call retries what is unwritten
   */
  public Progress flush(Duration limit) throws BrokerException, InterruptedException {
    decideAll();
    while (!isFlushed()) {
      if (!locked) {
        if (!ledger.tryLock(partition.partition())) {
          return Progress.LOCKED;
        }
        locked = true;
        send();
      }
      if (!settle(limit)) {
        return Progress.WRITING;
      }
    }
    return Progress.DONE;
  }

  private void send() {
    long bytes = 0;
    while (!waiting.isEmpty() && batch.size() < BATCH_RECORDS && bytes < BATCH_BYTES) {
      Write write = waiting.remove();
      // Taking the lock has brought the ledger up to date.
      if (run.wasRedriven(ledger, partition, write.source.offset())) {
        run.unselect(1);
        skip(Skip.ALREADY_REDRIVEN, write.source);
        continue;
      }
      batch.add(write);
      bytes += write.record.value() == null ? 0 : write.record.value().length;
      try {
        writer.write(write.record, failure -> write.result.complete(Optional.ofNullable(failure)));
      } catch (BrokerException e) {
        write.result.complete(Optional.of(e));
      }
      // End the batch at a failure, since each write to a missing topic blocks for a second.
      if (write.result.isDone() && write.mustBeRepeated()) {
        return;
      }
    }
  }

  /**
   * Waits for the batch that is being written, if any, and records it in the ledger.
   *
   * @return false if Kafka has not responded to every write in time
   * @throws BrokerException when a write failed
   */
  public boolean settle(Duration limit) throws BrokerException, InterruptedException {
    if (!locked) {
      return true;
    }
    long deadline = System.nanoTime() + limit.toNanos();
    List<Long> written = new ArrayList<>();
    for (Write write : batch) {
      try {
        if (write.result.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS).isEmpty()) {
          written.addAll(write.offsets);
        }
      } catch (TimeoutException | ExecutionException e) {
        return false;
      }
    }
    ledger.recordAndUnlock(partition.partition(), written);
    locked = false;
    List<Write> failed = batch.stream().filter(Write::mustBeRepeated).toList();
    for (Write write : batch) {
      if (write.result.join().isEmpty()) {
        run.report().countWritten(write.record.topic(), isPutBack(write));
        redriven += isPutBack(write) ? 0 : 1;
      } else if (!write.mustBeRepeated()) {
        run.unselect(isPutBack(write) ? 0 : 1);
        skip(Skip.TOO_LARGE, write.source);
      }
    }
    batch.clear();
    for (int i = failed.size() - 1; i >= 0; i--) {
      Write write = failed.get(i);
      waiting.push(new Write(write.source, write.offsets, write.record));
    }
    if (!failed.isEmpty()) {
      throw failed.get(0).result.join().orElseThrow();
    }
    return true;
  }

  /** One attempt to write a dead letter. */
  private static final class Write {
    private final RedriveReport.Example source;
    private final List<Long> offsets;
    private final ProducerRecord<byte[], byte[]> record;

    /** The write's failure, if any. Completed on the producer's thread. */
    private final CompletableFuture<Optional<BrokerException>> result = new CompletableFuture<>();

    Write(RedriveReport.Example source, List<Long> offsets, ProducerRecord<byte[], byte[]> record) {
      this.source = source;
      this.offsets = offsets;
      this.record = record;
    }

    boolean mustBeRepeated() {
      return result.join().filter(failure -> !KafkaWriter.isTooLarge(failure)).isPresent();
    }
  }
}
