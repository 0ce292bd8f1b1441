package com.babelqueue.connect.broker.pulsar.internal;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.impl.ConsumerImpl;
import org.apache.pulsar.client.impl.MultiTopicsConsumerImpl;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Resizes the client's receiver queue for one subscription. The queue size determines how many flow
 * permits the broker gets. This class uses internals of the bundled client, since the only public
 * alternative, auto-scaling, has no limit across topics.
 *
 * <p>Guarded by the receiver's lock.
 */
public final class ClientQueue {
  private final ClientInternals internals = new ClientInternals();
  private ReceiverQueues sizes;
  private int partitions;
  private int share;

  /** The consumer, or null until it has subscribed. */
  private @Nullable Consumer<byte[]> consumer;

  private boolean delivered;

  /**
   * The time of the consumer's last disconnect, as seen at the last {@link #resize}; -1 if it was
   * not connected then.
   */
  private long lastDisconnect = -1;

  /**
   * Sizes the queues to prefetch about {@code share} messages; see {@link ReceiverQueues#within}.
   */
  public ClientQueue(int share, int partitions) {
    this.sizes = ReceiverQueues.within(share, partitions);
    this.share = share;
    this.partitions = partitions;
  }

  public void subscribed(Consumer<byte[]> by) {
    consumer = by;
  }

  /** The receiver queue size of each partition or unpartitioned topic. */
  public int size() {
    return sizes.size();
  }

  /** The most messages that all receiver queues hold together. */
  public int reserve() {
    return sizes.reserve();
  }

  /** Returns how many more messages the queues can hold than at their minimum size. */
  public int extra() {
    return sizes.reserve() - ReceiverQueues.least(partitions);
  }

  /**
   * Returns the minimum capacity, in messages, for the currently subscribed topics and partitions.
   */
  public int least() {
    return ReceiverQueues.least(parts().size());
  }

  private List<? extends Consumer<byte[]>> parts() {
    return consumer instanceof MultiTopicsConsumerImpl<byte[]> several
        ? several.getConsumers()
        : List.of();
  }

  /** Returns a consumer for each topic or partition, or none before subscribing. */
  Stream<ConsumerImpl<?>> consumers() {
    return consumer instanceof ConsumerImpl<?> single
        ? Stream.of(single)
        : parts().stream().map(part -> (ConsumerImpl<?>) part);
  }

  /**
   * Asks the broker for the subscription's mark-delete position, up to which all entries are
   * acknowledged.
   *
   * @return the responses, by the full names of topics and partitions
   */
  public Map<String, CompletableFuture<MessageId>> acknowledgedUpTo() {
    return consumers()
        .collect(
            Collectors.toMap(
                part -> TopicName.get(part.getTopic()).toString(), internals::acknowledgedUpTo));
  }

  public boolean hasCommon() {
    return sizes.hasCommon();
  }

  /** Records that a message was taken from the queue. */
  public void took() {
    delivered = true;
  }

  /** Whether a message was taken since the last {@link #resize}. */
  public boolean hasDelivered() {
    return delivered;
  }

  /** Resizes the queues so that the client holds about {@code wanted} messages. */
  public void resize(int wanted) {
    if (consumer == null) {
      return;
    }
    delivered = false;
    long disconnect = consumer.isConnected() ? consumer.getLastDisconnectedTimestamp() : -1;
    // Shrink only on a stable connection: a reconnecting consumer deducts the size difference from
    // its permits twice, and may stall.
    boolean steady = disconnect >= 0 && disconnect == lastDisconnect;
    lastDisconnect = disconnect;
    List<? extends Consumer<byte[]>> parts = parts();
    if (wanted == share && parts.size() == partitions) {
      return;
    }
    ReceiverQueues next = ReceiverQueues.within(wanted, parts.size());
    if (steady || next.size() >= sizes.size()) {
      sizes = next;
      share = wanted;
      partitions = parts.size();
      internals.setQueueSize(
          consumer, parts.isEmpty() ? next.size() : ReceiverQueues.common(next.size(), partitions));
      parts.forEach(part -> internals.setQueueSize(part, next.size()));
    }
  }
}
