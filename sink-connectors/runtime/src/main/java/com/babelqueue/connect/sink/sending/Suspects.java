package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.OutboundMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Identifies a message that keeps breaking the connection (SINK-2). A lost connection alone is no
 * evidence, since a failing broker may accept connections and then drop them. Evidence is either a
 * broker or client error that blames the message, or a successful <em>trial</em>. In a trial, which
 * starts after {@code refused.timeout.ms}, the suspect is skipped once to test whether a later
 * message reaches the same destination. Owned by the task thread.
 */
final class Suspects {
  private static final EscapingLogger LOG = EscapingLogger.of(Suspects.class);

  /**
   * How many consecutive connection losses may be blamed on a message before it is dead-lettered.
   */
  private static final int MAX_ENDINGS = 2;

  /**
   * The limit of connection losses after a successful trial. It is higher, since a flapping broker
   * may let a trial succeed by chance.
   */
  private static final int MAX_ENDINGS_AFTER_TRIAL = 5;

  private final DestinationQueues queues;
  private final Predicate<OutboundMessage> mayBeOvertaken;
  private final long timeoutNanos;

  /** The messages that the current trial has skipped, all of one destination. */
  private final List<PendingMessage> skipped = new ArrayList<>();

  Suspects(DestinationQueues queues, Predicate<OutboundMessage> mayBeOvertaken, Duration timeout) {
    this.queues = queues;
    this.mayBeOvertaken = mayBeOvertaken;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Decides whether a connection loss was caused by the only message in flight, which is already
   * requeued.
   *
   * @param blamed whether the broker or its client named the message as the cause
   * @return whether to dead-letter the message
   */
  boolean judge(PendingMessage alone, boolean blamed, long now) {
    boolean wasOnTrial = release();
    alone.endings = blamed || alone.overtaken ? alone.endings + 1 : 0;
    if (alone.endings > 0 || wasOnTrial) {
      return alone.endings >= (blamed ? MAX_ENDINGS : MAX_ENDINGS_AFTER_TRIAL);
    }
    if (alone.failingSince == null) {
      alone.failingSince = now;
    } else if (now - alone.failingSince >= timeoutNanos) {
      beginTrial(alone, now);
    }
    return false;
  }

  private void beginTrial(PendingMessage first, long now) {
    List<PendingMessage> waiting = queues.select(pending -> haveOneDestination(pending, first));
    waiting.sort(Comparator.comparingLong(pending -> pending.sequence));
    // After a failed trial, skip twice as many messages, since several consecutive messages may be
    // at fault.
    int count = Math.max(1, Math.min(2 * first.skippedInTrial, waiting.size() - 1));
    List<PendingMessage> passed = waiting.subList(0, count);
    if (!passed.stream().allMatch(pending -> mayBeOvertaken.test(pending.message))) {
      first.failingSince = now;
      LOG.warn(
          "The connection keeps breaking when the record at {} is sent, and later records "
              + "must wait to keep the order. If the broker's log names that message as the "
              + "cause, raise the broker's limit, or stop the connector"
              + " and move its offset past the record",
          first.origin);
      return;
    }
    // Without a later message to this destination, skipping tests nothing and only lets other
    // destinations go first, so do not record a trial.
    if (waiting.size() > 1) {
      first.failingSince = now;
      first.skippedInTrial = count;
    }
    passed.forEach(queues::remove);
    skipped.addAll(passed);
  }

  /** Records the broker's response to a message, and returns whether that ends a trial. */
  boolean responded(PendingMessage pending) {
    if (skipped.isEmpty() || !haveOneDestination(pending, skipped.get(0))) {
      return false;
    }
    skipped.forEach(passed -> passed.overtaken = true);
    return release();
  }

  boolean hasTrial() {
    return !skipped.isEmpty();
  }

  private static boolean haveOneDestination(PendingMessage one, PendingMessage other) {
    return one.message.queue().equals(other.message.queue());
  }

  /** Puts back the messages that a trial skipped, and returns whether there were any. */
  boolean release() {
    boolean hadTrial = hasTrial();
    skipped.stream().filter(pending -> !pending.settled).forEach(queues::add);
    skipped.clear();
    return hadTrial;
  }
}
