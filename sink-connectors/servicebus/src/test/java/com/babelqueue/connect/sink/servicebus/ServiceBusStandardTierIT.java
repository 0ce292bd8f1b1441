package com.babelqueue.connect.sink.servicebus;

import static com.babelqueue.connect.harness.RecordText.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sink and source in one worker, on a Standard namespace with its quota and its partitions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class ServiceBusStandardTierIT {
  private static final EntityOptions PARTITIONED =
      EntityOptions.standard().withPartitions().withDuplicateDetection();
  private static final int RECORDS = 300;
  private static final int KEYS = 7;
  private static final String QUEUE = "sessions";
  private static final String OUT = "sessions-out";
  private static final String BACK = "sessions-back";

  private final ServiceBusEmulator emulator = ServiceBusEmulator.start(Tier.STANDARD);
  @AutoClose private final ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator);

  @AutoClose
  private final Stage stage =
      Stage.startWithoutCrashes(
          PluginJar.underTest(), PluginJar.of("source-connectors/servicebus"));

  /** Keys become sessions, and sessions keys again, each with its order. */
  @Test
  void keysAndTheirOrderComeBack() throws Exception {
    broker.createQueue(QUEUE, PARTITIONED.withSessions());
    stage.createTopic(OUT);
    stage.createTopic(BACK);
    Map<String, List<String>> sent = new TreeMap<>();
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (int i = 0; i < RECORDS; i++) {
      String key = "customer-" + i % KEYS;
      records.add(Stage.record(OUT, key.getBytes(UTF_8), Envelopes.of(i), Map.of()));
      sent.computeIfAbsent(key, _ -> new ArrayList<>()).add(Envelopes.of(i));
    }
    stage.feed(records);

    Map<String, String> sink = broker.sink(QUEUE, broker.address());
    sink.put("servicebus.session.id", "${key}");
    stage.rest().put(OUT, Stage.envelopeSinkSettings(OUT, RECORDS, sink));
    Map<String, String> source = Stage.envelopeSettings(broker.source(QUEUE, broker.address()));
    source.put("kafka.topic", BACK);
    source.put("kafka.key", "group");
    stage.rest().put(BACK, source);

    Map<String, List<String>> back = new TreeMap<>();
    try (TopicReader reader = stage.kafka().reader(BACK)) {
      for (ConsumerRecord<byte[], byte[]> record : reader.read(RECORDS, Stage.LIMIT)) {
        back.computeIfAbsent(text(record.key()), _ -> new ArrayList<>()).add(text(record.value()));
      }
    }
    assertThat(back).isEqualTo(sent);
    stage.rest().delete(OUT);
    stage.rest().delete(BACK);
  }

  @Test
  void aPartitionedQueueWithDuplicateDetectionRefusesOneBatchAndCostsNoReconnect()
      throws Exception {
    broker.createQueue("spread", PARTITIONED);
    stage.createTopic("spread");
    feed("spread", 50);
    int before = emulator.connectionsOpened();

    startSink("spread");

    Await.until(
        "all have arrived, or the sink reconnects",
        Stage.LIMIT,
        () -> emulator.ready("spread") == 50 || emulator.connectionsOpened() > before + 1);
    assertThat(emulator.connectionsOpened() - before).as("connections").isEqualTo(1);
    assertThat(emulator.refusals("spread")).isLessThanOrEqualTo(1);
    assertThat(broker.take("spread", 50, Stage.LIMIT))
        .extracting(NativeMessage::text)
        .containsExactlyInAnyOrderElementsOf(Envelopes.range(0, 50));
    stage.rest().delete("spread");
  }

  /** Each message costs two credits of the same quota, one to send it and one to receive it. */
  @Test
  void sinkAndSourceShareTheQuotaWithoutReconnectsOrDuplicates() throws Exception {
    int count = 5_000;
    broker.createQueue("quota");
    stage.createTopic("quota");
    stage.createTopic("quota-back");
    feed("quota", count);
    int before = emulator.connectionsOpened();
    Map<String, String> source = Stage.envelopeSettings(broker.source("quota", broker.address()));
    source.put("kafka.topic", "quota-back");
    source.put("validate.connection", "false");
    source.put("servicebus.operation.timeout.ms", "30000");
    stage.rest().put("quota-back", source);
    startSink("quota");

    try (TopicReader reader = stage.kafka().reader("quota-back")) {
      reader.read(1, Stage.LIMIT);
      long start = System.nanoTime();
      reader.read(count, Stage.LIMIT);
      System.out.printf(
          "[quota] %.0f messages a second, %d requests throttled%n",
          1e9 * count / (System.nanoTime() - start), emulator.throttled());
      Await.until("the queue is empty", Stage.LIMIT, () -> emulator.depth("quota") == 0);
      assertThat(reader.readToEnd(Stage.LIMIT).stream().map(Envelopes::number))
          .isEqualTo(IntStream.range(0, count).boxed().toList());
    }
    assertThat(emulator.connectionsOpened() - before).as("connections").isEqualTo(2);
    stage.rest().delete("quota");
    stage.rest().delete("quota-back");
  }

  /** A template's destination has no slow start, so the task begins with a burst. */
  @ParameterizedTest
  @CsvSource({"restarted, restarted", "burst, ${topic}"})
  void restartsInABacklogAtTheQuotaRepeatLittle(String name, String entity) throws Exception {
    int count = 20_000;
    broker.createQueue(name, EntityOptions.standard().withSessions());
    stage.createTopic(name);
    stage.feed(
        IntStream.range(0, count)
            .mapToObj(i ->
                Stage.record(
                    name, ("customer-" + i % 50).getBytes(UTF_8), Envelopes.of(i), Map.of()))
            .toList());
    Map<String, String> sink = Stage.envelopeSettings(broker.sink(name, broker.address()));
    sink.put("topics", name);
    sink.put("servicebus.entity", entity);
    sink.put("servicebus.session.id", "${key}");

    // The stage's worker commits so often that a task never commits by count.
    try (ConnectWorker worker =
        ConnectWorker.start(
            WorkerSettings.of(stage.kafka())
                .withLongSession()
                .withProperty("offset.flush.interval.ms", "60000")
                .withPlugin(PluginJar.underTest()))) {
      worker.rest().put(name, sink);
      for (int arrived : List.of(5_000, 10_000, 15_000)) {
        Await.until("the backlog shrinks", Stage.LIMIT, () -> emulator.depth(name) >= arrived);
        worker.rest().restartTask(name, 0);
      }
      Await.until("all have arrived", Stage.LIMIT, () -> emulator.depth(name) >= count);
    }

    assertThat(emulator.throttled()).isPositive();
    long duplicates = emulator.depth(name) - stage.committed(name, name);
    System.out.printf("[quota] %d duplicates after three restarts%n", duplicates);
    // Normally there is none, but a busy machine can exceed a stop's wait for confirmations.
    assertThat(duplicates).isBetween(0L, count / 20L);
  }

  /** Validation would open connections of its own. */
  private void startSink(String name) {
    Map<String, String> sink =
        Stage.envelopeSinkSettings(name, 10_000, broker.sink(name, broker.address()));
    sink.put("validate.connection", "false");
    sink.put("servicebus.operation.timeout.ms", "9000");
    stage.rest().put(name, sink);
  }

  private void feed(String topic, int count) throws Exception {
    stage.feed(
        Envelopes.range(0, count).stream()
            .map(body -> Stage.record(topic, null, body, Map.of()))
            .toList());
  }
}
