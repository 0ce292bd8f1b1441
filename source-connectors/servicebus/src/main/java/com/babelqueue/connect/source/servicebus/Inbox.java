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
 * Where the SDK's threads leave the messages of one connection for the engine's thread: a {@link
 * PrefetchBuffer}, the count of what is still in transit, and the locks of what the buffer refused.
 * Thread-safe.
 */
final class Inbox {
  /** Well within the shortest lock that is recommended; nobody renews those of refused messages. */
  private static final Duration LONGEST_OVERFLOW = Duration.ofSeconds(15);

  private final PrefetchBuffer<Arrival> buffer;
  private final long largestMessage;
  private final DeliveryLimits limits;
  private final LongSupplier ticker;

  /** Whether a link has begun or ended, or a session was accepted. */
  private final AtomicBoolean changed = new AtomicBoolean(true);

  /** Guarded by this, like all that follows. */
  private final List<LockedMessage> refused = new ArrayList<>();

  /** Ticker value of the first refusal. */
  private long refusedAt;

  /** Ticker value until which another message like the last ones may be in transit. */
  private long busyUntil;

  /** Messages that were asked for and have not arrived. */
  private int outstanding;

  /**
   * @param largestMessage the bytes of the largest body that is kept
   */
  Inbox(ByteBudget budget, long largestMessage, DeliveryLimits limits, LongSupplier ticker) {
    this.buffer = new PrefetchBuffer<>(budget);
    this.largestMessage = largestMessage;
    this.limits = limits;
    this.ticker = ticker;
    this.busyUntil = ticker.getAsLong();
  }

  /** Gives a link credit. */
  void ask(MessageStream stream, int count, long now) {
    synchronized (this) {
      outstanding += stream.expect(count, now);
    }
    stream.request(count);
  }

  /**
   * An SDK thread brings a message. One that a requeue would make a dead letter is kept whatever
   * its size. A session's messages go back uncounted, so none of them needs to be.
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

  /** A body that cannot be read must not end its link here; the engine handles it as poison. */
  private static int size(ServiceBusReceivedMessage message) {
    try {
      return ServiceBusBinding.body(message).length;
    } catch (RuntimeException | StackOverflowError e) {
      return 0;
    }
  }

  /** What a link was asked for will not arrive. */
  void ended(MessageStream stream) {
    synchronized (this) {
      outstanding -= stream.giveUp();
    }
    signalChange();
  }

  /** What a link still brings is not kept, so its credit is free for others. */
  synchronized void ignore(MessageStream stream) {
    outstanding -= stream.ignoreTheRest();
  }

  void signalChange() {
    changed.set(true);
    buffer.signal().signal();
  }

  /** Whether {@link #signalChange} was called since the last call. */
  boolean takeChange() {
    return changed.getAndSet(false);
  }

  WakeupSignal signal() {
    return buffer.signal();
  }

  /**
   * Waits for a message, a change or a wakeup.
   *
   * @return whether only a change ended the wait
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

  /** Waits until all that was asked for has arrived, or nothing has for a while. */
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

  /** Whether a link may be silent only because its message is behind those of other links. */
  synchronized boolean isConnectionBusy(long now) {
    return busyUntil - now > 0;
  }

  synchronized boolean hasCreditOut() {
    return outstanding > 0;
  }

  /** Messages that were asked for and that the engine has not taken. */
  synchronized int expected() {
    return outstanding + buffer.size();
  }

  /** The same of one link. */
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
    return !refused.isEmpty() && now - refusedAt >= LONGEST_OVERFLOW.toNanos();
  }

  /** The locks of the messages that were refused since the last call. */
  synchronized List<LockedMessage> takeRefused() {
    List<LockedMessage> taken = List.copyOf(refused);
    refused.clear();
    return taken;
  }

  /** Ignores whatever still arrives, and leaves the budget to the next connection. */
  void close() {
    buffer.close();
  }

  /**
   * A message that arrived.
   *
   * @param size the bytes of its body
   * @param tooLarge whether the body was left out
   */
  record Arrival(
      MessageStream stream, ServiceBusReceivedMessage message, int size, boolean tooLarge) {}
}
