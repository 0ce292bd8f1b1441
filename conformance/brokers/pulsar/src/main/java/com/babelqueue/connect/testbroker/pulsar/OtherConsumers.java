package com.babelqueue.connect.testbroker.pulsar;

import com.babelqueue.connect.harness.NativeMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.CryptoKeyReader;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.impl.DefaultCryptoKeyReader;

/** Consumers that share the subscription of a queue with a source. One test thread. */
final class OtherConsumers {
  private static final int RECEIVER_QUEUE = 1_000;

  private final PulsarClient client;

  /** They stay, since with its last consumer a broker forgets how often it has delivered. */
  private final Map<String, Consumer<byte[]>> failing = new HashMap<>();

  /** By queue. A batch comes again, all of it, until the last of its messages is acknowledged. */
  private final Map<String, Set<MessageId>> taken = new HashMap<>();

  /** Has none where nothing is encrypted. */
  private CryptoKeyReader key = DefaultCryptoKeyReader.builder().build();

  OtherConsumers(PulsarClient client) {
    this.client = client;
  }

  void decryptWith(Path privateKey) {
    key = DefaultCryptoKeyReader.builder().defaultPrivateKey(privateKey.toUri().toString()).build();
  }

  /** One that holds no more than one message untaken. */
  ConsumerBuilder<byte[]> of(String queue) {
    return client
        .newConsumer()
        .cryptoKeyReader(key)
        .topic(queue)
        .subscriptionName(PulsarTestBroker.SUBSCRIPTION)
        .subscriptionType(SubscriptionType.Shared)
        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
        .receiverQueueSize(1)
        .acknowledgmentGroupTime(0, TimeUnit.MILLISECONDS)
        .isAckReceiptEnabled(true)
        .negativeAckRedeliveryDelay(100, TimeUnit.MILLISECONDS);
  }

  /** Receives and settles as {@link PulsarTestBroker#take} says. */
  List<Message<byte[]>> take(String queue, int count, Duration limit, SubscriptionType type)
      throws Exception {
    Set<MessageId> known = taken.computeIfAbsent(queue, _ -> new HashSet<>());
    List<Message<byte[]>> messages = new ArrayList<>();
    List<CompletableFuture<Void>> acknowledged = new ArrayList<>();
    int queueSize = Math.max(1, Math.min(count, RECEIVER_QUEUE));
    try (Consumer<byte[]> consumer =
        of(queue).subscriptionType(type).receiverQueueSize(queueSize).subscribe()) {
      long deadline = System.nanoTime() + limit.toNanos();
      while (messages.size() < count) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        Message<byte[]> message =
            left > 0 ? consumer.receive((int) left, TimeUnit.MILLISECONDS) : null;
        if (message == null) {
          break;
        }
        acknowledged.add(consumer.acknowledgeAsync(message));
        if (known.add(message.getMessageId())) {
          messages.add(message);
        }
      }
      PulsarTestBroker.await(acknowledged);
    }
    return messages;
  }

  /** How many messages were taken since the queue was made. */
  int taken(String queue) {
    return taken.getOrDefault(queue, Set.of()).size();
  }

  /** Receives one message, which is in no batch, and gives it back. */
  void fail(String queue) throws Exception {
    Consumer<byte[]> consumer = failing.get(queue);
    if (consumer == null) {
      // Without a queue of its own it gets nothing but what it asks for.
      consumer = of(queue).receiverQueueSize(0).subscribe();
      failing.put(queue, consumer);
    }
    CompletableFuture<Message<byte[]>> message = consumer.receiveAsync();
    PulsarTestBroker.await(List.of(message));
    consumer.negativeAcknowledge(message.join());
  }

  /** Forgets a queue that is about to be deleted. */
  void leave(String queue) throws PulsarClientException {
    taken.remove(queue);
    Consumer<byte[]> consumer = failing.remove(queue);
    if (consumer != null) {
      consumer.close();
    }
  }

  static NativeMessage apart(Message<byte[]> message) {
    Map<String, Object> projected = new HashMap<>();
    Map<String, Object> headers = new HashMap<>();
    message
        .getProperties()
        .forEach((name, value) ->
            (PulsarTestBroker.CONTRACT.contains(name) ? projected : headers).put(name, value));
    Map<String, Object> fields = new HashMap<>();
    fields.put(PulsarTestBroker.PROPERTIES, projected);
    if (message.getEventTime() != 0) {
      fields.put("event_time", message.getEventTime());
    }
    if (message.hasOrderingKey()) {
      fields.put("ordering_key", message.getOrderingKey());
    }
    return new NativeMessage(message.getData(), fields, headers);
  }
}
