package com.babelqueue.connect.commandline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.JsonTrees;
import com.babelqueue.connect.allbrokers.OfflineCommand;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives the same messages to {@code preview} and to a real worker and broker, and compares what
 * comes out. All connectors of a direction run at once, each with all of its samples.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
abstract class PreviewContract {
  private static final String KAFKAS = "org.apache.kafka.connect.transforms.";
  private static final String OURS = "com.babelqueue.connect.transforms.";
  private static final byte[] BINARY = {0, 1, (byte) 0xff, (byte) 0xc3, '\r', '\n'};

  /** What a preview shows in place of the values that a broker or the clock supplies. */
  private static final Pattern FIXED =
      Pattern.compile("(ID:)?0{8}(-0{4}){3}-0{12}|946684800000(-0)?|2000-01-01T00:00:00Z|0:0:-1");

  /** Metadata that the broker counts or adds, as the preview's note says. */
  private static final Set<String> OF_BROKER =
      Set.of("sqs.sender.id", "pulsar.sequence.id", "servicebus.sequence.number");

  private static final Map<String, String> FILTER =
      Map.of(
          "transforms", "filter,rename",
          "transforms.filter.type", KAFKAS + "Filter",
          "transforms.filter.predicate", "unwanted",
          "transforms.rename.type", KAFKAS + "RegexRouter",
          "transforms.rename.regex", "(.*)-us",
          "transforms.rename.replacement", "$1-america",
          "predicates", "unwanted",
          "predicates.unwanted.type", OURS + "ContentMatches",
          "predicates.unwanted.content", "${header.stage}",
          "predicates.unwanted.values", "test");

  private static final Map<String, String> PARSE =
      Map.of(
          "message.format", "raw",
          "errors.tolerance", "all",
          "poison.policy", "dead-letter-topic",
          "transforms", "json,hide",
          "transforms.json.type", OURS + "ParseJson",
          "transforms.hide.type", KAFKAS + "ReplaceField$Value",
          "transforms.hide.exclude", "card");

  /** Its transform fails on {@link #TEXT}, and Connect tolerates that. */
  private static final Map<String, String> FAILING =
      Map.of(
          "errors.tolerance", "all",
          "transforms", "json",
          "transforms.json.type", OURS + "ParseJson",
          "value.converter", "org.apache.kafka.connect.json.JsonConverter",
          "value.converter.schemas.enable", "false");

  private static final String TEXT = "no JSON";
  private static final String LIMIT_BYTES = "16000";
  private static final String ABOVE_LIMIT = "x".repeat(20_000);

  private Path sourcePlugin;
  private TestBroker broker;
  private OrdinaryClient client;
  private Stage stage;
  private OfflineCommand cli;

  abstract TestBroker startBroker();

  /**
   * A header's value that is not UTF-8, unless the broker's test client reads every header as text.
   */
  Object signature() {
    return BINARY;
  }

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    broker = startBroker();
    client = broker.ordinary().orElseThrow();
    cli = new OfflineCommand(folder);
    sourcePlugin = cli.install("plugins", "source-connectors/" + broker.name());
    stage =
        Stage.startWithoutCrashes(
            sourcePlugin, cli.install("plugins", "sink-connectors/" + broker.name()));
  }

  @AfterAll
  void stop() {
    if (stage != null) {
      stage.close();
    }
    if (broker != null) {
      broker.close();
    }
  }

  private static OrdinaryMessage message(Object body, Map<String, Object> headers) {
    return new OrdinaryMessage(
        body instanceof String text ? text.getBytes(UTF_8) : body, Map.of(), headers);
  }

  private List<OrdinaryMessage> routedMessages() {
    return List.of(
        message("{\"note\":\"ğ ☕\"}", Map.of("region", "eu", "zip", "01067"))
            .with("id", "order-1")
            .with("type", "order.created")
            .with("correlation.id", "c-1")
            .with("content.type", "application/json")
            .with("reply.to", "replies")
            .with("priority", 7)
            .with("timestamp", Instant.parse("2026-01-02T03:04:05Z")),
        message(Envelopes.of(1), Map.of("region", "us", "tenant-id", "t1")),
        message(BINARY, Map.of("region", "eu", "signature", signature())),
        message("filtered", Map.of("region", "eu", "stage", "test")),
        message("not allowed", Map.of("region", "mars")),
        message("no route", Map.of()),
        message(
            Envelopes.of(2).replace("\"schema_version\":1", "\"schema_version\":2"),
            Map.of("region", "eu")),
        message("grouped", Map.of("region", "us", "count", 3)).with("group", "customer-7"));
  }

  private static List<OrdinaryMessage> jsonMessages() {
    return List.of(
        message("{\"id\":7,\"card\":\"4111\",\"total\":19.90}", Map.of()),
        message("no JSON", Map.of()));
  }

  @Test
  void aSourceWritesWhatThePreviewShows() throws Exception {
    Map<String, String> routed = source("routed", FILTER);
    routed.put("message.format", "auto");
    routed.put("kafka.topic", "routed-${header.region}");
    routed.put("kafka.topic.allowed", "routed-eu,routed-us");
    routed.put("kafka.key", "group");
    routed.put("kafka.key.fallback", "body.note");
    routed.put("headers.metadata", "true");
    Map<String, String> parsed = source("parsed", PARSE);
    parsed.put("kafka.topic", "parsed");
    parsed.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    parsed.put("value.converter.schemas.enable", "false");
    List<String> topics =
        List.of("routed-eu", "routed-america", "routed.dlq", "parsed", "parsed.dlq");
    topics.forEach(stage::createTopic);

    List<JsonNode> results = new ArrayList<>(runSource("routed", routed, routedMessages()));
    results.addAll(runSource("parsed", parsed, jsonMessages()));

    assertThat(results)
        .extracting(one -> one.path("outcome").asString())
        .contains("written", "dropped", "dead_letter");
    List<JsonNode> expected =
        results.stream().flatMap(one -> one.path("records").valueStream()).toList();
    for (String queue : List.of("routed", "parsed")) {
      Await.until("queue " + queue + " is empty", Stage.LIMIT, () -> broker.unsettled(queue) == 0);
    }
    assertThat(expected).extracting(one -> one.path("topic").asString()).hasSameElementsAs(topics);
    for (String topic : topics) {
      List<JsonNode> own =
          expected.stream().filter(one -> one.path("topic").asString("").equals(topic)).toList();
      try (TopicReader reader = stage.kafka().reader(topic)) {
        reader.read(own.size(), Stage.LIMIT);
        List<ConsumerRecord<byte[], byte[]>> records = reader.readToEnd(Stage.LIMIT);
        assertThat(records)
            .extracting(one -> text(one.value()))
            .as(topic)
            .containsExactlyInAnyOrderElementsOf(
                own.stream().map(one -> field(one, "value")).toList());
        records.forEach(record -> assertSame(only(own, "value", text(record.value())), record));
      }
    }
  }

  /** A dead letter has the key that its record would have had, and names the refused topic. */
  @Test
  void aCorrectedListGivesADeadLetterTheTopicAndKeyOfItsMessage() throws Exception {
    String chooser =
        switch (broker.name()) {
          case "rabbitmq" -> "rabbitmq.consumer.tag";
          case "pulsar" -> "pulsar.producer.name";
          case "sqs" -> "sqs.sent.timestamp";
          case "servicebus" -> "servicebus.enqueued.time";
          case "artemis" -> "artemis.timestamp";
          default -> "region";
        };
    OrdinaryMessage text =
        message("text", Map.of("region", "eu", "total", "7"))
            .with("timestamp", Instant.parse("2026-01-02T03:04:05Z"));
    List<OrdinaryMessage> sent =
        Stream.of(text, text.with("id", "order-1").with("group", "customer-7"))
            .map(client::sendable)
            .filter(Objects::nonNull)
            .toList();
    SoftAssertions softly = new SoftAssertions();
    for (String key : List.of("id", "group", "header:total")) {
      String name = "by-" + key.replace(':', '-');
      Map<String, String> settings = source(name, Map.of("message.format", "raw"));
      settings.put("kafka.topic", "chosen.${header." + chooser + "}");
      settings.put("kafka.topic.sanitize", "true");
      settings.put("kafka.topic.allowed", "chosen.other");
      settings.put("kafka.key", key);
      stage.createTopic(name + ".dlq");
      stage.rest().put(name, settings);
      client.send(name, sent);
      stage.feed(List.of(letterOfTypedValues(name, chooser, key)));
      List<ConsumerRecord<byte[], byte[]>> letters;
      try (TopicReader reader = stage.kafka().reader(name + ".dlq")) {
        letters = reader.read(sent.size() + 1, Stage.LIMIT);
      }

      cli.write(
          "connector.json",
          OfflineCommand.JSON.writeValueAsString(
              with(settings, "kafka.topic.allowed", "chosen.*")));
      JsonNode results =
          cli.run(
                  "preview connector.json --from-topic %s.dlq --json --timeout=2m --bootstrap-server=%s"
                      .formatted(name, stage.kafka().bootstrapServers()))
              .exits(0)
              .json()
              .path("results");

      assertThat(results).hasSameSizeAs(letters);
      for (ConsumerRecord<byte[], byte[]> letter : letters) {
        String from = "%s %d:%d".formatted(letter.topic(), letter.partition(), letter.offset());
        JsonNode shown = only(results.valueStream().toList(), "from", from).at("/records/0");
        softly.assertThat(field(shown, "key")).as("key of %s", from).isEqualTo(text(letter.key()));
        softly
            .assertThat(text(letter.headers().lastHeader("bq-error-detail").value()))
            .contains(" " + shown.path("topic").asString() + " ");
      }
    }
    softly.assertAll();
  }

  /** Whether a source can get an id or group that is not text. */
  boolean deliversBinaryIds() {
    return true;
  }

  /** The test clients cannot send these values to every broker. */
  private ProducerRecord<byte[], byte[]> letterOfTypedValues(
      String queue, String chooser, String key) {
    byte[] total = "19.90".getBytes(UTF_8);
    byte[] id = deliversBinaryIds() ? BINARY : "order-9".getBytes(UTF_8);
    ProducerRecord<byte[], byte[]> letter =
        new ProducerRecord<>(queue + ".dlq", key.equals("header:total") ? total : id, total);
    letter
        .headers()
        .add("mq_id", id)
        .add(broker.name().equals("rabbitmq") ? "rabbitmq.routing.key" : "mq_group", id)
        .add("total", total);
    Map.of(
            chooser,
            "x",
            "mq_types",
            "{\"mq_id\":\"bytes\",\"mq_group\":\"bytes\",\"total\":\"decimal\"}",
            "bq-error-reason",
            "topic_not_allowed",
            "bq-error-detail",
            "The topic chosen.x is not allowed",
            "bq-error-origin",
            broker.name() + ":" + queue)
        .forEach((name, value) -> letter.headers().add(name, value.getBytes(UTF_8)));
    return letter;
  }

  @Test
  void aMessageWithoutARecordMeetsTheFateThatThePreviewShows() throws Exception {
    for (String queue : List.of("held", "requeued", "failed")) {
      broker.createQueue(queue);
    }
    String kept = broker.administrator().createQueue("rejected");
    ConnectRest worker = stage.rest();

    assertFate("held", worker, "held", ABOVE_LIMIT, Map.of("max.record.bytes", LIMIT_BYTES));
    assertFate("requeued", worker, "requeued", TEXT, with(FAILING, "dropped.records", "release"));
    assertFate("rejected", worker, "rejected", TEXT, with(FAILING, "dropped.records", "reject"));
    assertFate(
        "failed",
        worker,
        "failed",
        TEXT,
        Map.of("message.format", "babelqueue", "poison.policy", "fail"));

    Await.until("the broker keeps what was rejected", Stage.LIMIT, () -> broker.ready(kept) > 0);
    worker.delete("requeued");
  }

  /** For a broker that has streams, given the settings that read one. Each name is a new stream. */
  void assertFatesOnStreams(Map<String, String> reading, String large, String huge, String bad)
      throws Exception {
    ConnectRest worker = stage.rest();
    Map<String, String> failing = with(FAILING, "poison.policy", "fail");
    failing.putAll(reading);

    assertFate(
        "dead_letter", worker, large, ABOVE_LIMIT, with(reading, "max.record.bytes", LIMIT_BYTES));
    assertFate(
        "dead_letter", worker, huge, ABOVE_LIMIT, with(reading, "max.receive.bytes", LIMIT_BYTES));
    assertFate("failed", worker, bad, TEXT, failing);
  }

  /** This takes a second worker, and no broker has a part in it, so one subclass runs it. */
  void assertFatesWithExactlyOnce() throws Exception {
    Map<String, String> once =
        with(with(FAILING, "exactly.once.support", "required"), "identical.messages", "may-lose");
    once.put("transaction.boundary", "poll");
    broker.createQueue("replaced-once");
    broker.administrator().createQueue("rejected-once");
    try (ConnectWorker worker =
        ConnectWorker.start(
            WorkerSettings.of(stage.kafka())
                .withPlugin(sourcePlugin)
                .withLongSession()
                .withExactlyOnce())) {
      assertFate("dead_letter", worker.rest(), "replaced-once", TEXT, once);
      assertFate(
          "failed", worker.rest(), "rejected-once", TEXT, with(once, "poison.policy", "reject"));
    }
  }

  private static Map<String, String> with(Map<String, String> settings, String key, String value) {
    Map<String, String> changed = new HashMap<>(settings);
    changed.put(key, value);
    return changed;
  }

  /** Gives one message to a source that is named after its queue, and to its preview. */
  private void assertFate(
      String expected, ConnectRest worker, String queue, String body, Map<String, String> more)
      throws Exception {
    Map<String, String> settings = Stage.settings(broker.source(queue, broker.address()));
    settings.put("message.format", "raw");
    settings.put("kafka.topic", queue);
    settings.putAll(more);
    List.of(queue, queue + ".dlq").forEach(stage::createTopic);
    worker.put(queue, settings);
    worker.mayFail(queue);
    OrdinaryMessage message = client.sendable(message(body, Map.of()));
    client.send(queue, List.of(message));

    JsonNode shown = preview(settings, List.of(sample(message))).getFirst();
    String real =
        Await.value("source " + queue + " has decided", Stage.LIMIT, () -> fateAt(worker, queue));

    assertThat(real).as("fate at %s", worker.status(queue)).isEqualTo(expected);
    assertThat(shown.path("outcome").asString()).as("preview of %s", queue).isEqualTo(real);
    List<String> letters =
        shown.path("records").valueStream().map(one -> field(one, "value")).toList();
    try (TopicReader reader = stage.kafka().reader(queue + ".dlq")) {
      reader.read(letters.size(), Stage.LIMIT);
      List<String> written =
          reader.readToEnd(Stage.LIMIT).stream().map(one -> text(one.value())).toList();
      assertThat(written).hasSameSizeAs(letters);
      // Headers that the broker adds take room in each part, and so move the cuts between them.
      assertThat(String.join("", written)).isEqualTo(String.join("", letters));
    }
  }

  private static Optional<String> fateAt(ConnectRest worker, String source) {
    Optional<String> failure = worker.status(source).failure();
    if (failure.isPresent()) {
      return failure.map(trace -> trace.contains(" stops at ") ? "failed" : trace);
    }
    Predicate<String> counts = name -> (Long) TaskCounters.of(source).get(name) > 0;
    // A task that fails releases its messages too, but has not heard of their drop.
    return Stream.of(
            Map.entry("held", counts.test("Held")),
            Map.entry("rejected", counts.test("Rejected")),
            Map.entry("requeued", counts.test("Released") && counts.test("Dropped")),
            Map.entry("dead_letter", counts.test("DeadLettered")))
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private Map<String, String> source(String queue, Map<String, String> more) throws Exception {
    broker.createQueue(queue);
    Map<String, String> settings = Stage.envelopeSettings(broker.source(queue, broker.address()));
    settings.putAll(more);
    return settings;
  }

  private List<JsonNode> runSource(
      String name, Map<String, String> settings, List<OrdinaryMessage> all) throws Exception {
    List<OrdinaryMessage> sent =
        all.stream().map(client::sendable).filter(Objects::nonNull).toList();
    stage.rest().put(name, settings);
    client.send(name, sent);
    return preview(settings, sent.stream().map(PreviewContract::sample).toList());
  }

  private static void assertSame(JsonNode shown, ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> real = new TreeMap<>();
    record.headers().forEach(header -> real.put(header.key(), text(header.value())));
    assertSame("headers of " + shown, headers(shown), real);
    assertThat(text(record.key())).as("key of %s", shown).isEqualTo(field(shown, "key"));
    String time = shown.path("timestamp").asString("");
    if (!time.isEmpty() && !FIXED.matcher(time).matches()) {
      assertThat(Instant.ofEpochMilli(record.timestamp())).hasToString(time);
    }
  }

  private static void assertSame(String what, Map<String, String> shown, Map<String, String> real) {
    real.replaceAll((name, value) ->
        FIXED.matcher(String.valueOf(shown.get(name))).matches() ? shown.get(name) : value);
    Stream.of(shown, real).forEach(fields -> fields.keySet().removeAll(OF_BROKER));
    assertThat(shown).as(what).isEqualTo(real);
  }

  @Test
  void aSinkSendsWhatThePreviewShows() throws Exception {
    List<String> queues = List.of("out-eu", "out-us", "out-json");
    for (String queue : queues) {
      broker.createQueue(queue);
    }
    Map<String, String> routed = sink("to-route", "out-${header.region}", FILTER);
    routed.put("message.format", "auto");
    routed.put("null.values", "skip");
    routed.put("headers.set", "from=${topic}/${offset}/${key}");
    String destination =
        routed.keySet().stream()
            .filter(key -> routed.get(key).contains("out-${"))
            .findFirst()
            .orElseThrow();
    routed.put(destination + ".allowed", "out-eu,out-us");
    List<OrdinaryMessage> records = new ArrayList<>(routedMessages());
    records.add(message(null, Map.of("region", "eu")));
    records.add(message("bad delay", Map.of("region", "eu", "bq-delay", "soon")));

    Map<String, List<JsonNode>> results =
        Map.of(
            "to-route-us", runSink("to-route-us", routed, records),
            "to-parse", runSink("to-parse", sink("to-parse", "out-json", PARSE), jsonMessages()));

    List<JsonNode> all = results.values().stream().flatMap(List::stream).toList();
    assertThat(all)
        .extracting(one -> one.path("outcome").asString())
        .containsOnly("sent", "dropped", "skipped", "dead_letter");
    for (String queue : queues) {
      List<JsonNode> own =
          all.stream()
              .filter(one -> one.path("destination").asString().endsWith(queue))
              .map(PreviewContract::unframed)
              .toList();
      List<OrdinaryMessage> taken = client.take(queue, own.size(), Stage.LIMIT);
      assertThat(taken)
          .extracting(one -> text(one.body()))
          .as(queue)
          .isNotEmpty()
          .containsExactlyInAnyOrderElementsOf(
              own.stream().map(one -> field(one, "body")).toList());
      taken.forEach(message -> assertSame(only(own, "body", text(message.body())), message));
    }
    results.forEach(this::assertSameDeadLetters);
    for (String queue : queues) {
      Await.until(
          "queue " + queue + " has no further message",
          Stage.LIMIT,
          () -> broker.unsettled(queue) == 0);
    }
  }

  private Map<String, String> sink(String name, String queue, Map<String, String> more) {
    Map<String, String> settings = Stage.envelopeSettings(broker.sink(queue, broker.address()));
    settings.putAll(more);
    settings.put("errors.tolerance", "all");
    settings.put("errors.deadletterqueue.topic.name", name + ".dlq");
    settings.put("errors.deadletterqueue.topic.replication.factor", "1");
    settings.put("errors.deadletterqueue.context.headers.enable", "true");
    return settings;
  }

  private List<JsonNode> runSink(
      String topic, Map<String, String> settings, List<OrdinaryMessage> messages) throws Exception {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (OrdinaryMessage message : messages) {
      ProducerRecord<byte[], byte[]> record =
          new ProducerRecord<>(topic, "k-1".getBytes(UTF_8), message.bytes());
      message
          .properties()
          .forEach((name, value) ->
              record
                  .headers()
                  .add("mq_" + name.replace('.', '_'), value.toString().getBytes(UTF_8)));
      message
          .headers()
          .forEach((name, value) ->
              record
                  .headers()
                  .add(
                      name,
                      value instanceof byte[] bytes ? bytes : value.toString().getBytes(UTF_8)));
      records.add(record);
    }
    stage.createTopic(topic);
    stage.feed(records);
    settings.put("topics", topic);
    stage.rest().put(topic, settings);
    return preview(settings, messages.stream().map(one -> sample(one).put("key", "k-1")).toList());
  }

  private void assertSameDeadLetters(String topic, List<JsonNode> results) {
    stage.awaitCommitted(topic, topic, results.size());
    List<JsonNode> letters =
        results.stream()
            .filter(one -> one.path("outcome").asString("").equals("dead_letter"))
            .toList();
    Map<Integer, String> real = new HashMap<>();
    try (TopicReader reader = stage.kafka().reader(letters.getFirst().path("topic").asString())) {
      for (ConsumerRecord<byte[], byte[]> letter : reader.readToEnd(Stage.LIMIT)) {
        real.put(
            Integer.parseInt(text(letter.headers().lastHeader("__connect.errors.offset").value()))
                + 1,
            text(letter.headers().lastHeader("__connect.errors.exception.message").value()));
      }
    }
    assertThat(real.keySet())
        .hasSameElementsAs(letters.stream().map(one -> one.path("sample").asInt()).toList());
    for (JsonNode letter : letters) {
      assertThat(real.get(letter.path("sample").asInt()))
          .endsWith(
              letter.has("error")
                  ? letter.path("error").stringValue()
                  : letter.path("reason").asString()
                      + " ("
                      + letter.path("detail").asString()
                      + ")");
    }
  }

  private static void assertSame(JsonNode shown, OrdinaryMessage message) {
    Map<String, String> properties = new TreeMap<>();
    shown
        .path("properties")
        .properties()
        .forEach(one -> properties.put(one.getKey(), one.getValue().asString()));
    if (shown.has("group")) {
      properties.put("group", shown.path("group").asString());
    }
    assertSame("properties of " + shown, properties, texts(message.properties()));
    assertSame("headers of " + shown, headers(shown), texts(message.headers()));
  }

  /** The test's client of a Redis list takes messages out of their frames. */
  private static JsonNode unframed(JsonNode shown) {
    if (!shown.path("body").asString().startsWith("{\"__bq_frame\"")) {
      return shown;
    }
    ObjectNode frame = (ObjectNode) JsonTrees.read(shown.path("body").asString());
    JsonNode headers = frame.path("headers");
    ArrayNode list = frame.putArray("headers");
    headers
        .properties()
        .forEach(one -> list.addObject().put("name", one.getKey()).set("value", one.getValue()));
    return frame;
  }

  private List<JsonNode> preview(Map<String, String> settings, List<ObjectNode> samples)
      throws Exception {
    cli.write("connector.json", OfflineCommand.JSON.writeValueAsString(settings));
    cli.write(
        "samples.jsonl",
        samples.stream().map(JsonNode::toString).collect(Collectors.joining("\n")));
    return cli.run("preview connector.json --samples samples.jsonl --json")
        .exits(0)
        .json()
        .path("results")
        .valueStream()
        .toList();
  }

  private static ObjectNode sample(OrdinaryMessage message) {
    ObjectNode sample = OfflineCommand.JSON.createObjectNode();
    if (message.body() == null) {
      sample.putNull("body");
    } else {
      sample.put("body_base64", message.bytes());
    }
    texts(message.properties()).forEach(sample.putObject("properties")::put);
    ObjectNode headers = sample.putObject("headers");
    message
        .headers()
        .forEach((name, value) ->
            headers.set(
                name,
                OfflineCommand.JSON.valueToTree(
                    value instanceof byte[] ? Map.of("base64", value) : value)));
    return sample;
  }

  private static JsonNode only(List<JsonNode> shown, String field, String content) {
    return shown.stream()
        .filter(one -> content.equals(field(one, field)))
        .findFirst()
        .orElseThrow();
  }

  private static Map<String, String> headers(JsonNode shown) {
    Map<String, String> headers = new TreeMap<>();
    shown
        .path("headers")
        .forEach(one -> headers.put(one.path("name").asString(), field(one, "value")));
    return headers;
  }

  private static String field(JsonNode object, String name) {
    return object.has(name + "_base64")
        ? text(Base64.getDecoder().decode(object.path(name + "_base64").asString()))
        : object.path(name).asString(null);
  }

  private static Map<String, String> texts(Map<String, Object> values) {
    Map<String, String> texts = new TreeMap<>();
    values.forEach((name, value) -> texts.put(name, text(value)));
    return texts;
  }

  /** Bytes that are not UTF-8 are written in hex. */
  private static String text(Object value) {
    if (value instanceof byte[] bytes) {
      String text = new String(bytes, UTF_8);
      return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : OrdinaryMessage.describe(bytes);
    }
    return value instanceof OrdinaryMessage.Labeled labeled
        ? text(labeled.value())
        : Objects.toString(value, null);
  }
}
