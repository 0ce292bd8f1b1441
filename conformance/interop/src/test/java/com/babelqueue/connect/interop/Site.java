package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A Kafka cluster, and a worker with Debezium, MirrorMaker and our plugins. One test thread. */
final class Site implements AutoCloseable {

  final KafkaServer kafka;
  final ConnectRest rest;
  private final ConnectWorker worker;

  Site(Map<String, String> broker, boolean exactlyOnce) {
    kafka = KafkaServer.start(broker);
    WorkerSettings settings =
        WorkerSettings.of(kafka)
            .withStockDefaults()
            .withLongSession()
            .withProperty("offset.flush.interval.ms", "1000")
            .withPlugin(BridgeCluster.plugins())
            .withPlugin(
                Path.of(Installation.file("target/pipelines/debezium-connector-postgres")),
                Path.of(Installation.file("target/pipelines/mirror")));
    worker = ConnectWorker.start(exactlyOnce ? settings.withExactlyOnce() : settings);
    rest = worker.rest().verbatim();
  }

  /** Posts a connector with no other changes than these. */
  void start(String name, Map<String, String> settings, Map<String, String> changes) {
    Map<String, String> changed = new TreeMap<>(settings);
    changed.putAll(changes);
    rest.put(name, changed);
    rest.awaitRunning(name, 1, LIMIT);
  }

  /** Posts a connector that is the test's own, with converters for bytes. */
  void startRaw(String name, Map<String, String> settings, Map<String, String> more) {
    Map<String, String> all = new TreeMap<>(settings);
    all.putAll(more);
    all.put("message.format", "raw");
    worker.rest().put(name, all);
    rest.awaitRunning(name, 1, LIMIT);
  }

  /** All committed records of a topic, once there are so many. */
  List<ConsumerRecord<byte[], byte[]>> records(String topic, int atLeast) {
    try (TopicReader reader = kafka.committedReader(topic)) {
      assertThat(reader.read(atLeast, LIMIT).size()).as(topic).isGreaterThanOrEqualTo(atLeast);
      return reader.readToEnd(LIMIT);
    }
  }

  List<String> values(String topic, int atLeast) {
    return records(topic, atLeast).stream().map(record -> RecordText.text(record.value())).toList();
  }

  void write(String topic, List<String> values) {
    try (TopicWriter writer = kafka.writer()) {
      values.forEach(value -> writer.write(topic, null, value.getBytes(UTF_8), List.of()));
    }
  }

  long committed(String sink, String topic) {
    return kafka.committed("connect-" + sink, new TopicPartition(topic, 0));
  }

  /** Waits until a topic has so many records, and a sink has committed all that it has. */
  void awaitDelivered(String sink, String topic, int atLeast) {
    Map<Integer, Long> last = new HashMap<>();
    records(topic, atLeast).forEach(record -> last.put(record.partition(), record.offset()));
    last.forEach((partition, offset) ->
        Await.until(
            sink + " has committed",
            LIMIT,
            () ->
                kafka.committed("connect-" + sink, new TopicPartition(topic, partition)) > offset));
  }

  /** What {@code kafka-consumer-groups --reset-offsets --to-latest} does to one partition. */
  void skipToEnd(String sink, String topic) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (Admin admin = kafka.admin()) {
      long end =
          admin
              .listOffsets(Map.of(partition, OffsetSpec.latest()))
              .partitionResult(partition)
              .get()
              .offset();
      admin
          .alterConsumerGroupOffsets(
              "connect-" + sink, Map.of(partition, new OffsetAndMetadata(end)))
          .all()
          .get();
    }
  }

  @Override
  public void close() {
    worker.close();
    kafka.close();
  }
}
