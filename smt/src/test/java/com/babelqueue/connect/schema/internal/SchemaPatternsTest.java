package com.babelqueue.connect.schema.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.schema.DraftSevenSchema;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class SchemaPatternsTest {
  @Test
  void equalPatternsShareTheirCompiledForms() {
    assertThat(CompiledPattern.of("^.{1," + Integer.toString(255) + "}$"))
        .isSameAs(CompiledPattern.of("^.{1,255}$"));
  }

  @Test
  void equalPatternsCountOnce() {
    assertThat(compileSchemas(number -> "^.{1,1000}$")).isEqualTo(300);
  }

  @Test
  void differentPatternsOfAllSchemasAddUpToALimit() {
    assertThatThrownBy(() -> compileSchemas(number -> "^" + number + ".{1,1000}$"))
        .hasMessageContainingAll("over a million", "maxLength");
  }

  /** Compiles 300 schemas of ten patterns each, as one transform does. */
  private static int compileSchemas(IntFunction<String> pattern) {
    SchemaPatterns patterns = new SchemaPatterns();
    int compiled = 0;
    for (; compiled < 300; compiled++) {
      ObjectNode schema = JsonNodeFactory.instance.objectNode();
      for (int field = 0; field < 10; field++) {
        schema
            .withObjectProperty("properties")
            .putObject("f" + field)
            .put("pattern", pattern.apply(10 * compiled + field));
      }
      DraftSevenSchema.ofPayload(schema, patterns);
    }
    return compiled;
  }
}
