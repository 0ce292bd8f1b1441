package com.babelqueue.connect.broker.rabbitmq.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqHeaders;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqMetadata;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.impl.Method;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Properties go through the client's own encoder and decoder, as they would over a socket. */
class BinaryStringsTest {
  private static final byte[] ID = {0, 0, (byte) 200};

  private final BinaryStrings connection = new BinaryStrings();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void binaryIdsAreWrittenAndReadByteForByte(boolean withHeaders) throws IOException {
    MessageProperties properties =
        MessageProperties.builder()
            .set(MessageProperty.ID, ID)
            .set(MessageProperty.CORRELATION_ID, new byte[] {-1})
            .set(MessageProperty.CONTENT_TYPE, "text/plain")
            .set(MessageProperty.PRIORITY, 200)
            .set(MessageProperty.PERSISTENT, true)
            .set(MessageProperty.TIMESTAMP, Instant.ofEpochSecond(5))
            .set(MessageProperty.TYPE, "größe")
            .set(MessageProperty.APP_ID, "shop")
            .build();
    MessageHead fitted = RabbitMqProperties.FIELDS.write(new MessageHead(properties, List.of()));
    BasicProperties base =
        new BasicProperties.Builder().headers(withHeaders ? Map.of("n", 1) : null).build();

    byte[] wire =
        wire(BinaryStrings.toPublish(RabbitMqProperties.write(base, fitted.properties())));
    BasicProperties read = read(wire);

    assertThat(fitted.headers()).isEmpty();
    assertThat(wire)
        .containsSequence(3, 0, 0, 200)
        .asString(ISO_8859_1)
        .doesNotContain(BinaryStrings.HEADER);
    assertThat(RabbitMqProperties.read(read).build()).isEqualTo(properties);
    assertThat(RabbitMqHeaders.read(read.getHeaders()))
        .isEqualTo(withHeaders ? List.of(new NativeHeader("n", 1)) : List.of());
  }

  /** The digest of exactly-once covers the metadata. */
  @Test
  void theMetadataHasTheBytesOfEveryOtherShortString() throws IOException {
    Method deliver =
        (Method)
            new AMQP.Basic.Deliver.Builder()
                .consumerTag("c")
                .deliveryTag(1)
                .exchange("e")
                .routingKey("k~")
                .build();
    connection.method(1, damaged(deliver.toFrame(1).getPayload()));
    BasicProperties sent =
        new BasicProperties.Builder()
            .type("t~")
            .replyTo("r")
            .headers(Map.of("a", Map.of("~", true), "b", 1))
            .build();

    List<NativeHeader> metadata =
        RabbitMqMetadata.of(new Envelope(1, false, "e", "k?"), read(damaged(wire(sent))), null);

    assertThat(NativeHeader.valueOf(metadata, "rabbitmq.routing.key"))
        .isEqualTo(new byte[] {'k', -1});
    assertThat(NativeHeader.valueOf(metadata, "rabbitmq.type")).isEqualTo(new byte[] {'t', -1});
    assertThat(NativeHeader.valueOf(metadata, "rabbitmq.reply.to")).isEqualTo("r");
    assertThat(NativeHeader.valueOf(metadata, "rabbitmq.binary.headers"))
        .isEqualTo(new byte[] {1, 'a', 'F', 0, 0, 0, 4, 1, -1, 't', 1});
  }

  @Test
  void namesAndPropertiesThatAreNotUtf8AreWrittenAsTheyWereRead() throws IOException {
    byte[] sent =
        damaged(
            wire(
                new BasicProperties.Builder()
                    .type("t~")
                    .appId("mq_hex_ff")
                    .headers(Map.of("~", List.of(Map.of("mq_hex_ff", 1), "x")))
                    .build()));

    BasicProperties read = read(sent.clone());

    assertThat(RabbitMqProperties.read(read).build().text(MessageProperty.TYPE))
        .isEqualTo("mq_hex_74ff");
    assertThat(RabbitMqHeaders.read(read.getHeaders()))
        .containsExactly(
            new NativeHeader("mq_hex_ff", List.of(Map.of("mq_hex_6d715f6865785f6666", 1), "x")));
    assertThat(published(read)).isEqualTo(sent);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        1790000000123456789L,
        Long.MAX_VALUE / 1000 + 1,
        Long.MIN_VALUE,
        -1,
        1790000000123L,
        1790000000123456L
      })
  void aTimestampKeepsItsEightBytes(long seconds) throws IOException {
    Date marker = Date.from(Instant.ofEpochSecond(0x7e7e7e));
    byte[] sent =
        new String(
                wire(
                    new BasicProperties.Builder()
                        .timestamp(marker)
                        .headers(Map.of("at", List.of(marker)))
                        .build()),
                ISO_8859_1)
            .replace(eightBytes(0x7e7e7e), eightBytes(seconds))
            .getBytes(ISO_8859_1);

    assertThat(sent).asString(ISO_8859_1).endsWith(eightBytes(seconds));
    assertThat(published(read(sent.clone()))).isEqualTo(sent);
  }

  @Test
  void aTimestampInMillisecondsIsANumberAndNoDate() throws IOException {
    long now = 1790000000123L;
    Date asSeconds = Date.from(Instant.ofEpochSecond(now));

    BasicProperties read = read(wire(new BasicProperties.Builder().timestamp(asSeconds).build()));

    assertThat(RabbitMqProperties.read(read).build().get(MessageProperty.TIMESTAMP)).isNull();
    assertThat(BinaryStrings.headers(read.getHeaders()))
        .isEqualTo(Map.of("mq_raw_timestamp", ExactTables.largeTimestamp(now)));
  }

  private static String eightBytes(long number) {
    return new String(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), ISO_8859_1);
  }

  /** What a sink publishes for a delivery. */
  private static byte[] published(BasicProperties read) throws IOException {
    MessageHead fitted =
        RabbitMqProperties.FIELDS.write(
            new MessageHead(
                RabbitMqProperties.read(read).build(), RabbitMqHeaders.read(read.getHeaders())));
    BasicProperties base =
        new BasicProperties.Builder().headers(RabbitMqHeaders.write(fitted.headers())).build();
    return wire(BinaryStrings.toPublish(RabbitMqProperties.write(base, fitted.properties())));
  }

  @Test
  void aMessageOfTextIsLeftAsItIs() throws IOException {
    byte[] wire =
        wire(
            new BasicProperties.Builder()
                .messageId("größe \ufffd")
                .headers(Map.of("名", 1))
                .build());

    assertThat(connection.header(1, wire, ReadableHeaders.repair(wire))).isSameAs(wire);
  }

  @Test
  void aBinaryIdThatAnEarlierSinkSentAsBase64IsRestored() {
    MessageProperties fields = MessageProperties.builder().set(MessageProperty.ID, "AADI").build();

    MessageHead read =
        RabbitMqProperties.FIELDS.read(
            new MessageHead(fields, List.of(new NativeHeader("mq_id", ID))));

    assertThat(read.properties().get(MessageProperty.ID)).isEqualTo(ID);
    assertThat(read.headers()).isEmpty();
  }

  private static byte[] damaged(byte[] wire) {
    return new String(wire, ISO_8859_1).replace('~', 'ÿ').getBytes(ISO_8859_1);
  }

  private static byte[] wire(BasicProperties properties) throws IOException {
    return properties.toFrame(1, 0).getPayload();
  }

  private BasicProperties read(byte[] wire) throws IOException {
    DataInputStream in =
        new DataInputStream(
            new ByteArrayInputStream(connection.header(1, wire, ReadableHeaders.repair(wire))));
    in.readShort();
    return new BasicProperties(in);
  }
}
