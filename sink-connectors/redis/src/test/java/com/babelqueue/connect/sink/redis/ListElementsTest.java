package com.babelqueue.connect.sink.redis;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which records become a frame. */
class ListElementsTest {
  private static final String ENVELOPE = Envelopes.of(1);

  @ParameterizedTest
  @ValueSource(strings = {"auto", "babelqueue"})
  void propertiesAloneDoNotFrameAnEnvelope(String format) {
    Shown shown =
        sink("message.format=" + format).show(ENVELOPE, "mq_priority=0", "mq_reply_to=replies");

    assertThat(shown.body()).isEqualTo(ENVELOPE);
  }

  @Test
  void aHeaderThatNoFrameCanHoldDoesNotFrameTheProperties() {
    SinkRecord record = record(0, null, ENVELOPE, "mq_priority=0");
    record.headers().addBytes("signature", new byte[] {-1});

    assertThat(sink("message.format=babelqueue").show(record).body()).isEqualTo(ENVELOPE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tenant", "mq_tenant", "mq_header_mq_group"})
  void aFrameForAnOwnHeaderAlsoHoldsTheProperties(String header) {
    assertThat(sink().show(ENVELOPE, "mq_priority=0", header + "=7").body())
        .startsWith("{\"__bq_frame\"")
        .contains("\"mq_priority\":\"0\"", '"' + header + "\":\"7\"");
  }

  @Test
  void framesOnRequestKeepTheProperties() {
    assertThat(sink("redis.frame.enabled=true").show(ENVELOPE, "mq_priority=0").body())
        .startsWith("{\"__bq_frame\":1,\"headers\":{\"mq_priority\":\"0\"}");
  }

  /** An empty value is unset, as on a sink that has run since before validation demanded it. */
  @ParameterizedTest
  @CsvSource({
    "true, true, true",
    "TRUE, true, true",
    "false, false, false",
    "envelopes, true, false",
    "'', true, false"
  })
  void theSettingChoosesWhoseHeadersAreKept(String value, boolean ofEnvelope, boolean ofOrdinary) {
    PreviewProbe sink = sink("redis.frame.enabled=" + value, "message.format=auto");

    assertThat(sink.show(ENVELOPE, "tenant=7").body().contains("tenant")).isEqualTo(ofEnvelope);
    assertThat(sink.show("order 1", "tenant=7").body().contains("tenant")).isEqualTo(ofOrdinary);
  }

  private static PreviewProbe sink(String... lines) {
    return PreviewProbe.of(new RedisSinkPreview(), new RedisSinkConnector())
        .with("redis.uri=redis://127.0.0.1:1", "redis.queue=orders")
        .with(lines);
  }
}
