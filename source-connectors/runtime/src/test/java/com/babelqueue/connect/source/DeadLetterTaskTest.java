package com.babelqueue.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.harness.ConnectErrorMetrics;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.source.watch.BridgeSourceRecord;
import com.babelqueue.connect.source.watch.WatchedMessage;
import com.babelqueue.connect.transforms.ParseJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Cast;
import org.apache.kafka.connect.transforms.RegexRouter;
import org.apache.kafka.connect.transforms.TimestampRouter;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A task's dead letters behind real transforms, and what it warns of when it starts. */
class DeadLetterTaskTest {
  private static final String LARGE = "0123456789".repeat(85_000);
  private static final String COMPACT = "topic.creation.default.cleanup.policy";

  private final ScriptedBroker broker = new ScriptedBroker(System::nanoTime);
  private final ScriptedTask task = new ScriptedTask(broker);
  private final ConnectErrorMetrics errors = new ConnectErrorMetrics("bridge", 0);
  private final Map<String, String> settings =
      TestSourceConfig.settings(
          "message.format", "raw", "errors.tolerance", "all", "value.converter", "JsonConverter");
  private final List<Transformation<SourceRecord>> chain = new ArrayList<>();

  /** What Connect's producer has, and Kafka has not acknowledged. */
  private final List<Sent> sent = new ArrayList<>();

  private record Sent(SourceRecord polled, SourceRecord record, Object next, String awaited) {}

  @AfterEach
  void stop() {
    task.stop();
    errors.close();
  }

  @ParameterizedTest
  @CsvSource({
    "raw, all, ${topic}-${timestamp}, orders.dlq-\\d{8}",
    "babelqueue, none, ${topic}-${timestamp}, orders.dlq-\\d{8}",
    "raw, all, orders-${timestamp}, orders.dlq"
  })
  void aDeadLetterPassesATimestampRouterAndJoinsNoOrdinaryRecords(
      String format, String tolerance, String topicFormat, String topic) throws Exception {
    settings.putAll(Map.of("message.format", format, "errors.tolerance", tolerance));
    add(new ParseJson<>(), Map.of());
    add(new TimestampRouter<>(), Map.of("topic.format", topicFormat));

    assertThat(send("no JSON")).map(SourceRecord::topic).singleElement().asString().matches(topic);
    assertSettledOnceAcknowledged();
  }

  @ParameterizedTest
  @CsvSource({"fail, compact", "route, 'compact,delete'", "fail, delete", "route, delete"})
  void aDeadLetterGetsAKeyOnlyForACompactedTopic(String behavior, String policy) throws Exception {
    settings.put(COMPACT, policy);
    add(new ParseJson<>(), Map.of("behavior", behavior));
    add(new Cast.Key<>(), Map.of("spec", "int32"));

    List<SourceRecord> letters = send("no JSON");

    assertThat(letters).hasSize(1);
    assertThat(letters.getFirst().key() != null).isEqualTo(policy.contains("compact"));
    assertThat(letters.getFirst().key()).isEqualTo(header(letters.getFirst(), "bq-error-id"));
    assertSettledOnceAcknowledged();
  }

  @Test
  void aDeadLetterThatKafkaRefusesWithoutAKeyGetsOne() throws Exception {
    add(new ParseJson<>(), Map.of());
    assertThat(send("no JSON").getFirst().key()).isNull();

    refuse(sent.removeFirst());

    assertThat(poll().getFirst().key()).isNotNull();
    assertSettledOnceAcknowledged();
  }

  @ParameterizedTest
  @CsvSource({
    "fail, all, record_refused",
    "route, all, malformed_json",
    "route, none, malformed_json"
  })
  void aLargeDeadLetterGoesInPartsToOneTopic(String behavior, String tolerance, String reason)
      throws Exception {
    settings.put("errors.tolerance", tolerance);
    add(new RegexRouter<>(), Map.of("regex", ".+", "replacement", "eu.$0"));
    add(new ParseJson<>(), Map.of("behavior", behavior));

    List<SourceRecord> parts = send(LARGE);

    assertThat(parts).map(part -> header(part, "bq-error-part")).containsExactly("1/2", "2/2");
    assertThat(parts).map(part -> header(part, "bq-error-reason")).containsOnly(reason);
    assertThat(parts).map(SourceRecord::topic).containsOnly("eu.orders.dlq");
    assertThat(
            parts.stream().map(part -> HeaderText.of(part.value())).collect(Collectors.joining()))
        .isEqualTo(LARGE);
    assertSettledOnceAcknowledged();
  }

  @Test
  void partsFitTheTopicThatConnectCreatesAndSurviveItsCompaction() throws Exception {
    settings.putAll(
        Map.of(
            COMPACT,
            "compact",
            "topic.creation.default.max.message.bytes",
            "131072",
            "kafka.key",
            "id"));
    add(new ParseJson<>(), Map.of());
    broker.sendOdd(LARGE.substring(0, 200_000), message -> message.messageId("m-1"));
    task.start(settings);

    List<SourceRecord> parts = poll();

    assertThat(parts)
        .map(SourceRecord::key)
        .hasSize(3)
        .startsWith("m-1")
        .doesNotHaveDuplicates()
        .doesNotContainNull();
    assertThat(parts).map(SourceRecord::kafkaPartition).containsOnly(0);
  }

  @ParameterizedTest
  @CsvSource({"fail, 0", "fail, 1", "route, 0", "route, 1"})
  void aMessageStaysIfKafkaRefusesAPart(String behavior, int refused) throws Exception {
    add(new ParseJson<>(), Map.of("behavior", behavior));
    assertThat(send(LARGE)).hasSize(2);

    for (int part = 0; part < 2; part++) {
      if (part == refused) {
        refuse(sent.get(part));
      } else {
        task.commitRecord(sent.get(part).polled(), ScriptedTask.IN_KAFKA);
      }
    }
    task.pollOnce();
    task.stop();

    assertThat(broker.readyCount()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail", "route"})
  void onlyTheLastPartMovesTheOffsetOfAStream(String behavior) throws Exception {
    settings.put("scripted.logs", "true");
    add(new ParseJson<>(), Map.of("behavior", behavior));
    broker.sendOdd(LARGE, message -> message.position(7));
    task.start(settings);

    poll();

    assertThat(sent).map(Sent::next).containsExactly(7L, 8L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail", "route"})
  void theAwaitedTopicIsTheOneThatConnectSendsTo(String behavior) throws Exception {
    add(new ParseJson<>(), Map.of("behavior", behavior));
    broker.send("{}");

    send("no JSON");

    assertThat(sent).map(Sent::awaited).containsExactly("orders", "orders.dlq");
  }

  @ParameterizedTest
  @CsvSource({"bridge, false", "without-jmx, true"})
  void aTaskWarnsWhenItStarts(String name, boolean lacksJmx) {
    settings.putAll(
        Map.of(
            "name",
            name,
            "transforms",
            "m",
            "transforms.m.type",
            "MaskField$Value",
            "poison.policy",
            "fail"));
    try (LogWarnings log = LogWarnings.collect()) {
      task.start(settings);

      assertThat(log.lines()).anyMatch(line -> line.contains("poison.policy=reject"));
      assertThat(log.lines().toString().contains("JmxReporter")).isEqualTo(lacksJmx);
    }
  }

  @Test
  void aValidationTellsOnlyCheckOfAWorkerWithoutJmx() {
    add(new ParseJson<>(), Map.of());
    assertThat(task.connector.validate(settings).configValues())
        .allMatch(value -> value.errorMessages().isEmpty());

    settings.put(CheckKey.WARNINGS.key(), "true");
    assertThat(PluginFindings.in(task.connector.validate(settings).configValues()))
        .as("without a worker")
        .noneMatch(finding -> finding.line().contains("JmxReporter"));

    settings.put(CheckKey.CLUSTER.key(), "cluster");
    assertThat(PluginFindings.in(task.connector.validate(settings).configValues()))
        .anyMatch(finding -> finding.line().contains("JmxReporter"));
  }

  @Test
  void noOffsetOfAStreamPassesARecordThatKafkaRefused() throws Exception {
    settings.put("scripted.logs", "true");
    broker.sendOdd("{}", message -> message.position(7));
    task.start(settings);
    poll();

    refuse(sent.getFirst());

    assertThat(sent.getFirst().polled().sourceOffset().get("next")).isEqualTo(7L);
    assertThatThrownBy(task::pollOnce).hasMessageContaining("no dead letter could take its place");
  }

  @Test
  void aMessageStaysIfKafkaHasAValueOfTheSizeOfAnArraysAddress() throws Exception {
    settings.put("value.converter", "com.example.UnknownConverter");
    send("a body that is longer than an address");

    task.commitRecord(
        sent.getFirst().polled(),
        new RecordMetadata(new TopicPartition("orders", 0), 0, 0, 0, 0, "[B@7b4ceb".length()));

    assertThatThrownBy(task::pollOnce).hasMessageContaining("the Java toString()");
    task.stop();
    assertThat(broker.readyCount()).isOne();
  }

  private void add(Transformation<SourceRecord> transform, Map<String, String> own) {
    String alias = "t" + chain.size();
    settings.merge("transforms", alias, (before, next) -> before + "," + next);
    settings.put("transforms." + alias + ".type", transform.getClass().getName());
    own.forEach((key, value) -> settings.put("transforms." + alias + "." + key, value));
    transform.configure(own);
    chain.add(transform);
  }

  private List<SourceRecord> send(String body) throws InterruptedException {
    broker.send(body);
    task.start(settings);
    return poll();
  }

  /** Does with a batch what Connect does, in its order (CONNECT-28). */
  private List<SourceRecord> poll() throws InterruptedException {
    List<WatchedMessage> unreported = new ArrayList<>();
    for (SourceRecord polled : task.pollSome()) {
      unreported.add(((BridgeSourceRecord) polled).message());
      SourceRecord record = polled;
      try {
        for (Transformation<SourceRecord> transform : chain) {
          record = transform.apply(record);
        }
      } catch (DataException e) {
        errors.recordFailed();
        task.commitRecord(polled, null);
        continue;
      }
      assertThat(record.headers()).isNotNull();
      assertThat(record.value()).isNotNull();
      record.timestamp();
      sent.add(
          new Sent(
              polled,
              record,
              polled.sourceOffset().get("next"),
              WatchedMessage.awaitedTopic(unreported).orElseThrow()));
    }
    return sent.stream().map(Sent::record).toList();
  }

  /** On another thread, as the producer does. */
  private void refuse(Sent one) {
    CompletableFuture.runAsync(
            () -> task.commitRecord(one.polled(), null), call -> new Thread(call).start())
        .join();
  }

  private void assertSettledOnceAcknowledged() {
    sent.forEach(one -> task.commitRecord(one.polled(), ScriptedTask.IN_KAFKA));
    task.stop();
    assertThat(broker.settledBodies()).hasSize(1);
  }

  private static String header(SourceRecord record, String name) {
    return HeaderText.of(HeaderText.last(record.headers(), name));
  }
}
