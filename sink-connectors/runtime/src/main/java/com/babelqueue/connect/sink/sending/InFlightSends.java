package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.sink.SinkMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the unconfirmed send attempts, oldest first, within the limits on count and bytes. Owned by
 * the task's thread.
 */
final class InFlightSends {
  private static final long MAX_USED_PER_FREE = 3;

  /**
   * The factor by which the confirmation timeout is extended while the connection is known to be
   * alive.
   */
  private static final int TIMEOUT_FACTOR_WHILE_ALIVE = 10;

  private final int maxMessages;
  private final long maxBytes;
  private final long timeoutNanos;

  /** Whether several destinations share the limits. */
  private final boolean shared;

  private final SinkMetrics metrics;

  /**
   * The send window, which shrinks to one message after a lost connection or a {@link Suspects}
   * trial, so that the next connection loss can be attributed to a single message.
   */
  private final SendWindow window = new SendWindow(SendWindow.WIDE);

  private final Set<SendAttempt> attempts = new LinkedHashSet<>();
  private long bytes;

  /**
   * The monotonic time in ns of the last response or, if later, of the send that ended an idle
   * period.
   */
  private long silentSince;

  InFlightSends(
      int maxMessages, long maxBytes, Duration timeout, boolean shared, SinkMetrics metrics) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
    this.timeoutNanos = timeout.toNanos();
    this.shared = shared;
    this.metrics = metrics;
  }

  /**
   * Whether a message of this size may be sent now; always true if nothing is in flight.
   *
   * @param silent how many attempts do not count against the send window
   */
  boolean hasCapacityFor(int size, int silent) {
    return attempts.isEmpty()
        || (attempts.size() < maxMessages
            && window.isOpen(attempts.size() - silent)
            && bytes + size <= maxBytes);
  }

  /**
   * Whether a destination may have more messages in flight: it may use at most three times the
   * capacity that is still free. So one unresponsive destination leaves a quarter of the capacity
   * to other destinations, and several unresponsive destinations still leave some.
   *
   * @param messages how many messages the destination has in flight
   * @param destinationBytes their bytes
   */
  boolean isShareFree(int messages, long destinationBytes) {
    return !shared
        || messages == 0
        || (messages < MAX_USED_PER_FREE * (maxMessages - attempts.size())
            && destinationBytes < MAX_USED_PER_FREE * (maxBytes - bytes));
  }

  void add(SendAttempt attempt) {
    if (attempts.isEmpty()) {
      silentSince = attempt.sentAt;
    }
    attempts.add(attempt);
    bytes += attempt.pending.size;
    updateGauges();
  }

  /** Removes an attempt that got a response, and returns whether it was in flight. */
  boolean remove(SendAttempt attempt, long now) {
    if (!attempts.remove(attempt)) {
      return false;
    }
    silentSince = now;
    window.succeeded();
    bytes -= attempt.pending.size;
    updateGauges();
    return true;
  }

  boolean contains(SendAttempt attempt) {
    return attempts.contains(attempt);
  }

  /** Whether a lost connection or a trial still keeps the send window narrow. */
  boolean isNarrowed() {
    return window.isNarrowed();
  }

  /** Returns the oldest attempt if it has been in flight for long, or null. */
  @Nullable SendAttempt silent(long now) {
    SendAttempt oldest = attempts.isEmpty() ? null : attempts.iterator().next();
    return oldest != null && now - oldest.sentAt >= DestinationQueue.SILENCE ? oldest : null;
  }

  Iterable<SendAttempt> all() {
    return attempts;
  }

  /**
   * Resets the window after a long idle period. Called when a message arrives while none waits or
   * is in flight.
   */
  void resume(long now) {
    window.resumeAfter(now - silentSince);
  }

  /** Narrows the send window, so that the next message is sent alone. */
  void probe() {
    window.failed(attempts.size());
  }

  /** Removes all attempts after a lost connection. Sending then restarts with a single message. */
  List<SendAttempt> removeAll() {
    if (!attempts.isEmpty()) {
      probe();
    }
    List<SendAttempt> all = new ArrayList<>(attempts);
    attempts.clear();
    bytes = 0;
    updateGauges();
    return all;
  }

  int size() {
    return attempts.size();
  }

  /** Returns how many attempts have been made since the oldest one in flight, including it. */
  long lead(long nextNumber) {
    return attempts.isEmpty() ? 0 : nextNumber - attempts.iterator().next().number;
  }

  boolean isEmpty() {
    return attempts.isEmpty();
  }

  /**
   * Returns the oldest attempt if its response is overdue, or null. The timeout is ten times longer
   * while the connection is alive or other attempts get responses, since resending would then only
   * create duplicates.
   *
   * @param alive whether the connection is otherwise known to be alive
   * @param timeoutFactor the multiplier of the timeout
   */
  @Nullable SendAttempt overdue(long now, boolean alive, int timeoutFactor) {
    Iterator<SendAttempt> oldest = attempts.iterator();
    if (!oldest.hasNext()) {
      return null;
    }
    SendAttempt first = oldest.next();
    long limit = timeoutNanos * timeoutFactor;
    boolean silent = !alive && now - silentSince >= limit;
    return silent || now - first.sentAt >= TIMEOUT_FACTOR_WHILE_ALIVE * limit ? first : null;
  }

  private void updateGauges() {
    // Uses lazySet, since volatile writes would cost more than the rest of this class.
    metrics.inFlightMessages.lazySet(attempts.size());
    metrics.inFlightBytes.lazySet(bytes);
  }
}
