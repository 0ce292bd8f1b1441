package com.babelqueue.connect.broker.artemis.internal;

import jakarta.jms.MessageConsumer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.qpid.jms.JmsDestination;
import org.apache.qpid.jms.JmsSession;
import org.apache.qpid.jms.meta.JmsConsumerInfo;
import org.apache.qpid.jms.policy.JmsPrefetchPolicy;

/**
 * Changes the prefetch of running consumers. The client has no API for this, but rereads the
 * prefetch from {@code JmsConsumerInfo} each time it grants credit. Thread-safe.
 */
public abstract class ConsumerWindows implements JmsPrefetchPolicy {

  /**
   * The prefetch by address. If an address has no entry, its consumer pulls one message at a time.
   */
  private final Map<String, Integer> windows = new ConcurrentHashMap<>();

  /** The consumers by address, registered at their first message. */
  private final Map<String, JmsConsumerInfo> consumers = new ConcurrentHashMap<>();

  private volatile boolean creditless;

  /** Sets whether new consumers get no prefetch, whatever their address has. */
  public final void creditless(boolean on) {
    creditless = on;
  }

  /**
   * Sets an address's prefetch, which must be above zero. It applies to later consumers, and to a
   * running consumer whose prefetch is not zero.
   */
  public final void set(String address, int window) {
    windows.put(address, window);
    JmsConsumerInfo consumer = consumers.get(address);
    if (consumer != null) {
      apply(address, consumer);
    }
  }

  /**
   * Called on the client's thread when a message has entered a consumer's buffer.
   *
   * @param prefetched false if the consumer pulled the message and is waiting for it
   */
  protected abstract void buffered(MessageConsumer consumer, boolean prefetched);

  /** Called on the client's thread when all messages of one socket read are buffered. */
  protected abstract void readEnded();

  final void arrived(JmsConsumerInfo consumer) {
    buffered((MessageConsumer) consumer.getDispatcher(), consumer.getPrefetchSize() > 0);
    String address = consumer.getDestination().getAddress();
    if (!consumer.equals(consumers.put(address, consumer))) {
      apply(address, consumer);
    }
  }

  private synchronized void apply(String address, JmsConsumerInfo consumer) {
    if (consumer.getPrefetchSize() > 0) {
      consumer.setPrefetchSize(windows.getOrDefault(address, 0));
    }
  }

  /**
   * Stops granting credit to a consumer that is about to close. The client keeps the link open
   * until its messages are settled, and would grant credit with each acknowledgement. Messages sent
   * on that credit would be stuck in the closing consumer while other consumers get later messages
   * (SOURCE-6).
   */
  public final void withdraw(String address) {
    windows.remove(address);
    JmsConsumerInfo consumer = consumers.remove(address);
    if (consumer != null) {
      apply(address, consumer);
    }
  }

  /** Returns this object, so that changes reach connections that are already open. */
  @Override
  public final JmsPrefetchPolicy copy() {
    return this;
  }

  @Override
  public final int getConfiguredPrefetch(
      JmsSession session, JmsDestination destination, boolean durable, boolean browser) {
    return creditless ? 0 : windows.getOrDefault(destination.getAddress(), 0);
  }
}
