package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerAccess;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.client.ClientConsumer;
import org.apache.activemq.artemis.api.core.client.ClientMessage;
import org.apache.activemq.artemis.api.core.client.ClientProducer;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.api.core.client.ClientSessionFactory;
import org.apache.activemq.artemis.api.core.client.ServerLocator;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.UUIDGenerator;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * What a consumer with another client than ours gets through the bridge is what it gets without it,
 * but for the differences that docs/messages.md lists.
 */
@ExtendWith(BridgeCluster.Shared.class)
@SystemTest
class AmqpConsumersIT {
  private static final String TEXT = "naïve ☕";
  private static final byte[] BYTES = {0, -1};
  private static final Map<String, Object> PROPERTIES =
      Map.of(
          "text",
          TEXT,
          "digits",
          "007",
          "flag",
          true,
          "int8",
          (byte) -1,
          "int16",
          (short) 2,
          "int32",
          3,
          "int64",
          Long.MIN_VALUE,
          "float32",
          0.1f,
          "float64",
          0.1,
          "JMS_IBM_Format",
          "MQSTR");

  /** What the brokers add to a message that they convert from AMQP. */
  private static final String CONVERSION_NOTES = "JMS_AMQP_.*|NATIVE_MESSAGE_ID";

  private final BridgeCluster cluster;
  private final List<String> started = new ArrayList<>();

  AmqpConsumersIT(BridgeCluster cluster) {
    this.cluster = cluster;
  }

  @AfterEach
  void deleteConnectors() {
    started.forEach(cluster.rest()::delete);
    started.clear();
  }

  /** Connects a queue to the one of its name with {@code -copy}. */
  private void bridge(TestBroker broker, String queue) throws Exception {
    cluster.createTopics(queue);
    Map<String, String> source = broker.source(queue, broker.address());
    source.putAll(broker.lookups());
    cluster.start(queue, source, "message.format", "raw", "kafka.topic", queue);
    started.add(queue);
    sink(broker, queue, queue + "-copy", "message.persistent", "${header.mq_persistent}");
  }

  private void sink(TestBroker broker, String topic, String queue, String... pairs)
      throws Exception {
    broker.createQueue(queue);
    Map<String, String> sink = broker.sink(queue, broker.address());
    sink.putAll(Map.of("message.format", "raw", "topics", topic));
    cluster.start("to-" + queue, sink, pairs);
    started.add("to-" + queue);
  }

  @Test
  void aCoreConsumerOfArtemis() throws Exception {
    try (ArtemisTestBroker broker = ArtemisTestBroker.startEmbedded();
        ServerLocator locator =
            ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + broker.address().getPort());
        ClientSessionFactory factory = locator.createSessionFactory();
        ClientSession session = login(factory, broker.connection(broker.address()))) {
      broker.createQueue("core");
      broker.createQueue("core-direct");
      List<ClientMessage> sent = coreMessages(session);
      ClientProducer producer = session.createProducer();
      for (ClientMessage message : sent) {
        producer.send("core", message);
        producer.send("core-direct", message);
      }

      bridge(broker, "core");

      session.start();
      ClientConsumer direct = session.createConsumer("core-direct");
      ClientConsumer bridged = session.createConsumer("core-copy");
      for (ClientMessage message : sent) {
        assertThat(seen(bridged.receive(LIMIT.toMillis())))
            .containsEntry("id", message.getUserID().toString())
            .isEqualTo(seen(direct.receive(LIMIT.toMillis())));
      }
      assertThat(cluster.records("core", 3))
          .allSatisfy(
              record -> assertThat(record.headers().headers("JMSXDeliveryCount")).isEmpty());
      // AMQP's 32 bits would make ten days of it.
      byte[] ttl = cluster.records("core", 3).get(2).headers().lastHeader("mq_ttl_ms").value();
      assertThat(Duration.ofMillis(Long.parseLong(new String(ttl, UTF_8))).toDays()).isEqualTo(59);
      deleteConnectors();
    }
  }

  private static ClientSession login(ClientSessionFactory factory, Map<String, String> settings)
      throws Exception {
    String user = settings.get("artemis.username");
    return factory.createSession(
        user, settings.get("artemis.password"), false, true, true, true, 0);
  }

  /** With the id and the fields that the Core JMS client sets. */
  private static List<ClientMessage> coreMessages(ClientSession session) {
    ClientMessage text = session.createMessage(ClientMessage.TEXT_TYPE, true);
    text.getBodyBuffer().writeNullableSimpleString(SimpleString.of(TEXT));
    PROPERTIES.forEach(text::putObjectProperty);
    text.putBytesProperty("bytes", BYTES);
    // Where the broker keeps a STOMP producer's content-type.
    text.putStringProperty("_AMQ_CONTENT_TYPE", "text/plain");
    text.setLastValueProperty(SimpleString.of("price-7"));
    text.setGroupID("customer-7").setGroupSequence(3).setPriority((byte) 7);
    MessageUtil.setJMSType(text, "order.created");
    MessageUtil.setJMSCorrelationID(text, "ID:" + UUIDGenerator.getInstance().generateUUID());
    MessageUtil.setJMSReplyTo(text, "queue://replies");

    ClientMessage bytes = session.createMessage(ClientMessage.BYTES_TYPE, false);
    bytes.getBodyBuffer().writeBytes(BYTES);

    ClientMessage map = session.createMessage(ClientMessage.MAP_TYPE, true);
    TypedProperties entries = new TypedProperties();
    entries.putShortProperty(SimpleString.of("count"), (short) 7);
    entries.encode(map.getBodyBuffer().byteBuf());
    map.setExpiration(map.getTimestamp() + TimeUnit.DAYS.toMillis(60) - 1);

    List<ClientMessage> all = List.of(text, bytes, map);
    all.forEach(message -> message.setUserID(UUIDGenerator.getInstance().generateUUID()));
    return all;
  }

  private static Map<String, Object> seen(ClientMessage message) {
    Map<String, Object> seen = new TreeMap<>();
    message
        .getPropertyNames()
        .forEach(name -> seen.put("" + name, typed(message.getObjectProperty(name))));
    // The routing type is the broker's note, and a time to live above 49 days is only a header.
    seen.keySet().removeIf(name -> name.matches(CONVERSION_NOTES + "|_AMQ_ROUTING_TYPE|mq_ttl_ms"));
    byte[] body = new byte[message.getBodySize()];
    message.getBodyBuffer().readBytes(body);
    seen.put("body", message.getType() + " " + typed(body));
    seen.put("id", String.valueOf(message.getUserID()));
    seen.put("timestamp", message.getTimestamp());
    seen.put("priority", message.getPriority());
    seen.put("durable", message.isDurable());
    return seen;
  }

  private static String typed(Object value) {
    return value instanceof byte[] bytes
        ? HexFormat.of().formatHex(bytes)
        : value.getClass().getSimpleName() + " " + value;
  }

  @Test
  void anOpenWireConsumerOfClassicWithTheJmsTransformer() throws Exception {
    try (ClassicTestBroker broker = ClassicTestBroker.start("?transport.transformer=jms");
        Connection connection = broker.connectWithOpenWire()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      broker.createOrderedQueue("openwire");
      broker.createOrderedQueue("openwire-copy");
      List<Message> sent = openWireMessages(session);
      // The broker copies each message to both queues, with one id and one timestamp.
      MessageProducer producer =
          session.createProducer(new ActiveMQQueue("openwire,openwire-direct"));
      producer.setPriority(7);
      for (Message message : sent) {
        producer.send(message);
      }

      bridge(broker, "openwire");

      MessageConsumer direct = session.createConsumer(new ActiveMQQueue("openwire-direct"));
      MessageConsumer bridged = session.createConsumer(new ActiveMQQueue("openwire-copy"));
      for (Message message : sent) {
        assertThat(seen(bridged.receive(LIMIT.toMillis())))
            .containsEntry("id", message.getJMSMessageID())
            .isEqualTo(seen(direct.receive(LIMIT.toMillis())));
      }
      deleteConnectors();
    }
  }

  private static List<Message> openWireMessages(Session session) throws Exception {
    TextMessage text = session.createTextMessage(TEXT);
    MapMessage map = session.createMapMessage();
    for (Map.Entry<String, Object> property : PROPERTIES.entrySet()) {
      text.setObjectProperty(property.getKey(), property.getValue());
      map.setObject(property.getKey(), property.getValue());
    }
    map.setBytes("bytes", BYTES);
    text.setStringProperty("JMSXGroupID", "customer-7");
    text.setIntProperty("JMSXGroupSeq", 3);
    text.setJMSType("order.created");
    text.setJMSCorrelationID("request-17");
    text.setJMSReplyTo(session.createQueue("replies"));
    map.setJMSReplyTo(session.createTopic("replies"));
    BytesMessage bytes = session.createBytesMessage();
    bytes.writeBytes(BYTES);
    return List.of(text, bytes, map);
  }

  private static Map<String, Object> seen(Message message) throws Exception {
    ActiveMQMessage openWire = (ActiveMQMessage) message;
    Map<String, Object> seen = new HashMap<>();
    for (String name : openWire.getProperties().keySet()) {
      if (!name.matches(CONVERSION_NOTES)) {
        seen.put(name, typed(message.getObjectProperty(name)));
      }
    }
    if (message instanceof ActiveMQMapMessage map) {
      for (String name : map.getContentMap().keySet()) {
        seen.put("body " + name, typed(map.getObject(name)));
      }
    } else {
      seen.put(
          "body", typed(message instanceof TextMessage text ? text.getText() : bytes(message)));
    }
    seen.put("id", message.getJMSMessageID());
    seen.put("correlation id", message.getJMSCorrelationID());
    seen.put("reply to", message.getJMSReplyTo());
    seen.put("type", message.getJMSType());
    seen.put("timestamp", message.getJMSTimestamp());
    seen.put("expiration", message.getJMSExpiration());
    seen.put("priority", message.getJMSPriority());
    seen.put("delivery mode", message.getJMSDeliveryMode());
    seen.put("group", openWire.getGroupID() + " " + openWire.getGroupSequence());
    return seen;
  }

  private static byte[] bytes(Message message) throws Exception {
    byte[] body = new byte[(int) ((BytesMessage) message).getBodyLength()];
    ((BytesMessage) message).readBytes(body);
    return body;
  }

  /** Why the sink warns. This fails once the broker's default is another. */
  @Test
  void byDefaultClassicGivesOpenWireConsumersTheAmqpEncodingOfEveryKindOfBody() throws Exception {
    try (ClassicTestBroker broker = ClassicTestBroker.start();
        Connection connection = broker.connectWithOpenWire()) {
      broker.send("native", List.of(TEXT));

      bridge(broker, "native");
      sink(
          broker,
          "native",
          "data",
          "message.body.kind",
          "bytes",
          "message.content.type",
          "text/plain");

      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      for (String queue : List.of("native-copy", "data")) {
        Message message =
            session.createConsumer(new ActiveMQQueue(queue)).receive(LIMIT.toMillis());
        assertThat(bytes(message)).startsWith(0x00, 0x53).endsWith(TEXT.getBytes(UTF_8));
      }
      deleteConnectors();
    }
  }

  @Test
  void azuresPythonSdk() throws Exception {
    Python.require();
    String script = "python/servicebus_peer.py";
    BrokerAccess broker = cluster.broker(BrokerKind.SERVICEBUS);
    broker.createQueue("azure");
    broker.createQueue("azure-direct");
    Python.run(script, broker.address(), "send", "azure", "azure-direct");

    bridge(broker.client(), "azure");
    sink(broker.client(), "azure", "azure-data", "message.body.kind", "bytes");

    List<String> seen =
        Python.run(
            script, broker.address(), "receive", "5", "azure-direct", "azure-copy", "azure-data");
    assertThat(seen.subList(5, 10)).containsExactlyInAnyOrderElementsOf(seen.subList(0, 5));
    assertThat(seen.getFirst()).contains("\"property digits\": \"b'007'\"");
    assertThat(cluster.records("azure", 1).getFirst().headers().lastHeader("due").value())
        .asString(UTF_8)
        .isEqualTo("2026-01-31T12:00:00Z");
    // As .NET's Body needs them.
    assertThat(seen.subList(10, 15))
        .allMatch(line -> line.contains("\"body\": \"data "))
        .anyMatch(line -> line.contains("[b'[1,\\\"a\\\"]']"));
  }
}
