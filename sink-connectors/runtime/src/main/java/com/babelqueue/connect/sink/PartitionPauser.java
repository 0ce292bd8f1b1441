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
 * Pauses partitions while the send backlog is at its limit, so that the consumer keeps polling but
 * reads nothing. Owned by the task thread.
 */
final class PartitionPauser {
  private static final int BLOCKED_FACTOR = 10;

  /**
   * The limit of messages that wait for blocked destinations. Each such message uses about 1 KB
   * more heap than {@link OutboundMessage#size} counts.
   */
  private static final int MAX_BLOCKED = 20_000;

  private final SinkTaskContext context;
  private final int maxMessages;
  private final int maxBlocked;
  private final long maxBytes;
  private final long maxBlockedBytes;
  private final SinkMetrics metrics;

  /** Whether other destinations could continue while one is blocked. */
  private final boolean severalDestinations;

  /** The individually paused partitions, each with the destination of its next record. */
  private final Map<TopicPartition, String> deferred = new HashMap<>();

  private boolean paused;

  PartitionPauser(SinkTaskContext context, SinkConfig config, SinkMetrics metrics) {
    this.context = context;
    this.maxMessages = SinkConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    this.maxBlocked = Math.max(maxMessages, Math.min(MAX_BLOCKED, BLOCKED_FACTOR * maxMessages));
    this.maxBytes = config.flowingBytes();
    this.maxBlockedBytes = config.blockedBytes();
    this.severalDestinations = config.chooser() != Chooser.SETTING;
    this.metrics = metrics;
    metrics.bounds(maxMessages, SinkConfig.MAX_IN_FLIGHT_BYTES.of(config));
  }

  /**
   * Pauses all partitions at the backlog limit, and resumes them at half the limit.
   *
   * @param flowing the backlog of working destinations
   * @param blocked the backlog of destinations that currently accept nothing
   */
  void update(Backlog flowing, Backlog blocked, Predicate<String> isBlocked) {
    List<TopicPartition> free =
        deferred.entrySet().stream()
            .filter(entry -> !isFull(twice(blocked)) || !isBlocked.test(entry.getValue()))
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
          array(
              context.assignment().stream()
                  .filter(partition -> !deferred.containsKey(partition))
                  .toList()));
    }
    Intake reading = metrics.blocked.equals(Stall.NONE) ? Intake.RECEIVING : Intake.BLOCKED;
    metrics.intake(paused || !deferred.isEmpty() ? Intake.BOUND_REACHED : reading);
  }

  /**
   * Whether the backlog of blocked destinations is full, so that further records for those
   * destinations must stay in Kafka.
   */
  boolean defers(Backlog blocked) {
    return severalDestinations && isFull(blocked);
  }

  /**
   * Pauses a partition and rewinds it to a record. The pause lasts until that record's destination
   * accepts messages or the blocked backlog shrinks.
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
   * Whether these backlogs allow further reads. Blocked destinations have a separate, larger
   * capacity in bytes and messages, so that they take no capacity from working destinations.
   */
  boolean hasCapacityFor(Backlog flowing, Backlog blocked) {
    // When a destination becomes blocked, its existing backlog counts as blocked, and may exceed
    // the limit for blocked destinations. The excess bytes count against the limit for working
    // destinations.
    return flowing.messages() < maxMessages
        && flowing.bytes() + Math.max(0, blocked.bytes() - maxBlockedBytes) < maxBytes
        && (severalDestinations ? blocked.messages() < maxBlocked + MAX_BLOCKED : !isFull(blocked));
  }

  /**
   * Gives newly assigned partitions the task's pause state, overriding any state that Connect
   * remembers.
   */
  void opened(Collection<TopicPartition> partitions) {
    if (paused) {
      context.pause(array(partitions));
    } else {
      context.resume(array(partitions));
    }
  }

  /**
   * Pauses or resumes a partition according to the backlog, after {@code SinkPause} has changed its
   * state.
   */
  void restore(TopicPartition partition) {
    opened(List.of(partition));
  }

  private static TopicPartition[] array(Collection<TopicPartition> partitions) {
    return partitions.toArray(new TopicPartition[0]);
  }
}
