package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.runtime.WorkerSinkTaskContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real consumer and a producer's transactions, on a virtual clock. */
@SystemTest
class OpenTransactionsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static KafkaServer kafka;

  private final TopicPartition partition = new TopicPartition("t-" + UUID.randomUUID(), 0);
  private final List<String> received = new ArrayList<>();
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<byte[], byte[]> consumer;
  private WorkerSinkTaskContext context;
  private OpenTransactions transactions;
  private long nanos;

  @BeforeAll
  static void startKafka() {
    kafka = KafkaServer.start();
  }

  @AfterAll
  static void stopKafka() {
    kafka.close();
  }

  @BeforeEach
  void openTransaction() throws Exception {
    kafka.createTopic(partition.topic(), 1, Map.of());
    producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers", kafka.bootstrapServers(),
                "transactional.id", partition.topic(),
                "transaction.timeout.ms", 600_000),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    begin("first");
  }

  @AfterEach
  void close() {
    consumer.close();
    producer.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void reportsALastingTransactionUntilItEnds(String protocol) {
    start(protocol, "earliest", Map.of());
    try (LogCapture log = LogCapture.of("open transaction")) {
      awaitStall();
      pass(StallReport.INTERVAL);

      String cause = "blocks partition " + partition + " from offset 0";
      assertThat(transactions.stall().orElseThrow()).contains(cause);
      assertThat(log.lines()).singleElement().asString().contains("WARN", cause);
      assertThat(StallReport.in(committedMetadata()).orElseThrow().cause()).contains(cause);
      assertThat(context.timeout()).isEqualTo(OpenTransactions.CHECK_INTERVAL.toMillis());
    }

    producer.commitTransaction();
    awaitRecords("first");
    context.clearCommitRequest();
    pass(OpenTransactions.CHECK_INTERVAL);

    assertThat(transactions.stall()).isEmpty();
    assertThat(context.isCommitRequested()).isTrue();
    assertThat(committedMetadata()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void startsAtAnOpenTransactionWhenToldToStartAtTheEnd(String protocol) {
    start(protocol, "latest", Map.of());

    assertThat(consumer.position(partition, LIMIT)).isZero();
  }

  @Test
  void aProducerThatCommitsOnceAMinuteCausesNoStall() throws Exception {
    start("classic", "earliest", Map.of());
    awaitStall();
    for (String next : List.of("second", "third", "fourth")) {
      int before = received.size();
      producer.commitTransaction();
      begin(next);
      Await.until("the commit is read", LIMIT, () -> poll() > before);
      consumer.poll(Duration.ofMillis(200));
      pass(OpenTransactions.CHECK_INTERVAL);
      pass(Duration.ofMinutes(1));

      assertThat(transactions.stall()).isEmpty();
    }
  }

  @Test
  void aPausedPartitionIsNoStall() {
    start("classic", "earliest", Map.of());
    awaitStall();

    consumer.pause(List.of(partition));
    pass(OpenTransactions.STALL_AFTER);

    assertThat(transactions.stall()).isEmpty();
  }

  @Test
  void aBacklogInFrontOfTheTransactionIsNoStall() throws Exception {
    producer.send(new ProducerRecord<>(partition.topic(), "second")).get();
    producer.commitTransaction();
    begin("third");
    start("classic", "earliest", Map.of());
    awaitRecords("first");

    pass(OpenTransactions.STALL_AFTER);
    pass(OpenTransactions.STALL_AFTER);

    assertThat(transactions.stall()).isEmpty();
  }

  @Test
  void aConnectorThatNamesReadUncommittedWaitsForNoTransaction() throws Exception {
    producer.send(new ProducerRecord<>(partition.topic(), "second")).get();
    start("classic", "earliest", Map.of(CommittedReads.OVERRIDE, "read_uncommitted"));
    awaitRecords("first");

    pass(OpenTransactions.STALL_AFTER);
    pass(OpenTransactions.STALL_AFTER);

    assertThat(transactions.stall()).isEmpty();
  }

  private void begin(String value) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(partition.topic(), value)).get();
  }

  private void start(String protocol, String reset, Map<String, String> settings) {
    consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "group.protocol",
                protocol,
                "auto.offset.reset",
                reset,
                "max.poll.records",
                1,
                "fetch.max.wait.ms",
                20),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    context = new WorkerSinkTaskContext(consumer, null, null);
    CommittedReads.enforce(context, settings, "Task 0", CommittedReads.Refusal.UNLESS_VERIFIED);
    transactions = new OpenTransactions("Task 0", context, Clock.systemUTC(), () -> nanos);
    consumer.assign(List.of(partition));
  }

  private int poll() {
    consumer
        .poll(Duration.ofMillis(50))
        .forEach(record -> received.add(new String(record.value(), UTF_8)));
    return received.size();
  }

  private void awaitRecords(String... values) {
    Await.until("the records arrive", LIMIT, () -> poll() >= values.length);
    assertThat(received).containsExactly(values);
  }

  private void awaitStall() {
    Await.until(
        "the transaction is a stall",
        LIMIT,
        () -> {
          poll();
          pass(OpenTransactions.CHECK_INTERVAL.multipliedBy(4));
          return transactions.stall().isPresent();
        });
    assertThat(received).isEmpty();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    transactions.update();
  }

  private String committedMetadata() {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        new HashMap<>(Map.of(partition, new OffsetAndMetadata(0)));
    transactions.addTo(offsets);
    return offsets.get(partition).metadata();
  }
}
