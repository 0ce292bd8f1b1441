package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TopicReader;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import tools.jackson.databind.ObjectMapper;

/**
 * The README's connectors with transforms, on a stock worker. What keeps their messages safe rests
 * on Connect's internals (CONNECT-5, CONNECT-28, CONNECT-29), which any version may change.
 */
final class TransformGuards {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String STOCK = "org.apache.kafka.connect.transforms.";
  private static final String PARSE = "com.babelqueue.connect.transforms.ParseJson";

  private final StockKafka kafka;
  private final ReadmeBridge bridge;

  TransformGuards(StockKafka kafka, ReadmeBridge bridge) {
    this.kafka = kafka;
    this.bridge = bridge;
  }

  /** Its topics are compacted and routed by time, so dead letters need a key and a timestamp. */
  void assertATolerantSourceDropsOnlyWhatIsFiltered() throws Exception {
    String name = "tolerant";
    String uncastable = "{\"order\":{\"id\":\"two\"}}";
    // It fits a record, but not as the Base64 that JsonConverter makes of a dead letter.
    String large = "0123456789".repeat(8_500);
    Map<String, String> settings =
        bridge.sourceOf(
            name,
            List.of(
                "{\"order\":{\"id\":\"1\"}}",
                "no JSON",
                "{\"order\":null}",
                uncastable,
                large,
                "{\"order\":{\"id\":\"3\"}}"));
    settings.putAll(
        Map.of(
            "errors.tolerance", "all",
            "kafka.timestamp", "auto",
            "max.record.bytes", "100000",
            "producer.override.max.request.size", "100000",
            "topic.creation.default.cleanup.policy", "compact",
            "key.converter", "org.apache.kafka.connect.storage.StringConverter",
            "value.converter", "org.apache.kafka.connect.json.JsonConverter",
            "value.converter.schemas.enable", "false",
            "predicates", "empty",
            "predicates.empty.type", STOCK + "predicates.RecordIsTombstone"));
    transform(settings, PARSE, Map.of());
    transform(settings, STOCK + "ExtractField$Value", Map.of("field", "order"));
    transform(settings, STOCK + "Filter", Map.of("predicate", "empty"));
    transform(settings, STOCK + "Cast$Value", Map.of("spec", "id:int32"));
    transform(settings, STOCK + "ValueToKey", Map.of("fields", "id"));
    transform(settings, STOCK + "ExtractField$Key", Map.of("field", "id"));
    transform(settings, STOCK + "TimestampRouter", Map.of("timestamp.format", "'now'"));
    kafka.rest().put(name, settings);

    Await.until("the queue is empty", LIMIT, () -> bridge.unsettledAtSource(name) == 0);

    assertThat(values(name + "-now", 2)).containsExactlyInAnyOrder("{\"id\":1}", "{\"id\":3}");
    List<String> letters =
        values(name + ".dlq-now", 4).stream()
            .map(json -> new String(Base64.getDecoder().decode(json.replace("\"", "")), UTF_8))
            .toList();
    assertThat(letters).hasSize(4).contains("no JSON", uncastable);
    assertThat(String.join("", letters)).contains(large);
    assertThat(kafka.logged("has no JMX metrics")).isEmpty();
    String asks = "cli.check." + ReleaseFolder.VERSION;
    settings.putAll(Map.of("name", name, asks + ".warnings", "true", asks + ".cluster", ""));
    assertThat(kafka.rest().validation(settings.get("connector.class"), settings).toString())
        .contains(asks + ".warnings")
        .doesNotContain("has no JMX metrics");
    end(name);
  }

  /**
   * The sink writes the dead letter of what it refuses, and Connect that of a transform's failure.
   */
  void assertASinkDeadLettersWhatItConsumed() throws Exception {
    String name = "unwrapped";
    String good = new ObjectMapper().writeValueAsString(Map.of("body", bridge.envelope()));
    String poison = "{\"body\": \"no envelope\"}";
    write(name, List.of(good, poison, "no JSON", good));
    bridge.destination().createQueue(name);
    Map<String, String> settings = bridge.sinkOf(name);
    settings.put("message.format", "babelqueue");
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    settings.put("errors.deadletterqueue.topic.name", name + ".failed");
    transform(settings, PARSE, Map.of());
    transform(settings, STOCK + "ExtractField$Value", Map.of("field", "body"));
    kafka.rest().put(name, settings);

    assertThat(bridge.destination().take(name, 2, LIMIT))
        .as(kafka::output)
        .extracting(NativeMessage::text)
        .containsExactly(bridge.envelope(), bridge.envelope());
    assertThat(values(name + ".dlq", 1)).containsExactly(poison);
    assertThat(values(name + ".failed", 1)).containsExactly("no JSON");
    end(name);
  }

  private static void transform(
      Map<String, String> settings, String type, Map<String, String> own) {
    String alias = "t" + settings.size();
    settings.merge("transforms", alias, (before, next) -> before + "," + next);
    settings.put("transforms." + alias + ".type", type);
    own.forEach((key, value) -> settings.put("transforms." + alias + "." + key, value));
  }

  /** Creates the topic, and its dead-letter topic. */
  private void write(String topic, List<String> values) throws Exception {
    Map<String, Object> address = Map.of("bootstrap.servers", kafka.bootstrapServers());
    try (Admin admin = Admin.create(address);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(address, new StringSerializer(), new StringSerializer())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(topic, 1, (short) 1), new NewTopic(topic + ".dlq", 1, (short) 1)))
          .all()
          .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, value)).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    }
  }

  private List<String> values(String topic, int least) {
    try (TopicReader reader = TopicReader.committed(kafka.bootstrapServers(), topic)) {
      reader.read(least, LIMIT);
      return reader.readToEnd(LIMIT).stream()
          .map(record -> new String(record.value(), UTF_8))
          .toList();
    }
  }

  private void end(String connector) {
    kafka.rest().awaitRunning(connector, 1, LIMIT);
    kafka.rest().delete(connector);
  }
}
