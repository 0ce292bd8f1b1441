package com.babelqueue.connect.sink.artemis;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The delivery mode, group and property types that a record gets. */
class ArtemisSinkPreviewTest {
  private static final String TIME = "2026-01-31T12:00:00Z";

  @ParameterizedTest
  @CsvSource({
    ", true",
    "message.persistent=${header.mq_persistent}, false",
    "message.persistent=false, false"
  })
  void aTransientMessageBecomesPersistentUnlessASettingSaysOtherwise(
      String setting, boolean persistent) {
    Shown shown = sink(setting).show("{}", "mq_persistent=false");

    assertThat(shown.property("persistent")).isEqualTo(persistent);
    assertThat(shown.headers()).isEmpty();
  }

  @Test
  void eachLongKeyHasAGroupOfItsOwn() {
    PreviewProbe sink = sink("artemis.group.id=${key}");

    assertThat(PreviewProbe.withLongKeys().map(record -> sink.show(record).get("group")))
        .doesNotContainNull()
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "true, mq_body_kind=text, true",
    "true, other=1, true",
    "false, mq_body_kind=text, false",
    "false, other=1, true"
  })
  void onlyAnAmqpMessageForAmqpConsumersKeepsATimestampProperty(
      boolean core, String header, boolean converted) {
    Shown shown =
        sink("artemis.core.message.ids=" + core)
            .show("{}", header, "due=" + TIME, "mq_types={\"due\":\"timestamp\"}");

    assertThat(shown.headers()).containsEntry("due", TIME);
    assertThat(shown.headers().containsKey("mq_types")).isEqualTo(converted);
  }

  private static PreviewProbe sink(String... lines) {
    return PreviewProbe.of(new ArtemisSinkPreview(), new ArtemisSinkConnector())
        .with("artemis.uri=amqp://127.0.0.1:1", "artemis.queue=orders")
        .with(lines);
  }
}
