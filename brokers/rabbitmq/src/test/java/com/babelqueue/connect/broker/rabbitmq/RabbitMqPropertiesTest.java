package com.babelqueue.connect.broker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.rabbitmq.internal.ReadableHeaders;
import com.rabbitmq.client.AMQP.BasicProperties;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What would close a channel or a consumer's connection never reaches a field. */
class RabbitMqPropertiesTest {

  @Test
  void valuesThatRabbitMqRefusesTravelAsHeaders() {
    MessageProperties refused =
        MessageProperties.builder()
            .set(MessageProperty.ID, "i".repeat(256))
            .set(MessageProperty.REPLY_TO, "amq.rabbitmq.reply-to")
            .set(MessageProperty.TTL_MS, Long.MAX_VALUE)
            .set(MessageProperty.TIMESTAMP, Instant.MAX)
            .build();

    MessageHead written = RabbitMqProperties.FIELDS.write(new MessageHead(refused, List.of()));

    assertThat(written.properties()).isEqualTo(MessageProperties.NONE);
    assertThat(RabbitMqProperties.FIELDS.read(written).properties()).isEqualTo(refused);
  }

  @Test
  void aListThatClientsCannotReadIsSentAsText() {
    Object deep = 1;
    for (int i = 0; i <= ReadableHeaders.MAX_DEPTH; i++) {
      deep = List.of(deep);
    }

    MessageHead written =
        RabbitMqProperties.FIELDS.write(
            new MessageHead(MessageProperties.NONE, List.of(new NativeHeader("deep", deep))));

    assertThat(written.headers().getFirst().value()).isInstanceOf(String.class);
    assertThat(RabbitMqProperties.FIELDS.read(written).headers())
        .containsExactly(new NativeHeader("deep", deep));
  }

  @Test
  void theSizeOfNestedHeadersIsNeverUnderestimated() throws Exception {
    Object nested =
        Map.of("list", Arrays.asList("ğ".repeat(500), null, new byte[300], List.of(1L)));
    BasicProperties properties =
        RabbitMqProperties.write(
            RabbitMqProjection.ofRaw(List.of(new NativeHeader("nested", nested))),
            MessageProperties.builder()
                .set(MessageProperty.TIMESTAMP, Instant.EPOCH)
                .set(MessageProperty.PRIORITY, 1)
                .build());

    assertThat(HeaderFrame.size(properties))
        .isGreaterThanOrEqualTo(properties.toFrame(1, 0).size());
  }

  @Test
  void anAmqp10ValueKeepsItsKind() {
    assertThat(described("005377 a102 6869").bodyKind()).isEqualTo(BodyKind.TEXT);
    assertThat(described("005377 a002 6869").bodyKind()).isEqualTo(BodyKind.VALUE);
    assertThat(described("005376 c00201 41").bodyKind()).isEqualTo(BodyKind.SEQUENCE);
    assertThat(described("005377 c10702 a10161 610001").bodyValue("{\"a\":1}".getBytes(UTF_8)))
        .isEqualTo(Map.of("a", (short) 1));
  }

  private static MessageProperties described(String sections) {
    MessageProperties.Builder properties = MessageProperties.builder();
    Amqp10Value.of("amqp-1.0", HexFormat.of().parseHex(sections.replace(" ", "")))
        .orElseThrow()
        .describe(properties);
    return properties.build();
  }
}
