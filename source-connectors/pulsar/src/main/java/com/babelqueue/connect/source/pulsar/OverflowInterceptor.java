package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.source.PrefetchedBytes;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.util.Set;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerInterceptor;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.impl.MessageImpl;

/**
 * Frees the bodies that {@link PrefetchedBytes} has no room for, before the client queues their
 * messages. Thread-safe.
 */
record OverflowInterceptor(PrefetchedBytes prefetched) implements ConsumerInterceptor<byte[]> {

  /** The cluster delivers a producer's batch whole; cut short, its end would never get through. */
  private static boolean isApart(Message<?> message) {
    return Position.of(message.getMessageId()).batchIndex() <= 0;
  }

  @Override
  public Message<byte[]> onArrival(Consumer<byte[]> consumer, Message<byte[]> message) {
    if (!prefetched.keeps(message.size(), isApart(message)) && message.size() > 0) {
      ((MessageImpl<?>) message).getDataBuffer().clear().capacity(0);
    }
    return message;
  }

  /** Counts a message that was taken from the client; returns whether it surely has its body. */
  boolean taken(Message<?> message) {
    prefetched.taken(message.size(), isApart(message));
    return !prefetched.hasOverflowed();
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
