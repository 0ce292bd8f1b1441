package com.babelqueue.connect.cli.connector;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigValue;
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
    List<ConfigValue> result = List.of(CheckKey.CLUSTER.answer(true));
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

    Finding found = ValidationFindings.otherCluster(result, connector).orElseThrow();

    assertThat(!found.isProblem()).isEqualTo(warning);
    assertThat(found.remedy()).contains(remedy);
  }
}
