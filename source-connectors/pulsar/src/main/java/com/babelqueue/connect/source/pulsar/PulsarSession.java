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
 * A client and its subscriptions. The client outlives the subscriptions, which are left while
 * nobody reads. Guarded by the receiver's lock.
 *
 * <p>The bound: the unsettled messages and all that the client holds untaken, which the cluster
 * counts as delivered too, are together no more than {@link SourceConfig#MAX_IN_FLIGHT_MESSAGES},
 * which in turn is below the cluster's own limit for each consumer. Two things may exceed it: a
 * producer's batch, which comes whole, and the least that the client needs for each of many topics.
 */
final class PulsarSession implements PushReceiver.Session {

  private static final Duration OPEN_LIMIT = Duration.ofSeconds(8);

  /**
   * The client comes back by itself, without a word to anybody. After this time it is an outage, of
   * which the operator hears, and which ends by the backoff of the settings.
   */
  private static final Duration SILENT_LOSS = Duration.ofSeconds(5);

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

  /** What is read, in the order of {@link #subscriptions}, with the number of its partitions. */
  private final Map<String, Integer> topics = new LinkedHashMap<>();

  /** Empty while the subscriptions are left. */
  private final List<TopicSubscription> subscriptions = new ArrayList<>();

  /** Where the next take begins, so that no topic starves. */
  private int turn;

  /** What {@link #reservedAtMost} was when this take began; 0 once the clients are paused. */
  private int reservedForTake;

  /**
   * Whether a batch came that could not be decrypted: the cluster takes a permit for each of its
   * messages, and the client gives back one.
   */
  private boolean permitsLost;

  /** How many messages the smallest queues of all topics hold. */
  private int least;

  /** Whether topics wait for their turn of {@link #rotation}, of which no signal tells. */
  private boolean rotating;

  private boolean lost;

  /** Ticker value; meaningless unless lost. */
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

  /** Looks for the topics and subscribes to them. */
  void open() throws BrokerException {
    topics.putAll(
        config.pattern() == null
            ? listed.find(OPEN_LIMIT, true)
            : Map.of(config.queues().get(0), 0));
    pins.free(clients, client);
    subscribe();
    Iterator<String> names = topics.keySet().iterator();
    for (TopicSubscription subscription : subscriptions) {
      String topic = names.next();
      try {
        subscription.await(clients, OPEN_LIMIT);
      } catch (BrokerException e) {
        throw !e.isRetriable() || timedOutAlone(e) ? e.ofQueue(topic) : e;
      }
      subscription.warnIfEmpty();
    }
    clients.failures().prove();
  }

  /** No probe subscribes, so only this shows that one topic does not respond while others do. */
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
        .map(this::begin)
        .forEach(subscriptions::add);
  }

  private TopicSubscription begin(String topic) {
    // Each topic that a pattern matches gets the first size, and their number is not known yet.
    int window = config.pattern() == null ? credit.window(topic) : 1;
    ClientQueue queue = new ClientQueue(window, topics.getOrDefault(topic, 0));
    return TopicSubscription.begin(client, config, wakeup, topic, queue, overflow);
  }

  /**
   * Changes a topic's window. Only a new consumer gives back the permits of an idle topic. The only
   * reader of a subscription would lose it to a standby that way, so it keeps them, uncounted.
   */
  private void apply(Grant<String> grant, long now) {
    String topic = grant.queue();
    if (grant.window() > 0) {
      credit.granted(topic, grant.window(), now);
      return;
    }
    if (config.pattern() == null && credit.isPaused(PulsarTopic.of(topic.strip()).queue())) {
      // It only seems idle, and leaving would give its unacknowledged messages to other tasks.
      return;
    }
    subscription(topic)
        .ifPresent(
            idle -> {
              credit.ended(topic);
              credit.granted(topic, 1, now);
              if (isOnlyReader()) {
                idle.queue().resize(1);
                return;
              }
              idle.leave();
              idle.awaitLeft(clients);
              pins.free(clients, client);
              subscriptions.set(subscriptions.indexOf(idle), begin(topic));
            });
  }

  /** Whether the subscriptions are there. */
  boolean isSubscribed() {
    return !subscriptions.isEmpty();
  }

  /**
   * Comes back to subscriptions that were left, or that have lost permits, and begins those of
   * topics that were awaited.
   *
   * @param unsettled how many messages are with the engine
   * @return whether they can be read now; if not, the signal says when to ask again
   */
  boolean resubscribe(int unsettled, long now) throws BrokerException {
    chunks.tick(now);
    if ((permitsLost && unsettled == 0) || chunks.needsNewConsumers(unsettled)) {
      leave();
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
   * Lets the clients ask the cluster for more, as far as the bound allows.
   *
   * @param unsettled how many messages are with the engine
   * @param now the ticker's value
   */
  void allow(int unsettled, long now) {
    rotating = false;
    int most = credit.budget().safeCredit();
    if (most < least) {
      pause();
      if (unsettled == 0 || mayGetMore(unsettled)) {
        rotating =
            rotation.grant(
                subscriptions.stream().map(TopicSubscription::queue).toList(),
                most - overflow.waiting(),
                now);
      }
      return;
    }
    if (unsettled + reserved() <= credit.capacity()) {
      subscriptions.forEach(subscription -> subscription.pause(false));
      return;
    }
    if (unsettled == 0 && subscriptions.stream().noneMatch(TopicSubscription::hasArrived)) {
      // Something must come, however many partitions there are.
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

  /** Looks after permits that should have brought something and did not. */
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

  /** The same when each topic has been asked for a message. */
  private int reservedAtMost() {
    return reserved() + (int) subscriptions.stream().filter(one -> !one.hasAsked()).count();
  }

  /**
   * Whether the cluster may have permits that the bound has not ended.
   *
   * @param unsettled how many messages are with the engine
   */
  boolean mayGetMore(int unsettled) {
    return unsettled + reserved() <= credit.capacity();
  }

  /**
   * Looks whether any of the topics has a connection; one that is away is its own trouble.
   *
   * @param now the ticker's value
   * @throws BrokerException an outage, when none had one for a while
   */
  void checkConnection(long now) throws BrokerException {
    if (topics.isEmpty() || subscriptions.stream().anyMatch(TopicSubscription::isConnected)) {
      lost = false;
    } else if (!lost) {
      lost = true;
      lostAt = now;
    } else if (now - lostAt > SILENT_LOSS.toNanos()) {
      throw BrokerException.outage("the connection was lost", null);
    }
  }

  /** Lets the clients ask for nothing more. */
  void pause() {
    subscriptions.forEach(subscription -> subscription.pause(true));
  }

  /** Comes before several {@link #take}s, which then need not look at each topic again. */
  void beginTaking() {
    turn = (turn + 1) % Math.max(1, subscriptions.size());
    reservedForTake = Math.max(1, reservedAtMost());
  }

  /**
   * Takes the next message of any topic.
   *
   * @param unsettled how many messages are with the engine already
   * @return null when there is none
   */
  @Nullable Taken take(int unsettled) throws BrokerException {
    schemas.check();
    if (reservedForTake > 0 && unsettled + reservedForTake > credit.capacity()) {
      // The clients would fill the place of what is taken at once.
      pause();
      reservedForTake = 0;
    }
    for (int i = 0; i < subscriptions.size(); i++) {
      int source = (turn + i) % subscriptions.size();

      if (credit.hasPaused()
          && credit.isPaused(PulsarTopic.of(subscriptions.get(source).name().strip()).queue())) {
        continue;
      }
      Message<byte[]> message = subscriptions.get(source).take(clients);
      if (message != null && !overflow.taken(message)) {
        return null;
      }
      if (message != null) {
        turn = source;
        permitsLost |=
            message.getEncryptionCtx().flatMap(EncryptionContext::getBatchSize).orElse(1) > 1;
        return schemas.attach(subscriptions.get(source).name(), message);
      }
    }

    return null;
  }

  /**
   * Asks every topic for its next message.
   *
   * @param unsettled how many messages are with the engine already
   */
  void ask(int unsettled) {
    if (unsettled + reservedAtMost() > credit.capacity()) {
      pause();
    }
    subscriptions.forEach(TopicSubscription::ask);
  }

  /** The subscription of a message; empty while there is none. */
  Optional<TopicSubscription> subscription(String source) {
    return subscriptions.stream()
        .filter(one -> one.name().equals(source) && one.isSubscribed())
        .findFirst();
  }

  /** Identifies the present consumer of a topic and its connection, for {@code equals}. */
  Object connection(String source) {
    return subscriptions.stream()
        .filter(one -> one.name().equals(source))
        .map(
            one ->
                List.of(
                    one, one.isSubscribed() ? one.consumer().getLastDisconnectedTimestamp() : 0L))
        .toList();
  }

  /** Has some entries delivered again; returns false where that takes new consumers. */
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

  /** Leaves the subscriptions, so that others get what is sent. */
  void leave() {
    subscriptions.forEach(TopicSubscription::leave);
    subscriptions.forEach(subscription -> subscription.awaitLeft(clients));
    subscriptions.clear();
    pins.free(clients, client);
    credit.budget().requeued((long) overflow.consumersEnded() + chunks.consumersEnded());
    permitsLost = false;
  }

  /**
   * Puts new consumers without permits in the place of the present ones. They can settle what those
   * brought, and the cluster delivers it again.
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
