package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ParseJson reads two spellings of one schema alike. */
class SchemaSpellingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"type":"object","properties":{"f":{"type":["string",%s]}}}                 | "null" | null
          {"type":"record","name":"R","fields":[{"name":"f","type":[%s,"string"],"default":null}]} | "null" | null
          {"type":"object","properties":{"f":{"anyOf":[{"type":"number","default":1.5},{"type":"number","default":%s}]}}} | 1.5 | 1.50
          """)
  void givesTheSameRecord(String schema, String usual, String other) {
    assertThat(parse(schema.formatted(other))).isEqualTo(parse(schema.formatted(usual)));
  }

  private static SourceRecord parse(String schema) {
    try (ParseJson<SourceRecord> transform = new ParseJson<>()) {
      transform.configure(Map.of("schema.json", schema, "schema.types", "full"));
      return transform.apply(new SourceRecord(Map.of(), Map.of(), "orders", null, "{}"));
    }
  }
}
