package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transforms and converters that can never work together are refused, and only those. */
class ConverterRulesTest {

  /** Transforms are separated by &gt;, and each is followed by its settings. */
  private static Map<String, String> settings(String chain, String value, String header) {
    Map<String, String> props =
        new HashMap<>(
            Map.of(
                "value.converter",
                value,
                "header.converter",
                header,
                "key.converter",
                "ByteArray"));
    List<String> aliases = new ArrayList<>();
    for (String step : chain.split(" > ", -1)) {
      String alias = "t" + aliases.size();
      aliases.add(alias);
      for (String pair : ("type=" + step).split(" ", -1)) {
        props.put("transforms." + alias + "." + pair.split("=", -1)[0], pair.split("=", -1)[1]);
      }
    }
    props.put("transforms", String.join(",", aliases));
    return props;
  }

  private static List<String> blamed(List<Finding> found) {
    return found.stream().map(Finding::setting).distinct().toList();
  }

  @ParameterizedTest
  @CsvSource({
    "StringConverter, topics=a, true",
    "JsonConverter, topics=a value.converter.schemas.enable=false, true",
    "JsonConverter, topics=a, false",
    "ByteArrayConverter, topics=a, false",
    "StringConverter, topics=a value.converter.converter.encoding=ISO-8859-1, false",
    "JsonConverter, topics=a value.converter.schemas.enable=false transforms=t0, false",
    "StringConverter, kafka.topic=a, false"
  })
  void notesAConverterThatMayChangeABodyWhichNothingNeedsDecoded(
      String converter, String more, boolean noted) {
    Map<String, String> props = settings("MaskField$Value", converter, "ByteArray");
    props.remove("transforms");
    for (String pair : more.split(" ", -1)) {
      props.put(pair.split("=", -1)[0], pair.split("=", -1)[1]);
    }

    assertThat(SettingRules.of(new ConnectorSettings(props), false))
        .filteredOn(finding -> finding.severity() == Finding.Severity.NOTE)
        .hasSize(noted ? 1 : 0)
        .allSatisfy(note -> assertThat(note.line()).contains(converter, "ByteArrayConverter"));
  }

  @ParameterizedTest
  @CsvSource({
    "Filter, errors.tolerance=all, ''",
    "Filter, errors.tolerance=all dropped.records=settle, dropped.records",
    "Filter, errors.tolerance=all dropped.records=release, ''",
    "Filter, errors.tolerance=all topics=a, errors.tolerance",
    "'', errors.tolerance=all topics=a value.converter=com.example.Glue, errors.tolerance",
    "Filter, errors.tolerance=all topics=a errors.deadletterqueue.topic.name=b, ''",
    "ParseJson behavior=route > com.example.Mask, a=b, transforms.t1.type",
    "ParseJson behavior=route > com.example.Mask predicate=p, a=b, ''",
    "ParseJson behavior=route > Filter predicate=p, a=b, transforms.t1.type",
    "ParseJson behavior=route > Filter predicate=p, predicates.p.type=ContentMatches, ''",
    "ParseJson behavior=route > MaskField$Value, a=b, ''",
    "ParseJson schema.types=full, value.converter=AWSKafkaAvroConverter, transforms.t0.schema.unions",
    "ParseJson schema.types=full schema.unions=glue, value.converter=AWSKafkaAvroConverter, ''",
    "ParseJson, value.converter=AWSKafkaAvroConverter value.converter.schemaName=a, value.converter.schemaName",
    "com.example.Mask, value.converter=StringConverter, value.converter",
    "com.example.Mask, value.converter=StringConverter topics=a, ''",
    "com.example.Mask > Cast$Value spec=string, value.converter=StringConverter, ''",
    "ParseJson > ValueToKey > io.debezium.transforms.ToLogicalTopicRouter, topics=a, transforms.t2.type",
    "HoistField$Key > io.debezium.transforms.ToLogicalTopicRouter, kafka.key=id key.converter=StringConverter, key.converter",
    "io.debezium.transforms.outbox.EventRouter, topics=a, transforms.t0.type",
    "Cast$Value spec=string, topics=a, transforms.t0.type",
    "ParseJson > SetSchemaMetadata$Value, a=b, transforms.t1.type",
    "io.debezium.transforms.ToLogicalTopicRouter, kafka.key=id, transforms.t0.type",
    "ParseJson behavior=route > MaskField$Value, topics=a, transforms.t1.type"
  })
  void warnsOfWhatMayCostRecords(String chain, String more, String warned) {
    Map<String, String> props = settings(chain, "ByteArray", "ByteArray");
    if (chain.isEmpty()) {
      props.remove("transforms");
    }
    for (String pair : more.split(" ", -1)) {
      props.put(pair.split("=", -1)[0], pair.split("=", -1)[1]);
    }

    assertThat(String.join(" ", blamed(ConverterRules.warnings(new ConnectorSettings(props)))))
        .isEqualTo(warned);
  }

  @ParameterizedTest
  @CsvSource({
    "io.debezium.converters.BinaryDataConverter, false",
    "io.apicurio.registry.utils.converter.AvroConverter, true",
    "org.apache.kafka.connect.json.JsonConverter, true"
  })
  void withoutTransformsOnlyAKnownFormatIsTyped(String converter, boolean typed) {
    assertThat(Converters.isTyped(new ConnectorSettings(Map.of("value.converter", converter))))
        .isEqualTo(typed);
  }

  @ParameterizedTest
  @CsvSource({
    "org.apache.kafka.connect.transforms.InsertHeader, ByteArray, ByteArray, transforms.t0.type",
    "com.babelqueue.connect.transforms.ProjectHeaders, ByteArray, ByteArray, transforms.t0.header.type",
    "ProjectHeaders header.type=BYTES, ByteArray, String, transforms.t0.header.type",
    "ExtractPayload headers=false, ByteArray, ByteArray, value.converter",
    "ParseJson, ByteArray, ByteArray, value.converter",
    "ParseJson, String, ByteArray, value.converter",
    "ParseJson, io.confluent.connect.protobuf.ProtobufConverter, ByteArray, value.converter",
    "ExtractField$Value, Json, ByteArray, transforms.t0.type",
    "ParseJson > ValueToKey, Json, ByteArray, key.converter"
  })
  void aSourceThatCannotWorkIsRefused(String chain, String value, String header, String key) {
    Map<String, String> props = settings(chain, value, header);
    assertThat(blamed(ConverterRules.source(new ConnectorSettings(props)))).containsExactly(key);
  }

  @ParameterizedTest
  @CsvSource({
    "InsertHeader, ByteArray, String",
    "ProjectHeaders header.type=bytes, ByteArray, ByteArray",
    "ReconcileAttempts write=body, ByteArray, ByteArray",
    "InsertHeader > com.example.HeadersToBytes, ByteArray, ByteArray",
    "ParseJson > MaskField$Value, Json, ByteArray",
    "ParseJson > WrapPayload, ByteArray, ByteArray",
    "ParseJson schema.file=a, io.confluent.connect.protobuf.ProtobufConverter, ByteArray",
    "com.example.Decode > ExtractField$Value, ByteArray, ByteArray"
  })
  void aSourceThatCanWorkPasses(String chain, String value, String header) {
    assertThat(blamed(ConverterRules.source(new ConnectorSettings(settings(chain, value, header)))))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "MaskField$Value, ByteArray, 1",
    "MaskField$Value, Json, 0",
    "ProjectHeaders, ByteArray, 0"
  })
  void aSinksTransformsMustMatchWhatItsConverterReads(String chain, String value, int errors) {
    assertThat(
            blamed(ConverterRules.sink(new ConnectorSettings(settings(chain, value, "ByteArray")))))
        .hasSize(errors);
  }
}
