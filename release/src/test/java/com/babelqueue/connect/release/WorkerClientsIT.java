package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each stock worker with settings that would lose records, and Kafka's retention, with each group
 * protocol (CONNECT-34, CONNECT-35).
 */
@SystemTest
class WorkerClientsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String AUTO_COMMIT = "consumer.override.enable.auto.commit";
  private static final String ACKS = "producer.override.acks";

  @TempDir static Path folder;

  private static final Map<String, StockKafka> WORKERS = new HashMap<>();
  private static KafkaServer kafka;
  private static RedisTestBroker redis;
  private static TopicWriter writer;
  private static Admin admin;

  /** One worker and one protocol. */
  record Case(String version, String protocol) {
    String name(String suffix) {
      return version + "-" + protocol + "-" + suffix;
    }

    StockKafka worker() {
      return WORKERS.get(version);
    }

    ConnectRest rest() {
      return worker().rest();
    }
  }

  @BeforeAll
  static void start() throws IOException {
    RedisTestBroker.assumeServer();
    kafka = KafkaServer.start();
    redis = RedisTestBroker.startServer();
    writer = kafka.writer();
    admin = kafka.admin();
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    for (String module :
        List.of("source-connectors/redis", "sink-connectors/redis", "sink-connectors/reinject")) {
      Files.copy(PluginJar.of(module), plugins.resolve(module.replace('/', '-') + ".jar"));
    }
    for (Path jars : StockKafka.versions()) {
      String name = "v" + jars.getFileName().toString().replace('.', '-');
      StockKafka worker = new StockKafka(jars, Files.createDirectory(folder.resolve(name)));
      WORKERS.put(name, worker);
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
          offset.flush.interval.ms=500
          consumer.auto.offset.reset=latest
          consumer.enable.auto.commit=true
          producer.acks=0
          """
              .formatted(kafka.bootstrapServers(), name));
    }
  }

  @AfterEach
  void deleteConnectors() throws IOException {
    WORKERS.values().forEach(worker -> worker.rest().connectors().forEach(worker.rest()::delete));
    for (var worker : WORKERS.values()) {
      assertThat(worker.logged("know the internals")).isEmpty();
    }
  }

  @AfterAll
  static void stop() {
    if (redis != null) {
      WORKERS.values().parallelStream().forEach(StockKafka::close);
      admin.close();
      writer.close();
      redis.close();
      kafka.close();
    }
  }

  static List<Case> workers() {
    return WORKERS.keySet().stream().sorted().map(name -> new Case(name, "classic")).toList();
  }

  static List<Case> cases() {
    List<Case> cases = new ArrayList<>(workers());
    workers().forEach(each -> cases.add(new Case(each.version, "consumer")));
    return cases;
  }

  /**
   * Leaves out the early access of the new protocol in Kafka 3.7. That consumer fetches before the
   * task has opened a partition (KAFKA-16107), and cannot list beginning offsets (KAFKA-16156).
   */
  static List<Case> matureCases() {
    return cases().stream().filter(each -> !each.name("").matches("v3-7-.*consumer.*")).toList();
  }

  @ParameterizedTest
  @MethodSource("workers")
  void aSourceKeepsItsMessagesUntilItHasTheOverride(Case each) {
    String name = each.name("source");
    kafka.createTopic(name, 1, Map.of());
    redis.send(name, List.of("a", "b"));
    Map<String, String> source = new HashMap<>(redis.source(name, redis.address()));
    source.putAll(Map.of("kafka.topic", name, "message.format", "raw"));

    each.rest().put(name, source);

    assertThat(each.rest().awaitTaskFailed(name, LIMIT)).contains(ACKS + "=all");
    assertThat(redis.unsettled(name)).isEqualTo(2);
    source.put(ACKS, "all");
    each.rest().put(name, source);
    each.rest().mayFail(name);
    Await.until("all is settled", LIMIT, () -> redis.unsettled(name) == 0);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aTaskThatWouldCommitAutomaticallyCommitsNothing(Case each) throws Exception {
    String name = each.name("auto");
    Map<String, Map<String, String>> connectors =
        Map.of(
            name + "-sink",
                sink(
                    each,
                    name,
                    name,
                    "errors.deadletterqueue.topic.name",
                    name + "-errors",
                    "errors.deadletterqueue.topic.replication.factor",
                    "1",
                    "errors.tolerance",
                    "all"),
            name + "-retry", reinjector(each, name + ".retry.1", "retry.tiers", "1s"),
            name + "-redrive", redrive(each, name + ".dlq"));
    List.of(name, name + ".retry.1", name + ".dlq").forEach(topic -> create(topic, 1));

    for (var connector : connectors.entrySet()) {
      connector.getValue().remove(AUTO_COMMIT);
      each.rest().put(connector.getKey(), connector.getValue());

      String failure = each.rest().awaitTaskFailed(connector.getKey(), LIMIT);
      assertThat(failure).contains(AUTO_COMMIT + "=false");
      assertThat(failure.contains(ACKS + "=all")).isEqualTo(connector.getKey().endsWith("sink"));
      assertThat(committed(connector.getKey())).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void retriesAndDeadLettersAreReadFromTheirBeginning(Case each) throws Exception {
    String retried = each.name("retried");
    String redriven = each.name("redriven");
    String skipped = each.name("skipped");
    List.of(retried, redriven, skipped).forEach(topic -> create(topic, 0));
    List.of(retried + ".retry.1", redriven + ".dlq", skipped + ".retry.1")
        .forEach(topic -> create(topic, 10));

    each.rest().put(retried, reinjector(each, retried + ".retry.1", "retry.tiers", "1s"));
    each.rest().put(redriven, redrive(each, redriven + ".dlq"));
    each.rest()
        .put(
            skipped,
            reinjector(
                each,
                skipped + ".retry.1",
                "retry.tiers",
                "1s",
                "consumer.override.auto.offset.reset",
                "latest"));

    assertThat(values(retried, 10)).isEqualTo(numbers(0, 10));
    assertThat(values(redriven, 10)).isEqualTo(numbers(0, 10));
    awaitCommit(skipped, skipped + ".retry.1", 10);
    write(skipped + ".retry.1", 10, 11);
    assertThat(values(skipped, 1)).containsExactly("10");
  }

  @ParameterizedTest
  @MethodSource("matureCases")
  void aSinkReadsOnlyItsReturnTopicFromTheBeginningAndOnlyOnce(Case each) {
    String name = each.name("returns");
    String returns = name + ".return-to.sink";
    create(name, 5);
    create(returns, 2);

    each.rest().put(name, sink(each, name, name + "," + returns));
    awaitCommit(name, returns, 2);
    awaitCommit(name, name, 5);
    stop(each, name);
    write(returns, 2, 3);
    each.rest().resume(name);

    awaitCommit(name, returns, 3);
    assertThat(redis.list(name)).isEqualTo(numbers(0, 3));
  }

  @ParameterizedTest
  @MethodSource("matureCases")
  void aSinkReportsWhatRetentionTookAndNoTransactionMarker(Case each) throws Exception {
    String name = each.name("retention");
    create(name, 0);
    each.rest().put(name, sink(each, name, name));
    awaitCommit(name, name, 0);
    writeInTransaction(name, "0");
    awaitCommit(name, name, 2);
    stop(each, name);
    deleteBefore(name, 2);
    write(name, 2, 10);
    each.rest().resume(name);
    awaitCommit(name, name, 10);

    stop(each, name);
    write(name, 10, 110);
    deleteBefore(name, 100);
    each.rest().resume(name);
    awaitCommit(name, name, 110);

    assertThat(each.worker().logged("records of partition " + name + "-0"))
        .singleElement()
        .asString()
        .contains("WARN", " 90 records");
    assertThat(redis.list(name)).hasSize(19).endsWith(numbers(100, 110).toArray(String[]::new));
    Map<String, String> request = new HashMap<>(sink(each, name, name));
    request.put("cli.check." + System.getProperty("babelqueue.version") + ".reports", name);
    assertThat(each.rest().validation(request.get("connector.class"), request).toString())
        .containsPattern("DELETED_FROM_TOPIC\\W+90\\b");
  }

  @ParameterizedTest
  @MethodSource("workers")
  void aPausedReinjectorReportsWhatRetentionTook(Case each) throws Exception {
    String name = each.name("paused");
    String retries = name + ".retry.1";
    create(name, 0);
    create(retries, 1);
    each.rest()
        .put(
            name,
            reinjector(
                each,
                retries,
                "retry.tiers",
                "1s",
                "consumer.override.max.partition.fetch.bytes",
                "1"));
    awaitCommit(name, retries, 1);
    each.rest().pause(name);
    each.rest().awaitState(name, "PAUSED", 1, LIMIT);
    write(retries, 1, 10);
    deleteBefore(retries, 8);

    each.rest().resume(name);
    awaitCommit(name, retries, 10);

    // A fetch that was in flight at the pause may have saved one record.
    List<String> returned;
    try (TopicReader reader = kafka.reader(name)) {
      returned = reader.readToEnd(LIMIT).stream().map(r -> new String(r.value(), UTF_8)).toList();
    }
    assertThat(returned).hasSizeBetween(3, 4).endsWith("8", "9");
    assertThat(each.worker().logged("records of partition " + retries + "-0"))
        .singleElement()
        .asString()
        .contains(" " + (10 - returned.size()) + " records");
  }

  private static Map<String, String> sink(Case each, String list, String topics, String... pairs) {
    Map<String, String> settings = reader(each, topics, pairs);
    settings.putAll(redis.sink(list, redis.address()));
    settings.put("message.format", "raw");
    return settings;
  }

  private static Map<String, String> redrive(Case each, String topic) {
    return reinjector(each, topic, "mode", "redrive", "message.format", "auto");
  }

  private static Map<String, String> reinjector(Case each, String topic, String... pairs) {
    Map<String, String> settings = reader(each, topic, pairs);
    settings.put("connector.class", "com.babelqueue.connect.sink.reinject.ReinjectSinkConnector");
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    return settings;
  }

  private static Map<String, String> reader(Case each, String topics, String... pairs) {
    Map<String, String> settings = new HashMap<>();
    settings.put("topics", topics);
    settings.put("consumer.override.group.protocol", each.protocol);
    settings.put(AUTO_COMMIT, "false");
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    return settings;
  }

  private static void stop(Case each, String connector) {
    each.rest().stop(connector);
    each.rest().awaitState(connector, "STOPPED", 0, LIMIT);
  }

  private static void create(String topic, int records) {
    kafka.createTopic(topic, 1, Map.of());
    write(topic, 0, records);
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  private static void write(String topic, int from, int to) {
    numbers(from, to).forEach(value -> writer.write(topic, null, value.getBytes(UTF_8), List.of()));
  }

  private static void writeInTransaction(String topic, String value) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka.bootstrapServers(), "transactional.id", topic),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, value)).get();
      producer.commitTransaction();
    }
  }

  private static void deleteBefore(String topic, long offset) throws Exception {
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
        .all()
        .get();
  }

  private static Map<TopicPartition, OffsetAndMetadata> committed(String connector)
      throws Exception {
    return admin
        .listConsumerGroupOffsets("connect-" + connector)
        .partitionsToOffsetAndMetadata()
        .get();
  }

  private static void awaitCommit(String connector, String topic, long offset) {
    Await.until(
        connector + " commits offset " + offset + " of " + topic,
        LIMIT,
        () -> {
          OffsetAndMetadata found = committed(connector).get(new TopicPartition(topic, 0));
          return found != null && found.offset() == offset;
        });
  }

  private static List<String> values(String topic, int count) {
    try (TopicReader reader = kafka.reader(topic)) {
      return reader.read(count, LIMIT).stream()
          .map(record -> new String(record.value(), UTF_8))
          .toList();
    }
  }
}
