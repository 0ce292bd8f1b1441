package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TopicReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Has the newest Kafka leave committed transactions open (KAFKA-20734), and recovers their records
 * with the commands of docs/exactly-once.md. Once Kafka is fixed this fails: name the fixed version
 * on that page then.
 */
@SystemTest
class HangingTransactionIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\\n(.*?)```");

  /** Topics, each with a producer of the same transactional id. */
  private static final String ABORTED = "aborted";

  private static final String RESUMED = "resumed";

  @TempDir private Path folder;
  private StockKafka kafka;

  @Test
  void theDocumentedRecoveryLosesNothing() throws Exception {
    try (StockKafka started = new StockKafka(StockKafka.newest(), folder);
        Admin admin = Admin.create(Map.of("bootstrap.servers", started.bootstrapServers()))) {
      kafka = started;
      commitWithoutALeader(admin);
      List<String> steps = steps();

      // The test does not wait for the minute.
      assertThat(run(steps.getFirst().replace("timeout 1", "timeout 0")))
          .containsPattern(ABORTED + "\\s+0\\s")
          .containsPattern(RESUMED + "\\s+0\\s");

      try (KafkaProducer<String, String> nextTask = producer(RESUMED)) {
        nextTask.beginTransaction();
        send(nextTask, RESUMED, 3, 4);
        nextTask.commitTransaction();
      }
      assertCommitted(RESUMED, 4);

      run(String.join("", steps.subList(1, steps.size())));
      assertCommitted(ABORTED, 3);
    }
  }

  /** The coordinator is on the first broker and the partitions are on the second. */
  private void commitWithoutALeader(Admin admin) throws Exception {
    kafka.addBroker();
    try (KafkaProducer<String, String> aborted = producer(ABORTED);
        KafkaProducer<String, String> resumed = producer(RESUMED)) {
      Map<String, KafkaProducer<String, String>> producers =
          Map.of(ABORTED, aborted, RESUMED, resumed);
      StockKafka.Broker second = kafka.addBroker();
      awaitBrokers(admin, 2);
      for (Map.Entry<String, KafkaProducer<String, String>> one : producers.entrySet()) {
        admin.createTopics(List.of(new NewTopic(one.getKey(), Map.of(0, List.of(2))))).all().get();
        one.getValue().beginTransaction();
        send(one.getValue(), one.getKey(), 0, 3);
      }
      second.stop();
      awaitBrokers(admin, 1);
      producers.values().forEach(KafkaProducer::commitTransaction);
      Await.until(
          "Kafka has completed the commits without their partitions",
          LIMIT,
          () ->
              admin.describeTransactions(producers.keySet()).all().get().values().stream()
                  .allMatch(one -> one.state() == TransactionState.COMPLETE_COMMIT));
      second.start();
      awaitBrokers(admin, 2);
    }
  }

  private static void awaitBrokers(Admin admin, int count) {
    Await.until(
        "Kafka has " + count + " brokers",
        LIMIT,
        () -> admin.describeCluster().nodes().get().size() == count);
  }

  private KafkaProducer<String, String> producer(String id) {
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "transactional.id",
                id,
                "max.block.ms",
                LIMIT.toMillis(),
                "transaction.timeout.ms",
                600_000),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static void send(KafkaProducer<String, String> producer, String topic, int from, int to)
      throws Exception {
    for (int number = from; number < to; number++) {
      producer.send(new ProducerRecord<>(topic, key(number), Envelopes.of(number))).get();
    }
  }

  private static String key(int number) {
    return number % 2 == 0 ? null : "key-" + number;
  }

  private void assertCommitted(String topic, int count) {
    try (TopicReader reader = TopicReader.committed(kafka.bootstrapServers(), topic)) {
      reader.read(count, LIMIT);
      assertThat(reader.readToEnd(LIMIT))
          .allSatisfy(record ->
              assertThat(RecordText.text(record.key())).isEqualTo(key(Envelopes.number(record))))
          .extracting(record -> RecordText.text(record.value()))
          .isEqualTo(Envelopes.range(0, count));
    }
  }

  private static List<String> steps() throws IOException {
    String page =
        Files.readString(Path.of(System.getProperty("babelqueue.root"), "docs/exactly-once.md"));
    String section = page.substring(page.indexOf("# Hanging transactions")).split("\n##", 2)[0];
    return COMMANDS.matcher(section).results().map(found -> found.group(1)).toList();
  }

  /** Returns what the commands printed. */
  private String run(String commands) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", commands).directory(folder.toFile());
    Map<String, String> variables = shell.environment();
    variables.put("PATH", kafka.bin() + File.pathSeparator + variables.get("PATH"));
    variables.put("kafka", kafka.bootstrapServers());
    variables.putAll(Map.of("broker", "2", "topic", ABORTED, "partition", "0", "start", "0"));
    ChildProcess process =
        ChildProcess.start("recovery", shell, Files.createTempFile(folder, "recovery", ".log"));
    Await.until("the commands have ended", LIMIT.multipliedBy(2), () -> !process.isAlive());
    System.out.println(process.outputTail());
    return process.outputTail();
  }
}
