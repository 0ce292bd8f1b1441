package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.source.offsets.StoredOffset;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Validation names the key at fault, and queues are dealt out so that each keeps its order. */
class BridgeSourceConnectorTest {
  private final ScriptedConnector connector = new ScriptedConnector();

  @Test
  void goodSettingsHaveNoErrors() {
    assertThat(errors(TestSourceConfig.settings())).isEmpty();
  }

  @Test
  void aMistypedSettingNamesTheNearestKnownOne() {
    assertThat(errors(TestSourceConfig.settings("poison.polcy", "fail")))
        .containsOnlyKeys("poison.polcy")
        .extractingByKey("poison.polcy")
        .asString()
        .contains("poison.policy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"poison-policy", "posion.policy", "\uFEFFpoison.policy"})
  void aMisspeltKeyIsRefusedButDoesNotStopARunningConnector(String key) {
    Map<String, String> settings = TestSourceConfig.settings(key, "forward");

    assertThat(connector.validate(settings).configValues())
        .filteredOn(value -> !value.errorMessages().isEmpty())
        .extracting(ConfigValue::name)
        .containsExactly("poison.policy");
    connector.start(settings);
    assertThat(connector.taskConfigs(1)).hasSize(1);
  }

  @Test
  void anUnresolvedPlaceholderIsNamedAsSuch() {
    assertThat(
            errors(TestSourceConfig.settings("max.record.bytes", "${env:BYTES}"))
                .get("max.record.bytes"))
        .singleElement()
        .asString()
        .contains("did not resolve", "config.providers");
  }

  @Test
  void noValidationSendsAFileThatTheWorkerHasNotAllowed() {
    String key = "idempotency.redis.token.file";
    Map<String, String> settings =
        TestSourceConfig.settings(
            key,
            "/etc/passwd",
            "idempotency.redis.login",
            "token-file",
            "idempotency.store",
            "redis",
            "idempotency.redis.host.and.ports",
            "localhost:1",
            "idempotency.redis.username",
            "bridge");
    connector.failure = BrokerException.outage("it has connected", null);

    assertThat(errors(settings)).containsOnlyKeys(key);
    connector.start(settings);

    settings.put(CheckKey.TASKS.key(), "true");
    assertThat(errors(settings)).as("for the status command").containsOnlyKeys(key);
    assertThatThrownBy(() -> connector.start(settings)).hasMessageContaining("remove it");
  }

  @ParameterizedTest
  @CsvSource({
    "config.providers, name",
    "config.providers, idempotency.redis.password",
    "kafka.client.config.providers, kafka.client.client.rack"
  })
  void aConnectorsOwnConfigProviderReadsNoFile(String providers, String key) {
    assertThat(errors(TestSourceConfig.settings(providers, "data", key, "${data:/etc:passwd}")))
        .containsKey(key);
  }

  @Test
  void aMisspeltSettingOfKafkasClientIsRefused() {
    assertThat(errors(TestSourceConfig.settings("kafka.client.security.protocl", "SSL")))
        .containsOnlyKeys("kafka.client.security.protocl");
  }

  /** A worker takes one, and then cannot start the connector. */
  @Test
  void aJsonNullIsRefused() {
    List<String> keys = new ArrayList<>(TestSourceConfig.DEFINITION.names());
    keys.addAll(List.of("transforms", "producer.override.acks", "tasks.max"));

    assertThat(keys)
        .allSatisfy(
            key -> assertThat(errors(TestSourceConfig.settings(key, null))).containsOnlyKeys(key));
  }

  @Test
  void connectsOwnSettingsAreNotOurs() {
    assertThat(
            errors(
                TestSourceConfig.settings(
                    "transforms", "t",
                    "transforms.t.type", "RegexRouter",
                    "errors.tolerance", "none",
                    "tasks.max", "3",
                    "topic.creation.default.partitions", "1",
                    "producer.override.linger.ms", "5",
                    "header.converter", "org.apache.kafka.connect.converters.ByteArrayConverter")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"acks, 0, kafka.topic", "max.request.size, 500000, max.record.bytes"})
  void aProducerThatWouldLoseMessagesOrStopAtThemIsRefused(String key, String value, String at) {
    assertThat(errors(TestSourceConfig.settings("producer.override." + key, value)))
        .containsOnlyKeys(at);
  }

  @Test
  void anIllegalTopicIsRefused() {
    assertThat(errors(TestSourceConfig.settings(SourceConfig.TOPIC.key(), "a/b")))
        .containsOnlyKeys(SourceConfig.TOPIC.key());
    assertThat(errors(TestSourceConfig.settings(SourceConfig.TOPIC.key(), "a.${nothing}")))
        .containsOnlyKeys(SourceConfig.TOPIC.key());
  }

  @ParameterizedTest
  @ValueSource(strings = {"${meta.queue}", "from.${urn}", "${queue}.${meta.queue}"})
  void aTopicThatMessagesChooseNeedsBoundsAndAWayOut(String topic) {
    assertThat(errors(TestSourceConfig.settings(SourceConfig.TOPIC.key(), topic)))
        .containsOnlyKeys(SourceConfig.TOPIC_ALLOWED);
    for (String any : List.of("*", "**", "*.*", " * ")) {
      assertThat(
              errors(
                  TestSourceConfig.settings(
                      SourceConfig.TOPIC.key(), topic, SourceConfig.TOPIC_ALLOWED, "a," + any)))
          .containsOnlyKeys(SourceConfig.TOPIC_ALLOWED);
    }
    Map<String, String> bounded =
        TestSourceConfig.settings(
            SourceConfig.TOPIC.key(), topic, SourceConfig.TOPIC_ALLOWED, "from.*");
    assertThat(errors(bounded)).isEmpty();
    bounded.put(SourceConfig.POISON_POLICY.key(), "fail");
    assertThat(errors(bounded)).containsOnlyKeys(SourceConfig.POISON_POLICY.key());
  }

  @Test
  void aConfigurationFromBeforeTheBoundsDoesNotStartWithoutThem() {
    assertThatThrownBy(() ->
            connector.start(TestSourceConfig.settings(SourceConfig.TOPIC.key(), "${meta.queue}")))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(SourceConfig.TOPIC_ALLOWED);
    connector.start(TestSourceConfig.settings(SourceConfig.TOPIC.key(), "from.${queue}"));
  }

  @Test
  void aMissingTopicIsRefused() {
    Map<String, String> settings = TestSourceConfig.settings();
    settings.remove(SourceConfig.TOPIC.key());

    assertThat(errors(settings)).containsOnlyKeys(SourceConfig.TOPIC.key());
  }

  /**
   * A stock worker's own converter writes Base64 into a frame of JSON, and the queue is emptied.
   */
  @ParameterizedTest
  @ValueSource(strings = {"", " ", "Json", "org.apache.kafka.connect.json.JsonConverter"})
  void aConverterThatWouldDamageTheBodyIsRefused(String converter) {
    assertThat(errors(TestSourceConfig.settings("value.converter", converter)))
        .containsOnlyKeys("value.converter")
        .extractingByKey("value.converter")
        .asString()
        .contains("org.apache.kafka.connect.converters.ByteArrayConverter");
  }

  /** Where a transform makes a Struct of the body, JSON or Avro is what the user wants. */
  @ParameterizedTest
  @CsvSource({
    "com.babelqueue.connect.transforms.ExtractPayload, true",
    "org.apache.kafka.connect.transforms.HoistField$Value, true",
    "org.apache.kafka.connect.transforms.HoistField$Key, false",
    "org.apache.kafka.connect.transforms.RegexRouter, false",
    "com.babelqueue.connect.transforms.ProjectHeaders, false"
  })
  void theConverterIsTheUsersChoiceWhereATransformChangesTheBody(String type, boolean free) {
    Map<String, List<String>> errors =
        errors(
            TestSourceConfig.settings(
                "transforms", "keep, last",
                "transforms.keep.type", "org.apache.kafka.connect.transforms.Filter",
                "transforms.last.type", type,
                "value.converter", "org.apache.kafka.connect.json.JsonConverter"));

    assertThat(errors.containsKey("value.converter")).isEqualTo(!free);
  }

  @Test
  void aKeyNeedsAConverterToo() {
    assertThat(errors(TestSourceConfig.settings(SourceConfig.KEY.key(), "id")))
        .containsOnlyKeys("key.converter");
  }

  @Test
  void aFailedConnectionIsBlamedOnItsSetting() {
    connector.failure = BrokerException.misconfigured("scripted.queues", "no such queue", null);

    assertThat(errors(TestSourceConfig.settings())).containsOnlyKeys("scripted.queues");
  }

  @Test
  void aMissingChoiceStopsValidationTheConnectorAndItsTasks() {
    Map<String, String> settings = TestSourceConfig.settings("poison.policy", "forward");
    settings.remove("message.format");

    assertThat(errors(settings)).containsOnlyKeys("message.format");
    assertThatThrownBy(() -> connector.start(settings))
        .hasMessageContaining("message.format must be set");
    assertThatThrownBy(() -> new ScriptedTask(new ScriptedBroker(System::nanoTime)).start(settings))
        .hasMessageContaining("message.format must be set");
  }

  @Test
  void aMissingChoiceDoesNotKeepStatusFromTestingTheConnection() {
    connector.failure = BrokerException.misconfigured("scripted.queues", "no such queue", null);
    Map<String, String> settings =
        TestSourceConfig.settings("poison.policy", "forward", CheckKey.TASKS.key(), "bridge");
    settings.remove("message.format");

    assertThat(errors(settings)).containsOnlyKeys("scripted.queues");
  }

  @Test
  void aRefusedConnectionNamesTheWayAroundIt() {
    connector.failure = BrokerException.outage("cannot connect", null);
    assertThat(
            connector
                .validate(TestSourceConfig.settings("connector.class", "ScriptedSource"))
                .configValues())
        .flatMap(ConfigValue::errorMessages)
        .singleElement()
        .asString()
        .contains("cannot connect. ", "validate.connection=false");
  }

  @Test
  void aMissingConverterHidesNoOtherMistake() {
    connector.crossProblem = "scripted.address";
    assertThat(errors(TestSourceConfig.settings("value.converter", "")))
        .containsOnlyKeys("value.converter", "scripted.address");
  }

  @Test
  void anOutageIsBlamedOnTheAddress() {
    connector.failure = BrokerException.outage("cannot connect", null);

    assertThat(errors(TestSourceConfig.settings())).containsOnlyKeys("scripted.address");
  }

  @Test
  void theConnectionIsNotTriedWhenToldSoOrWhenSettingsAreWrong() {
    connector.failure = BrokerException.outage("cannot connect", null);

    assertThat(errors(TestSourceConfig.settings(ConnectionKeys.VALIDATE_CONNECTION.key(), "false")))
        .isEmpty();
    assertThat(errors(TestSourceConfig.settings(SourceConfig.TOPIC.key(), "?")))
        .containsOnlyKeys(SourceConfig.TOPIC.key());
  }

  @Test
  void crossChecksLandOnTheirKey() {
    connector.crossProblem = "scripted.address";

    assertThat(errors(TestSourceConfig.settings())).containsOnlyKeys("scripted.address");
  }

  @Test
  void settingsOfAnIdempotencyStoreThatIsOffAreRefused() {
    assertThat(errors(TestSourceConfig.settings("idempotency.redis.host.and.ports", "127.0.0.1:1")))
        .containsOnlyKeys("idempotency.redis.host.and.ports");
  }

  @Test
  void theIdempotencyStoreIsTriedAfterTheBroker() {
    Map<String, String> settings =
        TestSourceConfig.settings(
            "idempotency.store", "redis", "idempotency.redis.host.and.ports", "127.0.0.1:1");

    assertThat(errors(settings)).containsOnlyKeys("idempotency.store");
    settings.put(ConnectionKeys.VALIDATE_CONNECTION.key(), "false");
    assertThat(errors(settings)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "kafka.bootstrap.servers, none, kafka.bootstrap.servers",
    "idempotency.redis.host.and.ports, redis, idempotency.store"
  })
  void aTimeoutNamesTheServerThatIsSilent(String address, String store, String blamed)
      throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      assertThat(
              errors(
                  TestSourceConfig.settings(
                      address,
                      "127.0.0.1:" + silent.getLocalPort(),
                      "idempotency.store",
                      store,
                      "validate.connection.timeout.ms",
                      "1000")))
          .containsOnlyKeys(blamed)
          .extractingByKey(blamed)
          .asString()
          .contains("the queue broker answered", "1000 ms");
    }
  }

  @Test
  void queuesAreDealtOutInTurn() {
    assertThat(dealt(2, "scripted.queues", "a,b,c")).containsExactly("a,c", "b");
    assertThat(dealt(9, "scripted.queues", "a,b,c")).containsExactly("a", "b", "c");
  }

  @Test
  void severalTasksShareAQueueOnlyWhenConfigured() {
    assertThat(dealt(4, "scripted.queues", "a,b", SourceConfig.CONSUMERS_PER_QUEUE.key(), "2"))
        .containsExactly("a", "a", "b", "b");
    assertThat(dealt(3, "scripted.queues", "a,b", SourceConfig.CONSUMERS_PER_QUEUE.key(), "2"))
        .containsExactly("a,b", "a", "b");
    assertThat(dealt(2, "scripted.queues", "a,b", SourceConfig.CONSUMERS_PER_QUEUE.key(), "2"))
        .containsExactly("a,b", "a,b");
  }

  @ParameterizedTest
  @CsvSource({
    "consumers.per.queue, 2",
    "dropped.records, release",
    "transaction.boundary, interval",
    "max.in.flight.messages, 10001",
    "scripted.queues, 'a,b,a'"
  })
  void exactlyOnceRefusesWhatWouldBreakIt(String key, String value) {
    Map<String, String> settings = TestSourceConfig.settings(envelopesOnly(key, value));
    assertThat(errors(settings)).isEmpty();
    settings.put("exactly.once.support", "required");
    settings.putIfAbsent("transaction.boundary", "connector");

    assertThat(errors(settings)).containsOnlyKeys(key);
  }

  @Test
  void exactlyOnceIsThereForWhoeverAsks() {
    Map<String, String> settings =
        TestSourceConfig.settings(
            envelopesOnly("exactly.once.support", "REQUIRED", "transaction.boundary", "connector"));

    assertThat(errors(settings)).isEmpty();
    assertThat(connector.exactlyOnceSupport(settings)).isEqualTo(ExactlyOnceSupport.SUPPORTED);
    assertThat(connector.canDefineTransactionBoundaries(settings))
        .isEqualTo(ConnectorTransactionBoundaries.SUPPORTED);
  }

  @Test
  void offsetsCanBeResetOrSetToWhatATaskWrites() {
    Map<String, Object> offset = new StoredOffset(57, 56, Instant.EPOCH, List.of("a", "b")).toMap();
    Map<String, String> partition = StoredOffset.partition("orders", 57);

    assertThat(
            connector.alterOffsets(
                TestSourceConfig.settings(), Collections.singletonMap(partition, null)))
        .isTrue();
    assertThat(connector.alterOffsets(TestSourceConfig.settings(), Map.of(partition, offset)))
        .isTrue();
    assertThat(partition).containsExactly(Map.entry("queue", "orders/7"));
    assertThat(offset).containsEntry("messages", "a b").containsEntry("start", 57L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "since", "written", "messages"})
  void anOffsetThatNoTaskWritesIsRefused(String field) {
    Map<String, Object> offset = new StoredOffset(7, 7, Instant.EPOCH, List.of("a")).toMap();
    offset.put(field, field.equals("messages") ? 7 : "yesterday");

    assertThatThrownBy(() ->
            connector.alterOffsets(
                TestSourceConfig.settings(), Map.of(StoredOffset.partition("orders", 7), offset)))
        .isInstanceOf(ConnectException.class);
  }

  private List<String> dealt(int maxTasks, String... settings) {
    connector.start(TestSourceConfig.settings(settings));
    List<String> queues = new ArrayList<>();
    for (Map<String, String> task : connector.taskConfigs(maxTasks)) {
      // As Connect does where the user's list is a placeholder.
      task.put("scripted.queues", "a,b,c");
      TestSourceConfig config = new TestSourceConfig(task);
      assertThat(config.taskId()).isEqualTo(queues.size());
      queues.add(String.join(",", config.queues()));
    }
    return queues;
  }

  private Map<String, List<String>> errors(Map<String, String> settings) {
    Map<String, String> asCommandLine = new HashMap<>(settings);
    asCommandLine.put("cli.check.keys", "true");
    Map<String, List<String>> errors = new TreeMap<>();
    for (ConfigValue value : connector.validate(asCommandLine).configValues()) {
      if (!value.errorMessages().isEmpty()) {
        assertThat(value.errorMessages()).allMatch(message -> message.contains(value.name()));
        errors.put(value.name(), value.errorMessages());
      }
    }
    return errors;
  }
}
