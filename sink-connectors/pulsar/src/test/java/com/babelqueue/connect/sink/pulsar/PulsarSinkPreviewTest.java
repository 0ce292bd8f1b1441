package com.babelqueue.connect.sink.pulsar;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

/** The key and ordering key that a record gets. */
class PulsarSinkPreviewTest {
  private static final byte[] BINARY = {0, -1};

  @Test
  void aKeyThatIsNotUtf8KeepsItsBytes() {
    Shown shown =
        sink("message.group=${key}", "message.partition.key=${key}").show(record(0, BINARY, "{}"));

    assertThat(shown.get("group")).isEqualTo(BINARY);
    assertThat(shown.property("partition.key")).isEqualTo(BINARY);
  }

  @Test
  void aTextKeyThatLooksEncodedStaysText() {
    SinkRecord record = record(0, "mq_hex_00ff".getBytes(UTF_8), "{}");

    assertThat(sink("message.group=${key}").show(record).get("group")).isEqualTo("mq_hex_00ff");
  }

  @Test
  void theDeliveryModeStillTravelsAsAHeader() {
    assertThat(sink().show("{}", "mq_persistent=false").headers())
        .containsEntry("mq_persistent", "false");
  }

  private static PreviewProbe sink(String... lines) {
    return PreviewProbe.of(new PulsarSinkPreview(), new PulsarSinkConnector())
        .with("pulsar.service.url=pulsar://127.0.0.1:1", "pulsar.topic=orders")
        .with(lines);
  }
}
