package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.headers;
import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparingInt;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.rabbitmq.AmazonMqProfile;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMq43Profile;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.impl.ContentHeaderPropertyWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What only RabbitMQ has, with the plugin jar in a worker; the rest is the contract's. */
@SystemTest
class RabbitMqSourceIT {
  @AutoClose private static ConnectFixture<RabbitMqTestBroker> fixture;

  private static RabbitMqTestBroker broker;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(SharedRabbitMq.get());
    broker = fixture.broker();
  }

  /** The large messages overflow the prefetch, so the task reconnects of its own accord. */
  @Test
  void anAutoDeleteQueueOutlivesFlowControlAndAPause() throws Exception {
    String queue = "deletes-itself";
    broker.addUser("reader", "secret", "^$", "^$", ".*");
    broker.channel().queueDeclare(queue, true, false, true, null);
    List<String> sent = new ArrayList<>(ReceiverFixture.numbers(1, 3_000));
    broker.send(queue, sent);
    fixture.connectSource(
        queue,
        "message.format",
        "raw",
        "max.in.flight.bytes",
        "4194304",
        "rabbitmq.username",
        "reader",
        "rabbitmq.password",
        "secret");
    fixture.records(queue, sent.size());

    fixture.rest().pause(queue);
    fixture.rest().awaitState(queue, "PAUSED", 1, ConnectFixture.LIMIT);
    List<String> later = new ArrayList<>(ReceiverFixture.numbers(3_001, 4_000));
    ReceiverFixture.numbers(4_001, 4_060).forEach(text -> later.add(text + " ".repeat(900_000)));
    broker.send(queue, later);
    fixture.rest().resume(queue);

    assertThat(fixture.records(queue, 4_060))
        .map(record -> text(record.value()).strip())
        .isEqualTo(ReceiverFixture.numbers(1, 4_060));
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "quorum"})
  void anAutoDeleteQueueOutlivesTheLossOfAnotherQueue(String type) throws Exception {
    String queue = "beside-" + type;
    String other = "deleted-" + type;
    broker.addUser("reader", "secret", "^$", "^$", ".*");
    broker.channel().queueDeclare(queue, true, false, true, null);
    broker.createQueue(other, Map.of("x-queue-type", type));
    broker.send(queue, List.of("before"));
    broker.send(other, List.of("before"));
    fixture.connectSource(
        queue,
        "rabbitmq.queues",
        queue + "," + other,
        "message.format",
        "raw",
        "rabbitmq.username",
        "reader",
        "rabbitmq.password",
        "secret");
    fixture.records(queue, 2);

    broker.channel().queueDelete(other);
    broker.send(queue, ReceiverFixture.numbers(1, 20_000));

    try (TopicReader reader = fixture.kafka().committedReader(queue)) {
      List<ConsumerRecord<byte[], byte[]>> records =
          reader.readUntil(
              read -> read.stream().anyMatch(record -> text(record.value()).equals("20000")),
              ConnectFixture.LIMIT);

      assertThat(records.stream().map(record -> text(record.value())).skip(2))
          .isEqualTo(ReceiverFixture.numbers(1, 20_000));
    }
  }

  @Test
  void nativeHeadersOfAnyTypeCrossAndNativePropertiesDoNotDecide() throws Exception {
    broker.createQueue("crossing");
    Map<String, Object> carried = new HashMap<>();
    carried.put("x-schema-version", 1);
    carried.put("x-source-lang", "php");
    carried.put("x-attempts", 0);
    carried.put("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
    carried.put("tenant", "0123");
    carried.put("priority-hint", 5);
    carried.put("raw", new byte[] {0, (byte) 0xFF});
    carried.put("tags", List.of("a", Map.of("b", 1)));
    carried.put("blank", " ");
    carried.put("nothing", null);
    BasicProperties properties =
        new BasicProperties.Builder()
            .type("urn:babel:orders:other")
            .messageId("other")
            // Laravel's whole seconds; a bridge never reads them (RMQ-2).
            .timestamp(Date.from(Instant.ofEpochSecond(1_000_000_000)))
            .headers(carried)
            .build();
    broker.publish("crossing", properties, Envelopes.of(7).getBytes(UTF_8));

    fixture.connectSource("crossing");

    ConsumerRecord<byte[], byte[]> record = fixture.records("crossing", 1).getFirst();
    assertThat(text(record.value())).isEqualTo(Envelopes.of(7));
    assertThat(record.key()).isNull();
    assertThat(record.timestamp()).isEqualTo(Envelopes.createdAt());
    assertThat(headers(record))
        .filteredOn(header -> !header.startsWith("raw="))
        .containsExactly(
            "bq-job=urn:babel:orders:created",
            "bq-trace-id=6f1c2a52-9f0e-4d27-8a51-000000000007",
            "bq-message-id=" + Envelopes.id(7),
            "bq-schema-version=1",
            "bq-source-lang=php",
            "bq-attempts=0",
            "priority-hint=5",
            "tags=[\"a\",{\"b\":1}]",
            "tenant=0123",
            "traceparent=00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
    assertThat(record.headers().lastHeader("raw").value()).isEqualTo(new byte[] {0, (byte) 0xFF});
    fixture.awaitEmpty("crossing");
  }

  /** RMQ-4: the larger of the body's counter and a readable header. */
  @Test
  void attemptsAreTheLargerOfBodyAndHeader() throws Exception {
    broker.createQueue("attempts");
    byte[] body = Envelopes.of(1).replace("\"attempts\":0", "\"attempts\":3").getBytes(UTF_8);
    List<Object> counts = List.of(5, 1L, "7", " 4 ", "many", -1, 2.0, "");
    for (Object count : counts) {
      broker.send("attempts", new NativeMessage(body, Map.of(), Map.of("x-attempts", count)));
    }

    fixture.connectSource("attempts");

    List<ConsumerRecord<byte[], byte[]>> records = fixture.records("attempts", counts.size());
    assertThat(records)
        .extracting(record -> header(record, "bq-attempts"))
        .containsExactly("5", "3", "7", "4", "3", "3", "3", "3");
    assertThat(records).allSatisfy(r -> assertThat(header(r, "x-attempts")).isNull());
  }

  @Test
  void aRedeliveryIsMetadataAndNoAttempt() throws Exception {
    broker.createQueue("redelivered");
    broker.send("redelivered", List.of(Envelopes.of(1)));
    GetResponse got = broker.channel().basicGet("redelivered", false);
    broker.channel().basicNack(got.getEnvelope().getDeliveryTag(), false, true);

    fixture.connectSource("redelivered", "headers.metadata", "true", "kafka.key", "group");

    ConsumerRecord<byte[], byte[]> record = fixture.records("redelivered", 1).getFirst();
    assertThat(header(record, "rabbitmq.redelivered")).isEqualTo("true");
    assertThat(header(record, "rabbitmq.routing.key")).isEqualTo("redelivered");
    assertThat(header(record, "bq-attempts")).isEqualTo("0");
    assertThat(text(record.key())).isEqualTo("redelivered");
  }

  /** GATE-10. */
  @Test
  void theVersionGateIsOffUnlessAskedFor() throws Exception {
    broker.createQueue("ungated");
    broker.send("ungated", NativeMessage.of(Envelopes.of(1), Map.of("x-schema-version", "2")));

    fixture.connectSource("ungated");

    assertThat(text(fixture.records("ungated", 1).getFirst().value())).isEqualTo(Envelopes.of(1));
  }

  @Test
  void aQuorumQueueIsDeclaredAndReadInOrder() throws Exception {
    broker.channel().queueDelete("quorum");
    fixture.connectSource(
        "quorum",
        "rabbitmq.queue.declare",
        "active",
        "rabbitmq.queue.type",
        "quorum",
        "rabbitmq.queue.arguments.x-delivery-limit",
        "20");
    // Others see a quorum queue before it has a leader, and what they publish then is refused.
    awaitConsumer("quorum");
    broker.send("quorum", Envelopes.range(0, 500));

    assertThat(fixture.records("quorum", 500))
        .extracting(Envelopes::number)
        .containsExactlyElementsOf(IntStream.range(0, 500).boxed().toList());
  }

  @Test
  void poisonGoesToTheBrokersOwnDeadLetterExchangeWhenAskedTo() throws Exception {
    String rejected = broker.administrator().createQueue("rejecting");
    broker.send("rejecting", List.of("no envelope"));

    fixture.connectSource("rejecting", "poison.policy", "reject");

    GetResponse dead = broker.receive(rejected, 1, LIMIT).getFirst();
    assertThat(dead.getBody()).isEqualTo("no envelope".getBytes(UTF_8));
    assertThat(dead.getProps().getHeaders()).containsKey("x-death");
    fixture.awaitEmpty("rejecting");
  }

  @Test
  void aBodyOfManyFramesCrosses() throws Exception {
    String large = Envelopes.of(0).replace("☕", "y".repeat(900 * 1024));
    broker.createQueue("large");
    broker.send("large", List.of(large));

    fixture.connectSource("large");

    assertThat(text(fixture.records("large", 1).getFirst().value())).isEqualTo(large);
  }

  /**
   * What Kafka acknowledges after its channel was lost is known when the broker brings it again.
   */
  @Test
  void withIdempotencyDroppedConnectionsLeaveNoDuplicates() throws Exception {
    int count = 3_000;
    broker.createQueue("once");
    broker.send("once", Envelopes.range(0, count));
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", broker.address().getPort());
        TopicReader reader = fixture.kafka().reader("once")) {
      fixture.connectSource(
          "once",
          "rabbitmq.uri",
          "amqp://127.0.0.1:" + proxy.port(),
          "idempotency.store",
          "memory",
          "max.in.flight.messages",
          "200",
          // Slow enough that the connection is lost on the way.
          "producer.override.linger.ms",
          "100",
          "producer.override.batch.size",
          "1000000");
      for (int drop = 1; drop <= 3; drop++) {
        reader.read(drop * count / 5, LIMIT);
        proxy.dropConnections();
      }
      Set<Integer> numbers = new HashSet<>();
      reader.readUntil(
          all -> {
            all.forEach(record -> numbers.add(Envelopes.number(record)));
            return numbers.size() == count;
          },
          LIMIT);
      fixture.awaitEmpty("once");
      assertThat(reader.readToEnd(LIMIT)).hasSize(count);
      assertThat(proxy.connections()).as("validation, task, three reconnects").isGreaterThan(4);
    }
  }

  @Test
  void aQueueThatIsDeletedFailsTheTaskByName() throws Exception {
    broker.createQueue("deleted");
    fixture.connectSource("deleted", "fatal.after.ms", "0");
    awaitConsumer("deleted");

    broker.channel().queueDelete("deleted");

    assertThat(fixture.rest().awaitTaskFailed("deleted", LIMIT))
        .contains("rabbitmq.queues:")
        .contains("deleted");
  }

  /** SOURCE-11. It does not wait for the next look, nor keeps its task from the others. */
  @Test
  void aQueueThatFitAPatternIsLeftWhenItIsDeleted() throws Exception {
    broker.createQueue("left-1");
    broker.createQueue("left-2");
    fixture.connectSource(
        "left",
        "rabbitmq.queues",
        "left-*",
        "rabbitmq.management.url",
        broker.startManagement(),
        "queues.refresh.ms",
        "3600000");
    awaitConsumer("left-1");

    broker.channel().queueDelete("left-1");
    Await.until(
        "it is skipped", LIMIT, () -> TaskCounters.of("left").get("UnreadableQueues").equals(1L));
    broker.send("left-2", List.of(Envelopes.of(1)));

    assertThat(fixture.records("left", 1)).hasSize(1);
    fixture.awaitEmpty("left-2");
    assertThat(TaskCounters.of("left").get("ConnectionsLost")).isEqualTo(0L);
  }

  @Test
  void aQueueThatIsDeletedAndDeclaredAgainGoesOn() throws Exception {
    broker.createQueue("again");
    fixture.connectSource("again");
    awaitConsumer("again");

    // It deletes the queue that is there.
    broker.createQueue("again");

    awaitConsumer("again");
  }

  /** RabbitMQ adds x-death to headers that already fill a frame, and sends them all the same. */
  @Test
  void headersLargerThanAFrameArriveWithAllBehindThem() throws Exception {
    broker.createQueue("grown");
    broker.createQueue(
        "growing",
        Map.of(
            "x-message-ttl",
            0,
            "x-dead-letter-exchange",
            "",
            "x-dead-letter-routing-key",
            "grown"));
    String large = "v".repeat(130_900);
    broker.send("growing", NativeMessage.of(Envelopes.of(0), Map.of("large", large)));
    Await.until("it has expired", LIMIT, () -> broker.ready("grown") == 1);
    broker.send("grown", Envelopes.range(1, 200));

    fixture.connectSource("grown");

    List<ConsumerRecord<byte[], byte[]>> records = fixture.records("grown", 200);
    assertThat(records)
        .extracting(Envelopes::number)
        .isEqualTo(IntStream.range(0, 200).boxed().toList());
    assertThat(header(records.getFirst(), "large")).isEqualTo(large);
    assertThat(TaskCounters.of("grown").get("ConnectionsLost")).isEqualTo(0L);
  }

  @Test
  void anEnvelopeThatWasPublishedAsAnAmqp10StringArrivesWithoutFraming() throws Exception {
    broker.createQueue("framed");
    broker.publishAmqp10("framed", amqp10String(Envelopes.of(1)));
    broker.send("framed", List.of(Envelopes.of(2)));

    fixture.connectSource("framed");

    assertThat(text(fixture.records("framed", 1).getFirst().value())).isEqualTo(Envelopes.of(1));
  }

  /** RabbitMQ cannot convert it, and closes the connection of whoever it is delivered to. */
  @ParameterizedTest
  @CsvSource({
    "uuid, c11502 a10175 9807070707070707070707070707070707",
    "char, c10902 a10175 7300000063"
  })
  void anAmqp10MessageWithAUuidOrCharPropertyIsTheOnlyOneToUseUpItsDeliveries(
      String type, String properties) throws Exception {
    broker.createQueue(type + "-parked");
    broker.createQueue(
        type, Map.of("x-queue-type", "quorum", "x-dead-letter-exchange", type + "-parked"));
    broker.send(type, Envelopes.range(0, 20));
    broker.publishAmqp10(type, "005374" + properties + amqp10String(Envelopes.of(999)));
    broker.send(type, Envelopes.range(20, 200));

    fixture.kafka().createTopic(type, 1, Map.of());
    try (LogWarnings warnings = LogWarnings.collect();
        TopicReader reader = fixture.kafka().reader(type)) {
      fixture.connectSource(type, "reconnect.backoff.max.ms", "250");
      fixture.awaitEmpty(type);

      assertThat(reader.readToEnd(LIMIT))
          .extracting(Envelopes::number)
          .containsAll(IntStream.range(0, 200).boxed().toList());
      assertThat(warnings.lines())
          .anyMatch(line -> line.contains("INTERNAL_ERROR") && line.contains("uuid or char"));
    }
  }

  @Test
  void suchAMessageOnAClassicQueueDoesNotStopTheQuorumQueueBesideIt() throws Exception {
    broker.createQueue("stuck", Map.of());
    // RabbitMQ refuses to get a single message from such a queue.
    broker.createQueue(
        "unstuck", Map.of("x-queue-type", "quorum", "x-single-active-consumer", true));
    publishWithUuid("stuck");
    Map<String, String> settings =
        ConnectFixture.sourceSettings(broker, "stuck,unstuck", "unstuck");
    settings.put("reconnect.backoff.max.ms", "250");
    try {
      connect("unstuck", settings);
      TaskCounters counters = TaskCounters.of("unstuck");
      Await.until(
          "the task keeps reconnecting", LIMIT, () -> (Long) counters.get("ConnectionsLost") > 10);
      broker.channel().queuePurge("stuck");
      broker.send("unstuck", Envelopes.range(0, 20));

      fixture.awaitEmpty("unstuck");
    } finally {
      disconnect("unstuck");
    }
  }

  private void publishWithUuid(String queue) {
    broker.publishAmqp10(
        queue, "005374 c11502 a10175 98" + "07".repeat(16) + amqp10String(Envelopes.of(1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ",beside"})
  void withoutADeadLetterExchangeSuchMessagesFailTheTaskAndStay(String others) throws Exception {
    String name = "undeliverable" + others.length();
    broker.createQueue(name);
    broker.createQueue("beside", Map.of());
    for (int i = 0; i < 5; i++) {
      publishWithUuid(name);
    }
    Map<String, String> settings = ConnectFixture.sourceSettings(broker, name + others, name);
    settings.put("reconnect.backoff.max.ms", "250");
    try (LogWarnings warnings = LogWarnings.collect()) {
      fixture.rest().put(name, settings);
      fixture.rest().mayFail(name);
      for (int run = 1; run <= 22; run++) {
        int failures = run;
        Await.until(
            "the task fails and says why",
            LIMIT,
            () -> RabbitMqRestartsIT.failures(warnings) >= failures);
        assertThat(broker.unsettled(name)).isEqualTo(5);
        fixture.rest().restartTask(name, 0);
      }
    } finally {
      disconnect(name);
    }
  }

  @Test
  void onAmazonMqOneTaskReadsTwoHundredQueuesWithoutAReconnectOrADuplicate() throws Exception {
    try (AmazonMqProfile amazon = AmazonMqProfile.start()) {
      List<String> queues = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        queues.add("amazon-" + i);
        String type = i % 20 == 0 ? "quorum" : "classic";
        amazon
            .channel()
            .queueDeclare(queues.get(i), true, false, false, Map.of("x-queue-type", type));
        amazon.send(queues.get(i), Envelopes.range(15 * i, 15 * i + 15));
      }
      fixture.kafka().createTopic("amazon", 1, Map.of());

      connect("amazon", ConnectFixture.sourceSettings(amazon, String.join(",", queues), "amazon"));

      TaskCounters counters = TaskCounters.of("amazon");
      Await.until(
          "all are acknowledged, or a connection is lost",
          LIMIT,
          () ->
              (Long) counters.get("Settled") >= 3_000
                  || (Long) counters.get("ConnectionsLost") > 0);
      assertThat(counters.get("ConnectionsLost")).as("lost connections").isEqualTo(0L);
      assertThat(counters.get("HighestDeliveryCount")).isEqualTo(1L);
      try (TopicReader reader = fixture.kafka().reader("amazon")) {
        // The sort is stable, so it leaves each queue's order as it is in Kafka.
        assertThat(
                reader.readToEnd(LIMIT).stream()
                    .map(Envelopes::number)
                    .sorted(comparingInt(n -> n / 15)))
            .isEqualTo(IntStream.range(0, 3_000).boxed().toList());
      }
    } finally {
      disconnect("amazon");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"4.2", "4.3"})
  void aReleasedMessageIsDeadLetteredAfterMaxDeliveries(String version) throws Exception {
    String name = "released-" + version.replace('.', '-');
    try (RabbitMq43Profile newer = RabbitMq43Profile.start()) {
      broker.createQueue(name);
      broker.send(name, List.of(Envelopes.of(1)));
      Map<String, String> settings =
          ConnectFixture.sourceSettings(version.equals("4.3") ? newer : broker, name, name);
      settings.put("max.deliveries", "2");
      settings.put("dropped.records", "release");
      settings.put("transforms", "drop");
      settings.put("transforms.drop.type", "org.apache.kafka.connect.transforms.Filter");
      settings.put("transforms.drop.predicate", "work");
      settings.put("predicates", "work");
      settings.put(
          "predicates.work.type",
          "org.apache.kafka.connect.transforms.predicates.TopicNameMatches");
      settings.put("predicates.work.pattern", name);

      connect(name, settings);

      TaskCounters counters = TaskCounters.of(name);
      Await.until(
          "the third delivery has an outcome",
          LIMIT,
          () -> (Long) counters.get("DeadLettered") + (Long) counters.get("Dropped") >= 3);
      assertThat(counters.get("DeadLettered")).as("dead letters").isEqualTo(1L);
      ConsumerRecord<byte[], byte[]> letter = fixture.records(name + ".dlq", 1).getFirst();
      assertThat(header(letter, "bq-error-reason")).isEqualTo("max_deliveries");
      assertThat(Envelopes.number(letter)).isOne();
      fixture.awaitEmpty(name);
      assertThat(counters.get("HighestDeliveryCount")).isEqualTo(3L);
      assertThat(newer.nacks()).as("requeues that 4.3 would not count").isZero();
    } finally {
      disconnect(name);
    }
  }

  private static void connect(String name, Map<String, String> settings) {
    fixture.rest().put(name, settings);
    fixture.rest().awaitRunning(name, 1, LIMIT);
  }

  /** A test that was skipped has none. */
  private static void disconnect(String name) {
    if (fixture.rest().connectors().contains(name)) {
      fixture.rest().delete(name);
    }
  }

  private static String amqp10String(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return "005377 b1" + HexFormat.of().toHexDigits(bytes.length) + HexFormat.of().formatHex(bytes);
  }

  private void awaitConsumer(String queue) {
    Await.until(
        "queue " + queue + " is read", LIMIT, () -> broker.channel().consumerCount(queue) == 1);
  }

  @Test
  void binaryIdsStayDifferentAndArriveByteForByte() throws Exception {
    broker.createQueue("binary-ids");
    List<byte[]> ids =
        LongStream.of(200, 201, 200, 202)
            .mapToObj(n -> ByteBuffer.allocate(8).putLong(n).array())
            .toList();
    for (byte[] id : ids) {
      broker.publish("binary-ids", withMessageId(id), new byte[] {'x'});
    }

    fixture.connectSource(
        "binary-ids", "message.format", "raw", "kafka.key", "id", "idempotency.store", "memory");
    fixture.awaitEmpty("binary-ids");

    try (TopicReader reader = fixture.kafka().reader("binary-ids")) {
      List<ConsumerRecord<byte[], byte[]>> records = reader.readToEnd(ConnectFixture.LIMIT);
      assertThat(records)
          .extracting(ConsumerRecord::key)
          .containsExactly(ids.get(0), ids.get(1), ids.get(3));
      assertThat(records)
          .allSatisfy(r -> assertThat(r.headers().lastHeader("mq_id").value()).isEqualTo(r.key()));
    }
  }

  /** Java's client takes text only, unlike those of Python, Go or C. */
  private static BasicProperties withMessageId(byte[] id) {
    return new BasicProperties() {
      @Override
      public void writePropertiesTo(ContentHeaderPropertyWriter writer) throws IOException {
        for (int property = 0; property <= 8; property++) {
          writer.writePresence(property == 8);
        }
        writer.finishPresence();
        writer.writeOctet(id.length);
        for (byte one : id) {
          writer.writeOctet(one);
        }
      }
    };
  }

  /** Connect takes a tolerated refusal for done, and would store the position behind it. */
  @Test
  void aStreamIsReadAgainFromWhatKafkaRefused() throws Exception {
    broker.createQueue("refused", Map.of("x-queue-type", "stream"));
    broker.send("refused", Envelopes.range(0, 5));
    fixture.kafka().createTopic("refused", 1, Map.of("cleanup.policy", "compact"));
    Map<String, String> settings =
        ConnectFixture.sourceSettings(
            broker,
            "refused",
            "refused",
            "rabbitmq.stream.offset",
            "first",
            "errors.tolerance",
            "all",
            "dropped.records",
            "settle");
    fixture.rest().put("refused", settings);
    assertThat(fixture.rest().awaitTaskFailed("refused", ConnectFixture.LIMIT))
        .contains("refused its record");

    settings.put("kafka.key", "id");
    fixture.rest().put("refused", settings);
    fixture.rest().mayFail("refused");

    assertThat(fixture.records("refused", 5).stream().map(one -> text(one.value())))
        .startsWith(Envelopes.range(0, 5).toArray(String[]::new));
    fixture.rest().delete("refused");
  }
}
