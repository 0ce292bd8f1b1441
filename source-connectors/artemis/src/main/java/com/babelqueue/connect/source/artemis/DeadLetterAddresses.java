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
 * Looks where the broker puts what is rejected. Without a dead-letter address, or with one that has
 * no queue, Artemis throws it away. Stateless.
 */
final class DeadLetterAddresses {
  private static final EscapingLogger LOG = EscapingLogger.of(DeadLetterAddresses.class);

  private DeadLetterAddresses() {}

  /**
   * Looks for the dead-letter addresses of the queues where messages may be rejected. That the user
   * may not ask is only logged, since the queues may have them all the same.
   *
   * @throws BrokerException naming the policy, when a queue has none
   */
  static void check(JmsConnection connection, ArtemisSourceConfig config, Attachment attachment)
      throws BrokerException {
    // Classic has one for all queues, unless told otherwise.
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
                  + " has no dead-letter address with a queue; Artemis would throw away what is"
                  + " rejected",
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
              "where there is none, Artemis throws away what is rejected"));
      LOG.debug("This is what the broker says", e);
    }
  }
}
