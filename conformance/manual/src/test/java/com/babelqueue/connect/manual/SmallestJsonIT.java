package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.OrderedQueues;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What each source and sink promises with only the settings that validation demands, on a stock
 * worker and topics of six partitions. Each promise holds for envelopes and ordinary messages, and
 * for a user who has only the permissions that the guide lists.
 */
@SystemTest
@ParameterizedClass
@ValueSource(strings = {"sqs", "rabbitmq", "servicebus", "pulsar", "redis", "artemis"})
class SmallestJsonIT {
  private static final int PARTITIONS = 6;
  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  /** What the user answers, but only if validation asks. */
  private static final Map<String, String> CHOICES =
      Map.of(
          "key.converter",
          BYTES,
          "value.converter",
          BYTES,
          "header.converter",
          BYTES,
          "kafka.key",
          "group",
          "redis.list.push",
          "right",
          "redis.frame.enabled",
          "true",
          "pulsar.subscription.name",
          PulsarTestBroker.SUBSCRIPTION);

  /** The broker's user as whom a connector runs. */
  enum User {
    ADMINISTRATOR,
    OF_GUIDE
  }

  private static KafkaServer kafka;
  private static ConnectWorkerProcess worker;
  private static ConnectRest rest;
  private static TestBroker broker;

  private final String name;

  SmallestJsonIT(String name) {
    this.name = name;
  }

  @BeforeAll
  static void start() {
    kafka =
        KafkaServer.start(
            Map.of(
                "log.retention.hours", "168",
                "log.initial.task.delay.ms", "0",
                "log.retention.check.interval.ms", "500"));
    worker =
        ConnectWorkerProcess.start(
            WorkerSettings.of(kafka)
                .withStockDefaults()
                .withLongSession()
                .withPlugin(BridgeCluster.plugins()),
            "768m");
    rest = worker.rest().verbatim();
  }

  @BeforeParameterizedClassInvocation
  static void startBroker(String name) throws Exception {
    broker =
        switch (name) {
          case "sqs" -> SqsTestBroker.start();
          case "rabbitmq" -> RabbitMqTestBroker.startRabbitMq();
          case "servicebus" -> ServiceBusTestBroker.start();
          case "pulsar" -> PulsarTestBroker.secured();
          case "redis" -> RedisTestBroker.start();
          default -> ArtemisTestBroker.start();
        };
  }

  @AfterEach
  void deleteConnectors() {
    rest.connectors().forEach(rest::delete);
  }

  @AfterParameterizedClassInvocation
  static void stopBroker() {
    broker.close();
  }

  @AfterAll
  static void stop() {
    worker.close();
    kafka.close();
  }

  @ParameterizedTest
  @EnumSource
  void aSourceDeliversEveryMessageWholeAndKafkaKeepsIt(User user) throws Exception {
    String topic = topic("mixed", user, Map.of());
    broker.createQueue(topic);
    List<String> sent = new ArrayList<>();
    IntStream.range(0, 10).forEach(i -> sent.add(envelope(i, Duration.ofDays(8))));
    broker.send(topic, sent);

    assertThat(post(topic, source(topic, topic, user)).contains("kafka.key"))
        .isEqualTo(name.matches("pulsar|artemis"));
    read(topic, sent.size());
    // A newer record in the same segment would protect the old ones.
    awaitRetentionCheck(topic + "-expired");
    List<String> later =
        List.of(
            "{\"orderId\":1,\"note\":\"ğ ☕\"}",
            "plain text",
            "{\"job\":\"App\\\\Jobs\\\\Ship\",\"data\":{}}",
            envelope(10, Duration.ZERO),
            envelope(11, Duration.ofHours(-2)));
    broker.send(topic, later);
    sent.addAll(later);
    List<String> expected =
        new ArrayList<>(sent.stream().map(text -> bytes(text.getBytes(UTF_8))).toList());
    // SQS carries only text.
    if (!name.equals("sqs")) {
      byte[] binary = {0, (byte) 0xff, (byte) 0xc3, 0x28};
      broker.send(topic, new NativeMessage(binary, Map.of(), Map.of()));
      expected.add(bytes(binary));
    }

    Await.until("the queue is empty", LIMIT, () -> broker.unsettled(topic) == 0);
    assertThat(read(topic, 0))
        .map(record -> bytes(record.value()))
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(kafka.topics()).doesNotContain(topic + ".dlq");
  }

  @ParameterizedTest
  @EnumSource
  void aSourceLeavesAQueuesOwnExpiryBehind(User user) throws Exception {
    String topic = topic("expiring", user, Map.of());
    List<String> bodies = List.of(envelope(1, Duration.ZERO), "plain text");
    sendToExpiringQueue(topic, bodies, Duration.ofHours(1));

    post(topic, source(topic, topic, user));

    assertThat(read(topic, bodies.size()))
        .hasSameSizeAs(bodies)
        .allSatisfy(record -> assertThat(record.headers().headers("mq_ttl_ms")).isEmpty());
  }

  /** Sends without a time to live. Only these three brokers could show the queue's in a message. */
  private static void sendToExpiringQueue(String queue, List<String> bodies, Duration limit)
      throws Exception {
    if (broker instanceof ServiceBusTestBroker bus) {
      bus.createQueue(queue, EntityOptions.standard().withTimeToLive(limit));
      // The service writes the queue's default into each message, but the emulator does not.
      Map<String, Object> asWritten = Map.of("ttl.ms", limit.toMillis());
      bus.ordinary()
          .orElseThrow()
          .send(
              queue,
              bodies.stream()
                  .map(body -> new OrdinaryMessage(body.getBytes(UTF_8), asWritten, Map.of()))
                  .toList());
      return;
    }
    if (broker instanceof RabbitMqTestBroker rabbit) {
      rabbit.createQueue(queue, Map.of("x-message-ttl", limit.toMillis()));
    } else {
      broker.createQueue(queue);
    }
    if (broker instanceof ArtemisTestBroker artemis) {
      artemis.configure(queue, Map.of("expiryDelay", limit.toMillis()));
    }
    broker.send(queue, bodies);
  }

  @ParameterizedTest
  @EnumSource
  void aSourceKeepsTheOrderOfGroupsWhereItDemandsAKey(User user) throws Exception {
    String topic = topic("groups", user, Map.of());
    String queue = name.equals("sqs") ? topic + ".fifo" : topic;
    if (broker instanceof ServiceBusTestBroker bus) {
      bus.createQueue(queue, EntityOptions.standard().withSessions());
    } else {
      broker.createQueue(queue);
    }
    boolean ordered = name.matches("sqs|servicebus|pulsar|artemis");
    Map<String, List<String>> sent = new TreeMap<>();
    for (String group : List.of("4711", "cart-a", "cart-b")) {
      // So many bytes fill several batches, after which records without a key change partitions.
      sent.put(
          group,
          IntStream.range(0, 60)
              .map(i -> sent.size() * 100 + i)
              .mapToObj(i ->
                  i % 3 == 0 ? envelope(i, Duration.ofDays(i % 2 * 8L)) : i + "x".repeat(1_000))
              .toList());
      if (ordered) {
        OrderedQueues.send(broker, queue, group, sent.get(group));
      } else {
        broker.send(queue, sent.get(group));
      }
    }
    Map<String, String> source = source(queue, topic, user);

    assertThat(post(topic, source).contains("kafka.key")).isEqualTo(ordered);

    List<ConsumerRecord<byte[], byte[]>> records = read(topic, 180);
    assertThat(records).hasSize(180);
    sent.forEach((group, bodies) -> {
      var own =
          records.stream()
              .filter(record -> bodies.contains(RecordText.text(record.value())))
              .toList();
      assertThat(own).map(record -> RecordText.text(record.value())).hasSameElementsAs(bodies);
      if (ordered) {
        assertThat(own).map(record -> RecordText.text(record.value())).isEqualTo(bodies);
        assertThat(own.stream().map(ConsumerRecord::partition).distinct()).hasSize(1);
      }
    });
  }

  @ParameterizedTest
  @EnumSource
  void aSinkSendsWhatWasCommittedAndStopsAtATombstone(User user) throws Exception {
    String topic = topic("out", user, Map.of("retention.ms", "-1"));
    broker.createQueue(topic);
    List<String> committed = new ArrayList<>();
    try (KafkaProducer<String, String> producer = producer(Map.of("transactional.id", topic))) {
      producer.initTransactions();
      for (int round = 0; round < 4; round++) {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          int number = round * PARTITIONS + partition;
          String body =
              partition % 2 == 0 ? envelope(number, Duration.ofDays(30)) : "order " + number;
          var record =
              new ProducerRecord<>(topic, partition, ago(Duration.ofDays(30)), "k" + number, body);
          IntStream.range(0, 12)
              .forEach(i -> record.headers().add("own" + i, ("value-" + i).getBytes(UTF_8)));
          producer.send(record).get();
          if (round % 2 == 1) {
            committed.add(body);
          }
        }
        if (round % 2 == 1) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    Map<String, String> sink =
        smallest(
            broker.sink(topic, broker.address()),
            user,
            name.equals("rabbitmq") ? "rabbitmq.queue=orders" : "sink",
            topic);
    sink.put("topics", topic);

    post(topic, sink);

    List<NativeMessage> arrived = broker.take(topic, committed.size(), LIMIT);
    assertThat(arrived).map(NativeMessage::text).containsExactlyInAnyOrderElementsOf(committed);
    for (NativeMessage message : arrived) {
      // SQS has some of the headers packed into one attribute.
      assertThat(
              message.headers().values().stream()
                  .map(value -> value instanceof byte[] packed ? bytes(packed) : value)
                  .toList()
                  .toString())
          .contains(IntStream.range(0, 12).mapToObj(i -> "value-" + i).toList());
    }

    write(topic, null, "after the first delete");
    assertThat(rest.awaitTaskFailed(topic, LIMIT)).contains("null.values", "skip", "send");
    assertThat(broker.ready(topic)).isZero();

    sink.put("null.values", "skip");
    rest.put(topic, sink);
    assertThat(broker.take(topic, 1, LIMIT))
        .map(NativeMessage::text)
        .containsExactly("after the first delete");

    rest.stop(topic);
    rest.awaitState(topic, "STOPPED", 0, LIMIT);
    sink.put("null.values", "send");
    rest.put(topic, sink);
    rest.resume(topic);
    write(topic, (String) null);
    Await.until("the delete has arrived", LIMIT, () -> broker.unsettled(topic) == 1);
    write(topic, "after the second delete");
    Await.until("the sink goes on", LIMIT, () -> broker.unsettled(topic) == 2);
  }

  private String topic(String purpose, User user, Map<String, String> config) {
    String topic =
        name + "-" + purpose + "-" + user.name().toLowerCase(Locale.ROOT).replace('_', '-');
    kafka.createTopic(topic, PARTITIONS, config);
    return topic;
  }

  private static Map<String, String> source(String queue, String topic, User user)
      throws Exception {
    Map<String, String> source =
        smallest(broker.source(queue, broker.address()), user, "source", queue);
    source.put("kafka.topic", topic);
    return source;
  }

  /**
   * Returns a connector's settings for this user, without any choice.
   *
   * @param row the connector's row in the guide's table of permissions, whose queue is orders
   */
  private static Map<String, String> smallest(
      Map<String, String> connector, User user, String row, String queue) throws Exception {
    Map<String, String> settings = new HashMap<>(connector);
    settings.keySet().removeAll(CHOICES.keySet());
    settings.putAll(broker.lookups());
    if (user == User.OF_GUIDE) {
      Administrator administrator = broker.administrator();
      settings.putAll(
          administrator.login(
              LeastRights.of(administrator.section(), row).stream()
                  .map(permission -> permission.replace("orders", queue))
                  .toList()));
    }
    return settings;
  }

  /** Adds what validation demands, creates the connector, and returns the added keys. */
  private static List<String> post(String connector, Map<String, String> settings) {
    settings.put("name", connector);
    // A busy machine exceeds the default.
    settings.put("validate.connection.timeout.ms", "25000");
    String errors = rest.validate(settings.get("connector.class"), settings).toString();
    List<String> demanded =
        CHOICES.keySet().stream()
            .filter(key -> key.endsWith(".converter") || errors.contains("Choose " + key))
            .toList();
    demanded.forEach(key -> settings.put(key, CHOICES.get(key)));
    rest.put(connector, settings);
    return demanded;
  }

  private static void awaitRetentionCheck(String topic) throws Exception {
    kafka.createTopic(topic, 1, Map.of());
    // The second check began after the first had deleted its record, and so saw every topic.
    for (int check = 0; check < 2; check++) {
      try (KafkaProducer<String, String> producer = producer(Map.of())) {
        producer.send(new ProducerRecord<>(topic, 0, ago(Duration.ofDays(8)), null, "old")).get();
      }
      Await.until("Kafka has deleted an old record", LIMIT, () -> read(topic, 0).isEmpty());
    }
  }

  private static List<ConsumerRecord<byte[], byte[]>> read(String topic, int count) {
    try (TopicReader reader = kafka.reader(topic)) {
      reader.read(count, LIMIT);
      return reader.readToEnd(LIMIT);
    }
  }

  private static void write(String topic, String... values) throws Exception {
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, "customer-7", value)).get();
      }
    }
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", kafka.bootstrapServers());
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static String envelope(int number, Duration age) {
    return Envelopes.of(number).replace("" + Envelopes.createdAt(), "" + ago(age));
  }

  private static long ago(Duration age) {
    return Envelopes.createdAt() - age.toMillis();
  }

  /** Bytes as comparable text, one character each. */
  private static String bytes(byte[] body) {
    return new String(body, ISO_8859_1);
  }
}
