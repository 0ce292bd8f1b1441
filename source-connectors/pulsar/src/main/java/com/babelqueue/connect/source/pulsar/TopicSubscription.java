package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.internal.ClientInternals;
import com.babelqueue.connect.broker.pulsar.internal.ClientQueue;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.flow.WakeupSignal;
import com.babelqueue.connect.source.pulsar.AckHandle.Position;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.ConsumerCryptoFailureAction;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.jspecify.annotations.Nullable;

/**
 * One consumer of a topic, or of a pattern's topics.
 *
 * <p>The client sends one permit for each message that its receiver queue can still hold, and
 * Pulsar pushes one message per permit. A permit cannot be revoked, so the queue is small, and a
 * paused client sends no permits. {@link #queue} limits how many messages the client may prefetch.
 *
 * <p>Guarded by the receiver's lock.
 */
final class TopicSubscription {
  private static final EscapingLogger LOG = EscapingLogger.of(TopicSubscription.class);

  /** The delay of a negative acknowledgement: the client's minimum. */
  private static final int REDELIVERY_DELAY_MS = 100;

  /**
   * How often the client polls for topics that match a pattern, if the cluster does not push them.
   */
  private static final int SEARCH_SECONDS = 30;

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  private final String name;
  private final ClientQueue queue;
  private final WakeupSignal wakeup;
  private final CompletableFuture<Consumer<byte[]>> subscribing;

  /** Whether {@link #await} has confirmed that subscribing succeeded. */
  private boolean subscribed;

  /** The pending receive, until its message is taken; null if there is none. */
  private @Nullable CompletableFuture<Message<byte[]>> asked;

  private CompletableFuture<Void> leaving = CompletableFuture.completedFuture(null);

  private boolean left;

  private boolean paused = true;

  /** Whether permits may have been sent since the last message was taken. */
  private boolean permitted;

  /**
   * The client's last disconnect time in ms, recorded when permits were sent. A later disconnect
   * voids those permits.
   */
  private long lastDisconnectMillis;

  /** Whether the consumer stays open in a pause; see {@link #suspend}. */
  private boolean suspended;

  /** The client's last disconnect time in ms, recorded at the last {@link #suspend}. */
  private long disconnectBeforePause;

  /**
   * The mark-delete position of each topic or partition at the last {@link #resume}, until a later
   * message has arrived.
   */
  private final Map<String, Future<MessageId>> marks = new HashMap<>();

  private TopicSubscription(
      String name,
      ClientQueue queue,
      WakeupSignal wakeup,
      CompletableFuture<Consumer<byte[]>> subscribing) {
    this.name = name;
    this.queue = queue;
    this.wakeup = wakeup;
    this.subscribing = subscribing;
    signalAfter(subscribing);
  }

  /**
   * Begins to subscribe.
   *
   * @param wakeup signalled when subscribing ends and when a requested message arrives
   * @param topic a topic, or the pattern if the settings have one
   * @param consumerName that of the consumer to replace, since a Failover subscription chooses its
   *     active consumer by name; null for a new one
   */
  static TopicSubscription begin(
      PulsarClient client,
      PulsarSourceConfig config,
      WakeupSignal wakeup,
      String topic,
      ClientQueue queue,
      OverflowInterceptor overflow,
      @Nullable String consumerName) {
    ConsumerBuilder<byte[]> builder =
        client
            .newConsumer()
            .patternAutoDiscoveryPeriod(SEARCH_SECONDS, TimeUnit.SECONDS)
            // By default the client keeps an undecryptable message, which then occupies capacity.
            .cryptoFailureAction(ConsumerCryptoFailureAction.CONSUME)
            .loadConf(config.consumerSettings())
            .subscriptionName(config.subscriptionName())
            .subscriptionType(config.subscriptionType())
            .subscriptionInitialPosition(config.initialPosition())
            .receiverQueueSize(queue.size())
            .poolMessages(false)
            .intercept(new OverflowInterceptor[] {overflow})
            .startPaused(true)
            .enableBatchIndexAcknowledgment(true)
            // The engine already batches acknowledgements. The broker's receipt says whether they
            // are stored.
            .acknowledgmentGroupTime(0, TimeUnit.MILLISECONDS)
            .isAckReceiptEnabled(true)
            .negativeAckRedeliveryDelay(REDELIVERY_DELAY_MS, TimeUnit.MILLISECONDS);
    config.keys().decrypt(builder);
    if (consumerName != null) {
      builder.consumerName(consumerName);
    }
    if (config.pattern() == null) {
      builder.topic(topic);
    } else {
      builder.topicsPattern(new TopicPattern(config.pattern(), config).forClient());
    }
    return new TopicSubscription(topic, queue, wakeup, builder.subscribeAsync());
  }

  /** The configured topic or pattern. */
  String name() {
    return name;
  }

  ClientQueue queue() {
    return queue;
  }

  boolean isReady() {
    return subscribing.isDone();
  }

  /** Whether subscribing has succeeded, so that {@link #consumer} is available. */
  boolean isSubscribed() {
    return subscribing.isDone() && !subscribing.isCompletedExceptionally();
  }

  void await(PulsarClients clients, Duration limit) throws BrokerException {
    if (!subscribed) {
      queue.subscribed(clients.await(subscribing, limit, "subscribing to " + name));
      subscribed = true;
    }
  }

  /**
   * Warns if a pattern matches no topic, which may be a mistake. Call only after {@link #await}.
   */
  void warnIfEmpty() {
    if (ClientInternals.partsOf(consumer()).isEmpty()) {
      LOG.warn("No topic matches {} yet", name);
    }
  }

  /** Returns the consumer. Call only after {@link #await}, or it may block. */
  Consumer<byte[]> consumer() {
    return subscribing.join();
  }

  /** Stops or resumes the sending of permits. Messages in transit still arrive. */
  void pause(boolean pause) {
    if (paused != pause && subscribed) {
      paused = pause;
      Consumer<byte[]> consumer = consumer();
      if (pause) {
        consumer.pause();
      } else {
        consumer.resume();
        permitted = consumer.isConnected();
        lastDisconnectMillis = consumer.getLastDisconnectedTimestamp();
      }
    }
  }

  /** Begins a pause in which this consumer stays open, and so uses up its permits. */
  void suspend() {
    suspended = subscribed;
    if (suspended) {
      marks.clear();
      disconnectBeforePause = consumer().getLastDisconnectedTimestamp();
      // The pending receive shows later whether the client holds a message.
      ask();
    }
  }

  /**
   * Ends a {@link #suspend suspension}, if any. An operator may have cleared the backlog meanwhile,
   * which moves the mark-delete position, or reset the subscription, which disconnects the
   * consumer. Requesting a redelivery would cover both, but a client that is reconnecting then
   * discards all further messages (apache/pulsar#20032).
   *
   * @return whether the consumer holds messages from before a disconnect, and so should be replaced
   */
  boolean resume() {
    boolean holdsMessages = suspended && hasArrived();
    suspended = false;
    if (holdsMessages) {
      marks.putAll(queue.acknowledgedUpTo());
    }
    return holdsMessages && !isOpenSince(disconnectBeforePause);
  }

  /**
   * Whether the subscription had acknowledged this message when the last pause ended. False if that
   * is unknown, and after a disconnect, since the subscription may have been reset.
   */
  boolean wasCleared(Message<?> message, PulsarClients clients) {
    Future<MessageId> mark = marks.get(message.getTopicName());
    try {
      if (mark != null
          && !Position.of(message.getMessageId())
              .isAfter(Position.of(clients.await(mark, RESPONSE_TIMEOUT, "reading the cursor")))
          && isOpenSince(disconnectBeforePause)) {
        return true;
      }
    } catch (BrokerException e) {
      LOG.debug("The messages that {} prefetched in the pause are kept", name, e);
    }
    marks.remove(message.getTopicName());
    return false;
  }

  /** Whether the cluster has a permit for another message. */
  boolean hasPermits() {
    return permitted && consumer().getLastDisconnectedTimestamp() == lastDisconnectMillis;
  }

  /**
   * Sends a permit that the client may have withheld. The client frees a message's permit only
   * after handing the message over. If {@link #pause} ran first, that permit is never sent and
   * delivery stalls. Has no effect if no permit was withheld.
   */
  void repeatPermits() {
    // While a receive is pending, the client holds no message that still uses a permit.
    if (paused && permitted && asked != null && !asked.isDone()) {
      consumer().resume();
      consumer().pause();
    }
  }

  /** Whether a receive is pending, or its message has not been taken yet. */
  boolean hasAsked() {
    return asked != null;
  }

  /** Whether a requested message has arrived and not been taken. */
  boolean hasArrived() {
    return asked != null && asked.isDone();
  }

  /**
   * Starts an asynchronous receive, unless one is pending. Its completion wakes the waiting caller.
   */
  void ask() {
    if (asked == null) {
      asked = consumer().receiveAsync();
      signalAfter(asked);
    }
  }

  /**
   * Wakes the waiting caller when the future is done. The caller must check the given future,
   * because the future that {@code whenComplete} returns completes only after the wake-up.
   */
  private void signalAfter(CompletableFuture<?> future) {
    CompletableFuture<?> unused = future.whenComplete((result, failure) -> wakeup.wakeup());
  }

  /**
   * Takes the next message without waiting.
   *
   * @return null if there is none
   * @throws BrokerException if the client has permanently failed the consumer
   */
  @Nullable Message<byte[]> take(PulsarClients clients) throws BrokerException {
    if (asked == null && queue.hasCommon()) {
      // Receive asynchronously. A synchronous receive would race with the client's thread, which
      // would then request more messages from the partitions than their shared queue holds.
      ask();
    }
    if (asked != null && !asked.isDone()) {
      return null;
    }
    Message<byte[]> message = asked == null ? takeNow(clients) : takeAsked(asked, clients);
    if (message != null) {
      permitted = false;
      queue.took();
    }
    return message;
  }

  private @Nullable Message<byte[]> takeNow(PulsarClients clients) throws BrokerException {
    try {
      return consumer().receive(0, TimeUnit.MILLISECONDS);
    } catch (PulsarClientException e) {
      throw clients.failures().judge("receiving from " + name, e);
    }
  }

  private Message<byte[]> takeAsked(
      CompletableFuture<Message<byte[]>> response, PulsarClients clients) throws BrokerException {
    Message<byte[]> message = clients.await(response, Duration.ZERO, "receiving from " + name);
    asked = null;
    return message;
  }

  /**
   * Acknowledges messages; the future completes when the cluster has stored that. Fails while
   * disconnected: the client would report success but only buffer the ids, which a worker crash
   * would lose.
   *
   * @param topic the messages' topic, with its partition
   */
  CompletableFuture<Void> acknowledge(String topic, List<MessageId> ids) {
    Consumer<byte[]> reader = readerOf(topic);
    long loss = reader.getLastDisconnectedTimestamp();
    if (reader.isConnected()) {
      CompletableFuture<Void> response = consumer().acknowledgeAsync(ids);
      if (reader.getLastDisconnectedTimestamp() == loss) {
        return response;
      }
    }
    return CompletableFuture.failedFuture(new PulsarClientException.NotConnectedException());
  }

  /**
   * Whether the consumer is open, and its last disconnect was at this time in ms; 0 for never. Call
   * only after {@link #await}.
   */
  boolean isOpenSince(long disconnect) {
    return !left && consumer().getLastDisconnectedTimestamp() == disconnect;
  }

  /**
   * Whether any of the consumer's topics is connected, or its pattern matches no topic. Call only
   * after {@link #await}.
   */
  boolean isConnected() {
    List<? extends Consumer<byte[]>> parts = ClientInternals.partsOf(consumer());
    return parts.isEmpty() || parts.stream().anyMatch(Consumer::isConnected);
  }

  private Consumer<byte[]> readerOf(String topic) {
    for (Consumer<byte[]> part : ClientInternals.partsOf(consumer())) {
      if (part.getTopic().equals(topic)) {
        return part;
      }
    }
    return consumer();
  }

  /** Begins to close the consumer; the cluster then redelivers its unsettled messages. */
  void leave() {
    left = true;
    leaving = subscribing.thenCompose(Consumer::closeAsync);
  }

  void awaitLeft(PulsarClients clients) {
    try {
      clients.await(leaving, RESPONSE_TIMEOUT, "leaving " + name);
    } catch (BrokerException e) {
      LOG.debug("A consumer of {} did not close cleanly", name, e);
    }
  }
}
