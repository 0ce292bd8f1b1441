package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.retry.Backoff;
import com.babelqueue.connect.broker.retry.OutageLog;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The writes to one topic, in record order. After a failure they wait until all writes in flight
 * have a result and the backoff is over. Owned by the task thread.
 */
final class TopicWrites {
  private static final EscapingLogger LOG = EscapingLogger.of(TopicWrites.class);

  private final String task;
  private final String name;
  private final Backoff backoff;
  private final OutageLog outage;
  private final PriorityQueue<KafkaWrites.Write> waiting =
      new PriorityQueue<>(Comparator.comparingLong(KafkaWrites.Write::sequence));

  private int inFlight;
  private boolean held;

  /**
   * The monotonic time in ns at which the backoff ends; meaningless unless {@link #held} is true.
   */
  private long heldUntil;

  TopicWrites(String task, String name, Backoff backoff) {
    this.task = task;
    this.name = name;
    this.backoff = backoff;
    this.outage = new OutageLog(LOG, "Task " + task + " still cannot write to topic " + name);
  }

  String name() {
    return name;
  }

  void add(KafkaWrites.Write write) {
    waiting.add(write);
  }

  void remove(KafkaWrites.Write write) {
    waiting.remove(write);
  }

  /** Takes the next write to start; null if there is none or it must wait. */
  KafkaWrites.@Nullable Write next(long now) {
    if (waiting.isEmpty() || (held && (inFlight > 0 || now - heldUntil < 0))) {
      return null;
    }
    held = false;
    inFlight++;
    return waiting.remove();
  }

  void written() {
    inFlight--;
    if (!held && backoff.failures() > 0) {
      LOG.info(
          "Task {} can write to topic {} again after {} failures", task, name, backoff.failures());
      backoff.reset();
      outage.end();
    }
  }

  /**
   * Classifies a failure as retriable or fatal ({@link Backoff#judge}); call this before {@link
   * #failed}.
   */
  BrokerException judge(BrokerException failure) {
    return backoff.judge(failure);
  }

  /**
   * Records a failed write that will be retried. Writes that were in flight together advance the
   * backoff only once.
   */
  void failed(long now, BrokerException failure) {
    inFlight--;
    if (held) {
      return;
    }
    if (outage.failed(failure, now)) {
      LOG.warn(
          "Task {} could not write a retry or dead letter to Kafka and will try again; the record's offset stays uncommitted: {}",
          task,
          failure.getMessage());
    }
    held = true;
    heldUntil = now + backoff.next().toNanos();
  }

  /** Records a failed write that will not be retried. */
  void abandoned() {
    inFlight--;
  }

  boolean isIdle() {
    return waiting.isEmpty() && inFlight == 0;
  }
}
