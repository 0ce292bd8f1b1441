package com.babelqueue.connect.broker.rules;

import static com.babelqueue.connect.broker.rules.Chains.refusals;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.TransformChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The demands that follow from transforms and converters, and which of them stop a start. */
class TransformDemandsTest {
  private static final Map<String, String> WORDS =
      Map.of(
          "@paid", "p.type=ContentMatches p.content=${body.status} p.values=paid",
          "@json", "value.converter=JsonConverter value.converter.schemas.enable=false",
          "@protobuf", "value.converter=io.confluent.connect.protobuf.ProtobufConverter",
          "@parse", "ParseJson unknown.members=fail schema.types=full",
          "@total", "schema.json={'properties':{'total':{'type':'number','multipleOf':0.01}}}",
          "@once", "exactly.once.support=required identical.messages=may-lose");

  private static Map<String, String> connector(String text) {
    String expanded = text;
    for (Map.Entry<String, String> word : WORDS.entrySet()) {
      expanded = expanded.replace(word.getKey(), word.getValue());
    }
    return Chains.connector(expanded);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SqsSource > Filter @paid p.invert=true | predicates.p.missing | no-match
          RabbitMqSource dropped.records=reject > Filter @paid p.invert=TRUE > Filter predicate=p | predicates.p.missing | no-match
          SqsSource poison.policy=reject > org.example.Drop @paid p.invert=true | predicates.p.missing | no-match
          SqsSource poison.policy=reject > org.example.Drop @paid negate=true | predicates.p.missing | no-match
          SqsSource > io.aiven.kafka.connect.transforms.Hash$Value field.name=card | poison.policy | dead-letter-topic
          SqsSource > org.example.BitMaskToFlags | poison.policy | dead-letter-topic
          SqsSource > org.example.MaskField$Value | poison.policy | dead-letter-topic
          SqsSource > Tokenize | poison.policy | dead-letter-topic
          SqsSource > org.apache.kafka.connect.transforms.OfALaterKafka$Value | poison.policy | dead-letter-topic
          SqsSource message.format=babelqueue > TimestampRouter | kafka.timestamp | auto
          ServiceBusSource message.format=babelqueue > ParseJson > InsertField$Value timestamp.field=at | kafka.timestamp | auto
          SqsSource > InsertField$Key timestamp.field=at | kafka.timestamp | auto
          SqsSource message.format=auto > ProjectHeaders > TimestampRouter | kafka.timestamp | auto
          SqsSource @json > @parse @total | value.converter.decimal.format | BASE64
          SqsSource @json > @parse schema.json={'properties':{'lines':{'type':'array','items':{'type':'string','format':'decimal','multipleOf':0.01}}}} | value.converter.decimal.format | BASE64
          SqsSource @json > ParseJson unknown.members=fail schema.json={'type':'record','name':'O','fields':[{'name':'total','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}}]} | value.converter.decimal.format | BASE64
          SqsSource @protobuf > @parse @total | value.converter.optional.for.nullables | false
          RabbitMqSource @once | transaction.boundary | poll
          RabbitMqSource exactly.once.support=required message.format=babelqueue | transaction.boundary | poll
          SqsSource > ExtractField$Value field=data | message.format | auto
          """)
  void demandsInValidationOnlyAndNamesTheFormerValue(String text, String setting, String former) {
    Map<String, String> source = connector(text);

    assertThat(refusals(source))
        .singleElement()
        .extracting(Finding::line)
        .asString()
        .startsWith(setting + " must be set")
        .endsWith("has run without the setting used " + former + ".");
    assertThatCode(() -> DemandRules.enforce(source)).doesNotThrowAnyException();

    source.put(setting, former);
    assertThat(SettingRules.of(new ConnectorSettings(source), false)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SqsSource > Filter @paid",
        "SqsSink > Filter @paid p.invert=true",
        "SqsSource > Filter @paid p.invert=${env:INVERT}",
        "SqsSource > RegexRouter @paid p.invert=true",
        "SqsSource poison.policy=reject > org.example.Drop @paid p.invert=true negate=true",
        "SqsSink > org.example.Hash",
        "SqsSource > ${env:TYPE}",
        "SqsSource > ${file:/etc/a.properties:type}",
        "SqsSource > io.debezium.transforms.ToLogicalTopicRouter",
        "SqsSource > TimestampConverter$Value > Cast$Key > SetSchemaMetadata$Value > HeaderFrom$Key",
        "SqsSource message.format=raw > TimestampRouter",
        "SqsSource message.format=${env:FORMAT} > TimestampRouter",
        "SqsSink message.format=babelqueue > TimestampRouter",
        "SqsSource message.format=babelqueue > InsertField$Value static.field=a",
        "SqsSource message.format=babelqueue > ProjectHeaders timestamp=created_at > TimestampRouter",
        "SqsSource @json > @parse schema.json={'description':'decimal','properties':{'total':{'type':'number'}}}",
        "SqsSource @json > ParseJson unknown.members=fail @total",
        "SqsSource @json > @parse schema.file=/only/on/the/worker.json",
        "SqsSource value.converter=JsonConverter > @parse @total",
        "SqsSink @protobuf > @parse @total",
        "SqsSource @protobuf value.converter.wrapper.for.nullables=true > @parse @total",
        "SqsSource value.converter=org.example.ProtobufConverter > @parse @total",
        "SqsSource @once",
        "RabbitMqSource @once rabbitmq.stream.offset=first",
        "RabbitMqSource @once rabbitmq.stream.offset=${env:OFFSET}",
        "RabbitMqSource exactly.once.support=requested"
      })
  void demandsNothingWhereTheSettingDecidesNothingOrIsUnknown(String text) {
    assertThat(refusals(connector(text))).isEmpty();
  }

  @Test
  void knowsAllOurTransformsAndKafkas() {
    List<String> types = new ArrayList<>();
    for (Transformation<?> transform : ServiceLoader.load(Transformation.class)) {
      types.add(transform.getClass().getName());
    }

    assertThat(
            new ConnectorSettings(connector("SqsSource > " + String.join(" > ", types)))
                .transforms()
                .steps())
        .noneMatch(TransformChain.Step::isForeign)
        .map(TransformChain.Step::name)
        .contains("ParseJson", "Filter");
  }

  @Test
  void takesAnUnknownAliasForAnotherProjectsTransform() {
    assertThat(new ConnectorSettings(connector("SqsSource > Merge")).transforms().keepsTopic())
        .isFalse();
    assertThat(new ConnectorSettings(connector("SqsSource > ToStruct")).transforms().keepsTopic())
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "SqsSource > org.example.Hash > MaskField$Value fields=card, poison.policy",
    "SqsSource > MaskField$Key fields=card, poison.policy",
    "SqsSource > ExtractField$Value field=data > RouteByUrn, message.format"
  })
  void aKnownTransformStopsTheStartAlsoBesideAGuess(String text, String setting) {
    assertThatThrownBy(() -> DemandRules.enforce(connector(text)))
        .hasMessageStartingWith(setting + " must be set");
  }

  @Test
  void aSourceStillStartsWhenItsSchemaFileChanges(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("order.json");
    Map<String, String> source = connector("SqsSource @json > @parse");
    source.put("transforms.t1.schema.file", file.toString());
    Files.writeString(file, "{\"properties\": {\"id\": {}}}");
    assertThat(refusals(source)).isEmpty();

    Files.writeString(
        file,
        """
        {"properties": {"job": {}, "total": {"type": "number", "multipleOf": 0.01}}}\
        """);

    assertThatCode(() -> DemandRules.enforce(source)).doesNotThrowAnyException();
    assertThat(DemandRules.missing(new ConnectorSettings(source)))
        .containsExactly("message.format", "value.converter.decimal.format");
  }

  @Test
  void listsAllInOneErrorAndOffersOnlyWhatSuitsEveryNewSource() {
    Map<String, String> source =
        connector(
            "RabbitMqSource @once @json > Filter @paid p.invert=true > @parse @total"
                + " > org.example.Hash > TimestampRouter");

    assertThat(refusals(source))
        .singleElement()
        .extracting(Finding::cause)
        .asString()
        .startsWith(
            "transaction.boundary and poison.policy and predicates.p.missing and kafka.timestamp"
                + " and value.converter.decimal.format must be set");
    assertThat(new StarterSettings(new ConnectorSettings(source), "a", Set.of()).lines())
        .containsEntry("transaction.boundary", "connector")
        .containsEntry("value.converter.decimal.format", "NUMERIC")
        .doesNotContainKeys("poison.policy", "predicates.p.missing", "kafka.timestamp");
  }

  @Test
  void theRemedyForANegatedFilterNamesMissingToo() {
    assertThat(refusals(connector("SqsSource > Filter @paid negate=true")))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("predicates.p.invert=true", "predicates.p.missing");
  }
}
