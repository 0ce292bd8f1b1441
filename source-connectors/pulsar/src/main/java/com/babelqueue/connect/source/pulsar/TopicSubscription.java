package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.internal.ClientInternals;
import com.babelqueue.connect.broker.pulsar.internal.ClientQueue;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.flow.WakeupSignal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
 * One consumer of a topic, or of the topics of a pattern, from its subscribing to its close.
 *
 * <p>Pulsar pushes, within permits that the client hands out for the free places of its own queue.
 * A permit cannot be taken back, so the queue is small, and while paused the client hands out none.
 * {@link #queue} says how many messages the client may hold that nobody has taken.
 *
 * <p>Guarded by the receiver's lock.
 */
final class TopicSubscription {
  private static final EscapingLogger LOG = EscapingLogger.of(TopicSubscription.class);

  /** The client waits no less before it sends a negative acknowledgement. */
  private static final int REDELIVERY_DELAY_MS = 100;

  /** How often the client looks for topics that fit a pattern, where the cluster does not tell. */
  private static final int SEARCH_SECONDS = 30;

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

  private final String name;
  private final ClientQueue queue;
  private final WakeupSignal wakeup;
  private final CompletableFuture<Consumer<byte[]>> subscribing;

  /** Whether {@link #await} has seen the consumer. */
  private boolean subscribed;

  /** What the client has been asked for and nobody has taken; null when nothing was asked. */
  private @Nullable CompletableFuture<Message<byte[]>> asked;

  private CompletableFuture<Void> leaving = CompletableFuture.completedFuture(null);

  private boolean left;

  private boolean paused = true;

  /** Whether the cluster may have got permits since the last message was taken. */
  private boolean permitted;

  /** In ms; a connection that was lost takes its permits along. */
  private long lastLoss;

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
   * @param wakeup signalled when the subscribing ends and when a message that was asked for is
   *     there
   * @param topic a topic; a pattern where the settings hold one
   */
  static TopicSubscription begin(
      PulsarClient client,
      PulsarSourceConfig config,
      WakeupSignal wakeup,
      String topic,
      ClientQueue queue,
      OverflowInterceptor overflow) {
    ConsumerBuilder<byte[]> builder =
        client
            .newConsumer()
            .patternAutoDiscoveryPeriod(SEARCH_SECONDS, TimeUnit.SECONDS)
            // The client's default is to keep what it cannot decrypt, and the place that it takes.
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
            // Acknowledgements come in lists already, and the answer says whether they are stored.
            .acknowledgmentGroupTime(0, TimeUnit.MILLISECONDS)
            .isAckReceiptEnabled(true)
            .negativeAckRedeliveryDelay(REDELIVERY_DELAY_MS, TimeUnit.MILLISECONDS);
    config.keys().decrypt(builder);
    if (config.pattern() == null) {
      builder.topic(topic);
    } else {
      builder.topicsPattern(new TopicPattern(config.pattern(), config).forClient());
    }
    return new TopicSubscription(topic, queue, wakeup, builder.subscribeAsync());
  }

  /** The topic or pattern, as the settings name it. */
  String name() {
    return name;
  }

  ClientQueue queue() {
    return queue;
  }

  boolean isReady() {
    return subscribing.isDone();
  }

  /** Whether {@link #consumer} is there. */
  boolean isSubscribed() {
    return subscribing.isDone() && !subscribing.isCompletedExceptionally();
  }

  /** Waits until it is subscribed. */
  void await(PulsarClients clients, Duration limit) throws BrokerException {
    if (!subscribed) {
      queue.subscribed(clients.await(subscribing, limit, "subscribing to " + name));
      subscribed = true;
    }
  }

  /** Says so when a pattern fits no topic, which may be a mistake. Good after {@link #await}. */
  void warnIfEmpty() {
    if (ClientInternals.partsOf(consumer()).isEmpty()) {
      LOG.warn("No topic fits {} so far", name);
    }
  }

  /** Good after {@link #await}, when there is nothing left to wait for. */
  Consumer<byte[]> consumer() {
    return subscribing.join();
  }

  /** Lets the client fill its queue, or not. What is on its way still comes. */
  void pause(boolean pause) {
    if (paused != pause && subscribed) {
      paused = pause;
      Consumer<byte[]> consumer = consumer();
      if (pause) {
        consumer.pause();
      } else {
        consumer.resume();
        permitted = consumer.isConnected();
        lastLoss = consumer.getLastDisconnectedTimestamp();
      }
    }
  }

  /** Whether the cluster has a permit for another message. */
  boolean hasPermits() {
    return permitted && consumer().getLastDisconnectedTimestamp() == lastLoss;
  }

  /**
   * Gives out a permit that the client may have kept: it counts the place of a message free only
   * after it has handed the message over, which can be after {@link #pause} has let permits go.
   * Nothing would ever come then. Where the client keeps none, nothing is given out.
   */
  void repeatPermits() {
    // With a request open and unanswered the client holds no message whose place is taken.
    if (paused && permitted && asked != null && !asked.isDone()) {
      consumer().resume();
      consumer().pause();
    }
  }

  /** Whether a message has been asked for and not been taken. */
  boolean hasAsked() {
    return asked != null;
  }

  /** Whether a message that was asked for is there and has not been taken. */
  boolean hasArrived() {
    return asked != null && asked.isDone();
  }

  /** Asks for the next message, with a signal when it is there. */
  void ask() {
    if (asked == null) {
      asked = consumer().receiveAsync();
      signalAfter(asked);
    }
  }

  /**
   * Signals when the future itself is done. The one that {@code whenComplete} returns is done only
   * after its action: whoever looked at that one upon the signal could find nothing, and wait for a
   * signal that had been given.
   */
  private void signalAfter(CompletableFuture<?> future) {
    CompletableFuture<?> unused = future.whenComplete((result, failure) -> wakeup.wakeup());
  }

  /**
   * Takes the next message, if it is there.
   *
   * @return null when none is
   * @throws BrokerException when the client has given the consumer up; it will not come back
   */
  @Nullable Message<byte[]> take(PulsarClients clients) throws BrokerException {
    if (asked == null && queue.hasCommon()) {
      // Taking on this thread would race with the client's, which then asks partitions for more
      // than the common queue has room for.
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
      CompletableFuture<Message<byte[]>> answer, PulsarClients clients) throws BrokerException {
    Message<byte[]> message = clients.await(answer, Duration.ZERO, "receiving from " + name);
    asked = null;
    return message;
  }

  /**
   * Acknowledges messages, which the answer says that the cluster has stored. Without a connection
   * the client would say so at once, keep the ids to itself, and lose them with the worker.
   *
   * @param topic of all of them, with its partition
   */
  CompletableFuture<Void> acknowledge(String topic, List<MessageId> ids) {
    Consumer<byte[]> reader = readerOf(topic);
    long loss = reader.getLastDisconnectedTimestamp();
    if (reader.isConnected()) {
      CompletableFuture<Void> answer = consumer().acknowledgeAsync(ids);
      if (reader.getLastDisconnectedTimestamp() == loss) {
        return answer;
      }
    }
    return CompletableFuture.failedFuture(new PulsarClientException.NotConnectedException());
  }

  /** Whether the consumer has neither left nor been disconnected. Good after {@link #await}. */
  boolean hasFirstConnection() {
    return !left && consumer().getLastDisconnectedTimestamp() == 0;
  }

  /** Whether the client has a connection for any of its topics. Good after {@link #await}. */
  boolean isConnected() {
    List<? extends Consumer<byte[]>> parts = ClientInternals.partsOf(consumer());
    return parts.isEmpty() || parts.stream().anyMatch(Consumer::isConnected);
  }

  private Consumer<byte[]> readerOf(String topic) {
    for (Consumer<byte[]> one : ClientInternals.partsOf(consumer())) {
      if (one.getTopic().equals(topic)) {
        return one;
      }
    }
    return consumer();
  }

  /**
   * Begins to leave the subscription; the cluster delivers what is unsettled to others, or here
   * again.
   */
  void leave() {
    left = true;
    leaving = subscribing.thenCompose(Consumer::closeAsync);
  }

  /** Waits until it is left. */
  void awaitLeft(PulsarClients clients) {
    try {
      clients.await(leaving, CLOSE_LIMIT, "leaving " + name);
    } catch (BrokerException e) {
      LOG.debug("A consumer of {} was not closed in good order", name, e);
    }
  }
}
