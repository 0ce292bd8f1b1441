package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnection;
import org.jspecify.annotations.Nullable;

/**
 * Asks the broker's management address for what AMQP has no words for, such as the names of queues.
 * Every method throws a {@link JMSException} when the user may not ask, or nobody answers within
 * five seconds. For one thread, which owns the session too.
 */
final class BrokerManagement implements AutoCloseable {
  static final String ADDRESS = "activemq.management";

  private static final int FIRST_PAGE = 1;

  /** More than a broker holds. */
  private static final int PAGE = 1_000_000;

  private static final long ANSWER_MILLIS = 5_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Session session;
  private final TemporaryQueue answers;
  private final MessageProducer asking;
  private final MessageConsumer listening;

  /** Many queues share a dead-letter address. */
  private final Map<String, Boolean> withQueue = new HashMap<>();

  /**
   * @param session acknowledges by itself
   */
  BrokerManagement(Session session) throws JMSException {
    this.session = session;
    this.answers = session.createTemporaryQueue();
    this.asking = session.createProducer(session.createQueue(ADDRESS));
    this.asking.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
    this.listening = session.createConsumer(answers);
  }

  /** Finds something out on a connection of its own. */
  static <T> T ask(ArtemisSourceConfig config, Question<T> question) throws BrokerException {
    ArtemisConnections connections =
        new ArtemisConnections(config.broker(), config.connectorName() + "-search");
    JmsConnection connection = connections.open(factory -> {}, new Unheard());
    try {
      ArtemisConnections.needArtemis(
          connection, ArtemisSourceConfig.QUEUES.key(), "lists no queues: name them one by one");
      try (Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
          BrokerManagement management = new BrokerManagement(session)) {
        return question.ask(management);
      }
    } catch (JMSException e) {
      throw connections.failures().queue(ADDRESS, ArtemisSourceConfig.QUEUES.key(), e);
    } finally {
      ArtemisConnections.close(connection);
    }
  }

  /** All queues, each with its {@code name}, {@code address} and {@code routingType}. */
  JsonNode queues() throws JMSException {
    return queues("");
  }

  /** Whether an address with these settings has a dead-letter address that keeps messages. */
  boolean keepsDeadLetters(JsonNode settings) throws JMSException {
    String address = settings.path("deadLetterAddress").asText();
    return !address.isEmpty()
        && (settings.path("autoCreateDeadLetterResources").asBoolean() || hasQueue(address));
  }

  private boolean hasQueue(String address) throws JMSException {
    Boolean known = withQueue.get(address);
    if (known == null) {
      known = !queues(filter("address", address)).isEmpty();
      withQueue.put(address, known);
    }
    return known;
  }

  private static String filter(String field, String value) {
    return JSON.valueToTree(Map.of("field", field, "operation", "EQUALS", "value", value))
        .toString();
  }

  /** The queue of each name, in order, without a round trip for each; a missing node for none. */
  List<JsonNode> queuesNamed(List<String> names) throws JMSException {
    for (String name : names) {
      request("listQueues", filter("name", name), FIRST_PAGE, 1);
    }
    return answers(names.size()).stream().map(page -> page.path("data").path(0)).toList();
  }

  private JsonNode queues(String filter) throws JMSException {
    request("listQueues", filter, FIRST_PAGE, PAGE);
    return answer().path("data");
  }

  /** The settings that hold for each address, in order, without a round trip for each. */
  List<JsonNode> settings(List<String> addresses) throws JMSException {
    for (String address : addresses) {
      request("getAddressSettingsAsJSON", address);
    }
    return answers(addresses.size());
  }

  private List<JsonNode> answers(int count) throws JMSException {
    List<JsonNode> all = new ArrayList<>(count);
    while (all.size() < count) {
      all.add(answer());
    }
    return all;
  }

  private void request(String operation, Object... arguments) throws JMSException {
    Message question = session.createTextMessage(JSON.valueToTree(arguments).toString());
    question.setStringProperty("_AMQ_ResourceName", "broker");
    question.setStringProperty("_AMQ_OperationName", operation);
    question.setJMSReplyTo(answers);
    asking.send(question);
  }

  private JsonNode answer() throws JMSException {
    Message answer = listening.receive(ANSWER_MILLIS);
    if (answer == null) {
      throw new JMSException(ADDRESS + " does not answer");
    }
    if (!answer.getBooleanProperty("_AMQ_OperationSucceeded")) {
      throw new JMSException(ADDRESS + " refuses: " + answer.getBody(String.class));
    }
    try {
      // A list of one text, which is JSON once more.
      return JSON.readTree(JSON.readTree(answer.getBody(String.class)).path(0).asText());
    } catch (JsonProcessingException e) {
      throw new JMSException(ADDRESS + " does not answer with JSON");
    }
  }

  @Override
  public void close() throws JMSException {
    listening.close();
    answers.delete();
  }

  /** A question on a lost connection fails by itself. */
  private static final class Unheard extends ConnectionLoss {
    @Override
    protected void lost(@Nullable Throwable cause) {}
  }

  /** What is to be found out on one connection. */
  @FunctionalInterface
  interface Question<T> {
    T ask(BrokerManagement management) throws JMSException;
  }
}
