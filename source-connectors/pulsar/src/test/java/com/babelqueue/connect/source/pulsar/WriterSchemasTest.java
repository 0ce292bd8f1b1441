package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.source.Delivery;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The schemas of a real broker's messages, in deliveries and in rejected copies. */
@SystemTest
class WriterSchemasTest extends ReceiverFixture {
  private static final String INT32 = "{\"type\":\"INT32\"}";

  @Test
  void eachMessageHasItsOwnSchemaOrNone() throws Exception {
    send(topic, Schema.INT32, 7);
    broker.message(topic).value(new byte[] {1}).property("pulsar.schema", "mine").send();
    open(Map.of());

    assertThat(receive(2))
        .map(Delivery::headers)
        .containsExactly(
            List.of(new NativeHeader("pulsar.schema", INT32)),
            List.of(new NativeHeader("mq_header_pulsar.schema", "mine")));
  }

  @Test
  void aChunkedMessageHasItsSchemaOverHttpLookupsToo() throws Exception {
    try (Producer<String> producer =
        broker
            .client()
            .newProducer(Schema.STRING)
            .topic(topic)
            .enableBatching(false)
            .enableChunking(true)
            .chunkMaxMessageSize(10)
            .create()) {
      producer.send("longer than one chunk");
    }
    open(Map.of("pulsar.service.url", broker.admin().url().toString()));

    assertThat(schema(receive(1).getFirst())).isEqualTo("{\"type\":\"STRING\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pulsar://DOWN,UP", "pulsar://UP,DOWN", "http://DOWN,UP"})
  void findsTopicsAndSchemasWhileAListedHostIsDown(String url) throws Exception {
    broker.createQueue(topic + "-other");
    send(topic, Schema.INT32, 7);
    send(topic + "-other", Schema.INT32, 8);
    int port = url.startsWith("http") ? broker.admin().url().getPort() : broker.address().getPort();
    open(
        Map.of(
            "pulsar.service.url",
            url.replace("UP", "127.0.0.1:" + port).replace("DOWN", "127.0.0.1:" + FreePorts.next()),
            "pulsar.topics",
            "",
            "pulsar.topics.pattern",
            topic + ".*"));

    assertThat(receive(2))
        .map(Delivery::headers)
        .isEqualTo(Collections.nCopies(2, List.of(new NativeHeader("pulsar.schema", INT32))));
  }

  @Test
  void aMessageWhoseSchemaWasDeletedSaysSo() throws Exception {
    send(topic, Schema.INT32, 7);
    broker.admin().deleteSchema(topic);
    open(Map.of());

    Delivery delivery = receive(1).getFirst();

    assertThat(delivery.fault()).isNull();
    assertThat(schema(delivery)).isEqualTo(SchemaHeader.DELETED);
  }

  @Test
  void aRejectedMessageIsCopiedUnderItsSchema() throws Exception {
    Message<byte[]> copy = rejected();

    assertThat(copy.getSchemaVersion()).isNotEmpty();
    assertThat(copy.getProperties()).containsOnlyKeys("bq-error-reason");
    assertThat(broker.admin().schema(topic + ".dlq").path("type").asString()).isEqualTo("INT32");
  }

  @Test
  void aCopyWhoseSchemaIsRefusedHasItAsAProperty() throws Exception {
    broker.client().newProducer(Schema.STRING).topic(topic + ".dlq").create().close();

    assertThat(rejected().getProperties()).containsEntry("pulsar.schema", INT32);
  }

  private Message<byte[]> rejected() throws Exception {
    send(topic, Schema.INT32, 7);
    open(Map.of());
    assertThat(receiver.reject(receive(1), "poison")).isEmpty();
    Message<byte[]> copy = broker.takeMessages(topic + ".dlq", 1, LIMIT).getFirst();
    assertThat(copy.getData()).containsExactly(0, 0, 0, 7);
    return copy;
  }

  private static Object schema(Delivery delivery) {
    return NativeHeader.valueOf(delivery.headers(), "pulsar.schema");
  }

  private static <T> void send(String to, Schema<T> schema, T value) throws Exception {
    try (Producer<T> producer = broker.client().newProducer(schema).topic(to).create()) {
      producer.send(value);
    }
  }
}
