package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.internal.ClientQueue;
import com.babelqueue.connect.broker.pulsar.internal.PermitRotation;
import com.babelqueue.connect.source.PushReceiver;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import com.babelqueue.connect.source.flow.WakeupSignal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.common.api.EncryptionContext;
import org.jspecify.annotations.Nullable;

/**
 * A client and its subscriptions. The client outlives the consumers, which are closed while the
 * receiver is suspended. Guarded by the receiver's lock.
 *
 * <p>The cluster counts both unsettled and prefetched messages as delivered. Together they stay
 * within {@link SourceConfig#MAX_IN_FLIGHT_MESSAGES}, which is below the cluster's limit per
 * consumer. Three things may exceed {@code max.in.flight.messages}: a producer's batch, which
 * arrives whole; the client's minimum prefetch per topic, if there are many topics; and the
 * capacity added for other topics while one is paused.
 */
final class PulsarSession implements PushReceiver.Session {

  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(8);

  /**
   * How long the client may be disconnected, and silently reconnecting, before that is reported as
   * an outage and retried with the configured backoff.
   */
  private static final Duration RECONNECT_GRACE_PERIOD = Duration.ofSeconds(5);

  private final PulsarSourceConfig config;
  private final PulsarClients clients;
  private final PulsarClient client;
  private final WakeupSignal wakeup = new WakeupSignal();
  private final DeadLetterProducers deadLetters;
  private final CreditAllocator<String> credit;
  private final OverflowInterceptor overflow;
  private final ListedTopics listed;
  private final ChunkAssembler chunks;
  private final ChunkPins pins;
  private final SkippedTopics skipped;
  private final StaleCopies staleCopies;
  private final WriterSchemas schemas;
  private final LongSupplier ticker;
  private final PermitRotation rotation = new PermitRotation();

  /** The topics being read and their partition counts, in the order of {@link #subscriptions}. */
  private final Map<String, Integer> topics = new LinkedHashMap<>();

  /** The open subscriptions; empty after {@link #leave}. */
  private final List<TopicSubscription> subscriptions = new ArrayList<>();

  /** The index of the topic at which the next take begins, so that no topic starves. */
  private int turn;

  /**
   * The capacity reserved for prefetch, as {@link #beginTaking} computed it; 0 once the consumers
   * are paused.
   */
  private int reservedForTake;

  /**
   * Whether a batch arrived that could not be decrypted. The cluster takes a permit for each of its
   * messages, but the client returns only one.
   */
  private boolean permitsLost;

  /** The sum of all topics' minimum prefetch, in messages. */
  private int least;

  /**
   * Whether topics are waiting for permits from {@link #rotation}. The receiver must then poll,
   * since nothing wakes it when the next topic's turn comes.
   */
  private boolean rotating;

  private boolean lost;

  /** The ticker value at which the connection was lost; meaningless unless {@link #lost}. */
  private long lostAt;

  PulsarSession(
      PulsarSourceConfig config,
      PulsarClients clients,
      PulsarClient client,
      CreditAllocator<String> credit,
      ChunkPins pins,
      SkippedTopics skipped,
      StaleCopies staleCopies,
      LongSupplier ticker) {
    this.pins = pins;
    this.skipped = skipped;
    this.staleCopies = staleCopies;
    this.ticker = ticker;
    this.config = config;
    this.clients = clients;
    this.client = client;
    this.deadLetters = new DeadLetterProducers(client, config.deadLetters());
    this.schemas = new WriterSchemas(clients, client);
    this.credit = credit;
    this.overflow = new OverflowInterceptor(credit.budget(), pins);
    this.listed = new ListedTopics(config, clients, client);
    this.chunks = new ChunkAssembler(config, this::redeliver);
  }

  /** Looks up the topics and subscribes to them. */
  void open() throws BrokerException {
    topics.putAll(
        config.pattern() == null
            ? listed.find(OPEN_TIMEOUT, true)
            : Map.of(config.queues().get(0), 0));
    pins.free(clients, client);
    subscribe();
    Iterator<String> names = topics.keySet().iterator();
    for (TopicSubscription subscription : subscriptions) {
      String topic = names.next();
      try {
        subscription.await(clients, OPEN_TIMEOUT);
      } catch (BrokerException e) {
        throw !e.isRetriable() || timedOutAlone(e) ? e.ofQueue(topic) : e;
      }
      subscription.warnIfEmpty();
    }
    clients.failures().prove();
  }

  /**
   * Whether one subscription timed out while another works. Connection probes do not subscribe, so
   * only this check reveals a single unresponsive topic.
   */
  private boolean timedOutAlone(BrokerException failure) {
    return (Causes.find(failure, TimeoutException.class).isPresent()
            || Causes.find(failure, PulsarClientException.TimeoutException.class).isPresent())
        && subscriptions.stream().anyMatch(other -> other.isSubscribed() && other.isConnected());
  }

  /** Begins to subscribe, without permits. */
  private void subscribe() {
    long now = ticker.getAsLong();
    if (subscriptions.isEmpty()) {
      credit.budget().consumersReplaced();
      staleCopies.consumersReplaced();
      credit.restart(topics.keySet());
    }
    topics.keySet().forEach(credit::add);
    credit.due(0, now).stream()
        .filter(grant -> credit.window(grant.queue()) == 0)
        .forEach(grant -> credit.granted(grant.queue(), grant.window(), now));
    topics.keySet().stream()
        .skip(subscriptions.size())
        .map(topic -> begin(topic, null))
        .forEach(subscriptions::add);
  }

  private TopicSubscription begin(String topic, @Nullable String consumerName) {
    // Start a pattern with a prefetch window of one: each matching topic gets that window, and the
    // number of topics is not known yet.
    int window = config.pattern() == null ? credit.window(topic) : 1;
    ClientQueue queue = new ClientQueue(window, topics.getOrDefault(topic, 0));
    return TopicSubscription.begin(client, config, wakeup, topic, queue, overflow, consumerName);
  }

  /**
   * Changes a topic's prefetch window. A window of zero replaces the idle topic's consumer, the
   * only way to revoke its permits. An Exclusive or Failover consumer is kept, since a standby
   * would take over; its permits are just no longer counted. So is a disconnected one, since all
   * topics would wait for its successor to subscribe.
   */
  private void apply(Grant<String> grant, long now) {
    String topic = grant.queue();
    if (grant.window() > 0) {
      credit.granted(topic, grant.window(), now);
      return;
    }
    if (config.pattern() == null && credit.isPaused(PulsarTopic.of(topic.strip()).queue())) {
      // A paused topic only seems idle, and closing its consumer would give its unacknowledged
      // messages to other tasks.
      return;
    }
    subscription(topic)
        .ifPresent(idle -> {
          credit.ended(topic);
          credit.granted(topic, 1, now);
          if (isOnlyReader() || !idle.isConnected()) {
            idle.queue().resize(1);
            return;
          }
          replace(idle);
        });
  }

  private void replace(TopicSubscription old) {
    old.leave();
    old.awaitLeft(clients);
    pins.free(clients, client);
    subscriptions.set(
        subscriptions.indexOf(old), begin(old.name(), old.consumer().getConsumerName()));
  }

  /** Begins a pause in which the consumers stay open. */
  void suspendOnlyReader() {
    subscriptions.forEach(TopicSubscription::suspend);
  }

  boolean isSubscribed() {
    return !subscriptions.isEmpty();
  }

  /**
   * Subscribes to each topic that lacks a consumer: after {@link #leave}, after lost permits, or
   * because the topic was just created. Also replaces a consumer whose prefetch a pause has
   * outdated.
   *
   * @param unsettled how many messages the engine has not settled
   * @return whether the subscriptions can be read now; if not, retry after waiting on {@link
   *     #signal}
   */
  boolean resubscribe(int unsettled, long now) throws BrokerException {
    chunks.tick(now);
    if ((permitsLost && unsettled == 0) || chunks.needsNewConsumers(unsettled)) {
      leave();
    }
    for (TopicSubscription subscription : subscriptions) {
      if (subscription.resume() && unsettled == 0) {
        replace(subscription);
        credit.budget().consumersReplaced();
      }
    }
    topics.putAll(listed.appeared(now));
    skipped.refresh(client, now);
    if (subscriptions.size() < topics.size()) {
      subscribe();
    }
    credit.due(0, now).forEach(grant -> apply(grant, now));
    least = 0;
    for (TopicSubscription subscription : subscriptions) {
      if (!subscription.isReady()) {
        return false;
      }
      subscription.await(clients, Duration.ZERO);
      if (subscription.queue().hasDelivered()) {
        subscription.queue().resize(credit.window(subscription.name()));
      }
      least += subscription.queue().least() + 1;
    }

    return !credit.budget().hasOverflowed();
  }

  /**
   * Lets the consumers request more messages, as far as the in-flight limit allows.
   *
   * @param unsettled how many messages the engine has not settled
   * @param now the ticker's value
   */
  void allow(int unsettled, long now) {
    rotating = false;
    int safeCredit = credit.budget().safeCredit();
    if (safeCredit < least) {
      pause();
      if (unsettled == 0 || mayGetMore(unsettled)) {
        rotating =
            rotation.grant(
                subscriptions.stream().map(TopicSubscription::queue).toList(),
                safeCredit - overflow.waiting(),
                now);
      }
      return;
    }
    if (unsettled + reserved() <= credit.capacity()) {
      subscriptions.forEach(subscription -> subscription.pause(false));
      return;
    }
    if (unsettled == 0 && subscriptions.stream().noneMatch(TopicSubscription::hasArrived)) {
      // Allow at least one message, however many partitions there are.
      for (TopicSubscription subscription : subscriptions) {
        if (!subscription.hasPermits()) {
          subscription.pause(false);
        }
      }
    }
    pause();
  }

  boolean isRotating() {
    return rotating;
  }

  void repeatPermits() {
    subscriptions.forEach(TopicSubscription::repeatPermits);
  }

  private int reserved() {
    boolean countsAll = config.pattern() == null && !credit.isMany();
    int reserved = 0;
    for (TopicSubscription topic : subscriptions) {
      reserved +=
          countsAll ? topic.queue().reserve() + (topic.hasAsked() ? 1 : 0) : topic.queue().extra();
    }
    return reserved;
  }

  /** The capacity reserved for prefetch once each topic has a pending receive. */
  private int reservedAtMost() {
    return reserved() + (int) subscriptions.stream().filter(topic -> !topic.hasAsked()).count();
  }

  /**
   * Whether the in-flight limit still allows permits, so that more messages may arrive.
   *
   * @param unsettled how many messages the engine has not settled
   */
  boolean mayGetMore(int unsettled) {
    return unsettled + reserved() <= credit.capacity();
  }

  /**
   * Checks that at least one topic is connected; some disconnected topics alone are not an outage.
   *
   * @param now the ticker's value
   * @throws BrokerException an outage, if none was connected for {@link #RECONNECT_GRACE_PERIOD}
   */
  void checkConnection(long now) throws BrokerException {
    if (topics.isEmpty() || subscriptions.stream().anyMatch(TopicSubscription::isConnected)) {
      lost = false;
    } else if (!lost) {
      lost = true;
      lostAt = now;
    } else if (now - lostAt > RECONNECT_GRACE_PERIOD.toNanos()) {
      throw BrokerException.outage("the connection was lost", null);
    }
  }

  void pause() {
    subscriptions.forEach(subscription -> subscription.pause(true));
  }

  /**
   * Computes the reserved capacity once for a series of {@link #take} calls, and moves on to the
   * next topic.
   */
  void beginTaking() {
    turn = (turn + 1) % Math.max(1, subscriptions.size());
    reservedForTake = Math.max(1, reservedAtMost());
  }

  /**
   * Takes the next message of any topic.
   *
   * @param unsettled how many messages the engine has not settled
   * @return null if there is none
   */
  @Nullable Taken take(int unsettled) throws BrokerException {
    schemas.check();
    if (reservedForTake > 0 && unsettled + reservedForTake > credit.capacity()) {
      // Pause first, or the client would at once request a replacement for each message taken.
      pause();
      reservedForTake = 0;
    }
    for (int i = 0; i < subscriptions.size(); i++) {
      int source = (turn + i) % subscriptions.size();

      TopicSubscription subscription = subscriptions.get(source);
      if (credit.hasPaused()
          && credit.isPaused(PulsarTopic.of(subscription.name().strip()).queue())) {
        continue;
      }
      Message<byte[]> message;
      while ((message = subscription.take(clients)) != null) {
        if (!overflow.taken(message)) {
          return null;
        }
        permitsLost |=
            message.getEncryptionCtx().flatMap(EncryptionContext::getBatchSize).orElse(1) > 1;
        if (!subscription.wasCleared(message, clients)) {
          turn = source;
          return schemas.attach(subscription.name(), message);
        }
      }
    }

    return null;
  }

  /**
   * Starts an asynchronous receive on every topic.
   *
   * @param unsettled how many messages the engine has not settled
   */
  void ask(int unsettled) {
    if (unsettled + reservedAtMost() > credit.capacity()) {
      pause();
    }
    subscriptions.forEach(TopicSubscription::ask);
  }

  /** The subscription of a topic or pattern; empty while it is not subscribed. */
  Optional<TopicSubscription> subscription(String source) {
    return subscriptions.stream()
        .filter(subscription -> subscription.name().equals(source) && subscription.isSubscribed())
        .findFirst();
  }

  /** Returns a value that changes whenever a topic's consumer is replaced or disconnected. */
  Object connection(String source) {
    return subscriptions.stream()
        .filter(subscription -> subscription.name().equals(source))
        .map(subscription ->
            List.of(
                subscription,
                subscription.isSubscribed()
                    ? subscription.consumer().getLastDisconnectedTimestamp()
                    : 0L))
        .toList();
  }

  /** Requests a redelivery of entries; returns false if the consumers must be replaced instead. */
  private boolean redeliver(String source, List<MessageId> ids) {
    if (isOnlyReader()) {
      return false;
    }
    subscription(source).ifPresent(open -> ids.forEach(open.consumer()::negativeAcknowledge));
    credit.budget().requeued(1);
    return true;
  }

  ChunkAssembler chunks() {
    return chunks;
  }

  StaleCopies staleCopies() {
    return staleCopies;
  }

  DeadLetterProducers deadLetters() {
    return deadLetters;
  }

  /** Closes the consumers, so that the cluster delivers to other consumers. */
  void leave() {
    subscriptions.forEach(TopicSubscription::leave);
    subscriptions.forEach(subscription -> subscription.awaitLeft(clients));
    subscriptions.clear();
    pins.free(clients, client);
    credit.budget().requeued((long) overflow.consumersEnded() + chunks.consumersEnded());
    permitsLost = false;
  }

  /**
   * Replaces the consumers with new ones without permits. Messages already taken can still be
   * settled, although the cluster also redelivers them.
   */
  void renewSubscriptions() {
    leave();
    subscribe();
  }

  /** Whether the subscription gives its messages to one consumer at a time. */
  boolean isOnlyReader() {
    SubscriptionType type = config.subscriptionType();
    return type == SubscriptionType.Exclusive || type == SubscriptionType.Failover;
  }

  @Override
  public WakeupSignal signal() {
    return wakeup;
  }

  @Override
  public void close() {
    if (pins.mayExist() || credit.budget().hasOverflowed()) {
      leave();
    }
    PulsarClients.close(client);
    credit.budget().reset();
  }
}
