package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.SettlementBatch.Kind;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what is decided about deliveries into batches, and has the broker told of them in time.
 *
 * <p>A settlement of an older epoch is dropped, since its handle died with its session. Owned by
 * the engine's thread.
 */
final class SettlementBatcher {
  /** How long an incomplete batch waits for more; short against any lock or visibility timeout. */
  static final Duration LINGER = Duration.ofMillis(20);

  /** So many incomplete batches may go at once when none of them can grow. */
  private static final int FEW = 4;

  /**
   * How many full batches one of several calls takes. A whole transaction would keep the others
   * idle, and outlast its time.
   */
  private static final int MOST_FULL = 8;

  private final Receiver receiver;
  private final InFlightDeliveries inFlight;

  private final SettlementCalls calls;

  private final SourceMetrics metrics;
  private final DroppedRecords droppedRecords;
  private final LongSupplier ticker;

  /** The oldest first; told apart by identity. */
  private final Set<SettlementBatch> waiting = new LinkedHashSet<>();

  /** Those that take more, by what their messages have in common. */
  private final Map<String, SettlementBatch> growing = new HashMap<>();

  /** How many deliveries wait in all. */
  private int decided;

  SettlementBatcher(
      Receiver receiver,
      InFlightDeliveries inFlight,
      SettlementCalls calls,
      SourceMetrics metrics,
      DroppedRecords droppedRecords,
      LongSupplier ticker) {
    this.receiver = receiver;
    this.inFlight = inFlight;

    this.calls = calls;

    this.metrics = metrics;
    this.droppedRecords = droppedRecords;
    this.ticker = ticker;
  }

  /** Kafka has the record. */
  void acknowledged(Delivery delivery) {
    metrics.acknowledged.increment();
    duplicate(delivery);
  }

  /**
   * Kafka will never have the record: filtered, or its failure was tolerated (CONNECT-5).
   *
   * @param requeue takes the message where it is to go back to its queue
   */
  void dropped(Delivery delivery, Consumer<Delivery> requeue) {
    metrics.dropped.increment();
    if (droppedRecords != DroppedRecords.SETTLE && !isCurrent(delivery)) {
      return;
    }
    switch (droppedRecords) {
      case SETTLE -> duplicate(delivery);
      case REJECT -> reject(delivery, "dropped");
      case RELEASE -> requeue.accept(delivery);
    }
  }

  /** The message had its effect already, and its record goes nowhere. */
  void duplicate(Delivery delivery) {
    delivery.recorded().decided().forEach(this::duplicate);
    if (!delivery.recorded().waitsForCopy(delivery)) {
      accept(delivery);
    }
  }

  private void accept(Delivery delivery) {
    if (isCurrent(delivery)) {
      Duration linger = receiver.queueLinger(delivery);
      if (linger.isZero()) {
        SettlementBatch batch = add(Kind.ACCEPT, "", LINGER, delivery);
        if (receiver.settlementThreads() > 1
            && batch.deliveries().size() >= MOST_FULL * receiver.settlementBatch()) {
          growing.remove(batch.key());
        }
      } else {
        SettlementBatch batch = add(Kind.ACCEPT, delivery.queue(), linger, delivery);
        if (isFull(batch)) {
          growing.remove(batch.key());
        }
      }
    }
  }

  /** The message goes the broker's own dead-letter way. */
  void reject(Delivery delivery, String reason) {
    add(Kind.REJECT, reason, LINGER, delivery);
  }

  /** The message goes back to its queue. */
  void release(Delivery delivery) {
    add(Kind.RELEASE, "", LINGER, delivery);
  }

  private SettlementBatch add(Kind kind, String part, Duration linger, Delivery delivery) {
    SettlementBatch batch = growing.get(SettlementBatch.key(kind, part));
    if (batch == null) {
      batch = new SettlementBatch(kind, part, ticker.getAsLong() + linger.toNanos());
      growing.put(batch.key(), batch);
      waiting.add(batch);
    }
    batch.deliveries().add(delivery);
    decided++;
    return batch;
  }

  private boolean isFull(SettlementBatch batch) {
    return batch.deliveries().size() >= receiver.settlementBatch();
  }

  /**
   * Nanoseconds until a batch is due; {@link Long#MAX_VALUE} when there is none, or an answer has
   * to come first, which wakes the engine.
   */
  long nanosToDue() {
    long nanos = Long.MAX_VALUE;
    if (calls.isFree()) {
      long now = ticker.getAsLong();
      for (SettlementBatch batch : waiting) {
        nanos = Math.min(nanos, isFull(batch) ? 0 : Math.max(0, batch.due() - now));
      }
    }
    return nanos;
  }

  /** Whether a call should begin now. */
  boolean isDue() {
    return calls.isFree() && (isNothingToWaitFor() || nanosToDue() == 0);
  }

  /** Whether nothing more can come, or what waits takes the room for it. */
  private boolean isNothingToWaitFor() {
    return decided > 0
        && ((decided >= inFlight.size() && waiting.size() <= FEW)
            || inFlight.areMostlyTakenBy(decided, 0));
  }

  /**
   * How many more decisions are worth an immediate look: any one where nothing waits, or where it
   * may be the last that can come; otherwise what a batch lacks. At least 1.
   */
  int missing() {
    if (decided == 0) {
      return 1;
    }
    int gathered = waiting.size() == 1 ? decided : 0;
    return Math.max(1, Math.min(receiver.settlementBatch() - gathered, inFlight.size() - decided));
  }

  /**
   * Has the broker told what is due, as far as calls are free.
   *
   * @return whether it took any message for done
   * @throws BrokerException when a call failed as a whole; what has not begun goes on waiting
   */
  boolean settleDue() throws BrokerException {
    boolean done = false;
    for (SettlementBatch batch = nextDue(); batch != null; batch = nextDue()) {
      done |= begin(batch);
    }
    return done;
  }

  private @Nullable SettlementBatch nextDue() {
    if (!isDue()) {
      return null;
    }
    boolean all = isNothingToWaitFor();
    long now = ticker.getAsLong();
    for (SettlementBatch batch : waiting) {
      if (all || isFull(batch) || batch.due() - now <= 0) {
        return batch;
      }
    }
    return null;
  }

  /** The same for all that waits, however many calls that makes. */
  void settleAll() throws BrokerException {
    while (!waiting.isEmpty()) {
      begin(waiting.iterator().next());
    }
  }

  private boolean begin(SettlementBatch batch) throws BrokerException {
    waiting.remove(batch);
    growing.remove(batch.key(), batch);
    decided -= batch.deliveries().size();
    batch.deliveries().removeIf(delivery -> !isCurrent(delivery));
    return !batch.deliveries().isEmpty() && calls.make(batch);
  }

  /** Forgets what waits, because its session is over. */
  void clear() {
    waiting.clear();
    growing.clear();
    decided = 0;
  }

  /** A closed delivery was given up with its session; what Kafka says of it comes too late. */
  private boolean isCurrent(Delivery delivery) {
    if (delivery.isOpen() && delivery.epoch() == receiver.epoch()) {
      return true;
    }
    metrics.staleSettlements.increment();
    inFlight.close(delivery);
    return false;
  }
}
