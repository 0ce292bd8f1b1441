package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.babelqueue.connect.broker.artemis.DestinationName;
import com.babelqueue.connect.broker.artemis.ManagementClient;
import com.babelqueue.connect.broker.artemis.ManagementLookup;
import com.babelqueue.connect.broker.artemis.RoutingType;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import jakarta.jms.JMSException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnection;

/** Resolves {@code queue://} and {@code topic://} in a source's queue names. Stateless. */
final class Prefixes {
  private static final String SETTING = ArtemisSourceConfig.QUEUES.key();

  private Prefixes() {}

  /**
   * Resolves the names on a connection of its own, where the broker's responses do not count as a
   * source's prefetch. Connects only if a name has a prefix.
   */
  static Attachment resolve(ArtemisSourceConfig config) throws BrokerException {
    if (prefixed(config).isEmpty()) {
      return config.attachment();
    }
    ArtemisConnections connections =
        new ArtemisConnections(config.broker(), config.connectorName() + "-search");
    JmsConnection connection = connections.open(factory -> {}, ConnectionLoss.IGNORED_LOSS);
    try {
      return resolve(connection, config, connections.failures());
    } finally {
      ArtemisConnections.close(connection);
    }
  }

  /**
   * Returns the configured {@link Attachment} with the queue names as the broker knows them.
   * Queries the broker only if a name has a prefix.
   *
   * @throws BrokerException if the settings ask for a kind of destination that cannot be read
   */
  static Attachment resolve(
      JmsConnection connection, ArtemisSourceConfig config, ArtemisFailures failures)
      throws BrokerException {
    Attachment attachment = config.attachment();
    if (attachment.toTopics()) {
      ArtemisConnections.needArtemis(
          connection,
          ArtemisSourceConfig.SUBSCRIPTION.key(),
          "has no shared subscriptions over AMQP; remove this setting and read queues instead");
    }
    List<String> prefixed = prefixed(config);
    for (String name : prefixed) {
      if (DestinationName.parse(name).type() == RoutingType.MULTICAST) {
        ArtemisConnections.needArtemis(
            connection,
            SETTING,
            "has no shared subscriptions over AMQP; name a queue instead of " + name);
      }
    }
    // ActiveMQ Classic interprets these prefixes itself.
    if (prefixed.isEmpty() || ArtemisConnections.isClassic(connection)) {
      return attachment;
    }
    try (ManagementLookup lookup = ManagementLookup.open(connection)) {
      Map<String, String> names = new HashMap<>();
      for (String written : prefixed) {
        String plain = DestinationName.withoutParameters(written);
        DestinationName name = lookup.resolve(plain);
        ManagementLookup.keptPrefix(SETTING, name)
            .ifPresent(finding -> PluginFindings.report(config, finding));
        checkKind(name, attachment);
        // Keep a topic's prefix if the acceptor defines it, since existing subscriptions' names
        // include the prefix.
        if (!attachment.toTopics() || !lookup.hasAcceptorPrefix(plain)) {
          names.put(written, name.name() + written.substring(plain.length()));
        }
      }
      for (Map.Entry<String, String> entry : names.entrySet()) {
        if (!entry.getKey().equals(entry.getValue())
            && config.queues().contains(entry.getValue())) {
          throw BrokerException.unusable(
              SETTING,
              entry.getKey()
                  + " and "
                  + entry.getValue()
                  + " name the same destination; remove one of the two entries",
              null);
        }
      }
      return attachment.withNames(names);
    } catch (JMSException e) {
      if (!ManagementClient.isRefusal(e)) {
        throw failures.inUse("cannot look up the queues", e);
      }
      // Keep the prefixes, since they may be part of an existing queue's name.
      PluginFindings.report(
          config,
          Finding.warning(
              SETTING,
              "The prefixes of %s are sent unchanged, since %s. The broker treats a prefix as part of the name unless the acceptor defines that prefix"
                  .formatted(prefixed, ManagementClient.explain(e)),
              "If the acceptor does not define them, leave the prefixes out, and set "
                  + ArtemisSourceConfig.SUBSCRIPTION
                  + " for topics."));
      return attachment;
    }
  }

  private static List<String> prefixed(ArtemisSourceConfig config) {
    return config.queues().stream()
        .filter(queue -> DestinationName.parse(queue).type() != null)
        .toList();
  }

  /**
   * Refuses a prefix that contradicts the subscription setting. A queue named as {@code
   * address::queue} can be read whatever its routing type.
   */
  private static void checkKind(DestinationName name, Attachment attachment)
      throws BrokerException {
    if (name.isQualified()) {
      return;
    }
    if (name.type() == RoutingType.MULTICAST && !attachment.toTopics()) {
      throw needsSubscription(name.name());
    }
    if (name.type() == RoutingType.ANYCAST && attachment.toTopics()) {
      throw BrokerException.unusable(
          SETTING,
          "the prefix marks %s as a queue, but %s is set, which reads topics; remove the prefix or that setting"
              .formatted(name.name(), ArtemisSourceConfig.SUBSCRIPTION),
          null);
    }
  }

  static BrokerException needsSubscription(String topic) {
    return BrokerException.unusable(
        SETTING,
        "%s is a topic; set %s, or name one of its queues as %1$s::queue"
            .formatted(topic, ArtemisSourceConfig.SUBSCRIPTION),
        null);
  }
}
