package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.SendRefusal;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.BrokerProbe;
import com.babelqueue.connect.sink.ParkedSends;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

/**
 * One Pulsar client and its producers. Owned by the task thread, except for the final {@link
 * #close} and {@link #lost}, which any thread may call.
 */
final class SendingSession {
  private static final EscapingLogger LOG = EscapingLogger.of(SendingSession.class);

  /**
   * The timeout for connecting or creating a producer. It is longer than the client's own retries
   * take.
   */
  private static final Duration OPEN_LIMIT = Duration.ofSeconds(8);

  private final PulsarSinkConfig config;
  private final PulsarClients clients;
  private final PulsarClient client;

  /** The partition ids for deduplication, or null if it is off. */
  private final @Nullable PartitionIds partitions;

  private final TopicProducers producers;
  private final ParkedSends parked = new ParkedSends();
  private final Consumer<BrokerException> lost;
  private final int timeoutFactor;

  /** The failure that ended the session, or null. Set by the reporting thread. */
  private final AtomicReference<BrokerException> loss = new AtomicReference<>();

  /** Set by the closing thread. */
  private volatile boolean closed;

  /** The topic that was last unavailable, whose namespace a probe asks. Set by any thread. */
  private volatile String failingTopic = "";

  private SendingSession(
      PulsarSinkConfig config,
      PulsarClients clients,
      PulsarClient client,
      @Nullable PartitionIds partitions,
      Clock clock,
      Consumer<BrokerException> lost,
      int timeoutFactor) {
    this.partitions = partitions;
    this.timeoutFactor = timeoutFactor;
    this.config = config;
    this.clients = clients;
    this.client = client;
    this.lost = lost;
    this.producers = new TopicProducers(this, clock);
  }

  /**
   * Connects, and opens the topic's producer if the topic is fixed.
   *
   * @param timeoutFactor the multiplier of the send timeout
   * @throws BrokerException if the cluster is unreachable or refuses the settings
   */
  static SendingSession open(
      PulsarSinkConfig config, Clock clock, Consumer<BrokerException> lost, int timeoutFactor)
      throws BrokerException {
    config.keys().load();
    PartitionIds partitions =
        config.deduplicatesByOffset()
            ? PartitionIds.open(config.kafka(), TaskSettings.name(config))
            : null;
    PulsarClients clients = config.clients();
    PulsarClient client =
        PulsarSinkConfig.TOPIC_CREATE.of(config) ? clients.open() : clients.openForExistingTopics();
    SendingSession session =
        new SendingSession(config, clients, client, partitions, clock, lost, timeoutFactor);
    boolean done = false;
    try {
      session.prepare();
      done = true;
    } finally {
      if (!done) {
        session.close();
      }
    }
    return session;
  }

  private void prepare() throws BrokerException {
    if (isFixed()) {
      producers.of(ProducerKey.unnamed(config.fixedTopic())).open(OPEN_LIMIT);
    } else if (config.reach(clients, client, OPEN_LIMIT)) {
      clients.failures().prove();
    }
  }

  /**
   * Sends messages, in order for each topic. Topics whose producers are still being created are
   * served last, or parked.
   *
   * @throws BrokerException on an outage or a misconfiguration. Once the session has failed, every
   *     call throws before sending, so that nothing overtakes the lost messages
   */
  void send(List<Send> sends) throws BrokerException, InterruptedException {
    BrokerException known = loss.get();
    if (known != null) {
      throw known;
    }
    producers.trim();
    Map<TopicProducer, List<Send>> byTopic = new LinkedHashMap<>();
    Map<String, String> topics = new HashMap<>();
    Map<ProducerKey, TopicProducer> used = new HashMap<>();
    for (Send send : parked.admit(sends)) {
      String topic = topics.computeIfAbsent(send.message().destination(), ignored -> topic(send));
      if (topic != null) {
        byTopic
            .computeIfAbsent(
                used.computeIfAbsent(producer(topic, send), producers::of),
                ignored -> new ArrayList<>())
            .add(send);
      }
    }
    List<TopicProducer> opening = new ArrayList<>();
    for (Map.Entry<TopicProducer, List<Send>> each : byTopic.entrySet()) {
      if (each.getKey().isReady()) {
        send(each.getKey(), each.getValue());
      } else {
        opening.add(each.getKey());
      }
    }
    if (!opening.isEmpty()) {
      ParkedSends.awaitBriefly(
          opening.stream().flatMap(producer -> producer.awaitedCreation().stream()).toList(),
          config.producerWait());
    }
    for (TopicProducer producer : opening) {
      List<Send> waiting = Objects.requireNonNull(byTopic.get(producer));
      if (producer.failsAlone() && !producer.isReady()) {
        producer.park(waiting, parked);
      } else {
        send(producer, waiting);
      }
    }
  }

  void returnUnsent() {
    parked.returnUnsent();
  }

  /** Notes an unavailable topic. Callable from any thread. */
  void failing(String topic) {
    failingTopic = topic;
  }

  /** Starts a check that the cluster responds. */
  CompletableFuture<?> probe() {
    return BrokerProbe.start(
        TaskSettings.name(config), () -> clients.reach(client, failingTopic, OPEN_LIMIT));
  }

  /**
   * Returns the key of a message's producer. With exactly-once, each Kafka partition has a named
   * producer, whose last offset Pulsar remembers.
   */
  private ProducerKey producer(String topic, Send send)
      throws BrokerException, InterruptedException {
    if (partitions == null) {
      return ProducerKey.unnamed(topic);
    }
    RecordOrigin origin = send.origin();
    return new ProducerKey(
        topic,
        config.connectorName() + "-" + partitions.of(origin.partition(), origin.offset()),
        origin.partition());
  }

  void revoked(Collection<TopicPartition> partitions) {
    producers.retire(key -> key.from() != null && partitions.contains(key.from()));
  }

  private static void send(TopicProducer producer, List<Send> sends)
      throws BrokerException, InterruptedException {
    Optional<SendRefusal> refusal;
    try {
      refusal = producer.awaitReady(OPEN_LIMIT);
    } catch (BrokerException e) {
      if (producer.unavailable(sends, e)) {
        return;
      }
      throw e;
    }
    if (refusal.isPresent()) {
      sends.forEach(send -> producer.refuse(send, refusal.get()));
      return;
    }
    producer.send(sends);
  }

  /** Returns the topic's full name, or rejects the send and returns null if the name is invalid. */
  static @Nullable String topic(Send send) {
    try {
      return PulsarTopic.parse(PulsarSinkConfig.TOPIC.key(), send.message().destination())
          .fullName();
    } catch (ConfigException e) {
      send.rejected(TopicProducer.DESTINATION, String.valueOf(e.getMessage()));
      return null;
    }
  }

  /**
   * Waits until all of a topic's messages have reported their outcomes.
   *
   * @throws BrokerException if the cluster does not respond
   */
  void awaitOutcomes(CompletableFuture<Void> outcomes, String topic)
      throws BrokerException, InterruptedException {
    try {
      outcomes.get(
          timeoutFactor * SinkConfig.SEND_TIMEOUT.of(config).toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      LOG.debug("Topic {} refused some messages", topic, e);
    } catch (TimeoutException e) {
      throw BrokerException.outage("no confirmation of messages to " + topic + " in time", e);
    }
  }

  int timeoutFactor() {
    return timeoutFactor;
  }

  PulsarSinkConfig config() {
    return config;
  }

  PulsarClients clients() {
    return clients;
  }

  PulsarClient client() {
    return client;
  }

  /** Whether all messages go to one topic, so that a failure of the topic is a misconfiguration. */
  boolean isFixed() {
    return config.destination().isFixed();
  }

  /** Reports to the engine, once, that this session has failed. Callable from any thread. */
  void lost(BrokerException cause) {
    if (!closed && loss.compareAndSet(null, cause)) {
      lost.accept(cause);
    }
  }

  /** Closes the session. Unconfirmed sends fail without a report. Never throws. */
  void close() {
    closed = true;
    PulsarClients.close(client);
    if (partitions != null) {
      partitions.close();
    }
  }
}
