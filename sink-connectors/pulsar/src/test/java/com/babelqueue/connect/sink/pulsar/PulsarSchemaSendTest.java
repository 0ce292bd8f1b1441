package com.babelqueue.connect.sink.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.sink.OutboundMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.KeyValueEncodingType;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under which schema a real broker stores each message, and which ones are dead letters. */
@SystemTest
class PulsarSchemaSendTest extends SenderFixture {
  private static final String WITH_QTY = avro("{\"name\":\"qty\",\"type\":\"int\",\"default\":0},");
  private static final String WITHOUT_QTY = avro("");

  /** Id 1, qty 3 and price 50. */
  private static final byte[] THREE_FIELDS = {2, 6, 100};

  private static final byte[] TWO_FIELDS = {2, 100};

  @ParameterizedTest
  @ValueSource(strings = {"topic", "key", "none"})
  void mixedVersionsKeepTheirSchemasAndTheirOrder(String batching) throws Exception {
    topic += "-partitioned";
    broker.admin().createPartitioned(topic, 2);
    register(WITHOUT_QTY);
    open(Map.of("pulsar.batching", batching));
    String[] schemas = {WITH_QTY, WITH_QTY, null, WITHOUT_QTY};

    // The second time the client knows the versions, and makes batches.
    for (int round = 0; round < 2; round++) {
      deliver(
          IntStream.range(0, 20)
              .mapToObj(i -> raw(schemas[i % 4], new byte[] {(byte) i}))
              .toArray(SendProbe[]::new));

      assertThat(take(20))
          .map(message -> message.getData()[0] + "@" + version(message) + message.getProperties())
          .isEqualTo(
              IntStream.range(0, 20)
                  .mapToObj(i -> i + "@" + List.of(1, 1, -1, 0).get(i % 4) + "{}")
                  .toList());
    }
  }

  /** The first message of a schema bypasses the batch, and the later ones join it. */
  @ParameterizedTest
  @ValueSource(strings = {"topic", "none"})
  void smallBodiesAreCompressedAndReadable(String batching) throws Exception {
    open(Map.of("pulsar.batching", batching, "pulsar.producer.compressionType", "LZ4"));
    String schema = SchemaHeader.write(Schema.STRING.getSchemaInfo());
    String body = "a".repeat(3_000);
    List<String> bodies = List.of(body, "", body, "", body);

    for (String each : bodies) {
      deliver(raw(schema, each.getBytes(UTF_8)));
    }

    assertThat(broker.admin().stats(topic).path("bytesInCounter").asInt())
        .isBetween(1, body.length());
    assertThat(bodies(take(bodies.size()))).isEqualTo(bodies);
  }

  @Test
  void aSchemaThatCannotBeUsedCostsOnlyItsOwnMessage() throws Exception {
    register(WITHOUT_QTY);
    open(Map.of());
    Map<SendProbe, String> refused =
        Map.of(
            raw(SchemaHeader.write(Schema.STRING.getSchemaInfo()), TWO_FIELDS),
                "refuses the message's STRING schema",
            raw(avro("{\"name\":\"needed\",\"type\":\"int\"},"), THREE_FIELDS),
                "refuses the message's AVRO schema",
            raw("{\"type\":\"AVRO\",\"definition\":\"{no\"}", TWO_FIELDS),
                "refuses the message's AVRO schema",
            raw("{\"type\":\"PROTOBUF_NATIVE\",\"definition\":\"{no\"}", TWO_FIELDS), "refuses",
            raw("AVRO", TWO_FIELDS), "is not a schema",
            raw(SchemaHeader.DELETED, TWO_FIELDS), "was deleted");

    send(raw(WITH_QTY, THREE_FIELDS));
    send(refused.keySet().toArray(SendProbe[]::new));
    deliver(raw(WITHOUT_QTY, TWO_FIELDS));

    for (Map.Entry<SendProbe, String> each : refused.entrySet()) {
      assertRejected(each.getKey(), "schema");
      assertThat(each.getKey().outcome(LIMIT).detail()).contains(each.getValue());
    }
    assertThat(take(2)).map(Message::getData).containsExactly(THREE_FIELDS, TWO_FIELDS);
  }

  /** The broker would give all three one version. */
  @Test
  void aPairIsNotSentUnderTheSchemaOfAnotherPair() throws Exception {
    register(pair(Schema.INT32, Schema.STRING, KeyValueEncodingType.INLINE));
    open(Map.of());
    SendProbe swapped =
        raw(pair(Schema.STRING, Schema.INT32, KeyValueEncodingType.INLINE), TWO_FIELDS);
    SendProbe separated =
        raw(pair(Schema.INT32, Schema.STRING, KeyValueEncodingType.SEPARATED), TWO_FIELDS);

    send(swapped, separated);

    assertRejected(swapped, "schema");
    assertRejected(separated, "schema");
  }

  @Test
  void validationRefusesABodyOfAnotherVersionUnlessItsSchemaComesAlong() throws Exception {
    register(WITH_QTY);
    register(WITHOUT_QTY);
    open(Map.of("pulsar.schema.validation", "true"));
    SendProbe ofOlderRelease = raw(null, THREE_FIELDS);
    SendProbe changed = raw(WITH_QTY, TWO_FIELDS);

    send(ofOlderRelease, changed);
    deliver(raw(WITH_QTY, THREE_FIELDS), raw(null, TWO_FIELDS));

    assertRejected(ofOlderRelease, "schema");
    assertRejected(changed, "schema");
    assertThat(take(2)).map(PulsarSchemaSendTest::version).containsExactly(0L, 1L);
  }

  @Test
  void aPropertyThatUtf8CannotHoldIsADeadLetter() throws Exception {
    open(Map.of());
    SendProbe half = probe(0, new NativeHeader("mq_type", "\ud800"));

    send(half);

    assertRejected(half, "illegal_characters");
  }

  private void register(String schema) throws Exception {
    broker
        .client()
        .newProducer(new EncodedSchema(SchemaHeader.read(schema)))
        .topic(topic)
        .create()
        .close();
  }

  private SendProbe raw(String schema, byte[] body) {
    return SendProbe.of(
        OutboundMessage.to(topic, body, "t-0@0")
            .raw(null)
            .key(new byte[] {'k'})
            .headers(
                schema == null ? List.of() : List.of(new NativeHeader("pulsar.schema", schema)))
            .build());
  }

  private static long version(Message<byte[]> message) {
    byte[] version = message.getSchemaVersion();
    return version == null || version.length == 0 ? -1 : ByteBuffer.wrap(version).getLong();
  }

  private static String pair(Schema<?> key, Schema<?> value, KeyValueEncodingType encoding) {
    return SchemaHeader.write(Schema.KeyValue(key, value, encoding).getSchemaInfo());
  }

  private static String avro(String between) {
    String definition =
        "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"id\",\"type\":\"int\"},"
            + between
            + "{\"name\":\"price\",\"type\":\"int\"}]}";
    return SchemaHeader.write(
        SchemaInfo.builder()
            .name("")
            .type(SchemaType.AVRO)
            .schema(definition.getBytes(UTF_8))
            .properties(Map.of())
            .build());
  }
}
