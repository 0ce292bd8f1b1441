package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.metrics.Intake;
import com.babelqueue.connect.broker.metrics.Stall;
import com.babelqueue.connect.sink.sending.Backlog;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Stops Connect from reading on while too much waits to be sent, without keeping the consumer from
 * polling. Owned by the task's thread.
 */
final class BackPressure {
  private static final int MORE_BLOCKED = 10;

  /** Each takes about a kilobyte beside the bytes that are counted. */
  private static final int MOST_BLOCKED = 20_000;

  private final SinkTaskContext context;
  private final int maxMessages;
  private final int maxBlocked;
  private final long maxBytes;
  private final long maxBlockedBytes;
  private final SinkMetrics metrics;

  /** Whether there are destinations that could go on beside a blocked one. */
  private final boolean severalDestinations;

  /** Partitions that are paused on their own, each with the destination of its next record. */
  private final Map<TopicPartition, String> deferred = new HashMap<>();

  private boolean paused;

  BackPressure(SinkTaskContext context, SinkConfig config, SinkMetrics metrics) {
    this.context = context;
    this.maxMessages = SinkConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    this.maxBlocked = Math.max(maxMessages, Math.min(MOST_BLOCKED, MORE_BLOCKED * maxMessages));
    this.maxBytes = config.flowingBytes();
    this.maxBlockedBytes = config.blockedBytes();
    this.severalDestinations = config.chooser() != Chooser.SETTING;
    this.metrics = metrics;
    metrics.bounds(maxMessages, SinkConfig.MAX_IN_FLIGHT_BYTES.of(config));
  }

  /**
   * Pauses from the bound on, and resumes at half of it.
   *
   * @param flowing what waits for its turn
   * @param blocked what waits for destinations that take nothing now
   */
  void update(Backlog flowing, Backlog blocked, Predicate<String> isBlocked) {
    List<TopicPartition> free =
        deferred.entrySet().stream()
            .filter(one -> !isFull(twice(blocked)) || !isBlocked.test(one.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    forget(free);
    if (!paused && !free.isEmpty()) {
      context.resume(array(free));
    }
    if (!paused && !hasCapacityFor(flowing, blocked)) {
      paused = true;
      context.pause(array(context.assignment()));
    } else if (paused && hasCapacityFor(twice(flowing), blocked)) {
      paused = false;
      context.resume(
          array(context.assignment().stream().filter(one -> !deferred.containsKey(one)).toList()));
    }
    Intake reading = metrics.blocked.equals(Stall.NONE) ? Intake.RECEIVING : Intake.BLOCKED;
    metrics.intake(paused || !deferred.isEmpty() ? Intake.BOUND_REACHED : reading);
  }

  /** Whether further records for blocked destinations have to stay in Kafka. */
  boolean defers(Backlog blocked) {
    return severalDestinations && isFull(blocked);
  }

  /**
   * Pauses a partition before a record, until its destination takes messages or capacity is free.
   */
  void defer(RecordOrigin next, String destination) {
    deferred.put(next.partition(), destination);
    context.offset(next.partition(), next.offset());
    context.pause(next.partition());
  }

  void forget(Collection<TopicPartition> partitions) {
    partitions.forEach(deferred::remove);
  }

  private boolean isFull(Backlog blocked) {
    return blocked.messages() >= maxBlocked || blocked.bytes() >= maxBlockedBytes;
  }

  private static Backlog twice(Backlog backlog) {
    return new Backlog(2 * backlog.messages() - 1, 2 * backlog.bytes() - 1);
  }

  /**
   * Whether more may be read while so much waits. What is blocked has capacity of its own, so that
   * it takes none from others: more bytes than they have, and many more messages.
   */
  boolean hasCapacityFor(Backlog flowing, Backlog blocked) {
    // A destination that becomes blocked brings its backlog along, beyond the limit of those.
    return flowing.messages() < maxMessages
        && flowing.bytes() + Math.max(0, blocked.bytes() - maxBlockedBytes) < maxBytes
        && (severalDestinations
            ? blocked.messages() < maxBlocked + MOST_BLOCKED
            : !isFull(blocked));
  }

  /** Partitions that were just assigned begin like the others, whatever Connect remembers. */
  void opened(Collection<TopicPartition> partitions) {
    if (paused) {
      context.pause(array(partitions));
    } else {
      context.resume(array(partitions));
    }
  }

  /** Pauses a partition again, if need be, that was resumed during the connector's pause. */
  void restore(TopicPartition partition) {
    opened(List.of(partition));
  }

  private static TopicPartition[] array(Collection<TopicPartition> partitions) {
    return partitions.toArray(new TopicPartition[0]);
  }
}
