package com.babelqueue.connect.sink.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.broker.survey.SurveyResult;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.ServiceBusServer;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What users read about their settings before a task starts. */
class ServiceBusSinkConnectorTest {
  private static ServiceBusEmulator emulator;
  private static ServiceBusTestBroker broker;

  private static String nowhere;

  private final ServiceBusSinkConnector connector = new ServiceBusSinkConnector();

  @BeforeAll
  static void loadClasses() {
    emulator = ServiceBusEmulator.start();
    broker = ServiceBusTestBroker.on(emulator);
    nowhere = emulator.connectionString(new InetSocketAddress("localhost", 1));
    // The SDK's first connection loads some thousand, and validation waits 5 s only.
    broker.createQueue("first");
    broker.send("first", List.of("any"));
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "servicebus.entity, ${nothing}",
    "servicebus.entity, ${topic",
    "servicebus.entity, ''",
    "servicebus.entity, /orders/",
    "servicebus.entity, events/subscriptions/all",
    "servicebus.session.id, ${nothing}",
    "servicebus.partition.key, ${nothing}",
    "servicebus.batch.bytes, 2000000",
    "servicebus.proxy.url, http://proxy:3128",
    "servicebus.proxy.password, alone",
    "servicebus.time.to.live.ms, 0",
    "servicebus.time.to.live.ms, 4294967296",
    "servicebus.time.to.live.ms, ${key}s",
    "headers.types, total",
    "headers.types, total:money",
    "servicebus.send.concurrency, 0",
    "servicebus.operation.timeout.ms, 5",
    "servicebus.entty, orders"
  })
  void aBadSettingIsReportedAtItsKey(String key, String value) {
    assertThat(errors(key, value)).containsOnlyKeys(key);
  }

  @Test
  void aSessionIsAPartitionKeyByItself() {
    assertThat(
            errors("servicebus.session.id", "${key}", "servicebus.partition.key", "${meta.queue}"))
        .containsOnlyKeys("servicebus.partition.key");
    assertThat(errors("servicebus.session.id", "${key}", "servicebus.partition.key", "${key}"))
        .isEmpty();
  }

  @Test
  void aKeyThatIsGoodForOneEntityNeedsThatEntity() {
    String string = nowhere + "EntityPath=orders;";

    assertThat(errors("servicebus.connection.string", string)).isEmpty();
    assertThat(errors("servicebus.connection.string", string, "servicebus.entity", "others"))
        .containsOnlyKeys("servicebus.entity");
    assertThat(errors("servicebus.connection.string", string, "servicebus.entity", "${topic}"))
        .containsOnlyKeys("servicebus.entity");
  }

  @Test
  void validationLooksForTheEntityAtTheBroker() {
    broker.createQueue("validated");
    emulator.createTopic("events");

    assertThat(connected("servicebus.entity", "validated")).isEmpty();
    assertThat(connected("servicebus.entity", "events")).isEmpty();
    assertThat(connected("servicebus.entity", "${meta.queue}")).isEmpty();
    assertThat(connected("servicebus.entity", "not-there")).containsOnlyKeys("servicebus.entity");
    assertThat(
            connected(
                "servicebus.connection.string",
                ServiceBusServer.connectionString(broker.address(), "stranger", "any")))
        .containsOnlyKeys("servicebus.connection.string");
    assertThat(connected("servicebus.connection.string", nowhere))
        .containsOnlyKeys("servicebus.connection.string");
  }

  @Test
  void validationFindsOutThatAQueueHasSessions() {
    broker.createQueue("by-session", EntityOptions.standard().withSessions());

    assertThat(connected("servicebus.entity", "by-session", "message.format", "babelqueue"))
        .containsOnlyKeys("servicebus.session.id");
    assertThat(connected("servicebus.entity", "by-session", "servicebus.session.id", "${key}"))
        .isEmpty();
    assertThat(
            connected(
                "servicebus.entity",
                "by-session",
                "message.format",
                "babelqueue",
                "servicebus.connection.string",
                ServiceBusServer.connectionString(
                    broker.address(), ServiceBusEmulator.KEY_NAME + "-Send", "any")))
        .as("without the right to receive nobody can tell")
        .isEmpty();
  }

  @Test
  void effectivelyOnceNeedsDuplicateDetectionAsFarAsTheBrokerTells() {
    broker.createQueue("forgetful");
    broker.createQueue("detecting", EntityOptions.standard().withDuplicateDetection());
    Map<String, String> once =
        Map.of(
            "delivery.guarantee",
            "effectively-once",
            "consumer.override.isolation.level",
            "read_committed",
            "validate.connection.timeout.ms",
            "30000",
            "servicebus.management.url",
            broker.managementUrl());
    String maySend =
        ServiceBusServer.connectionString(
            broker.address(), ServiceBusEmulator.KEY_NAME + "-Send", "any");

    assertThat(errors(once, "servicebus.entity", "detecting")).isEmpty();
    assertThat(errors(once, "servicebus.entity", "forgetful"))
        .containsOnlyKeys("delivery.guarantee");
    assertThat(
            errors(once, "servicebus.entity", "forgetful", "servicebus.connection.string", maySend))
        .isEmpty();

    Map<String, String> checked =
        settings(once, "servicebus.entity", "forgetful", "servicebus.connection.string", maySend);
    for (String part : List.of("key", "value", "header")) {
      checked.put(part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    }
    checked.put(CheckKey.WARNINGS.key(), "true");
    assertThat(PluginFindings.in(connector.validate(checked).configValues()))
        .map(Finding::cause)
        .contains(
            "Cannot check whether forgetful has duplicate detection, which delivery.guarantee needs");
  }

  @Test
  void describesATopicWithItsSubscriptions() throws Exception {
    emulator.createTopic("described");
    assertThat(subscriptions("described")).isEmpty();

    emulator.createSubscription("described", "audit", EntityOptions.standard());
    emulator.createSubscription("described", "billing", EntityOptions.standard().withSessions());
    assertThat(subscriptions("described")).containsExactly("billing true", "audit false");
  }

  /** Each with whether it has sessions. */
  private List<String> subscriptions(String topic) throws Exception {
    Map<String, String> props =
        settings(
            Map.of("servicebus.management.url", broker.managementUrl()),
            "servicebus.entity",
            topic);
    QueueSurvey survey = new QueueSurvey();
    connector.describeQueues(
        new ServiceBusSinkConfig(ClientTimeouts.generous(props)), List.of(topic), survey);
    SurveyResult result = survey.result();
    assertThat(result.unseen()).isEmpty();
    return result.used().findFirst().orElseThrow().subscriptions.stream()
        .map(subscription -> subscription.name + " " + subscription.sessions)
        .toList();
  }

  private Map<String, List<String>> errors(String... pairs) {
    return errors(Map.of(ConnectionKeys.VALIDATE_CONNECTION.key(), "false"), pairs);
  }

  private Map<String, List<String>> connected(String... pairs) {
    return errors(Map.of(), pairs);
  }

  /** Errors by key, of settings that are good but for the pairs given. */
  private Map<String, List<String>> errors(Map<String, String> more, String... pairs) {
    return ConfigErrors.byKey(connector, settings(more, pairs));
  }

  private Map<String, String> settings(Map<String, String> more, String... pairs) {
    Map<String, String> props = broker.sink("orders", broker.address());
    props.putAll(more);
    props.put("name", "test");
    props.put("topics", "orders");
    props.put("servicebus.entity.allowed", "orders*");
    props.put("errors.tolerance", "all");
    props.put("errors.deadletterqueue.topic.name", "dead");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return props;
  }
}
