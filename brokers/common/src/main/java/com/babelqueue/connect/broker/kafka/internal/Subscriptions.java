package com.babelqueue.connect.broker.kafka.internal;

import static com.babelqueue.connect.broker.kafka.internal.PrivateFields.fieldOf;
import static com.babelqueue.connect.broker.kafka.internal.PrivateFields.method;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import com.babelqueue.connect.broker.kafka.internal.TaskConsumer.Position;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer's state of its partitions. Kafka renames the class that holds it, so only the members'
 * names are known here. The state's own lock keeps the consumer's network thread from changing it
 * during a call.
 */
final class Subscriptions {
  private final Object state;
  private final Method assigned;
  private final Method endOffset;
  private final Method isPaused;
  private final Method hasPosition;
  private final Method position;
  private final Method lead;
  private final Field offset;
  private final Field offsetEpoch;

  /** Looks up all members, so that a missing one shows at once. */
  Subscriptions(Object state) throws ReflectiveOperationException {
    this.state = state;
    assigned = method(state, "assignedPartitions");
    endOffset = method(state, "partitionEndOffset", TopicPartition.class, IsolationLevel.class);
    isPaused = method(state, "isPaused", TopicPartition.class);
    hasPosition = method(state, "hasValidPosition", TopicPartition.class);
    position = method(state, "position", TopicPartition.class);
    lead = method(state, "partitionLead", TopicPartition.class);
    offset = fieldOf(position.getReturnType(), "offset");
    offsetEpoch = fieldOf(position.getReturnType(), "offsetEpoch");
  }

  /** See {@link TaskConsumer#openTransactions}. */
  Map<TopicPartition, Long> openTransactions() throws ReflectiveOperationException {
    Map<TopicPartition, Long> open = new HashMap<>();
    synchronized (state) {
      for (Object partition : (Set<?>) assigned.invoke(state)) {
        if (endOffset.invoke(state, partition, READ_COMMITTED) instanceof Long stable
            && endOffset.invoke(state, partition, READ_UNCOMMITTED) instanceof Long end
            && !(Boolean) isPaused.invoke(state, partition)
            && (Boolean) hasPosition.invoke(state, partition)) {
          long next = offset.getLong(position.invoke(state, partition));
          if (stable <= next && next < end) {
            open.put((TopicPartition) partition, stable);
          }
        }
      }
    }
    return open;
  }

  /**
   * See {@link TaskConsumer#positions}.
   *
   * @param polled the partitions of which the last poll had records
   */
  Map<TopicPartition, Position> positions(
      Collection<TopicPartition> partitions, Set<TopicPartition> polled)
      throws ReflectiveOperationException {
    Map<TopicPartition, Position> positions = new HashMap<>();
    synchronized (state) {
      for (TopicPartition partition : partitions) {
        if ((Boolean) hasPosition.invoke(state, partition)) {
          Object at = position.invoke(state, partition);
          long next = offset.getLong(at);
          long logStart = lead.invoke(state, partition) instanceof Long known ? next - known : -1;
          // Only a fetched position has a leader epoch. A Kafka-compatible service may send none.
          boolean fetched =
              polled.contains(partition) || ((Optional<?>) offsetEpoch.get(at)).isPresent();
          positions.put(partition, new Position(next, logStart, fetched));
        }
      }
    }
    return positions;
  }
}
