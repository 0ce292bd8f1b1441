package com.babelqueue.connect.testbroker.artemis;

import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A broker that the Artemis connectors reach over AMQP 1.0, and Qpid JMS, the client that an
 * application would use. One test thread.
 */
public abstract class AmqpTestBroker implements TestBroker {
  /** Session mode of Qpid JMS: each message is settled by itself. */
  private static final int INDIVIDUAL_ACKNOWLEDGE = 101;

  /** The client's property that chooses how a message is settled, and the value for a failure. */
  private static final String SETTLEMENT = "JMS_AMQP_ACK_TYPE";

  private static final int FAILED = 4;
  private static final long RECEIVE_MILLIS = 30_000;

  final ArtemisServer server;
  Connection connection;
  private Session session;

  AmqpTestBroker(ArtemisServer server) throws JMSException {
    this.server = server;
    connect();
  }

  final void connect() throws JMSException {
    connection = server.connect();
    session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
  }

  @Override
  public String name() {
    return "artemis";
  }

  @Override
  public InetSocketAddress address() {
    return InetSocketAddress.createUnresolved(server.host(), server.port());
  }

  @Override
  public Map<String, String> connection(InetSocketAddress at) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("artemis.uri", "amqp://" + hostAndPort(at));
    settings.put("artemis.username", server.user());
    settings.put("artemis.password", server.password());
    return settings;
  }

  static String hostAndPort(InetSocketAddress at) {
    return at.getHostString() + ":" + at.getPort();
  }

  @Override
  public Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings = connection(at);
    settings.put("connector.class", "com.babelqueue.connect.source.artemis.ArtemisSourceConnector");
    settings.put("artemis.queues", queues);
    settings.put("kafka.key", "none");
    return settings;
  }

  @Override
  public Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = connection(at);
    settings.put("connector.class", "com.babelqueue.connect.sink.artemis.ArtemisSinkConnector");
    settings.put("artemis.queue", queue);
    return settings;
  }

  /** A session of the plain client, without prefetch, that settles what it receives. */
  public Session session() {
    return session;
  }

  @Override
  public void send(String queue, List<String> bodies) throws JMSException {
    List<Message> messages = new ArrayList<>();
    for (String body : bodies) {
      messages.add(session.createTextMessage(body));
    }
    send(queue, messages.toArray(Message[]::new));
  }

  @Override
  public void send(String queue, NativeMessage message) throws JMSException {
    send(queue, ArtemisMessages.write(session, message));
  }

  @Override
  public Optional<OrdinaryClient> ordinary() {
    return Optional.of(new ArtemisOrdinaryClient(this));
  }

  @Override
  public Map<String, OddMessage> oddMessages() {
    return ArtemisOddMessages.of(this);
  }

  /** Where messages for a queue are sent. */
  Destination destination(Session with, String queue) throws JMSException {
    return with.createQueue(queue);
  }

  /** Another consumer of a queue. */
  MessageConsumer consume(Session with, String queue) throws JMSException {
    return with.createConsumer(with.createQueue(queue));
  }

  /** Sends the client's own messages, all in one transaction. */
  public void send(String queue, Message... messages) throws JMSException {
    try (Session sending = connection.createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = sending.createProducer(destination(sending, queue))) {
      for (Message message : messages) {
        producer.send(message);
      }
      sending.commit();
    }
  }

  @Override
  public List<NativeMessage> take(String queue, int count, Duration limit) throws JMSException {
    return takeMessages(queue, count, limit).stream().map(AmqpTestBroker::message).toList();
  }

  /** What the client's own message is to {@link #take}. */
  public static NativeMessage message(Message received) {
    return ArtemisMessages.read(received);
  }

  /** Does the same as {@link #take}, and gives the client's own messages. */
  public List<Message> takeMessages(String queue, int count, Duration limit) throws JMSException {
    List<Message> taken = new ArrayList<>();
    long end = System.nanoTime() + limit.toNanos();
    try (MessageConsumer consumer = consume(session, queue)) {
      while (taken.size() < count && System.nanoTime() - end < 0) {
        Message message = consumer.receive(Math.max(1, (end - System.nanoTime()) / 1_000_000));
        if (message != null) {
          taken.add(message);
        }
      }
    }
    return taken;
  }

  @Override
  public void deliverInVain(String queue) throws JMSException {
    try (Session failing = connection.createSession(INDIVIDUAL_ACKNOWLEDGE);
        MessageConsumer consumer = consume(failing, queue)) {
      Message message = consumer.receive(RECEIVE_MILLIS);
      message.setIntProperty(SETTLEMENT, FAILED);
      message.acknowledge();
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (JMSException e) {
      throw new HarnessException("the test's own client did not close", e);
    } finally {
      server.stop().run();
    }
  }
}
