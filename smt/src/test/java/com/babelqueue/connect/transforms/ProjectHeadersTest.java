package com.babelqueue.connect.transforms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectHeadersTest extends EnvelopeTransformContract {

  @Override
  <R extends ConnectRecord<R>> Transformation<R> create() {
    return new ProjectHeaders<>();
  }

  @Override
  Map<String, String> required() {
    return Map.of();
  }

  @Override
  Headers provoking() {
    return headers("bq-job", "old");
  }

  private SinkRecord apply(SinkRecord record, String... settings) {
    return this.<SinkRecord>configured(settings).apply(record);
  }

  @ParameterizedTest
  @EnumSource
  void setsTheSixHeadersInOrder(ValueKind kind) {
    SinkRecord result = apply(envelope(kind, 2, headers()));
    assertThat(texts(result))
        .containsExactly(
            "bq-job=urn:a",
            "bq-trace-id=t",
            "bq-message-id=i",
            "bq-schema-version=1",
            "bq-source-lang=php",
            "bq-attempts=2");
    assertThat(result.headers()).allMatch(header -> header.schema().equals(Schema.STRING_SCHEMA));
  }

  @Test
  void writesBytesWhenTold() {
    SinkRecord result = apply(envelope(ValueKind.BYTES, 2, headers()), "header.type", "bytes");
    assertThat(result.headers()).allMatch(header -> header.schema().equals(Schema.BYTES_SCHEMA));
    assertThat(values(result, "bq-job")).containsExactly("urn:a".getBytes(UTF_8));
    assertThat(values(result, "bq-attempts")).containsExactly("2".getBytes(UTF_8));
  }

  @Test
  void replacesRepeatedAndStaleHeaders() {
    String body =
        "{\"job\":\"urn:a\",\"trace_id\":\"t\",\"data\":{},\"meta\":{\"schema_version\":1}}";
    SinkRecord record =
        sink(
            ValueKind.TEXT,
            body,
            headers(
                "bq-job", "x", "a", "1", "bq-job", "y", "bq-source-lang", "go", "bq-delay", "5"));
    assertThat(texts(apply(record)))
        .containsExactly(
            "a=1",
            "bq-delay=5",
            "bq-job=urn:a",
            "bq-trace-id=t",
            "bq-schema-version=1",
            "bq-attempts=0");
  }

  @Test
  void stampsTheRecordWithCreatedAt() {
    SinkRecord record = envelope(ValueKind.BYTES, 0, headers());
    assertThat(apply(record).timestamp()).isEqualTo(1749132727000L);
    assertThat(apply(record, "timestamp", "keep").timestamp()).isEqualTo(7L);
  }

  @Test
  void keepsTheTimestampWhenTheEnvelopeHasNone() {
    String body =
        "{\"job\":\"a\",\"trace_id\":\"t\",\"data\":{},\"meta\":{\"schema_version\":1,\"created_at\":0}}";
    assertThat(apply(sink(ValueKind.TEXT, body, headers())).timestamp()).isEqualTo(7L);
  }

  @ParameterizedTest
  @CsvSource({"body,2", "keep-header,1"})
  void takesTheCounterFromWhereItIsTold(String attempts, String expected) {
    SinkRecord record =
        envelope(ValueKind.BYTES, 2, headers("bq-attempts", "9", "bq-attempts", "1"));
    assertThat(values(apply(record, "attempts", attempts), "bq-attempts"))
        .containsExactly(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"abc", "", "-1", "1.5", "99999999999"})
  void fallsBackToTheBodyWhenTheHeaderIsUnreadable(String header) {
    SinkRecord record = envelope(ValueKind.BYTES, 2, headers("bq-attempts", header));
    assertThat(values(apply(record, "attempts", "keep-header"), "bq-attempts"))
        .containsExactly("2");
  }

  @Test
  void namesTheKeyOfItsOwnWrongSettings() {
    for (String key : new String[] {"timestamp", "attempts"}) {
      assertThatThrownBy(() -> configured(key, "wrong"))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining(key);
    }
  }

  @Test
  void keepsTheTimestampOfAMessageFromTheFuture() {
    ProjectHeaders<SinkRecord> transform =
        new ProjectHeaders<>(Clock.fixed(Instant.ofEpochMilli(1749132727000L), ZoneOffset.UTC));
    transform.configure(Map.of());
    for (long ahead : new long[] {3_540_000, 3_540_001, Long.MAX_VALUE / 2}) {
      long createdAt = 1749132727000L + ahead;
      String body = (String) ValueKind.TEXT.envelope(0, 1);
      body = body.replace("1749132727000", Long.toString(createdAt));
      assertThat(transform.apply(sink(ValueKind.TEXT, body, headers())).timestamp())
          .isEqualTo(ahead > 3_540_000 ? 7L : createdAt);
    }
  }

  @ParameterizedTest
  @CsvSource({"auto,7,1", "created_at,1749132727000,0"})
  void keepsASourceRecordsTimestampInsteadOfAnOldTime(String setting, long expected, int added) {
    ProjectHeaders<SourceRecord> transform = at(1749132727000L + 3_600_001, setting);

    SourceRecord record = transform.apply(transform.apply(source(1749132727000L)));

    assertThat(record.timestamp()).isEqualTo(expected);
    assertThat(values(record, "mq_timestamp"))
        .isEqualTo(Collections.nCopies(added, "2025-06-05T14:12:07Z"));
  }

  @Test
  void stampsASourceRecordWithARecentTimeButNeverJumpsBack() {
    long now = 1749132727000L;
    ProjectHeaders<SourceRecord> transform = at(now, "auto");

    assertThat(transform.apply(source(now - 9)).timestamp()).isEqualTo(now - 9);
    assertThat(transform.apply(source(now - 3_600_001)).timestamp()).isEqualTo(7L);
    assertThat(transform.apply(source(now - 3_599_000)).timestamp()).isEqualTo(7L);
    assertThat(transform.apply(source(now + 1)).timestamp()).isEqualTo(now + 1);
  }

  private static ProjectHeaders<SourceRecord> at(long now, String timestamp) {
    ProjectHeaders<SourceRecord> transform =
        new ProjectHeaders<>(Clock.fixed(Instant.ofEpochMilli(now), ZoneOffset.UTC));
    transform.configure(timestamp.equals("auto") ? Map.of() : Map.of("timestamp", timestamp));
    return transform;
  }

  private static SourceRecord source(long createdAt) {
    String body = (String) ValueKind.TEXT.envelope(0, 1);
    String value = body.replace("1749132727000", Long.toString(createdAt));
    return new SourceRecord(null, null, "t", null, null, null, Schema.STRING_SCHEMA, value, 7L);
  }
}
