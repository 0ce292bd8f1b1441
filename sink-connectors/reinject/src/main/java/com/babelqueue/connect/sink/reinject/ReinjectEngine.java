package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.metrics.SinkPause;
import java.time.Clock;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Runs a task in mode retry. While records wait for their delay, it pauses their partitions instead
 * of blocking the consumer's poll (REI-7). It sets Connect's poll timeout to when the next record
 * is due. Owned by the task thread.
 */
final class ReinjectEngine implements TaskEngine {
  /** The poll interval for write results. */
  private static final long WRITING_MS = 50;

  /** The maximum poll timeout, so that a forward clock jump is noticed. */
  private static final long IDLE_MS = 5_000;

  /** How long writes in flight may delay a commit. */
  private static final long COMMIT_WAIT_MS = 2_000;

  private final SinkTaskContext context;
  private final SinkPause pause;
  private final ParkedRecords parked;
  private final Clock clock;
  private final Set<TopicPartition> paused = new HashSet<>();

  ReinjectEngine(
      SinkTaskContext context, BooleanSupplier connectorPaused, ParkedRecords parked, Clock clock) {
    this.context = context;
    this.pause = new SinkPause(context, connectorPaused);
    this.parked = parked;
    this.clock = clock;
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    // Connect keeps a partition paused if it was paused in an earlier assignment.
    context.resume(partitions.toArray(new TopicPartition[0]));
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    parked.settle();
    if (records.isEmpty() && pause.isPaused()) {
      pause.awaitResume(parked::isHeld, paused::remove);
    } else {
      parked.take(pause.resume(records, paused::remove));
      parked.write();
      hold();
    }
    context.timeout(untilNext());
  }

  private void hold() {
    for (TopicPartition partition : context.assignment()) {
      boolean held = parked.isHeld(partition);
      if (held && paused.add(partition)) {
        context.pause(partition);
      } else if (!held && paused.remove(partition)) {
        context.resume(partition);
      }
    }
  }

  private long untilNext() {
    long now = clock.millis();
    long due = parked.nextDue().orElse(now + IDLE_MS);
    long wait = due - now;
    return Math.max(1, Math.min(wait < 1 || parked.isWriting() ? WRITING_MS : wait, IDLE_MS));
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> consumed) {
    parked.awaitWrites(COMMIT_WAIT_MS);
    // Set the poll timeout again: if pausing the connector triggered this commit, Connect has
    // discarded the last timeout (CONNECT-32).
    context.timeout(1);
    pause.notePositions(consumed);
    return parked.committable(consumed);
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    paused.removeAll(partitions);
    pause.forget(partitions);
    parked.forget(partitions);
  }
}
