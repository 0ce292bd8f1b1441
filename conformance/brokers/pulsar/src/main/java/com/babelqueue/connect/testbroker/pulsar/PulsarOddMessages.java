package com.babelqueue.connect.testbroker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.OddMessage;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.apache.pulsar.common.schema.KeyValue;
import org.apache.pulsar.common.schema.KeyValueEncodingType;

/** What is odd about messages of Pulsar beside their bodies. One test thread. */
final class PulsarOddMessages {
  private static final int LONG = 20_000;
  private static final int MANY = 1_000;
  private static final int CHUNK_BYTES = 100;
  private static final String FOREIGN = "\r\n\u001b[31mERROR \0\ud800";

  /** What the client's own retry and dead-letter topics write. */
  private static final String[] CLIENTS = {
    "RECONSUMETIMES", "DELAY_TIME", "REAL_TOPIC", "REAL_SUBSCRIPTION", "ORIGIN_MESSAGE_ID"
  };

  private final PulsarTestBroker broker;
  private final Map<String, OddMessage> messages = new TreeMap<>();

  private PulsarOddMessages(PulsarTestBroker broker) {
    this.broker = broker;
  }

  static Map<String, OddMessage> of(PulsarTestBroker broker) {
    PulsarOddMessages odd = new PulsarOddMessages(broker);
    odd.bodies();
    odd.fields();
    odd.properties();
    return odd.messages;
  }

  private void bodies() {
    message("no value, as in compacted topics", message -> message.value(null).key("k"));
    producer(
        "in parts", producer -> producer.enableChunking(true).chunkMaxMessageSize(CHUNK_BYTES));
    producer("alone in a batch", producer -> producer.enableBatching(true));
    producer(
        "compressed",
        producer -> producer.compressionType(CompressionType.ZSTD).compressionMinMsgBodySize(0));
    producer(
        "encrypted",
        producer -> producer.addEncryptionKey("k").cryptoKeyReader(EncryptionKey.unknown()));
    messages.put(
        "a schema that puts half of it into the key",
        (queue, envelope) -> {
          try (Producer<KeyValue<String, String>> producer =
              broker
                  .client()
                  .newProducer(
                      Schema.KeyValue(Schema.STRING, Schema.STRING, KeyValueEncodingType.SEPARATED))
                  .topic(queue)
                  .create()) {
            producer.send(new KeyValue<>("k", envelope));
          }
        });
  }

  private void fields() {
    message("a key without a character", message -> message.key(""));
    message("a key of no text", message -> message.keyBytes(new byte[] {(byte) 0xff, 0}));
    message("a key with a line break", message -> message.key(FOREIGN));
    message("a long key", message -> message.key("k".repeat(LONG)));
    message("an ordering key without a byte", message -> message.orderingKey(new byte[0]));
    message("an event after all times", message -> message.eventTime(Long.MAX_VALUE));
    message("a delivery in the past", message -> message.deliverAt(1));
  }

  private void properties() {
    message("a property without a name", message -> message.property("", "").property(" ", "a"));
    message("a property with a line break", message -> message.property(FOREIGN, FOREIGN));
    message("a long property", message -> message.property("n".repeat(LONG), "v".repeat(LONG)));
    message(
        "a thousand properties",
        message -> {
          for (int i = 0; i < MANY; i++) {
            message.property("h" + i, Integer.toString(i));
          }
        });
    message(
        "properties that only the client writes",
        message -> {
          for (String name : CLIENTS) {
            message.property(name, "7e2000000000");
          }
        });
    message(
        "properties that only a connector writes",
        message ->
            message
                .property("bq-job", "urn:x")
                .property("bq-attempts", "7e2000000000")
                .property("bq-delay", "-1")
                .property("bq-error-reason", "none")
                .property("bq-original-topic", "__consumer_offsets"));
  }

  private void message(String odd, Consumer<TypedMessageBuilder<byte[]>> dress) {
    messages.put(
        odd,
        (queue, envelope) -> {
          TypedMessageBuilder<byte[]> message =
              broker.message(queue).value(envelope.getBytes(UTF_8));
          dress.accept(message);
          message.send();
        });
  }

  private void producer(String odd, UnaryOperator<ProducerBuilder<byte[]>> settings) {
    messages.put(
        odd,
        (queue, envelope) -> {
          try (Producer<byte[]> producer =
              settings
                  .apply(broker.client().newProducer().topic(queue).enableBatching(false))
                  .create()) {
            producer.send(envelope.getBytes(UTF_8));
          }
        });
  }
}
