package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.sink.Sender;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * The messages of one destination, in the order in which they were accepted.
 *
 * <p>After a failure the queue is held (sends nothing) until its sends in flight have ended. Then
 * one message is resent, and the send window grows with each confirmation. An exponential backoff
 * applies only if nothing was confirmed since sending last resumed. New messages follow once all
 * earlier ones are confirmed, so that nothing overtakes a message that is known to have failed.
 *
 * <p>Owned by the task thread.
 */
final class DestinationQueue {
  /** The value of {@code recoverUpTo} while new messages need not wait for resent ones. */
  private static final long NOT_RECOVERING = -1;

  /**
   * The time in ns without a confirmation after which a destination's backlog counts as blocked.
   */
  static final long SILENCE = Duration.ofSeconds(2).toNanos();

  /** The longest wait in ns for a resend that costs no request. */
  private static final long SHORT_BACKOFF = Duration.ofMillis(250).toNanos();

  final String name;
  final DestinationHistory history;

  /** Whether a refusal was logged, so that the recovery is logged too. */
  boolean refusalLogged;

  private final Backoff backoff;

  /** See {@link Sender#holdsBack}. */
  private final boolean holdsBack;

  private final SendOrder waiting = new SendOrder();
  private final SendWindow window;

  private int waitingMessages;
  private long waitingBytes;
  private int inFlight;
  private long inFlightBytes;
  private boolean held;

  /** The monotonic time of the last send, in ns. */
  private long sentAt;

  /** Whether a message was confirmed since sending last resumed after a failure. */
  private boolean progressing;

  /**
   * The monotonic time in ns at which the backoff ends; used only while {@code held &&
   * !progressing}.
   */
  private long heldUntil;

  /**
   * The highest sequence number sent before the last failure. Later messages wait until all
   * messages up to this number are confirmed.
   */
  private long recoverUpTo = NOT_RECOVERING;

  /** The highest sequence number ever sent. */
  private long sentUpTo = NOT_RECOVERING;

  /** Whether nothing was confirmed since the last refusal. */
  private boolean blocked;

  /**
   * The monotonic time in ns of the first failure since the last confirmation; meaningless unless
   * {@link #blocked} is true.
   */
  private long blockedSince;

  DestinationQueue(String name, DestinationHistory history, Backoff backoff, boolean holdsBack) {
    this.history = history;
    this.window = history.window;
    this.name = name;
    this.backoff = backoff;
    this.holdsBack = holdsBack;
  }

  void add(PendingMessage pending) {
    waiting.add(pending);
    waitingMessages++;
    waitingBytes += pending.size;
  }

  boolean remove(PendingMessage pending) {
    if (!waiting.remove(pending)) {
      return false;
    }
    uncount(pending);
    return true;
  }

  private void uncount(PendingMessage pending) {
    waitingMessages--;
    waitingBytes -= pending.size;
  }

  Backlog backlog() {
    return new Backlog(waitingMessages, waitingBytes);
  }

  PendingMessage head() {
    return waiting.peek();
  }

  int inFlight() {
    return inFlight;
  }

  long inFlightBytes() {
    return inFlightBytes;
  }

  /** Removes the oldest waiting message, and counts it as in flight. */
  PendingMessage send(long now) {
    sentAt = now;
    PendingMessage head = waiting.remove();
    uncount(head);
    inFlight++;
    inFlightBytes += head.size;
    sentUpTo = Math.max(sentUpTo, head.sequence);
    return head;
  }

  void attemptEnded(PendingMessage pending) {
    inFlight--;
    inFlightBytes -= pending.size;
  }

  void confirmed() {
    blocked = false;
    progressing = true;
    backoff.reset();
  }

  /** Whether the oldest message may be sent, if there is capacity. */
  boolean isSendable(long now) {
    if (waiting.isEmpty() || !window.isOpen(inFlight)) {
      return false;
    }
    if (held) {
      if (inFlight > 0 || (!progressing && now - heldUntil < 0)) {
        return false;
      }
      held = false;
      progressing = false;
    }
    if (recoverUpTo == NOT_RECOVERING || inFlight == 0) {
      if (waiting.peek().sequence > recoverUpTo) {
        recoverUpTo = NOT_RECOVERING;
      }
      return true;
    }
    return holdsBack && waiting.peek().sequence <= recoverUpTo;
  }

  /** Whether messages wait only for earlier messages to be confirmed. */
  boolean waitsForConfirmations() {
    return inFlight > 0 && !waiting.isEmpty();
  }

  /** Puts a failed message back for a resend, and holds the queue. */
  void fail(PendingMessage failed, long now) {
    add(failed);
    recoverUpTo = sentUpTo;
    if (held) {
      return;
    }
    held = true;
    // Add one, since inFlight no longer includes the failed message.
    window.failed(inFlight + 1);
    if (!progressing) {
      heldUntil = now + backoff.next().toNanos();
    }
  }

  /** Records a refusal, and returns for how many ns the destination has accepted nothing. */
  long blockedFor(long now) {
    if (!blocked) {
      blocked = true;
      blockedSince = now;
    }
    return now - blockedSince;
  }

  /**
   * Whether the destination refuses messages, is still recovering from a failure (which is typical
   * of a nearly full queue), or does not respond.
   */
  boolean isBlocked(long now) {
    return blocked || recoverUpTo != NOT_RECOVERING || window.isNarrowed() || isSilent(now);
  }

  /** Whether even the latest send has been in flight for long. */
  boolean isSilent(long now) {
    return inFlight > 0 && now - sentAt >= SILENCE;
  }

  boolean isHeld() {
    return held;
  }

  /** Restarts the refusal timeout, since a failure without a response is no refusal. */
  void forgetRefusals() {
    blocked = false;
  }

  /** Lets a held queue resume once nothing is in flight. */
  void endBackoff(long now) {
    heldUntil = now;
    backoff.reset();
  }

  /** Lets the current backoff last no longer than {@link #SHORT_BACKOFF}. */
  void shortenBackoff(long now) {
    if (heldUntil - now > SHORT_BACKOFF) {
      heldUntil = now + SHORT_BACKOFF;
    }
  }

  /** Resumes sending at once, after the failed message has gone to a retry or dead-letter topic. */
  void gaveUp() {
    held = false;
    recoverUpTo = NOT_RECOVERING;
    window.widen();
  }

  /**
   * Resets the in-flight counts after a lost connection. A backoff continues, but the destination
   * no longer counts as refusing.
   */
  void connectionLost() {
    inFlight = 0;
    inFlightBytes = 0;
    forgetRefusals();
  }

  void select(Predicate<PendingMessage> condition, Collection<PendingMessage> selected) {
    waiting.select(condition, selected);
  }

  boolean isIdle() {
    return waiting.isEmpty() && inFlight == 0;
  }
}
