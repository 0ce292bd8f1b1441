package com.babelqueue.connect.benchmark.bridge;

import static java.util.stream.Collectors.toMap;

import com.babelqueue.connect.harness.KafkaServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The topics that runs read or write. One thread. */
final class BenchedTopics implements AutoCloseable {
  private static final long ADMIN_SECONDS = 60;

  private final KafkaServer kafka;
  private final Admin admin;

  BenchedTopics(KafkaServer kafka) {
    this.kafka = kafka;
    this.admin = kafka.admin();
  }

  /** Makes one of a single partition, as {@link #size} needs it. */
  void create(String topic) {
    create(topic, 1);
  }

  void create(String topic, int partitions) {
    kafka.createTopic(topic, partitions, Map.of());
  }

  /** The same with settings of its own; returns its partitions. */
  List<TopicPartition> create(String topic, int partitions, Map<String, String> settings) {
    kafka.createTopic(topic, partitions, settings);
    return IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  /** Makes many in one request, and returns their partitions. */
  List<TopicPartition> create(List<String> names, int partitions)
      throws InterruptedException, ExecutionException, TimeoutException {
    admin
        .createTopics(
            names.stream().map(name -> new NewTopic(name, partitions, (short) 1)).toList())
        .all()
        .get(ADMIN_SECONDS, TimeUnit.SECONDS);
    return names.stream()
        .flatMap(name -> IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(name, i)))
        .toList();
  }

  void delete(String topic) throws InterruptedException, ExecutionException, TimeoutException {
    admin.deleteTopics(List.of(topic)).all().get(ADMIN_SECONDS, TimeUnit.SECONDS);
  }

  /** Puts the same value into a topic so many times. */
  void fill(String topic, byte[] value, int count)
      throws InterruptedException, ExecutionException, TimeoutException {
    fill(IntStream.range(0, count).mapToObj(i -> new ProducerRecord<>(topic, value)));
  }

  /** Puts so many messages into a topic, evenly where the load has several partitions. */
  void fill(String topic, Load load, int count)
      throws InterruptedException, ExecutionException, TimeoutException {
    fill(
        IntStream.range(0, count)
            .mapToObj(i ->
                new ProducerRecord<>(
                    topic,
                    load.partitions() == 1 ? null : i % load.partitions(),
                    null,
                    load.body().apply(i).getBytes(StandardCharsets.UTF_8))));
  }

  /** Puts records into their topics. */
  void fill(Stream<ProducerRecord<byte[], byte[]>> records)
      throws InterruptedException, ExecutionException, TimeoutException {
    try (KafkaProducer<byte[], byte[]> producer = producer()) {
      List<Future<RecordMetadata>> sends = records.map(producer::send).toList();
      producer.flush();
      for (Future<RecordMetadata> send : sends) {
        send.get(ADMIN_SECONDS, TimeUnit.SECONDS);
      }
    }
  }

  /** The caller closes it. */
  KafkaProducer<byte[], byte[]> producer() {
    // An idempotent one whose first batch comes before a new partition is led never gets through.
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            kafka.bootstrapServers(),
            "linger.ms",
            "20",
            "enable.idempotence",
            "false"),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  boolean hasMembers(String group)
      throws InterruptedException, ExecutionException, TimeoutException {
    return admin
        .describeConsumerGroups(List.of(group))
        .all()
        .get(ADMIN_SECONDS, TimeUnit.SECONDS)
        .values()
        .stream()
        .anyMatch(described -> !described.members().isEmpty());
  }

  /** How many records a topic holds. */
  long size(String topic) throws InterruptedException, ExecutionException, TimeoutException {
    return size(List.of(new TopicPartition(topic, 0)));
  }

  /** How many records partitions hold together. */
  long size(List<TopicPartition> partitions)
      throws InterruptedException, ExecutionException, TimeoutException {
    return ends(partitions).values().stream().mapToLong(ListOffsetsResultInfo::offset).sum();
  }

  private Map<TopicPartition, ListOffsetsResultInfo> ends(Collection<TopicPartition> partitions)
      throws InterruptedException, ExecutionException, TimeoutException {
    return admin
        .listOffsets(partitions.stream().collect(toMap(one -> one, one -> OffsetSpec.latest())))
        .all()
        .get(ADMIN_SECONDS, TimeUnit.SECONDS);
  }

  /** Deletes all but the last records of each partition. They still count for {@link #size}. */
  void keepLast(List<TopicPartition> partitions, int records)
      throws InterruptedException, ExecutionException, TimeoutException {
    Map<TopicPartition, RecordsToDelete> old = new HashMap<>();
    ends(partitions)
        .forEach((partition, end) ->
            old.put(partition, RecordsToDelete.beforeOffset(Math.max(0, end.offset() - records))));
    admin.deleteRecords(old).all().get(ADMIN_SECONDS, TimeUnit.SECONDS);
  }

  /** The offsets that a group has committed; 0 for none. */
  Map<TopicPartition, Long> offsets(String group, List<TopicPartition> partitions) {
    return partitions.stream().collect(toMap(one -> one, one -> kafka.committed(group, one)));
  }

  /** Reads the values from these offsets to the end. */
  void read(Map<TopicPartition, Long> from, Consumer<byte[]> values) throws Exception {
    Map<TopicPartition, ListOffsetsResultInfo> ends = ends(from.keySet());
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "auto.offset.reset",
                "none",
                "fetch.max.wait.ms",
                "20"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(from.keySet());
      from.forEach(consumer::seek);
      Watch.until(
          "the topic is read",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.accept(record.value()));
            return from.keySet().stream()
                .allMatch(one -> consumer.position(one) >= ends.get(one).offset());
          });
    }
  }

  /** So many records on their way into a topic that was empty. */
  Crossing arrivals(String topic, int count) {
    return arrivals(topic, 1, count);
  }

  /** The same for a topic of so many partitions. */
  Crossing arrivals(String topic, int partitions, int count) {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
    return Crossing.of(count, () -> size(all));
  }

  /** So many records on their way to who reads committed ones only. */
  CommittedRecords committed(String topic, int count) {
    return new CommittedRecords(kafka.bootstrapServers(), topic, count);
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(5));
  }
}
