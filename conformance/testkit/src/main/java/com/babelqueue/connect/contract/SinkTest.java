package com.babelqueue.connect.contract;

import static com.babelqueue.connect.harness.RecordText.header;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/**
 * A broker, Kafka and a worker with plugin jars, started once for a class of tests. A connector,
 * its topic and its queue have one name. One test thread.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SinkTest {
  /** The bound on sent but unconfirmed messages of every sink under test. */
  static final int IN_FLIGHT = 200;

  private TestBroker broker;
  private Stage stage;

  /** Starts the broker, or finds it. */
  protected abstract TestBroker startBroker() throws Exception;

  /** The settings of the sink under test, as {@link TestBroker#sink}. */
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    return broker.sink(queue, at);
  }

  /** Whether the queue has the topic's order; as {@link TestBroker#keepsOrder} by default. */
  protected boolean keepsOrder() {
    return broker.keepsOrder();
  }

  /** Starts Kafka and a worker with the jars under test. */
  Stage startStage() {
    return Stage.start(PluginJar.underTest());
  }

  @BeforeAll
  final void start() throws Exception {
    broker = startBroker();
    stage = startStage();
  }

  @AfterAll
  final void stop() {
    if (stage != null) {
      stage.close();
    }
    if (broker != null) {
      broker.close();
    }
  }

  final TestBroker broker() {
    return broker;
  }

  final Stage stage() {
    return stage;
  }

  final ConnectRest rest() {
    return stage.rest();
  }

  final void create(String name) throws Exception {
    broker.createQueue(name);
    stage.createTopic(name);
  }

  /** Creates queue and topic and waits until a sink between them runs. */
  final void connect(String name) throws Exception {
    create(name);
    rest().put(name, settings(name, broker.address()));
    rest().awaitRunning(name, 1, Stage.LIMIT);
  }

  /** A sink's settings, with a dead-letter topic that tells reasons. */
  final Map<String, String> settings(String name, InetSocketAddress at) {
    Map<String, String> settings = Stage.envelopeSinkSettings(name, IN_FLIGHT, sink(name, at));
    settings.putAll(deadLetterSettings(name));
    return settings;
  }

  static Map<String, String> deadLetterSettings(String name) {
    Map<String, String> settings = new HashMap<>();
    settings.put("errors.tolerance", "all");
    settings.put("errors.deadletterqueue.topic.name", name + ".dlq");
    settings.put("errors.deadletterqueue.topic.replication.factor", "1");
    settings.put("errors.deadletterqueue.context.headers.enable", "true");
    return settings;
  }

  /** Receives exactly so many. */
  final List<NativeMessage> take(String queue, int count) throws Exception {
    List<NativeMessage> taken = broker.take(queue, count, Stage.LIMIT);
    assertThat(taken).as("messages of queue " + queue).hasSize(count);
    return taken;
  }

  /** A broker may count what was taken until it has stored the acknowledgement. */
  final void awaitNothingElse(String queue) {
    Await.until("queue " + queue + " is empty", Stage.LIMIT, () -> broker.unsettled(queue) == 0);
  }

  final void awaitDepth(String queue, int least) {
    Await.until(
        "queue " + queue + " holds " + least, Stage.LIMIT, () -> broker.ready(queue) >= least);
  }

  final List<ConsumerRecord<byte[], byte[]>> dead(String name, int count) {
    try (TopicReader reader = stage().kafka().reader(name + ".dlq")) {
      List<ConsumerRecord<byte[], byte[]>> dead = reader.read(count, Stage.LIMIT);
      assertThat(dead).as("dead letters of " + name).hasSize(count);
      return dead;
    }
  }

  /** Connect makes the topic when a sink starts. */
  final List<ConsumerRecord<byte[], byte[]>> deadLetters(String name) {
    try (TopicReader reader = stage().kafka().reader(name + ".dlq")) {
      return reader.readToEnd(Stage.LIMIT);
    }
  }

  static void assertReason(ConsumerRecord<byte[], byte[]> dead, String reason) {
    assertThat(header(dead, "__connect.errors.exception.message")).contains(reason);
  }
}
