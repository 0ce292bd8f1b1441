package com.babelqueue.connect.cli.connector;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.validation.ClusterCheck;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterMismatchTest {
  @ParameterizedTest
  @CsvSource({
    "RedisSink, exactly-once, old:9092, false, consumer.override.bootstrap.servers",
    "ArtemisSink, effectively-once, old:9092, false, consumer.override.bootstrap.servers",
    "PulsarSink, effectively-once, old:9092, true, consumer.override.bootstrap.servers",
    "RedisSink, exactly-once, '', true, consumer.bootstrap.servers",
    "RedisSource, '', '', true, producer.bootstrap.servers"
  })
  void isAWarningUnlessTheTasksAreSureToFail(
      String type, String guarantee, String override, boolean warning, String remedy) {
    ArrayNode result = JsonNodeFactory.instance.arrayNode();
    result.addObject().putObject("value").put("name", ClusterCheck.MISMATCH_KEY);
    ConnectorState connector =
        ConnectorState.ofFile(
            Map.of(
                "name",
                "moved",
                "connector.class",
                type + "Connector",
                "delivery.guarantee",
                guarantee,
                "consumer.override.bootstrap.servers",
                override));

    Problem found = ClusterMismatch.in(result, connector).orElseThrow();

    assertThat(found.isWarning()).isEqualTo(warning);
    assertThat(found.remedy()).contains(remedy);
  }
}
