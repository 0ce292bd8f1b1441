package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Validation names the key at fault, and every task gets the same settings and its number. */
class BridgeSinkConnectorTest {
  private final ScriptedConnector connector = new ScriptedConnector();

  @Test
  void goodSettingsHaveNoErrors() {
    assertThat(
            errors(
                "topics", "orders",
                "errors.tolerance", "all",
                "errors.deadletterqueue.topic.name", "orders.dlq",
                "consumer.override.max.poll.records", "100",
                "value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({", false", "read_committed, false", "read_uncommitted, true"})
  void aGuaranteeNeedsNoIsolationLevelButRefusesTheWrongOne(String level, boolean refused) {
    String key = "consumer.override.isolation.level";
    Map<String, String> settings = TestSinkConfig.settings("delivery.guarantee", "exactly-once");
    if (level != null) {
      settings.put(key, level);
    }
    Config result = new Config(new ArrayList<>());
    ConfigErrors problems = new ConfigErrors(result);

    DeliveryRules.run(new TestSinkConfig(settings), SinkConfig.Delivery.EXACTLY_ONCE, problems);

    assertThat(ConfigErrors.in(result).stream().anyMatch(value -> value.name().equals(key)))
        .isEqualTo(refused);
  }

  @Test
  void aMistypedSettingNamesTheNearestKnownOne() {
    assertThat(errors("null.value", "skip"))
        .containsOnlyKeys("null.value")
        .extractingByKey("null.value")
        .asString()
        .contains("null.values");
  }

  @ParameterizedTest
  @CsvSource({
    "orders.*, true",
    "'(orders|bills)\\..+', true",
    "'orders-[a-z]+', false",
    "*-orders, false",
    "'(?!.*\\.(dlq|retry\\.\\d+)$)orders.*', false"
  })
  void aPatternThatAlsoFitsDeadLettersIsRefused(String regex, boolean refused) {
    Map<String, List<String>> errors =
        errors(
            "topics.regex",
            regex,
            "kafka.bootstrap.servers",
            "here:1",
            "validate.connection",
            "false",
            "key.converter",
            "org.apache.kafka.connect.converters.ByteArrayConverter",
            "value.converter",
            "org.apache.kafka.connect.converters.ByteArrayConverter",
            "header.converter",
            "org.apache.kafka.connect.converters.ByteArrayConverter");

    assertThat(errors.keySet()).isEqualTo(refused ? Set.of("topics.regex") : Set.of());
  }

  @Test
  void aTemplateWithAnUnknownVariableIsRefused() {
    assertThat(errors(TestSinkConfig.DESTINATION, "q.${nothing}"))
        .containsOnlyKeys(TestSinkConfig.DESTINATION);
  }

  @Test
  void whatAnErrorRepeatsStaysOnItsLine() {
    String forged = "a\nb\u001b[2K";
    connector.failure = BrokerException.outage("no answer but " + forged, null);

    assertThat(errors(TestSinkConfig.DESTINATION, "${" + forged).values())
        .singleElement()
        .asString()
        .contains("a\\u000ab\\u001b[2K");
    assertThat(errors().values()).singleElement().asString().contains("a\\u000ab\\u001b[2K");
  }

  @ParameterizedTest
  @CsvSource({
    "value.converter, org.apache.kafka.connect.converters.LongConverter",
    "value.converter, ''",
    "value.converter, Long",
    "header.converter, Simple",
    "key.converter, ''",
    "header.converter, ''",
    "header.converter, org.apache.kafka.connect.storage.SimpleHeaderConverter",
    "consumer.override.enable.auto.commit, true"
  })
  void whatWouldChangeOrLoseWhatIsReadIsRefused(String setting, String value) {
    assertThat(errors(setting, value)).containsOnlyKeys(setting);
  }

  @Test
  void crossChecksLandOnTheirKey() {
    connector.crossProblem = "scripted.address";

    assertThat(errors()).containsOnlyKeys("scripted.address");
  }

  @Test
  void aFailedConnectionIsBlamedOnItsSettingAndAnOutageOnTheAddress() {
    connector.failure =
        BrokerException.misconfigured(TestSinkConfig.DESTINATION, "no such queue", null);
    assertThat(errors()).containsOnlyKeys(TestSinkConfig.DESTINATION);

    connector.failure = BrokerException.outage("cannot connect", null);
    assertThat(errors()).containsOnlyKeys("scripted.address");
  }

  @Test
  void tiersWithoutAClusterToWriteToAreRefused() {
    assertThat(errors(SinkConfig.RETRY_TIERS.key(), "5s,30s"))
        .containsOnlyKeys(SinkConfig.RETRY_TIERS.key())
        .extractingByKey(SinkConfig.RETRY_TIERS.key())
        .asString()
        .contains("kafka.bootstrap.servers");
  }

  @Test
  void tiersAreReadInAnyOrderAndNotTwice() {
    assertThat(
            errors(
                withKafka(
                    SinkConfig.RETRY_TIERS.key(),
                    "30m,5s, 30s ,5m",
                    SinkConfig.DEAD_LETTER_TOPIC.key(),
                    "dead.${topic}",
                    "kafka.client.security.protocol",
                    "SSL")))
        .isEmpty();
    assertThat(errors(withKafka(SinkConfig.RETRY_TIERS.key(), "5s,5000ms")))
        .containsOnlyKeys(SinkConfig.RETRY_TIERS.key());
    assertThat(errors(withKafka(SinkConfig.MAX_ATTEMPTS.key(), "0")))
        .containsOnlyKeys(SinkConfig.MAX_ATTEMPTS.key());
  }

  @Test
  void deadLetterTopicsThatKafkaRefusesAreRefused() {
    assertThat(errors(SinkConfig.DEAD_LETTER_TOPIC.key(), "dead letters of ${topic}"))
        .containsOnlyKeys(SinkConfig.DEAD_LETTER_TOPIC.key());
    assertThat(errors(SinkConfig.DEAD_LETTER_TOPIC.key(), "${meta.queue}.dlq"))
        .containsOnlyKeys(SinkConfig.DEAD_LETTER_TOPIC.key());
    assertThat(errors(withKafka("topics", "a, dead", SinkConfig.DEAD_LETTER_TOPIC.key(), "dead")))
        .containsOnlyKeys(SinkConfig.DEAD_LETTER_TOPIC.key());
  }

  @Test
  void aQueueThatRecordsChooseNeedsBoundsAndAWayOut() {
    String[] chosen = {TestSinkConfig.DESTINATION, "q.${key}"};
    assertThat(errors(withKafka(chosen))).containsOnlyKeys(TestSinkConfig.ALLOWED);
    assertThat(errors(chosen)).containsOnlyKeys(TestSinkConfig.ALLOWED, TestSinkConfig.DESTINATION);
    String[] bounded = {chosen[0], chosen[1], TestSinkConfig.ALLOWED, "q.*"};
    assertThat(errors(withKafka(bounded))).isEmpty();
    assertThat(errors(bounded)).containsOnlyKeys(TestSinkConfig.DESTINATION);
    assertThat(
            errors(
                chosen[0],
                chosen[1],
                TestSinkConfig.ALLOWED,
                "q.*",
                "errors.tolerance",
                "all",
                "errors.deadletterqueue.topic.name",
                "dead"))
        .isEmpty();
    assertThatThrownBy(() -> connector.start(TestSinkConfig.settings(chosen)))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(TestSinkConfig.ALLOWED);
  }

  @Test
  void whatDeadLettersRestOnCannotBeSetForTheClient() {
    assertThat(errors(withKafka("kafka.client.acks", "0"))).containsOnlyKeys("kafka.client.acks");
    assertThat(errors(withKafka("kafka.bootstrap.server", "other:9092")))
        .containsOnlyKeys("kafka.bootstrap.server");
  }

  @Test
  void aConverterThatChangesBytesIsRefusedWhereRecordsAreCarriedOn() {
    assertThat(
            errors(
                SinkConfig.MAX_ATTEMPTS.key(),
                "3",
                "kafka.bootstrap.servers",
                "kafka:9092",
                "value.converter",
                "org.apache.kafka.connect.storage.StringConverter"))
        .containsOnlyKeys("value.converter");
  }

  @ParameterizedTest
  @CsvSource({
    "value.converter, retry.tiers, 5s",
    "key.converter, retry.tiers, 5s",
    "value.converter, dead.letter.topic, errors",
    "value.converter, kafka.bootstrap.servers, kafka:9092"
  })
  void whatNeedsTheBytesOfARecordIsRefusedWithBothSettings(
      String converter, String setting, String value) {
    Map<String, List<String>> errors =
        errors(withKafka(converter, "com.example.AvroConverter", setting, value));

    assertThat(errors).containsOnlyKeys(converter);
    assertThat(errors.get(converter)).singleElement().asString().startsWith(setting + " needs ");
  }

  @Test
  void aDecodingConverterKeepsItsDeadLettersInConnectsQueue() {
    String[] settings =
        withKafka(
            "value.converter", "org.apache.kafka.connect.json.JsonConverter",
            "errors.tolerance", "all",
            "errors.deadletterqueue.topic.name", "errors");

    assertThat(errors(settings)).isEmpty();
  }

  @Test
  void aClusterThatCannotBeReachedIsBlamedOnItsOwnSetting() {
    assertThat(
            errors(
                withKafka(
                    "validate.connection", "true",
                    "kafka.bootstrap.servers", "127.0.0.1:1",
                    "kafka.client.default.api.timeout.ms", "200",
                    "kafka.client.request.timeout.ms", "200")))
        .containsOnlyKeys("kafka.bootstrap.servers");
  }

  @Test
  void aStoreThatCannotBeReachedIsNotTheBrokersFault() {
    assertThat(
            errors(
                "idempotency.store", "redis",
                "idempotency.redis.host.and.ports", "127.0.0.1:1"))
        .containsOnlyKeys("idempotency.store");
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
                  address,
                  "127.0.0.1:" + silent.getLocalPort(),
                  "idempotency.store",
                  store,
                  "validate.connection.timeout.ms",
                  "1000"))
          .containsOnlyKeys(blamed)
          .extractingByKey(blamed)
          .asString()
          .contains("the queue broker answered", "1000 ms");
    }
  }

  @Test
  void settingsOfAStoreThatIsNotUsedAreRefused() {
    assertThat(errors("idempotency.redis.host.and.ports", "127.0.0.1:1"))
        .containsOnlyKeys("idempotency.redis.host.and.ports");
    assertThat(errors("idempotency.store", "memory", "idempotency.ttl.ms", "60000")).isEmpty();
  }

  @Test
  void everyTaskGetsTheSettingsAndItsNumber() {
    connector.start(TestSinkConfig.settings("topics", "orders"));

    List<Map<String, String>> tasks = connector.taskConfigs(3);

    assertThat(tasks).hasSize(3).allSatisfy(task -> assertThat(task).containsKey("topics"));
    assertThat(tasks.stream().map(task -> new TestSinkConfig(task).taskId()))
        .containsExactly(0, 1, 2);
  }

  /** Settings of a connector that writes to Kafka, which is not tried unless told so. */
  private static String[] withKafka(String... settings) {
    String bytes = "org.apache.kafka.connect.converters.ByteArrayConverter";
    return Stream.concat(
            Stream.of(
                "kafka.bootstrap.servers", "kafka:9092",
                "validate.connection", "false",
                "key.converter", bytes,
                "value.converter", bytes,
                "header.converter", bytes),
            Stream.of(settings))
        .toArray(String[]::new);
  }

  private Map<String, List<String>> errors(String... settings) {
    Map<String, String> asCommandLine = new HashMap<>(TestSinkConfig.settings(settings));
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

  private static final class ScriptedConnector extends BridgeSinkConnector {
    private BrokerException failure;
    private String crossProblem;

    @Override
    public ConfigDef config() {
      return TestSinkConfig.DEFINITION;
    }

    @Override
    public Class<? extends Task> taskClass() {
      return BridgeSinkTask.class;
    }

    @Override
    protected SinkConfig configure(Map<String, String> props) {
      return new TestSinkConfig(props);
    }

    @Override
    protected void crossCheck(SinkConfig parsed, ConfigErrors problems) {
      if (crossProblem != null) {
        problems.add(crossProblem, "does not fit");
      }
    }

    @Override
    protected void tryConnection(SinkConfig parsed) throws BrokerException {
      if (failure != null) {
        throw failure;
      }
    }

    @Override
    protected String addressSetting() {
      return "scripted.address";
    }
  }
}
