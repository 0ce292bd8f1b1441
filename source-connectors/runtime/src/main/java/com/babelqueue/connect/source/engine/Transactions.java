package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.AbortedBatch;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code poll} for a task whose records Connect writes in transactions, and decides
 * where each transaction ends. Owned by the task's thread.
 *
 * <p>Each batch is one transaction, since a transaction left open between two polls would stay open
 * during a pause (CONNECT-21). A poll without records also requests a commit; otherwise a batch
 * that a transform dropped would stay unsettled until the next batch (CONNECT-15).
 */
public final class Transactions {
  /**
   * The wait for a first record. It is short, so that settled messages are soon removed from the
   * source offsets.
   */
  private static final Duration POLL_WAIT = Duration.ofMillis(100);

  private static final Duration LULL = Duration.ofMillis(15);

  /**
   * How long a poll that checks for identical messages waits for another message, so that the
   * prefetch window can grow; see {@link DeliveryTracking#needsSample}.
   */
  private static final Duration SAMPLE_LULL = Duration.ofMillis(250);

  private static final Duration SAMPLE_WAIT = SAMPLE_LULL.multipliedBy(3);

  /**
   * The shortest interval between offset {@link #corrections} while records wait, since each
   * correction delays those records.
   */
  private static final Duration BETWEEN_CORRECTIONS = Duration.ofMillis(250);

  private final RecordHandoff handoff;
  private final DeliveryTracking tracking;

  /** Ends transactions; null if Connect itself ends one with each poll. */
  private final @Nullable TransactionContext context;

  private final Map<String, String> settings;
  private final LongSupplier ticker;
  private final Linger linger;

  /**
   * The last committed record, a template for the aborted records that only store corrected
   * offsets; null before the first commit.
   */
  private @Nullable BridgeSourceRecord committed;

  /** The ticker value of the last check for offsets to correct. */
  private long correctedAt;

  public Transactions(
      RecordHandoff handoff,
      DeliveryTracking tracking,
      @Nullable TransactionContext context,
      Map<String, String> settings,
      int maxInFlight,
      LongSupplier ticker) {
    this.handoff = handoff;
    this.tracking = tracking;
    this.context = context;
    this.settings = settings;
    this.ticker = ticker;
    this.correctedAt = ticker.getAsLong();
    this.linger = new Linger(maxInFlight, ticker);
  }

  /** Returns the records of the next transaction; null if there are none. */
  public @Nullable List<SourceRecord> poll(int max) throws InterruptedException {
    long began = ticker.getAsLong();
    handoff.linger(max, linger(), LULL);
    handoff.gather(1, POLL_WAIT.minusNanos(ticker.getAsLong() - began), POLL_WAIT);
    List<SourceRecord> corrections = context == null ? List.of() : corrections();
    if (context != null && !corrections.isEmpty()) {
      context.abortTransaction();
      return new AbortedBatch(corrections, settings);
    }
    sample(max);
    List<SourceRecord> records = handoff.take(max, Duration.ZERO);
    // Sample again for identical messages, since a queue's first record may have arrived after the
    // sample above.
    sample(max);
    if (records != null) {
      linger.transactionBegins(records.size());
    }
    if (context != null) {
      context.commitTransaction();
    }
    return records;
  }

  private void sample(int max) throws InterruptedException {
    if (tracking.needsSample()) {
      tracking.sampleTaken(handoff.gather(max, SAMPLE_WAIT, SAMPLE_LULL));
    }
  }

  Duration linger() {
    return linger.remaining();
  }

  /** Remembers a committed record as the template for offset corrections. */
  public void committed(SourceRecord record) {
    if (record instanceof BridgeSourceRecord own) {
      committed = own;
    }
  }

  /**
   * Returns records that only carry corrected source offsets, and are then aborted. Connect stores
   * an offset only for a record that it sends. If the connector has transforms or the last
   * committed record has a key, the returned records are copies of that record, since a transform
   * might drop an empty record and a compacted topic would refuse it.
   */
  private List<SourceRecord> corrections() {
    boolean busy = handoff.size() > 0;
    long now = ticker.getAsLong();
    if (committed == null
        || handoff.hasFailed()
        // Connect would report the records that the abort discards as written.
        || handoff.hasUncommitted()
        || (busy && now - correctedAt < BETWEEN_CORRECTIONS.toNanos())) {
      return List.of();
    }
    correctedAt = now;
    if (settings.getOrDefault("transforms", "").isBlank() && committed.key() == null) {
      return tracking.corrections(
          new SourceRecord(null, null, committed.topic(), null, null), busy);
    }
    return tracking.corrections(committed, busy).stream().map(committed::follow).toList();
  }
}
