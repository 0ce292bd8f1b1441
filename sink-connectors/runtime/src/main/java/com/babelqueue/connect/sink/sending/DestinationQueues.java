package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.Sender;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The messages that wait to be sent, in one {@link DestinationQueue} per destination, so that a
 * failing destination delays no other. Owned by the task thread.
 */
final class DestinationQueues {
  private static final EscapingLogger LOG = EscapingLogger.of(DestinationQueues.class);
  private static final Comparator<DestinationQueue> OLDEST_HEAD_FIRST =
      Comparator.comparingLong((DestinationQueue queue) -> queue.head().sequence);

  private static final int MAX_IDLE_HISTORIES = 1_000;

  /**
   * The initial send window in messages. It is small, since all messages in flight to a full
   * destination must be resent.
   */
  private static final int FIRST_WINDOW = 32;

  private final String task;
  private final Supplier<Backoff> backoffs;
  private final boolean holdsBack;
  private final int firstWindow;
  private final RepeatedWarnings warnings;
  private final LongSupplier ticker;
  private final Map<String, DestinationQueue> queues = new HashMap<>();

  /** The histories of destinations without messages, the longest idle first. */
  private final Map<String, DestinationHistory> idle = new LinkedHashMap<>();

  private int messages;
  private long bytes;

  /** The monotonic time in ns of the last confirmation from any destination. */
  private long acceptedAt;

  private boolean accepted;

  /**
   * Creates the empty queues.
   *
   * @param backoffs creates each queue's backoff
   * @param holdsBack see {@link Sender#holdsBack}
   * @param dynamicRouting whether the destination or route varies by record. Send windows are then
   *     unlimited until a refusal: different routing keys may lead to the same broker queue, and
   *     separate small windows would reorder its messages
   */
  DestinationQueues(
      String task,
      Supplier<Backoff> backoffs,
      boolean holdsBack,
      boolean dynamicRouting,
      LongSupplier ticker) {
    this.task = task;
    this.ticker = ticker;
    this.backoffs = backoffs;
    this.holdsBack = holdsBack;
    this.firstWindow = dynamicRouting ? SendWindow.WIDE : FIRST_WINDOW;
    this.warnings = new RepeatedWarnings(LOG, ticker);
  }

  Backlog backlog() {
    return new Backlog(messages, bytes);
  }

  /** The backlog of the destinations that refuse messages or do not respond. */
  Backlog blocked(long now) {
    Backlog blocked = new Backlog(0, 0);
    for (DestinationQueue queue : queues.values()) {
      if (queue.isBlocked(now)) {
        blocked = blocked.plus(queue.backlog());
      }
    }
    return blocked;
  }

  /** Whether a destination has messages, and refuses them or does not respond. */
  boolean isBlocked(String name, long now) {
    DestinationQueue queue = queues.get(name);
    return queue != null && queue.isBlocked(now) && !queue.isIdle();
  }

  /** Whether the task has recently had messages for more than one destination. */
  boolean areSeveral() {
    return known() > 1;
  }

  /** Returns the number of destinations that have messages, or recently had some. */
  int known() {
    return queues.size() + idle.size();
  }

  /** Returns the number of destinations that have messages. */
  int active() {
    return queues.size();
  }

  boolean hasMessages(String name) {
    return queues.containsKey(name);
  }

  /** Whether a message's destination has failed, and has not resumed sending yet. */
  boolean isHeld(PendingMessage pending) {
    return queue(pending).isHeld();
  }

  DestinationHistory history(PendingMessage pending) {
    return queue(pending).history;
  }

  void add(PendingMessage pending) {
    queue(pending).add(pending);
    arrived(pending);
  }

  /**
   * Whether anything could be sent if there were capacity. A silent destination among several does
   * not count, since a wait for its capacity would delay new records for the others.
   */
  boolean hasSendable(long now) {
    boolean several = areSeveral();
    return queues.values().stream()
        .anyMatch(queue -> queue.isSendable(now) && !(several && queue.isSilent(now)));
  }

  /** Whether a message waits only for earlier messages to its destination to be confirmed. */
  boolean waitsForConfirmations() {
    return queues.values().stream().anyMatch(DestinationQueue::waitsForConfirmations);
  }

  /**
   * Takes the messages that may be sent, oldest first across all queues. It stops at the first
   * message that exceeds the in-flight limits, so that smaller messages cannot starve that message.
   * A destination that has used its share of the limits is skipped. While a lost connection keeps
   * the task's send window narrow, a silent destination neither gets nor uses a place in it.
   *
   * @param inFlight the messages in flight and their limits
   * @param each receives the messages, and adds them to those in flight
   */
  void take(long now, int limit, InFlightSends inFlight, Consumer<PendingMessage> each) {
    PriorityQueue<DestinationQueue> sendable = new PriorityQueue<>(OLDEST_HEAD_FIRST);
    boolean narrow = areSeveral() && inFlight.isNarrowed();
    int silent = 0;
    for (DestinationQueue queue : queues.values()) {
      if (narrow && queue.isSilent(now)) {
        silent += queue.inFlight();
      } else if (queue.isSendable(now)) {
        sendable.add(queue);
      }
    }
    int taken = 0;
    while (taken < limit
        && !sendable.isEmpty()
        && inFlight.hasCapacityFor(sendable.peek().head().size, silent)) {
      DestinationQueue queue = sendable.remove();
      if (!inFlight.isShareFree(queue.inFlight(), queue.inFlightBytes())) {
        continue;
      }
      PendingMessage head = queue.send(now);
      departed(head);
      each.accept(head);
      taken++;
      if (queue.isSendable(now)) {
        sendable.add(queue);
      }
    }
  }

  void confirmed(PendingMessage pending, long now) {
    acceptedAt = now;
    accepted = true;
    DestinationQueue queue = queue(pending);
    if (queue.refusalLogged) {
      queue.refusalLogged = false;
      LOG.info("Task {}: destination {} takes messages again", task, queue.name);
    }
    queue.confirmed();
    queue.history.accepted(now);
    attemptEnded(pending);
  }

  /** Ends an attempt whose message is not resent. */
  void attemptEnded(PendingMessage pending) {
    DestinationQueue queue = queue(pending);
    queue.attemptEnded(pending);
    // Grow the send window even if the message went to a retry or dead-letter topic: a narrow
    // window would only delay the next messages.
    queue.history.window.succeeded();
    dropIfIdle(queue);
  }

  /** Ends a failed attempt, and queues its message ahead of later ones. */
  void failed(PendingMessage pending, long now, RecordError error) {
    DestinationQueue queue = requeue(pending, now);
    queue.refusalLogged |=
        warnings.warn(
            error.reason(),
            "Task {}: destination {} does not take messages now; the messages are sent again: {}",
            task,
            queue.name,
            error);
  }

  /** Works like {@link #failed}, for an attempt to which the destination gave no response. */
  void unavailable(PendingMessage pending, long now) {
    requeue(pending, now).forgetRefusals();
  }

  private DestinationQueue requeue(PendingMessage pending, long now) {
    DestinationQueue queue = queue(pending);
    queue.attemptEnded(pending);
    queue.fail(pending, now);
    arrived(pending);
    return queue;
  }

  /** See {@link DestinationQueue#shortenBackoff}. */
  void shortenBackoff(PendingMessage pending) {
    DestinationQueue queue = queues.get(pending.message.queue());
    if (queue != null) {
      queue.shortenBackoff(ticker.getAsLong());
    }
  }

  /** Ends a destination's backoff, and returns how many messages wait for it. */
  int endBackoff(String name) {
    DestinationQueue queue = queues.get(name);
    if (queue == null) {
      return 0;
    }
    queue.endBackoff(ticker.getAsLong());
    return queue.backlog().messages();
  }

  /**
   * Ends the attempt of a message whose refusal timeout has expired. Later messages are sent
   * without a backoff.
   */
  void gaveUp(PendingMessage pending) {
    queue(pending).gaveUp();
    attemptEnded(pending);
  }

  /**
   * Records a refusal.
   *
   * @return for how many ns the destination has accepted nothing
   */
  long blockedFor(PendingMessage pending, long now) {
    return queue(pending).blockedFor(now);
  }

  /** Whether any destination has confirmed a message within this many ns. */
  boolean acceptedWithin(long nanos, long now) {
    return accepted && now - acceptedAt < nanos;
  }

  /** Logs the counts of suppressed warnings, if due. */
  void logSums() {
    warnings.logSums();
  }

  /** Removes a waiting message that needs no further attempt. */
  void remove(PendingMessage pending) {
    if (pending.waiting) {
      DestinationQueue queue = queue(pending);
      queue.remove(pending);
      departed(pending);
      dropIfIdle(queue);
    }
  }

  private DestinationQueue queue(PendingMessage pending) {
    return queues.computeIfAbsent(
        pending.message.queue(),
        name -> new DestinationQueue(name, resume(name), backoffs.get(), holdsBack));
  }

  private DestinationHistory resume(String name) {
    DestinationHistory history = idle.remove(name);
    if (history == null) {
      return new DestinationHistory(firstWindow);
    }
    history.window.resumeAfter(ticker.getAsLong() - history.idleSince);
    return history;
  }

  /** Requeues the unconfirmed messages of a lost connection, in their original order. */
  void connectionLost(List<PendingMessage> unconfirmed) {
    queues.values().forEach(DestinationQueue::connectionLost);
    unconfirmed.forEach(this::add);
    queues.values().removeIf(DestinationQueue::isIdle);
  }

  List<PendingMessage> select(Predicate<PendingMessage> condition) {
    List<PendingMessage> selected = new ArrayList<>();
    queues.values().forEach(queue -> queue.select(condition, selected));
    return selected;
  }

  private void arrived(PendingMessage pending) {
    pending.waiting = true;
    messages++;
    bytes += pending.size;
  }

  private void departed(PendingMessage pending) {
    pending.waiting = false;
    messages--;
    bytes -= pending.size;
  }

  private void dropIfIdle(DestinationQueue queue) {
    if (queue.isIdle()) {
      queues.remove(queue.name);
      queue.history.idleSince = ticker.getAsLong();
      idle.put(queue.name, queue.history);
      if (idle.size() > MAX_IDLE_HISTORIES) {
        idle.remove(idle.keySet().iterator().next());
      }
    }
  }
}
