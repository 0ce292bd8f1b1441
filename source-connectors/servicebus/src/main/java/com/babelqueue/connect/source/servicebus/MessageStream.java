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

  private final EntitySource source;
  private final ServiceBusReceiverAsyncClient client;
  private final MessageBuffer messages;

  /** Written by an SDK thread, read by the engine's. */
  private volatile boolean subscribed;

  /** Written by an SDK thread or the engine's. */
  private volatile boolean ended;

  /** Written by an SDK thread, read by the engine's; null when nothing failed. */
  private volatile @Nullable Throwable failure;

  /** Messages asked for that have not come; the engine's thread adds, an SDK thread takes away. */
  private final AtomicInteger outstanding = new AtomicInteger();

  /** Ticker value of the last message; written by an SDK thread, read by the engine's. */
  private volatile long lastArrival;

  /** Whether there was one; the same. */
  private volatile boolean used;

  /** Whether one has come since the last request; set by an SDK thread, cleared by the engine's. */
  private volatile boolean answered;

  /** Whether it brings nothing but {@link Overflow} any more; set by an SDK thread. */
  private volatile boolean overflowed;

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

  boolean hasAnswered() {
    return answered;
  }

  /** This message has no room, and none behind it may overtake it. An SDK thread. */
  void overflow() {
    overflowed = true;
  }

  boolean hasOverflowed() {
    return overflowed;
  }

  @Override
  public int fitting(int parts) {
    return source.size().fitting(messages.freeBytes() / parts, Integer.MAX_VALUE);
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
    answered = false;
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
  boolean arrived(long now) {
    lastArrival = now;
    used = true;
    answered = true;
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
