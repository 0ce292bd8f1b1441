package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An event in an envelope, and back. */
class MeshConversionTest extends MeshEventCases {
  @Test
  void carriesAnEventInAnEnvelope() {
    headers.put("x-causation-id", CAUSE);
    headers.put("x-schema", "v1");
    headers.put("tp", "t");

    SourceRecord envelope = apply(event(), "to-babelqueue");

    assertThat(text(envelope))
        .isEqualTo(
            "{\"job\":\"urn:babel:shop:order.placed\","
                + "\"trace_id\":\"fedcba98-7654-3210-fedc-ba9876543210\",\"data\":"
                + BODY
                + ",\"meta\":{\"id\":\"01234567-89ab-cdef-0123-456789abcdef\",\"queue\":\"shop\","
                + "\"lang\":\"java\",\"schema_version\":1,\"created_at\":1790424000000,"
                + "\"mesh_node\":\"one\",\"mesh_schema\":\"v1\"},\"attempts\":0}");
    assertThat(headersOf(envelope)).containsOnlyKeys("tp");
    assertThat(envelope.topic()).isEqualTo(SUBJECT);
    assertThat(envelope.key()).isEqualTo("k");
    assertThat(envelope.timestamp()).isEqualTo(1790424000000L);
    Envelope scanned = new EnvelopeScanner().scan((byte[]) envelope.value());
    assertThat(scanned.isAcceptable()).isTrue();
    assertThat(scanned.forbiddenKeys()).isEmpty();
    assertThat(apply(event(), "to-babelqueue").value()).isEqualTo(envelope.value());
  }

  @ParameterizedTest
  @CsvSource({
    "2026-09-26T12:00:00Z,",
    "2026-09-26t14:00:00.1234567891234+02:00,",
    "2026-09-26T12:00:00.500Z," + CAUSE,
    "2026-09-26T12:00:00Z,canary"
  })
  void givesTheSameEventBack(String time, String cause) {
    headers.put("x-time", time);
    headers.put("x-schema", "v1");
    if (cause != null) {
      headers.put("x-causation-id", cause);
    }
    SourceRecord envelope = apply(event(), "to-babelqueue");
    SourceRecord bridged = envelope.newRecord("orders", 0, null, null, null, envelope.value(), 1L);
    bridged.headers().addString("bq-job", "x");

    SourceRecord event = apply(bridged, "from-babelqueue");

    assertThat(event.topic()).isEqualTo(SUBJECT);
    assertThat(text(event)).isEqualTo(BODY);
    assertThat(headersOf(event)).isEqualTo(headers);
  }

  @Test
  void makesEventsOfEnvelopesOfOtherOrigin() {
    String envelope =
        "{\"job\":\"urn:babel:orders:created\",\"trace_id\":\"not hex\",\"data\":{\"a\":1e3},\"meta\":{"
            + "\"id\":\"F1E2D3C4-b5a6-4789-90ab-cdef01234567\",\"schema_version\":1,"
            + "\"created_at\":1749132727000},\"attempts\":2}";
    assertRefused(record("t", envelope, Map.of()), "from-babelqueue", "node is not set");
    settings.put("node", "bridge");
    SourceRecord event = apply(record("t", envelope, Map.of()), "from-babelqueue");
    assertThat(event.topic()).isEqualTo("mesh.mod.orders.event.created");
    assertThat(event.value()).isEqualTo("{\"a\":1e3}");
    assertThat(headersOf(event))
        .containsEntry("x-event-id", "f1e2d3c4b5a6478990abcdef01234567")
        .containsEntry("x-source", "orders")
        .containsEntry("x-node", "bridge")
        .containsEntry("x-time", "2025-06-05T14:12:07Z")
        .doesNotContainKey("x-causation-id");
  }

  @ParameterizedTest
  @CsvSource({
    "urn:babel:orders:created, orders.created, URN",
    "f1e2d3c4-b5a6-4789-90ab-cdef01234567, 17, meta.id",
    "\"created_at\":1749132727000, \"x\":1, created_at",
    "\"schema_version\":1, \"schema_version\":2, unsupported_schema_version"
  })
  void refusesEnvelopesThatAreNoEvent(String part, String other, String reason) {
    settings.put("node", "bridge");
    String envelope =
        "{\"job\":\"urn:babel:orders:created\",\"trace_id\":\"t\",\"data\":{\"a\":\"canary\"},\"meta\":{"
            + "\"id\":\"f1e2d3c4-b5a6-4789-90ab-cdef01234567\",\"schema_version\":1,"
            + "\"created_at\":1749132727000}}";
    assertThat(envelope).contains(part);
    assertRefused(record("t", envelope.replace(part, other), Map.of()), "from-babelqueue", reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\":\"canary#\"}", "{\"canary#\":1}", "[\"canary#\"]"})
  void convertsNoPayloadWithAnUnpairedSurrogate(String payload) {
    settings.put("wrap.field", "value");
    String whole = payload.replace("#", "\\ud83d\\ude00");
    String cut = payload.replace("#", "\\ud83d");
    String envelope = (String) apply(record(SUBJECT, whole, headers), "to-babelqueue").value();
    SourceRecord cutEnvelope = record("t", envelope.replace("\\ude00", ""), Map.of());

    assertRefused(record(SUBJECT, cut, headers), "to-babelqueue", "unpaired surrogate");
    assertRefused(record("t", fixture(cut, ""), Map.of()), "from-fixture", "unpaired surrogate");
    assertRefused(cutEnvelope, "from-babelqueue", "unpaired_surrogate");
    assertRefused(cutEnvelope, "to-babelqueue", "unpaired surrogate");
    assertThat(apply(record("t", envelope, Map.of()), "from-babelqueue").value()).isEqualTo(whole);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x-node", "x-schema", "x-causation-id"})
  void convertsNoHeaderWithAnUnpairedSurrogate(String name) {
    headers.put(name, "canary\ud83d");

    assertRefused(event(), "to-babelqueue", "unpaired surrogate");
  }

  @ParameterizedTest
  @CsvSource({"'{\"a\":', }, 511", "[, ], 510"})
  void refusesAPayloadThatTheEnvelopeWouldMakeTooDeep(String open, String close, int levels) {
    settings.put("wrap.field", "value");
    String deepest = open.repeat(levels) + "1" + close.repeat(levels);
    SourceRecord tooDeep = record(SUBJECT, open + deepest + close, headers);

    assertThat((String) apply(record(SUBJECT, deepest, headers), "to-babelqueue").value())
        .contains(deepest);
    assertRefused(tooDeep, "to-babelqueue", "nested too deeply");
    settings.put("behavior", "drop");
    assertThat(apply(tooDeep, "to-babelqueue")).isNull();
  }

  @Test
  void wrapsAPayloadThatIsNoObjectWhenTold() {
    SourceRecord list = record(SUBJECT, "[1, 2]", headers);
    assertRefused(list, "to-babelqueue", "wrap.field");
    settings.put("wrap.field", "value");
    settings.put("lang", "go");
    SourceRecord envelope = apply(list, "to-babelqueue");
    assertThat((String) envelope.value())
        .contains("\"data\":{\"value\":[1, 2]}")
        .contains("\"lang\":\"go\"");
    assertThat(apply(envelope, "from-babelqueue").value()).isEqualTo("[1, 2]");
  }

  /** A sink that could not deliver it writes it to a retry topic as it left the transform. */
  @ParameterizedTest
  @CsvSource({
    "topic, to-babelqueue",
    "header, to-babelqueue",
    "topic, from-babelqueue",
    "header, from-babelqueue",
    "topic, from-fixture",
    "header, from-fixture"
  })
  void takesItsOwnOutputBack(String subject, String mode) {
    settings.put("subject", subject);
    headers.put("x-subject", SUBJECT);
    SourceRecord record =
        switch (mode) {
          case "to-babelqueue" -> event();
          case "from-fixture" -> record("t", fixture(BODY, ""), Map.of());
          default -> record("t", apply(event(), "to-babelqueue").value(), Map.of());
        };
    SourceRecord once = apply(record, mode);
    once.headers().addString("bq-attempts", "1");
    assertThat(apply(once, mode)).isSameAs(once);
  }

  @Test
  void dropsWhatOldHeadersSayOfAnotherMessage() {
    headers.put("bq-attempts", "7");
    headers.put("bq-delay", "5");
    SourceRecord envelope = apply(event(), "to-babelqueue");
    assertThat(headersOf(envelope)).isEmpty();
    envelope.headers().addString("bq-original-topic", "x");
    assertThat(headersOf(apply(envelope, "from-babelqueue")))
        .doesNotContainKey("bq-original-topic");
  }

  /** Kafka refuses such a timestamp, and the refusal fails a source's task for good. */
  @Test
  void keepsTheTimestampOfAnEventFromTheFuture() {
    headers.put("x-time", "9999-12-31T23:59:59Z");
    assertThat(apply(event(), "to-babelqueue").timestamp()).isEqualTo(7L);
  }
}
