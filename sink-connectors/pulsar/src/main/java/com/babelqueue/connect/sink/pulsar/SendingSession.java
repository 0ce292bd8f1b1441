package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.SendRefusal;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * A client and its producers, from an open to a close. Owned by the task's thread, but for the last
 * close and for {@link #lost}, which any thread may call.
 */
final class SendingSession {
  private static final EscapingLogger LOG = EscapingLogger.of(SendingSession.class);

  /** Longer than the client itself goes on trying. */
  private static final Duration OPEN_LIMIT = Duration.ofSeconds(8);

  private final PulsarSinkConfig config;
  private final PulsarClients clients;
  private final PulsarClient client;

  /** Null where records may arrive more than once. */
  private final @Nullable PartitionIds partitions;

  private final TopicProducers producers;
  private final Consumer<BrokerException> lost;
  private final int patience;

  /** Null until the first loss; set by the thread that reports it. */
  private final AtomicReference<BrokerException> loss = new AtomicReference<>();

  /** Set by the thread that closes. */
  private volatile boolean closed;

  private SendingSession(
      PulsarSinkConfig config,
      PulsarClients clients,
      PulsarClient client,
      @Nullable PartitionIds partitions,
      Clock clock,
      Consumer<BrokerException> lost,
      int patience) {
    this.partitions = partitions;
    this.patience = patience;
    this.config = config;
    this.clients = clients;
    this.client = client;
    this.lost = lost;
    this.producers = new TopicProducers(this, clock);
  }

  /**
   * Connects, and looks for the topic where it is fixed.
   *
   * @param patience see {@link #patience()}
   * @throws BrokerException when the cluster cannot be reached or refuses the settings
   */
  static SendingSession open(
      PulsarSinkConfig config, Clock clock, Consumer<BrokerException> lost, int patience)
      throws BrokerException {
    config.keys().load();
    PartitionIds partitions =
        config.deduplicatesByOffset()
            ? PartitionIds.open(config.kafka(), config.connectorName() + "-" + config.taskId())
            : null;
    PulsarClients clients = config.clients();
    PulsarClient client =
        PulsarSinkConfig.TOPIC_CREATE.of(config) ? clients.open() : clients.openForExistingTopics();
    SendingSession session =
        new SendingSession(config, clients, client, partitions, clock, lost, patience);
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
      producers.of(ProducerKey.anyone(config.fixedTopic())).open(OPEN_LIMIT);
    } else if (config.reach(clients, client, OPEN_LIMIT)) {
      clients.failures().prove();
    }
  }

  /**
   * Sends in this order for each topic; topics whose producers are still to be made come last.
   *
   * @throws BrokerException on an outage or a misconfiguration; at once after a loss that the
   *     engine has not heard of yet, since nothing may overtake what was lost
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
    for (Send send : sends) {
      String topic = topics.computeIfAbsent(send.message().destination(), any -> topic(send));
      if (topic != null) {
        byTopic
            .computeIfAbsent(
                used.computeIfAbsent(producer(topic, send), producers::of),
                any -> new ArrayList<>())
            .add(send);
      }
    }
    List<Map.Entry<TopicProducer, List<Send>>> readyFirst = new ArrayList<>(byTopic.entrySet());
    readyFirst.sort(
        Map.Entry.comparingByKey(Comparator.comparing(TopicProducer::isReady).reversed()));
    for (Map.Entry<TopicProducer, List<Send>> each : readyFirst) {
      send(each.getKey(), each.getValue());
    }
  }

  /**
   * Who sends it. Where each record is to arrive once, a partition's records have a producer of
   * their own, of which Pulsar remembers the last offset.
   */
  private ProducerKey producer(String topic, Send send)
      throws BrokerException, InterruptedException {
    if (partitions == null) {
      return ProducerKey.anyone(topic);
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
    Optional<SendRefusal> refusal = producer.awaitReady(OPEN_LIMIT);
    if (refusal.isPresent()) {
      sends.forEach(send -> producer.refuse(send, refusal.get()));
      return;
    }
    producer.send(sends);
  }

  /** Null when the record names what is no topic, which is reported here. */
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
   * Waits until all of a topic's messages have their outcomes, which they report for themselves.
   *
   * @throws BrokerException when the cluster does not answer
   */
  void awaitAnswers(CompletableFuture<Void> answers, String topic)
      throws BrokerException, InterruptedException {
    try {
      answers.get(patience * SinkConfig.SEND_TIMEOUT.of(config).toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      LOG.debug("Topic {} refused some messages", topic, e);
    } catch (TimeoutException e) {
      throw BrokerException.outage("no confirmation of messages to " + topic + " in time", e);
    }
  }

  /** How many times longer than usual the cluster has to answer. */
  int patience() {
    return patience;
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

  /** Whether every message goes to one topic, so that its faults are those of the settings. */
  boolean isFixed() {
    return config.destination().isFixed();
  }

  /** Tells the engine, once, that this session is no good any more. Any thread. */
  void lost(BrokerException cause) {
    if (!closed && loss.compareAndSet(null, cause)) {
      lost.accept(cause);
    }
  }

  /** Never throws. What is not confirmed fails, which nobody hears of. */
  void close() {
    closed = true;
    PulsarClients.close(client);
    if (partitions != null) {
      partitions.close();
    }
  }
}
