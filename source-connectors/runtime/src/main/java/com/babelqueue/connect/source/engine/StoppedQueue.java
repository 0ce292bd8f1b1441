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
 * The unacknowledged messages of a queue after a refusal, and which of them is written next
 * (SOURCE-18).
 *
 * <p>Connect does not say whether a record or an outage is to blame. So each round tries the first
 * message, the head, and if that is refused, a later one of its topic as a probe. If Kafka takes
 * the probe and then refuses the head again, the head is blamed. If it takes neither, the queue
 * waits. Owned by the engine's thread.
 */
final class StoppedQueue {
  /** Rounds are 1 s to 32 s apart. */
  private static final int DOUBLINGS = 5;

  /** For so long a round may probe one untried message after another. */
  private static final long SEARCH = Duration.ofSeconds(2).toNanos();

  /** The step of a round that was last begun. */
  private enum Step {
    NONE,
    HEAD,
    PROBE,
    LAST_PROBE,
    DEAD_LETTER,
    WAIT
  }

  final NavigableSet<InFlightMessage> messages = new TreeSet<>(InFlightMessage.AS_RECEIVED);

  /** Whether a round has ended in vain since a record was last written. */
  boolean waited;

  /** Whether a record was refused since then. */
  private boolean refusing = true;

  /** The last that was acknowledged. What Kafka took before it has to be written again. */
  private @Nullable InFlightMessage previous;

  private Step step = Step.NONE;
  private @Nullable InFlightMessage head;

  /** Whether the head's topic has taken another record since the head was last sent. */
  private boolean topicWorks;

  /** Whether that was so before its latest attempt. */
  private boolean lastChance;

  /** Ticker value. */
  private long headSince;

  /** Ticker value at which this round began, or during a wait that of the next. */
  private long roundAt;

  void add(InFlightMessage message) {
    // It is the first possible probe, or cannot wait.
    if (step == Step.WAIT && (messages.size() == 1 || !message.mayAwaitKafka())) {
      step = Step.NONE;
    }
    messages.add(message);
  }

  /** Kafka has taken an ordinary record, of whichever queue. */
  void written(InFlightMessage message) {
    topicWorks |= head != null && overtook(message, head);
  }

  private static boolean overtook(@Nullable InFlightMessage other, InFlightMessage refused) {
    return other != null
        && other.isWritten()
        && refused.isRefused()
        && other.takenAs() > refused.takenAs()
        && other.sharesTopicWith(refused);
  }

  /** Removes the first message if Kafka has it behind all earlier ones; otherwise returns null. */
  @Nullable InFlightMessage pollWritten() {
    if (messages.isEmpty() || !messages.first().isOpen() || !isWrittenInOrder(messages.first())) {
      return null;
    }
    head = null;
    refusing = false;
    waited = false;
    previous = messages.pollFirst();
    return previous;
  }

  private boolean isWrittenInOrder(InFlightMessage message) {
    return message.state() == State.STOPPED && message.isWritten() && isSentInOrder(message);
  }

  private boolean isSentInOrder(InFlightMessage message) {
    return message.takenAs() > (previous == null ? 0 : previous.takenAs());
  }

  /** A stop outlasts a lost connection, so that redeliveries do not all go to Connect at once. */
  boolean isOver() {
    return messages.isEmpty() && !refusing;
  }

  /** Takes the next step. There must be messages, and none of them with Connect. */
  void advance(DeliveryProcessor processor, long now) {
    InFlightMessage first = messages.first();
    if (first.isRefusedAlone() && !processor.awaitsKafka()) {
      blame(processor, first);
    } else if (!refusing && !first.alone && !isSentInOrder(first)) {
      List<InFlightMessage> run = messages.stream().takeWhile(one -> !one.alone).toList();
      if (run.size() == messages.size()) {
        messages.clear();
      }
      processor.writeAgain(run);
    } else if (!first.equals(head)) {
      begin(first, now);
    } else if (step == Step.HEAD && !first.isRefusedAlone()) {
      processor.writeAgain(List.of(first));
    } else if (step == Step.HEAD && lastChance) {
      blame(processor, first);
    } else if (topicWorks || step == Step.NONE || (step == Step.WAIT && roundAt - now <= 0)) {
      lastChance = topicWorks;
      topicWorks = false;
      step = Step.HEAD;
      roundAt = now;
      processor.writeAgain(List.of(first));
    } else if (step == Step.HEAD || step == Step.PROBE) {
      probe(first, now).ifPresent(probe -> processor.writeAgain(List.of(probe)));
    } else if (step == Step.LAST_PROBE) {
      step = Step.DEAD_LETTER;
      if (now - headSince >= DeliveryProcessor.HOLD.toNanos()) {
        processor.overdue(first);
      }
    } else if (step == Step.DEAD_LETTER) {
      Duration delay =
          HeldMessages.FIRST_DELAY.multipliedBy(1L << Math.min(first.retries++, DOUBLINGS));
      step = Step.WAIT;
      waited = true;
      roundAt = now + delay.toNanos();
      processor.awaitKafka(List.copyOf(messages), delay);
    }
  }

  /** Nanoseconds until {@link #advance} has something to do. */
  long nanosToDue(long now) {
    return step == Step.WAIT && !topicWorks && messages.first().equals(head) ? roundAt - now : 0;
  }

  private void begin(InFlightMessage first, long now) {
    if (head == null
        || !first.delivery().isRedelivered()
        || !Identity.of(head.delivery()).equals(Identity.of(first.delivery()))) {
      headSince = now;
    }
    head = first;
    step = Step.NONE;
    refusing = true;
    // A neighbour that Kafka has just taken saves a probe, which might be a duplicate.
    InFlightMessage next = messages.higher(first);
    topicWorks = !waited && overtook(next == null ? previous : next, first);
  }

  private void blame(DeliveryProcessor processor, InFlightMessage first) {
    head = null;
    refusing = false;
    waited = false;
    processor.blamed(first);
  }

  /**
   * A probe overtakes the head if an outage ends just before it, so the rounds of a short outage,
   * after the first, have only one.
   */
  private Optional<InFlightMessage> probe(InFlightMessage first, long now) {
    boolean searches = (!waited || first.retries > DOUBLINGS) && now - roundAt < SEARCH;
    NavigableSet<InFlightMessage> later = messages.tailSet(first, false);
    Optional<InFlightMessage> untried =
        later.stream()
            .takeWhile(one -> searches)
            .filter(
                one -> one.refusals == 0 && !isWrittenInOrder(one) && one.sharesTopicWith(first))
            .findFirst();
    step = untried.isPresent() ? Step.PROBE : Step.LAST_PROBE;
    // The newest is the likeliest to lie beyond a run of bad records.
    return untried.or(
        () ->
            later.descendingSet().stream()
                .filter(first::sharesTopicWith)
                .min(Comparator.comparingInt(one -> one.refusals)));
  }
}
