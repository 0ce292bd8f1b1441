package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.idempotency.Deduplicator;
import com.babelqueue.connect.broker.idempotency.Deduplicator.Verdict;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.StoreRetries;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Skips messages whose id is in Kafka already (IDM-1 to IDM-5): a redelivery, or a message that a
 * producer sent twice, is acknowledged without a second record. Messages pass through here only if
 * idempotency is on.
 *
 * <p>An id is stored once Kafka has acknowledged its record. With exactly-once that is after the
 * commit, so only ids of records that every reader can see are stored. The ids are not part of the
 * transaction, so a crash between the commit and {@link #remember()} still causes a duplicate.
 *
 * <p>While the store is unavailable, received messages stay undecided and in flight. Their locks
 * are renewed; they are not requeued, which would use up their deliveries. Owned by the engine's
 * thread.
 */
final class Deduplication {
  private static final EscapingLogger LOG = EscapingLogger.of(Deduplication.class);

  private final String name;

  /** Tracks the ids in flight and in the store; null when idempotency is off. */
  private final @Nullable Deduplicator<InFlightMessage> deduplicator;

  private final RecordHandoff handoff;
  private final StoppedQueues stopped;
  private final Settlements settlements;
  private final StoreRetries store;
  private final SourceMetrics metrics;
  private final LongSupplier ticker;

  /** Messages that wait for the idempotency store's response, in the broker's order. */
  private final List<InFlightMessage> undecided = new ArrayList<>();

  /**
   * The waiting messages of each {@link Delivery#orderedGroup}. The first message waits for an
   * in-flight message with the same id, and may still be written, so later messages must not
   * overtake it.
   */
  private final Map<String, List<InFlightMessage>> waitingGroups = new HashMap<>();

  /** Whether ids of written records have yet to be stored. */
  private boolean unremembered;

  /** The ticker value at which pending ids are stored if no settlement has stored them earlier. */
  private long rememberAt;

  Deduplication(
      String name,
      @Nullable Deduplicator<InFlightMessage> deduplicator,
      RecordHandoff handoff,
      StoppedQueues stopped,
      Settlements settlements,
      Supplier<Backoff> backoffs,
      SourceMetrics metrics,
      LongSupplier ticker) {
    this.name = name;
    this.deduplicator = deduplicator;
    this.handoff = handoff;
    this.stopped = stopped;
    this.settlements = settlements;
    this.store =
        new StoreRetries(name, backoffs, ticker, metrics.idempotencyStoreFailures::increment);
    this.metrics = metrics;
    this.ticker = ticker;
  }

  /** Takes new messages in the broker's order, and passes on those that are not duplicates. */
  void offer(List<InFlightMessage> messages) {
    undecided.addAll(messages);
    decide();
  }

  boolean isOn() {
    return deduplicator != null;
  }

  /** Whether messages wait for the idempotency store, in which case the engine receives no more. */
  boolean isUndecided() {
    return !undecided.isEmpty();
  }

  /** Looks up all undecided messages in one call, unless the store is in a backoff. */
  void decide() {
    if (undecided.isEmpty() || handoff.hasFailed()) {
      return;
    }
    List<String> keys = new ArrayList<>(undecided.size());
    for (InFlightMessage message : undecided) {
      if (isKnownByKey(message)) {
        keys.add(message.idempotencyKey());
      }
    }
    if (keys.isEmpty() || lookUp(keys)) {
      List<InFlightMessage> decided = List.copyOf(undecided);
      undecided.clear();
      admit(decided);
    }
  }

  private boolean lookUp(List<String> keys) {
    Deduplicator<InFlightMessage> enabled = deduplicator;
    try {
      return enabled != null && store.read(() -> enabled.lookUp(keys));
    } catch (BrokerException e) {
      handoff.fail(ConnectErrors.fatal("Task " + name + " cannot go on: " + e.getMessage(), e));
      return false;
    }
  }

  private void admit(List<InFlightMessage> messages) {
    List<InFlightMessage> admitted = new ArrayList<>(messages.size());
    for (InFlightMessage message : messages) {
      String group = message.delivery().orderedGroup();
      List<InFlightMessage> waiting = group == null ? null : waitingGroups.get(group);
      if (waiting != null && !waiting.get(0).equals(message)) {
        waiting.add(message);
        continue;
      }
      Verdict verdict = verdict(message);
      if (verdict != Verdict.WAIT) {
        endWait(message);
      } else if (group != null && waiting == null) {
        waitingGroups.put(group, new ArrayList<>(List.of(message)));
      }
      if (verdict == Verdict.RUN) {
        admitted.add(message);
      } else if (verdict == Verdict.DUPLICATE) {
        LOG.debug("Task {} skips {}, whose record is in Kafka", name, message);
        message.count(Count.REPEATED);
        metrics.deduplicated.increment(message.topic());
        settlements.acknowledge(message);
      }
    }
    stopped.write(admitted);
  }

  /**
   * Unblocks an ordered group: the messages behind {@code first} are checked for duplicates again,
   * before newer messages.
   */
  private void endWait(InFlightMessage first) {
    String group = first.delivery().orderedGroup();
    List<InFlightMessage> waiting = group == null ? null : waitingGroups.remove(group);
    if (waiting != null) {
      undecided.addAll(0, waiting.subList(1, waiting.size()));
    }
  }

  private Verdict verdict(InFlightMessage message) {
    if (deduplicator == null) {
      return Verdict.RUN;
    }
    return isReplay(message)
        ? deduplicator.admitAnyway(message.idempotencyKey(), message)
        : deduplicator.admit(message.idempotencyKey(), message);
  }

  /** Whether the message has the replay header, which makes it bypass deduplication (HDR-10). */
  private static boolean isReplay(InFlightMessage message) {
    for (NativeHeader header : message.delivery().headers()) {
      if (header.name().equals(ContractHeaders.REPLAY_BYPASS) && header.value() != null) {
        return !AsciiWhitespace.isBlank(NativeText.of(header.value()));
      }
    }
    return false;
  }

  private static boolean isKnownByKey(InFlightMessage message) {
    return !message.idempotencyKey().isBlank();
  }

  /**
   * Notes that Kafka acknowledged a message's record. Called even after a lost connection, so that
   * the redelivery is recognized as a duplicate.
   */
  void succeeded(InFlightMessage message) {
    if (deduplicator == null || !isKnownByKey(message)) {
      return;
    }
    List<InFlightMessage> followers = deduplicator.succeeded(message.idempotencyKey());
    if (!unremembered) {
      unremembered = true;
      rememberAt = ticker.getAsLong() + Settlements.LINGER.toNanos();
    }
    // The waiting messages with the same id are duplicates now, unless they ask for a replay.
    admit(followers);
  }

  /**
   * Notes that a message's record will never reach Kafka, and writes the next message with its id
   * instead.
   */
  void failed(InFlightMessage message) {
    InFlightMessage next =
        deduplicator == null ? null : deduplicator.failed(message.idempotencyKey());
    if (next != null) {
      endWait(next);
      stopped.write(List.of(next));
    }
  }

  /**
   * Forgets the messages of a lost connection. If Connect has already polled a message's record,
   * the redelivery waits for that record's outcome.
   */
  void dropClosed() {
    List<InFlightMessage> unseen = handoff.takeBack(message -> !message.isOpen());
    unseen.forEach(stopped::remove);
    if (deduplicator == null) {
      return;
    }
    for (List<InFlightMessage> waiting : List.copyOf(waitingGroups.values())) {
      if (!waiting.get(0).isOpen()) {
        endWait(waiting.get(0));
      }
    }
    undecided.removeIf(message -> !message.isOpen());
    deduplicator.removeWaiting(message -> !message.isOpen());
    unseen.forEach(this::failed);
  }

  /**
   * Stores the ids of written records, unless the store is in a backoff. Called before the messages
   * are acknowledged, so that a redelivery after a crash is skipped. If the store fails, the ids
   * are stored later and no message is retried (IDM-4).
   */
  void remember() {
    if (unremembered && store.untilWrite().isZero()) {
      flush();
    }
  }

  void rememberIfDue() {
    if (unremembered && rememberAt - ticker.getAsLong() <= 0) {
      remember();
    }
  }

  private void flush() {
    if (deduplicator != null && unremembered && store.write(deduplicator::flush)) {
      unremembered = false;
      metrics.idempotencyEvictions.set(deduplicator.evicted());
    }
  }

  /** Nanoseconds until the next call to the store; {@link Long#MAX_VALUE} if none is pending. */
  long nanosToDue() {
    boolean reads = !undecided.isEmpty() && !handoff.hasFailed();
    long untilRead = reads ? store.untilRead().toNanos() : Long.MAX_VALUE;
    if (!unremembered) {
      return untilRead;
    }
    long untilWrite = Math.max(store.untilWrite().toNanos(), rememberAt - ticker.getAsLong());
    return Math.min(untilRead, untilWrite);
  }

  /** Makes a last attempt to write the ids, and closes the store. */
  void close() {
    flush();
    if (deduplicator != null) {
      deduplicator.close();
    }
  }
}
