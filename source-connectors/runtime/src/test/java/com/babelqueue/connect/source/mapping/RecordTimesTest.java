package com.babelqueue.connect.source.mapping;

import static com.babelqueue.connect.source.mapping.RecordMapperTest.delivery;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.headers;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.produced;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.engine.EngineWalk;
import com.babelqueue.connect.transforms.ExtractPayload;
import com.babelqueue.connect.transforms.MeshEvent;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** By default, Kafka neither deletes nor refuses a record because of its envelope's time. */
class RecordTimesTest {
  private static final long NOW = TestEnvelopes.CREATED_AT;
  private static final long OLD = NOW - Duration.ofDays(8).toMillis();

  @ParameterizedTest
  @ValueSource(longs = {-3_600_000, 0, 3_540_000})
  void usesARecentTime(long offset) {
    SourceRecord record = map(mapper(), NOW + offset);

    assertThat(record.timestamp()).isEqualTo(NOW + offset);
    assertThat(record.headers().lastWithName("mq_timestamp")).isNull();
  }

  @ParameterizedTest
  @CsvSource({"auto,-691200000", "babelqueue,-3600001", "auto,3540001", "babelqueue,7200000"})
  void replacesAnyOtherTimeAndKeepsItInAHeader(String format, long offset) {
    SourceRecord record = map(mapper("message.format", format), NOW + offset);

    assertThat(record.topic()).isEqualTo("orders");
    assertThat(record.timestamp()).isEqualTo(NOW);
    assertThat(headers(record)).contains(header(NOW + offset));
  }

  @Test
  void obeysALowerLimitForFutureTimesAndExcludedHeaders() {
    RecordMapper mapper = mapper("kafka.timestamp.max.ahead.ms", "10", "headers.exclude", "mq_*");
    SourceRecord record = map(mapper, NOW + 11);

    assertThat(record.timestamp()).isEqualTo(NOW);
    assertThat(record.headers().lastWithName("mq_timestamp")).isNull();
  }

  @Test
  void theReplacedTimeOutlivesExtractPayload() {
    try (ExtractPayload<SourceRecord> extract = new ExtractPayload<>()) {
      extract.configure(Map.of());

      assertThat(headers(extract.apply(map(mapper(), OLD)))).contains(header(OLD));
    }
  }

  @Test
  void timestampsDoNotJumpBackAfterABacklog() {
    RecordMapper mapper = mapper();
    map(mapper, NOW - 3_600_001);

    SourceRecord next = map(mapper, NOW - 3_599_000);

    assertThat(next.timestamp()).isEqualTo(NOW);
    assertThat(headers(next)).contains(header(NOW - 3_599_000));
    assertThat(map(mapper, NOW + 1).timestamp()).isEqualTo(NOW + 1);
  }

  @Test
  void createdAtUsesAnOldTime() {
    SourceRecord record = map(mapper("kafka.timestamp", "created_at"), OLD);

    assertThat(record.timestamp()).isEqualTo(OLD);
    assertThat(record.headers().lastWithName("mq_timestamp")).isNull();
  }

  @Test
  void aTransformsDeadLetterNeverHasAnOldTimestamp() {
    RecordMapper mapper = mapper("kafka.timestamp", "created_at");
    SourceRecord record = map(mapper, OLD);

    assertThat(stampedOld(mapper, record, new PutAsideHeaders(record.headers()))).isEqualTo(NOW);
  }

  @ParameterizedTest
  @CsvSource({"auto,true", "created_at,false"})
  void autoReplacesTheOldTimeOfAMeshEvent(String setting, boolean replaced) {
    RecordMapper mapper =
        mapper(
            "kafka.timestamp",
            setting,
            "transforms",
            "mesh",
            "transforms.mesh.type",
            MeshEvent.class.getName());
    SourceRecord record = map(mapper, NOW);

    assertThat(stampedOld(mapper, record, record.headers())).isEqualTo(replaced ? NOW : OLD);
  }

  /** Returns the final timestamp of a record to which a transform gave an old one. */
  private static Long stampedOld(RecordMapper mapper, SourceRecord record, Headers headers) {
    SourceRecord copy =
        new SourceRecord(null, null, "t", null, null, null, null, record.value(), OLD, headers);
    return mapper.transformed(envelope(OLD), record, copy).getFirst().timestamp();
  }

  private static String header(long millis) {
    return "mq_timestamp=" + Instant.ofEpochMilli(millis);
  }

  private static Delivery envelope(long createdAt) {
    return delivery(TestEnvelopes.createdAt(createdAt)).build();
  }

  private static SourceRecord map(RecordMapper mapper, long createdAt) {
    return produced(mapper.map(envelope(createdAt)));
  }

  private static RecordMapper mapper(String... settings) {
    return new RecordMapper(
        new TestSourceConfig(TestSourceConfig.settings(settings)),
        EngineWalk.BINDING,
        null,
        Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC));
  }
}
