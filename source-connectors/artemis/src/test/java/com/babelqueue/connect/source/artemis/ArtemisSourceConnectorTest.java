package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.survey.QueueFacts.Argument;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What validation says, with a real broker to ask. */
class ArtemisSourceConnectorTest {
  private static ArtemisTestBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = ArtemisTestBroker.start();
    broker.createQueue("orders");
    broker.neverCreateByUse("nowhere");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void theShortestConfigurationIsComplete() {
    Map<String, String> shortest =
        Map.of(
            "artemis.uri", "amqp://localhost",
            "artemis.queues", "a::q, b",
            "kafka.topic", "orders");

    assertThat(new ArtemisSourceConfig(shortest).queues()).containsExactly("a::q", "b");
  }

  @ParameterizedTest
  @CsvSource({
    "artemis.queues, orders::orders",
    "artemis.client.amqp.idleTimeout, 30000",
  })
  void goodSettingsHaveNoErrors(String key, String value) {
    assertThat(blamed(key, value)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "artemis.pasword, x, artemis.pasword",
    "max.in.fligth.messages, 5, max.in.fligth.messages",
    "artemis.queues, ' ', artemis.queues",
    "artemis.queues, 'a,,b', artemis.queues",
    "artemis.queues, 'a,b,a', artemis.queues",
    "artemis.queues, nowhere, artemis.queues",
    "artemis.password, wrong, artemis.password",
    "artemis.uri, amqp://nowhere.invalid:5672, artemis.uri",
    "artemis.uri, 'failover:(amqp://nowhere.invalid:5672)', artemis.uri",
    "artemis.uri, http://localhost, artemis.uri",
    // A listener without TLS waits for more instead of answering.
    "artemis.ssl.enabled, true, artemis.uri",
    "artemis.client.jms.prefetchPolicy.all, 5, artemis.client.jms.prefetchPolicy.all",
    "artemis.client.amqb.idleTimeout, 30000, artemis.client.amqb.idleTimeout",
    "artemis.client.amqp.nosuch, 5, artemis.uri",
    "artemis.client.jms.nosuch, 5, artemis.uri",
    "kafka.topic, no spaces, kafka.topic",
    "value.converter, org.apache.kafka.connect.json.JsonConverter, value.converter"
  })
  void validationNamesTheKeyAtFault(String key, String value, String blamed) {
    assertThat(blamed(key, value)).containsExactly(blamed);
  }

  @Test
  void validationNamesAUserWithoutRightsAndAPortThatNobodyListensOn() throws Exception {
    Map<String, String> login = broker.administrator().login(List.of());
    assertThat(
            blamed(
                "artemis.username",
                login.get("artemis.username"),
                "artemis.password",
                login.get("artemis.password")))
        .containsExactly("artemis.username");
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      proxy.refuse();

      assertThat(blamed("artemis.uri", "amqp://127.0.0.1:" + proxy.port()))
          .containsExactly("artemis.uri");
    }
  }

  @ParameterizedTest
  @CsvSource({"'failover:(%s)', 0", "'failover:(%s,%<s)', 1"})
  void aDescriptionSaysThatItSeesOneOfSeveralHosts(String form, int notes) throws Exception {
    String uri = form.formatted(broker.connection(broker.address()).get("artemis.uri"));
    ArtemisSourceConfig config =
        new ArtemisSourceConfig(
            ClientTimeouts.generous(
                ConnectFixture.sourceSettings(broker, "orders", "orders", "artemis.uri", uri)));
    QueueSurvey named = new QueueSurvey();
    QueueSurvey withoutMatches = new QueueSurvey();

    new ArtemisSourceConnector().describeQueues(config, named);
    new ArtemisQueueListing().explain(config, List.of("elsewhere-*"), withoutMatches);

    assertThat(named.result().unseen())
        .hasSize(notes)
        .allMatch(line -> line.contains("other active nodes"))
        .isEqualTo(withoutMatches.result().unseen());
  }

  @Test
  void aDescriptionHasTheSettingsWhoseEffectKafkaLacks() throws Exception {
    broker.createQueue(
        "prices", "prices", "ANYCAST", Map.of("exclusive", true, "last-value-key", "symbol"));
    broker.configure("prices", Map.of("expiryDelay", 60_000));
    broker.createQueue("single", "single", "ANYCAST", Map.of("max-consumers", 1));
    QueueSurvey survey = new QueueSurvey();

    new ArtemisSourceConnector()
        .describeQueues(
            new ArtemisSourceConfig(
                ClientTimeouts.generous(
                    ConnectFixture.sourceSettings(broker, "orders,prices,single", "orders"))),
            survey);

    assertThat(survey.result().used().map(queue -> queue.knownArguments().toList()))
        .containsExactly(
            List.of(),
            List.of(
                new Argument(Effect.QUEUE_ORDER, "exclusive=true"),
                new Argument(Effect.LAST_VALUE, "last-value-key=symbol"),
                new Argument(Effect.TIME_TO_LIVE, "expiry-delay=60000")),
            List.of(new Argument(Effect.QUEUE_ORDER, "max-consumers=1")));
  }

  private static List<String> blamed(String... pairs) {
    Map<String, String> settings = ConnectFixture.sourceSettings(broker, "orders", "orders", pairs);
    settings.put("name", "test");
    return ConfigErrors.of(new ArtemisSourceConnector(), settings).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
