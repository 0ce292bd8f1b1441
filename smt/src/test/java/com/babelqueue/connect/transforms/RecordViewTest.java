package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordViewTest {

  @ParameterizedTest
  @CsvSource({"lines.1.sku,b", "lines.0,x", "lines.2,", "`a.b`.c,1", "d.e,2", "`d.e`,2", "`d,"})
  void transformsReadThePathsOfKeysAndTemplates(String path, String text) {
    String json = "{\"lines\":[\"x\",{\"sku\":\"b\"}],\"a.b\":{\"c\":1},\"d.e\":2}";
    Object map = Map.of("lines", List.of("x", Map.of("sku", "b")), "a.b", Map.of("c", 1), "d.e", 2);

    assertThat(RecordView.text(view(json).value(path))).isEqualTo(text);
    assertThat(RecordView.text(view(map).value(path))).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"a\":{\"b\":\"x\\ny\",\"c\":null}} | a.c |",
        "{\"a\":{\"b\":1.50},\"z\":{\"y\":1,\"y\":2}} | a.b | 1.50",
        "{\"a\":[\"\\u00e9\"]} | a.0 | \u00e9",
        "{\"a\":1,\"z\":1,\"a\":2} | a | 2",
        "{\"a\":1} trailing | a |",
        "[1,2 | 0 |"
      })
  void readsOnlyJsonThatIsWhole(String json, String path, String text) {
    assertThat(RecordView.text(view(json).value(path))).isEqualTo(text);
  }

  @Test
  void readsNoJsonThatIsNotUtf8() {
    byte[] json = "{\"a\":1,\"b\":\"\u00e9\"}".getBytes(StandardCharsets.ISO_8859_1);

    assertThat(view(json).value("a")).isNull();
  }

  @Test
  void aNullFieldDoesNotTakeItsDefault() {
    Struct row =
        new Struct(
            SchemaBuilder.struct()
                .field("status", SchemaBuilder.string().optional().defaultValue("new").build())
                .build());

    assertThat(view(row).value("status")).isNull();
  }

  private static RecordView view(Object value) {
    return new RecordView(new SinkRecord("orders", 0, null, null, null, value, 0));
  }
}
