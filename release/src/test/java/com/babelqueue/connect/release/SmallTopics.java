package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TopicReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import tools.jackson.databind.ObjectMapper;

/** The README's source with a backlog and a topic that is limited to 128 KB, on a stock worker. */
final class SmallTopics {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final String BATCH_SIZE = "producer.override.batch.size";
  private static final String TOO_LARGE = "524288";

  /** Several times the topic's limit, and few enough to be in flight at once. */
  private static final List<String> BODIES =
      IntStream.range(0, 200).mapToObj(i -> i + "x".repeat(3_000)).toList();

  private final StockKafka kafka;
  private final ReadmeBridge bridge;

  SmallTopics(StockKafka kafka, ReadmeBridge bridge) {
    this.kafka = kafka;
    this.bridge = bridge;
  }

  void assertTheExampleDelivers() throws Exception {
    Path example =
        Path.of(System.getProperty("babelqueue.root"), "config-examples/sqs-source.json");
    Map<String, String> settings = source("example");
    settings.put(
        BATCH_SIZE,
        new ObjectMapper().readTree(example.toFile()).path("config").path(BATCH_SIZE).asString());
    kafka.rest().put("example", settings);

    assertDelivered("example");
  }

  void assertALargerBatchIsAWarningAndDelivers() throws Exception {
    Map<String, String> settings = source("warned");
    settings.put(BATCH_SIZE, TOO_LARGE);
    kafka.rest().put("warned", settings);

    assertThat(kafka.logged("max.message.bytes=128000 of topic warned")).isNotEmpty();
    assertDelivered("warned");
  }

  void assertALargerBatchIsRefused() throws Exception {
    Map<String, String> settings = source("refused");
    settings.put(BATCH_SIZE, TOO_LARGE);
    settings.put("name", "refused");

    assertThat(kafka.rest().validate(settings.get("connector.class"), settings))
        .singleElement()
        .asString()
        .contains(BATCH_SIZE, "max.message.bytes=128000 of topic refused", BATCH_SIZE + "=115200");
  }

  void assertAStalledTaskNamesTheBatchSizeAndRecovers() throws Exception {
    Map<String, String> settings = source("stalled");
    settings.remove("kafka.bootstrap.servers");
    settings.put(BATCH_SIZE, TOO_LARGE);
    kafka.rest().put("stalled", settings);

    String stalled = "Task stalled-0 is stalled";
    Await.until("the task names the cause", LIMIT, () -> !kafka.logged(stalled).isEmpty());
    assertThat(kafka.logged(stalled))
        .singleElement()
        .asString()
        .contains("topic stalled as too large", BATCH_SIZE, "max.message.bytes");
    settings.put(BATCH_SIZE, "128000");
    kafka.rest().put("stalled", settings);
    assertDelivered("stalled");
  }

  private Map<String, String> source(String name) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      NewTopic topic =
          new NewTopic(name, 1, (short) 1).configs(Map.of("max.message.bytes", "128000"));
      admin.createTopics(List.of(topic)).all().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      Await.until(
          "the broker knows " + name, LIMIT, () -> admin.listTopics().names().get().contains(name));
    }
    Map<String, String> settings = bridge.sourceOf(name, BODIES);
    settings.put("kafka.bootstrap.servers", kafka.bootstrapServers());
    // Fills the batches, as a faster broker or a more distant Kafka does.
    settings.put("producer.override.linger.ms", "1000");
    return settings;
  }

  private void assertDelivered(String name) {
    try (TopicReader reader = TopicReader.committed(kafka.bootstrapServers(), name)) {
      Await.until(
          "all messages are in " + name,
          LIMIT,
          () ->
              reader.readToEnd(LIMIT).stream()
                  .map(record -> new String(record.value(), UTF_8))
                  .toList()
                  .containsAll(BODIES));
    }
  }
}
