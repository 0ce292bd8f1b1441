package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.kafka.internal.TaskConsumer;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Detects that a producer's open transaction keeps a sink task from reading a partition, and
 * reports that stall in the log and in the committed offsets (SINK-8). Owned by the task's thread.
 */
public final class OpenTransactions {
  /**
   * How long a transaction must stay open to count as a stall. Healthy producers commit as rarely
   * as once a minute, and by default Kafka aborts a dead producer's transaction within 70 s.
   */
  static final Duration STALL_AFTER = Duration.ofSeconds(70);

  static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final EscapingLogger LOG = EscapingLogger.of(OpenTransactions.class);

  /** The first offset of an open transaction. */
  private record Transaction(TopicPartition partition, long offset) {
    String cause() {
      return "an open transaction blocks partition %s from offset %s; find its producer with kafka-transactions.sh describe-producers, and let it end the transaction"
          .formatted(partition, offset);
    }
  }

  private final String task;
  private final SinkTaskContext context;
  private final TaskConsumer consumer;
  private final Clock clock;
  private final LongSupplier ticker;

  /** False if the consumer waits for no transaction, or hides its state. */
  private final boolean watches;

  private Map<Transaction, Long> firstSeenNanos = Map.of();
  private Map<Transaction, StallReport> stalls = Map.of();
  private long checkedNanos;
  private long reportedNanos;

  /**
   * Creates a watch. Call it after {@link CommittedReads#enforce}.
   *
   * @param task names the task, at the start of a sentence
   * @param ticker a monotonic clock in nanoseconds
   */
  public OpenTransactions(String task, SinkTaskContext context, Clock clock, LongSupplier ticker) {
    this.task = task;
    this.context = context;
    this.consumer = new TaskConsumer(context);
    this.clock = clock;
    this.ticker = ticker;
    this.watches = consumer.isolationLevel().equals(Optional.of(IsolationLevel.READ_COMMITTED));
    this.checkedNanos = ticker.getAsLong();
  }

  /**
   * Checks the partitions if that is due, and asks Connect to call again even without records. Call
   * it in each {@code put}, before the task sets a timeout of its own.
   */
  public void update() {
    if (!watches) {
      return;
    }
    context.timeout(CHECK_INTERVAL.toMillis());
    long now = ticker.getAsLong();
    if (now - checkedNanos >= CHECK_INTERVAL.toNanos()) {
      checkedNanos = now;
      check(now);
    }
  }

  private void check(long now) {
    Map<Transaction, Long> open = new HashMap<>();
    Map<Transaction, StallReport> lasting = new HashMap<>();
    for (var found : consumer.openTransactions().entrySet()) {
      Transaction transaction = new Transaction(found.getKey(), found.getValue());
      long since = firstSeenNanos.getOrDefault(transaction, now);
      open.put(transaction, since);
      Duration waited = Duration.ofNanos(now - since);
      if (waited.compareTo(STALL_AFTER) >= 0) {
        lasting.put(transaction, new StallReport(clock.instant(), waited, transaction.cause()));
      }
    }
    boolean began = stalls.isEmpty() && !lasting.isEmpty();
    boolean ended = !stalls.isEmpty() && lasting.isEmpty();
    boolean changed = !lasting.keySet().equals(stalls.keySet());
    firstSeenNanos = open;
    stalls = lasting;
    if (began) {
      LOG.warn("{} {}", task, stall().orElseThrow());
    } else if (ended) {
      LOG.info("{} no longer waits for an open transaction", task);
    }
    if (changed || (!stalls.isEmpty() && now - reportedNanos >= StallReport.INTERVAL.toNanos())) {
      reportedNanos = now;
      context.requestCommit();
    }
  }

  /** Describes the longest stall, as text that follows the task's name; empty without a stall. */
  public Optional<String> stall() {
    if (stalls.isEmpty()) {
      return Optional.empty();
    }
    return stalls.values().stream()
        .max(Comparator.comparing(StallReport::lasting))
        .map(stall -> "has waited for " + stall.lasting().toSeconds() + " s: " + stall.cause());
  }

  /** Appends a report to each stalled partition's offset metadata. */
  public void addTo(Map<TopicPartition, OffsetAndMetadata> committable) {
    stalls.forEach((transaction, stall) -> stall.addTo(committable, transaction.partition()));
  }
}
