package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.offsets.DeliveryTracking;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import com.babelqueue.connect.source.watch.WatchedMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Passes records from the engine's thread to Connect's threads, and Connect's reports (written or
 * dropped) back. Records go out through {@link #add} and {@link #take}. If the engine has failed,
 * {@code take} throws that failure after the last record. Connect's reports come back through
 * {@link #report} and {@link #drainReports}.
 *
 * <p>The handoff needs no size limit, because {@link ReceiveThrottle} receives only within the
 * in-flight limits, and only while Connect polls. The absence of polls is a task's only sign of a
 * pause (CONNECT-8).
 */
public final class RecordHandoff {
  /**
   * The time without a poll after which the task assumes that it is paused. It is long enough for
   * Connect to send a batch.
   */
  static final Duration POLL_LEASE = Duration.ofSeconds(1);

  /**
   * The shorter {@link #POLL_LEASE} after a transaction; Connect then polls again at once unless
   * the task is paused. It applies only if redeliveries are recognized by content, since a message
   * prefetched during a pause could later be mistaken for a redelivery.
   */
  static final Duration SHORT_LEASE = Duration.ofMillis(100);

  private final DeliveryTracking tracking;
  private final LongSupplier ticker;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition filled = lock.newCondition();

  /** The records that wait for a poll; guarded by {@link #lock}. */
  private final Deque<BridgeSourceRecord> records = new ArrayDeque<>();

  /** How many records the task's thread waits for; guarded by {@link #lock}. */
  private int wanted = 1;

  /**
   * Whether a waiting record must be polled without waiting for its batch to fill; guarded by
   * {@link #lock}.
   */
  private boolean urgent;

  // The task's first failure; null if there is none. This and the next field are written by the
  // engine's thread.

  private volatile @Nullable RuntimeException failure;

  /** The number of Connect's record reports at which the engine is woken. */
  private volatile int wakeAt = 1;

  /**
   * The messages whose records await a poll or Connect's report, in order; owned by the engine's
   * thread.
   */
  private final Set<InFlightMessage> unreported = new LinkedHashSet<>();

  /** The last value of {@link #finished} that the engine has processed; engine's thread only. */
  private long drained;

  // Whether a poll is running. This and the next five fields are written by the task's thread.

  private volatile boolean polling;

  /** The ticker value at which the task assumes a pause, unless Connect polls again. */
  private volatile long leaseEnds;

  /** How many records Connect has taken since the start. */
  private volatile long taken;

  /** The value of {@link #taken} before the last poll; owned by the task's thread. */
  private long takenBeforePoll;

  /** The value of {@link #taken} when the last transaction ended; task's thread only. */
  private long takenAtCommit;

  /** How many taken records belong to transactions that have ended; task's thread only. */
  private long inEndedTransactions;

  /**
   * The engine's view of {@link #inEndedTransactions}. It is updated at the next poll, since only
   * another poll proves that the task is not stopping.
   */
  private volatile long finished;

  // Any thread adds to the following queues and counters.

  /**
   * Written and refused records in the order of their reports, so that the engine sees a refusal
   * before it settles any later message.
   */
  private final Queue<BridgeSourceRecord> writtenOrRefused = new ConcurrentLinkedQueue<>();

  /**
   * Records dropped since the last poll. Connect also reports records as dropped when a stop
   * interrupts them (CONNECT-2), so a drop counts only once a poll follows.
   */
  private final Queue<BridgeSourceRecord> droppedSincePoll = new ConcurrentLinkedQueue<>();

  private final Queue<BridgeSourceRecord> dropped = new ConcurrentLinkedQueue<>();
  private final AtomicInteger reports = new AtomicInteger();

  private final AtomicLong reportedTotal = new AtomicLong();

  /** Whether the last record was taken in a batch of its own; owned by the task's thread. */
  private boolean lastWasAlone;

  /** Whether the task's thread waits until all records are reported. Written by that thread. */
  private volatile boolean awaitsReports;

  public RecordHandoff(DeliveryTracking tracking, LongSupplier ticker) {
    this.tracking = tracking;
    this.ticker = ticker;
    this.leaseEnds = ticker.getAsLong();
  }

  /** Appends the records of messages, in order. Engine's thread. */
  void add(List<InFlightMessage> messages) {
    if (messages.isEmpty()) {
      return;
    }
    List<BridgeSourceRecord> more = new ArrayList<>(messages.size());
    boolean hasCopy = false;
    for (InFlightMessage message : messages) {
      unreported.add(message);
      hasCopy |= message.equalsNamedMessage();
      List<SourceRecord> parts = message.write();
      for (int i = 0; i < parts.size(); i++) {
        boolean last = i == parts.size() - 1;
        more.add(
            new BridgeSourceRecord(message, parts.get(i), tracking.offsetOf(message, last), last));
      }
    }
    lock.lock();
    try {
      records.addAll(more);
      urgent |= hasCopy;
      if (records.size() >= wanted || hasCopy) {
        filled.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Fails the task once the earlier records are taken; only the first failure is kept. Engine's
   * thread.
   */
  void fail(RuntimeException cause) {
    lock.lock();
    try {
      if (failure == null) {
        failure = cause;
      }
      filled.signal();
    } finally {
      lock.unlock();
    }
  }

  boolean hasFailed() {
    return failure != null;
  }

  /**
   * Removes the records of matching messages before Connect polls them, and returns those messages.
   * Engine's thread.
   */
  List<InFlightMessage> takeBack(Predicate<InFlightMessage> which) {
    List<InFlightMessage> removed = new ArrayList<>();
    lock.lock();
    try {
      for (BridgeSourceRecord record : records) {
        if (which.test(messageOf(record)) && unreported.remove(messageOf(record))) {
          messageOf(record).endWrite();
          removed.add(messageOf(record));
        }
      }
      records.removeIf(record -> which.test(messageOf(record)));
      return removed;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Notes the start of a poll. Task's thread.
   *
   * @return whether there are reports to wake the engine for
   */
  public boolean pollBegins() {
    takenBeforePoll = taken;
    boolean wake = confirmDrops();
    // Set this field after confirming the drops, or the engine would see the dropped records as
    // unreported and count them twice.
    finished = inEndedTransactions;
    polling = true;
    return wake;
  }

  boolean confirmDrops() {
    boolean wake = false;
    for (BridgeSourceRecord gone = droppedSincePoll.poll();
        gone != null;
        gone = droppedSincePoll.poll()) {
      dropped.add(gone);
      wake |= reports.incrementAndGet() == wakeAt;
    }
    return wake;
  }

  /** Notes the end of a poll. Task's thread. */
  public void pollEnds() {
    leaseEnds = ticker.getAsLong() + POLL_LEASE.toNanos();
    polling = false;
  }

  /**
   * Notes the end of a transaction that left no record behind: records taken before the latest poll
   * and not reported were dropped (CONNECT-15). Task's thread.
   */
  public void transactionEnded() {
    inEndedTransactions = takenBeforePoll;
    takenAtCommit = taken;
    if (tracking.recognizesContent()) {
      leaseEnds = ticker.getAsLong() + SHORT_LEASE.toNanos();
    }
  }

  /** Whether Connect has reported each record that it has taken. Task's thread. */
  public boolean isAllReported() {
    return reportedTotal.get() >= taken;
  }

  /** Whether a taken record may be in a transaction that is still open. Task's thread. */
  boolean hasUncommitted() {
    return takenAtCommit < taken && !isAllReported();
  }

  boolean isPolled() {
    return polling || leaseEnds - ticker.getAsLong() > 0;
  }

  /**
   * Waits until {@code max} records are available, but no longer than {@code wait}. Task's thread.
   *
   * @param lull the time without a new record that also ends the wait, since the broker may send no
   *     more until earlier messages are settled
   * @return whether a lull ended the wait
   */
  boolean gather(int max, Duration wait, Duration lull) throws InterruptedException {
    return gatherUnless(() -> false, max, wait, lull);
  }

  /**
   * Waits for records like {@link #gather}, but stops when a new message equals one that a stored
   * offset lists. Until the commit, a crash could make the next task skip that message as a
   * redelivery. Task's thread.
   */
  void linger(int max, Duration wait, Duration lull) throws InterruptedException {
    gatherUnless(() -> urgent, max, wait, lull);
  }

  private boolean gatherUnless(BooleanSupplier hurry, int max, Duration wait, Duration lull)
      throws InterruptedException {
    long nanos = wait.toNanos();
    lock.lock();
    try {
      wanted = max;
      int seen = -1;
      while (seen < records.size()
          && records.size() < max
          && failure == null
          && nanos > 0
          && !hurry.getAsBoolean()) {
        seen = records.size();
        long part = Math.min(nanos, lull.toNanos());
        nanos -= part - filled.awaitNanos(part);
      }
      return seen == records.size();
    } finally {
      wanted = 1;
      lock.unlock();
    }
  }

  /**
   * Takes the next batch, waiting for its first record. A message's records stay in one batch.
   * Task's thread.
   *
   * @return null if no record came in time, as {@code poll} expects
   */
  public @Nullable List<SourceRecord> take(int max, Duration wait) throws InterruptedException {
    long nanos = wait.toNanos();
    lock.lock();
    try {
      while (!mayTake() && failure == null && nanos > 0) {
        nanos = filled.awaitNanos(nanos);
      }
      if (!mayTake()) {
        if (failure != null) {
          throw failure;
        }
        return null;
      }
      List<SourceRecord> batch = new ArrayList<>(Math.min(max, records.size()));
      long before = taken;
      while (!records.isEmpty()) {
        BridgeSourceRecord record = records.removeFirst();
        batch.add(record);
        if (record.isLast()) {
          messageOf(record).taken(before + batch.size());
          lastWasAlone = messageOf(record).alone;
          if (batch.size() >= max || needsOwnBatch() || endsTransaction(record)) {
            break;
          }
        }
      }
      taken = before + batch.size();
      urgent &= !records.isEmpty();
      return batch;
    } finally {
      lock.unlock();
    }
  }

  private boolean needsOwnBatch() {
    return lastWasAlone || (!records.isEmpty() && messageOf(records.getFirst()).alone);
  }

  private boolean endsTransaction(BridgeSourceRecord last) {
    return messageOf(last).ownTransaction
        || (!records.isEmpty() && messageOf(records.getFirst()).ownTransaction);
  }

  private boolean mayTake() {
    awaitsReports = needsOwnBatch();
    return !records.isEmpty() && (!awaitsReports || isAllReported());
  }

  /**
   * Passes Connect's report of a record to the engine. Any thread; never blocks (CONNECT-3).
   *
   * @return whether to wake the engine
   */
  public boolean report(SourceRecord record, boolean inKafka) {
    if (!(record instanceof BridgeSourceRecord own) || own.isReplaced()) {
      return false;
    }
    boolean counts = inKafka || messageOf(own).stopsItsQueue();
    (counts ? writtenOrRefused : droppedSincePoll).add(own);
    if (reportedTotal.incrementAndGet() >= taken && awaitsReports) {
      lock.lock();
      try {
        filled.signal();
      } finally {
        lock.unlock();
      }
    }
    return counts && reports.incrementAndGet() == wakeAt;
  }

  /** Passes each message whose records are all reported to {@code done}, once. Engine's thread. */
  void drainReports(Consumer<InFlightMessage> done) {
    long known = finished;
    if (reports.getAndSet(0) > 0) {
      drain(writtenOrRefused, true, done);
      drain(dropped, false, done);
    }
    if (known > drained) {
      drained = known;
      unreportedUpTo(known).forEach(message -> reported(message, false, done));
    }
  }

  private void drain(
      Queue<BridgeSourceRecord> reported, boolean inKafka, Consumer<InFlightMessage> done) {
    for (BridgeSourceRecord record = reported.poll(); record != null; record = reported.poll()) {
      if (!record.isOutdated()) {
        reported(messageOf(record), inKafka && !messageOf(record).stopsItsQueue(), done);
      }
    }
  }

  private void reported(InFlightMessage message, boolean inKafka, Consumer<InFlightMessage> done) {
    if (message.reported(inKafka) && unreported.remove(message)) {
      done.accept(message);
    }
    message.countIfReturned();
  }

  private List<InFlightMessage> unreportedUpTo(long count) {
    return unreportedMessages()
        .takeWhile(message -> message.isWithConnect() && message.takenAs() <= count)
        .toList();
  }

  /** The messages whose records await a poll or Connect's report, in order. Engine's thread. */
  Stream<InFlightMessage> unreportedMessages() {
    return unreported.stream();
  }

  /**
   * The messages whose records Connect has begun and never reported, not even as dropped. After a
   * failure, the record that caused it is among them. Engine's thread.
   */
  List<InFlightMessage> unfinished() {
    Set<InFlightMessage> begun = new LinkedHashSet<>(unreported);
    droppedSincePoll.forEach(record -> begun.remove(messageOf(record)));
    return begun.stream().filter(InFlightMessage::hasBegun).toList();
  }

  boolean has(InFlightMessage message) {
    return unreported.contains(message);
  }

  /**
   * Sets how many record reports wake the engine. Reports that arrived before this call cause no
   * wake-up, so check {@link #hasReports} before waiting. Engine's thread.
   */
  void wakeAt(int count) {
    wakeAt = count;
  }

  boolean hasReports() {
    return reports.get() >= wakeAt;
  }

  long taken() {
    return taken;
  }

  /** How many records wait for a poll. Any thread. */
  int size() {
    lock.lock();
    try {
      return records.size();
    } finally {
      lock.unlock();
    }
  }

  /** How many messages have records that await a poll or Connect's report. Engine's thread. */
  int unreported() {
    return unreported.size();
  }

  /**
   * About how many messages have records that Connect has polled and not reported. Engine's thread.
   */
  int withConnect() {
    return Math.max(0, unreported.size() - size());
  }

  /**
   * The topic for which Connect awaits Kafka's acknowledgement; empty if all records are reported.
   * Engine's thread.
   */
  String oldestTopic() {
    return unreported.isEmpty()
        ? ""
        : WatchedMessage.awaitedTopic(unreported).orElse(unreported.iterator().next().topic());
  }

  private static InFlightMessage messageOf(BridgeSourceRecord record) {
    return (InFlightMessage) record.message();
  }
}
