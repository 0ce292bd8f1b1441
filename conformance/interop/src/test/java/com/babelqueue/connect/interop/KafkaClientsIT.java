package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerAccess;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.interop.KafkaClient.Isolation;
import com.babelqueue.connect.interop.KafkaClient.Read;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Other people's Kafka clients read what the connectors write, as Java's client does. */
@ExtendWith(BridgeCluster.Shared.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class KafkaClientsIT {
  private static final String WORK = "clients";
  private static final String RETRIES = "clients.retry.1";
  private static final String DEAD_LETTERS = "clients.dlq";
  private static final String REDRIVEN = "clients-redriven";
  private static final String CONNECTS_DEAD_LETTERS = "clients-errors";
  private static final String LZ4 = "clients-lz4";
  private static final String ONCE = "clients-once";
  private static final int SENT_ONCE = 5;

  /** The limit of the topics to which our own producers write. */
  private static final int TOPIC_BYTES = 20_000;

  /** An envelope that is within {@link #TOPIC_BYTES} only when compressed. */
  private static final String ENVELOPE =
      """
      {"job":"urn:babel:orders:created","trace_id":"7a0d5d6e-41c5-4c2f-9a35-000000000001",\
      "data":{"text":"%s"},"meta":{"id":"5d6e7a0d-41c5-4c2f-9a35-000000000002",\
      "queue":"clients-missing","lang":"php","schema_version":1,"created_at":1764500000000},"attempts":1}\
      """
          .formatted("Köln ".repeat(TOPIC_BYTES / 2));

  private final BridgeCluster cluster;
  private final KafkaServer kafka;

  /** The records of each topic, as Java's client reads them. */
  private final Map<String, List<Read>> written = new LinkedHashMap<>();

  private List<Read> compressedWithLz4;
  private List<Read> committed;
  private List<Read> withAborted;

  KafkaClientsIT(BridgeCluster cluster) {
    this.cluster = cluster;
    this.kafka = cluster.kafka();
  }

  /**
   * One message is retried, dead-lettered by a sink and redriven; a source dead-letters another.
   */
  @BeforeAll
  void writeEachKindOfRecord() throws Exception {
    cluster.createTopics(WORK, CONNECTS_DEAD_LETTERS);
    for (String topic : List.of(RETRIES, DEAD_LETTERS, REDRIVEN, LZ4)) {
      kafka.createTopic(topic, 1, Map.of("max.message.bytes", Integer.toString(TOPIC_BYTES)));
    }
    BrokerAccess rabbit = cluster.broker(BrokerKind.RABBITMQ);
    rabbit.createQueue(WORK);
    rabbit.client().send(WORK, List.of("no envelope", ENVELOPE));
    cluster.start(
        "clients-in",
        rabbit.source(WORK),
        "kafka.topic",
        WORK,
        "kafka.key",
        "queue",
        "message.format",
        "babelqueue");
    assertThat(cluster.records(DEAD_LETTERS, 1)).hasSize(1);
    Map<String, String> sink = rabbit.sink("${meta.queue}");
    sink.put("topics", WORK);
    sink.put("rabbitmq.queue.allowed", "clients-missing");
    sink.put("rabbitmq.queue.declare", "none");
    sink.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    cluster.start("clients-out", sink, "retry.tiers", "200ms", "message.format", "babelqueue");
    cluster.startReinjector("clients-retry", "retry", RETRIES, "retry.tiers", "200ms");
    assertThat(cluster.records(DEAD_LETTERS, 2))
        .extracting(letter -> RecordText.text(letter.value()).contains("Köln"))
        .containsExactly(false, true);
    cluster.startReinjector(
        "clients-redrive",
        "redrive",
        DEAD_LETTERS,
        "redrive.reasons",
        "failed",
        "redrive.topic",
        REDRIVEN,
        "message.format",
        "babelqueue");
    assertThat(cluster.records(REDRIVEN, 1).get(0).value()).hasSizeGreaterThan(TOPIC_BYTES);
    redriveWithLz4(cluster.records(DEAD_LETTERS, 2).get(1));
    writeConnectsDeadLetter(rabbit);
    List.of("in", "out", "retry", "redrive", "lz4", "errors")
        .forEach(name -> cluster.rest().delete("clients-" + name));

    written.put(WORK, end(WORK, 2));
    written.put(RETRIES, end(RETRIES, 1));
    written.put(DEAD_LETTERS, end(DEAD_LETTERS, 2));
    written.put(REDRIVEN, end(REDRIVEN, 1));
    written.put(CONNECTS_DEAD_LETTERS, end(CONNECTS_DEAD_LETTERS, 1));
    compressedWithLz4 = end(LZ4, 1);
  }

  /** Redrives a copy, since each dead letter returns only once. */
  private void redriveWithLz4(ConsumerRecord<byte[], byte[]> letter) {
    String copies = LZ4 + ".dlq";
    cluster.createTopics(copies);
    try (TopicWriter writer = kafka.writer()) {
      writer.write(copies, letter.key(), letter.value(), List.of(letter.headers().toArray()));
    }
    cluster.startReinjector(
        "clients-lz4",
        "redrive",
        copies,
        "redrive.topic",
        LZ4,
        "kafka.client.compression.type",
        "lz4",
        "message.format",
        "babelqueue");
    assertThat(cluster.records(LZ4, 1)).hasSize(1);
  }

  private void writeConnectsDeadLetter(BrokerAccess rabbit) {
    String topic = "clients-poison";
    cluster.createTopics(topic);
    try (TopicWriter writer = kafka.writer()) {
      writer.write(
          topic,
          "customer ü".getBytes(UTF_8),
          new byte[] {0, -1},
          List.of(TopicWriter.header("binary", new byte[] {-2, 0})));
    }
    Map<String, String> sink = rabbit.sink(WORK);
    sink.put("errors.tolerance", "all");
    sink.put("errors.deadletterqueue.topic.name", CONNECTS_DEAD_LETTERS);
    sink.put("errors.deadletterqueue.context.headers.enable", "true");
    cluster.start("clients-errors", sink, "topics", topic, "message.format", "babelqueue");
    assertThat(cluster.records(CONNECTS_DEAD_LETTERS, 1)).hasSize(1);
  }

  /** After each message the list is quiet, so the source writes and aborts a copy. */
  @BeforeAll
  void writeExactlyOnce() throws Exception {
    cluster.createTopics(ONCE);
    BrokerAccess redis = cluster.broker(BrokerKind.REDIS);
    Map<String, String> source = redis.source(ONCE);
    source.put("kafka.topic", ONCE);
    source.put("kafka.key", "queue");
    source.put("exactly.once.support", "required");
    source.putIfAbsent("identical.messages", "may-lose");
    source.put("transaction.boundary", "connector");
    try (ConnectWorker worker =
        ConnectWorker.start(
            WorkerSettings.of(kafka)
                .withLongSession()
                .withExactlyOnce()
                .withPlugin(PluginJar.of("source-connectors/redis")))) {
      worker.rest().put(ONCE, source);
      for (int sent = 1; sent <= SENT_ONCE; sent++) {
        redis.client().send(ONCE, List.of(Envelopes.of(sent)));
        assertThat(cluster.records(ONCE, 2 * sent)).hasSize(2 * sent);
      }
    }
    try (TopicReader all = kafka.reader(ONCE);
        TopicReader reader = kafka.committedReader(ONCE)) {
      withAborted = all.readToEnd(LIMIT).stream().map(Read::of).toList();
      committed = reader.readToEnd(LIMIT).stream().map(Read::of).toList();
    }
    assertThat(committed).hasSize(SENT_ONCE);
    assertThat(withAborted).hasSizeGreaterThanOrEqualTo(2 * SENT_ONCE);
    KafkaClient.end(kafka, ONCE);
  }

  private List<Read> end(String topic, int count) {
    List<ConsumerRecord<byte[], byte[]>> records;
    try (TopicReader reader = kafka.reader(topic)) {
      records = reader.readToEnd(LIMIT);
    }
    assertThat(records).as(topic).hasSize(count);
    KafkaClient.end(kafka, topic);
    List<Read> read = records.stream().map(Read::of).toList();
    assertThat(read).as(topic).noneMatch(record -> record.headers().isEmpty());
    return read;
  }

  @ParameterizedTest
  @EnumSource
  void readsSourceRecordsRetriesRedrivesAndDeadLetters(KafkaClient client) {
    List<Read> read = client.read(kafka, Isolation.DEFAULT, new ArrayList<>(written.keySet()));

    written.forEach((topic, records) ->
        assertThat(read).filteredOn(record -> record.topic().equals(topic)).isEqualTo(records));
  }

  @ParameterizedTest
  @EnumSource(names = {"KAFKAJS", "KAFKA_PYTHON", "AIOKAFKA"})
  void stopsAtARecordWithLz4(KafkaClient client) {
    client.require();

    assertThatThrownBy(() -> client.read(kafka, Isolation.DEFAULT, List.of(LZ4)))
        .hasMessageMatching("(?is)exit status.*(lz4 compression|for lz4).*");
  }

  @ParameterizedTest
  @EnumSource(names = {"LIBRDKAFKA", "KAFKA_GO", "SARAMA", "FRANZ_GO"})
  void readsARecordWithLz4(KafkaClient client) {
    assertThat(client.read(kafka, Isolation.DEFAULT, List.of(LZ4))).isEqualTo(compressedWithLz4);
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKAJS, false",
    "LIBRDKAFKA, false",
    "KAFKA_PYTHON, true",
    "AIOKAFKA, true",
    "SARAMA, true",
    "FRANZ_GO, true"
  })
  void readsEachMessageOfAnExactlyOnceSourceOnce(KafkaClient client, boolean needsSetting) {
    assertThat(client.read(kafka, Isolation.COMMITTED, List.of(ONCE))).isEqualTo(committed);
    assertThat(client.read(kafka, Isolation.DEFAULT, List.of(ONCE)))
        .isEqualTo(needsSetting ? withAborted : committed);
  }

  @Test
  void aShareConsumerReadsEachKindOfRecord() {
    List<Read> read = ShareReader.read(kafka, "read_committed", written.keySet());

    written.forEach((topic, records) ->
        assertThat(read).filteredOn(record -> record.topic().equals(topic)).isEqualTo(records));
  }

  @Test
  void aShareConsumerReadsEachMessageOfAnExactlyOnceSourceOnceOnlyWithItsGroupsSetting() {
    assertThat(ShareReader.read(kafka, "read_committed", List.of(ONCE))).isEqualTo(committed);
    assertThat(ShareReader.read(kafka, "read_uncommitted", List.of(ONCE))).isEqualTo(withAborted);
  }

  @Test
  void kafkaGoReadsAbortedRecordsAndTransactionMarkersEvenWithReadCommitted() {
    List<Read> read = KafkaClient.KAFKA_GO.read(kafka, Isolation.COMMITTED, List.of(ONCE));

    assertThat(read).containsSubsequence(withAborted).hasSizeGreaterThan(withAborted.size());
  }
}
