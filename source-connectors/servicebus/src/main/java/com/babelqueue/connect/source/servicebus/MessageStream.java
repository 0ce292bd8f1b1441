package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/**
 * What one link brings: the messages of an entity, or of one of its sessions. Only as many as were
 * asked for come, and none is given back by itself.
 *
 * <p>The SDK's blocking client is no match for this: what comes between two of its receive calls it
 * releases at once, and a message behind that one overtakes it.
 *
 * <p>The engine's thread asks and closes; the SDK's threads bring.
 */
final class MessageStream extends BaseSubscriber<ServiceBusReceivedMessage>
    implements LinkCredit.Link {
  /** After so long without a message, what was asked for is not on its way. */
  static final Duration QUIET = Duration.ofMillis(150);

  /** A slow network or a busy peer, of 100 kB a second. */
  private static final long NANOS_PER_BYTE = 10_000;

  /** Well within the shortest lock that is recommended. */
  private static final Duration LONGEST_TRANSIT = Duration.ofSeconds(5);

  /** The SDK closes a link in the background, and does not say when the broker has heard of it. */
  static final Duration CLOSING = Duration.ofSeconds(1);

  private static final Duration LONGEST_OVERFLOW = Duration.ofSeconds(15);

  private final EntitySource source;
  private final ServiceBusReceiverAsyncClient client;
  private final MessageBuffer messages;

  /** Written by an SDK thread, read by the engine's. */
  private volatile boolean subscribed;

  /** Written by an SDK thread or the engine's. */
  private volatile boolean ended;

  /** Ticker value at which it ended; written before {@link #ended}. */
  private volatile long endedAt;

  /** Written by an SDK thread, read by the engine's; null when nothing failed. */
  private volatile @Nullable Throwable failure;

  /** Messages asked for that have not come; the engine's thread adds, an SDK thread takes away. */
  private final AtomicInteger outstanding = new AtomicInteger();

  /** Ticker value of the last message; written by an SDK thread, read by the engine's. */
  private volatile long lastArrival;

  /** Whether there was one; the same. */
  private volatile boolean used;

  /** The bytes of that message; the same. */
  private volatile int lastSize;

  /** Whether it brings nothing but {@link Overflow} any more; set by an SDK thread. */
  private volatile boolean overflowed;

  /** Ticker value at which that began; written before {@link #overflowed}. */
  private volatile long overflowedAt;

  /** Ticker value of the last request, of which there was one; owned by the engine's thread. */
  private long lastRequest;

  private boolean asked;

  /** Messages handed to the engine so far; owned by its thread. */
  private long handedOn;

  /** Those of them that are not settled. */
  private final AtomicInteger unsettled = new AtomicInteger();

  private MessageStream(
      EntitySource source, ServiceBusReceiverAsyncClient client, MessageBuffer messages) {
    this.source = source;
    this.client = client;
    this.messages = messages;
  }

  /** Opens a link without credit. */
  static MessageStream open(
      EntitySource source, ServiceBusReceiverAsyncClient client, MessageBuffer messages) {
    MessageStream stream = new MessageStream(source, client, messages);
    client.receiveMessages().subscribe(stream);
    return stream;
  }

  EntitySource source() {
    return source;
  }

  ServiceBusReceiverAsyncClient client() {
    return client;
  }

  /** Whether messages that it brought can be settled on its link. */
  boolean isOpen() {
    return !ended;
  }

  /**
   * Whether the broker has forgotten its credit, so that a requeued message cannot be sent to it.
   */
  boolean isGone() {
    return ended && messages.now() - endedAt >= CLOSING.toNanos();
  }

  /** Why it ended; empty while it has not, or when it ended without an error. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  int unsettled() {
    return unsettled.get();
  }

  long handedOn() {
    return handedOn;
  }

  /** The engine has one more message. */
  void handOn() {
    handedOn++;
    unsettled.incrementAndGet();
  }

  /** One of the engine's messages is settled, or given up. Any thread. */
  void settle() {
    unsettled.decrementAndGet();
  }

  @Override
  public boolean isReady() {
    return subscribed && !ended && !overflowed;
  }

  /** Whether nothing is in transit, as far as can be told: large messages take longer to arrive. */
  boolean isQuiet(long now) {
    long since =
        now - QUIET.toNanos() - Math.min(LONGEST_TRANSIT.toNanos(), lastSize * NANOS_PER_BYTE);
    return outstanding() == 0 || (!hasBrought(since) && !wasAsked(since));
  }

  /** This message has no room, and none behind it may overtake it. An SDK thread. */
  void overflow() {
    if (!overflowed) {
      overflowedAt = messages.now();
    }
    overflowed = true;
  }

  /** Whether messages keep coming while the locks of its overflow, which nobody renews, run out. */
  boolean isOverdue(long now) {
    return overflowed && now - overflowedAt >= LONGEST_OVERFLOW.toNanos();
  }

  boolean hasOverflowed() {
    return overflowed;
  }

  @Override
  public int fitting(int parts) {
    return source
        .size()
        .fitting(messages.freeBytes() / parts, messages.mostRequeued(source.entity(), parts));
  }

  @Override
  public int outstanding() {
    return outstanding.get();
  }

  @Override
  public boolean hasBrought(long since) {
    return used && lastArrival - since >= 0;
  }

  @Override
  public boolean isWaitedFor() {
    return messages.holds(this);
  }

  @Override
  public boolean wasAsked(long since) {
    return asked && lastRequest - since >= 0;
  }

  @Override
  public void ask(int count, long now) {
    asked = true;

    lastRequest = now;
    outstanding.addAndGet(count);
    messages.asked(count);
    request(count);
  }

  @Override
  public void takeBack() {
    source.takeBack(this);
  }

  /**
   * Notes a message. An SDK thread.
   *
   * @return whether it was still waited for
   */
  boolean arrived(long now, int size) {
    lastArrival = now;
    used = true;
    lastSize = size;
    return outstanding.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
  }

  @Override
  protected void hookOnSubscribe(Subscription subscription) {
    subscribed = true;
    messages.signal();
  }

  @Override
  protected void hookOnNext(ServiceBusReceivedMessage message) {
    messages.add(this, message);
  }

  @Override
  protected void hookOnError(Throwable cause) {
    failure = cause;
    end();
  }

  @Override
  protected void hookOnComplete() {
    end();
  }

  private void end() {
    endedAt = messages.now();
    ended = true;
    messages.ended(outstanding.getAndSet(0));
  }

  /** Closes the link; what it brought and nobody took yet stays where it is. */
  void close() {
    cancel();
    end();
    client.close();
  }
}
