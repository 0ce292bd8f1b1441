package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A broker, Kafka, and a worker in this JVM with the plugin jar under test, started once for a
 * class of tests. A worker that a test can kill is in {@link Stage}. One test thread.
 *
 * @param <B> the broker, for tests of what only it can do
 */
public final class ConnectFixture<B extends TestBroker> implements AutoCloseable {
  /** Generous, since it is only spent where a test fails. */
  public static final Duration LIMIT = Stage.LIMIT;

  private final B broker;
  private final KafkaServer kafka;
  private final ConnectWorker worker;

  private ConnectFixture(B broker, KafkaServer kafka, ConnectWorker worker) {
    this.broker = broker;
    this.kafka = kafka;
    this.worker = worker;
  }

  /** Starts Kafka and a worker beside a broker, which it closes in the end. */
  public static <B extends TestBroker> ConnectFixture<B> start(B broker) {
    return start(broker, UnaryOperator.identity());
  }

  /** The same with more settings of the worker. */
  public static <B extends TestBroker> ConnectFixture<B> start(
      B broker, UnaryOperator<WorkerSettings> more) {
    return start(broker, KafkaServer.start(), more);
  }

  /** The same with a node of the caller's, which it closes too. */
  static <B extends TestBroker> ConnectFixture<B> start(
      B broker, KafkaServer kafka, UnaryOperator<WorkerSettings> more) {
    WorkerSettings settings =
        WorkerSettings.of(kafka).withLongSession().withPlugin(PluginJar.underTest());
    return new ConnectFixture<>(broker, kafka, ConnectWorker.start(more.apply(settings)));
  }

  /** The broker that it was started with. */
  public B broker() {
    return broker;
  }

  /** The node. */
  public KafkaServer kafka() {
    return kafka;
  }

  /** The worker's REST port. */
  public ConnectRest rest() {
    return worker.rest();
  }

  /** A source's settings: its broker's own, byte-exact converters, and more pairs. */
  public static Map<String, String> sourceSettings(
      TestBroker broker, String queues, String topic, String... pairs) {
    Map<String, String> settings = Stage.envelopeSettings(broker.source(queues, broker.address()));
    settings.put("kafka.topic", topic);
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    return settings;
  }

  /** Starts a source of one task, named like its queue and its topic, and waits until it runs. */
  public void connectSource(String name, String... pairs) {
    rest().put(name, sourceSettings(broker, name, name, pairs));
    rest().awaitRunning(name, 1, LIMIT);
  }

  /** The first records of a topic, once they are there. */
  public List<ConsumerRecord<byte[], byte[]>> records(String topic, int count) {
    Await.until("topic " + topic + " exists", LIMIT, () -> kafka.topics().contains(topic));
    try (TopicReader reader = kafka.reader(topic)) {
      return reader.read(count, LIMIT);
    }
  }

  /** Waits until every message of a queue is settled. */
  public void awaitEmpty(String queue) {
    Await.until("queue " + queue + " is empty", LIMIT, () -> broker.unsettled(queue) == 0);
  }

  @Override
  public void close() {
    worker.close();
    kafka.close();
    broker.close();
  }
}
