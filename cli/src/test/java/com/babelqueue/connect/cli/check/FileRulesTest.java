package com.babelqueue.connect.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileRulesTest {
  @ParameterizedTest
  @CsvSource({"'',1", "other,1", "'other, unwanted',0", "${env:PREDICATES},0"})
  void aPredicateThatIsNotListedIsAProblem(String listed, int problems) {
    Map<String, String> settings =
        Map.of(
            "connector.class",
            "RabbitMqSource",
            "transforms",
            "drop",
            "transforms.drop.type",
            "org.apache.kafka.connect.transforms.Filter",
            "transforms.drop.predicate",
            "unwanted",
            "predicates",
            listed,
            "predicates.unwanted.type",
            "org.apache.kafka.connect.transforms.predicates.RecordIsTombstone");

    assertThat(FileRules.in(new ConnectorFile.Entry(settings, ConnectorFile.Form.JSON, "")))
        .filteredOn(Finding::isProblem)
        .extracting(Finding::setting)
        .isEqualTo(Collections.nCopies(problems, "transforms.drop.predicate"));
  }
}
