package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The way into the {@link RecordHandoff}, which a refusal closes for its queue (SOURCE-18). Dead
 * letters have no order to keep, and pass. Owned by the engine's thread.
 */
final class StoppedQueues {
  private final Map<String, StoppedQueue> stopped = new HashMap<>();
  private final RecordHandoff handoff;
  private final LongSupplier ticker;

  StoppedQueues(RecordHandoff handoff, LongSupplier ticker) {
    this.handoff = handoff;
    this.ticker = ticker;
  }

  /** Gives Connect the records of those messages whose queue is not stopped. */
  void write(List<InFlightMessage> messages) {
    List<InFlightMessage> passing = new ArrayList<>(messages.size());
    for (InFlightMessage message : messages) {
      StoppedQueue queue = stopped.get(message.delivery().queue());
      if (queue == null || message.deadLetter) {
        passing.add(message);
      } else {
        message.stopped();
        queue.add(message);
      }
    }
    handoff.add(passing);
  }

  /** Takes a message that Connect is done with, and returns whether it stays in a stopped queue. */
  boolean keeps(InFlightMessage message) {
    String name = message.delivery().queue();
    boolean written = message.isInKafka() && !message.wasSentAsLetter();
    if (message.stopsItsQueue()) {
      stopped.computeIfAbsent(name, this::stop).messages.add(message);
    } else if (written && !stopped.isEmpty()) {
      stopped.values().forEach(queue -> queue.written(message));
    }
    StoppedQueue queue = stopped.get(name);
    if (queue == null || !queue.messages.contains(message) || !(written || message.isRefused())) {
      remove(message);
      return false;
    }
    message.stopped();
    return true;
  }

  private StoppedQueue stop(String name) {
    Predicate<InFlightMessage> affected =
        one -> !one.deadLetter && one.delivery().queue().equals(name);
    StoppedQueue queue = new StoppedQueue();
    handoff.unreportedMessages().filter(affected).forEach(queue::add);
    handoff.takeBack(affected).forEach(InFlightMessage::stopped);
    return queue;
  }

  void remove(InFlightMessage message) {
    StoppedQueue queue = stopped.get(message.delivery().queue());
    if (queue != null) {
      queue.messages.remove(message);
    }
  }

  /** Gives out the messages that Kafka now has in their order. */
  void drainWritten(Consumer<InFlightMessage> done) {
    for (StoppedQueue queue : stopped.values()) {
      for (InFlightMessage one = queue.pollWritten(); one != null; one = queue.pollWritten()) {
        done.accept(one);
      }
    }
    stopped.values().removeIf(StoppedQueue::isOver);
  }

  /** Has each queue take its next step, if that is due. */
  void advance(DeliveryProcessor processor) {
    for (StoppedQueue queue : stopped.values()) {
      queue.messages.stream()
          .filter(one -> (!one.isOpen() || one.lockLost) && !handoff.has(one))
          .toList()
          .forEach(processor::lost);
      // One head at a time, since the next may only have to be acknowledged.
      int size = queue.messages.size();
      while (queue.messages.size() == size && nanosToDue(queue) <= 0) {
        queue.advance(processor, ticker.getAsLong());
      }
    }
    stopped.values().removeIf(StoppedQueue::isOver);
  }

  /** Nanoseconds until a step is due; {@link Long#MAX_VALUE} if none is. */
  long nanosToDue() {
    return stopped.values().stream().mapToLong(this::nanosToDue).min().orElse(Long.MAX_VALUE);
  }

  /**
   * Without polls the task may be stopping, which makes Connect report refusals too (CONNECT-2).
   */
  private long nanosToDue(StoppedQueue queue) {
    boolean ready =
        handoff.isPolled()
            && !handoff.hasFailed()
            && !queue.messages.isEmpty()
            && queue.messages.stream().allMatch(one -> one.state() == State.STOPPED);
    return ready ? queue.nanosToDue(ticker.getAsLong()) : Long.MAX_VALUE;
  }

  boolean isEmpty() {
    return stopped.values().stream().allMatch(queue -> queue.messages.isEmpty());
  }

  /** The queues that wait and have a probe, once they take a quarter of the limits together. */
  Set<String> crowding(InFlightMessages inFlight) {
    Set<String> names = new HashSet<>();
    int count = 0;
    long bytes = 0;
    for (var entry : stopped.entrySet()) {
      Set<InFlightMessage> messages = entry.getValue().messages;
      if (entry.getValue().waited && messages.size() > 1) {
        names.add(entry.getKey());
        count += messages.size();
        bytes += messages.stream().mapToLong(one -> one.delivery().size()).sum();
      }
    }
    return inFlight.areMostlyTakenBy(2 * count, 2 * bytes) ? names : Set.of();
  }

  /** Names the head of a queue that waits, for {@code status}; empty if none does. */
  String describe() {
    return stopped.values().stream()
        .filter(queue -> queue.waited && !queue.messages.isEmpty())
        .map(queue -> queue.messages.first())
        .map(head -> head + ", for topic " + head.refusedTopic)
        .findFirst()
        .orElse("");
  }
}
