package com.babelqueue.connect.avro;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.TopicWriter;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.artemis.AmqpTestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.connect.converters.ByteArrayConverter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the Avro recipes of {@code config-examples/recipes} with Apicurio's registry and converter.
 * Only addresses and folders differ from the files, unless a test names a setting.
 */
@SystemTest
class AvroIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  private static final String ORDER_SCHEMA = "avro-order.schema.json";
  private static final String PLACED = "\"placed\":\"2026-01-31T08:00:00.123Z\"";

  private static final String GLUE =
      "com.amazonaws.services.schemaregistry.kafkaconnect.AWSKafkaAvroConverter";
  private static final Schema KEY =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "Key", "fields": [{"name": "id", "type": "int"}]}\
              """);

  /** As Debezium writes a column with a default: its own type first, then null. */
  private static final Schema CHANGE =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "Change", "fields": [
                {"name": "before", "default": null, "type": ["null", {"type": "record", "name": "Row", "fields": [
                  {"name": "id", "type": "int"},
                  {"name": "status", "type": [{"type": "string", "connect.default": "new"}, "null"], "default": "new"},
                  {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 20, "scale": 9}},
                  {"name": "placed", "type": {"type": "long", "logicalType": "timestamp-millis"}},
                  {"name": "due", "type": {"type": "int", "logicalType": "date"}},
                  {"name": "ref", "type": ["string", "long", "double"]}]}]},
                {"name": "after", "default": null, "type": ["null", "Row"]},
                {"name": "op", "type": "string"}]}\
              """);

  private static final String ROW =
      "{\"id\":7,\"status\":null,\"total\":1234567890.123456789,"
          + PLACED
          + ",\"due\":\"2026-01-31\",\"ref\":7}";

  private static TempDirectory files;
  private static Registry registry;
  private static KafkaServer kafka;
  private static ArtemisTestBroker broker;
  private static ConnectWorkerProcess worker;

  @BeforeAll
  static void start() throws Exception {
    files = TempDirectory.create("avro");
    broker = ArtemisTestBroker.startEmbedded();
    files.write("artemis-password", broker.connection(broker.address()).get("artemis.password"));
    registry = new Registry();
    kafka = KafkaServer.start();
    worker =
        ConnectWorkerProcess.start(
            WorkerSettings.of(kafka)
                .withPlugin(
                    PluginJar.of("source-connectors/artemis"),
                    PluginJar.of("sink-connectors/artemis"),
                    PluginJar.of("sink-connectors/redis"),
                    gluePlugin())
                .withProperty("config.providers", "secrets")
                .withProperty(
                    "config.providers.secrets.class", DirectoryConfigProvider.class.getName()),
            "256m");
    registry.awaitReady();
  }

  @AfterEach
  void deleteConnectors() {
    registry.proxy().accept();
    worker.rest().connectors().forEach(worker.rest()::delete);
  }

  @AfterAll
  static void stop() throws Exception {
    if (worker != null) {
      worker.log().forEach(System.out::println);
    }
    for (AutoCloseable server : new AutoCloseable[] {worker, kafka, registry, broker, files}) {
      if (server != null) {
        server.close();
      }
    }
  }

  @Test
  void jsonBecomesAvroAndWhatWasRefusedIsRepairedUnderANewSchema() throws Exception {
    String refused = "{\"id\":8, \"total\":5, " + PLACED + ", \"note\":null, \"express\":true}";
    createTopics("orders", "orders.dlq", "orders.repair");
    broker.createQueue("orders");
    broker.send("orders", List.of("{\"id\":7,\"total\":1234567890123456.78," + PLACED + "}"));
    broker.send("orders", NativeMessage.of(refused, Map.of("tenant", "a")));
    String schema = orderSchema();
    String source = start("avro-orders-source", "transforms.json.unknown.members=fail");

    ConsumerRecord<byte[], byte[]> first = records("orders", 1).get(0);
    Schema old = registry.schemaOf(first);
    GenericRecord order = registry.read(first, old);
    assertThat(old.getFullName()).isEqualTo("com.example.Order");
    assertThat(order.get("id")).isEqualTo(7L);
    assertThat(order.get("note")).isNull();
    assertThat(decimal(order, "total")).hasToString("1234567890123456.78");
    assertThat(old.getField("placed").schema().getLogicalType())
        .isEqualTo(LogicalTypes.timestampMillis());
    assertThat(order.get("placed")).isEqualTo(1_769_846_400_123L);

    records("orders.dlq", 1);
    assertThat(dlq(0, "list", "orders.dlq")).contains("schema_violation", "artemis:orders");
    assertThat(dlq(0, "show", "orders.dlq", "0:0", "--body")).isEqualTo(refused);
    assertThat(dlq(1, "redrive", "orders.dlq", "--yes")).contains("Redrove 0", "with a schema");

    files.write(
        ORDER_SCHEMA,
        schema.replace(
            "\"note\":", "\"express\": {\"type\": \"boolean\", \"default\": false}, \"note\":"));
    worker.rest().restartTask(source, 0);
    start("avro-repair-sink");
    assertThat(dlq(0, "redrive", "orders.dlq", "--to", "orders.repair", "--yes"))
        .contains("Redrove 1");

    List<ConsumerRecord<byte[], byte[]>> orders = records("orders", 2);
    Schema evolved = registry.schemaOf(orders.get(1));
    assertThat(orders).hasSize(2);
    assertThat(registry.read(orders.get(1), evolved).get("express")).isEqualTo(true);
    assertThat(decimal(registry.read(orders.get(1), evolved), "total")).hasToString("5.00");
    assertThat(RecordText.headers(orders.get(1)))
        .contains("tenant=a")
        .noneMatch(header -> header.startsWith("bq-error"));
    assertThat(registry.read(first, evolved).get("express")).isEqualTo(false);
  }

  /** The recipe for a registered schema, followed by the example of a filter. */
  @ParameterizedTest
  @ValueSource(strings = {"artifact.version=2", "find-latest=true"})
  void writesFilteredBodiesWithARegisteredSchemaAndAddsNoVersion(String lookup) throws Exception {
    boolean pinned = lookup.startsWith("artifact");
    String name = pinned ? "pinned" : "latest";
    String avsc =
        """
        {"type": "record", "name": "Order", "namespace": "com.example", "doc": "An order", "fields": [
          {"name": "id", "type": "int"},
          {"name": "status", "type": {"type": "enum", "name": "Status", "symbols": ["new", "paid"]}},
          {"name": "previous", "type": ["Status", "null"], "default": "new"},
          {"name": "weight", "type": "float", "default": 0.1},
          {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
          {"name": "placed", "type": {"type": "long", "logicalType": "timestamp-micros"}},
          {"name": "due", "type": ["null", {"type": "int", "logicalType": "date"}]},
          {"name": "pay", "type": [
            {"type": "record", "name": "Card", "fields": [{"name": "pan", "type": "long"}]},
            {"type": "record", "name": "Bank", "fields": [{"name": "iban", "type": "string"}]}]}]}\
        """;
    String paid =
        """
        {"id":7,"status":"paid","total":19.9,"placed":"2026-01-31T08:00:00.123456Z","due":"2026-01-31","pay":{"iban":"x"}}\
        """;
    String tooLarge = paid.replace(":7,", ":2147483648,");
    Schema schema = new Schema.Parser().parse(avsc);
    registry.register(name, "value", new Schema.Parser().parse(avsc.replace("weight", "width")));
    registry.evolve(name, schema);
    if (pinned) {
      registry.evolve(name, new Schema.Parser().parse(avsc.replace("weight", "height")));
    } else {
      registry.registerBytes(name + ".dlq", "1");
    }
    files.write("order.avsc", avsc);
    createTopics(name, name + ".dlq");
    broker.createQueue(name);
    broker.send(name, List.of(paid.replace("paid", "new"), tooLarge, "not json", paid));

    List<String> settings = new ArrayList<>();
    ConnectorExample.read("transforms-filter.json")
        .settings()
        .forEach((key, value) -> settings.add(key + "=" + value));
    settings.removeIf(setting -> !setting.matches("(transforms\\.|predicates).*"));
    start(
        "avro-orders-source",
        settings,
        "name=" + name,
        "artemis.queues=" + name,
        "kafka.topic=" + name,
        // The filter gets a dead letter of ParseJson, or the one that its own error causes.
        pinned ? "transforms=json,filter" : "transforms=filter,json",
        pinned ? "errors.tolerance=none" : "errors.tolerance=all",
        "transforms.json.schema.file=" + files.path().resolve("order.avsc"),
        "value.converter.apicurio.registry.auto-register=false",
        "value.converter.apicurio.registry." + lookup,
        "value.converter.enhanced.avro.schema.support=true");
    if (pinned) {
      assertThat(worker.rest().awaitTaskFailed(name, LIMIT)).contains("pinned.dlq-value");
      registry.registerBytes(name + ".dlq", "2");
      worker.rest().restartTask(name, 0);
    }

    ConsumerRecord<byte[], byte[]> record = records(name, 1).get(0);
    GenericRecord order = registry.read(record, schema);
    assertThat(registry.schemaOf(record)).isEqualTo(schema);
    assertThat(
            Stream.of("id", "status", "previous", "weight", "placed", "due", "pay")
                .map(field -> order.get(field).toString()))
        .containsExactly(
            "7", "paid", "new", "0.1", "1769846400123456", "20484", "{\"iban\": \"x\"}");
    assertThat(decimal(order, "total")).hasToString("19.90");
    assertThat(records(name + ".dlq", 2).get(1).value()).endsWith("not json".getBytes(UTF_8));
    assertThat(dlq(0, "show", name + ".dlq", "0:0", "--body")).isEqualTo(tooLarge);
    assertThat(registry.versions(name)).isEqualTo(pinned ? 3 : 2);
    assertThat(registry.versions(name + ".dlq")).isEqualTo(1);
  }

  @Test
  void changesArriveOnceAsJsonWithTheirDeletes() throws Exception {
    String topic = "shop.public.orders";
    Changes changes = new Changes(topic, "order-changes");
    changes.write(change("after", "c", 7L));
    changes.write(change("before", "d", 7L));
    changes.write(null);
    String sink = start("avro-changes-sink");

    List<Message> messages = broker.takeMessages("order-changes", 3, LIMIT);
    assertThat(messages).hasSize(3);
    assertThat(messages.subList(0, 2))
        .extracting(message -> AmqpTestBroker.message(message).text())
        .containsExactly(
            "{\"before\":null,\"after\":" + ROW + ",\"op\":\"c\"}",
            "{\"before\":" + ROW + ",\"after\":null,\"op\":\"d\"}");
    assertThat(messages.get(2).getBody(Object.class)).isNull();
    assertThat(messages.get(2).getStringProperty("mq_key")).isEqualTo("{\"id\":7}");
    for (Message message : messages) {
      Enumeration<?> names = message.getPropertyNames();
      assertThat(Collections.list(names).toString()).doesNotContain("apicurio");
    }

    stopAndRewind(sink, topic);
    changes.write(change("after", "u", 7L));
    worker.rest().resume(sink);
    assertThat(broker.take("order-changes", 1, LIMIT).get(0).text()).endsWith("\"op\":\"u\"}");
  }

  @Test
  void aRedisSinkPushesEachChangeExactlyOnce() throws Exception {
    Changes changes = new Changes("once", "once");
    changes.write(change("after", "c", 7L));
    try (RedisTestBroker redis = RedisTestBroker.start()) {
      Map<String, String> settings = recipe("avro-changes-sink");
      settings.keySet().removeIf(key -> key.startsWith("artemis."));
      settings.remove("null.values");
      settings.putAll(redis.sink("once", redis.address()));
      settings.putAll(Map.of("name", "once", "topics", "once", "message.format", "raw"));
      settings.put("delivery.guarantee", "exactly-once");
      worker.rest().put("once", settings);
      Await.until("the first is pushed", LIMIT, () -> redis.ready("once") == 1);

      stopAndRewind("once", "once");
      changes.write(change("after", "u", 7L));
      worker.rest().resume("once");

      Await.until("the second is pushed", LIMIT, () -> redis.ready("once") > 1);
      assertThat(redis.list("once"))
          .containsExactlyInAnyOrder(
              "{\"before\":null,\"after\":" + ROW + ",\"op\":\"c\"}",
              "{\"before\":null,\"after\":" + ROW + ",\"op\":\"u\"}");
    }
  }

  @Test
  void jsonComesBackAsItWasWhileTheRegistryJudgesEachNewSchema() throws Exception {
    String schema =
        """
        {"title": "com.example.Order", "required": ["ref"], "properties": {
          "ref": {"type": ["string", "integer"]},
          "rate": {"type": "number", "format": "decimal"},
          "day": {"type": "string", "format": "date"},
          "tags": {"type": "object", "additionalProperties": {"type": "string"}},
          "pay": {"oneOf": [{"properties": {"iban": {"type": "string"}}}, {"type": "boolean"}]},
          "points": {"type": "array", "items": {"type": "number"}},
          "count": {"type": "integer"},
          "status": {"type": ["string", "null"], "default": "new"},
          "größe": {"type": "integer"}, "名前": {"type": "string"}}}\
        """;
    String body =
        """
        {"ref":"A1","rate":1234567890.123456789,"day":"2026-01-31","tags":{"a":"b"},\
        "pay":{"iban":"x"},"points":[0.1,40.001],"count":1,"status":null,"größe":4,"名前":"n"}\
        """;
    files.write(ORDER_SCHEMA, schema);
    String source = startTrip("trip");
    broker.send("trip", List.of(body, "{\"ref\":7}"));
    assertThat(texts("trip-back", 2)).containsExactly(body, "{\"ref\":7,\"status\":\"new\"}");
    assertThat(worker.log()).filteredOn(line -> line.contains("=grosse")).hasSize(1);

    files.write(
        ORDER_SCHEMA,
        schema
            .replace("[\"ref\"]", "[\"ref\", \"discount\"]")
            .replace("\"day\":", "\"discount\": {\"type\": \"integer\", \"default\": 10}, \"was\":")
            .replace("\"count\": {\"type\": \"integer\"}", "\"count\": {\"type\": \"number\"}")
            .replace("{\"type\": \"boolean\"}", "{\"type\": \"boolean\"}, {\"type\": \"string\"}"));
    worker.rest().restartTask(source, 0);
    broker.send("trip", List.of("{\"ref\":8,\"pay\":\"cash\",\"count\":1.5}"));
    assertThat(texts("trip-back", 1))
        .containsExactly(
            "{\"ref\":8,\"discount\":10,\"pay\":\"cash\",\"count\":1.5,\"status\":\"new\"}");
    List<ConsumerRecord<byte[], byte[]>> records = records("trip", 3);
    GenericRecord old = registry.read(records.get(0), registry.schemaOf(records.get(2)));
    assertThat(old.get("discount")).isEqualTo(10L);
    assertThat(old.get("count")).isEqualTo(1.0);
    assertThat(old.get("ref")).hasToString("A1");

    files.write(ORDER_SCHEMA, schema.replace("\"ref\"", "\"requiredAndNew\""));
    worker.rest().restartTask(source, 0);
    broker.send("trip", List.of("{\"requiredAndNew\":9}"));
    assertThat(worker.rest().awaitTaskFailed(source, LIMIT)).contains("Incompatible");
    Await.until("it is back on its queue", LIMIT, () -> broker.ready("trip") == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"NONE", "ZLIB"})
  void gluesConverterKeepsUnionsAndDeadLetters(String compression) throws Exception {
    String name = "glue-" + compression;
    String refused = "{\"ref\": true}";
    List<String> bodies =
        List.of(
            "{\"ref\":\"A1\",\"pay\":true,\"total\":19.900000000," + PLACED + ",\"status\":null}",
            "{\"ref\":7,\"pay\":{\"iban\":\"x\"},\"status\":\"paid\"}");
    files.write(
        ORDER_SCHEMA,
"""
{"title": "com.example.Order", "required": ["ref"], "properties": {
  "ref": {"type": ["string", "integer"]},
  "pay": {"oneOf": [{"properties": {"iban": {"type": "string"}}}, {"type": "boolean"}]},
  "total": {"type": "number", "format": "decimal"},
  "placed": {"type": "string", "format": "date-time"},
  "status": {"type": ["string", "null"], "default": "new"}}}\
""");
    createTopics(name, name + ".dlq");
    broker.createQueue(name);
    broker.createQueue(name + "-back");
    broker.send(name, List.of(bodies.get(0), refused, bodies.get(1)));

    try (SqsTestBroker moto = SqsTestBroker.startMoto()) {
      List<String> glue =
          List.of(
              "value.converter=" + GLUE,
              "value.converter.region=eu-west-1",
              "value.converter.endpoint=http://127.0.0.1:" + moto.address().getPort(),
              "value.converter.schemaAutoRegistrationEnabled=true",
              "value.converter.avroRecordType=GENERIC_RECORD",
              "value.converter.compression=" + compression,
              "key.converter=" + ByteArrayConverter.class.getName());
      createGlueRegistry(moto.address().getPort());
      start(
          "avro-orders-source",
          glue,
          "name=" + name,
          "artemis.queues=" + name,
          "kafka.topic=" + name,
          "transforms.json.schema.unions=glue");
      records(name, 2);
      start(
          "avro-changes-sink",
          glue,
          "name=" + name + "-back",
          "topics=" + name,
          "artemis.queue=" + name + "-back");

      assertThat(texts(name + "-back", 2)).isEqualTo(bodies);
      records(name + ".dlq", 1);
      assertThat(dlq(0, "show", name + ".dlq", "0:0", "--body")).isEqualTo(refused);
    }
  }

  private static void createGlueRegistry(int port) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(LIMIT)
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=any/20260101/eu-west-1/glue/aws4_request, SignedHeaders=host, Signature=0")
            .header("X-Amz-Target", "AWSGlue.CreateRegistry")
            .header("Content-Type", "application/x-amz-json-1.1")
            .POST(HttpRequest.BodyPublishers.ofString("{\"RegistryName\":\"default-registry\"}"))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains("RegistryArn");
    }
  }

  /** With the manifest that connect-plugin-path.sh sync-manifests would add. */
  private static Path gluePlugin() throws IOException {
    Path folder = Path.of(System.getProperty("babelqueue.glue"));
    try (ZipOutputStream jar =
        new ZipOutputStream(Files.newOutputStream(folder.resolve("manifest.jar")))) {
      jar.putNextEntry(
          new ZipEntry("META-INF/services/org.apache.kafka.connect.storage.Converter"));
      jar.write(GLUE.getBytes(UTF_8));
    }
    return folder;
  }

  @Test
  void bodiesPastTheLimitsAreRefusedOnASmallHeapAndThoseBehindThemArrive() throws Exception {
    String order = "{\"id\":7,\"total\":19.90," + PLACED + "}";
    ByteArrayOutputStream bomb = new ByteArrayOutputStream();
    byte[] mebibyte = gzip(" ".repeat(1 << 20));
    for (int i = 0; i < 512; i++) {
      bomb.writeBytes(mebibyte);
    }
    orderSchema();
    startTrip("hostile");

    for (byte[] body :
        List.of(bomb.toByteArray(), gzip("{\"id\":" + "[".repeat(900_000)), gzip(order))) {
      BytesMessage message = broker.session().createBytesMessage();
      message.writeBytes(body);
      broker.send("hostile", message);
    }

    assertThat(texts("hostile-back", 1)).containsExactly(order);
    List<ConsumerRecord<byte[], byte[]>> letters = records("hostile.dlq", 2);
    assertThat(letters)
        .extracting(letter -> RecordText.header(letter, "bq-error-reason"))
        .containsExactly("record_too_large", "too_deep");
    assertThat(letters.getFirst().value()).endsWith(bomb.toByteArray());
  }

  @Test
  void aSinkSkipsDuplicatesAndKeepsInConnectsQueueWhatItCannotSend() throws Exception {
    Changes changes = new Changes("mixed", "mixed");
    createTopics("mixed.dlq");
    GenericRecord notJson = change("after", "c", Double.NaN);
    changes.write(notJson);
    changes.write(change("after", "c", 7L));
    changes.write(change("after", "c", 7L));
    changes.write(change("after", "u", 7L));
    startSink(
        "mixed",
        "delivery.guarantee=at-least-once",
        "message.id=${key.id}-${body.op}",
        "idempotency.store=memory",
        "errors.tolerance=all",
        "errors.deadletterqueue.topic.name=mixed.dlq",
        "errors.deadletterqueue.context.headers.enable=true");

    assertThat(broker.take("mixed", 2, LIMIT))
        .extracting(message -> message.text().replaceFirst(".*\"op\":", ""))
        .containsExactly("\"c\"}", "\"u\"}");
    ConsumerRecord<byte[], byte[]> letter = records("mixed.dlq", 1).getFirst();
    assertThat(registry.read(letter, CHANGE)).isEqualTo(notJson);
    assertThat(RecordText.header(letter, "__connect.errors.exception.message"))
        .contains("value_type");
  }

  @Test
  void withoutTheRegistryNothingIsAcknowledgedAndAllArrivesLater() throws Exception {
    List<String> queues = List.of("strict", "release", "settle");
    orderSchema();
    new Changes("waiting", "waiting").write(change("after", "c", 7L));
    new Changes("tolerant", "tolerant").write(change("after", "c", 7L));
    createTopics("tolerant.dlq");
    int logged = worker.log().size();
    registry.proxy().refuse();

    for (String queue : queues) {
      createTopics(queue, queue + ".dlq");
      broker.createQueue(queue);
      broker.send(queue, List.of("{\"id\":1,\"total\":1," + PLACED + "}", "not json"));
    }
    startSource("strict");
    worker.rest().mayFail("strict");
    startSource("release", "errors.tolerance=all", "dropped.records=release");
    startSource("settle", "errors.tolerance=all", "dropped.records=settle");
    startSink("waiting");
    worker.rest().mayFail("waiting");
    startSink("tolerant", "errors.tolerance=all", "errors.deadletterqueue.topic.name=tolerant.dlq");

    for (String failed : List.of("strict", "waiting")) {
      assertThat(worker.rest().awaitTaskFailed(failed, LIMIT))
          .contains("apicurio", "ConnectException");
    }
    for (String queue : List.of("release", "settle")) {
      String told =
          "of queue "
              + queue
              + (queue.equals("settle")
                  ? " stays unacknowledged"
                  : " was dropped; the message is requeued");
      Await.until("the log tells", LIMIT, () -> worker.log().toString().contains(told));
    }
    assertThat(worker.log().stream().skip(logged))
        .anyMatch(line -> line.contains("ERROR io.apicurio.registry"));
    Await.until("both are back", LIMIT, () -> broker.ready("strict") == 2);
    assertThat(kafka.committed("connect-waiting", new TopicPartition("waiting", 0))).isLessThan(1);
    records("tolerant.dlq", 1);

    registry.proxy().accept();
    // This registry fails requests that overlap a registration, so those that retry go first.
    awaitOrderAndDeadLetter("release");
    awaitOrderAndDeadLetter("settle");
    worker.rest().restartTask("strict", 0);
    awaitOrderAndDeadLetter("strict");
    for (String topic : queues) {
      ConsumerRecord<byte[], byte[]> record = records(topic, 1).getFirst();
      assertThat(registry.read(record, registry.schemaOf(record)).get("id")).isEqualTo(1L);
    }
    worker.rest().restartTask("waiting", 0);
    assertThat(dlq(0, "redrive", "tolerant.dlq", "--yes")).contains("Redrove 1");
    for (String queue : List.of("waiting", "tolerant")) {
      assertThat(texts(queue, 1).getFirst()).contains(ROW);
    }
  }

  private static void awaitOrderAndDeadLetter(String topic) {
    records(topic, 1);
    assertThat(records(topic + ".dlq", 1).getFirst().value()).endsWith("not json".getBytes(UTF_8));
  }

  /** A topic of change events for a queue. */
  private static final class Changes {
    private final String topic;
    private final List<Header> ofKey;
    private final List<Header> ofValue;

    Changes(String topic, String queue) throws Exception {
      this.topic = topic;
      createTopics(topic);
      broker.createQueue(queue);
      ofKey = registry.register(topic, "key", KEY);
      ofValue = registry.register(topic, "value", CHANGE);
    }

    /** Null is a tombstone. */
    void write(GenericRecord change) throws IOException {
      List<Header> headers = new ArrayList<>(ofKey);
      headers.addAll(change == null ? List.of() : ofValue);
      try (TopicWriter writer = kafka.writer()) {
        writer.write(
            topic,
            Registry.encode(new GenericRecordBuilder(KEY).set("id", 7).build()),
            change == null ? null : Registry.encode(change),
            headers);
      }
    }
  }

  private static GenericRecord change(String side, String op, Object ref) {
    GenericRecord row =
        new GenericRecordBuilder(CHANGE.getField(side).schema().getTypes().get(1))
            .set("id", 7)
            .set("status", null)
            .set(
                "total",
                ByteBuffer.wrap(BigInteger.valueOf(1_234_567_890_123_456_789L).toByteArray()))
            .set("placed", 1_769_846_400_123L)
            .set("due", 20_484)
            .set("ref", ref)
            .build();
    return new GenericRecordBuilder(CHANGE).set(side, row).set("op", op).build();
  }

  private static BigDecimal decimal(GenericRecord record, String field) {
    Schema schema = record.getSchema().getField(field).schema();
    return new Conversions.DecimalConversion()
        .fromBytes((ByteBuffer) record.get(field), schema, schema.getLogicalType());
  }

  /** Installs the recipe's schema, and returns it. */
  private static String orderSchema() throws IOException {
    String schema = Files.readString(ROOT.resolve("config-examples/recipes").resolve(ORDER_SCHEMA));
    files.write(ORDER_SCHEMA, schema);
    return schema;
  }

  /** A recipe's settings with the addresses and folders of this test. */
  private static Map<String, String> recipe(String recipe) throws IOException {
    Map<String, String> settings = ConnectorExample.read("recipes/" + recipe + ".json").settings();
    Map<String, String> connection = broker.connection(broker.address());
    settings.replaceAll((key, value) ->
        value
            .replace("/etc/connect-secrets", files.path().toString())
            .replace("/etc/babelqueue", files.path().toString())
            .replace("http://localhost:8080/apis/registry/v2", registry.url())
            .replace("localhost:9092", kafka.bootstrapServers()));
    settings.put("artemis.uri", connection.get("artemis.uri"));
    settings.put("artemis.username", connection.get("artemis.username"));
    settings.put("name", recipe);
    return settings;
  }

  /** Posts a recipe with more settings as key=value, and returns the connector's name. */
  private static String start(String recipe, String... more) throws IOException {
    return start(recipe, List.of(), more);
  }

  private static String start(String recipe, List<String> names, String... more)
      throws IOException {
    Map<String, String> settings = recipe(recipe);
    Stream.concat(names.stream(), Stream.of(more))
        .map(setting -> setting.split("=", 2))
        .forEach(pair -> settings.put(pair[0], pair[1]));
    worker.rest().verbatim().put(settings.get("name"), settings);
    return settings.get("name");
  }

  /** The source's recipe under one name for connector, queue and topic. */
  private static String startSource(String name, String... more) throws IOException {
    return start(
        "avro-orders-source",
        List.of("name=" + name, "artemis.queues=" + name, "kafka.topic=" + name),
        more);
  }

  private static void startSink(String name, String... more) throws IOException {
    start(
        "avro-changes-sink",
        List.of("name=" + name, "topics=" + name, "artemis.queue=" + name),
        more);
  }

  /** From a queue through a topic of its name to the queue name-back; returns the source. */
  private static String startTrip(String name) throws Exception {
    createTopics(name, name + ".dlq");
    broker.createQueue(name);
    broker.createQueue(name + "-back");
    startSink(
        name + "-back", "topics=" + name, "key.converter=" + ByteArrayConverter.class.getName());
    return startSource(name);
  }

  /** As after a crash before the commit: the next task reads all records again. */
  private static void stopAndRewind(String sink, String topic) {
    worker.rest().stop(sink);
    Await.until(
        "the offset is rewound",
        LIMIT,
        () -> {
          kafka
              .admin()
              .alterConsumerGroupOffsets(
                  "connect-" + sink, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
              .all()
              .get();
          return true;
        });
  }

  private static List<String> texts(String queue, int count) throws Exception {
    return broker.take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  private static void createTopics(String... names) {
    for (String name : names) {
      kafka.createTopic(name, 1, Map.of());
    }
  }

  private static List<ConsumerRecord<byte[], byte[]>> records(String topic, int count) {
    try (TopicReader reader = kafka.reader(topic)) {
      List<ConsumerRecord<byte[], byte[]>> records = reader.read(count, LIMIT);
      assertThat(records)
          .as(() ->
              "topic %s, with %s"
                  .formatted(
                      topic,
                      worker.rest().connectors().stream().map(worker.rest()::status).toList()))
          .hasSizeGreaterThanOrEqualTo(count);
      return records;
    }
  }

  /** Runs the command line's jar, and returns its output. */
  private static String dlq(int exitCode, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                ROOT.resolve("cli/target/babelqueue-connect.jar").toString(),
                "dlq"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--timeout=1m", "--bootstrap-server", kafka.bootstrapServers()));
    Path out = files.path().resolve("out");
    Path err = files.path().resolve("err");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue())
        .as(Files.readString(out) + Files.readString(err))
        .isEqualTo(exitCode);
    return Files.readString(out);
  }
}
