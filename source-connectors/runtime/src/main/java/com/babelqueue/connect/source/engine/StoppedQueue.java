package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.engine.HeldMessages.Identity;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The unacknowledged messages that wait behind a refused record, and which of them is written next
 * (SOURCE-18).
 *
 * <p>Connect does not say whether a bad record or an outage caused a refusal. So each round tries
 * the first message, the head, and if that is refused, a later message of the same topic as a
 * probe. If Kafka takes the probe and then refuses the head again, the head is blamed (judged bad).
 * If Kafka takes neither, the queue backs off. {@link BlamedHeads} avoids most probes in a run of
 * bad records. Owned by the engine's thread.
 */
final class StoppedQueue {
  /** How often the 1 s backoff between rounds doubles, which gives 32 s at most. */
  private static final int MAX_BACKOFF_DOUBLINGS = 5;

  /** How long one retry round may keep sending untried messages as probes. */
  private static final long SEARCH = Duration.ofSeconds(2).toNanos();

  /**
   * The idle time that ends a run of bad records. It is longer than a broker takes to deliver a
   * FIFO group's next messages.
   */
  private static final long RUN_GAP = Duration.ofSeconds(5).toNanos();

  private enum Phase {
    /**
     * The previous first message was written or judged bad, and the other messages are sent
     * normally again.
     */
    RESUMING,
    /** The first message has not been retried yet. */
    NEW_HEAD,
    ROUND_DUE,
    HEAD_SENT,
    PROBE_SENT,
    LAST_PROBE_SENT,
    /**
     * Kafka refused the first message and every probe. If the first message had waited for {@link
     * Hold#LONGEST}, Kafka refused its dead letter too.
     */
    ROUND_FAILED,
    BACKOFF,
    /** The first message's topic has accepted another record since refusing that message. */
    TOPIC_WORKS,
    /**
     * The first message was resent after {@link #TOPIC_WORKS}, so another refusal marks its record
     * as bad.
     */
    LAST_CHANCE
  }

  final NavigableSet<InFlightMessage> messages = new TreeSet<>(InFlightMessage.AS_RECEIVED);

  /** Whether a retry round has failed since a first message was last written or judged bad. */
  boolean backingOff;

  private final BlamedHeads blamed = new BlamedHeads();
  private Phase phase = Phase.NEW_HEAD;
  private @Nullable InFlightMessage head;

  /**
   * The last message that Kafka accepted in order. A later message whose record was sent before
   * this message's record must be written again.
   */
  private @Nullable InFlightMessage lastAcknowledged;

  /** The ticker value since which {@link #head} has been the first message. */
  private long headSince;

  /** The ticker value at which this round began or, during a backoff, the next one begins. */
  private long roundAt;

  StoppedQueue(long now) {
    roundAt = now;
  }

  void add(InFlightMessage message) {
    // End the backoff: the new message can serve as a probe, or is near its delivery limit.
    if (phase == Phase.BACKOFF
        && (messages.size() == 1 || !DeliveryBudget.allowsWait(message.delivery()))) {
      phase = Phase.ROUND_DUE;
    }
    messages.add(message);
  }

  /** Takes over the messages of another {@code StoppedQueue} for the same queue. */
  void absorb(StoppedQueue other) {
    messages.addAll(other.messages);
    if (other.lastAcknowledged != null && isSentInOrder(other.lastAcknowledged)) {
      lastAcknowledged = other.lastAcknowledged;
    }
  }

  /**
   * Notes that Kafka has accepted a record (not a dead letter) of any queue, which may show that
   * the refused message's topic is writable.
   */
  void written(InFlightMessage message) {
    if (head != null && phase != Phase.LAST_CHANCE && overtook(message, head)) {
      phase = Phase.TOPIC_WORKS;
    }
  }

  private static boolean overtook(@Nullable InFlightMessage other, InFlightMessage refused) {
    return other != null
        && other.isWritten()
        && refused.isRefused()
        && other.takenAs() > refused.takenAs()
        && other.sharesTopicWith(refused);
  }

  /**
   * Removes and returns the first message if Kafka wrote its record after the records of all
   * earlier messages; otherwise returns null.
   */
  @Nullable InFlightMessage pollWritten() {
    if (messages.isEmpty() || !messages.first().isOpen() || !isWrittenInOrder(messages.first())) {
      return null;
    }
    clearHead();
    blamed.endRun();
    lastAcknowledged = messages.pollFirst();
    return lastAcknowledged;
  }

  private boolean isWrittenInOrder(InFlightMessage message) {
    return message.state() == State.STOPPED && message.isWritten() && isSentInOrder(message);
  }

  private boolean isSentInOrder(InFlightMessage message) {
    return message.takenAs() > (lastAcknowledged == null ? 0 : lastAcknowledged.takenAs());
  }

  /**
   * Whether the queue is no longer stopped. A queue stays stopped across a lost connection, so that
   * Connect does not get all redeliveries at once.
   */
  boolean isOver(long now) {
    if (!messages.isEmpty()) {
      return false;
    }
    return blamed.isExhausted()
        ? now - roundAt >= RUN_GAP
        : phase == Phase.RESUMING || now - roundAt >= Hold.LONGEST.toNanos();
  }

  /**
   * Performs the retry step that is due. The queue must have messages, and Connect must have
   * reported all their records.
   */
  void advance(RefusedMessages refused, long now) {
    InFlightMessage first = messages.first();
    if (first.isRefusedAlone() && !refused.awaitsKafka()) {
      clearHead();
      refused.blamed(first);
      return;
    }
    switch (currentPhase()) {
      case RESUMING -> resume(refused, first);
      case NEW_HEAD -> begin(first, now);
      case ROUND_DUE, BACKOFF -> sendHead(refused, first, Phase.HEAD_SENT, now);
      case TOPIC_WORKS -> sendHead(refused, first, Phase.LAST_CHANCE, now);
      case HEAD_SENT, LAST_CHANCE -> headRefused(refused, first, now);
      case PROBE_SENT -> sendProbe(refused, first, now);
      case LAST_PROBE_SENT -> endRound(refused, first, now);
      case ROUND_FAILED -> backOff(refused, first, now);
    }
  }

  long nanosToDue(long now) {
    return currentPhase() == Phase.BACKOFF ? roundAt - now : 0;
  }

  /**
   * Returns the phase, or {@code NEW_HEAD} if the first message has changed. A filter, a dead
   * letter or a lost connection can remove that message in any phase.
   */
  private Phase currentPhase() {
    return phase == Phase.RESUMING || messages.first().equals(head) ? phase : Phase.NEW_HEAD;
  }

  /** Sends messages in batches again, up to the first message that needs a batch of its own. */
  private void resume(RefusedMessages refused, InFlightMessage first) {
    // Send messages one at a time during a run of bad records. A batch would write the probe
    // message again, and a refused batch would reset the count of bad records.
    if (first.alone || isSentInOrder(first) || blamed.isInRun()) {
      phase = Phase.NEW_HEAD;
      return;
    }
    List<InFlightMessage> batch = messages.stream().takeWhile(message -> !message.alone).toList();
    if (batch.size() == messages.size()) {
      messages.clear();
    }
    refused.sendAgain(batch);
  }

  private void begin(InFlightMessage first, long now) {
    if (head == null
        || !first.delivery().isRedelivered()
        || !Identity.of(head.delivery()).equals(Identity.of(first.delivery()))) {
      headSince = now;
    }
    head = first;
    phase = !backingOff && wasOvertaken(first) ? Phase.TOPIC_WORKS : Phase.ROUND_DUE;
  }

  /**
   * Whether Kafka has accepted another record of the topic since refusing this message. If so, no
   * probe is sent, which avoids a possible duplicate.
   */
  private boolean wasOvertaken(InFlightMessage first) {
    InFlightMessage next = messages.higher(first);
    return overtook(next == null ? lastAcknowledged : next, first)
        || (first.isRefusedAlone()
            && blamed.mayReuseProbe()
            && messages.stream().anyMatch(later -> overtook(later, first)));
  }

  private void sendHead(RefusedMessages refused, InFlightMessage first, Phase next, long now) {
    if (next == Phase.HEAD_SENT && refused.hasUsedUpRetries(first)) {
      blamed.addExhausted(first);
    }
    phase = next;
    roundAt = now;
    refused.sendAgain(List.of(first));
  }

  private void headRefused(RefusedMessages refused, InFlightMessage first, long now) {
    if (!first.isRefusedAlone()) {
      refused.sendAgain(List.of(first));
    } else if (phase == Phase.LAST_CHANCE || blamed.continuesRun(first)) {
      blamed.add(first);
      clearHead();
      refused.blamed(first);
    } else {
      sendProbe(refused, first, now);
    }
  }

  private void endRound(RefusedMessages refused, InFlightMessage first, long now) {
    phase = Phase.ROUND_FAILED;
    if (now - headSince >= Hold.LONGEST.toNanos()) {
      refused.overdue(first);
    }
  }

  private void backOff(RefusedMessages refused, InFlightMessage first, long now) {
    Duration delay =
        HeldMessages.FIRST_DELAY.multipliedBy(
            1L << Math.min(first.retries++, MAX_BACKOFF_DOUBLINGS));
    phase = Phase.BACKOFF;
    backingOff = true;
    roundAt = now + delay.toNanos();
    refused.awaitKafka(List.copyOf(messages), delay);
  }

  private void clearHead() {
    head = null;
    phase = Phase.RESUMING;
    backingOff = false;
  }

  /**
   * Sends a later message as a probe, to test whether the first message's topic accepts records. A
   * probe breaks the order if an outage has just ended. So in a short outage, each retry round
   * after the first sends only one probe.
   */
  private void sendProbe(RefusedMessages refused, InFlightMessage first, long now) {
    boolean searches =
        (!backingOff || first.retries > MAX_BACKOFF_DOUBLINGS) && now - roundAt < SEARCH;
    NavigableSet<InFlightMessage> later = messages.tailSet(first, false);
    Optional<InFlightMessage> untried =
        later.stream()
            .takeWhile(ignored -> searches)
            .filter(message ->
                message.refusals == 0
                    && !isWrittenInOrder(message)
                    && message.sharesTopicWith(first))
            .findFirst();
    phase = untried.isPresent() ? Phase.PROBE_SENT : Phase.LAST_PROBE_SENT;
    // If no untried message was chosen, pick the newest of the least often refused messages. It
    // most likely lies beyond the run of bad records.
    untried
        .or(() ->
            later.descendingSet().stream()
                .filter(first::sharesTopicWith)
                .min(Comparator.comparingInt(message -> message.refusals)))
        .ifPresent(probe -> refused.sendAgain(List.of(probe)));
  }
}
