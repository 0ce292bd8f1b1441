package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.EncodedMessage;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.StreamMessage;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol.Command;

/** Queue, Kafka and queue for the forms of message that only one broker has. */
@ExtendWith(BridgeCluster.Shared.class)
@SystemTest
class OwnFormsIT {
  private final BridgeCluster cluster;
  private final List<String> started = new ArrayList<>();

  OwnFormsIT(BridgeCluster cluster) {
    this.cluster = cluster;
  }

  @AfterEach
  void deleteConnectors() {
    started.forEach(cluster.rest()::delete);
  }

  /** Connects a queue to the one of its name with {@code -copy}, with settings on both ends. */
  private void bridge(TestBroker broker, String queue, String... pairs) throws Exception {
    String copy = queue + "-copy";
    broker.createQueue(copy);
    cluster.createTopics(queue);
    Map<String, String> source = broker.source(queue, broker.address());
    source.put("kafka.topic", queue);
    cluster.start(queue, source, pairs);
    Map<String, String> sink = broker.sink(copy, broker.address());
    sink.put("topics", queue);
    if (broker instanceof ArtemisTestBroker) {
      sink.put("message.body.kind", "${header.mq_body_kind}");
    }
    cluster.start("to-" + copy, sink, pairs);
    started.addAll(List.of(queue, "to-" + copy));
  }

  private RedisTestBroker redis() {
    return (RedisTestBroker) cluster.broker(BrokerKind.REDIS).client();
  }

  @Test
  void aRedisListGetsBareBodiesAndOnlyEnvelopesInFrames() throws Exception {
    Map<String, String> headers = Map.of("tenant", "7");
    redis().send("bare", NativeMessage.of("{\"orderId\":1}", headers));
    NativeMessage envelope = NativeMessage.of(envelope("{}"), headers);
    redis().send("bare", envelope);

    bridge(redis(), "bare", "message.format", "auto");

    Await.until("both are there", LIMIT, () -> redis().ready("bare-copy") == 2);
    assertThat(redis().list("bare-copy"))
        .containsExactly("{\"orderId\":1}", RedisTestBroker.element(envelope));
  }

  @Test
  void anEmptyListIsAcceptedAsDataOnRequest() throws Exception {
    redis().send("php", List.of(envelope("[]")));

    bridge(redis(), "php", "message.format", "babelqueue", "envelope.accept.empty.list", "true");

    assertThat(redis().take("php-copy", 1, LIMIT))
        .map(NativeMessage::text)
        .containsExactly(envelope("[]"));
  }

  private static String envelope(String data) {
    return "{\"job\":\"urn:x\",\"trace_id\":\"t\",\"data\":"
        + data
        + ",\"meta\":{\"schema_version\":1},\"attempts\":0}";
  }

  /** Each character stands for one byte. */
  @Test
  void aStreamEntryWithoutABodyKeepsItsFieldsInTheirOrder() throws Exception {
    List<List<String>> entries =
        List.of(
            List.of("status", "paid", "id", "007"),
            List.of("a", "1", "a", "\"\n", "", "", "mq_priority", "x", "bq-delay", "5"),
            List.of("payload", "\u00ff\u0000", "\u00fe", "text"));
    for (List<String> entry : entries) {
      CommandArguments add = new CommandArguments(Command.XADD).add("fields").add("*");
      entry.forEach(part -> add.add(part.getBytes(ISO_8859_1)));
      redis().client().executeCommand(add);
    }

    bridge(RedisStreamBroker.on(redis()), "fields", "message.format", "raw");

    Await.until(
        "all are there", LIMIT, () -> redis().client().xlen("fields-copy") == entries.size());
    List<?> copies =
        (List<?>)
            redis()
                .client()
                .executeCommand(
                    new CommandArguments(Command.XRANGE).addObjects("fields-copy", "-", "+"));
    assertThat(copies.stream().map(OwnFormsIT::fields).toList()).isEqualTo(entries);
    assertThat(cluster.records("fields", 1).getFirst().value())
        .asString(UTF_8)
        .isEqualTo("{\"status\":\"paid\",\"id\":\"007\"}");
  }

  private static List<String> fields(Object entry) {
    List<?> parts = (List<?>) ((List<?>) entry).get(1);
    return parts.stream().map(part -> new String((byte[]) part, ISO_8859_1)).toList();
  }

  @Test
  void pulsarKeysStayBytes() throws Exception {
    PulsarTestBroker pulsar = (PulsarTestBroker) cluster.broker(BrokerKind.PULSAR).client();
    byte[] key = "customer-7".getBytes(UTF_8);
    byte[] orderingKey = {-1, 0};
    pulsar.createQueue("keys");
    pulsar.message("keys").keyBytes(key).orderingKey(orderingKey).value(null).send();

    bridge(pulsar, "keys", "message.format", "raw");

    assertThat(pulsar.takeMessages("keys-copy", 1, LIMIT))
        .singleElement()
        .satisfies(copy -> {
          assertThat(copy.hasBase64EncodedKey()).isTrue();
          assertThat(copy.getKeyBytes()).isEqualTo(key);
          assertThat(copy.getOrderingKey()).isEqualTo(orderingKey);
          assertThat(copy.getData()).isNull();
          assertThat(copy.getProperties()).isEmpty();
        });
  }

  @Test
  void jmsStreamsAndObjectsAndAmqpValuesKeepTheirKind() throws Exception {
    ArtemisTestBroker artemis = (ArtemisTestBroker) cluster.broker(BrokerKind.ARTEMIS).client();
    artemis.createQueue("kinds");
    StreamMessage stream = artemis.session().createStreamMessage();
    stream.writeShort((short) 5);
    Message object = artemis.session().createObjectMessage("order");
    Message binaryValue = EncodedMessage.of(HexFormat.of().parseHex("005377a002ff00"));
    Message longValue = EncodedMessage.of(HexFormat.of().parseHex("0053775507"));
    artemis.send("kinds", stream, object, binaryValue, longValue);

    // Twice, since a JMS client does not show whether bytes came as data or as a value.
    bridge(artemis, "kinds", "message.format", "raw");
    bridge(artemis, "kinds-copy", "message.format", "raw");

    List<Message> copies = artemis.takeMessages("kinds-copy-copy", 2, LIMIT);
    assertThat(((StreamMessage) copies.get(0)).readObject()).isEqualTo((short) 5);
    assertThat(copies.get(0).getJMSMessageID()).isEqualTo(stream.getJMSMessageID());
    assertThat(((ObjectMessage) copies.get(1)).getObject()).isEqualTo("order");
    List<OrdinaryMessage> values =
        artemis.ordinary().orElseThrow().take("kinds-copy-copy", 2, LIMIT);
    assertThat(values).map(OrdinaryMessage::body).containsExactly(new byte[] {-1, 0}, 7L);
    assertThat(cluster.records("kinds-copy", 4))
        .map(record -> new String(record.headers().lastHeader("mq_body_kind").value(), UTF_8))
        .containsExactly("sequence", "object", "value", "value");
  }
}
