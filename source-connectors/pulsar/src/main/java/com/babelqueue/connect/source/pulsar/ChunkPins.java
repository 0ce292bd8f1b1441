package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.internal.EntryNote;
import com.babelqueue.connect.broker.pulsar.internal.ExistingTopicsClient;
import com.babelqueue.connect.logging.EscapingLogger;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionType;

/**
 * Frees chunked messages that a Shared subscription has pinned to a closed consumer. The broker
 * sends all chunks of a message to one consumer, and if that consumer closes halfway, never sends
 * them to another (apache/pulsar#26395). Briefly subscribing as Exclusive clears the pins; this
 * works only while no other consumer is connected. Thread-safe.
 */
final class ChunkPins {

  private static final EscapingLogger LOG = EscapingLogger.of(ChunkPins.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final PulsarSourceConfig config;
  private final boolean shared;

  /**
   * The topics and partitions that have delivered a chunk since {@link #free} last cleared their
   * pins.
   */
  private final Set<String> topics = ConcurrentHashMap.newKeySet();

  ChunkPins(PulsarSourceConfig config) {
    this.config = config;
    this.shared = config.subscriptionType() == SubscriptionType.Shared;
  }

  void arrived(Message<?> message) {
    if (shared && EntryNote.isChunk(message)) {
      topics.add(message.getTopicName());
    }
  }

  boolean mayExist() {
    return !topics.isEmpty();
  }

  /** Frees the pinned chunks; call it after closing the consumers. Never throws. */
  void free(PulsarClients clients, PulsarClient client) {
    CompletableFuture<?>[] freed =
        List.copyOf(topics).stream()
            .map(topic ->
                ExistingTopicsClient.lookUp(client, topic)
                    .thenCompose(found -> free(client, topic)))
            .toArray(CompletableFuture<?>[]::new);
    try {
      clients.await(CompletableFuture.allOf(freed), TIMEOUT, "resetting the subscription type");
    } catch (BrokerException e) {
      LOG.debug("Chunks of {} may stay pinned to a closed consumer", topics, e);
    }
  }

  private CompletableFuture<Void> free(PulsarClient client, String topic) {
    return client
        .newConsumer()
        .loadConf(config.consumerSettings())
        .topic(topic)
        .subscriptionName(config.subscriptionName())
        .subscriptionInitialPosition(config.initialPosition())
        .subscriptionType(SubscriptionType.Exclusive)
        .startPaused(true)
        .subscribeAsync()
        .thenCompose(Consumer::closeAsync)
        .thenRun(() -> topics.remove(topic));
  }
}
