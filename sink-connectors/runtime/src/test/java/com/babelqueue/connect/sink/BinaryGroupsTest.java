package com.babelqueue.connect.sink;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.mapping.MessageMappingResult;
import java.util.HexFormat;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What templates make of a key or header that is not UTF-8. */
class BinaryGroupsTest {
  private static final byte[] BINARY = {0, -1};

  @ParameterizedTest
  @CsvSource({
    "${key}, 00ff, mq_hex_00ff",
    "${header.tenant}, 00ff, mq_hex_00ff",
    "${topic}-${key}, 80, orders-mq_hex_80",
    // Text keeps its value, also if it spells the digits of another key.
    "${key}, 30306666, 00ff",
    "${key}, 6d715f6865785f3830, mq_hex_80"
  })
  void givesAGroup(String template, String hex, String group) {
    byte[] bytes = HexFormat.of().parseHex(hex);

    OutboundMessage message =
        message(
            map(
                bytes,
                "message.group",
                template,
                "message.reply.to.group",
                template,
                "message.partition.key",
                template));

    assertThat(message.renderGroup(template(template))).isEqualTo(group);
    assertThat(message.headers())
        .contains(
            new NativeHeader("mq_group", group),
            new NativeHeader("mq_reply_to_group", group),
            new NativeHeader("mq_partition_key", group));
  }

  @Test
  void givesNoOtherPropertyOrId() {
    OutboundMessage message = message(map(BINARY, "message.reply.to", "${key}"));

    assertThat(message.headers()).extracting(NativeHeader::name).doesNotContain("mq_reply_to");
    assertThat(message.render(template("${key}"))).isNull();
    assertThat(message.renderId(template("${key}"))).isNull();
  }

  @Test
  void namesNoQueue() {
    assertThat(map(BINARY, TestSinkConfig.DESTINATION, "${key}", TestSinkConfig.ALLOWED, "*"))
        .isInstanceOfSatisfying(
            MessageMappingResult.Errant.class,
            errant -> assertThat(errant.error().detail()).contains("no value for a variable"));
  }

  @Test
  void givesNoRoutingKeyAndWarns() {
    try (LogCapture log = LogCapture.of("is not applied")) {
      OutboundMessage message = message(map(BINARY, TestSinkConfig.ROUTE, "${key}"));

      assertThat(message.queue()).isEqualTo("orders");
      assertThat(log.lines()).singleElement().asString().contains(TestSinkConfig.ROUTE, "${key}");
    }
  }

  private static NameTemplate template(String text) {
    return NameTemplate.parse("scripted.session", text, SinkConfig.VARIABLES);
  }

  private static OutboundMessage message(MessageMappingResult mapped) {
    return ((MessageMappingResult.Message) mapped).message();
  }

  private static MessageMappingResult map(byte[] bytes, String... settings) {
    SinkRecord record =
        Records.keyed(Records.ORDERS_0, 0, bytes, Records.body("a"), "tenant", bytes);
    return new MessageMapper(
            new TestSinkConfig(TestSinkConfig.settings(settings)), new SinkMetrics(() -> 0))
        .map(record, RecordOrigin.of(record));
  }
}
