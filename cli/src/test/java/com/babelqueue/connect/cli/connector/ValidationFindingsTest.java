package com.babelqueue.connect.cli.connector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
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
  void onlyAMissingClassIsToldToCorrectItsName() {
    ConfigValue type =
        new ConfigDef()
            .define("value.converter", ConfigDef.Type.CLASS, null, ConfigDef.Importance.LOW, "")
            .validate(Map.of("value.converter", "no.Such"))
            .get(0);
    ConfigValue queue = new ConfigValue("servicebus.queues");
    queue.addErrorMessage("The messaging entity 't/subscriptions/s' could not be found.");

    assertThat(
            ValidationFindings.in(List.of(type, queue), ConnectorState.ofFile(Map.of()), key -> ""))
        .map(finding -> finding.remedy().startsWith("Correct the class name"))
        .containsExactly(true, false);
  }
}
