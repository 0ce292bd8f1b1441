package com.babelqueue.connect.sink.sending;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.OutcomeQueue;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One attempt to send a message over one connection. Any thread may report the outcome; the task
 * thread applies it and owns everything else.
 */
final class SendAttempt implements Send {
  final PendingMessage pending;

  /** The monotonic time in ns when the message was passed to the sender. */
  final long sentAt;

  /** The attempt's position among all of the task's attempts. */
  final long number;

  /** Whether more messages were in flight before this one than a throttled broker takes soon. */
  private final boolean farAhead;

  private final SendPipeline pipeline;
  private final OutcomeQueue outcomes;

  /** Whether an outcome was reported. Set by the first reporting thread. */
  private final AtomicBoolean reported = new AtomicBoolean();

  SendAttempt(
      PendingMessage pending,
      long sentAt,
      long number,
      boolean farAhead,
      SendPipeline pipeline,
      OutcomeQueue outcomes) {
    this.pending = pending;
    this.sentAt = sentAt;
    this.number = number;
    this.farAhead = farAhead;
    this.pipeline = pipeline;
    this.outcomes = outcomes;
  }

  @Override
  public OutboundMessage message() {
    return pending.message;
  }

  @Override
  public RecordOrigin origin() {
    return pending.origin;
  }

  @Override
  public void sent() {
    report(() -> pipeline.sent(this));
  }

  @Override
  public void unrouted() {
    report(() -> pipeline.unrouted(this));
  }

  @Override
  public void retry(String reason) {
    report(() -> pipeline.retry(this, reason));
  }

  @Override
  public void retrySoon(String reason) {
    report(() -> pipeline.retrySoon(this, reason));
  }

  @Override
  public void unavailable(BrokerException failure) {
    report(() -> pipeline.unavailable(this, failure));
  }

  @Override
  public boolean throttled() {
    outcomes.add(pipeline::throttled);
    return !farAhead;
  }

  @Override
  public void unsent() {
    report(() -> pipeline.unsent(this));
  }

  @Override
  public void refused(String reason, String detail) {
    report(() -> pipeline.refused(this, new RecordError(reason, detail)));
  }

  @Override
  public void unroutable(String reason, String detail) {
    report(() -> pipeline.unroutable(this, new RecordError(reason, detail)));
  }

  @Override
  public void rejected(String reason, String detail) {
    report(() -> pipeline.rejected(this, new RecordError(reason, detail)));
  }

  private void report(OutcomeQueue.Outcome outcome) {
    if (reported.compareAndSet(false, true)) {
      outcomes.add(outcome);
    }
  }

  /** Hashes the sequence number, so that consecutive attempts are adjacent in hash sets. */
  @Override
  @SuppressWarnings("EqualsHashCode") // An attempt equals only itself.
  public int hashCode() {
    return Long.hashCode(pending.sequence);
  }

  /** Returns the record's position for senders' logs, never its content. */
  @Override
  public String toString() {
    return pending.origin.toString();
  }
}
