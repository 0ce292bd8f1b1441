package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.ConnectFixture;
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

/** Validation, which names the key at fault, with a real broker to ask. */
@SystemTest
class PulsarSourceConnectorTest {
  private static PulsarTestBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = PulsarTestBroker.shared();
    broker.createQueue("exists");
    broker.admin().createPartitioned("partitioned", 4);
  }

  @AfterAll
  static void closeClient() {
    broker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "pulsar.topic,              x,                      pulsar.topic,             pulsar.topics",
    "pulsar.topics,             missing,                pulsar.topics,            missing",
    "pulsar.topics,             non-persistent://a/b/c, pulsar.topics,            persistent",
    "pulsar.topics.pattern,     x.*,                    pulsar.topics.pattern,    Only one",
    "pulsar.topics.pattern,     '(',                    pulsar.topics.pattern,    expression",
    "pulsar.service.url,        pulsar://127.0.0.1:1,   pulsar.service.url,       cannot connect",
    "pulsar.service.url,        127.0.0.1,              pulsar.service.url,       pulsar://",
    "pulsar.subscription.type,  some,                   pulsar.subscription.type, shared",
    "max.in.flight.messages,    50000,                  max.in.flight.messages,   unacked",
    "pulsar.consumer.nameless,  x,                      pulsar.consumer.nameless, not a supported",
    "pulsar.consumer.priorityLevel, x,                  pulsar.consumer.priorityLevel, value",
    "pulsar.decryption.keys,    orders.pem,             pulsar.decryption.keys,   name",
    "pulsar.decryption.keys,    orders=/nowhere.pem,    pulsar.decryption.keys,   file of key orders",
    "value.converter, org.apache.kafka.connect.json.JsonConverter, value.converter, ByteArray"
  })
  void validationNamesTheKeyAtFault(String key, String value, String fault, String word) {
    List<ConfigErrors> errors = errors("exists", key, value);

    assertThat(errors).singleElement().extracting(ConfigErrors::key).isEqualTo(fault);
    assertThat(errors.getFirst().errors()).anyMatch(message -> message.contains(word));
  }

  @Test
  void validationCreatesNoTopicAndNoSubscription() throws Exception {
    assertThat(
            errors(
                "exists,to-create",
                "pulsar.missing.topics",
                "create",
                "pulsar.subscription.name",
                "looking",
                "pulsar.subscription.type",
                "Exclusive"))
        .isEmpty();

    assertThatThrownBy(() -> broker.admin().stats("to-create")).hasMessageContaining("404");
    assertThat(broker.admin().stats("exists").path("subscriptions").has("looking")).isFalse();
  }

  @Test
  void aBoundIsRefusedThatIsTooSmallForThePartitions() {
    assertThat(errors("partitioned")).isEmpty();
    assertThat(errors("partitioned", "max.in.flight.messages", "10"))
        .singleElement()
        .extracting(ConfigErrors::key)
        .isEqualTo("max.in.flight.messages");
  }

  @Test
  void whatWasEncryptedIsNotRejectedToATopicInPlainText() {
    assertThat(errors("exists", "pulsar.decryption.keys", "a=b", "poison.policy", "reject"))
        .singleElement()
        .extracting(ConfigErrors::key)
        .isEqualTo("pulsar.decryption.keys");
  }

  private static List<ConfigErrors> errors(String topic, String... pairs) {
    Map<String, String> settings = ConnectFixture.sourceSettings(broker, topic, "orders", pairs);
    settings.put("name", "validated");
    return ConfigErrors.of(new PulsarSourceConnector(), settings);
  }
}
