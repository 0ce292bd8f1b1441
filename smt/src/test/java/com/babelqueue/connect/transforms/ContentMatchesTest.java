package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContentMatchesTest {
  private static final String BODY =
      """
      {"status":"pa\\u0069d","total":19.90,"count":5,"zip":"007","rush":true,"note":null,"a.b":"ü",
       "day":"2026-01-31","lines":[{"sku":"A-1"}],"ref":{"long":7},"any":{"x":[1.0]}}\
      """;
  private static final String SCHEMA =
      """
      {"properties":{"status":{"type":"string"},"total":{"type":"number","multipleOf":0.001},
       "count":{"type":"number"},"zip":{},"rush":{"type":"boolean"},"a.b":{"type":"string"},
       "note":{"type":["string","null"],"default":"x"},"day":{"type":"string","format":"date"},
       "lines":{"type":"array","items":{"properties":{"sku":{"type":"string"}}}},"any":{},
       "ref":{"type":["integer","object"],"properties":{"long":{"type":"integer"}}}}}\
      """;

  private static ContentMatches<SinkRecord> predicate(
      String content, String values, String... more) {
    Map<String, String> settings = new HashMap<>(Map.of("content", content, "values", values));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    ContentMatches<SinkRecord> predicate = new ContentMatches<>();
    predicate.configure(settings);
    return predicate;
  }

  private static SinkRecord record(Object key, Object value) {
    return new SinkRecord("orders", 0, null, key, null, value, 3);
  }

  private static SinkRecord parsed(String body, Map<String, String> settings) {
    try (ParseJson<SinkRecord> parse = new ParseJson<>()) {
      parse.configure(settings);
      return parse.apply(record(null, body));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          status      | new, paid | true
          status      | p*d       | true
          status      | Paid,pai  | false
          total       | 19.9      | true
          total       | 19.90     | true
          total       | 19        | false
          count       | 5         | true
          zip         | 007       | true
          zip         | 7,0007    | false
          rush        | true      | true
          `a.b`       | ü         | true
          day         | 2026-01-* | true
          lines.0.sku | A-*       | true
          ref.long    | 7         | true
          any.x.0     | 1         | true
          lines.1.sku | *         | false
          lines.sku   | *         | false
          lines       | *         | false
          any         | *         | false
          note        | *         | false
          zip.x       | *         | false
          absent      | *         | false
          """)
  void readsEveryFormOfABodyOrKeyAlike(String path, String values, boolean matches) {
    for (Object form :
        List.of(
            BODY,
            "\uFEFF" + BODY,
            BODY.getBytes(UTF_8),
            BODY.getBytes(UTF_16),
            ByteBuffer.wrap(BODY.getBytes(UTF_8)),
            parsed(BODY, Map.of()).value(),
            parsed(BODY, Map.of("schema.json", SCHEMA, "schema.types", "full")).value())) {
      assertThat(
              List.of(
                  predicate("${body." + path + "}", values).test(record(null, form)),
                  !predicate("${body." + path + "}", values, "invert", "true")
                      .test(record(null, form)),
                  predicate("${key." + path + "}", values).test(record(form, "not JSON"))))
          .as(form.getClass().getName())
          .containsOnly(matches);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "${header.region}, eu, us",
    "${header.version}, 1.10, 1.2",
    "${header.day}, 2026-01-31, 2026-01-30",
    "${property.content.type}, text/*, application/*",
    "${key}, k1, k",
    "${header.region}/${key}, eu/k*, us/k*"
  })
  void readsHeadersPropertiesAndKeysWithoutTheBody(String content, String hit, String miss) {
    SinkRecord record = record("k1".getBytes(UTF_8), "not JSON");
    record
        .headers()
        .addString("region", "us")
        .addBytes("region", "eu".getBytes(UTF_8))
        .addString("mq_content_type", "text/xml");
    Map.of("version", "1.10", "day", "2026-01-31")
        .forEach((name, text) ->
            record
                .headers()
                .add(
                    name,
                    new SimpleHeaderConverter()
                        .toConnectHeader("orders", name, text.getBytes(UTF_8))));

    assertThat(predicate(content, hit).test(record)).isTrue();
    assertThat(predicate(content, miss).test(record)).isFalse();
  }

  @Test
  void readsThePropertiesOfAnEnvelopeFromItsBody() {
    var predicate =
        predicate("${property.type} ${property.id} ${property.correlation.id}", "urn:a i t");
    for (ValueKind kind : ValueKind.values()) {
      assertThat(predicate.test(record(null, kind.envelope(0, 1)))).as("%s", kind).isTrue();
    }
    assertThat(predicate.test(record(null, "not JSON"))).isFalse();
    assertThat(predicate.test(record(null, null))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"body.a", "header.a", "property.group", "key", "key.a"})
  void aMissingValueFollowsItsSetting(String variable) {
    String content = "${" + variable + "}";
    SinkRecord record = record(null, "{}");

    assertThat(predicate(content, "*").test(record)).isFalse();
    assertThat(predicate(content, "x", "missing", "match").test(record)).isTrue();
    assertThatThrownBy(() -> predicate(content, "*", "missing", "fail").test(record))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("orders", variable, "set missing");
  }

  @Test
  void anUnreadableBodyIsAnErrorUnlessTheUserDecides() {
    byte[] latin1 = {'{', '"', 'a', '"', ':', '"', (byte) 0xfc, '"', '}'};
    for (Object body :
        List.of(
            "",
            "canary",
            "\"canary\"",
            "{\"a\":\"canary\"",
            "{\"a\":1}{}",
            "[".repeat(600) + "]".repeat(600),
            latin1,
            5)) {
      SinkRecord record = record(null, body);
      assertThatThrownBy(() -> predicate("${header.absent}${body.a}", "*").test(record))
          .isInstanceOf(DataException.class)
          .hasMessageContainingAll("orders", "${body.a}", "set unreadable")
          .hasMessageNotContaining("canary");
      assertThat(predicate("${body.a}", "x", "unreadable", "match").test(record)).isTrue();
      assertThat(predicate("${body.a}", "*", "unreadable", "no-match").test(record)).isFalse();
    }
    assertThatThrownBy(() -> predicate("${key}", "*").test(record(latin1, "{}")))
        .hasMessageContaining("not UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void isFalseForDeadLettersAndTombstones(String invert) {
    var predicate = predicate("${body.status}", "1", "invert", invert, "missing", "fail");
    for (String body : List.of("{\"status\":1}", "{\"status\":2}", "not JSON")) {
      SinkRecord letter = parsed(body, Map.of("schema.json", SCHEMA, "behavior", "route"));
      assertThat(letter.topic()).isEqualTo("orders.dlq");
      assertThat(predicate.test(letter)).isFalse();
    }
    assertThat(predicate.test(record("k", null))).isFalse();
  }

  @Test
  void judgesATombstoneByItsKeyWhateverItsHeadersClaim() {
    SinkRecord record = record("k", null);
    record.headers().addString("bq-error-reason", "poison");

    assertThat(predicate("${key}", "k").test(record)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "body.status, a, must have a variable",
    "${body.}, a, has an unknown variable",
    "${property.typ}, a, ${property.type}",
    "${key}, '', at least one value",
    "${key}, 'a,', no empty value"
  })
  void refusesSettingsThatCouldDropEverything(String content, String values, String error) {
    assertThatThrownBy(() -> predicate(content, values))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(error);
  }

  @ParameterizedTest
  @CsvSource({
    "timestamp-micros, 2026-01-31T08:00:00.123456Z",
    "timestamp-nanos, 1969-12-31T23:59:59.123456789Z",
    "local-timestamp-millis, 2026-01-31T08:00:00.123",
    "time-micros, 08:00:00.123456"
  })
  void comparesEveryAvroTimeAsText(String type, String time) {
    String schema =
        """
        {"type":"record","name":"R","fields":[{"name":"t","type":{"type":"long","logicalType":"%s"}}]}\
        """
            .formatted(type);
    SinkRecord record = parsed("{\"t\":\"" + time + "\"}", Map.of("schema.json", schema));

    assertThat(predicate("${body.t}", time).test(record)).isTrue();
  }
}
