package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What ActiveMQ Classic cannot do is refused before a task finds out. */
@SystemTest
class ClassicValidationTest {
  private static ClassicTestBroker broker;

  @BeforeAll
  static void start() {
    broker = ClassicTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "artemis.queues, orders-*, artemis.queues",
    "artemis.queues, queue://orders,",
    "artemis.queues, topic://orders, artemis.queues",
    "artemis.subscription, to-kafka, artemis.subscription",
    "artemis.password, wrong, artemis.password",
    "artemis.selector, region =, artemis.selector",
    "artemis.selector, region = 'eu',",
    "poison.policy, reject, artemis.dead.letter.address.exists"
  })
  void validationNamesTheKeyAtFault(String key, String value, String blamed) {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(broker, "orders", "orders", key, value);
    settings.put("name", "test");

    assertThat(ConfigErrors.of(new ArtemisSourceConnector(), settings))
        .extracting(ConfigErrors::key)
        .isEqualTo(blamed == null ? List.of() : List.of(blamed));
  }
}
