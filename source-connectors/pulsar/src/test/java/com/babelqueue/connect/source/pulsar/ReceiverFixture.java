package com.babelqueue.connect.source.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** A receiver on a topic of a real broker, and a plain client beside it. */
abstract class ReceiverFixture {
  /** Generous, since it is only spent where a test fails. */
  static final Duration LIMIT = Duration.ofMinutes(3);

  static final Duration WAIT = Duration.ofMillis(200);
  static final long PLENTY = Long.MAX_VALUE;

  static PulsarTestBroker broker;

  /** The receiver's clock, so that a test need not wait for it. */
  final AtomicLong ticker = new AtomicLong();

  String topic;
  PulsarReceiver receiver;

  @BeforeAll
  static void startBroker() {
    broker = PulsarTestBroker.shared();
  }

  @AfterAll
  static void closeClient() {
    broker.close();
  }

  @BeforeEach
  void createTopic(TestInfo test) throws Exception {
    topic = test.getTestMethod().orElseThrow().getName() + "-" + System.nanoTime();
    broker.createQueue(topic);
  }

  @AfterEach
  void closeReceiver() {
    if (receiver != null) {
      receiver.close();
    }
  }

  void open(Map<String, String> more) throws BrokerException {
    open(broker.address(), more);
  }

  /** Opens a receiver that reaches the broker at another address. */
  void open(InetSocketAddress at, Map<String, String> more) throws BrokerException {
    Map<String, String> props = broker.source(topic, at);
    props.put("name", "test");
    props.put("kafka.topic", "t");
    props.putAll(more);
    receiver =
        new PulsarReceiver(new PulsarSourceConfig(ClientTimeouts.generous(props)), ticker::get);
    receiver.open();
  }

  /** Sends bodies as one batch of a producer's. */
  void sendBatch(List<String> bodies) throws Exception {
    try (Producer<byte[]> batching =
        broker
            .client()
            .newProducer()
            .topic(topic)
            .batchingMaxMessages(bodies.size())
            .batchingMaxPublishDelay(1, TimeUnit.MINUTES)
            .create()) {
      List<CompletableFuture<MessageId>> sent =
          bodies.stream().map(body -> batching.sendAsync(body.getBytes(UTF_8))).toList();
      batching.flush();
      for (CompletableFuture<MessageId> one : sent) {
        one.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    }
  }

  /** Receives until so many came, or the limit is over. */
  List<Delivery> receive(int count) throws BrokerException, InterruptedException {
    List<Delivery> received = new ArrayList<>();
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (received.size() < count && System.nanoTime() - deadline < 0) {
      received.addAll(receiveOnce(count - received.size()));
    }
    return received;
  }

  /** One receive, after the reconnect that the engine would make for an overflow. */
  List<Delivery> receiveOnce(int max) throws BrokerException, InterruptedException {
    if (receiver.needsReconnect()) {
      receiver.drain(LIMIT);
      receiver.close();
      receiver.open();
    }
    return receiver.receive(max, PLENTY, WAIT);
  }

  /** How many messages of a topic consumers hold. */
  static long delivered(String topic) throws Exception {
    return broker.admin().subscription(topic).path("unackedMessages").asLong();
  }

  static List<String> numbers(int from, int to) {
    return IntStream.rangeClosed(from, to).mapToObj(Integer::toString).toList();
  }

  static List<String> bodies(List<Delivery> deliveries) {
    return deliveries.stream().map(ReceiverFixture::body).toList();
  }

  static String body(Delivery delivery) {
    return new String(delivery.body(), UTF_8);
  }

  static int number(Delivery delivery) {
    return Integer.parseInt(body(delivery));
  }
}
