package com.babelqueue.connect.sink.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What validation says, with a real broker to ask. */
@SystemTest
class PulsarSinkConnectorTest {
  private static PulsarTestBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = PulsarTestBroker.shared();
    broker.createQueue("orders");
  }

  @AfterAll
  static void closeClient() {
    broker.close();
  }

  @Test
  void goodSettingsHaveNoErrors() {
    assertThat(blamed(Map.of())).isEmpty();
    assertThat(blamed(Map.of("pulsar.producer.compressionType", "ZSTD"))).isEmpty();
    assertThat(blamed(Map.of("pulsar.topic", "new", "pulsar.topic.create", "true"))).isEmpty();
  }

  /** Which topics a template means is not known before there are records. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "${meta.queue}",
        "bq-${topic}",
        "public/default/${topic}",
        "persistent://public/default/${topic}",
        "persistent://public/${header.namespace}/${topic}"
      })
  void templatesAreTakenAsTheyAre(String template) {
    assertThat(blamed(Map.of("pulsar.topic", template))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "pulsar.topics, x, pulsar.topics",
    "pulsar.topic, ' ', pulsar.topic",
    "pulsar.topic, a/b, pulsar.topic",
    "pulsar.topic, nowhere, pulsar.topic",
    "pulsar.topic, ${nothing}, pulsar.topic",
    "pulsar.topic, non-persistent://public/default/orders, pulsar.topic",
    "pulsar.topic, non-persistent://public/default/${topic}, pulsar.topic",
    "pulsar.batching, sometimes, pulsar.batching",
    "pulsar.service.url, pulsar://127.0.0.1:1, pulsar.service.url",
    "pulsar.service.url, localhost, pulsar.service.url",
    "pulsar.producer.compressionType, RAR, pulsar.producer.compressionType",
    "pulsar.producer.messageRoutingMode, CustomPartition, pulsar.producer.messageRoutingMode",
    "pulsar.producer.sendTimeoutMs, 1, pulsar.producer.sendTimeoutMs",
    "pulsar.encryption.keys, orders=/nowhere.pem, pulsar.encryption.keys",
    "pulsar.client.nosuch, 1, pulsar.client.nosuch"
  })
  void validationNamesTheKeyAtFault(String key, String value, String blamed) {
    assertThat(blamed(Map.of(key, value))).containsExactly(blamed);
  }

  @Test
  void aClusterThatIsAwayIsNoticedWithATemplateToo() {
    assertThat(
            blamed(
                Map.of("pulsar.topic", "${topic}", "pulsar.service.url", "pulsar://127.0.0.1:1")))
        .containsExactly("pulsar.service.url");
  }

  @Test
  void validationMakesNoTopic() throws Exception {
    blamed(Map.of("pulsar.topic", "unmade", "pulsar.topic.create", "true"));

    assertThat(blamed(Map.of("pulsar.topic", "unmade"))).containsExactly("pulsar.topic");
  }

  private List<String> blamed(Map<String, String> more) {
    Map<String, String> props = broker.sink("orders", broker.address());
    props.put("name", "test");
    props.put("topics", "orders");
    props.put("pulsar.topic.allowed", "orders*");
    props.put("errors.tolerance", "all");
    props.put("errors.deadletterqueue.topic.name", "dead");
    props.putAll(more);
    return ConfigErrors.of(new PulsarSinkConnector(), props).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
