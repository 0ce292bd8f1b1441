package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.engine.InFlightMessage.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the later messages of a queue and topic after a record is refused, to keep their order
 * (SOURCE-18). All other messages go to the {@link RecordHandoff}. Dead letters need no order and
 * are never held back. Owned by the engine's thread.
 */
final class StoppedQueues {
  private final Map<Scope, StoppedQueue> stopped = new HashMap<>();

  /**
   * The queues for which a refused record holds back the messages of all topics; see {@link
   * #spansTopics}.
   */
  private final Set<String> queuesThatStopWhole = new HashSet<>();

  private final RecordHandoff handoff;
  private final boolean byTopic;
  private final LongSupplier ticker;

  /**
   * The queue and topic whose messages are held back together; an empty topic means all of the
   * queue's topics.
   */
  private record Scope(String queue, String topic) {}

  StoppedQueues(SourceConfig config, RecordHandoff handoff, LongSupplier ticker) {
    this.handoff = handoff;
    // Stop topics separately only if no transform renames topics: a routing transform may merge two
    // topics, whose records must then stay in order.
    this.byTopic =
        config.messagesChooseTopics() && ConnectorSettings.of(config).transforms().keepsTopic();
    this.ticker = ticker;
  }

  private Scope scopeOf(InFlightMessage message) {
    String queue = message.delivery().queue();
    return new Scope(
        queue, byTopic && !queuesThatStopWhole.contains(queue) ? message.chosenTopic() : "");
  }

  /**
   * Whether a refusal must stop this message's queue for all topics. The order of a FIFO group or
   * session holds across topics. A producer's batch is redelivered as a whole, so redelivering one
   * held-back message would repeat old records in other topics after newer ones.
   */
  private static boolean spansTopics(Delivery delivery) {
    return delivery.orderedGroup() != null || !delivery.batch().isEmpty();
  }

  /**
   * Notes that a queue has delivered a grouped or batched message, so that a refusal stops the
   * queue for all its topics. Call this before the message is mapped.
   */
  void received(Delivery delivery) {
    String name = delivery.queue();
    if (byTopic && spansTopics(delivery) && queuesThatStopWhole.add(name)) {
      for (var entry : Map.copyOf(stopped).entrySet()) {
        if (entry.getKey().queue().equals(name)) {
          stopped.remove(entry.getKey());
          stopped.computeIfAbsent(new Scope(name, ""), this::stop).absorb(entry.getValue());
        }
      }
    }
  }

  private @Nullable StoppedQueue stopOf(InFlightMessage message) {
    return stopped.isEmpty() ? null : stopped.get(scopeOf(message));
  }

  /** Gives Connect the records of those messages whose queue is not stopped. */
  void write(List<InFlightMessage> messages) {
    List<InFlightMessage> passing = new ArrayList<>(messages.size());
    for (InFlightMessage message : messages) {
      StoppedQueue queue = stopOf(message);
      if (queue == null || message.deadLetter) {
        passing.add(message);
      } else {
        message.stopped();
        queue.add(message);
      }
    }
    handoff.add(passing);
  }

  /**
   * Updates the stopped queues once Connect has acknowledged or refused a message's records, and
   * returns whether the message stays in a stopped queue.
   */
  boolean keeps(InFlightMessage message) {
    boolean written = message.isInKafka() && message.letterHeaders() == null;
    if (message.stopsItsQueue()) {
      stopped.computeIfAbsent(scopeOf(message), this::stop).messages.add(message);
    } else if (written && !stopped.isEmpty()) {
      stopped.values().forEach(queue -> queue.written(message));
    }
    StoppedQueue queue = stopOf(message);
    if (queue == null || !queue.messages.contains(message) || !(written || message.isRefused())) {
      remove(message);
      return false;
    }
    message.stopped();
    return true;
  }

  private StoppedQueue stop(Scope scope) {
    Predicate<InFlightMessage> affected =
        message -> !message.deadLetter && scopeOf(message).equals(scope);
    StoppedQueue queue = new StoppedQueue(ticker.getAsLong());
    handoff.unreportedMessages().filter(affected).forEach(queue::add);
    handoff.takeBack(affected).forEach(InFlightMessage::stopped);
    return queue;
  }

  void remove(InFlightMessage message) {
    StoppedQueue queue = stopOf(message);
    if (queue != null) {
      queue.messages.remove(message);
    }
  }

  /** Removes the messages that Kafka now has in order, and passes them to {@code done}. */
  void drainWritten(Consumer<InFlightMessage> done) {
    for (StoppedQueue queue : stopped.values()) {
      for (InFlightMessage next = queue.pollWritten(); next != null; next = queue.pollWritten()) {
        done.accept(next);
      }
    }
    stopped.values().removeIf(queue -> queue.isOver(ticker.getAsLong()));
  }

  void advance(RefusedMessages refused) {
    for (StoppedQueue queue : stopped.values()) {
      queue.messages.stream()
          .filter(message -> (!message.isOpen() || message.hasLostLock()) && !handoff.has(message))
          .toList()
          .forEach(refused::lost);
      // Stop once a message leaves the queue, since the next message may already be in Kafka and
      // need only an acknowledgement.
      int size = queue.messages.size();
      while (queue.messages.size() == size && nanosToDue(queue) <= 0) {
        queue.advance(refused, ticker.getAsLong());
      }
    }
    stopped.values().removeIf(queue -> queue.isOver(ticker.getAsLong()));
  }

  /** Nanoseconds until a step is due; {@link Long#MAX_VALUE} if none is. */
  long nanosToDue() {
    return stopped.values().stream().mapToLong(this::nanosToDue).min().orElse(Long.MAX_VALUE);
  }

  /**
   * Nanoseconds until this queue's next step. No step is due while Connect is not polling, since
   * Connect also reports records as refused while the task stops (CONNECT-2).
   */
  private long nanosToDue(StoppedQueue queue) {
    boolean ready =
        handoff.isPolled()
            && !handoff.hasFailed()
            && !queue.messages.isEmpty()
            && queue.messages.stream().allMatch(message -> message.state() == State.STOPPED);
    return ready ? queue.nanosToDue(ticker.getAsLong()) : Long.MAX_VALUE;
  }

  boolean isEmpty() {
    return stopped.values().stream().allMatch(queue -> queue.messages.isEmpty());
  }

  /**
   * Returns the queues to stop fetching from: those in backoff with several waiting messages. The
   * result is empty until these messages use a quarter of the in-flight limits.
   */
  Set<String> queuesToPause(InFlightMessages inFlight) {
    Map<String, LongSummaryStatistics> sizes = new HashMap<>();
    stopped.forEach((scope, queue) -> {
      if (queue.backingOff) {
        var ofQueue = sizes.computeIfAbsent(scope.queue(), name -> new LongSummaryStatistics());
        queue.messages.forEach(message -> ofQueue.accept(message.delivery().size()));
      }
    });
    // Do not pause a queue with only one waiting message, since its next message is needed as a
    // probe.
    sizes.values().removeIf(ofQueue -> ofQueue.getCount() <= 1);
    LongSummaryStatistics all = new LongSummaryStatistics();
    sizes.values().forEach(all::combine);
    return inFlight.areMostlyTakenBy(2 * (int) all.getCount(), 2 * all.getSum())
        ? sizes.keySet()
        : Set.of();
  }

  /**
   * Names the first message of a stopped queue that is in backoff, for {@code status}; empty if
   * there is no such queue.
   */
  String describe() {
    return stopped.values().stream()
        .filter(queue -> queue.backingOff && !queue.messages.isEmpty())
        .map(queue -> queue.messages.first())
        .map(head -> head + ", for topic " + head.refusedTopic)
        .findFirst()
        .orElse("");
  }
}
