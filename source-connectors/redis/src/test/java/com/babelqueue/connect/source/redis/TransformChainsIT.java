package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.StringConverter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * SOURCE-17 on a worker without and one with exactly-once: whatever transforms, converters and
 * Kafka do, no message is lost or garbled. This is the same for all sources.
 */
@SystemTest
class TransformChainsIT {
  private static final String STOCK = "org.apache.kafka.connect.transforms.";
  private static final String PARSE = "com.babelqueue.connect.transforms.ParseJson";
  private static final Map<String, String> STEPS =
      Map.of(
          "parse", PARSE,
          "route", PARSE + " behavior=route",
          "cast", STOCK + "Cast$Value spec=string",
          "extract", STOCK + "ExtractField$Value field=a",
          "mask", STOCK + "MaskField$Value fields=b",
          "insert", STOCK + "InsertField$Value static.field=b static.value=x",
          "merge", STOCK + "RegexRouter regex=.* replacement=NAME",
          "drop", STOCK + "Filter");

  private static final List<String> BODIES =
      List.of(
          "{\"a\":[11]}",
          "ping",
          "{\"a\":[33]}",
          "{\"a\":[44]}",
          "{\"a\":[555]}",
          "{\"a\":{\"z\":19.9}}");
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static RedisTestBroker broker;
  private static KafkaServer kafka;
  private static ConnectWorker plain;
  private static ConnectWorker transactional;

  private final String name = "chain-" + NAMES.incrementAndGet();
  private ConnectRest rest = plain.rest();

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
    kafka = KafkaServer.startWithUsers();
    plain = ConnectWorker.start(WorkerSettings.of(kafka).withPlugin(PluginJar.underTest()));
    transactional =
        ConnectWorker.start(
            WorkerSettings.of(kafka).withPlugin(PluginJar.underTest()).withExactlyOnce());
  }

  @AfterAll
  static void stop() {
    plain.close();
    transactional.close();
    kafka.close();
    broker.close();
  }

  @AfterEach
  void delete() {
    rest.connectors().forEach(rest::delete);
  }

  /** For each body: in the Topic, a Dead letter, on the Queue, or Filtered. */
  @ParameterizedTest
  @CsvSource({
    "nothing, String, '', TTTTTT",
    "decode rebuild, String, '', TTTTTT",
    "nothing cast, String, '', TTTTTT",
    "rebuild, String, '', QQQQQQ",
    "rebuild, String, once, QQQQQQ",
    "map cast, String, '', QQQQQQ",
    "struct cast, String, '', QQQQQQ",
    "fail rebuild, ByteArray, all, [TQ]{2}Q[TQ]{3}",
    "route extract, String, '', QQQQQQ",
    "route rebuild, String, '', Q[DQ]QQQQ",
    "route insert, Json, '', TDTTTT",
    "route mask merge, Json, all settle, TDTTTT",
    "fail filter parse mask, Json, all, TDDFTT",
    "fail filter parse mask, Json, all once, TDDFTT",
    "'', ByteArray, all settle keys, QQQQQQ",
    "filter, ByteArray, all settle keys once, QQQQQQ",
    "rebuild filter, ByteArray, all settle denied, QQQFQQ",
    "'', ByteArray, all settle denied, QQQQQQ"
  })
  void eachMessageEndsWhereItShould(String chain, String converter, String flags, String places)
      throws Exception {
    assertThat(places(settings(chain, converter, flags))).matches(places);
  }

  @RepeatedTest(20)
  void aDrawnChainLosesAndGarblesNothing(RepetitionInfo repetition) throws Exception {
    Random random =
        new Random(
            (Long.getLong("chaos.seed", 1) * 100 + repetition.getCurrentRepetition())
                * 0x9E3779B97F4A7C15L);
    String[] anywhere = {"", "nothing", "decode", "rebuild", "fail", "filter"};
    Map<String, String> settings;
    do {
      String chain =
          String.join(
              " ",
              any(random, anywhere),
              any(random, "", "cast", "parse", "route"),
              any(random, "", "", "extract", "mask", "insert"),
              any(random, anywhere));
      settings =
          settings(
              chain,
              any(random, "ByteArray", "String", "Json"),
              any(random, "", "all", "all settle") + any(random, "", " once"));
    } while (!rest.validate(settings.get("connector.class"), settings).isEmpty());

    assertThat(places(settings))
        .as("%s", settings)
        .matches(settings.containsValue("filter") ? "[TDQ]{3}.[TDQ]{2}" : "[TDQ]{6}");
  }

  /** Kafka refuses a whole batch over one record without a key. */
  @ParameterizedTest
  @CsvSource({"cleanup.policy, compact", "max.message.bytes, 20000"})
  void theOthersArriveWhenKafkaRefusesSomeRecords(String rule, String value) throws Exception {
    kafka.createTopic(name, 1, Map.of(rule, value));
    kafka.createTopic(name + ".dlq", 1, Map.of());
    List<String> bodies =
        IntStream.range(0, 300)
            .mapToObj(n ->
                n % 30 == 7
                    ? n + "x".repeat(value.equals("compact") ? 1 : 30_000)
                    : "{\"id\":" + n + "}")
            .toList();
    broker.send(name, bodies);
    Map<String, String> settings = settings("", "ByteArray", "all settle");
    settings.put("kafka.key", "body.id");
    rest.put(name, settings);

    Await.until("the queue is empty", LIMIT, () -> broker.unsettled(name) == 0);

    List<String> written = values(name);
    // What Kafka took behind a refused batch is written again.
    assertThat(
            IntStream.range(0, written.size())
                .filter(
                    at -> !value.equals("compact") || written.lastIndexOf(written.get(at)) == at)
                .mapToObj(written::get))
        .containsExactlyElementsOf(bodies.stream().filter(body -> !body.endsWith("x")).toList());
    assertThat(values(name + ".dlq"))
        .containsExactlyInAnyOrderElementsOf(
            bodies.stream().filter(body -> body.endsWith("x")).toList());
  }

  @Test
  void maxDeliveriesEndsARunOfRefusedRecordsThatFillsTheTask() throws Exception {
    kafka.createTopic(name, 1, Map.of("cleanup.policy", "compact"));
    kafka.createTopic(name + ".dlq", 1, Map.of());
    broker.send(name, List.of("a", "b", "{\"id\":1}"));
    Map<String, String> settings = settings("", "ByteArray", "all");
    put(settings, "", "kafka.key=body.id max.in.flight.messages=2 max.deliveries=1");
    rest.put(name, settings);

    Await.until("the queue is empty", LIMIT, () -> broker.unsettled(name) == 0);

    assertThat(values(name)).containsExactly("{\"id\":1}");
    assertThat(values(name + ".dlq")).containsExactlyInAnyOrder("a", "b");
  }

  /** Base64 makes the dead letter too large for one record, and Connect compacts its topic. */
  @ParameterizedTest
  @CsvSource({"parse, all", "parse, all once", "route, ''", "route, once"})
  void aLargeBodyThatIsNoJsonBecomesOneDeadLetter(String chain, String flags) {
    String large = "0123456789".repeat(85_000);
    kafka.createTopic(name, 1, Map.of());
    broker.send(name, List.of("{\"a\":1}", large, "{\"a\":2}"));
    Map<String, String> settings = settings(chain, "Json", flags);
    put(
        settings,
        "topic.creation.default.",
        "partitions=3 replication.factor=1 cleanup.policy=compact");
    rest.put(name, settings);

    Await.until("the queue is empty", LIMIT, () -> broker.unsettled(name) == 0);

    assertThat(values(name)).containsExactly("{\"a\":1}", "{\"a\":2}");
    assertThat(
            values(name + ".dlq").stream()
                .map(part -> new String(Base64.getDecoder().decode(part.replace("\"", "")), UTF_8))
                .reduce("", String::concat))
        .isEqualTo(large);
  }

  /** CONNECT-15: such a worker says nothing of dropped records until it has written another. */
  @Test
  void moreDroppedRecordsInARowThanMayBeInFlightDoNotStopTheTask() {
    broker.send(name, Envelopes.range(0, 1_000));
    Map<String, String> settings = settings("drop", "ByteArray", "");
    settings.put("max.in.flight.messages", "100");
    rest = transactional.rest();
    rest.put(name, settings);

    Await.until("the queue is empty", LIMIT, () -> broker.unsettled(name) == 0);
  }

  private static String any(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private Map<String, String> settings(String chain, String converter, String flags) {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(
            broker,
            name,
            name,
            "name",
            name,
            "message.format",
            "raw",
            "poison.policy",
            "dead-letter-topic",
            "value.converter",
            converter + "Converter",
            "value.converter.schemas.enable",
            "false");
    for (String step : Stream.of(chain.split(" ", -1)).filter(one -> !one.isEmpty()).toList()) {
      String alias = "t" + settings.size();
      settings.merge("transforms", alias, (before, next) -> before + "," + next);
      put(
          settings,
          "transforms." + alias + ".",
          "type=" + STEPS.getOrDefault(step, ForeignTransform.class.getName() + " does=" + step));
    }
    for (String flag : flags.split(" ", -1)) {
      switch (flag) {
        case "all" -> put(settings, "", "errors.tolerance=all");
        case "settle" -> put(settings, "", "dropped.records=settle");
        case "once" ->
            put(
                settings,
                "",
                "exactly.once.support=required transaction.boundary=connector identical.messages=may-lose");
        case "keys" -> put(settings, "", "key.converter=" + FailingConverter.class.getName());
        case "denied" ->
            kafka
                .login("nobody")
                .forEach((key, value) -> settings.put("producer.override." + key, value));
        default -> {}
      }
    }
    rest = (flags.contains("once") ? transactional : plain).rest();
    return settings;
  }

  private void put(Map<String, String> settings, String prefix, String pairs) {
    for (String pair : pairs.replace("NAME", name).split(" ", -1)) {
      settings.put(prefix + pair.split("=", 2)[0], pair.split("=", 2)[1]);
    }
  }

  /** Runs the source until it fails, or each message is settled or has been tried again. */
  private String places(Map<String, String> settings) throws Exception {
    kafka.createTopic(name, 1, Map.of());
    kafka.createTopic(name + ".dlq", 1, Map.of());
    broker.send(name, BODIES);
    rest.put(name, settings);
    rest.mayFail(name);
    Await.until(
        "the task is through",
        LIMIT,
        () ->
            broker.unsettled(name) == 0
                || rest.status(name).tasks().getFirst().state().equals("FAILED")
                || (Long) TaskCounters.of(name).get("Dropped") > 2 * broker.unsettled(name));
    if (!values(name).isEmpty()
        && values(name).stream().allMatch(value -> value.startsWith("[B@"))
        && values(name + ".dlq").isEmpty()) {
      assertThat(rest.offsets(name))
          .as("what the next task would skip")
          .allMatch(stored -> Objects.toString(stored.offset().get("messages"), "").isEmpty());
    }
    rest.delete(name);

    // In this order, since the task moves messages from its own list back to the queue.
    List<String> queued = new ArrayList<>();
    broker.client().keys(name + ":processing*").forEach(own -> queued.addAll(broker.list(own)));
    queued.addAll(broker.list(name));
    List<String> records =
        values(name).stream().map(value -> value.replaceAll(",\"b\":(null|\"x\")", "")).toList();
    List<String> letters = values(name + ".dlq");
    StringBuilder places = new StringBuilder();
    for (String body : BODIES) {
      List<String> forms =
          settings.containsValue("JsonConverter")
              ? List.of(
                  body,
                  '"' + body.replace("\"", "\\\"") + '"',
                  '"' + Base64.getEncoder().encodeToString(body.getBytes(UTF_8)) + '"')
              : List.of(body);
      boolean written =
          !Collections.disjoint(records, forms)
              || records.contains(body.replaceAll("^\\{\"a\":|}$", ""));
      places.append(
          written
              ? 'T'
              : !Collections.disjoint(letters, forms) ? 'D' : queued.contains(body) ? 'Q' : 'F');
    }
    return places.toString();
  }

  private static List<String> values(String topic) {
    try (TopicReader reader = kafka.committedReader(topic)) {
      return reader.drain(LIMIT).stream()
          .map(record -> record.value() == null ? "" : new String(record.value(), UTF_8))
          .toList();
    }
  }

  /** As a converter whose registry is down. */
  public static final class FailingConverter extends StringConverter {
    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
      throw new DataException("no answer");
    }
  }
}
