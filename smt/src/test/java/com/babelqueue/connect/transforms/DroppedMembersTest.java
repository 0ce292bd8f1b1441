package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.logging.LoggedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that a Struct does not keep is named in the log or in a refusal. */
class DroppedMembersTest {
  private static final List<String> TYPES = List.of("schema.types=basic", "schema.types=full");
  private static final String OPEN = "{'type':'object','properties':{'Id':{'type':'integer'}}}";
  private static final String CLOSED =
      "{'type':'object','additionalProperties':false,'properties':{'Id':{'type':'integer'}}}";

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static RegisteredSchema load(String schema, String... settings) {
    return new RegisteredSchema(json(schema), settings);
  }

  private static List<String> warnings(RegisteredSchema schema, String... bodies) {
    return LoggedText.of(() -> Stream.of(bodies).forEach(body -> schema.parse(json(body))))
        .lines()
        .filter(line -> line.startsWith("WARN"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CLOSED,
        "{'$ref':'#/definitions/o','definitions':{'o':" + CLOSED + "}}",
        "{'allOf':[" + OPEN + "," + CLOSED + "]}",
        "{'oneOf':[{'type':'null'}," + CLOSED + "]}"
      })
  void aClosedSchemaRefusesABodyOfWhichItKnowsNoMember(String schema) {
    for (String types : TYPES) {
      assertThatThrownBy(() -> load(schema, types).parse(json("{'id':7,'note':null}")))
          .isInstanceOf(DataException.class)
          .hasMessageContainingAll("/id, /note", "additionalProperties");
      assertThat(load(schema, types, "behavior=route").parse(json("{'id':7}")).topic())
          .isEqualTo("orders.dlq");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        CLOSED + "| {} | Struct{}",
        CLOSED + "| {'Id':7,'note':1} | Struct{Id=7}",
        CLOSED + "| {'note':1,'Id':null} | Struct{}",
        OPEN + "| {'id':7} | Struct{}",
        "{'properties':{'o':" + CLOSED + "}} | {'o':{'id':7}} | Struct{o=Struct{}}"
      })
  void anyOtherBodyStillPasses(String schema, String body, String struct) {
    for (String types : TYPES) {
      assertThat(load(schema, types).parse(json(body)).value()).hasToString(struct);
    }
  }

  @Test
  void aPatternOrAnOpenAlternativeMayKnowTheMembers() {
    String patterns = CLOSED.replace("false", "false,'patternProperties':{'^x':{}}");
    String either = "{'oneOf':[" + CLOSED + "," + OPEN + "]}";

    assertThat(warnings(load(patterns), "{'x':1}")).singleElement().asString().contains("/x");
    assertThat(warnings(load(patterns, "schema.types=full"), "{'x':1}")).isEmpty();
    assertThat(warnings(load(either, "schema.types=full"), "{'x':1}")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        OPEN + "| {'id':'canary','note':null} | /id, /note",
        "{'properties':{'Id':{}},'if':{},'then':{'properties':{'vat':{}}}} | {'vat':1} | /vat",
        "{'properties':{'o':" + OPEN + "}} | {'o':{'Id':1,'sku':1}} | /o/sku",
        "{'properties':{'l':{'type':'array','items':"
            + OPEN
            + "}}} | {'l':[{'sku':1},{'sku':2}]} | /l/0/sku",
        OPEN + "| {'canary@example.com':1,'canary\\nWARN':1,'a':1} | /*, /a",
        "{'type':'record','name':'R','fields':[{'name':'a','type':'int','default':1}]} | {'b':1} | /b"
      })
  void oneWarningOrTheErrorNamesTheMembers(String schema, String body, String named) {
    for (String types : TYPES) {
      assertThat(warnings(load(schema, types), body, body))
          .singleElement()
          .asString()
          .contains(": " + named + ". ")
          .doesNotContain("canary");
      assertThatThrownBy(() -> load(schema, types, "unknown.members=fail").parse(json(body)))
          .hasMessageContaining(": " + named + "; ")
          .hasMessageNotContaining("canary");
    }
  }

  @Test
  void aMemberThatLosesItsAvroFieldIsNamed() {
    RegisteredSchema avro =
        load("{'type':'record','name':'R','fields':[{'name':'a_b','type':'int'}]}");

    assertThat(warnings(avro, "{'a-b':1}")).isEmpty();
    assertThat(warnings(avro, "{'a-b':1,'a_b':2}")).singleElement().asString().contains("/a-b");
  }

  @Test
  void aLaterMemberIsNamedAfterAnyNumberOfKeysThatAreData() {
    RegisteredSchema schema = load(OPEN);
    String[] bodies =
        IntStream.range(0, 500).mapToObj("{'%d':1}"::formatted).toArray(String[]::new);

    assertThat(warnings(schema, bodies)).hasSize(1);
    assertThat(warnings(schema, "{'1':1,'late':1}")).singleElement().asString().contains(": /late");
  }

  @Test
  void manyOrHugeNamesFloodNeitherLogNorError() {
    List<String> members = IntStream.range(0, 5_000).mapToObj("'m%d':1"::formatted).toList();
    String wide =
        members.stream().collect(Collectors.joining(",", "{'" + "x".repeat(99_999) + "':1,", "}"));

    assertThat(warnings(load(OPEN), members.stream().map("{%s}"::formatted).toArray(String[]::new)))
        .hasSize(10);
    assertThat(warnings(load(OPEN), wide, wide)).singleElement().asString().hasSizeLessThan(1_000);
    assertThatThrownBy(() -> load(CLOSED).parse(json(wide))).message().hasSizeLessThan(500);
  }

  @Test
  void anEnvelopesMembersAreReportedWithoutTheirNames(@TempDir Path schemas) throws IOException {
    Files.writeString(schemas.resolve("urn%3Aa.json"), json(CLOSED));
    try (ExtractPayload<SourceRecord> extract = new ExtractPayload<>()) {
      extract.configure(Map.of("format", "struct", "schemas.directory", schemas.toString()));

      assertThat(LoggedText.of(() -> extract.apply(envelope("{'Id':1,'canary':1}"))))
          .contains("WARN", "urn.a", "/*")
          .doesNotContain("canary");
      assertThatThrownBy(() -> extract.apply(envelope("{'canary':1}")))
          .hasMessageContaining("additionalProperties")
          .hasMessageNotContaining("canary");
    }
  }

  private static SourceRecord envelope(String data) {
    String meta = "'meta':{'id':'i','lang':'php','schema_version':1},'attempts':0";
    String body = "{'job':'urn:a','trace_id':'t','data':" + data + "," + meta + "}";
    return new SourceRecord(Map.of(), Map.of(), "orders", null, json(body));
  }
}
