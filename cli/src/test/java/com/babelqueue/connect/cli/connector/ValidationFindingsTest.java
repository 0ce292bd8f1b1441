package com.babelqueue.connect.cli.connector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.policy.AllowlistConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigRequest;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigRequest.ClientType;
import org.apache.kafka.connect.connector.policy.NoneConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.health.ConnectorType;
import org.junit.jupiter.api.Test;

class ValidationFindingsTest {
  @Test
  void aMisspelledRequiredSettingIsOneProblem() {
    List<ConfigValue> result =
        new ArrayList<>(
            new ConfigDef()
                .define("rabbitmq.queues", ConfigDef.Type.LIST, ConfigDef.Importance.HIGH, "")
                .define("kafka.topic", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "")
                .validate(Map.of()));
    ConfigValue typo = new ConfigValue("rabbitmq.queue");
    typo.addErrorMessage("Unknown setting rabbitmq.queue; use rabbitmq.queues");
    result.add(typo);

    assertThat(ValidationFindings.in(result, ConnectorState.ofFile(Map.of()), key -> ""))
        .map(finding -> finding.setting())
        .containsExactlyInAnyOrder("rabbitmq.queue", "kafka.topic");
  }

  @Test
  void showsHowToEscapeTheCommaOfAnExistingQueue() {
    ConfigValue queues = new ConfigValue("rabbitmq.queues");
    queues.addErrorMessage("queue Paid does not exist");
    queues.recommendedValues(List.of("Paid\\, Shop", "Sent\\, Shop"));
    ConnectorState source =
        ConnectorState.ofFile(
            Map.of("connector.class", "RabbitMqSource", "rabbitmq.queues", "Paid, Shop"));

    assertThat(ValidationFindings.in(List.of(queues), source, key -> "").getFirst().remedy())
        .contains("Write Paid\\, Shop,");
  }

  @Test
  void namesTheOverrideToRemoveOrToAllow() {
    Map<String, Object> overrides = Map.of("batch.size", "65536");
    List<ConfigValue> result = new ArrayList<>();
    for (ConnectorClientConfigOverridePolicy policy :
        List.of(
            new AllowlistConnectorClientConfigOverridePolicy(),
            new NoneConnectorClientConfigOverridePolicy())) {
      policy.configure(Map.of());
      result.addAll(
          policy.validate(
              new ConnectorClientConfigRequest(
                  "a", ConnectorType.SOURCE, null, overrides, ClientType.PRODUCER)));
    }

    assertThat(ValidationFindings.in(result, ConnectorState.ofFile(Map.of()), key -> ""))
        .map(finding -> finding.remedy())
        .containsExactly(
            "Remove this setting, or add batch.size to the worker's connector.client.config.override.allowlist.",
            "Remove this setting, or allow it with the worker's connector.client.config.override.policy.");
  }

  @Test
  void onlyAMissingClassIsToldToCorrectItsName() {
    ConfigValue type =
        new ConfigDef()
            .define("value.converter", ConfigDef.Type.CLASS, null, ConfigDef.Importance.LOW, "")
            .validate(Map.of("value.converter", "no.Such"))
            .getFirst();
    ConfigValue queue = new ConfigValue("servicebus.queues");
    queue.addErrorMessage("The messaging entity 't/subscriptions/s' could not be found.");

    assertThat(
            ValidationFindings.in(List.of(type, queue), ConnectorState.ofFile(Map.of()), key -> ""))
        .map(finding -> finding.remedy().startsWith("Correct the class name"))
        .containsExactly(true, false);
  }
}
