package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.sink.reinject.Reinjection.Decision;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Holds one retry-topic partition's records, in order, until Kafka acknowledges their write to the
 * work topic (REI-6, REI-7). Owned by the task thread.
 *
 * <p>After a failed write, no write starts until all writes in flight have their result. The failed
 * records then return to the front, in order. So no result of an earlier attempt can arrive during
 * a retry.
 */
final class ParkedPartition {
  private final TopicPartition at;

  /** The records that await a write or a retry, in order. */
  private final Deque<Parked> waiting = new ArrayDeque<>();

  /**
   * The records passed to the producer, in order. Acknowledged records are removed from the front
   * only.
   */
  private final Deque<Parked> writing = new ArrayDeque<>();

  /** How many records in {@link #writing} have no result yet. */
  private int unresolved;

  /** Whether a write in {@link #writing} has failed. */
  private boolean failing;

  ParkedPartition(TopicPartition at) {
    this.at = at;
  }

  TopicPartition at() {
    return at;
  }

  void add(long offset, Decision decision) {
    waiting.add(new Parked(this, offset, decision));
  }

  /**
   * Returns the next record to write, or null if none waits or a write has failed while others are
   * still in flight.
   */
  @Nullable Parked next() {
    return failing ? null : waiting.peek();
  }

  /** Moves the next record from waiting to writing. */
  Parked begin() {
    Parked parked = waiting.remove();
    parked.state = State.WRITING;
    writing.add(parked);
    unresolved++;
    return parked;
  }

  void done(Parked parked) {
    parked.state = State.DONE;
    resolved();
  }

  /** Marks a write as failed, so that it is retried. */
  void failed(Parked parked) {
    parked.state = State.FAILED;
    failing = true;
    resolved();
  }

  private void resolved() {
    unresolved--;
    while (!writing.isEmpty() && writing.peek().state == State.DONE) {
      writing.remove();
    }
    if (failing && unresolved == 0) {
      putBack();
    }
  }

  private void putBack() {
    while (!writing.isEmpty()) {
      Parked parked = writing.removeLast();
      if (parked.state == State.FAILED) {
        parked.state = State.WAITING;
        waiting.push(parked);
      }
    }
    failing = false;
  }

  /** Whether the partition must stay paused, since records await a write or retry. */
  boolean isHeld() {
    return !waiting.isEmpty() || failing;
  }

  boolean isWriting() {
    return unresolved > 0;
  }

  int size() {
    return waiting.size() + writing.size();
  }

  /**
   * Returns the offset to commit: the lowest offset of an unwritten record. A later record can have
   * a lower offset, since a consumer rewinds if a log was truncated or recreated.
   *
   * @param consumed the offset that Connect proposes to commit
   */
  long committable(long consumed) {

    return Stream.concat(writing.stream(), waiting.stream())
        .filter(parked -> parked.state != State.DONE)
        .mapToLong(parked -> parked.offset)
        .reduce(consumed, Math::min);
  }

  private enum State {
    WAITING,
    WRITING,
    DONE,
    FAILED
  }

  static final class Parked {
    private final ParkedPartition partition;
    private final long offset;
    private final Decision decision;
    private State state = State.WAITING;

    Parked(ParkedPartition partition, long offset, Decision decision) {
      this.partition = partition;
      this.offset = offset;
      this.decision = decision;
    }

    ParkedPartition partition() {
      return partition;
    }

    Decision decision() {
      return decision;
    }

    @Override
    public String toString() {
      return "topic "
          + partition.at.topic()
          + ", partition "
          + partition.at.partition()
          + ", offset "
          + offset;
    }
  }
}
