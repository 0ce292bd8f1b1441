package com.babelqueue.connect.manual;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static com.babelqueue.connect.allbrokers.ProductionSite.with;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.babelqueue.connect.allbrokers.JsonTrees;
import com.babelqueue.connect.allbrokers.ManualPage;
import com.babelqueue.connect.allbrokers.OrderedQueues;
import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Takes the files of {@code init} and of the README to a usual production set-up: six partitions,
 * keyed topics that are months old, and queues that an application uses.
 */
@SystemTest
class OrdinaryIT {
  private static final Duration MONTHS = Duration.ofDays(90);
  private static final String RESET = "consumer.override.auto.offset.reset";
  private static final String ERRORS = "errors.deadletterqueue.topic.name";
  private static final Map<String, String> APPEND_TIME =
      Map.of("message.timestamp.type", "LogAppendTime");

  /** As Kafka's serializers for text, UUIDs, JSON, numbers and Avro write them. */
  private static final List<byte[]> KEYS =
      List.of(
          "customer-17".getBytes(UTF_8),
          "Müller & Söhne".getBytes(UTF_8),
          "0b54b1f2-7c1d-4e0a-9f3b-5d2c8e6a4b10".getBytes(UTF_8),
          "{\"id\": 7}".getBytes(UTF_8),
          "tenant/".repeat(30).getBytes(UTF_8),
          new LongSerializer().serialize("", 7L),
          new LongSerializer().serialize("", 1_000L),
          new IntegerSerializer().serialize("", -1),
          new byte[] {0, 0, 0, 0, 1, (byte) 0xd0, 0x0f});

  private static ProductionSite site;
  private static SqsTestBroker sqs;
  private static RabbitMqTestBroker rabbit;
  private static ServiceBusTestBroker bus;

  @BeforeAll
  static void start() {
    rabbit = RabbitMqTestBroker.startRabbitMq();
    sqs = SqsTestBroker.start();
    bus = ServiceBusTestBroker.start(EntityOptions.standard().withSessions());
    site = new ProductionSite();
  }

  @AfterEach
  void deleteConnectors() {
    site.worker.rest().connectors().forEach(site.worker.rest()::delete);
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable server : Arrays.asList(site, sqs, rabbit, bus)) {
      if (server != null) {
        server.close();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqs", "rabbitmq", "servicebus"})
  @SuppressWarnings("ReferenceEquality")
  void groupsKeepTheirOrderFromQueueToQueueWithoutAWarning(String name) throws Exception {
    TestBroker broker = broker(name);
    String topic = "through-" + name;
    List<String> queues = new ArrayList<>();
    Map<String, List<String>> sent = new TreeMap<>();
    for (int i = 0; i < 3; i++) {
      String queue = createQueue(broker, topic + "-in" + i);
      queues.add(queue);
      for (String group : broker == rabbit ? List.of(queue) : List.of("4711" + i, "cart-" + i)) {
        sent.put(group, bodies(group, broker == rabbit ? 200 : 100));
        OrderedQueues.send(broker, queue, group, sent.get(group));
      }
    }
    List<String> settings = new ArrayList<>(List.of("tasks.max=3"));
    if (broker != sqs) {
      settings.add(broker == rabbit ? "kafka.key=queue" : "servicebus.sessions.enabled=true");
    }
    Map<String, String> source =
        site.init(
            "source", broker, String.join(",", queues), topic, settings.toArray(String[]::new));
    String out = createQueue(broker, topic + "-out");
    Map<String, String> sink = site.init("sink", broker, out, topic, "tasks.max=3");

    assertThat(site.apply(source)).isEmpty();
    List<ConsumerRecord<byte[], byte[]>> records = site.records(topic, 600);
    assertThat(site.apply(sink)).isEmpty();

    assertThat(
            records.stream()
                .collect(
                    groupingBy(
                        record -> RecordText.text(record.key()),
                        mapping(record -> RecordText.text(record.value()), toList()))))
        .isEqualTo(sent);
    assertThat(records.stream().map(ConsumerRecord::partition).distinct()).hasSizeGreaterThan(1);
    assertThat(byKey(take(broker, out, 600))).isEqualTo(sent);

    // Their own tasks are now the queues' consumers and the group's members.
    assertThat(site.check(source)).isEmpty();
    assertThat(site.check(sink)).isEmpty();
  }

  /**
   * The files are those of {@code init}, and on Redis a stream and a list keep their order by
   * queue.
   */
  @ParameterizedTest
  @ValueSource(strings = {"pulsar", "artemis", "list", "stream"})
  void theOtherBrokersKeepTheirOrderFromQueueToQueueWithoutAWarning(String kind) throws Exception {
    try (TestBroker broker =
        switch (kind) {
          case "pulsar" -> PulsarTestBroker.start();
          case "artemis" -> ArtemisTestBroker.start();
          case "list" -> RedisTestBroker.start();
          default -> RedisStreamBroker.start();
        }) {
      String topic = "through-" + kind;
      List<String> queues = List.of(topic + "-in0", topic + "-in1", topic + "-in2");
      boolean redis = broker.name().equals("redis");
      Map<String, List<String>> sent = new TreeMap<>();
      for (String queue : queues) {
        broker.createQueue(queue);
        for (String group : redis ? List.of(queue) : List.of(queue + "a", queue + "b")) {
          sent.put(group, bodies(group, redis ? 200 : 100));
          if (redis) {
            broker.send(queue, sent.get(group));
          } else {
            OrderedQueues.send(broker, queue, group, sent.get(group));
          }
        }
      }
      broker.createQueue(topic + "-out");
      String both =
          broker instanceof PulsarTestBroker pulsar
              ? "pulsar.admin.url=" + pulsar.admin().url().resolve("/")
              : redis ? "redis.queue.type=" + kind : "validate.connection=true";
      Map<String, String> source =
          site.init("source", broker, String.join(",", queues), topic, "tasks.max=3", both);
      Map<String, String> sink =
          site.init("sink", broker, topic + "-out", topic, "tasks.max=3", both);
      if (redis) {
        source.put("kafka.key", "queue");
        source.put("key.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
      }

      assertThat(site.apply(source)).isEmpty();
      List<ConsumerRecord<byte[], byte[]>> records = site.records(topic, 600);
      assertThat(site.apply(sink)).isEmpty();

      assertThat(
              records.stream()
                  .collect(
                      groupingBy(
                          record -> RecordText.text(record.key()),
                          mapping(record -> RecordText.text(record.value()), toList()))))
          .isEqualTo(sent);
      assertThat(byKey(take(broker, topic + "-out", 600))).isEqualTo(sent);
      assertThat(site.check(source)).isEmpty();
      assertThat(site.check(sink)).isEmpty();
      deleteConnectors();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqs", "rabbitmq", "servicebus"})
  @SuppressWarnings("ReferenceEquality")
  void keysOfEveryTypeKeepTheirOrderOutOfAnOldTopic(String name) throws Exception {
    TestBroker broker = broker(name);
    String topic = "keyed-" + name;
    IntFunction<String> value = i -> body("key" + i % KEYS.size(), i);
    site.fill(topic, MONTHS, 270, i -> KEYS.get(i % KEYS.size()), value);
    site.kafka.createTopic(topic + ".sink.dlq", 1, APPEND_TIME);
    String queue = createQueue(broker, topic);
    Map<String, String> sink =
        site.init("sink", broker, queue, topic, "tasks.max=3", RESET + "=earliest");
    if (broker != rabbit) {
      String setting = broker == sqs ? "sqs.message.group.id" : "servicebus.session.id";
      sink.put(setting, "${key}");
      assertThat(site.check(sink)).isEmpty();
    }

    assertThat(site.apply(sink)).isEmpty();

    assertThat(byKey(take(broker, queue, 270)))
        .isEqualTo(byKey(IntStream.range(0, 270).mapToObj(value).toList()));
  }

  @Test
  void aWildcardThatMatchesAFifoQueueDemandsAKey() throws Exception {
    createQueue(sqs, "matched");
    Map<String, String> source = with(readme("orders-from-sqs", sqs), "sqs.queues", "match*");
    String type = source.get("connector.class");

    assertThat(site.worker.rest().validate(type, source).toString())
        .contains("kafka.key must be set");
    Map<String, String> keyed =
        with(source, "kafka.key", "group", "key.converter", source.get("value.converter"));
    assertThat(site.worker.rest().validate(type, keyed)).isEmpty();
  }

  @Test
  void initLeavesTheKeyOfACompactedTopicToTheUser() throws Exception {
    site.kafka.createTopic("latest", 1, Map.of("cleanup.policy", "compact"));
    List<String> init =
        List.of(
            "init",
            "source",
            "sqs",
            "--queue=a.fifo",
            "--timeout=60s",
            "--bootstrap-server=" + site.kafka.bootstrapServers());

    assertThat(site.init(Stream.concat(init.stream(), Stream.of("--topic=latest")).toList()))
        .doesNotContainKey("kafka.key");
    assertThat(site.init(init)).containsEntry("kafka.key", "group");
  }

  @Test
  void aNewSinkIsWarnedOfOldRecordsAndOfTheDeadLettersOfAConverter() throws Exception {
    site.fill("history", MONTHS, 3_000, i -> KEYS.get(i % KEYS.size()), i -> body("any", i));
    Map<String, String> sink = readme("orders-to-rabbitmq", rabbit);
    sink.putAll(Map.of("topics", "history", "rabbitmq.queue", createQueue(rabbit, "history")));

    assertThat(
            site.check(
                with(sink, "key.converter", "org.apache.kafka.connect.converters.LongConverter")))
        .satisfiesExactly(
            start ->
                assertThat(start)
                    .startsWith("warning " + RESET)
                    .contains("3,000 records", "90d old", RESET + "=latest"),
            letters ->
                assertThat(letters)
                    .startsWith("warning " + ERRORS)
                    .contains("3,000 records", "for 7d", "LogAppendTime"));
    assertThat(site.check(with(sink, RESET, "latest"))).isEmpty();
    assertThat(site.check(sink)).singleElement(STRING).startsWith("warning " + RESET);

    assertThat(site.apply(sink)).contains("warning: " + RESET);
    assertThat(take(rabbit, "history", 3_000)).hasSize(3_000);
    assertThat(site.check(sink)).as("while it runs").isEmpty();
    Await.until(
        "all is committed",
        LIMIT,
        () -> committed("connect-orders-to-rabbitmq", "history") == 3_000);
    site.worker.rest().delete("orders-to-rabbitmq");
    assertThat(site.check(sink)).as("with its offsets").isEmpty();
  }

  @Test
  void aQueueWithSessionsIsWarnedOfAndItsDeadLettersAreNew() throws Exception {
    IntFunction<String> value = i -> body(Long.toString(1_000 + i % 4), i);
    site.fill(
        "sessionless", MONTHS, 120, i -> new LongSerializer().serialize("", 1_000L + i % 4), value);
    String queue = createQueue(bus, "sessionless");
    Map<String, String> sink = site.init("sink", bus, queue, "sessionless", RESET + "=earliest");

    assertThat(site.check(sink))
        .singleElement(STRING)
        .startsWith("warning servicebus.session.id")
        .contains("servicebus.session.id=${key}");

    long posted = System.currentTimeMillis();
    site.post(sink);
    assertThat(site.records("sessionless.sink.dlq", 120))
        .hasSize(120)
        .allMatch(letter -> letter.timestamp() >= posted);
    String status =
        Await.value(
            "status reports the stall",
            LIMIT,
            () ->
                Optional.of(site.status(sink.get("name")))
                    .filter(text -> text.contains("dead-lettered")));
    assertThat(status).contains("servicebus.session.id").doesNotContain("message.format");

    site.kafka.createTopic("sessionless.kept", 1, APPEND_TIME);
    Map<String, String> repaired =
        with(
            sink,
            "name",
            "repaired",
            ERRORS,
            "sessionless.kept",
            "servicebus.session.id",
            "${key}",
            "key.converter",
            "org.apache.kafka.connect.converters.LongConverter");
    assertThat(site.apply(repaired).lines())
        .singleElement(STRING)
        .contains("The sink " + sink.get("name") + " also sends these records");
    assertThat(
            bus.receive(queue, 120, LIMIT).stream()
                .collect(
                    groupingBy(
                        message -> message.getSessionId(),
                        mapping(message -> message.getBody().toString(), toList()))))
        .isEqualTo(byKey(IntStream.range(0, 120).mapToObj(value).toList()));
  }

  @Test
  void keyedRecordsThatWouldShareOneFifoGroupGetANote() throws Exception {
    site.fill("one-group", Duration.ZERO, 120, i -> KEYS.get(i % 3), i -> body("any", i));
    Map<String, String> sink = site.init("sink", sqs, createQueue(sqs, "one-group"), "one-group");

    assertThat(site.check(sink)).isEmpty();
    sink.remove("sqs.message.group.id");
    assertThat(site.check(sink))
        .singleElement(STRING)
        .startsWith("note sqs.message.group.id")
        .contains("sqs.message.group.id=${key}");
  }

  @Test
  void aCompactedTopicGetsAWarningWhoseRemedySendsKeysAndDeletes() throws Exception {
    site.kafka.createTopic("state", 6, Map.of("cleanup.policy", "compact"));
    try (TopicWriter writer = site.kafka.writer()) {
      writer.write("state", KEYS.getFirst(), "{}".getBytes(UTF_8), List.of());
      writer.write("state", KEYS.getFirst(), null, List.of());
    }
    Map<String, String> sink = site.init("sink", rabbit, createQueue(rabbit, "state"), "state");

    assertThat(site.check(sink))
        .singleElement(STRING)
        .startsWith("warning null.values")
        .contains("null.values=send", "headers.set=mq_key=${key}", "null.values=skip");
    assertThat(site.check(with(sink, "null.values", "skip"))).isEmpty();

    assertThat(site.apply(with(sink, "null.values", "send", "headers.set", "mq_key=${key}")))
        .isEmpty();
    assertThat(rabbit.take("state", 2, LIMIT))
        .extracting(message -> message.headers().get("mq_key") + "=" + message.text())
        .containsExactly("customer-17={}", "customer-17=");
  }

  @Test
  void aSinkIsWarnedOfAnotherClustersSinkOfItsName() throws Exception {
    Map<String, String> sink =
        site.init("sink", rabbit, createQueue(rabbit, "twin"), createTopic("twin"));
    String name = sink.get("name");
    try (var task =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", site.kafka.bootstrapServers(),
                "group.id", "connect-" + name,
                "client.id", "connector-consumer-" + name + "-0"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      task.subscribe(List.of("twin"));
      Await.until(
          "the other cluster's task has its partitions",
          LIMIT,
          () -> task.poll(Duration.ofMillis(100)).isEmpty() && !task.assignment().isEmpty());

      assertThat(site.check(sink))
          .singleElement(STRING)
          .startsWith("warning name")
          .contains("connect-" + name, "another Connect cluster");
    }
  }

  @Test
  void aQuorumQueueWithoutADeadLetterExchangeOrWithAConsumerIsWarnedOf() throws Exception {
    rabbit.createQueue("unguarded");
    Map<String, String> source = site.init("source", rabbit, "unguarded", "used");
    assertThat(site.check(source)).isEmpty();
    source.put("poison.policy", "fail");
    assertThat(site.check(source))
        .singleElement(STRING)
        .startsWith("warning rabbitmq.queues: Messages can be lost")
        .contains("unguarded", "x-dead-letter-exchange");

    source.remove("poison.policy");
    source.put("rabbitmq.queues", createQueue(rabbit, "used"));
    String tag = rabbit.channel().basicConsume("used", true, (_, message) -> {}, _ -> {});
    assertSharesItsQueue(source, "rabbitmq.queues");
    rabbit.channel().basicCancel(tag);
    assertThat(site.check(source)).isEmpty();
  }

  @Test
  void anApplicationOnAnArtemisQueueIsWarnedOf() throws Exception {
    try (ArtemisTestBroker artemis = ArtemisTestBroker.start()) {
      artemis.createQueue("used");
      Map<String, String> source = site.init("source", artemis, "used", "used");
      assertThat(site.check(source)).isEmpty();

      artemis.session().createConsumer(artemis.session().createQueue("used"));
      assertSharesItsQueue(source, "artemis.queues");
    }
  }

  @Test
  void anApplicationInTheGroupOfARedisStreamIsWarnedOf() throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisStreamBroker stream = RedisStreamBroker.start()) {
      stream.createQueue("used");
      Map<String, String> source = site.init("source", stream.redis(), "used", "used");
      source.putAll(stream.settings());
      source.remove("redis.list.push");
      assertThat(site.check(source)).isEmpty();

      stream.send("used", List.of("{}"));
      stream.take("used", 1, LIMIT);
      assertSharesItsQueue(source, "redis.queues");
    }
  }

  @Test
  void anotherReaderOfAPulsarSubscriptionIsWarnedOf() throws Exception {
    try (PulsarTestBroker pulsar = PulsarTestBroker.start()) {
      pulsar.createQueue("used");
      Map<String, String> source = site.init("source", pulsar, "used", "used");
      source.put("pulsar.admin.url", pulsar.admin().url().resolve("/").toString());
      assertThat(site.check(source)).isEmpty();

      var application = pulsar.consumer("used").subscribe();
      assertSharesItsQueue(source, "pulsar.topics");
      application.close();
    }
  }

  @Test
  void aDeliveryLimitOnABrokersDeadLetterQueueIsWarnedOf() throws Exception {
    sqs.createQueue("failed");
    sqs.createQueue("failing", 30, "failed", 10);
    Map<String, String> source = site.init("source", sqs, "failed", "failed", "max.deliveries=8");
    bus.createQueue("failing", EntityOptions.standard());
    Map<String, String> ofBus =
        site.init("source", bus, "failing/$DeadLetterQueue", "failed", "max.deliveries=8");

    for (Map<String, String> file : List.of(source, ofBus)) {
      assertThat(site.check(file))
          .singleElement(STRING)
          .startsWith("warning max.deliveries")
          .contains("is a dead-letter queue");
    }
    assertThat(site.check(with(source, "max.deliveries", "11"))).isEmpty();

    SqsGateway denying = sqs.gateway();
    denying.refuseAll("ListDeadLetterSourceQueues", "failed", "AccessDenied");
    assertThat(site.check(with(source, "sqs.endpoint", denying.endpoint()))).isEmpty();
  }

  private static void assertSharesItsQueue(Map<String, String> source, String setting)
      throws Exception {
    assertThat(site.check(source))
        .singleElement(STRING)
        .startsWith("warning " + setting + ": used has 1 consumer already");
  }

  private static TestBroker broker(String name) {
    return Stream.of(sqs, rabbit, bus)
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the name of a new FIFO queue, quorum queue or queue with sessions. */
  @SuppressWarnings("ReferenceEquality")
  private static String createQueue(TestBroker broker, String name) throws Exception {
    String queue = broker == sqs ? name + ".fifo" : name;
    if (broker == rabbit) {
      rabbit.createQueue(
          queue, Map.of("x-queue-type", "quorum", "x-dead-letter-exchange", "amq.fanout"));
    } else {
      broker.createQueue(queue);
    }
    return queue;
  }

  private static String createTopic(String name) {
    site.kafka.createTopic(name, ProductionSite.PARTITIONS, Map.of());
    return name;
  }

  private static long committed(String group, String topic) {
    return IntStream.range(0, ProductionSite.PARTITIONS)
        .mapToLong(i -> Math.max(0, site.kafka.committed(group, new TopicPartition(topic, i))))
        .sum();
  }

  private static Map<String, String> readme(String name, TestBroker broker) {
    Map<String, String> config = ManualPage.read("README.md").connector(name);
    config.putAll(broker.connection(broker.address()));
    return with(config, "name", name);
  }

  /** A hundred of them fill more than one batch, so records without a key change partitions. */
  private static String body(String key, int number) {
    return "{\"key\":\"%s\",\"number\":%s,\"note\":\"%s\"}"
        .formatted(key, number, "x".repeat(1_000));
  }

  private static List<String> bodies(String key, int count) {
    return IntStream.range(0, count).mapToObj(i -> body(key, i)).toList();
  }

  private static Map<String, List<String>> byKey(List<String> bodies) {
    return bodies.stream().collect(groupingBy(body -> JsonTrees.read(body).path("key").asString()));
  }

  /** Takes so many messages, and waits until the queue has no others. */
  private static List<String> take(TestBroker broker, String queue, int count) throws Exception {
    List<String> taken =
        broker.take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
    Await.until("queue " + queue + " is empty", LIMIT, () -> broker.ready(queue) == 0);
    return taken;
  }
}
