package com.babelqueue.connect.sink.rabbitmq;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.KafkaRights;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import com.rabbitmq.client.GetResponse;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The whole way of a message that fails, over three connectors: the sink puts what a full queue
 * refuses into a retry topic, the re-injector brings it back, and a redrive empties the dead-letter
 * topic. Each of them writes to Kafka with the rights that the docs list and no others.
 */
@SystemTest
class RabbitMqRetryIT {
  private static final String IN_THE_WAY = "in the way";

  /** Long enough for the test to make room in the queue, once it has seen the record there. */
  private static final String TIERS = "200ms,10s";

  @AutoClose private static RabbitMqTestBroker broker;
  @AutoClose private static Stage stage;

  @BeforeAll
  static void start() {
    broker = SharedRabbitMq.get();
    stage =
        Stage.startWithoutCrashes(PluginJar.underTest(), PluginJar.of("sink-connectors/reinject"));
  }

  @Test
  void refusedDeliveriesAndPoisonAreKeptInKafka() throws Exception {
    byte[] poison = {(byte) 0xff, 0, '{'};
    prepare("full", ".retry.1", ".retry.2", ".dlq");
    fill("full");
    stage.feed("full", new byte[0], Envelopes.of(1), Map.of("bq-attempts", "0"));
    stage.feed("full", null, Envelopes.of(2), Map.of("bq-attempts", "1"));
    stage.feed("full", null, Envelopes.of(3).replace("\"attempts\":0", "\"attempts\":2"), Map.of());
    stage.feed(List.of(new ProducerRecord<>("full", poison)));
    long before = System.currentTimeMillis();
    Map<String, String> settings = sink("full");
    settings.put("kafka.bootstrap.servers", stage.kafka().bootstrapServers());
    settings.put("retry.tiers", "30s,5s");

    stage.rest().put("full", settings);

    ConsumerRecord<byte[], byte[]> first = read("full.retry.1", 1).getFirst();
    assertThat(text(first.value())).contains(Envelopes.id(1)).endsWith("\"attempts\":1}");
    assertThat(first.key()).isEmpty();
    assertThat(header(first, "bq-attempts")).isEqualTo("1");
    assertThat(header(first, "bq-delay")).isEqualTo("5000");
    assertThat(header(first, "bq-original-topic")).isEqualTo("full");
    assertThat(first.timestamp()).isGreaterThanOrEqualTo(before);

    ConsumerRecord<byte[], byte[]> second = read("full.retry.2", 1).getFirst();
    assertThat(text(second.value())).contains(Envelopes.id(2)).endsWith("\"attempts\":2}");
    assertThat(second.key()).isNull();

    assertThat(read("full.dlq", 2))
        .anySatisfy(record -> {
          assertThat(record.value()).isEqualTo(poison);
          assertThat(header(record, "bq-error-origin")).isEqualTo("kafka:full");
        })
        .anySatisfy(record ->
            assertThat(text(record.value()))
                .contains(Envelopes.id(3), "\"reason\":\"failed\"", "\"attempts\":3,"));
    stage.awaitCommitted("full", "full", 4);
    stage.rest().delete("full");
  }

  @Test
  void twoRefusalsTwoTiersThenDelivery() throws Exception {
    // The other retry topic is the re-injector's to create.
    prepare("loop", ".retry.1", ".dlq");
    stage.rest().put("loop-back", reinjector("retry", "loop.retry.1,loop.retry.2"));
    Map<String, String> sink = sink("loop");
    sink.put("retry.tiers", TIERS);
    sink.putAll(atKafka("kafka.client.* of a sink"));
    stage.rest().put("loop-out", sink);

    fill("loop");
    stage.feed("loop", null, Envelopes.of(1), Map.of("bq-attempts", "0"));
    read("loop.retry.2", 1);
    assertTaken(IN_THE_WAY, 0);
    read("loop.retry.1", 1);

    assertTaken(Envelopes.of(1).replace("\"attempts\":0", "\"attempts\":2"), 2);

    fill("loop");
    stage.feed("loop", null, Envelopes.of(2), Map.of("bq-attempts", "2"));
    read("loop.dlq", 1);
    assertTaken(IN_THE_WAY, 0);
    stage.rest().put("loop-redrive", reinjector("redrive", "loop.dlq"));

    assertTaken(Envelopes.of(2), 0);
    for (String connector : List.of("loop-redrive", "loop-out", "loop-back")) {
      stage.rest().delete(connector);
    }
  }

  @Test
  void aDeadLetterThatMayNotBeWrittenNamesTopicAndUser() throws Exception {
    prepare("forbidden");
    stage.feed("forbidden", null, "no envelope", Map.of());
    Map<String, String> sink = sink("forbidden");
    sink.putAll(atKafka("kafka.client.* of a sink"));
    sink.put("fatal.after.ms", "1000");

    stage.rest().put("forbidden", sink);

    assertThat(stage.rest().awaitTaskFailed("forbidden", LIMIT))
        .contains("dead.letter.topic", "kafka.client.*", "forbidden.dlq");
    stage.rest().delete("forbidden");
  }

  @Test
  void aRetryAndADeadLetterHoldTheRecordAsItWasBeforeTheTransforms() throws Exception {
    prepare("bare", ".retry.1", ".dlq");
    fill("bare");
    Map<String, String> sink = sink("bare");
    sink.putAll(
        Map.of(
            "kafka.bootstrap.servers",
            stage.kafka().bootstrapServers(),
            "retry.tiers",
            "1s",
            "max.attempts",
            "2",
            "message.format",
            "raw"));
    sink.putAll(
        Map.of(
            "transforms",
            "others,payload",
            "transforms.others.type",
            "org.apache.kafka.connect.transforms.Filter",
            "transforms.others.predicate",
            "envelope",
            "transforms.others.negate",
            "true",
            "transforms.payload.type",
            "com.babelqueue.connect.transforms.ExtractPayload",
            "predicates",
            "envelope",
            "predicates.envelope.type",
            "com.babelqueue.connect.transforms.IsAcceptable"));
    stage.rest().put("bare", sink);
    stage.feed("bare", null, Envelopes.of(1), Map.of());

    ConsumerRecord<byte[], byte[]> retry = read("bare.retry.1", 1).getFirst();
    assertThat(text(retry.value())).isEqualTo(Envelopes.of(1));
    stage.feed(
        "bare", null, text(retry.value()), Map.of("bq-attempts", header(retry, "bq-attempts")));
    assertThat(text(read("bare.dlq", 1).getFirst().value())).isEqualTo(Envelopes.of(1));
    stage.rest().delete("bare");
  }

  /** Creates a queue with room for one message, its topic, and topics with these endings. */
  private static void prepare(String name, String... more) throws Exception {
    broker.createQueue(name, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
    stage.createTopic(name);
    for (String ending : more) {
      stage.createTopic(name + ending);
    }
  }

  private static void fill(String queue) throws Exception {
    broker.send(queue, List.of(IN_THE_WAY));
  }

  private static void assertTaken(String body, int attempts) throws Exception {
    GetResponse taken = broker.receive("loop", 1, LIMIT).getFirst();
    assertThat(taken.getBody()).asString(UTF_8).isEqualTo(body);
    if (!body.equals(IN_THE_WAY)) {
      assertThat(taken.getProps().getHeaders()).containsEntry("x-attempts", attempts);
    }
  }

  private static List<ConsumerRecord<byte[], byte[]>> read(String topic, int count) {
    try (TopicReader reader = stage.kafka().reader(topic)) {
      List<ConsumerRecord<byte[], byte[]>> records = reader.read(count, LIMIT);
      assertThat(records).as("records of " + topic).hasSize(count);
      return records;
    }
  }

  private static Map<String, String> sink(String name) {
    return Stage.envelopeSinkSettings(name, 100, broker.sink(name, broker.address()));
  }

  private static Map<String, String> atKafka(String... rows) throws Exception {
    List<String> rights =
        Stream.of(rows)
            .flatMap(row -> LeastRights.of("Apache Kafka", row).stream())
            .map(right -> right.replace("orders", "loop"))
            .toList();
    return KafkaRights.give(stage.kafka(), rights, "kafka.client.");
  }

  private static Map<String, String> reinjector(String mode, String topics) throws Exception {
    Map<String, String> settings =
        Stage.envelopeSettings(
            Map.of(
                "connector.class", "com.babelqueue.connect.sink.reinject.ReinjectSinkConnector"));
    settings.put("topics", topics);
    settings.put("mode", mode);
    if (mode.equals("redrive")) {
      settings.put("message.format", "babelqueue");
      settings.putAll(atKafka("the same without a ledger"));
      return settings;
    }
    settings.put("retry.tiers", TIERS);
    settings.put("retry.topics.create", "true");
    settings.putAll(atKafka("kafka.client.* with mode=retry", "retry.topics.create=true"));
    return settings;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retriesAndRedrivesReachOnlyTheSinkThatFailed(boolean returnTopic) throws Exception {
    String name = "shared-" + returnTopic;
    prepare(name, ".retry.1", ".dlq", ".return-to.full");
    fill(name);
    broker.createQueue(name + "-healthy");
    stage
        .rest()
        .put(
            name + "-healthy",
            Stage.envelopeSinkSettings(
                name, 100, broker.sink(name + "-healthy", broker.address())));
    String topics = returnTopic ? name + "," + name + ".return-to.full" : name;
    Map<String, String> failing =
        with(sink(name), "topics", topics, "rabbitmq.queue", "${topic}", "retry.tiers", "200ms");
    stage.rest().put(name, failing);
    Map<String, String> reinjector =
        Stage.envelopeSettings(Map.of("connector.class", "ReinjectSinkConnector"));
    stage
        .rest()
        .put(name + "-back", with(reinjector, "topics", name + ".retry.1", "retry.tiers", "200ms"));
    stage.feed(name, null, Envelopes.of(1), Map.of());
    read(name + ".dlq", 1);
    broker.receive(name, 1, LIMIT);

    Map<String, String> redrive =
        with(
            reinjector, "topics", name + ".dlq", "mode", "redrive", "message.format", "babelqueue");
    if (returnTopic) {
      stage.rest().put(name + "-redrive", redrive);
      assertThat(broker.receive(name, 1, LIMIT).getFirst().getBody())
          .asString(UTF_8)
          .isEqualTo(Envelopes.of(1));
      read(name + ".return-to.full", 3);
    } else {
      stage.rest().delete(name);
      try (LogCapture log = LogCapture.of("No running sink with consumer group connect-" + name)) {
        stage.rest().put(name + "-redrive", redrive);
        Await.until("the redrive misses the sink", LIMIT, () -> !log.lines().isEmpty());
      }
      stage.awaitCommitted(name + "-redrive", name + ".dlq", 0);
      stage.awaitCommitted(name + "-healthy", name, 3);
      assertThat(broker.ready(name + "-healthy")).isOne();
      stage.rest().put(name + "-redrive", with(redrive, "redrive.sink", name + "-healthy"));
    }
    stage.awaitCommitted(name + "-healthy", name, returnTopic ? 1 : 4);
    assertThat(broker.ready(name + "-healthy")).isEqualTo(returnTopic ? 1 : 2);
    stage.rest().statuses().keySet().stream()
        .filter(one -> one.startsWith(name))
        .forEach(stage.rest()::delete);
  }

  /** Connect's own dead letters name the connector, and not its group. */
  @Test
  void aRedriveFindsASinkThatHasItsOwnGroup() throws Exception {
    String name = "regrouped";
    stage.createTopic(name);
    stage.createTopic(name + ".dlq");
    broker.createQueue(name);
    Map<String, String> sink =
        Stage.envelopeSinkSettings(name, 100, broker.sink(name, broker.address()));
    sink.put("consumer.override.group.id", "billing");
    sink.put("errors.tolerance", "all");
    sink.put("errors.deadletterqueue.topic.name", name + ".dlq");
    sink.put("errors.deadletterqueue.context.headers.enable", "true");
    stage.rest().put(name, sink);
    for (int i = 0; i < 3; i++) {
      stage.feed(name, null, Envelopes.of(i), Map.of("bq-delay", "no number"));
    }
    read(name + ".dlq", 3);

    Map<String, String> reinjector =
        Stage.envelopeSettings(Map.of("connector.class", "ReinjectSinkConnector"));
    stage
        .rest()
        .put(
            name + "-redrive",
            with(
                reinjector,
                "topics",
                name + ".dlq",
                "mode",
                "redrive",
                "message.format",
                "babelqueue"));

    assertThat(broker.receive(name, 3, LIMIT)).hasSize(3);
    stage.rest().delete(name + "-redrive");
    stage.rest().delete(name);
  }

  @Test
  void aFullQueuePausesOnlyItsOwnTopic() throws Exception {
    stage.createTopic("jammed");
    stage.createTopic("jammed-not");
    broker.createQueue("jammed", Map.of());
    broker.limitLength("jammed", 1);
    fill("jammed");
    broker.createQueue("jammed-not");
    feed("jammed", 3_000, number -> "" + number);
    stage
        .rest()
        .put(
            "jammed",
            with(
                sink("jammed"),
                "topics",
                "jammed,jammed-not",
                "rabbitmq.queue",
                "${topic}",
                "message.format",
                "raw",
                "max.in.flight.messages",
                "50"));
    Await.until(
        "a partition is paused",
        LIMIT,
        () ->
            (Long) counter("jammed", "Received") >= 500
                && counter("jammed", "Intake").equals("bound reached"));
    feed("jammed-not", 100, number -> "" + number);
    assertThat(broker.receive("jammed-not", 100, LIMIT)).hasSize(100);
    // Not a new queue: RabbitMQ confirms and drops what reaches a queue that is being deleted.
    broker.limitLength("jammed", 10_000);
    stage.awaitCommitted("jammed", "jammed", 3_000);
    assertThat(broker.ready("jammed")).isEqualTo(3_001);
    assertThat(broker.take("jammed", 1, LIMIT))
        .map(NativeMessage::text)
        .containsExactly(IN_THE_WAY);
    assertThat(broker.take("jammed", 3_000, LIMIT))
        .map(NativeMessage::text)
        .isEqualTo(IntStream.range(0, 3_000).mapToObj(Integer::toString).toList());
    stage.rest().delete("jammed");
  }

  @Test
  void transformsMustNotSeeAReturnTopic() {
    Map<String, String> sink =
        with(
            sink("routed"),
            "name",
            "routed",
            "validate.connection",
            "false",
            "topics",
            "routed,routed.return-to.a",
            "transforms",
            "back",
            "transforms.back.type",
            "org.apache.kafka.connect.transforms.RegexRouter",
            "transforms.back.regex",
            "(.+)",
            "transforms.back.replacement",
            "$1");
    String type = sink.get("connector.class");

    assertThat(stage.rest().validate(type, sink))
        .singleElement()
        .asString()
        .contains("would see the return topic");
    assertThat(
            stage
                .rest()
                .validate(type, with(sink, "transforms.back.regex", "(.+)[.]return-to[.].+")))
        .isEmpty();
  }

  @Test
  void eventsWithoutASubscriberAreCountedAndHoldUpNoOther() throws Exception {
    stage.createTopic("events");
    broker.createQueue("subscriber");
    broker.channel().queueBind("subscriber", "amq.topic", "type-0");
    feed("events", 2_000, number -> "{\"type\":\"type-" + number % 2 + "\"}");
    Map<String, String> sink =
        with(
            sink("events"),
            "rabbitmq.exchange",
            "amq.topic",
            "rabbitmq.routing.key",
            "${body.type}",
            "rabbitmq.unroutable",
            "drop",
            "message.format",
            "raw");
    sink.remove("rabbitmq.queue");
    stage.rest().put("events", sink);
    stage.awaitCommitted("events", "events", 2_000);
    assertThat(broker.ready("subscriber")).isEqualTo(1_000);
    assertThat(counter("events", "Unrouted")).isEqualTo(1_000L);
    stage.rest().delete("events");
  }

  private static Object counter(String sink, String name) throws Exception {
    ObjectName task =
        new ObjectName("babelqueue.connect:type=sink-task,connector=" + sink + ",task=0");
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    return server.isRegistered(task) ? server.getAttribute(task, name) : 0L;
  }

  private static void feed(String topic, int count, IntFunction<String> body) throws Exception {
    stage.feed(
        IntStream.range(0, count)
            .mapToObj(number ->
                new ProducerRecord<byte[], byte[]>(topic, body.apply(number).getBytes(UTF_8)))
            .toList());
  }

  private static Map<String, String> with(Map<String, String> settings, String... pairs) {
    Map<String, String> more = new HashMap<>(settings);
    more.put("kafka.bootstrap.servers", stage.kafka().bootstrapServers());
    for (int i = 0; i < pairs.length; i += 2) {
      more.put(pairs[i], pairs[i + 1]);
    }
    return more;
  }

  @Test
  void aSinkDoesNotRetryThroughACompactedTopic() throws Exception {
    broker.createQueue("prices", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
    stage.kafka().createTopic("prices", 1, Map.of("cleanup.policy", "compact"));
    for (String ending : List.of(".retry.1", ".dlq", ".return-to.shop")) {
      stage.createTopic("prices" + ending);
    }
    fill("prices");
    stage.feed("prices", new byte[] {1}, Envelopes.of(1), Map.of());
    Map<String, String> sink = with(sink("prices"), "retry.tiers", "1s", "fatal.after.ms", "1000");
    String type = sink.get("connector.class");
    Map<String, String> byPattern = with(sink, "name", "prices", "topics.regex", "price.");
    byPattern.remove("topics");

    for (Map<String, String> refused : List.of(with(sink, "name", "prices"), byPattern)) {
      assertThat(stage.rest().validate(type, refused).toString())
          .contains("retry.tiers", "prices is compacted", "prices.return-to.");
    }
    stage.rest().put("prices", with(sink, "validate.connection", "false"));
    assertThat(stage.rest().awaitTaskFailed("prices", LIMIT)).contains("prices.return-to.");
    stage.rest().delete("prices");

    stage.rest().put("prices-shop", with(sink, "topics", "prices,prices.return-to.shop"));
    assertThat(header(read("prices.retry.1", 1).getFirst(), "bq-sink"))
        .startsWith("prices.return-to.shop:");
    stage.rest().delete("prices-shop");
  }

  @Test
  void connectsDeadLetterOfAnOldRecordIsNewAndHasTheConsumedBytes() throws Exception {
    prepare("old", ".dlq");
    long began = System.currentTimeMillis();
    long old = began - Duration.ofDays(30).toMillis();
    byte[] noText = {(byte) 0xff};
    stage.feed(List.of(new ProducerRecord<>("old", null, old, noText, noText)));
    Map<String, String> sink = sink("old");
    sink.putAll(
        Map.of(
            "message.format", "babelqueue",
            "key.converter", "org.apache.kafka.connect.storage.StringConverter",
            "errors.tolerance", "all",
            "errors.deadletterqueue.topic.name", "old.dlq",
            "errors.deadletterqueue.context.headers.enable", "true"));

    stage.rest().put("old", sink);

    ConsumerRecord<byte[], byte[]> letter = read("old.dlq", 1).getFirst();
    assertThat(letter.timestamp()).isGreaterThanOrEqualTo(began);
    assertThat(header(letter, "bq-error-timestamp")).isEqualTo(Long.toString(old));
    assertThat(header(letter, "__connect.errors.offset")).isEqualTo("0");
    assertThat(letter.key()).isEqualTo(noText);
    assertThat(letter.value()).isEqualTo(noText);
    stage.awaitCommitted("old", "old", 1);
    stage.rest().delete("old");
  }
}
