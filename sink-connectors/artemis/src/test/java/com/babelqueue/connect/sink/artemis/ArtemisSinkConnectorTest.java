package com.babelqueue.connect.sink.artemis;

import static org.assertj.core.api.Assertions.assertThat;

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
class ArtemisSinkConnectorTest {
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
  void goodSettingsHaveNoErrors() {
    assertThat(blamed(Map.of())).isEmpty();
    // Neither entry tries to delay a message on this broker.
    assertThat(blamed(Map.of("headers.set", "x-delay=5,AMQ_SCHEDULED_DELAY="))).isEmpty();
    assertThat(blamed(Map.of("headers.rename", "AMQ_SCHEDULED_DELAY=wait,app-*=x-*"))).isEmpty();
    // Which queues a template means is not known before there are records.
    assertThat(blamed(Map.of("artemis.queue", "${topic}.${meta.queue}.${header.tenant}")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "artemis.quue, x, artemis.quue",
    "artemis.queue, ' ', artemis.queue",
    "artemis.queue, nowhere, artemis.queue",
    "artemis.queue, ${nothing}, artemis.queue",
    "artemis.routing.type, both, artemis.routing.type",
    // An address that is no topic's.
    "artemis.routing.type, multicast, artemis.queue",
    "artemis.group.id, ${nothing}, artemis.group.id",
    "headers.set, _AMQ_SCHED_DELIVERY=${header.due}, headers.set",
    "headers.set, AMQ_SCHEDULED_DELAY=5000, headers.set",
    "headers.set, x-opt-delivery-delay=5000, headers.set",
    "headers.rename, wait=AMQ_SCHEDULED_DELAY, headers.rename",
    "artemis.password, wrong, artemis.password",
    "artemis.uri, amqp://nowhere.invalid:5672, artemis.uri",
    "artemis.uri, http://localhost, artemis.uri",
    "artemis.client.jms.sendTimeout, 5, artemis.client.jms.sendTimeout",
    "artemis.client.amqp.nosuch, 5, artemis.uri"
  })
  void validationNamesTheKeyAtFault(String key, String value, String blamed) {
    assertThat(blamed(Map.of(key, value))).containsExactly(blamed);
  }

  @Test
  void validationNamesAUserWithoutRightsAndAPortThatNobodyListensOn() throws Exception {
    assertThat(blamed(broker.administrator().login(List.of()))).containsExactly("artemis.username");
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      proxy.refuse();

      assertThat(blamed(Map.of("artemis.uri", "amqp://127.0.0.1:" + proxy.port())))
          .containsExactly("artemis.uri");
    }
  }

  private static List<String> blamed(Map<String, String> more) {
    Map<String, String> props = broker.sink("orders", broker.address());
    props.put("name", "test");
    props.put("topics", "orders");
    props.put("artemis.queue.allowed", "orders*");
    props.put("errors.tolerance", "all");
    props.put("errors.deadletterqueue.topic.name", "dead");
    props.putAll(more);
    return ConfigErrors.of(new ArtemisSinkConnector(), props).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
