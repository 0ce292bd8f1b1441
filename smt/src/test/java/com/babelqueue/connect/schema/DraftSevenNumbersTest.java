package com.babelqueue.connect.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.schema.internal.SchemaPatterns;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** With {@code keywords=draft-07}, numbers are compared by their exact value. */
class DraftSevenNumbersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"type":["integer","number"],"minimum":0}          | -0.5             | minimum
          {"type":["integer","number"],"maximum":10}         | 10.5             | maximum
          {"type":["integer","number"],"exclusiveMinimum":0} | 0.5              |
          {"type":["integer","number"],"exclusiveMaximum":0} | -0.5             |
          {"exclusiveMinimum":0}                             | 0.0              | exclusiveMinimum
          {"exclusiveMaximum":1.5}                           | 1.50             | exclusiveMaximum
          {"type":"integer","minimum":0}                     | -9e99            | minimum
          {"minimum":1,"maximum":1}                          | 1.0              |
          {"minimum":1,"maximum":1}                          | "text"           |
          {"multipleOf":2}                                   | 9007199254740993 | multipleOf
          {"const":[1.0]}                                    | [1]              |
          {"enum":[1,[{"a":1.50}]]}                          | [{"a":1.5}]      |
          {"enum":[1,[{"a":1.50}]]}                          | [{"a":1}]        | enum
          {"anyOf":[{"enum":[1,[2.0]]},{"enum":[3,[4]]}]}    | [2]              |
          {"const":1}                                        | "1"              | const
          {"uniqueItems":true}                               | [1.5,1.50]       | uniqueItems
          """)
  void comparesExactly(String schema, String value, String violated) throws IOException {
    SchemaViolation violation =
        DraftSevenSchema.ofPayload(tree(schema), new SchemaPatterns())
            .firstViolation(tree(value), value.length());

    assertThat(violation == null ? null : violation.keyword()).isEqualTo(violated);
  }

  @Test
  void aDeepValueMayDifferFromAConstant() throws IOException {
    String value = "[".repeat(900) + "]".repeat(900);

    assertThat(
            DraftSevenSchema.ofPayload(tree("{\"not\":{\"const\":1}}"), new SchemaPatterns())
                .firstViolation(tree(value), value.length()))
        .isNull();
  }

  private static JsonNode tree(String json) throws IOException {
    return JsonTree.read(json.getBytes(UTF_8));
  }
}
