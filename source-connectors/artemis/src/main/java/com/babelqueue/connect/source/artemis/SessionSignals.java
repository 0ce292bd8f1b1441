package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.babelqueue.connect.source.flow.WakeupSignal;
import jakarta.jms.MessageConsumer;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Tells the engine's thread which consumers have messages, and when the session has ended. Makes no
 * JMS calls. Thread-safe.
 */
final class SessionSignals extends ConnectionLoss {
  final WakeupSignal signal = new WakeupSignal();

  /** The consumers that the broker has closed, until the engine's thread drops their queues. */
  final Queue<Closed> closed = new ConcurrentLinkedQueue<>();

  private final ArtemisFailures failures;

  /** The consumers that may have messages, in polling order; guarded by this. */
  private final Set<MessageConsumer> available = new LinkedHashSet<>();

  SessionSignals(ArtemisFailures failures) {
    this.failures = failures;
  }

  synchronized boolean hasAvailable() {
    return !available.isEmpty();
  }

  /** Removes and returns the next consumer that may have messages; null if none. */
  synchronized @Nullable MessageConsumer nextAvailable() {
    MessageConsumer next = available.isEmpty() ? null : available.iterator().next();
    available.remove(next);
    return next;
  }

  @Override
  protected void lost(@Nullable Throwable cause) {
    signal.fail(failures.inUse("the connection was lost", cause));
  }

  synchronized void setAvailable(MessageConsumer consumer) {
    available.add(consumer);
  }

  /** Wakes the engine's thread if a consumer may have messages. */
  void signalAvailable() {
    if (hasAvailable()) {
      signal.signal();
    }
  }

  @Override
  public void onConsumerClosed(MessageConsumer consumer, @Nullable Throwable cause) {
    closed.add(new Closed(consumer, cause));
    signal.wakeup();
  }

  /** A consumer that the broker has closed. */
  record Closed(MessageConsumer consumer, @Nullable Throwable cause) {
    BrokerException failure() {
      return BrokerException.unavailable(
          "the broker closed a consumer; check whether its queue was deleted", cause);
    }
  }
}
