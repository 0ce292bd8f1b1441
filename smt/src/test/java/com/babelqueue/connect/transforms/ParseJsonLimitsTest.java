package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.envelope.HeaderText;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small bodies and schemas that would fill the heap or the stack. */
class ParseJsonLimitsTest {
  private static final String TEXT = "{'type':'string'}";

  @ParameterizedTest
  @ValueSource(strings = {"basic", "full"})
  void manyEmptyItemsOfAWideSchemaAreADeadLetter(String types) {
    ParseJson<SourceRecord> parse = parser(types, listOf(200, TEXT), Map.of());

    SourceRecord refused = parse.apply(emptyItems(300_000));

    assertThat(refused.topic()).isEqualTo("orders.dlq");
    assertThat(header(refused, "bq-error-reason")).isEqualTo("record_too_large");
    assertThat(header(refused, "bq-error-detail")).contains("max.absent.fields=1048576");
    assertThat(parse.apply(emptyItems(3)).value()).isInstanceOf(Struct.class);
  }

  @Test
  void theSettingIsTheLimit() {
    ParseJson<SourceRecord> parse =
        parser("basic", listOf(2, TEXT), Map.of("max.absent.fields", "6"));

    assertThat(parse.apply(emptyItems(3)).topic()).isEqualTo("orders");
    assertThat(parse.apply(emptyItems(4)).topic()).isEqualTo("orders.dlq");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'string'", "['string','null']"})
  void aDefaultCountsByItsLength(String type) {
    String field = "{'type':%s,'default':'%s'}".formatted(type, "x".repeat(1_000));
    ParseJson<SourceRecord> parse = parser("full", listOf(1, field), Map.of());

    assertThat(parse.apply(emptyItems(1_000)).topic()).isEqualTo("orders");
    assertThat(parse.apply(emptyItems(2_000)).topic()).isEqualTo("orders.dlq");
  }

  @ParameterizedTest
  @CsvSource({
    "basic,1001,0",
    "full,1001,0",
    "basic,3000,0",
    "full,3000,0",
    "basic,500,60",
    "full,500,60"
  })
  void aSchemaThatIsTooDeepIsRefused(String types, int references, int levelsEach) {
    assertThatThrownBy(() -> parser(types, chain(references, levelsEach), Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("schema.json", "at most 1000 $ref");
  }

  @ParameterizedTest
  @ValueSource(strings = {"basic", "full"})
  void theLongestChainIsFollowed(String types) {
    SourceRecord parsed = parser(types, chain(1_000, 0), Map.of()).apply(record("{\"a\":\"b\"}"));

    assertThat(((Struct) parsed.value()).get("a")).isEqualTo("b");
  }

  @Test
  void aDeepDefaultOfAnotherTypeIsIgnored() {
    String deep = "[".repeat(900) + "]".repeat(900);
    String schema = "{'properties':{'a':{'type':'string','default':" + deep + "}}}";

    SourceRecord parsed = parser("full", schema, Map.of()).apply(record("{}"));

    assertThat(((Struct) parsed.value()).get("a")).isNull();
  }

  private static String chain(int references, int levelsEach) {
    StringBuilder schema = new StringBuilder("{'properties':{'a':{'$ref':'#/$defs/d1'}},'$defs':{");
    for (int i = 1; i < references; i++) {
      schema.append(
          "'d%d':%s{'$ref':'#/$defs/d%d'}%s,"
              .formatted(
                  i, "{'properties':{'a':".repeat(levelsEach), i + 1, "}}".repeat(levelsEach)));
    }
    return schema + "'d" + references + "':" + TEXT + "}}";
  }

  private static String listOf(int fields, String field) {
    return IntStream.range(0, fields)
        .mapToObj(i -> "'f" + i + "':" + field)
        .collect(
            Collectors.joining(
                ",", "{'properties':{'a':{'type':'array','items':{'properties':{", "}}}}}"));
  }

  private static ParseJson<SourceRecord> parser(
      String types, String schema, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("behavior", "route");
    settings.put("schema.types", types);
    settings.put("schema.json", schema.replace('\'', '"'));
    ParseJson<SourceRecord> parse = new ParseJson<>();
    parse.configure(settings);
    return parse;
  }

  private static SourceRecord emptyItems(int count) {
    return record("{\"a\":[" + String.join(",", Collections.nCopies(count, "{}")) + "]}");
  }

  private static SourceRecord record(String body) {
    return new SourceRecord(Map.of(), Map.of(), "orders", null, body);
  }

  private static String header(SourceRecord record, String name) {
    return HeaderText.of(HeaderText.last(record.headers(), name));
  }
}
