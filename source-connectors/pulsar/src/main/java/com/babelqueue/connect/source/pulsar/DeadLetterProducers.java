package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.pulsar.AckHandle.Origin;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Copies rejected messages to a dead-letter topic, since Pulsar's dead-letter policy covers only
 * messages that were delivered too often (PUL-4, GATE-7). Body, schema, properties, keys and event
 * time are kept; the reason is an added property.
 *
 * <p>The dead-letter topic gets a subscription, since otherwise a cluster does not keep the topic's
 * messages, and by default deletes the topic.
 *
 * <p>Producers are created on first use and live as long as the client. The settling thread and the
 * client's threads both use them, under this object's lock.
 */
final class DeadLetterProducers {
  /** The message property for the rejection reason, named like the Kafka dead-letter header. */
  private static final String REASON = "bq-error-reason";

  private final PulsarClient client;
  private final DeadLetterNames names;
  private final Map<Target, CompletableFuture<Producer<byte[]>>> producers = new HashMap<>();

  DeadLetterProducers(PulsarClient client, DeadLetterNames names) {
    this.client = client;
    this.names = names;
  }

  /** Sends a copy; the future completes when the cluster has stored it. */
  CompletableFuture<MessageId> send(Delivery delivery, String reason) {
    if (!AckHandle.of(delivery).hasBody()) {
      // The body was not loaded, so the copy would be empty and the message lost.
      return CompletableFuture.failedFuture(
          new PulsarClientException.InvalidMessageException("the body is too large to load"));
    }
    String topic = names.topicFor(PulsarTopic.of(AckHandle.of(delivery).origin().topic()));
    String schema = SchemaHeader.describing(delivery.headers());
    if (schema == null || schema.equals(SchemaHeader.DELETED)) {
      return sendAsBytes(topic, delivery, reason);
    }
    List<NativeHeader> own = SchemaHeader.HEADER.removeFrom(delivery.headers());
    return producer(new Target(topic, schema))
        .thenCompose(made -> copy(made, delivery, own, reason).sendAsync())
        .exceptionallyCompose(failure ->
            Causes.find(failure, PulsarClientException.IncompatibleSchemaException.class)
                    .isPresent()
                ? sendAsBytes(topic, delivery, reason)
                : CompletableFuture.failedFuture(failure));
  }

  /** Sends a copy without a schema; the schema header, if any, stays among the properties. */
  private CompletableFuture<MessageId> sendAsBytes(String topic, Delivery delivery, String reason) {
    List<NativeHeader> headers =
        NativeHeader.valueOf(delivery.headers(), SchemaHeader.HEADER.name()) == null
            ? SchemaHeader.HEADER.removeFrom(delivery.headers())
            : delivery.headers();
    return producer(new Target(topic, null))
        .thenCompose(made -> copy(made, delivery, headers, reason).sendAsync());
  }

  private synchronized CompletableFuture<Producer<byte[]>> producer(Target target) {
    CompletableFuture<Producer<byte[]>> producer = producers.get(target);
    if (producer == null || producer.isCompletedExceptionally()) {
      String schema = target.schema();
      producer =
          client
              .newProducer(
                  schema == null ? Schema.BYTES : new EncodedSchema(SchemaHeader.read(schema)))
              .loadConf(Map.of("initialSubscriptionName", names.subscription()))
              .topic(target.topic())
              // Enable chunking, since a joined or decompressed body may exceed the broker's size
              // limit.
              .enableBatching(false)
              .enableChunking(true)
              .createAsync();
      producers.put(target, producer);
    }
    return producer;
  }

  private static TypedMessageBuilder<byte[]> copy(
      Producer<byte[]> producer, Delivery delivery, List<NativeHeader> headers, String reason) {
    TypedMessageBuilder<byte[]> copy =
        producer
            .newMessage()
            .value(AckHandle.of(delivery).origin().nullValue() ? null : delivery.body());
    for (NativeHeader header : headers) {
      copy.property(header.name(), NativeText.of(Objects.requireNonNull(header.value())));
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

  /**
   * The cache key of a producer.
   *
   * @param schema the value of the schema header; null for plain bytes
   */
  private record Target(String topic, @Nullable String schema) {}
}
