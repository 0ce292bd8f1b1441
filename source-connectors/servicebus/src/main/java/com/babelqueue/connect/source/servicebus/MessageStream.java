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
 * One AMQP link, to an entity or to one of its sessions. Only the requested number of messages
 * arrive, and none is released automatically.
 *
 * <p>The SDK's blocking client cannot do this: it releases a message that arrives between two
 * receive calls, so the next message overtakes it.
 *
 * <p>The engine's thread requests and closes; the SDK's threads deliver. Credit is counted under
 * the lock of the {@link Inbox}.
 */
final class MessageStream extends BaseSubscriber<ServiceBusReceivedMessage> {
  /** After this much silence, a link is assumed to have nothing in transit. */
  static final Duration QUIET = Duration.ofMillis(150);

  /**
   * The assumed transfer time per byte on a slow network or busy peer, equal to 100 kB a second.
   */
  private static final long NANOS_PER_BYTE = 10_000;

  /** The cap on the assumed transit time, well below the shortest recommended lock duration. */
  private static final Duration MAX_TRANSIT = Duration.ofSeconds(5);

  private final CreditedLink link;
  private final EntityPath entity;
  private final ServiceBusReceiverAsyncClient client;
  private final Inbox inbox;

  /**
   * Whether the SDK has subscribed. Like all volatile fields here, it is written by an SDK thread
   * or the engine's thread, and read by any thread.
   */
  private volatile boolean subscribed;

  private volatile boolean ended;

  /** The error that ended the link; null without one. */
  private volatile @Nullable Throwable failure;

  /** The ticker's value at the last request or message. */
  private volatile long lastActivity;

  /**
   * When the wait for a message began: at the last arrival, or when credit was granted after
   * running out.
   */
  private volatile long waitingSince;

  private volatile int lastSize;

  /** The number of messages that were requested and have not arrived. */
  private final AtomicInteger outstanding = new AtomicInteger();

  /** The number of this link's messages in the inbox. */
  private final AtomicInteger waiting = new AtomicInteger();

  /** The number of messages that the engine has taken and not settled. */
  private final AtomicInteger unsettled = new AtomicInteger();

  /** Whether messages that still arrive are ignored; guarded by the lock of the inbox. */
  private boolean ignoring;

  /** The number of messages passed to the engine so far; owned by the engine's thread. */
  private long delivered;

  /**
   * The ticker's value when the last message was passed to the engine; owned by the engine's
   * thread.
   */
  private long deliveredAt;

  /**
   * Whether this session is blocked by a message that the engine holds back; owned by the engine's
   * thread.
   */
  private boolean paused;

  private MessageStream(
      CreditedLink link, EntityPath entity, ServiceBusReceiverAsyncClient client, Inbox inbox) {
    this.link = link;
    this.entity = entity;
    this.client = client;
    this.inbox = inbox;
  }

  /**
   * Opens a link without credit. The stream fails if the link does not attach within the timeout.
   */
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

  /** Whether the link is open, so that its messages can be settled on it. */
  boolean isOpen() {
    return !ended;
  }

  /**
   * Whether the link can take credit: credit is lost if granted before the SDK has subscribed, or
   * after the link has ended.
   */
  boolean isReady() {
    return subscribed && !ended;
  }

  /** The error that ended the link; empty while it is open, or if it ended without one. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Whether any of the link's messages are in the inbox or unsettled. */
  boolean isBusy() {
    return waiting() > 0 || unsettled.get() > 0;
  }

  boolean isPaused() {
    return paused;
  }

  /**
   * Pauses or resumes the link. A paused link gets no credit, and its session does not count
   * towards the limit of concurrent sessions.
   */
  void pause(boolean pause) {
    paused = pause;
    inbox.signalChange();
  }

  long delivered() {
    return delivered;
  }

  long deliveredAt() {
    return deliveredAt;
  }

  void countDelivered(long now) {
    deliveredAt = now;
    delivered++;
    unsettled.incrementAndGet();
  }

  /** Counts a message as settled, even if settling failed. Any thread may call it. */
  void settle() {
    unsettled.decrementAndGet();
  }

  /** Whether the link seems to have nothing in transit, allowing more time for large messages. */
  boolean isQuiet(long now) {
    return outstanding() == 0 || now - lastActivity > QUIET.toNanos() + transitNanos(lastSize);
  }

  /** Whether the link has had credit but no message for the given time. */
  boolean hasWaitedFor(Duration time, long now) {
    return outstanding() > 0 && now - waitingSince >= time.toNanos();
  }

  /** How long a message of this size may take to arrive. */
  static long transitNanos(int size) {
    return Math.min(MAX_TRANSIT.toNanos(), size * NANOS_PER_BYTE);
  }

  int outstanding() {
    return outstanding.get();
  }

  int waiting() {
    return waiting.get();
  }

  /** Records a request for messages, and returns the increase in outstanding messages. */
  int expect(int count, long now) {
    int more = ended ? 0 : count;
    lastActivity = now;
    if (outstanding.getAndAdd(more) == 0) {
      waitingSince = now;
    }
    return more;
  }

  /**
   * Records an arrival, and returns the decrease in outstanding messages: 1, or 0 after the link
   * has ended.
   */
  int arrived(long now, int size) {
    lastActivity = now;
    waitingSince = now;
    lastSize = size;
    waiting.incrementAndGet();
    return Math.min(1, outstanding.getAndUpdate(count -> Math.max(0, count - 1)));
  }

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

  /** Marks the link as ended, and returns how many messages were outstanding. */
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

  /** Ignores the messages of a session that arrive from now on; {@link #leave} requeues them. */
  void stopTaking() {
    inbox.ignore(this);
  }

  /** Releases a session, whose messages are then available again in order. */
  void leave() {
    // Ignore further arrivals first, since they cannot be settled once the link has closed.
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
