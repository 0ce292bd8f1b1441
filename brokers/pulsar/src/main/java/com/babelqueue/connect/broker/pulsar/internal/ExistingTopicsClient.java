package com.babelqueue.connect.broker.pulsar.internal;

import com.babelqueue.connect.broker.BoundedMap;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.impl.ClientBuilderImpl;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.ProducerImpl;
import org.apache.pulsar.client.impl.ProducerInterceptors;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.client.impl.conf.ClientConfigurationData;
import org.apache.pulsar.client.impl.conf.ProducerConfigurationData;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.shade.org.apache.commons.lang3.tuple.Pair;

/**
 * A client that looks for a topic before each connection to it, also when a producer comes back by
 * itself. Pulsar's own does not: when somebody deletes a topic, its producers return at once, the
 * cluster makes the topic anew, without any subscription, and confirms what it then throws away.
 */
public final class ExistingTopicsClient extends PulsarClientImpl {
  /**
   * A deletion first closes the topic's producers, and the topic is found until it has ended.
   * Nothing tells a client of that end, nor a deletion from a move to another broker.
   */
  private static final Duration DELETION = Duration.ofSeconds(2);

  /** Nothing tells of a producer's end, and records may name ever new topics. */
  private static final int MOST_PARTITIONS = 10_000;

  /** The latest connection of each producer, by its topic or partition. For any thread. */
  private final Map<String, ClientCnx> latest =
      Collections.synchronizedMap(BoundedMap.byInsertion(MOST_PARTITIONS));

  private ExistingTopicsClient(ClientConfigurationData settings) throws PulsarClientException {
    super(settings);
  }

  /** Makes one with the settings of a builder. */
  public static ExistingTopicsClient of(ClientBuilder builder) throws PulsarClientException {
    return new ExistingTopicsClient(((ClientBuilderImpl) builder).getClientConfigurationData());
  }

  /** Fails if a topic was deleted, which connecting to it by name would create again. */
  public static CompletableFuture<List<String>> lookUp(PulsarClient client, String topic) {
    // Of a partition, its topic is what exists or not.
    return client.getPartitionsForTopic(TopicName.get(topic).getPartitionedTopicName(), false);
  }

  @Override
  public CompletableFuture<Pair<ClientCnx, Boolean>> getConnection(String topic, int key) {
    return afterAnyDeletion(topic)
        .thenCompose(waited -> lookUp(this, topic))
        .thenCompose(partitions -> super.getConnection(topic, key))
        .thenApply(
            connection -> {
              latest.put(topic, connection.getLeft());
              return connection;
            });
  }

  /** Waits only where the broker has closed the producer and kept the connection. */
  private CompletableFuture<Boolean> afterAnyDeletion(String topic) {
    ClientCnx before = latest.remove(topic);
    if (before == null || !before.ctx().channel().isActive()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> waited = new CompletableFuture<>();
    timer().newTimeout(due -> waited.complete(true), DELETION.toMillis(), TimeUnit.MILLISECONDS);
    return waited;
  }

  /** A new producer need not wait for what became of an earlier one. */
  @Override
  protected <T> ProducerImpl<T> newProducerImpl(
      String topic,
      int partition,
      ProducerConfigurationData settings,
      Schema<T> schema,
      ProducerInterceptors interceptors,
      CompletableFuture<Producer<T>> created,
      Optional<String> name) {
    latest.remove(topic);
    return super.newProducerImpl(topic, partition, settings, schema, interceptors, created, name);
  }
}
