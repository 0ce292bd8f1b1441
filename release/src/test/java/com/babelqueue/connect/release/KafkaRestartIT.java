package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectorStatus;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kafka restarts under an exactly-once source and a sink, both under load. Then the worker is
 * killed. It runs on the 3.x versions, since the newest Kafka has KAFKA-20734 ({@link
 * HangingTransactionIT}).
 */
@SystemTest
class KafkaRestartIT {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String TOPIC = "orders";
  private static final String IN = "in";
  private static final String OUT = "out";
  private static final int STEP = 200;

  /** Without a delay, a worker that has lost Kafka for a while gets its tasks back at once. */
  private static final String WORKER =
      """
      exactly.once.source.support=enabled
      scheduled.rebalance.max.delay.ms=0
      offset.storage.partitions=1
      status.storage.partitions=1
      """;

  /** The bodies that the sink delivered, in the order of their first arrival. */
  private final Set<String> delivered = new LinkedHashSet<>();

  private RabbitMqTestBroker rabbit;
  private ConnectRest rest;
  private int sent;

  static Stream<Path> versions() {
    return StockKafka.versions().stream().filter(version -> !version.equals(StockKafka.newest()));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void nothingIsLostOrCommittedTwiceWhenKafkaRestartsUnderOpenTransactions(
      Path version, @TempDir Path folder) throws Exception {
    try (RabbitMqTestBroker started = RabbitMqTestBroker.start();
        StockKafka kafka = new StockKafka(version, folder);
        Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      rabbit = started;
      rest = kafka.rest();
      StockKafka.Broker broker = kafka.addBroker();
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
      Path plugins = plugins(folder);
      ChildProcess worker = kafka.startWorker(plugins, WORKER);
      connect();

      for (Runnable end : List.<Runnable>of(broker::stop, broker::kill)) {
        freezeInATransaction(worker, admin);
        end.run();
        worker.thaw();
        feed();
        broker.start();
        awaitAllDelivered(kafka);
      }

      assertThat(List.copyOf(delivered)).as("the sink's queue").isEqualTo(Envelopes.range(0, sent));

      rest.delete(OUT);
      freezeInATransaction(worker, admin);
      worker.kill();
      kafka.startWorker(plugins, WORKER);

      Await.until("the source's queue is empty", LIMIT, () -> rabbit.unsettled(IN) == 0);
      rest.stop(IN);
      rest.awaitState(IN, "STOPPED", 0, LIMIT);
      assertThat(rabbit.ready(IN)).as("messages that were not acknowledged").isZero();
      try (TopicReader reader = TopicReader.committed(kafka.bootstrapServers(), TOPIC)) {
        List<Integer> committed = reader.readToEnd(LIMIT).stream().map(Envelopes::number).toList();
        assertThat(committed)
            .as("committed records")
            .doesNotHaveDuplicates()
            .isEqualTo(IntStream.range(0, sent).boxed().toList());
      }

      System.out.println(
          "[release] "
              + sent
              + " messages crossed two restarts of Kafka "
              + version.getFileName()
              + " and a worker crash once each");
    }
  }

  private static Path plugins(Path folder) throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    for (String direction : List.of("source", "sink")) {
      Path jar = PluginJar.of(direction + "-connectors/rabbitmq");
      Files.copy(jar, plugins.resolve(jar.getFileName()));
    }
    return plugins;
  }

  private void connect() throws Exception {
    rabbit.createQueue(IN);
    rabbit.createQueue(OUT);
    Map<String, String> source = Stage.envelopeSettings(rabbit.source(IN, rabbit.address()));
    source.put("kafka.topic", TOPIC);
    source.put("exactly.once.support", "required");
    source.put("transaction.boundary", "connector");
    source.put("max.in.flight.messages", Integer.toString(STEP));
    rest.put(IN, source);
    rest.mayFail(IN);
    Map<String, String> sink = Stage.envelopeSettings(rabbit.sink(OUT, rabbit.address()));
    sink.put("topics", TOPIC);
    sink.put("consumer.override.isolation.level", "read_committed");
    rest.put(OUT, sink);
    rest.awaitRunning(IN, 1, LIMIT);
    rest.awaitRunning(OUT, 1, LIMIT);
  }

  /** A transaction lasts for milliseconds, so the worker is frozen until it is caught in one. */
  private void freezeInATransaction(ChildProcess worker, Admin admin) {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    Await.until(
        "the topic has an open transaction",
        LIMIT,
        () -> {
          worker.thaw();
          feed();
          worker.freeze();
          return admin
              .describeProducers(List.of(partition))
              .partitionResult(partition)
              .get()
              .activeProducers()
              .stream()
              .anyMatch(producer -> producer.currentTransactionStartOffset().isPresent());
        });
  }

  private void feed() throws Exception {
    rabbit.send(IN, Envelopes.range(sent, sent + 3 * STEP));
    sent += 3 * STEP;
  }

  private void awaitAllDelivered(StockKafka kafka) {
    Await.until(
        "the sink has delivered all " + sent + " messages",
        LIMIT,
        () -> {
          rabbit.take(OUT, sent, Duration.ofSeconds(1)).stream()
              .map(NativeMessage::text)
              .forEach(delivered::add);
          if (delivered.size() == sent) {
            return true;
          }
          assertThat(rest.status(OUT).failure()).as(kafka::output).isEmpty();
          restartIfTheTransactionExpired();
          return false;
        });
  }

  /** Connect fails the task then, which happens where Kafka takes a minute to restart. */
  private void restartIfTheTransactionExpired() {
    for (ConnectorStatus.Task task : rest.status(IN).tasks()) {
      if (task.state().equals("FAILED")) {
        assertThat(task.trace()).as("why the source failed").contains("org.apache.kafka.common.");
        System.out.println("[release] restarting the source: " + task.trace().lines().findFirst());
        rest.restartTask(IN, task.id());
      }
    }
  }
}
