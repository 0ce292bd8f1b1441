package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.babelqueue.connect.source.flow.WakeupSignal;
import jakarta.jms.MessageConsumer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells the engine's thread which consumers have messages, and that the session is over. No JMS
 * call is made here. Thread-safe.
 */
final class SessionSignals extends ConnectionLoss {
  final WakeupSignal signal = new WakeupSignal();

  private final ArtemisFailures failures;

  /** Consumers that may have something, in the order of their turns; guarded by this. */
  private final Set<MessageConsumer> available = new LinkedHashSet<>();

  SessionSignals(ArtemisFailures failures) {
    this.failures = failures;
  }

  synchronized boolean hasAvailable() {
    return !available.isEmpty();
  }

  /** The next consumer that may have something; null when none has said so. */
  synchronized @Nullable MessageConsumer nextAvailable() {
    MessageConsumer next = available.isEmpty() ? null : available.iterator().next();
    available.remove(next);
    return next;
  }

  @Override
  protected void lost(@Nullable Throwable cause) {
    signal.fail(failures.inUse("the connection was lost", cause));
  }

  /** Gives a consumer a turn, unless it is waiting for one. */
  synchronized void setAvailable(MessageConsumer consumer) {
    available.add(consumer);
  }

  /** Wakes the engine's thread if there is something to take. */
  void signalAvailable() {
    if (hasAvailable()) {
      signal.signal();
    }
  }

  @Override
  public void onConsumerClosed(MessageConsumer consumer, @Nullable Throwable cause) {
    signal.fail(
        BrokerException.unavailable(
            "the broker closed the consumer of a queue, which may have been deleted", cause));
  }
}
