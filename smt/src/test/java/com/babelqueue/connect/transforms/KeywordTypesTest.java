package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeywordTypesTest {
  private static final List<String> TYPES = List.of("basic", "full");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'multipleOf':'0.01','type':'number'",
        "'multipleOf':0,'type':'number'",
        "'format':['date'],'type':'string'",
        "'$ref':5",
        "'type':{'type':'string'}",
        "'nullable':'yes','type':'string'",
        "'enum':'a,b'",
        "'oneOf':{'type':'string'}",
        "'required':'id','properties':{'id':{}}",
        "'properties':[{'id':{}}]",
        "'items':'string','type':'array'",
        "'additionalProperties':'false','properties':{'id':{}}"
      })
  void parseJsonRefusesAMalformedKeyword(String keywords) {
    for (String types : TYPES) {
      assertThatThrownBy(() -> configure(types, keywords))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("has an invalid value for " + keywords.split("'", -1)[1] + "; ");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'type':'number','multipleOf':null,'format':null",
        "'type':'string','required':true",
        "'type':'object','properties':[]",
        "'properties':{'multipleOf':{'type':'string'},'format':{'type':'string'}}",
        "'type':'string','x-form':{'enum':'a'},'definitions':{'unused':{'enum':'a'}}"
      })
  void parseJsonAcceptsWhatGeneratorsWrite(String keywords) {
    for (String types : TYPES) {
      assertThatCode(() -> configure(types, keywords)).doesNotThrowAnyException();
    }
  }

  private static void configure(String types, String keywords) {
    String schema = "{'properties':{'v':{" + keywords + "}}}";
    try (ParseJson<SourceRecord> parse = new ParseJson<>()) {
      parse.configure(Map.of("schema.types", types, "schema.json", schema.replace('\'', '"')));
    }
  }
}
