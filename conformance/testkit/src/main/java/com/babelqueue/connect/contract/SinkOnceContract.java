package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.EventHubsProxy;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TcpProxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

/**
 * What a sink holds whose {@code delivery.guarantee} is more than at-least-once: the broker gets
 * each record once. {@link DeploymentContract} has the crashes.
 */
@SystemTest
public abstract class SinkOnceContract extends SinkTest {

  /** The guarantee under test: {@code exactly-once}, or {@code effectively-once}. */
  protected abstract String guarantee();

  private Map<String, String> once(String name, InetSocketAddress at) {
    Map<String, String> settings = settings(name, at);
    settings.putAll(onceSettings(guarantee(), stage()));
    return settings;
  }

  static Map<String, String> onceSettings(String guarantee, Stage stage) {
    return Map.of(
        "delivery.guarantee",
        guarantee,
        "kafka.bootstrap.servers",
        stage.kafka().bootstrapServers(),
        "consumer.override.isolation.level",
        "read_committed");
  }

  @Override
  final Stage startStage() {
    return Stage.startWithoutCrashes(PluginJar.underTest());
  }

  /**
   * Somebody else in the group takes one partition, so that the other one goes to the other task.
   */
  @Test
  void eachRecordArrivesOnceThoughPartitionsGoFromTaskToTask() throws Exception {
    broker().createQueue("moved");
    stage().kafka().createTopic("moved", 2, Map.of("retention.ms", "-1"));
    Map<String, String> settings = once("moved", broker().address());
    settings.put("tasks.max", "2");
    rest().put("moved", settings);
    rest().awaitRunning("moved", 2, Stage.LIMIT);
    feedPartitions(0, 100, 0, 1);
    awaitDepth("moved", 100);

    try (KafkaConsumer<byte[], byte[]> other = first("connect-moved")) {
      other.subscribe(List.of("moved"));
      Await.until(
          "the other consumer has a partition",
          Stage.LIMIT,
          () -> {
            other.poll(Duration.ofMillis(100));
            return !other.assignment().isEmpty();
          });
      feedPartitions(100, 150, 1);
      Await.until(
          "what the other task has now arrives",
          Stage.LIMIT,
          () -> {
            other.poll(Duration.ofMillis(100));
            return broker().ready("moved") >= 150;
          });
    }
    feedPartitions(150, 250, 0, 1);
    awaitDepth("moved", 250);

    assertThat(numbers("moved", 250))
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 250).boxed().toList());
    rest().delete("moved");
  }

  private void feedPartitions(int from, int to, int... partitions) throws Exception {
    stage()
        .feed(
            IntStream.range(from, to)
                .mapToObj(number ->
                    new ProducerRecord<byte[], byte[]>(
                        "moved",
                        partitions[number % partitions.length],
                        null,
                        Envelopes.of(number).getBytes(UTF_8)))
                .toList());
  }

  /** Kafka deals out partitions in the order of the members' names. */
  private KafkaConsumer<byte[], byte[]> first(String group) {
    return new KafkaConsumer<>(
        Map.of(
            ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
            stage().kafka().bootstrapServers(),
            ConsumerConfig.GROUP_ID_CONFIG,
            group,
            ConsumerConfig.CLIENT_ID_CONFIG,
            "a",
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
            false),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
  }

  /** For a sink that asks Kafka for its topic's id: an outage there must not put a record aside. */
  protected final void assertOrderAfterAnOutageOfItsOwnKafkaClient() throws Exception {
    create("blind");
    URI kafka = URI.create("//" + stage().kafka().bootstrapServers());
    try (TcpProxy proxy = TcpProxy.to(kafka.getHost(), kafka.getPort())) {
      proxy.refuse();
      Map<String, String> settings = once("blind", broker().address());
      settings.put("kafka.bootstrap.servers", "127.0.0.1:" + proxy.port());
      settings.put("validate.connection", "false");
      stage().feed(Stage.numbered("blind", 0, 100));
      rest().put("blind", settings);
      Await.until(
          "the task has failed to send several times",
          Stage.LIMIT,
          () -> (Long) TaskCounters.ofSink("blind").get("ConnectionsLost") >= 4);
      proxy.accept();
      stage().awaitCommitted("blind", "blind", 100);
      rest().delete("blind");
    }
    assertThat(numbers("blind", 100)).isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  /**
   * For a sink whose broker remembers offsets. The sink first reads an old cluster through an
   * override, and then the worker's, whose offsets are lower.
   */
  protected final void assertAMoveToAnotherClusterSkipsNothing() throws Exception {
    create("copied");
    try (KafkaServer old = KafkaServer.start();
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(
                Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, old.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      old.createTopic("copied", 1, Map.of());
      for (ProducerRecord<byte[], byte[]> record : Stage.numbered("copied", 0, 60)) {
        producer.send(record).get();
      }
      Map<String, String> settings = once("copied", broker().address());
      settings.put("kafka.bootstrap.servers", old.bootstrapServers());
      settings.put("consumer.override.bootstrap.servers", old.bootstrapServers());
      rest().put("copied", settings);
      awaitDepth("copied", 60);

      settings.remove("consumer.override.bootstrap.servers");
      rest().put("copied", settings);
      rest().mayFail("copied");
      stage().feed(Stage.numbered("copied", 60, 110));
      assertThat(rest().awaitTaskFailed("copied", Stage.LIMIT))
          .contains("kafka.bootstrap.servers names Kafka cluster");
    }

    rest().put("copied", once("copied", broker().address()));
    // The old task's failure may still show.
    rest().mayFail("copied");
    assertThat(numbers("copied", 110)).isEqualTo(IntStream.range(0, 110).boxed().toList());
    rest().delete("copied");
  }

  /** For a sink that knows what it skips. A new consumer group reads the topic again. */
  protected final void assertSkippedRecordsAreLogged() throws Exception {
    create("reread");
    Map<String, String> settings = once("reread", broker().address());
    rest().put("reread", settings);
    stage().feed(Stage.numbered("reread", 0, 10));
    awaitDepth("reread", 10);

    try (LogCapture log = LogCapture.of("as already sent")) {
      settings.put("consumer.override.group.id", "connect-reread-again");
      rest().put("reread", settings);
      stage().awaitCommitted("reread-again", "reread", 10);
      rest().delete("reread");

      assertThat(
              log.lines().stream()
                  .mapToInt(
                      line -> Integer.parseInt(line.replaceFirst("(?s).*Skipped (\\d+) .*", "$1")))
                  .sum())
          .isEqualTo(10);
    }
  }

  /** Offsets begin anew there, and what is remembered of the old ones means other records. */
  @Test
  void aTopicThatIsMadeAnewIsNotTakenForTheOldOne() throws Exception {
    create("anew");
    rest().put("anew", once("anew", broker().address()));
    stage().feed(Stage.numbered("anew", 0, 10));
    stage().awaitCommitted("anew", "anew", 10);
    rest().delete("anew");

    try (Admin admin = stage().kafka().admin()) {
      admin.deleteTopics(List.of("anew")).all().get();
      Await.until(
          "the connector's consumer has left its group, which is deleted",
          Stage.LIMIT,
          () -> {
            admin.deleteConsumerGroups(List.of("connect-anew")).all().get();
            return true;
          });
    }
    stage().createTopic("anew");
    stage().feed(Stage.numbered("anew", 10, 15));
    rest().put("anew", once("anew", broker().address()));
    stage().awaitCommitted("anew", "anew", 5);

    assertThat(numbers("anew", 15)).isEqualTo(IntStream.range(0, 15).boxed().toList());
    rest().delete("anew");
  }

  /** Such a Kafka reports the same id for every topic. */
  @Test
  void topicsStayApartOnAKafkaWithoutTopicIds() throws Exception {
    create("hub");
    stage().createTopic("hub-refunds");
    stage().createTopic("hub.return-to.own");
    try (EventHubsProxy hubs = EventHubsProxy.to(stage().kafka())) {
      Map<String, String> settings = once("hub", broker().address());
      settings.put("topics", "hub,hub-refunds,hub.return-to.own");
      settings.put("kafka.bootstrap.servers", hubs.bootstrapServers());
      settings.put("consumer.override.bootstrap.servers", hubs.bootstrapServers());
      rest().put("hub", settings);
      stage().feed(Stage.numbered("hub", 0, 100));
      awaitDepth("hub", 100);
      stage().feed(Stage.numbered("hub-refunds", 100, 160));
      stage().feed(Stage.numbered("hub.return-to.own", 160, 163));
      stage().awaitCommitted("hub", "hub-refunds", 60);
      stage().awaitCommitted("hub", "hub.return-to.own", 3);
      rest().delete("hub");
    }

    assertThat(numbers("hub", 163))
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 163).boxed().toList());
  }

  /** The sink's consumer would read it otherwise. */
  @Test
  @OnOneBroker
  void whatAnAbortedTransactionWroteDoesNotArrive() throws Exception {
    create("aborted");
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                stage().kafka().bootstrapServers(),
                ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                UUID.randomUUID().toString()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, 0, 5);
      producer.abortTransaction();
      producer.beginTransaction();
      send(producer, 5, 7);
      producer.commitTransaction();
    }
    rest().put("aborted", once("aborted", broker().address()));
    awaitDepth("aborted", 2);

    assertThat(numbers("aborted", 2)).containsExactly(5, 6);
    rest().delete("aborted");
  }

  private static void send(KafkaProducer<byte[], byte[]> producer, int from, int to) {
    for (ProducerRecord<byte[], byte[]> record : Stage.numbered("aborted", from, to)) {
      // A failed one fails its transaction.
      var _ = producer.send(record);
    }
    producer.flush();
  }

  /** Takes that many messages, and sees that there are no more. */
  private List<Integer> numbers(String queue, int count) throws Exception {
    List<Integer> numbers =
        take(queue, count).stream()
            .map(NativeMessage::body)
            .peek(body -> assertThat(body).asString(UTF_8).startsWith("{"))
            .map(Envelopes::number)
            .toList();
    Await.until("queue " + queue + " is empty", Stage.LIMIT, () -> broker().unsettled(queue) == 0);
    return numbers;
  }
}
