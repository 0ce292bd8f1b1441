package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.DeliveryLimits;
import com.babelqueue.connect.broker.servicebus.ServiceBusBinding;
import com.babelqueue.connect.broker.servicebus.internal.BodilessMessages;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.flow.PrefetchBuffer;
import com.babelqueue.connect.source.flow.WakeupSignal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Passes one connection's messages from the SDK's threads to the engine's. It holds a {@link
 * PrefetchBuffer}, the count of messages in transit, and the locks of messages that exceeded the
 * byte budget. Thread-safe.
 */
final class Inbox {
  /**
   * How long messages that exceeded the byte budget may wait to be requeued: well below the
   * shortest recommended lock duration, since their locks are not renewed.
   */
  private static final Duration MAX_OVERFLOW_TIME = Duration.ofSeconds(15);

  private final PrefetchBuffer<Arrival> buffer;
  private final long largestMessage;
  private final DeliveryLimits limits;
  private final LongSupplier ticker;

  /** Whether a link has opened or ended, or a session was accepted. */
  private final AtomicBoolean changed = new AtomicBoolean(true);

  /**
   * The locks of the messages that exceeded the byte budget. Guarded by this, like the fields
   * below.
   */
  private final List<LockedMessage> refused = new ArrayList<>();

  /** The ticker's value when the buffer first refused a message. */
  private long refusedAt;

  /**
   * The ticker value until which a message may still be in transit, estimated from recent message
   * sizes.
   */
  private long busyUntil;

  /** The number of messages that were requested and have not arrived. */
  private int outstanding;

  /** Creates an inbox that keeps bodies of up to {@code largestMessage} bytes. */
  Inbox(ByteBudget budget, long largestMessage, DeliveryLimits limits, LongSupplier ticker) {
    this.buffer = new PrefetchBuffer<>(budget);
    this.largestMessage = largestMessage;
    this.limits = limits;
    this.ticker = ticker;
    this.busyUntil = ticker.getAsLong();
  }

  void ask(MessageStream stream, int count, long now) {
    synchronized (this) {
      outstanding += stream.expect(count, now);
    }
    stream.request(count);
  }

  /**
   * Adds a message, on an SDK thread. A message at its delivery limit is kept even beyond the byte
   * budget, since a requeue would dead-letter it. Session messages get no such exemption, since a
   * requeue does not raise their delivery count.
   */
  void add(MessageStream stream, ServiceBusReceivedMessage message) {
    int size = size(message);
    boolean tooLarge = size > largestMessage;
    Arrival arrival =
        new Arrival(
            stream, tooLarge ? BodilessMessages.describing(message) : message, size, tooLarge);
    int kept = tooLarge ? 0 : size;
    int limit = limits.of(stream.entity());
    int deliveries = stream.isSession() ? 0 : ServiceBusBinding.deliveryCount(message);
    synchronized (this) {
      if (stream.isIgnoring()) {
        return;
      }
      long now = ticker.getAsLong();
      outstanding -= stream.arrived(now, size);
      busyUntil = now + Math.max(busyUntil - now, MessageStream.transitNanos(size));
      if (limit > 0 && deliveries >= limit) {
        buffer.add(arrival, kept);
      } else if (!buffer.offer(stream.entity().toString(), arrival, kept, deliveries > 1)) {
        refusedAt = refused.isEmpty() ? now : refusedAt;
        refused.add(new LockedMessage(BodilessMessages.lockOf(message), stream));
        stream.left();
      }
    }
  }

  /**
   * Returns the body's size, or 0 if it is unreadable. An unreadable body must not end the link;
   * the engine handles it as poison.
   */
  private static int size(ServiceBusReceivedMessage message) {
    try {
      return ServiceBusBinding.body(message).length;
    } catch (RuntimeException | StackOverflowError e) {
      return 0;
    }
  }

  /** Records that a link has ended, so its outstanding messages will not arrive. */
  void ended(MessageStream stream) {
    synchronized (this) {
      outstanding -= stream.giveUp();
    }
    signalChange();
  }

  /** Ignores a link's further messages, which frees its credit for other links. */
  synchronized void ignore(MessageStream stream) {
    outstanding -= stream.ignoreTheRest();
  }

  void signalChange() {
    changed.set(true);
    buffer.signal().signal();
  }

  /** Returns and resets the flag that {@link #signalChange} sets. */
  boolean takeChange() {
    return changed.getAndSet(false);
  }

  WakeupSignal signal() {
    return buffer.signal();
  }

  /**
   * Waits for a message, a {@link #signalChange} or a wakeup.
   *
   * @return whether a change was signalled but no message is buffered
   */
  boolean await(Duration limit) throws InterruptedException {
    AtomicBoolean onlyChanged = new AtomicBoolean();
    buffer
        .signal()
        .await(
            () -> {
              boolean empty = buffer.size() == 0;
              onlyChanged.set(empty && changed.get());
              return !empty || onlyChanged.get();
            },
            limit);
    return onlyChanged.get();
  }

  /** Waits until all requested messages have arrived, or none has arrived for {@code quiet}. */
  void awaitQuiet(Duration quiet, Duration limit) throws BrokerException, InterruptedException {
    long expected;
    synchronized (this) {
      expected = buffer.arrivals() + outstanding;
    }
    buffer.awaitQuiet(expected, quiet, limit);
  }

  List<Arrival> take(int maxMessages, long maxBytes) {
    List<Arrival> taken = buffer.take(maxMessages, maxBytes);
    taken.forEach(arrival -> arrival.stream().left());
    return taken;
  }

  /** Forgets the messages of a session whose lock is gone. */
  void drop(MessageStream stream) {
    buffer.removeIf(arrival -> arrival.stream() == stream);
  }

  /**
   * Whether the connection may still be transferring messages, so that a silent link may not be
   * idle.
   */
  synchronized boolean isConnectionBusy(long now) {
    return busyUntil - now > 0;
  }

  synchronized boolean hasCreditOut() {
    return outstanding > 0;
  }

  /** The number of requested messages that the engine has not taken. */
  synchronized int expected() {
    return outstanding + buffer.size();
  }

  /** The number of one link's requested messages that the engine has not taken. */
  synchronized int expected(MessageStream stream) {
    return stream.outstanding() + stream.waiting();
  }

  /** How many messages have arrived, refused ones included. */
  long arrivals() {
    return buffer.arrivals();
  }

  boolean isEmpty() {
    return buffer.size() == 0;
  }

  /** Whether the byte budget has refused a message, after which no link gets credit. */
  boolean hasOverflowed() {
    return buffer.hasRefused();
  }

  /** Whether the locks of refused messages may expire soon. */
  synchronized boolean isOverflowOverdue(long now) {
    return !refused.isEmpty() && now - refusedAt >= MAX_OVERFLOW_TIME.toNanos();
  }

  /** The locks of the messages that were refused since the last call. */
  synchronized List<LockedMessage> takeRefused() {
    List<LockedMessage> taken = List.copyOf(refused);
    refused.clear();
    return taken;
  }

  /** Ignores further arrivals, and frees the byte budget for the next connection. */
  void close() {
    buffer.close();
  }

  /**
   * A message that arrived.
   *
   * @param size the bytes of its body
   * @param tooLarge whether the body was dropped as oversized
   */
  record Arrival(
      MessageStream stream, ServiceBusReceivedMessage message, int size, boolean tooLarge) {}
}
