package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;

/**
 * The tuning guide's settings for a distant Kafka, while partitions are added and their leader
 * dies.
 */
@SystemTest
class ProducerTuningIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int STEP = 500;

  /** Broker 2 leads, since broker 1 has the controller and the internal topics. */
  private static final List<Integer> REPLICAS = List.of(2, 1);

  private static final String WORKER =
      """
      scheduled.rebalance.max.delay.ms=0
      offset.storage.partitions=1
      status.storage.partitions=1
      """;

  private RabbitMqTestBroker rabbit;
  private StockKafka kafka;
  private int sent;

  @Test
  void nothingIsLostRepeatedOrReordered(@TempDir Path folder) throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    Files.copy(PluginJar.of("source-connectors/rabbitmq"), plugins.resolve("source.jar"));
    try (RabbitMqTestBroker broker = RabbitMqTestBroker.start();
        StockKafka stock = new StockKafka(StockKafka.advised(), folder);
        Admin admin = Admin.create(Map.of("bootstrap.servers", stock.bootstrapServers()))) {
      rabbit = broker;
      kafka = stock;
      kafka.addBroker();
      ChildProcess worker =
          kafka.startWorker(plugins, WORKER + "exactly.once.source.support=enabled");
      Await.until(
          "broker 1 has the transaction log",
          LIMIT,
          () -> !admin.listTransactions().all().get().isEmpty());
      StockKafka.Broker leader = kafka.addBroker();
      Map<String, String> once = settingsUnder("### Five requests in flight");
      once.putAll(Map.of("exactly.once.support", "required", "transaction.boundary", "connector"));
      once.put("identical.messages", "may-lose");
      assertSurvives("once", once, leader, admin);

      worker.stop(LIMIT);
      leader.start();
      kafka.startWorker(plugins, WORKER);
      Map<String, String> usual = settingsUnder("## A distant Kafka");
      // The guide adds this against duplicates when a leader dies.
      usual.put("producer.override.enable.idempotence", "true");
      assertSurvives("usual", usual, leader, admin);
    }
  }

  private void assertSurvives(
      String name, Map<String, String> tuning, StockKafka.Broker leader, Admin admin)
      throws Exception {
    Await.until(
        "Kafka has two brokers", LIMIT, () -> admin.describeCluster().nodes().get().size() == 2);
    admin.createTopics(List.of(new NewTopic(name, Map.of(0, REPLICAS)))).all().get();
    rabbit.createQueue(name);
    sent = 0;
    Map<String, String> source = Stage.envelopeSettings(rabbit.source(name, rabbit.address()));
    source.putAll(tuning);
    source.putAll(
        Map.of(
            "kafka.topic",
            name,
            "kafka.key",
            "body.meta.id",
            "producer.override.metadata.max.age.ms",
            "100"));
    kafka.rest().put(name, source);
    kafka.rest().awaitRunning(name, 1, LIMIT);

    feedUntilWritten(new TopicPartition(name, 0), admin);
    admin
        .createPartitions(Map.of(name, NewPartitions.increaseTo(2, List.of(REPLICAS))))
        .all()
        .get();
    feedUntilWritten(new TopicPartition(name, 1), admin);
    feed(name);
    leader.kill();
    feed(name);

    try (TopicReader reader = TopicReader.committed(kafka.bootstrapServers(), name)) {
      reader.read(sent, LIMIT);
      Await.until(
          "the queue is empty", LIMIT, () -> rabbit.ready(name) + rabbit.unsettled(name) == 0);
      List<ConsumerRecord<byte[], byte[]>> records = reader.readToEnd(LIMIT);
      assertThat(records.stream().map(Envelopes::number).sorted().toList())
          .isEqualTo(IntStream.range(0, sent).boxed().toList());
      assertThat(
              records.stream().collect(Collectors.groupingBy(ConsumerRecord::partition)).values())
          .hasSize(2)
          .allSatisfy(partition -> assertThat(partition).extracting(Envelopes::number).isSorted());
    }
    kafka.rest().delete(name);
  }

  private void feedUntilWritten(TopicPartition partition, Admin admin) {
    Await.until(
        partition + " has records",
        LIMIT,
        () -> {
          if (rabbit.ready(partition.topic()) < STEP) {
            feed(partition.topic());
          }
          return admin
                  .listOffsets(Map.of(partition, OffsetSpec.latest()))
                  .partitionResult(partition)
                  .get()
                  .offset()
              > 0;
        });
  }

  private void feed(String queue) throws Exception {
    rabbit.send(queue, Envelopes.range(sent, sent + STEP));
    sent += STEP;
  }

  private static Map<String, String> settingsUnder(String heading) throws Exception {
    String page =
        Files.readString(Path.of(System.getProperty("babelqueue.root"), "docs/tuning.md"));
    String members =
        page.substring(page.indexOf(heading)).split("```json", 2)[1].split("```", 2)[0];
    return new ObjectMapper().readValue("{" + members + "}", new TypeReference<>() {});
  }
}
