package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.source.DepthCheck;
import com.fasterxml.jackson.databind.JsonNode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnection;
import org.jspecify.annotations.Nullable;

/** Asks the management address about each of the task's queues by name. For one thread. */
final class ArtemisDepthCheck implements DepthCheck {
  private static final String SETTING = ArtemisSourceConfig.QUEUES.key();

  private final List<String> queues;

  /** The same without their addresses. */
  private final List<String> names;

  private final ArtemisConnections connections;
  private final JmsConnection connection;

  /** Null until the first run; ends with the connection. */
  private @Nullable BrokerManagement management;

  ArtemisDepthCheck(ArtemisSourceConfig config) throws BrokerException {
    queues = config.queues();
    names = queues.stream().map(queue -> queue.replaceFirst(".*?::", "")).toList();
    connections = new ArtemisConnections(config.broker(), config.connectorName() + "-depth");
    connection = connections.open(factory -> {}, new BrokerManagement.Unheard());
  }

  @Override
  public Map<String, Long> run() throws BrokerException {
    List<JsonNode> found = describe();
    Map<String, Long> depths = new HashMap<>();
    for (int i = 0; i < queues.size(); i++) {
      JsonNode queue = found.get(i);
      long all = queue.path("messageCount").asLong(-1);
      if (all >= 0) {
        long notReady =
            queue.path("deliveringCount").asLong() + queue.path("scheduledCount").asLong();
        depths.put(queues.get(i), Math.max(0, all - notReady));
      }
    }
    return depths;
  }

  private List<JsonNode> describe() throws BrokerException {
    try {
      if (management == null) {
        ArtemisConnections.needArtemis(connection, SETTING, "reports no depth");
        management = new BrokerManagement(connection.createSession(Session.AUTO_ACKNOWLEDGE));
      }
      return management.queuesNamed(names);
    } catch (JMSException e) {
      throw connections.failures().queue(BrokerManagement.ADDRESS, SETTING, e);
    }
  }

  @Override
  public void close() {
    ArtemisConnections.close(connection);
  }
}
