package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ManagementClient;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.SourceConfig;
import com.fasterxml.jackson.databind.JsonNode;
import jakarta.jms.JMSException;
import java.util.List;
import org.apache.qpid.jms.JmsConnection;

/**
 * Checks that rejected messages are kept. Artemis drops them if there is no dead-letter address
 * with a queue. Stateless.
 */
final class DeadLetterAddresses {
  private static final EscapingLogger LOG = EscapingLogger.of(DeadLetterAddresses.class);

  private DeadLetterAddresses() {}

  /**
   * Checks the queues' dead-letter addresses, if the source rejects messages. A failed lookup is
   * only a warning, since the addresses may still exist.
   *
   * @throws BrokerException naming poison.policy, if a queue has no dead-letter address with a
   *     queue
   */
  static void check(JmsConnection connection, ArtemisSourceConfig config, Attachment attachment)
      throws BrokerException {
    // By default, ActiveMQ Classic has one dead-letter queue for all queues.
    if (!config.rejects() || ArtemisConnections.isClassic(connection)) {
      return;
    }
    List<String> queues = config.queues();
    try (BrokerManagement management = new BrokerManagement(connection)) {
      List<JsonNode> settings =
          management.settings(queues.stream().map(attachment::addressOf).toList());
      for (int i = 0; i < queues.size(); i++) {
        if (!management.keepsDeadLetters(settings.get(i))) {
          throw BrokerException.unusable(
              SourceConfig.POISON_POLICY.key(),
              "queue "
                  + queues.get(i)
                  + " has no dead-letter address with a queue; Artemis would drop rejected messages. Set a dead-letter-address that has a queue",
              null);
        }
      }
    } catch (JMSException e) {
      PluginFindings.report(
          config,
          Finding.warning(
              Keys.POISON_POLICY,
              "The dead-letter addresses of %s are unknown, since %s"
                  .formatted(queues, ManagementClient.explain(e)),
              "without a dead-letter address, Artemis drops rejected messages"));
      LOG.debug("The lookup of the dead-letter addresses failed", e);
    }
  }
}
