package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.connect.sink.SinkRecord;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which records may become a JMS ObjectMessage, from the record to the encoded message. */
class JavaObjectGuardTest {
  private static final String SERIALIZED = "application/x-java-serialized-object";
  private static final byte[] OBJECT = HexFormat.of().parseHex("aced000574000161");

  @ParameterizedTest
  @CsvSource({
    "object,,",
    "OBJECT," + SERIALIZED + ",",
    "," + SERIALIZED + ",",
    "bytes," + SERIALIZED + ",",
    "amqp," + SERIALIZED + ",",
    "object,,message.content.type=text/plain",
    "object,,message.body.kind=${header.absent}",
    "object,,message.body.kind=${header.chosen}"
  })
  void refusesAnObjectThatTheProducerChose(String kind, String type, String setting) {
    assertThat(outcome(OBJECT, kind, type, setting).toString())
        .contains("refused", "invalid_property", "message.body.kind=${header.mq_body_kind}");
  }

  @ParameterizedTest
  @CsvSource({
    "message.body.kind=object, object, " + SERIALIZED,
    "message.body.kind=${header.mq_body_kind}, object, " + SERIALIZED,
    "message.content.type=" + SERIALIZED + ", object, " + SERIALIZED,
    "message.body.kind=bytes, bytes, application/octet-stream"
  })
  void sendsWhatTheSettingsAskFor(String setting, String kind, String type) {
    assertThat(outcome(OBJECT, "object", SERIALIZED, setting).get("properties"))
        .asInstanceOf(InstanceOfAssertFactories.MAP)
        .containsEntry("body.kind", kind)
        .containsEntry("content.type", type);
  }

  @ParameterizedTest
  @CsvSource({"text, text", "bytes, bytes", "map, map", ", text", "list, text"})
  void allowingObjectsLeavesOtherKindsAlone(String kind, String sent) {
    byte[] body = "{\"a\":1}".getBytes(UTF_8);

    assertThat(
            outcome(body, kind, null, "message.body.kind=${header.mq_body_kind}").get("properties"))
        .asInstanceOf(InstanceOfAssertFactories.MAP)
        .containsEntry("body.kind", sent);
  }

  @Test
  void sendsAMessageWithoutABodyWhateverItsContentType() {
    assertThat(outcome(null, "null", SERIALIZED, null)).containsEntry("outcome", "sent");
  }

  private static Map<String, Object> outcome(
      byte[] body, String kind, String type, String setting) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "name",
                "test",
                "topics",
                "orders",
                "message.format",
                "auto",
                "artemis.uri",
                "amqp://127.0.0.1:5672",
                "artemis.queue",
                "orders"));
    if (setting != null) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    SinkRecord record = new SinkRecord("orders", 0, null, null, null, body, 0);
    record.headers().addString("chosen", "object");
    if (kind != null) {
      record.headers().addString("mq_body_kind", kind);
    }
    if ("map".equals(kind)) {
      record.headers().addString("mq_body_types", "{\"a\":\"int64\"}");
    }
    if (type != null) {
      record.headers().addString("mq_content_type", type);
    }
    return new ArtemisSinkPreview()
        .open(new ArtemisSinkConnector(), settings, note -> {})
        .apply(record);
  }
}
