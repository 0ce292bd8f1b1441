package com.babelqueue.connect.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.cli.connector.ConnectorFile;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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

    assertThat(
            FileRules.in(new ConnectorFile.Entry(settings, ConnectorFile.Form.JSON, "", List.of())))
        .filteredOn(Finding::isProblem)
        .extracting(Finding::setting)
        .isEqualTo(Collections.nCopies(problems, "transforms.drop.predicate"));
  }

  private static Stream<Finding> ofTransform(String connector, String more) {
    Map<String, String> settings = new HashMap<>();
    String all =
        "message.format=raw transforms=t t.type=com.babelqueue.connect.transforms.ParseJson"
            + " value.converter=JsonConverter value.converter.schemas.enable=false connector.class=";
    for (String pair : (all + connector + " " + more).split(" ", -1)) {
      String[] parts = pair.replaceFirst("^t\\.", "transforms.t.").split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    return FileRules.in(new ConnectorFile.Entry(settings, ConnectorFile.Form.JSON, "", List.of()))
        .stream();
  }

  @ParameterizedTest
  @CsvSource({
    "org.example.TableSinkConnector, t.behavior=route, 1",
    "org.example.Tables, topics=a t.type=ValidatePayload t.behavior=ROUTE, 1",
    "org.example.TableSinkConnector, t.behavior=fail, 0",
    "org.example.TableSinkConnector, t.type=org.example.Check t.behavior=route, 0",
    "org.example.TableSourceConnector, t.behavior=route, 0",
    "RabbitMqSink, t.behavior=route, 0"
  })
  void warnsThatAnotherProjectsSinkGetsRoutedRecords(String connector, String more, int warnings) {
    assertThat(ofTransform(connector, more))
        .hasSize(warnings)
        .allMatch(found -> found.severity() == Finding.Severity.WARNING)
        .allMatch(found -> found.line().contains("transforms.t.behavior=fail"));
  }

  @ParameterizedTest
  @CsvSource({
    "RabbitMqSource, t.schema.file=a.json t.schema.types=full, 1",
    "org.example.FileSourceConnector, t.schema.file=a.json t.schema.types=FULL, 1",
    "RabbitMqSource, t.schema.file=a.avsc, 1",
    "org.example.FileSourceConnector, 't.schema.json={\"properties\":{\"a\":{\"type\":\"number\",\"multipleOf\":0.01}}} t.schema.types=full', 1",
    "org.example.FileSourceConnector, t.schema.json={\"properties\":{\"a\":{}}} t.schema.types=full, 0",
    "RabbitMqSource, t.schema.file=a.json, 0",
    "RabbitMqSource, t.schema.file=a.avsc value.converter.decimal.format=numeric, 0",
    "RabbitMqSource, t.schema.file=a.avsc value.converter.schemas.enable=true, 0",
    "RabbitMqSource, t.schema.file=a.avsc value.converter=AvroConverter, 0",
    "RabbitMqSink, t.schema.file=a.avsc, 0"
  })
  void warnsOfDecimalsInBase64(String connector, String more, int warnings) {
    assertThat(ofTransform(connector, more + " t.unknown.members=drop"))
        .hasSize(warnings)
        .allMatch(found -> found.severity() == Finding.Severity.WARNING)
        .allMatch(found -> found.line().contains("value.converter.decimal.format=NUMERIC"));
  }
}
