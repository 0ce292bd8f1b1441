package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.internal.ClientInternals;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerInterceptor;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;

/**
 * Drops the message bodies that exceed the {@link ByteBudget}, before the client queues their
 * messages. Thread-safe.
 */
final class OverflowInterceptor implements ConsumerInterceptor<byte[]> {

  private final ByteBudget budget;
  private final ChunkPins pins;

  /**
   * The number of messages that are still in the client's queue or were discarded after an
   * overflow.
   */
  private final AtomicInteger waiting = new AtomicInteger();

  OverflowInterceptor(ByteBudget budget, ChunkPins pins) {
    this.pins = pins;
    this.budget = budget;
  }

  int waiting() {
    return Math.max(0, waiting.get());
  }

  /** Returns and resets the number of messages that the closed consumers requeued. */
  int consumersEnded() {
    return Math.max(0, waiting.getAndSet(0));
  }

  /**
   * Whether a message is unbatched or first in its batch. The byte budget may refuse only such a
   * message: batches are redelivered whole, so a truncated batch would never get through.
   */
  private static boolean startsEntry(Message<?> message) {
    return Position.of(message.getMessageId()).batchIndex() <= 0;
  }

  @Override
  public Message<byte[]> onArrival(Consumer<byte[]> consumer, Message<byte[]> message) {
    waiting.incrementAndGet();
    pins.arrived(message);
    if (startsEntry(message)) {
      budget.admit(message.size(), false);
    } else {
      budget.count(0, message.size(), false);
    }
    if (budget.hasOverflowed() && message.size() > 0) {
      ClientInternals.dropBody(message);
    }
    return message;
  }

  /** Counts a message taken from the client; returns false if its body may have been dropped. */
  boolean taken(Message<?> message) {
    budget.release(startsEntry(message) ? 1 : 0, message.size(), false);
    if (budget.hasOverflowed()) {
      return false;
    }
    waiting.decrementAndGet();
    return true;
  }

  @Override
  public Message<byte[]> beforeConsume(Consumer<byte[]> consumer, Message<byte[]> message) {
    return message;
  }

  @Override
  public void onAcknowledge(Consumer<byte[]> consumer, MessageId id, Throwable failure) {}

  @Override
  public void onAcknowledgeCumulative(Consumer<byte[]> consumer, MessageId id, Throwable failure) {}

  @Override
  public void onNegativeAcksSend(Consumer<byte[]> consumer, Set<MessageId> ids) {}

  @Override
  public void onAckTimeoutSend(Consumer<byte[]> consumer, Set<MessageId> ids) {}

  @Override
  public void close() {}
}
