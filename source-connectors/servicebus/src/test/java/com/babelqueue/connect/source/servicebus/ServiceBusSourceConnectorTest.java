package com.babelqueue.connect.source.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.survey.QueueFacts.Argument;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.ServiceBusServer;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceBusSourceConnectorTest {
  private static final String CONNECTION =
      "Endpoint=sb://shop.servicebus.windows.net/;SharedAccessKeyName=n;SharedAccessKey=k";

  private final ServiceBusSourceConnector connector = new ServiceBusSourceConnector();

  @Test
  void connectionStringOrNamespaceIsEnough() {
    assertThat(errors()).isEmpty();
    assertThat(
            errors(
                "servicebus.connection.string",
                null,
                "servicebus.namespace",
                "shop.servicebus.windows.net"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "none",
      value = {
        "servicebus.connection.string         | none               | servicebus.connection.string",
        "servicebus.connection.string         | Endpoint=sb://h/   | servicebus.connection.string",
        "servicebus.namespace                 | sb://h/            | servicebus.namespace",
        "servicebus.namespace                 | h                  | servicebus.namespace",
        "servicebus.managed.identity.client.id| x                  |"
            + " servicebus.managed.identity.client.id",
        "servicebus.transport                 | udp                | servicebus.transport",
        "servicebus.queues                    | ''                 | servicebus.queues",
        "servicebus.queues                    | my orders          | servicebus.queues",
        "servicebus.queues                    | a,b,A              | servicebus.queues",
        "servicebus.queues                    | t/subscriptions/   | servicebus.queues",
        "servicebus.prefetch                  | -1                 | servicebus.prefetch",
        "servicebus.prefetch                  | 129                | servicebus.prefetch",
        "servicebus.lock.duration.ms          | 300001             | servicebus.lock.duration.ms",
        "servicebus.sessions.max.concurrent   | 0                  |"
            + " servicebus.sessions.max.concurrent",
        "servicebus.queue                     | orders             | servicebus.queue",
        "kafka.topic                          | no good            | kafka.topic"
      })
  void aBadSettingIsReportedAtTheKeyAtFault(String key, String value, String fault) {
    assertThat(errors(key, value)).containsOnlyKeys(fault);
  }

  @Test
  void aSessionIsNotHeldLongerThanItsLock() {
    assertThat(
            errors(
                "servicebus.sessions.enabled", "true",
                "servicebus.lock.duration.ms", "5000",
                "servicebus.session.idle.timeout.ms", "5000"))
        .containsOnlyKeys("servicebus.session.idle.timeout.ms");
  }

  @Test
  void oneTaskReadsNoMoreQueuesThanAConnectionServes() {
    String queues =
        IntStream.range(0, 2_500).mapToObj(i -> "q" + i).collect(Collectors.joining(","));

    assertThat(errors("servicebus.queues", queues).get("servicebus.queues"))
        .anyMatch(error -> error.contains("raise tasks.max"));
    assertThat(errors("servicebus.queues", queues, "tasks.max", "2")).isEmpty();
  }

  @Test
  void aLockDurationInSecondsIsRefused() {
    assertThat(errors("servicebus.lock.duration.ms", "30"))
        .containsOnlyKeys("servicebus.lock.duration.ms");
  }

  @Test
  void aDeadLetterIsNotRejectedAgain() {
    assertThat(errors("servicebus.queues", "orders/$DeadLetterQueue")).isEmpty();
    assertThat(errors("servicebus.queues", "orders/$DeadLetterQueue", "poison.policy", "reject"))
        .containsOnlyKeys("servicebus.queues");
  }

  @Test
  void anApplicationNeedsAllThatItLogsInWith() {
    assertThat(errors("servicebus.client.secret", "any"))
        .containsOnlyKeys(
            "servicebus.client.secret", "servicebus.tenant.id", "servicebus.client.id");
  }

  @Test
  void aKeyForOneEntityReadsNoOther() {
    assertThat(errors("servicebus.connection.string", CONNECTION + ";EntityPath=bills"))
        .containsOnlyKeys("servicebus.queues");
    assertThat(errors("servicebus.connection.string", CONNECTION + ";EntityPath=orders")).isEmpty();
  }

  @Test
  void validationLooksAtTheQueuesOfTheBroker() {
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      broker.createQueue("plain");
      broker.createQueue("by-session", EntityOptions.standard().withSessions());
      // The SDK's first connection loads some thousand classes, and validation waits 5 s only.
      broker.send("plain", List.of("any"));
      String there = broker.connection(broker.address()).get("servicebus.connection.string");

      assertThat(connected(there, "plain", "false")).isEmpty();
      assertThat(connected(there, "by-session", "true")).isEmpty();
      assertThat(connected(there, "plain", "true")).containsExactly("servicebus.sessions.enabled");
      assertThat(connected(there, "by-session", "false"))
          .containsExactly("servicebus.sessions.enabled");
      assertThat(connected(there, "missing", "false")).containsExactly("servicebus.queues");
      for (String refused :
          List.of(
              ServiceBusServer.connectionString(broker.address(), "stranger", "any"),
              ServiceBusServer.connectionString(new InetSocketAddress("localhost", 1), "a", "b"))) {
        assertThat(connected(refused, "plain", "false"))
            .containsExactly("servicebus.connection.string");
      }
    }
  }

  @Test
  void aTopicOrAShortPathGetsTheFormOfASubscription() {
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(emulator)) {
      emulator.createTopic("events");
      emulator.createSubscription("events", "to-kafka", EntityOptions.standard());
      String there = broker.connection(broker.address()).get("servicebus.connection.string");

      for (String name : List.of("events", "events/to-kafka")) {
        assertThat(
                errors(
                        "servicebus.connection.string", there,
                        "servicebus.queues", name,
                        "validate.connection", "true")
                    .get("servicebus.queues"))
            .singleElement()
            .asString()
            .contains(name, "TOPIC/subscriptions/NAME")
            .doesNotContain("$management", "CREDIT", "validate.connection");
      }
    }
  }

  @Test
  void validationTakesNoSessionFromATask() throws Exception {
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      broker.createQueue("held", EntityOptions.standard().withSessions());
      broker.send("held", new ServiceBusMessage("one").setSessionId("only"));
      String there = broker.connection(broker.address()).get("servicebus.connection.string");
      try (OpenReceiver task = OpenReceiver.of(broker, "held")) {
        Delivery held = task.receiveOne();

        assertThat(connected(there, "held", "false"))
            .containsExactly("servicebus.sessions.enabled");
        assertThat(connected(there, "held", "true")).isEmpty();

        assertThat(task.get().accept(List.of(held))).isEmpty();
      }
    }
  }

  private Set<String> connected(String connection, String queue, String sessions) {
    return errors(
            "servicebus.connection.string",
            connection,
            "servicebus.queues",
            queue,
            "servicebus.sessions.enabled",
            sessions,
            ConnectionKeys.VALIDATE_CONNECTION.key(),
            "true")
        .keySet();
  }

  @Test
  void queuesAreDealtOutToTasks() {
    connector.start(props("servicebus.queues", "a,b,t/subscriptions/s"));

    List<Map<String, String>> tasks = connector.taskConfigs(2);

    assertThat(tasks)
        .extracting(task -> task.get("servicebus.queues"))
        .containsExactly("a,t/subscriptions/s", "b");
    assertThat(connector.taskClass()).isEqualTo(ServiceBusSourceTask.class);
  }

  /** Errors by key, of settings that are good but for the pairs given. */
  @Test
  void aDescriptionHasSessionsAndALimitedTimeToLive() {
    try (ServiceBusTestBroker broker = ServiceBusTestBroker.on(ServiceBusEmulator.start())) {
      EntityOptions sessions = EntityOptions.standard().withSessions();
      broker.createQueue("lasting", sessions);
      broker.createQueue("expiring", sessions.withTimeToLive(Duration.ofMinutes(5)));
      Map<String, String> settings = props();
      settings.putAll(broker.source("lasting,expiring", broker.address()));
      settings.putAll(broker.lookups());
      QueueSurvey survey = new QueueSurvey();

      connector.describeQueues(new ServiceBusSourceConfig(settings), survey);

      Argument order = new Argument(Effect.GROUP_ORDER, "RequiresSession=true");
      assertThat(survey.result().used().map(queue -> queue.knownArguments().toList()))
          .containsExactly(
              List.of(order),
              List.of(order, new Argument(Effect.TIME_TO_LIVE, "DefaultMessageTimeToLive=PT5M")));
    }
  }

  private Map<String, List<String>> errors(String... pairs) {
    return ConfigErrors.byKey(connector, props(pairs));
  }

  private static Map<String, String> props(String... pairs) {
    Map<String, String> props = new HashMap<>();
    props.put("name", "test");
    props.put("connector.class", ServiceBusSourceConnector.class.getName());
    props.put("servicebus.connection.string", CONNECTION);
    props.put(ServiceBusSourceConfig.QUEUES.key(), "orders");
    props.put(SourceConfig.TOPIC.key(), "orders");
    props.put(SourceConfig.KEY.key(), "none");
    props.put(ConnectionKeys.VALIDATE_CONNECTION.key(), "false");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    props.values().removeIf(java.util.Objects::isNull);
    return props;
  }
}
