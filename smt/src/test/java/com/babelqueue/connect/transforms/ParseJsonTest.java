package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.logging.LoggedText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParseJsonTest {

  private static final String ORDER =
      """
      {"title": "Order", "required": ["order-id"], "properties": {
        "order-id": {"type": "integer"},
        "note": {"anyOf": [{"type": "string"}, {"type": "null"}]},
        "items": {"type": "array", "items": {"$ref": "#/$defs/item"}},
        "gift": {"allOf": [{"$ref": "#/$defs/item"}, {"properties": {"2nd": {"type": "boolean"}}}]},
        "parent": {"$ref": "#"}},
       "$defs": {"item": {"type": "object", "required": ["sku"], "properties": {"sku": {"type": "string"}}}}}
      """;

  private static final String BODY =
      """
      {"order-id":7,"note":null,"items":[{"sku":"café"}],"gift":{"sku":"g","2nd":true},"parent":{"a":1}}\
      """;

  @TempDir private Path directory;

  private static SourceRecord parse(Object body, Map<String, String> settings) {
    try (ParseJson<SourceRecord> transform = new ParseJson<>()) {
      transform.configure(settings);
      return transform.apply(new SourceRecord(Map.of(), Map.of(), "orders", null, body));
    }
  }

  private String file(String schema) throws IOException {
    return Files.writeString(directory.resolve("order.json"), schema).toString();
  }

  private static String converted(SourceRecord record) {
    try (JsonConverter converter = new JsonConverter()) {
      converter.configure(Map.of("schemas.enable", false), false);
      return new String(
          converter.fromConnectData("orders", record.valueSchema(), record.value()), UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void jsonConverterWritesTheMapAsItCame(String charset) {
    assertThat(converted(parse(BODY, Map.of()))).isEqualTo(BODY);
    for (String mark : List.of("", "\uFEFF")) {
      assertThat(converted(parse((mark + BODY).getBytes(Charset.forName(charset)), Map.of())))
          .isEqualTo(BODY);
    }
  }

  @Test
  void jsonConverterWritesTheStruct() throws IOException {
    assertThat(converted(parse(BODY, Map.of("schema.file", file(ORDER)))))
        .isEqualTo(
            """
            {"order_id":7,"note":null,"items":[{"sku":"café"}],"gift":{"sku":"g","_2nd":true},"parent":"{\\"a\\":1}"}\
            """);
    assertThat(converted(parse(BODY, Map.of("schema.file", file(ORDER), "field.names", "keep"))))
        .startsWith("{\"order-id\":7,");
  }

  @Test
  void renamedMembersAreLogged() throws IOException {
    Map<String, String> settings = Map.of("schema.file", file(ORDER));

    assertThat(LoggedText.of(() -> parse(BODY, settings)))
        .contains("{/order-id=order_id, /gift/2nd=_2nd}");
  }

  @Test
  void anInexactNumberOfAMapIsNamedWithTheSetting() {
    String body = "{\"lines\":[1,{\"a@example.com\":{\"rate\":1234567890.123456789}}]}";

    assertThatThrownBy(() -> parse(body, Map.of()))
        .hasMessageEndingWith("at /lines/1/*/rate; set inexact.numbers=text or round");
  }

  /**
   * Avro needs valid, distinct names; in Protobuf a nested message must not be named like a field.
   */
  @Test
  void namesAreValidInAvroAndProtobuf() throws IOException {
    Schema schema =
        parse(BODY, Map.of("schema.file", file(ORDER), "schema.name", "my-shop.Order"))
            .valueSchema();

    assertThat(schema.name()).isEqualTo("my_shop.Order");
    assertThat(schema.field("items").schema().valueSchema().name()).isEqualTo("my_shop.OrderItems");
    assertThat(schema.field("gift").schema().name()).isEqualTo("my_shop.OrderGift");
    assertThat(schema.fields()).allMatch(field -> field.name().matches("[A-Za-z_]\\w*"));
    assertThat(schema.field("note").schema()).isEqualTo(Schema.OPTIONAL_STRING_SCHEMA);
    assertThat(schema.field("order_id").schema()).isEqualTo(Schema.INT64_SCHEMA);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"order-id\":1} x | malformed_json", "'' | malformed_json", "[1] | not_an_object",
        "{\"note\":\"é\"} | invalid_utf8", "{} | schema_violation",
            "{\"order-id\":\"canary\"} | schema_violation",
        "{\"order-id\":1e30} | schema_violation"
      })
  void aRefusedBodyIsRoutedUnchangedOrFails(String text, String reason) throws IOException {
    byte[] body = text.getBytes(ISO_8859_1);
    String file = file(ORDER);

    SourceRecord routed = parse(body, Map.of("schema.file", file, "behavior", "route"));

    assertThat(routed.topic()).isEqualTo("orders.dlq");
    assertThat(routed.value()).isSameAs(body);
    assertThat(routed.headers().lastWithName("bq-error-reason").value())
        .isEqualTo(reason.getBytes(UTF_8));
    assertThatThrownBy(() -> parse(body, Map.of("schema.file", file)))
        .isInstanceOf(DataException.class)
        .hasMessageNotContaining("canary");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"properties\":{\"a\":{\"type\":\"Integer\"}}} | a type that JSON Schema does not know",
        "{\"type\":\"array\"} | no object with properties",
        "{\"properties\":{\"a-b\":{},\"a_b\":{}}} | field.names=keep",
        "{\"properties\":{\"a\":{\"$ref\":\"other.json\"}}} | other.json",
        "{\"properties\" {}} | line 1, column 15"
      })
  void anUnusableSchemaIsRefusedWithTheCause(String schema, String cause) throws IOException {
    String file = file(schema);

    assertThatThrownBy(() -> parse("{}", Map.of("schema.file", file)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void takesASchemaInline() {
    try (ParseJson<SourceRecord> inline = new ParseJson<>()) {
      inline.configure(
          Map.of(
              "schema.json",
              "{\"type\":\"object\",\"properties\":{\"id\":{\"type\":\"integer\"}}}"));
      assertThat(
              ((Struct) inline.apply(new SourceRecord(null, null, "t", null, "{\"id\":7}")).value())
                  .get("id"))
          .isEqualTo(7L);
    }
  }
}
