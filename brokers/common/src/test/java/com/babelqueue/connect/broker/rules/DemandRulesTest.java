package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DemandRulesTest {
  private static final String PARSE = "RabbitMqSource t=ParseJson t.schema.file=order.json";

  /** Reads a connector's class, and then its settings; {@code t} is its one transform. */
  private static Map<String, String> connector(String words) {
    String[] split = words.split(" +", -1);
    Map<String, String> settings = new HashMap<>(Map.of(Keys.CLASS, split[0] + "Connector"));
    for (int i = 1; i < split.length; i++) {
      String[] entry = split[i].split("=", 2);
      if (entry[0].equals("t")) {
        settings.put("transforms", "t");
        settings.put("transforms.t.type", entry[1]);
      } else {
        settings.put(entry[0].replaceFirst("^t\\.", "transforms.t."), entry[1]);
      }
    }
    return settings;
  }

  private static List<Finding> refusals(String words) {
    return SettingRules.of(new ConnectorSettings(connector(words)), false).stream()
        .filter(finding -> finding.severity() == Finding.Severity.REFUSAL)
        .toList();
  }

  private static String error(String words) {
    assertThat(refusals(words)).hasSize(1);
    return refusals(words).getFirst().line();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SqsSource t=com.babelqueue.connect.transforms.ExtractPayload | message.format | auto
          RabbitMqSink t=com.babelqueue.connect.transforms.RouteByUrn | message.format | babelqueue
          RabbitMqSink t=InsertHeader t.predicate=p predicates.p.type=UrnMatches | message.format | auto
          RabbitMqSource t=ReplaceField$Value t.include=id | poison.policy | reject
          RabbitMqSource envelope.accept.empty.list=true | message.format | babelqueue
          SqsSink envelope.accept.nonconforming=true | message.format | babelqueue
          ArtemisSource kafka.key=none poison.sdk.format=true | message.format | babelqueue
          PulsarSink poison.policy=forward | message.format | raw
          RabbitMqSource kafka.key=data.customer | message.format | babelqueue
          RabbitMqSource kafka.key=group kafka.key.fallback=data.customer | message.format | auto
          ReinjectSink mode=redrive | message.format | babelqueue
          SqsSource sqs.queues=bills,orders.fifo | kafka.key | none
          SqsSource sqs.queues=*.fifo poison.policy=reject t=org.example.MaySetKeys | kafka.key | group
          ServiceBusSource servicebus.sessions.enabled=true | kafka.key | group
          PulsarSource pulsar.subscription.name=s pulsar.subscription.type=Key_Shared | kafka.key | group
          RabbitMqSource exactly.once.support=required transaction.boundary=poll | identical.messages | may-duplicate
          RedisSource redis.list.push=left exactly.once.support=required transaction.boundary=poll message.format=raw | identical.messages | may-lose
          ArtemisSource kafka.key=none exactly.once.support=required transaction.boundary=poll message.format=auto | identical.messages | may-lose
          SqsSource t=ParseJson t.schema.file=order.avsc | transforms.t.unknown.members | drop
          SqsSource t=ParseJson t.schema.json={} | transforms.t.unknown.members | fail
          SqsSource message.format=auto t=ExtractPayload t.format=struct | transforms.t.unknown.members | fail
          RabbitMqSource t=org.apache.kafka.connect.transforms.MaskField$Value | poison.policy | reject
          RabbitMqSource t=ReplaceField$Value t.exclude=card | poison.policy | dead-letter-topic
          SqsSource t=MaskField$Key | poison.policy | fail
          """)
  void demandsAChoiceInValidationAndAtTheStart(String words, String setting, String choice) {
    assertThat(refusals(words)).extracting(Finding::setting).containsExactly(setting);
    assertThat(error(words)).startsWith(setting + " must be set").containsPattern(choice + "[ ,]");
    assertThatThrownBy(() -> DemandRules.enforce(connector(words)))
        .isInstanceOf(ConfigException.class)
        .hasMessage(error(words));

    String chosen = words + " " + setting + "=" + choice;
    assertThat(refusals(chosen)).isEmpty();
    assertThatCode(() -> DemandRules.enforce(connector(chosen))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RabbitMqSource t=ExtractField$Value t.field=data
          RabbitMqSource poison.policy=reject t=MaskField$Value t.fields=id,data.card
          RabbitMqSource t=ParseJson t.schema.json={"properties":{"job":{}}} t.unknown.members=drop
          SqsSource t=Filter t.predicate=p predicates.p.type=ContentMatches predicates.p.content=${header.bq-job}
          RabbitMqSource t=ParseJson t.schema.json={"$ref":"#/$defs/e","$defs":{"e":{"allOf":[{"properties":{"meta":{}}}]}}} t.unknown.members=drop
          RabbitMqSource t=ParseJson t.schema.json={"type":"record","fields":[{"name":"data"}]} t.unknown.members=drop
          SqsSource t=Filter t.predicate=p predicates.p.type=ContentMatches predicates.p.content=${body.urn}
          SqsSource t=Filter t.predicate=p predicates.p.type=ContentMatches predicates.p.content=${body.attempts}
          SqsSource poison.policy=reject t=org.example.Filter t.filter.condition=$[?(@.job)]
          SqsSource poison.policy=reject t=org.example.CipherField t.field_config=[{"name":"data.card"}]
          RabbitMqSource t=ParseJson t.schema.json={"fields":[{"name":"payload","aliases":["data"]}]} t.unknown.members=drop
          RabbitMqSource t=ParseJson t.schema.json={"required":["urn"]} t.unknown.members=drop
          """)
  void demandsTheFormatForAnEnvelopesNamesOnlyInValidation(String words) {
    assertThat(error(words)).startsWith("message.format must be set");
    assertThatCode(() -> DemandRules.enforce(connector(words))).doesNotThrowAnyException();
    assertThat(refusals(words + " message.format=auto")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SqsSource sqs.queues=orders,bills*",
        "SqsSource sqs.queues=orders.fifo t=ValueToKey",
        "SqsSink sqs.queue=orders.fifo t=MaskField$Value",
        "SqsSource exactly.once.support=required",
        "RabbitMqSource exactly.once.support=required transaction.boundary=poll message.format=babelqueue",
        "RabbitMqSource exactly.once.support=required transaction.boundary=poll message.format=${env:FORMAT}",
        "RabbitMqSource exactly.once.support=required rabbitmq.stream.offset=first",
        "RedisSource exactly.once.support=required redis.queue.type=stream",
        "RedisSource exactly.once.support=required redis.queue.type=${env:TYPE}",
        "ArtemisSource kafka.key=none envelope.accept.empty.list=false poison.sdk.format=false",
        "RabbitMqSource t=ParseJson",
        "RabbitMqSource message.format=auto t=ReconcileAttempts t.write=body t.header.type=bytes",
        "RabbitMqSource t=ExtractField$Value t.field=metadata",
        "RabbitMqSource poison.policy=reject t=MaskField$Value t.fields=data_source",
        "RabbitMqSource poison.policy=reject t=org.example.Filter t.filter.condition=$[?(@.id=='urn:isbn:1')]",
        "RabbitMqSource t=RegexRouter t.regex=data t.replacement=job",
        "RabbitMqSource t=InsertHeader t.predicate=p predicates.p.type=HasHeaderKey predicates.p.name=bq-error-reason",
        "RabbitMqSink t=ExtractField$Value t.field=data",
        "RabbitMqSink t=ParseJson t.schema.file=order.json t.behavior=drop t.unknown.members=fail",
        "RabbitMqSource t=ReplaceField$Value t.renames=a:b",
        "ReinjectSink t=ProjectHeaders",
        "PulsarSink pulsar.topic=orders"
      })
  void demandsNothingWhereOneValueIsRight(String words) {
    assertThat(refusals(words)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ProjectHeaders", "AnnotateDeadLetter", "ExtractPayload"})
  void demandsAHeaderConverterBesideBinaryHeaders(String transform) {
    String text = "RabbitMqSource message.format=auto t=" + transform;
    String bytes = text + " t.header.type=bytes";

    assertThat(error(bytes)).startsWith("header.converter must be set").contains("ByteArray");
    assertThatThrownBy(() -> DemandRules.enforce(connector(bytes))).hasMessage(error(bytes));
    assertThat(refusals(bytes + " header.converter=ByteArrayConverter")).isEmpty();
    assertThat(refusals(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"_,fields=meta_user", "-,fields=data-card", "__,renames=data__card:card"})
  void demandsTheFormatForFlattenedMembersOfAnEnvelope(String delimiter, String naming) {
    Map<String, String> source =
        connector("RabbitMqSource poison.policy=reject t=MaskField$Value t." + naming);
    source.put("transforms", "flat,t");
    source.put("transforms.flat.type", "org.apache.kafka.connect.transforms.Flatten$Value");
    source.put("transforms.flat.delimiter", delimiter);

    assertThat(DemandRules.missing(new ConnectorSettings(source)))
        .containsExactly("message.format");
  }

  @ParameterizedTest
  @CsvSource({
    "'hoist,flat,t',msg_data_card,message.format",
    "'hoist,flat,t',msg_metadata_size,''",
    "'flat,t',user_data_card,''"
  })
  void allowsAPrefixBeforeAMemberOnlyWithHoistField(String chain, String field, String missing) {
    Map<String, String> source =
        connector("RabbitMqSource poison.policy=reject t=MaskField$Value t.fields=" + field);
    source.put("transforms", chain);
    source.put("transforms.hoist.type", "org.apache.kafka.connect.transforms.HoistField$Value");
    source.put("transforms.flat.type", "org.apache.kafka.connect.transforms.Flatten$Value");
    source.put("transforms.flat.delimiter", "_");

    assertThat(String.join(",", DemandRules.missing(new ConnectorSettings(source))))
        .isEqualTo(missing);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'properties':{'plan':{'enum':['voice','data']}}}",
        "{'properties':{'employee':{'properties':{'job':{}}}}}",
        "{'type':'record','namespace':'data','fields':[{'name':'id'}]}",
        "{'fields':[{'name':'employee','type':{'fields':[{'name':'job'}]}}]}"
      })
  void demandsNoFormatForASchemaWithAnEnvelopesWordElsewhere(String schema) {
    String source = "RabbitMqSource t=ParseJson t.unknown.members=drop t.schema.json=";

    assertThat(refusals(source + schema.replace('\'', '"'))).isEmpty();
  }

  @Test
  void readsASchemaThatIsNestedAsDeeplyAsTheParserAllows() {
    String source = "RabbitMqSource t=ParseJson t.unknown.members=drop t.schema.json=";

    assertThat(refusals(source + "[".repeat(995) + "]".repeat(995))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16"})
  void demandsTheFormatForASchemaFileOfEnvelopes(String encoding, @TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("schema.json");
    Map<String, String> source = connector("RabbitMqSource t=ParseJson t.unknown.members=drop");
    source.put("transforms.t.schema.file", file.toString());
    Charset charset = Charset.forName(encoding);

    Files.writeString(file, "// Jobs\n{\"properties\": {\"job\": {},}}", charset);
    assertThat(DemandRules.missing(new ConnectorSettings(source)))
        .containsExactly("message.format");

    Files.writeString(file, "{\"title\": \"A job's data\", \"properties\": {\"id\": {}}}", charset);
    assertThat(DemandRules.missing(new ConnectorSettings(source))).isEmpty();
  }

  @Test
  void listsAllThatIsMissingInOneError() {
    assertThat(error("SqsSource sqs.queues=a.fifo poison.sdk.format=true t=MaskField$Value"))
        .startsWith("message.format and kafka.key and poison.policy must be set")
        .contains("Choose message.format: ", "Choose kafka.key: ", "Choose poison.policy: ")
        .contains("also needs key.converter", "reject, which is recommended");
  }

  @Test
  void doesNotOfferTheGroupAsKeyOfACompactedTopic() {
    assertThat(
            error(
                "SqsSource sqs.queues=a.fifo kafka.topic=a topic.creation.default.cleanup.policy=compact"))
        .contains("The topic is compacted")
        .doesNotContain("group keeps");
  }

  @Test
  void demandsAKeyOnceAWildcardMatchesAFifoQueue() {
    ConnectorSettings source = new ConnectorSettings(connector("SqsSource sqs.queues=a*"));

    assertThat(DemandRules.ofMatches(source, List.of("a1"))).isEmpty();
    assertThat(DemandRules.ofMatches(source, List.of("a1", "a2.fifo")).map(Finding::setting))
        .contains("kafka.key");
  }

  @Test
  void saysThatFailingRoutesTheOmittedMembers() {
    assertThat(error(PARSE + " t.behavior=route")).contains("omits on purpose");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PARSE + " t.behavior=drop t.unknown.members=fail",
        "PulsarSource kafka.key=none pulsar.subscription.name=s pulsar.consumer.readCompacted=true"
      })
  void refusesAChoiceThatIsNeverRight(String words) {
    assertThatThrownBy(() -> DemandRules.enforce(connector(words))).hasMessage(error(words));
  }
}
