package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A sink, a re-injector and a redrive that name no isolation level, on each stock worker and with
 * each group protocol. The workers run in parallel, so that they share the wait for a stall.
 */
@SystemTest
class CommittedReadsIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String REINJECTOR =
      "com.babelqueue.connect.sink.reinject.ReinjectSinkConnector";

  @TempDir static Path folder;

  private static final List<StockKafka> WORKERS = new ArrayList<>();
  private static KafkaServer kafka;
  private static RedisTestBroker redis;

  /** One worker and one protocol. The name is the prefix of its connectors and topics. */
  private record Case(StockKafka worker, String protocol, String name) {
    String retries() {
      return name + "-retried.retry.1";
    }

    String deadLetters() {
      return name + "-redriven.dlq";
    }
  }

  @BeforeAll
  static void start() {
    RedisTestBroker.assumeServer();
    kafka = KafkaServer.start();
    redis = RedisTestBroker.startServer();
  }

  @AfterAll
  static void stop() {
    if (redis != null) {
      WORKERS.parallelStream().forEach(StockKafka::close);
      redis.close();
      kafka.close();
    }
  }

  @Test
  void passesOnOnlyCommittedRecordsAndReportsALastingTransaction() throws Exception {
    List<Case> cases = startWorkers();
    List<String> inputs = new ArrayList<>();
    for (Case each : cases) {
      inputs.addAll(List.of(each.name, each.retries(), each.deadLetters()));
      kafka.createTopic(each.name + "-retried", 1, Map.of());
      kafka.createTopic(each.name + "-redriven", 1, Map.of());
    }
    inputs.forEach(topic -> kafka.createTopic(topic, 1, Map.of()));

    try (KafkaProducer<String, String> producer = transactionalProducer();
        Admin admin = kafka.admin()) {
      begin(producer, inputs, "aborted");
      producer.abortTransaction();
      begin(producer, inputs, "committed");
      producer.commitTransaction();
      begin(producer, inputs, "late");
      cases.parallelStream().forEach(CommittedReadsIT::startConnectors);

      for (Case each : cases) {
        assertThat(messages(each, 1)).as(each.name).containsExactly("committed");
        assertThat(records(each.name + "-retried", 1)).as(each.name).containsExactly("committed");
        assertThat(records(each.name + "-redriven", 1)).as(each.name).containsExactly("committed");
      }
      for (Case each : cases) {
        awaitStall(admin, each, each.name + "-sink", each.name);
        awaitStall(admin, each, each.name + "-reinject", each.retries());
      }
      producer.commitTransaction();
    }

    for (Case each : cases) {
      assertThat(messages(each, 2)).containsExactly("committed", "late");
      assertThat(records(each.name + "-retried", 2)).containsExactly("committed", "late");
      assertThat(each.worker.logged("reads only committed records"))
          .anyMatch(line -> line.contains(each.name + "-sink"));
    }
  }

  private static List<Case> startWorkers() throws IOException {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    for (String module : List.of("redis", "reinject")) {
      Files.copy(PluginJar.of("sink-connectors/" + module), plugins.resolve(module + ".jar"));
    }
    List<Path> versions = new ArrayList<>(StockKafka.versions());
    versions.add(StockKafka.advised());
    List<Case> cases = new ArrayList<>();
    for (Path jars : versions) {
      String name = "v" + jars.getFileName().toString().replace('.', '-');
      StockKafka worker = new StockKafka(jars, Files.createDirectory(folder.resolve(name)));
      WORKERS.add(worker);
      worker.startWorker(
          plugins,
          """
          bootstrap.servers=%1$s
          group.id=%2$s
          offset.storage.topic=%2$s-offsets
          offset.storage.partitions=1
          config.storage.topic=%2$s-configs
          status.storage.topic=%2$s-status
          status.storage.partitions=1
          """
              .formatted(kafka.bootstrapServers(), name));
      for (String protocol : List.of("classic", "consumer")) {
        cases.add(new Case(worker, protocol, name + "-" + protocol));
      }
    }
    return cases;
  }

  private static void startConnectors(Case each) {
    Map<String, String> sink = new HashMap<>(redis.sink(each.name, redis.address()));
    sink.putAll(Map.of("topics", each.name, "message.format", "auto"));
    put(each, "-sink", sink);
    put(
        each,
        "-reinject",
        Map.of("connector.class", REINJECTOR, "topics", each.retries(), "retry.tiers", "1s"));
    put(
        each,
        "-redrive",
        Map.of(
            "connector.class",
            REINJECTOR,
            "topics",
            each.deadLetters(),
            "mode",
            "redrive",
            "message.format",
            "auto"));
  }

  private static void put(Case each, String suffix, Map<String, String> own) {
    Map<String, String> settings = new HashMap<>(own);
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    settings.put("consumer.override.group.protocol", each.protocol);
    for (String part : List.of("key", "value", "header")) {
      settings.put(part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    }
    each.worker.rest().put(each.name + suffix, settings);
  }

  private static void awaitStall(Admin admin, Case each, String connector, String topic)
      throws IOException {
    Await.until(
        connector + " commits a stall report",
        LIMIT,
        () ->
            admin
                .listConsumerGroupOffsets("connect-" + connector)
                .partitionsToOffsetAndMetadata()
                .get()
                .entrySet()
                .stream()
                .anyMatch(offset ->
                    offset.getKey().equals(new TopicPartition(topic, 0))
                        && offset.getValue().metadata().contains("open+transaction")));
    assertThat(each.worker.logged("blocks partition " + topic + "-0 from offset 4")).hasSize(1);
  }

  private static KafkaProducer<String, String> transactionalProducer() {
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "transactional.id",
                "payments",
                "transaction.timeout.ms",
                900_000),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static void begin(
      KafkaProducer<String, String> producer, List<String> topics, String value) throws Exception {
    producer.beginTransaction();
    for (String topic : topics) {
      producer.send(new ProducerRecord<>(topic, value)).get();
    }
  }

  private static List<String> messages(Case each, int count) {
    Await.until(each.name + " has sent", LIMIT, () -> redis.list(each.name).size() >= count);
    return redis.list(each.name);
  }

  private static List<String> records(String topic, int count) {
    try (TopicReader reader = kafka.reader(topic)) {
      return reader.read(count, LIMIT).stream()
          .map(record -> new String(record.value(), UTF_8))
          .toList();
    }
  }
}
