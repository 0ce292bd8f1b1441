package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerAccess;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.schema.SchemaDefinition;
import org.apache.pulsar.client.schema.AvroTrustedClasses;
import org.apache.pulsar.common.schema.KeyValue;
import org.apache.pulsar.common.schema.KeyValueEncodingType;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Consumers with schemas of their own read through the bridge what producers wrote. One pair of
 * connectors copies each topic {@code typed-NAME} to {@code typed-NAME-copy}.
 */
@ExtendWith(BridgeCluster.Shared.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class PulsarSchemasIT {
  private static final String PEER = "python/pulsar_peer.py";
  private static final List<String> TOPICS =
      List.of(
          "typed-avro",
          "typed-inline",
          "typed-separated",
          "typed-time",
          "typed-protobuf",
          "typed-python",
          "typed-bytes");
  private static final Schema<Order> WITH_QTY =
      avro("{\"name\":\"qty\",\"type\":\"int\",\"default\":0},");
  private static final Schema<Order> WITHOUT_QTY = avro("");

  private final BridgeCluster cluster;
  private final BrokerAccess access;
  private final PulsarTestBroker pulsar;

  PulsarSchemasIT(BridgeCluster cluster) {
    this.cluster = cluster;
    this.access = cluster.broker(BrokerKind.PULSAR);
    this.pulsar = (PulsarTestBroker) access.client();
  }

  @BeforeAll
  void bridge() {
    // This test's own clients bind a JSON definition to a class, which Avro must trust.
    AvroTrustedClasses.trust(Order.class);
    for (String topic : TOPICS) {
      access.createQueue(topic);
      access.createQueue(topic + "-copy");
      cluster.createTopics(topic);
    }
    String all = String.join(",", TOPICS);
    cluster.start(
        "from-typed",
        access.source(all),
        "message.format",
        "raw",
        "kafka.topic",
        "${queue}",
        "kafka.key",
        "header:tenant",
        "headers.include",
        "tenant,empty,DELAY_TIME,mq_*");
    cluster.startSink(
        "to-typed",
        access,
        all,
        "${topic}-copy",
        "message.format",
        "raw",
        "pulsar.topic.allowed",
        "typed-*");
  }

  @AfterAll
  void deleteConnectors() {
    List.of("from-typed", "to-typed").forEach(cluster.rest()::delete);
  }

  @Test
  void anAvroConsumerReadsThePriceOfEitherVersion() throws Exception {
    // The copy numbers the two versions the other way round.
    producer("typed-avro-copy", WITHOUT_QTY).close();
    producer("typed-avro-copy", WITH_QTY).close();
    try (Producer<Order> first = producer("typed-avro", WITH_QTY);
        Producer<Order> second = producer("typed-avro", WITHOUT_QTY);
        Consumer<Order> consumer = consumer("typed-avro-copy", WITHOUT_QTY)) {
      first.send(order(3, 50));
      second.send(order(0, 60));
      first.send(order(4, 70));

      assertThat(List.of(next(consumer), next(consumer), next(consumer)))
          .map(message -> message.getValue().price)
          .containsExactly(50, 60, 70);
    }
  }

  @Test
  void pairsKeepTheirKeysAndValues() throws Exception {
    for (KeyValueEncodingType encoding : KeyValueEncodingType.values()) {
      String topic = encoding == KeyValueEncodingType.INLINE ? "typed-inline" : "typed-separated";
      try (Producer<KeyValue<Integer, Order>> producer =
              producer(topic, Schema.KeyValue(Schema.INT32, WITH_QTY, encoding));
          Consumer<KeyValue<Integer, Order>> consumer =
              consumer(topic + "-copy", Schema.KeyValue(Schema.INT32, WITHOUT_QTY, encoding))) {
        // Its record has a key, which must not become the pair's.
        producer
            .newMessage()
            .value(new KeyValue<>(null, order(3, 50)))
            .property("tenant", "abcd")
            .send();
        producer.send(new KeyValue<>(-7, order(3, 60)));
        producer.send(new KeyValue<>(7, null));

        assertThat(List.of(next(consumer), next(consumer), next(consumer)))
            .map(Message::getValue)
            .map(pair ->
                pair.getKey() + "=" + (pair.getValue() == null ? null : pair.getValue().price))
            .as(topic)
            .containsExactly("null=50", "-7=60", "7=null");
      }
    }
  }

  @Test
  void aPrimitiveKeepsItsTypeOnATopicThatHadNoSchema() throws Exception {
    Instant time = Instant.ofEpochSecond(1_790_000_000, 123_456_789);
    try (Producer<Instant> producer = producer("typed-time", Schema.INSTANT);
        var consumer = consumer("typed-time-copy", Schema.AUTO_CONSUME())) {
      producer.send(time);

      assertThat(next(consumer).getValue().getNativeObject()).isEqualTo(time);
    }
  }

  /** Its definition is long enough to be compressed. */
  @Test
  void aProtobufBodyArrivesUnderItsDefinition() throws Exception {
    String definition =
        "{\"type\":\"record\",\"name\":\"Order\",\"doc\":\""
            + "long ".repeat(2_000)
            + "\",\"fields\":[]}";
    SchemaInfo info =
        SchemaInfo.builder()
            .name("")
            .type(SchemaType.PROTOBUF)
            .schema(definition.getBytes(UTF_8))
            .properties(Map.of("__PARSING_INFO__", "[]"))
            .build();
    try (Producer<byte[]> producer = producer("typed-protobuf", new Encoded(info))) {
      producer.send(new byte[] {8, 50});
    }

    Message<byte[]> copy = pulsar.takeMessages("typed-protobuf-copy", 1, LIMIT).getFirst();

    assertThat(copy.getData()).containsExactly(8, 50);
    assertThat(copy.getSchemaVersion()).isNotEmpty();
    assertThat(pulsar.admin().schema("typed-protobuf-copy").path("data").asString())
        .isEqualTo(definition);
    assertThat(pulsar.admin().schema("typed-protobuf-copy").path("type").asString())
        .isEqualTo("PROTOBUF");
  }

  @Test
  void aPythonConsumerCannotTell() {
    Python.require();
    access.createQueue("python-direct");
    Python.run(PEER, access.address(), "send", "python-direct");
    Python.run(PEER, access.address(), "send", "typed-python");

    List<String> direct = Python.run(PEER, access.address(), "receive", "python-direct", "3");

    assertThat(direct).hasSize(3).first().asString().contains("ğ ☕", "\"has_schema\": true");
    // Pulsar refuses a typed consumer on a topic that has a producer and no schema yet.
    Await.until("the sink has sent", LIMIT, () -> pulsar.ready("typed-python-copy") > 0);
    assertThat(Python.run(PEER, access.address(), "receive", "typed-python-copy", "3"))
        .isEqualTo(direct);
  }

  @Test
  void keysAndPropertiesThatAreNotUtf8KeepTheirBytes() throws Exception {
    Python.run(PEER, access.address(), "send_bytes", "typed-bytes");
    byte[][] sent = {{(byte) 0xff, 1}, "text".getBytes(UTF_8), {(byte) 0xff, 2}};

    List<Message<byte[]>> copies = pulsar.takeMessages("typed-bytes-copy", 3, LIMIT);

    assertThat(cluster.records("typed-bytes", 3))
        .map(record -> record.headers().lastHeader("tenant").value())
        .containsExactly(sent);
    assertThat(copies).map(Message::getKeyBytes).containsExactly(sent);
    assertThat(copies)
        .map(copy -> copy.getProperty("tenant"))
        .containsExactly("/wE=", "text", "/wI=");
    assertThat(copies).map(Message::size).containsExactly(200, 400, 200);
  }

  private <T> Producer<T> producer(String topic, Schema<T> schema) throws Exception {
    return pulsar.client().newProducer(schema).topic(topic).create();
  }

  private <T> Consumer<T> consumer(String topic, Schema<T> schema) throws Exception {
    return pulsar
        .client()
        .newConsumer(schema)
        .topic(topic)
        .subscriptionName(PulsarTestBroker.SUBSCRIPTION)
        .subscribe();
  }

  private static <T> Message<T> next(Consumer<T> consumer) throws Exception {
    Message<T> message = consumer.receive((int) LIMIT.toSeconds(), SECONDS);
    assertThat(message).as("a message of %s", consumer.getTopic()).isNotNull();
    return message;
  }

  private static Schema<Order> avro(String between) {
    String definition =
        "{\"type\":\"record\",\"name\":\"Order\",\"namespace\":\""
            + PulsarSchemasIT.class.getName()
            + "\",\"fields\":[{\"name\":\"id\",\"type\":\"int\"},"
            + between
            + "{\"name\":\"price\",\"type\":\"int\"}]}";
    return Schema.AVRO(
        SchemaDefinition.<Order>builder()
            .withJsonDef(definition)
            .withSupportSchemaVersioning(true)
            .build());
  }

  private static Order order(int qty, int price) {
    Order order = new Order();
    order.qty = qty;
    order.price = price;
    return order;
  }

  /** Avro reads and writes its fields. */
  public static final class Order {
    public int id;
    public int qty;
    public int price;
  }

  /** Stands for generated Protobuf classes. */
  private static final class Encoded implements Schema<byte[]> {
    private final SchemaInfo info;

    Encoded(SchemaInfo info) {
      this.info = info;
    }

    @Override
    public byte[] encode(byte[] body) {
      return body;
    }

    @Override
    public SchemaInfo getSchemaInfo() {
      return info;
    }

    @Override
    public Encoded clone() {
      return this;
    }
  }
}
