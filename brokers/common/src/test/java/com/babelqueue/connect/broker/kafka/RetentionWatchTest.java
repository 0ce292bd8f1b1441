package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.TopicReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.connect.runtime.WorkerSinkTaskContext;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real consumer in a loop like Connect's, with a check after each step of the consumer. */
@SystemTest
class RetentionWatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static KafkaServer kafka;

  private record WorkerTask(Map<TopicPartition, OffsetAndMetadata> origOffsets) {}

  private static final class Context extends WorkerSinkTaskContext {
    /** Read by reflection. */
    private final WorkerTask sinkTask = new WorkerTask(new HashMap<>());

    Context(KafkaConsumer<byte[], byte[]> consumer) {
      super(consumer, null, null);
    }
  }

  private TopicPartition partition = new TopicPartition("t-" + UUID.randomUUID(), 0);
  private final List<Long> received = new ArrayList<>();
  private final List<Long> losses = new ArrayList<>();
  private KafkaConsumer<byte[], byte[]> consumer;
  private Context context;
  private RetentionWatch watch;

  /** The offset that Connect would commit. */
  private long committable;

  @BeforeAll
  static void startKafka() {
    kafka =
        KafkaServer.start(Map.of("log.cleaner.enable", "true", "log.cleaner.backoff.ms", "100"));
  }

  @AfterAll
  static void stopKafka() {
    kafka.close();
  }

  @BeforeEach
  void createTopic() {
    kafka.createTopic(partition.topic(), 1, Map.of());
  }

  @AfterEach
  void close() {
    KafkaAdmin.close(consumer);
  }

  @ParameterizedTest
  @CsvSource({"classic, earliest", "consumer, earliest", "classic, latest", "consumer, latest"})
  void reportsWhatWasDeletedAndReadsTheRest(String protocol, String reset) throws Exception {
    write(110);
    deleteBefore(100);
    try (LogCapture log = LogCapture.of(partition + " (offsets")) {
      start(protocol, reset, 10);

      pollUntil(() -> committable == 110);

      assertThat(losses).containsExactly(90L);
      assertThat(received).hasSize(10).startsWith(100L).isSorted();
      assertThat(log.lines()).singleElement().asString().contains("WARN", "90 records");
    }
  }

  @Test
  void commitsPastALossThatNoRecordFollows() throws Exception {
    write(5);
    deleteBefore(5);
    start("classic", "earliest", 2);

    pollUntil(() -> committable == 5);

    assertThat(losses).containsExactly(3L);
  }

  @Test
  void keepsTheOrderIfNewRecordsArriveAfterAResetToTheEnd() throws Exception {
    write(6);
    deleteBefore(4);
    start("classic", "latest", 0);
    Await.until(
        "the consumer is at the end",
        LIMIT,
        () -> consumer.poll(Duration.ZERO).isEmpty() && consumer.position(partition) == 6);
    write(1);

    poll(LIMIT);
    assertThat(committable).isEqualTo(4);
    pollUntil(() -> committable == 7);

    assertThat(received).containsExactly(4L, 5L, 6L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void takesNoExpiredMarkerOrAbortedRecordForALoss(String protocol) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = producer("transactional.id", partition.topic())) {
      producer.initTransactions();
      for (boolean commits : List.of(true, false, true, false)) {
        producer.beginTransaction();
        producer.send(record()).get();
        if (commits) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    start(protocol, "earliest", 0);
    pollUntil(() -> committable == 8);

    deleteBefore(8);
    write(1);
    pollUntil(() -> committable == 9);

    assertThat(received).containsExactly(0L, 4L, 8L);
    assertThat(losses).isEmpty();
  }

  @Test
  void takesNoCompactedRecordForALoss() throws Exception {
    partition = new TopicPartition("compacted", 0);
    kafka.createTopic(
        partition.topic(),
        1,
        Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
    Await.until(
        "compaction has removed the first record",
        LIMIT,
        () -> {
          write(1);
          try (TopicReader reader = kafka.reader(partition.topic())) {
            return reader.read(1, LIMIT).getFirst().offset() > 0;
          }
        });
    start("classic", "earliest", 0);

    pollUntil(() -> !received.isEmpty());

    assertThat(received).doesNotContain(0L);
    assertThat(losses).isEmpty();
  }

  /** A paused task that holds records seeks to the last of them (CONNECT-32). */
  @ParameterizedTest
  @ValueSource(strings = {"earliest", "latest"})
  void takesNoRecordThatAPausedTaskHoldsForALoss(String reset) throws Exception {
    write(3);
    start("classic", reset, 0);
    pollUntil(() -> committable == 3);
    pauseAt(2);
    write(2);
    deleteBefore(3);

    consumer.resume(List.of(partition));
    pollUntil(() -> committable == 5);

    assertThat(received).containsExactly(0L, 1L, 2L, 3L, 4L);
    assertThat(losses).isEmpty();
  }

  @Test
  void reportsRecordsThatTheTaskWantedToReadAgain() throws Exception {
    write(5);
    start("classic", "earliest", 0);
    pollUntil(() -> committable == 5);
    watch.rewound(partition, 1);
    pauseAt(1);
    deleteBefore(4);

    consumer.resume(List.of(partition));
    pollUntil(() -> committable == 5);

    assertThat(losses).containsExactly(3L);
  }

  private void start(String protocol, String reset, long committed) {
    consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "group.protocol",
                protocol,
                "auto.offset.reset",
                reset,
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                20),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    context = new Context(consumer);
    watch = new RetentionWatch("Task 0", context, losses::add);
    consumer.assign(List.of(partition));
    consumer.seek(partition, committed);
    committable = consumer.position(partition);
    watch.open(List.of(partition));
  }

  private void pauseAt(long offset) {
    consumer.pause(List.of(partition));
    context.offset(partition, offset);
    poll(Duration.ZERO);
  }

  private void pollUntil(BooleanSupplier done) {
    Await.until(
        "the consumer has read enough",
        LIMIT,
        () -> {
          poll(Duration.ZERO);
          return done.getAsBoolean();
        });
  }

  private void poll(Duration wait) {
    context
        .offsets()
        .forEach((rewound, offset) -> {
          consumer.seek(rewound, offset);
          committable = offset;
        });
    context.clearOffsets();
    Map<TopicPartition, OffsetAndMetadata> polled = context.sinkTask.origOffsets();
    List<SinkRecord> records = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(wait)) {
      records.add(new SinkRecord(record.topic(), 0, null, null, null, null, record.offset()));
      polled.put(partition, new OffsetAndMetadata(record.offset() + 1));
    }
    watch.check(records).forEach(record -> received.add(record.kafkaOffset()));
    polled.values().forEach(offset -> committable = offset.offset());
    polled.clear();
  }

  private void write(int count) {
    try (KafkaProducer<byte[], byte[]> producer = producer("acks", "all")) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(record());
      }
    }
  }

  private ProducerRecord<byte[], byte[]> record() {
    return new ProducerRecord<>(partition.topic(), "key".getBytes(UTF_8), new byte[1]);
  }

  private static KafkaProducer<byte[], byte[]> producer(String key, String value) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", kafka.bootstrapServers(), key, value),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  private void deleteBefore(long offset) throws Exception {
    try (Admin admin = kafka.admin()) {
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset))).all().get();
    }
  }
}
