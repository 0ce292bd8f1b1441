package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/**
 * What tests of a source run between: a real broker, Kafka, and a worker with nothing but the
 * plugin jar; the counterpart of {@link SinkTest}. One test thread.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SourceTest {
  static final Duration LIMIT = ConnectFixture.LIMIT;

  static final int IN_FLIGHT = 200;

  TestBroker broker;
  KafkaServer kafka;

  private ConnectFixture<TestBroker> fixture;

  // Null before the first test that needs it.
  private Stage stage;

  /** Starts the broker, or finds it. */
  protected abstract TestBroker startBroker() throws Exception;

  /** The native header of the version gate; null where the binding has none. */
  protected String versionHeader() {
    return null;
  }

  /** The settings of the source under test, as {@link TestBroker#source}. */
  protected Map<String, String> source(String queues, InetSocketAddress at) {
    return broker.source(queues, at);
  }

  /**
   * Whether the topic has the queue's order, also when connections are lost; as {@link
   * TestBroker#keepsOrder} by default.
   */
  protected boolean keepsOrder() {
    return broker.keepsOrder();
  }

  /**
   * The settings with which a source keeps the queue's order over a link that dies unheard, where
   * it does not by default.
   */
  protected Map<String, String> ordered() {
    return Map.of();
  }

  /**
   * Creates a queue that keeps its order also when a connection ends and the broker does not hear
   * of it: one that gives messages to one consumer at a time.
   */
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    at.createQueue(name);
  }

  @BeforeAll
  final void start() throws Exception {
    broker = startBroker();
    fixture =
        ConnectFixture.start(
            broker,
            // A stop waits this long for acknowledgements that a test holds back.
            worker -> worker.withProperty("offset.flush.timeout.ms", "500"));
    kafka = fixture.kafka();
  }

  @AfterAll
  final void stop() {
    if (stage != null) {
      stage.close();
    }
    if (fixture != null) {
      fixture.close();
    } else if (broker != null) {
      broker.close();
    }
  }

  /** A worker with a log and a Kafka of its own; started when first asked for. */
  final Stage stage() {
    if (stage == null) {
      stage = Stage.start(PluginJar.underTest());
    }
    return stage;
  }

  final void connect(String queue) throws Exception {
    broker.createQueue(queue);
    kafka.createTopic(queue, 1, Map.of());
    rest().put(queue, settings(queue, broker.address()));
    rest().awaitRunning(queue, 1, LIMIT);
  }

  /** A source with nothing but the settings that it cannot do without. */
  final void connectWithDefaults(String queue) {
    fixture.connectSource(queue);
  }

  final Map<String, String> settings(String queue, InetSocketAddress at) {
    Map<String, String> settings = Stage.envelopeSettings(source(queue, at));
    settings.put("kafka.topic", queue);
    settings.put("max.in.flight.messages", Integer.toString(IN_FLIGHT));
    return settings;
  }

  final List<ConsumerRecord<byte[], byte[]>> read(String topic, int count) {
    return fixture.records(topic, count);
  }

  /** All records that a topic has now. */
  final List<ConsumerRecord<byte[], byte[]>> readToEnd(String topic) {
    try (TopicReader reader = kafka.reader(topic)) {
      return reader.readToEnd(LIMIT);
    }
  }

  final void awaitEmpty(String queue) {
    fixture.awaitEmpty(queue);
  }

  final ConnectRest rest() {
    return fixture.rest();
  }
}
