package com.babelqueue.connect.source.artemis;

import static com.babelqueue.connect.broker.artemis.RoutingType.ANYCAST;
import static com.babelqueue.connect.broker.artemis.RoutingType.MULTICAST;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.babelqueue.connect.broker.artemis.DestinationName;
import com.babelqueue.connect.broker.artemis.ManagementClient;
import com.babelqueue.connect.broker.artemis.ManagementLookup;
import com.babelqueue.connect.broker.artemis.QueueDescription;
import com.babelqueue.connect.broker.artemis.RoutingType;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.policy.JmsDefaultPrefetchPolicy;
import org.apache.qpid.jms.policy.JmsPrefetchPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Validates a source's queues, if possible without changing them. Only a consumer shows whether the
 * user may consume, but attaching a consumer creates a missing queue, and may displace a running
 * task's consumer. So each queue is looked up first, and gets a trial consumer only if attaching is
 * harmless or the lookup is not possible. Used once, by one thread.
 */
final class TrialConsumerCheck {
  private static final String SETTING = ArtemisSourceConfig.QUEUES.key();

  private final ArtemisSourceConfig config;
  private final JmsConnection connection;
  private final ArtemisFailures failures;

  private TrialConsumerCheck(
      ArtemisSourceConfig config, JmsConnection connection, ArtemisFailures failures) {
    this.config = config;
    this.connection = connection;
    this.failures = failures;
  }

  /**
   * Connects, checks and disconnects.
   *
   * @throws BrokerException naming the setting at fault, or an outage
   */
  static void run(ArtemisSourceConfig config) throws BrokerException {
    ArtemisConnections connections =
        new ArtemisConnections(config.broker(), config.connectorName() + "-validation");
    JmsConnection connection = connections.open(factory -> {}, ConnectionLoss.IGNORED_LOSS);
    try {
      new TrialConsumerCheck(config, connection, connections.failures()).check();
    } catch (JMSException e) {
      throw connections.failures().inUse("cannot check the queues", e);
    } finally {
      ArtemisConnections.close(connection);
    }
  }

  private void check() throws BrokerException, JMSException {
    Attachment attachment = Prefixes.resolve(connection, config, failures);
    List<String> names = config.queues().stream().map(attachment::nameOf).toList();
    tryConsumers(attachment, harmless(names));
    DeadLetterAddresses.require(connection, config, attachment);
  }

  /**
   * Returns the queues to which a trial consumer may safely attach; all queues if the broker cannot
   * be queried.
   */
  private List<String> harmless(List<String> names) throws BrokerException, JMSException {
    if (ArtemisConnections.isClassic(connection)) {
      note(
          "ActiveMQ Classic lists no queues",
          "this check has created any queues that were missing");
      return names;
    }
    try (ManagementLookup lookup = ManagementLookup.open(connection)) {
      List<String> plain = lookup.preloadNamed(names);
      List<String> harmless = new ArrayList<>();
      for (String name : plain) {
        trialFor(lookup.resolve(name), lookup).ifPresent(harmless::add);
      }
      return harmless;
    } catch (JMSException e) {
      if (!ManagementClient.isRefusal(e)) {
        throw e;
      }
      note(
          "It is unknown whether the queues exist, since " + ManagementClient.explain(e),
          "if the broker lets this user create queues, this check has created any queues that were"
              + " missing");
      return names;
    }
  }

  private Optional<String> trialFor(DestinationName name, ManagementLookup lookup)
      throws BrokerException, JMSException {
    if (config.attachment().toTopics() && !name.isQualified()) {
      boolean creates =
          lookup.routingTypes(name.address()).isEmpty() && lookup.createsAddress(name.address());
      return creates ? toBeCreated("Topic", name) : Optional.of(name.name());
    }
    QueueDescription named = lookup.queue(name.queue()).orElse(null);
    if (named != null && !named.address().equals(name.address())) {
      if (name.isQualified()) {
        throw needsQualifiedName(named);
      }
    } else if (named != null && (name.isQualified() || named.routingType() == ANYCAST)) {
      return unlessDisturbed(name.name(), List.of(named));
    }
    if (name.isQualified()) {
      return missing(name, lookup);
    }
    // For an unqualified name the broker picks a queue on that address, or else the queue of that
    // name.
    Set<RoutingType> types = lookup.routingTypes(name.address());
    if (types.equals(Set.of(MULTICAST))) {
      throw Prefixes.needsSubscription(name.name());
    }
    List<QueueDescription> ofAddress = lookup.queuesOf(name.address());
    if (!ofAddress.isEmpty()) {
      reportOtherQueues(named, ofAddress);
      return ofAddress.stream().allMatch(TrialConsumerCheck::needsFullName)
          ? Optional.of(name.name())
          : unlessDisturbed(name.name(), ofAddress);
    }
    if (named == null) {
      return missing(name, lookup);
    }
    if (needsFullName(named) || (types.isEmpty() && !lookup.createsAddress(name.address()))) {
      throw needsQualifiedName(named);
    }
    // Use the qualified name, since a consumer on the unqualified name would create an address.
    return unlessDisturbed(named.qualifiedName(), List.of(named));
  }

  /**
   * Reports a name that is ambiguous, because the broker treats it as an address and picks one of
   * its queues.
   */
  private void reportOtherQueues(
      @Nullable QueueDescription named, List<QueueDescription> ofAddress) {
    List<QueueDescription> readable =
        ofAddress.stream().filter(queue -> queue.routingType() == ANYCAST).toList();
    if (readable.isEmpty()) {
      return;
    }
    QueueDescription first = readable.get(0);
    if (named != null && !named.address().equals(first.address())) {
      PluginFindings.report(config, ManagementLookup.ambiguous(SETTING, named, first));
    } else if (readable.size() > 1) {
      PluginFindings.report(
          config,
          Finding.warning(
              SETTING,
              "The address %s has %d queues, and the source reads only one of them"
                  .formatted(first.address(), readable.size()),
              "List each queue that you want, as in " + first.qualifiedName() + "."));
    }
  }

  /** Whether the broker refuses a consumer of this queue unless the name is qualified. */
  private static boolean needsFullName(QueueDescription queue) {
    return queue.routingType() == MULTICAST && !queue.isAutoCreated();
  }

  private static Optional<String> unlessDisturbed(String name, List<QueueDescription> queues) {
    return queues.stream().anyMatch(QueueDescription::isDisturbedByConsumer)
        ? Optional.empty()
        : Optional.of(name);
  }

  private Optional<String> missing(DestinationName name, ManagementLookup lookup)
      throws BrokerException, JMSException {
    if (lookup.createsQueue(name.address())) {
      return toBeCreated("Queue", name);
    }
    if (lookup.createsAddress(name.address()) && lookup.knowsPrefixes()) {
      // The broker would create the address, and then refuse the trial consumer.
      throw BrokerException.unusable(
          SETTING,
          "queue " + name.name() + " does not exist; create it, or correct the name",
          null);
    }
    return Optional.of(name.name());
  }

  private Optional<String> toBeCreated(String kind, DestinationName name) {
    note(
        kind + " " + name.name() + " does not exist",
        "the broker creates it when the task starts, if the user may create it");
    return Optional.empty();
  }

  private static BrokerException needsQualifiedName(QueueDescription queue) {
    return BrokerException.unusable(
        SETTING,
        "queue %s belongs to the address %s; write %s"
            .formatted(queue.name(), queue.address(), queue.qualifiedName()),
        null);
  }

  private void note(String cause, String consequence) {
    PluginFindings.report(config, Finding.note(SETTING, cause, consequence));
  }

  private void tryConsumers(Attachment attachment, List<String> names)
      throws BrokerException, JMSException {
    JmsPrefetchPolicy original = connection.getPrefetchPolicy();
    JmsDefaultPrefetchPolicy noPrefetch = new JmsDefaultPrefetchPolicy();
    noPrefetch.setAll(0);
    connection.setPrefetchPolicy(noPrefetch);
    try (Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
      if (names.isEmpty()) {
        attachment.checkSelector(session);
      } else {
        ParallelCalls.ask(names, "artemis-consume", name -> tryConsumer(session, name));
      }
    } finally {
      connection.setPrefetchPolicy(original);
    }
  }

  private String tryConsumer(Session session, String name) throws BrokerException {
    try {
      config.attachment().forTrial().consume(session, name, failures).close();
    } catch (JMSException e) {
      throw failures.inUse("cannot stop consuming", e);
    } catch (BrokerException e) {
      // A queue at its consumer limit passes: its consumers may be this connector's tasks, and the
      // broker checks permissions first.
      if (!ArtemisFailures.isAtConsumerLimit(e)) {
        throw e;
      }
    }
    return name;
  }
}
