package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.internal.LateDeliveries;
import com.babelqueue.connect.broker.servicebus.internal.LinkDeadlines;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/**
 * One AMQP link, to an entity or to one of its sessions. Only as many messages as were asked for
 * arrive, and none is released by itself.
 *
 * <p>The SDK's blocking client is no match for this: what comes between two of its receive calls it
 * releases at once, and a message behind that one overtakes it.
 *
 * <p>The engine's thread asks and closes; the SDK's threads deliver. Credit is counted under the
 * lock of the {@link Inbox}.
 */
final class MessageStream extends BaseSubscriber<ServiceBusReceivedMessage> {
  /** After so long without a message, what was asked for is not in transit. */
  static final Duration QUIET = Duration.ofMillis(150);

  /** A slow network or a busy peer, of 100 kB a second. */
  private static final long NANOS_PER_BYTE = 10_000;

  /** Well within the shortest lock that is recommended. */
  private static final Duration LONGEST_TRANSIT = Duration.ofSeconds(5);

  private final CreditedLink link;
  private final EntityPath entity;
  private final ServiceBusReceiverAsyncClient client;
  private final Inbox inbox;

  /** Written by an SDK thread or the engine's, read by any, like all that is volatile. */
  private volatile boolean subscribed;

  private volatile boolean ended;

  /** Null when nothing failed. */
  private volatile @Nullable Throwable failure;

  /** Ticker value of the last request or message. */
  private volatile long lastActivity;

  /** Ticker value of the last message, or of the request that ended a time without credit. */
  private volatile long waitingSince;

  /** The bytes of the last message. */
  private volatile int lastSize;

  /** Messages that were asked for and have not arrived. */
  private final AtomicInteger outstanding = new AtomicInteger();

  /** Messages in the inbox. */
  private final AtomicInteger waiting = new AtomicInteger();

  /** Messages that the engine has and that are not settled. */
  private final AtomicInteger unsettled = new AtomicInteger();

  /** Whether messages that still arrive are ignored; guarded by the lock of the inbox. */
  private boolean ignoring;

  /** Messages handed to the engine so far; owned by its thread. */
  private long handedOn;

  /** Ticker value at which the last of them was; owned by the engine's thread. */
  private long handedOnAt;

  /** Whether a held message holds up its session; owned by the engine's thread. */
  private boolean paused;

  private MessageStream(
      CreditedLink link, EntityPath entity, ServiceBusReceiverAsyncClient client, Inbox inbox) {
    this.link = link;
    this.entity = entity;
    this.client = client;
    this.inbox = inbox;
  }

  /** Opens a link without credit. It ends with a failure unless it is attached in time. */
  static MessageStream open(
      CreditedLink link,
      EntityPath entity,
      ServiceBusReceiverAsyncClient client,
      Inbox inbox,
      Duration timeout) {
    MessageStream stream = new MessageStream(link, entity, client, inbox);
    // A session's link was attached when the session was accepted.
    if (!stream.isSession()) {
      LinkDeadlines.watchAttach(client, timeout, stream::hookOnError);
    }
    client.receiveMessages().subscribe(stream);
    return stream;
  }

  CreditedLink link() {
    return link;
  }

  EntityPath entity() {
    return entity;
  }

  ServiceBusReceiverAsyncClient client() {
    return client;
  }

  boolean isSession() {
    return client.getSessionId() != null;
  }

  /** Whether its messages can be settled on it. */
  boolean isOpen() {
    return !ended;
  }

  /** Whether it can be given credit: a request made earlier, or after its end, would get lost. */
  boolean isReady() {
    return subscribed && !ended;
  }

  /** Why it ended; empty while it has not, or when it ended without an error. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Whether messages of it wait in the inbox or are unsettled. */
  boolean isBusy() {
    return waiting() > 0 || unsettled.get() > 0;
  }

  boolean isPaused() {
    return paused;
  }

  /** A paused link gets no credit, and does not count among the sessions that are read at once. */
  void pause(boolean pause) {
    paused = pause;
    inbox.signalChange();
  }

  long handedOn() {
    return handedOn;
  }

  long handedOnAt() {
    return handedOnAt;
  }

  /** The engine has one more message. */
  void handOn(long now) {
    handedOnAt = now;
    handedOn++;
    unsettled.incrementAndGet();
  }

  /** One of the engine's messages is settled, or given up. Any thread. */
  void settle() {
    unsettled.decrementAndGet();
  }

  /** Whether nothing is in transit, as far as can be told: large messages take longer to arrive. */
  boolean isQuiet(long now) {
    return outstanding() == 0 || now - lastActivity > QUIET.toNanos() + transitNanos(lastSize);
  }

  /** Whether it has had credit for so long, and no message. */
  boolean hasWaitedFor(Duration time, long now) {
    return outstanding() > 0 && now - waitingSince >= time.toNanos();
  }

  /** How long a message of this size may take to arrive. */
  static long transitNanos(int size) {
    return Math.min(LONGEST_TRANSIT.toNanos(), size * NANOS_PER_BYTE);
  }

  int outstanding() {
    return outstanding.get();
  }

  int waiting() {
    return waiting.get();
  }

  /** Notes a request, and returns how many more messages are outstanding. */
  int expect(int count, long now) {
    int more = ended ? 0 : count;
    lastActivity = now;
    if (outstanding.getAndAdd(more) == 0) {
      waitingSince = now;
    }
    return more;
  }

  /** Notes a message, and returns how many fewer are outstanding: none after the link's end. */
  int arrived(long now, int size) {
    lastActivity = now;
    waitingSince = now;
    lastSize = size;
    waiting.incrementAndGet();
    return Math.min(1, outstanding.getAndUpdate(count -> Math.max(0, count - 1)));
  }

  /** A message has left the inbox. */
  void left() {
    waiting.decrementAndGet();
  }

  /** Notes that no further message is wanted, and returns how many were outstanding. */
  int ignoreTheRest() {
    ignoring = true;
    return outstanding.getAndSet(0);
  }

  boolean isIgnoring() {
    return ignoring;
  }

  /** Returns how many messages were outstanding. */
  int giveUp() {
    ended = true;
    return outstanding.getAndSet(0);
  }

  @Override
  protected void hookOnSubscribe(Subscription subscription) {
    subscribed = true;
    inbox.signalChange();
  }

  @Override
  protected void hookOnNext(ServiceBusReceivedMessage message) {
    inbox.add(this, message);
  }

  @Override
  protected void hookOnError(Throwable cause) {
    failure = cause;
    inbox.ended(this);
  }

  @Override
  protected void hookOnComplete() {
    inbox.ended(this);
  }

  /** Ignores the messages of a session that arrive from now on; {@link #leave} frees them. */
  void stopTaking() {
    inbox.ignore(this);
  }

  /** Gives up a session, whose messages are then free in their order. */
  void leave() {
    // A message that reached the engine after the link's end could not be settled.
    stopTaking();
    close();
    inbox.drop(this);
  }

  /** Closes the link; its messages in the inbox stay there. */
  void close() {
    if (isSession() && isOpen()) {
      LateDeliveries.hide(client);
    }
    cancel();
    inbox.ended(this);
    client.close();
  }
}
