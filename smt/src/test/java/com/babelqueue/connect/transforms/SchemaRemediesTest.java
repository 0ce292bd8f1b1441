package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the remedy that the refusal of a schema gives. A setting stands after a semicolon. */
class SchemaRemediesTest {
  private static final String FULL = ";schema.types=full";
  private static final String ENUM = "{'type':'enum','name':'E','symbols':['A']}";

  private static RegisteredSchema load(String schemaAndSettings) {
    String[] parts = schemaAndSettings.replace('\'', '"').split(";", -1);
    return new RegisteredSchema(parts[0], Stream.of(parts).skip(1).toArray(String[]::new));
  }

  private static String avro(String type) {
    return "{'type':'record','name':'R','fields':[{'name':'f','type':" + type + "}]}";
  }

  private static String json(String properties) {
    return "{'properties':{" + properties + "}}";
  }

  /** Its property f has 2 to the power of 20 fields. */
  private static String doubling(String f) {
    StringBuilder schema = new StringBuilder("{'properties':{'f':" + f + "},'$defs':{'d20':{}");
    for (int i = 0; i < 20; i++) {
      String next = "{'$ref':'#/$defs/d" + (i + 1) + "'}";
      schema.append(",'d" + i + "':" + json("'a':" + next + ",'b':" + next));
    }
    return schema + "}}";
  }

  static Stream<Arguments> remedies() {
    String text = json("'f':{'type':'string'}");
    String hyphens = json("'f':{'type':'string'},'a-b':{},'a_b':{}");
    String umlauts = json("'f':{'type':'string'},'ä':{},'ö':{}");
    String choice = "{'oneOf':[" + text + "," + json("'g':{}") + "]}";
    String huge = doubling("{'$ref':'#/$defs/d0'}");
    String others = "{'additionalProperties':{'type':'string'},'properties':{'f':{}%s}}" + FULL;
    String api =
        "'openapi':'3.0.3','components':{'schemas':{'F':{'type':'string'},'Order':"
            + json("'f':{'$ref':'#/components/schemas/F'}")
            + "}}}";
    String advice = "\"$ref\": \"#/components/schemas/NAME\"";
    String top = "{" + advice.replace("NAME", "Order") + ",";
    return Stream.of(
        arguments("[" + ENUM + "," + avro("'E'") + "]", "is a list of Avro types", avro(ENUM)),
        arguments("'string'", "use the topic's record", avro("'string'")),
        arguments("[" + text + "]", "must hold one JSON object", text),
        arguments(avro("'E'"), "define it in this file", avro(ENUM)),
        arguments(avro("['string','R']"), "use a JSON Schema", json("'f':{'$ref':'#'}")),
        arguments(avro("'string','default':1"), "remove that default", avro("'string'")),
        arguments("{" + api, advice, top + api),
        arguments("{" + api + FULL, advice, top + api + FULL),
        arguments(hyphens, "or set field.names=keep", hyphens + ";field.names=keep"),
        arguments(hyphens + FULL, "field.names=keep", hyphens + FULL + ";field.names=keep"),
        arguments(hyphens, "remove one", hyphens.replace(",'a_b':{}", "")),
        arguments(umlauts, "set schema.types=full", umlauts + FULL),
        arguments(choice, "set schema.types=full", choice + FULL),
        arguments(
            others.formatted(",'additional_properties':{}"),
            "remove that property",
            others.formatted("")),
        arguments(json("'f':{'$ref':'f.json'}"), "remove the $ref", json("'f':{}")),
        arguments(huge, "the schema {}", doubling("{}")),
        arguments(huge + FULL, "the schema {}", doubling("{}") + FULL));
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("remedies")
  void theRemedyLetsTheValueThrough(String refused, String remedy, String repaired) {
    assertThatThrownBy(() -> load(refused))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(remedy);

    assertThat(load(repaired).parse("{\"f\":\"A\"}").value().toString())
        .matches("Struct\\{f=\"?A\"?}");
  }

  /** Only the worker's file changes; the converter still writes with the topic's own schema. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'null' | make it a union | ['null','string'] | null | null
          {'type':'bytes','logicalType':'big-decimal'} | remove its logicalType | 'bytes' | 'QQ==' | 'A'
          {'type':'fixed','name':'F','size':12,'logicalType':'duration'} | remove its logicalType | {'type':'fixed','name':'F','size':12} | 'AQAAAAAAAAAAAAAA' | [1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]
          """)
  void aRepairedFileStillWritesIntoTheRegisteredSchema(
      String refused, String remedy, String repaired, String value, String read)
      throws IOException {
    assertThatThrownBy(() -> load(avro(refused))).hasMessageContaining(remedy);

    Schema registered = new Schema.Parser().parse(avro(refused).replace('\'', '"'));
    assertThat(load(avro(repaired)).consume(("{'f':" + value + "}").replace('\'', '"'), registered))
        .hasToString(("{'f': " + read + "}").replace('\'', '"'));
  }
}
