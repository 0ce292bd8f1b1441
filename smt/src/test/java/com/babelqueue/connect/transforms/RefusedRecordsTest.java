package com.babelqueue.connect.transforms;

import static com.babelqueue.connect.transforms.TransformContract.headers;
import static com.babelqueue.connect.transforms.TransformContract.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.logging.LoggedText;
import com.babelqueue.connect.transforms.TransformTable.Row;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.InsertHeader;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What was put aside stays as it is, and nobody can pretend it. */
class RefusedRecordsTest {
  static Stream<Row> rows() {
    return TransformTable.rows();
  }

  private static SourceRecord source(Object value, Headers headers) {
    return new SourceRecord(null, null, "orders", 7, null, "k", null, value, 5L, headers);
  }

  private static <T extends Transformation<SourceRecord>> T configured(
      T transform, String... more) {
    Map<String, String> settings = new HashMap<>();
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    transform.configure(settings);
    return transform;
  }

  private static SourceRecord refused(Object value, String routeTopic) {
    return configured(
            new ValidateEnvelope<SourceRecord>(), "behavior", "route", "route.topic", routeTopic)
        .apply(source(value, headers("a", "b")));
  }

  @Test
  void saysWhyARecordWasRouted() {
    SourceRecord routed = refused("canary", "${topic}.dlq");
    assertThat(routed.topic()).isEqualTo("orders.dlq");
    assertThat(routed.value()).isEqualTo("canary");
    assertThat(routed.key()).isEqualTo("k");
    assertThat(routed.kafkaPartition()).as("the other topic may have fewer").isNull();
    assertThat(texts(routed))
        .containsExactly(
            "a=b",
            "bq-error-reason=malformed_json",
            "bq-error-detail=The record has no acceptable envelope: malformed_json, the body is not"
                + " one complete JSON text");
  }

  /** Also behind a transform of others, which copies the record. */
  @ParameterizedTest
  @MethodSource("rows")
  void everyTransformLeavesItAlone(Row row) {
    SinkRecord gated = TransformContract.envelope(ValueKind.TEXT, 2, headers());
    gated.headers().addString("bq-schema-version", "2").addString("bq-attempts", "7");
    SchemaVersionGate<SinkRecord> gate = new SchemaVersionGate<>();
    gate.configure(Map.of("behavior", "route"));
    InsertHeader<SinkRecord> insert = new InsertHeader<>();
    insert.configure(Map.of("header", "inserted", "value.literal", "x"));
    SinkRecord routed = insert.apply(gate.apply(gated));
    assertThat(routed.topic()).isEqualTo("orders.dlq");

    Transformation<SinkRecord> next = row.create();
    next.configure(row.settings());

    assertThat(next.apply(routed)).isSameAs(routed);
  }

  @Test
  void warnsOnceOfEachReason() {
    ParseJson<SourceRecord> parse = configured(new ParseJson<SourceRecord>(), "behavior", "route");

    String log =
        LoggedText.of(
            () -> Stream.of("x", "y").forEach(body -> parse.apply(source(body, headers()))));

    assertThat(log)
        .containsOnlyOnce(
            "WARN A refused record was routed to orders.dlq with reason malformed_json");
  }

  @Test
  void takesNoHeaderForAProof() {
    SourceRecord pretended = source("{}", headers("bq-error-reason", "malformed_json"));
    assertThatThrownBy(() -> configured(new ValidateEnvelope<SourceRecord>()).apply(pretended))
        .isInstanceOf(DataException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "${topic}", "orders:dlq", "${urn}", "a/${topic}"})
  void checksTheTopic(String topic) {
    assertThatThrownBy(
            () -> configured(new SchemaVersionGate<SourceRecord>(), "route.topic", topic))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("route.topic");
  }

  @Test
  void neverRoutesToTheTopicItIsOn() {
    assertThatThrownBy(() -> refused("canary", "orders"))
        .isInstanceOf(DataException.class)
        .hasMessageContaining("route.topic")
        .hasMessageNotContaining("canary");
  }

  @Test
  void writesHeadersOfTheTypeThatIsThere() {
    SourceRecord bytes = source(new byte[0], headers("a", new byte[0]));
    SourceRecord routed =
        configured(new ValidateEnvelope<SourceRecord>(), "behavior", "route").apply(bytes);
    assertThat(routed.headers().lastWithName("bq-error-reason").schema())
        .isEqualTo(Schema.BYTES_SCHEMA);
  }
}
