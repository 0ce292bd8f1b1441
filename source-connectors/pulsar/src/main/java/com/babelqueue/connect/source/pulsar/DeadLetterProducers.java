package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.pulsar.AckHandle.Origin;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.TypedMessageBuilder;

/**
 * Copies rejected messages to the dead-letter topic beside theirs, since Pulsar's own dead-letter
 * policy only knows messages that were delivered too often (PUL-4, GATE-7). Body, properties, keys
 * and event time stay as they were; the reason is one more property.
 *
 * <p>The dead-letter topic gets a subscription, since a cluster keeps nothing that nobody has
 * subscribed to, and by default deletes the topic with it.
 *
 * <p>Producers are made when first needed and live as long as the client. Owned by the thread that
 * settles.
 */
final class DeadLetterProducers {
  /** As on a dead-letter topic of Kafka. */
  private static final String REASON = "bq-error-reason";

  private final PulsarClient client;
  private final DeadLetterNames names;
  private final Map<String, CompletableFuture<Producer<byte[]>>> producers = new HashMap<>();

  DeadLetterProducers(PulsarClient client, DeadLetterNames names) {
    this.client = client;
    this.names = names;
  }

  /** Sends a copy; the answer comes when the cluster has stored it. */
  CompletableFuture<MessageId> send(Delivery delivery, String reason) {
    if (!AckHandle.of(delivery).hasBody()) {
      // An empty copy would take the place of the message.
      return CompletableFuture.failedFuture(
          new PulsarClientException.InvalidMessageException("the body is too large to load"));
    }
    String topic = names.topicFor(PulsarTopic.of(AckHandle.of(delivery).origin().topic()));
    CompletableFuture<Producer<byte[]>> producer = producers.get(topic);
    if (producer == null || producer.isCompletedExceptionally()) {
      producer =
          client
              .newProducer()
              .loadConf(Map.of("initialSubscriptionName", names.subscription()))
              .topic(topic)
              // What came in chunks, or compressed, may be larger than one message.
              .enableBatching(false)
              .enableChunking(true)
              .createAsync();
      producers.put(topic, producer);
    }
    return producer.thenCompose(made -> copy(made, delivery, reason).sendAsync());
  }

  private static TypedMessageBuilder<byte[]> copy(
      Producer<byte[]> producer, Delivery delivery, String reason) {
    TypedMessageBuilder<byte[]> copy =
        producer
            .newMessage()
            .value(AckHandle.of(delivery).origin().nullValue() ? null : delivery.body());
    for (NativeHeader header : delivery.headers()) {
      copy.property(header.name(), (String) header.value());
    }
    copy.property(REASON, reason);
    Origin origin = AckHandle.of(delivery).origin();
    if (origin.binaryKey()) {
      copy.keyBytes(Base64.getDecoder().decode(origin.key()));
    } else if (origin.key() != null) {
      copy.key(origin.key());
    }
    if (origin.orderingKey() != null) {
      copy.orderingKey(origin.orderingKey().array());
    }
    if (origin.eventTime() != 0) {
      copy.eventTime(origin.eventTime());
    }
    return copy;
  }
}
