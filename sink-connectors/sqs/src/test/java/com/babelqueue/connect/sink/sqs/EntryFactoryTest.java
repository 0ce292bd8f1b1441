package com.babelqueue.connect.sink.sqs;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The attributes, group and deduplication id that a record gets. */
class EntryFactoryTest {
  private static final String ENVELOPE = Envelopes.of(1);
  private static final String TRACE =
      "traceparent=00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  private static final String REPLAY = "bq-replay-bypass=1";

  @ParameterizedTest
  @ValueSource(strings = {"auto", "babelqueue"})
  void propertiesAloneDoNotPackAnEnvelopesHeaders(String format) {
    Shown shown =
        sink("message.format=" + format)
            .show(ENVELOPE, "a=1", "b=2", "c=3", TRACE, "mq_priority=0");

    assertThat(shown.headers())
        .hasSize(10)
        .containsKeys("a", "b", "c", "traceparent")
        .doesNotContainKey("bq-packed");
  }

  @Test
  void anEnvelopesPropertiesTakeTheFreeAttributes() {
    assertThat(sink().show(ENVELOPE, "a=1", "b=2", TRACE, "mq_priority=0", "mq_to=x").headers())
        .containsKeys("a", "b", "traceparent", "mq_priority")
        .doesNotContainKey("bq-packed");
  }

  @Test
  void packingForOwnHeadersAlsoKeepsTheProperties() {
    Shown shown = sink().show(ENVELOPE, "a=1", "b=2", "c=3", "d=4", TRACE, "mq_priority=0");

    assertThat(new String((byte[]) shown.headers().get("bq-packed"), UTF_8))
        .contains("traceparent", "mq_priority");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqs.message.group.id", "message.group"})
  void eachLongKeyHasAGroupOfItsOwn(String setting) {
    PreviewProbe sink = sink(setting + "=${key}");

    assertThat(PreviewProbe.withLongKeys().map(record -> sink.show(record).get("group")))
        .doesNotHaveDuplicates()
        .allSatisfy(group -> assertThat((String) group).matches("[!-~]{1,128}"));
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(
      strings = {
        "message.format=babelqueue",
        "headers.exclude=bq-replay-bypass",
        "sqs.message.deduplication.id=${body.meta.id}",
        "sqs.content.based.deduplication=true"
      })
  void eachReplayHasItsOwnDeduplicationId(String setting) {
    Object first = id(setting, 1);
    Object replay = id(setting, 2, REPLAY);

    assertThat(replay).isNotNull().isNotEqualTo(first).isNotEqualTo(id(setting, 3, REPLAY));
    assertThat(id(setting, 2, REPLAY)).as("a resend of the replay").isEqualTo(replay);
    assertThat(id(setting, 4)).as("a repeat without the header").isEqualTo(first);
    assertThat(id(setting, 5, "bq-replay-bypass= ")).as("with a blank header").isEqualTo(first);
  }

  private static Object id(String setting, long offset, String... headers) {
    return sink(setting).show(record(offset, null, ENVELOPE, headers)).get("deduplication_id");
  }

  private static PreviewProbe sink(String... lines) {
    return PreviewProbe.of(new SqsSinkPreview(), new SqsSinkConnector())
        .with("sqs.region=eu-west-1", "sqs.queue=orders.fifo")
        .with(lines);
  }
}
