package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.Effect;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueFacts.Subscription;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.qpid.jms.JmsConnection;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the state of queues and topics for a connector's {@link QueueSurvey}. For one thread.
 *
 * @param type the routing type of a name without a prefix
 * @param subscription the source's subscription; null for none
 * @param selector the source's selector; empty for none
 */
public record ArtemisSurvey(RoutingType type, @Nullable String subscription, String selector) {
  /** The suffix of the queue name of a shared subscription without a client id. */
  private static final String SHARED = ":global";

  public void describe(ArtemisConnections connections, List<String> names, QueueSurvey survey)
      throws BrokerException {
    JmsConnection connection = connections.open(factory -> {}, ConnectionLoss.IGNORED_LOSS);
    try {
      if (ArtemisConnections.isClassic(connection)) {
        survey.unseen("the queues (ActiveMQ Classic does not describe them)");
        return;
      }
      noteOtherNodes(connections.settings(), survey);
      try (ManagementLookup lookup = ManagementLookup.open(connection)) {
        List<String> plain = lookup.preloadNamed(names);
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
          DestinationName name = lookup.resolve(plain.get(i));
          addresses.add(name.address());
          survey.add(describe(names.get(i), name, lookup));
        }
        List<Long> delays = lookup.expiryDelays(addresses);
        for (int i = 0; i < names.size(); i++) {
          if (delays.get(i) >= 0) {
            String setting = "expiry-delay=" + delays.get(i);
            survey.update(names.get(i), queue -> queue.addArgument(Effect.TIME_TO_LIVE, setting));
          }
        }
        survey.suggest(
            ManagementClient.ADDRESS,
            () -> {
              try {
                return lookup.names();
              } catch (JMSException e) {
                throw connections.failures().inUse("cannot list the queues", e);
              }
            });
      }
    } catch (JMSException e) {
      if (!ManagementClient.isRefusal(e)) {
        throw connections.failures().inUse("cannot describe the queues", e);
      }
      survey.unseen("the queues (" + ManagementClient.explain(e) + ")");
    } finally {
      ArtemisConnections.close(connection);
    }
  }

  /**
   * If several hosts are configured, reports that only the connected node's queues were surveyed.
   */
  public static void noteOtherNodes(ArtemisSettings settings, QueueSurvey survey) {
    if (settings.addresses().size() > 1) {
      survey.unseen(
          "the queues of other active nodes (a connector uses one host of artemis.uri at a time, so"
              + " a cluster needs redistribution-delay=0)");
    }
  }

  private QueueFacts describe(String written, DestinationName name, ManagementLookup lookup)
      throws JMSException {
    if (!name.isQualified()
        && Objects.requireNonNullElse(name.type(), type) == RoutingType.MULTICAST) {
      return topic(written, name.address(), lookup);
    }
    QueueDescription queue = lookup.queue(name.queue()).orElse(null);
    if (!name.isQualified() && (queue == null || !queue.address().equals(name.address()))) {
      // For an unqualified name, the broker uses the address of that name rather than the queue of
      // that name.
      queue =
          lookup.queuesOf(name.address()).stream()
              .filter(candidate -> candidate.routingType() == RoutingType.ANYCAST)
              .findFirst()
              .orElse(queue);
    }
    if (queue == null) {
      return new QueueFacts(
          written, lookup.createsQueue(name.address()) ? State.CREATED : State.MISSING);
    }
    QueueFacts facts = new QueueFacts(written, State.EXISTS);
    facts.waiting = queue.waiting();
    facts.consumers = queue.consumers();
    queue.addArgumentsTo(facts);
    if (!selector.isEmpty()) {
      facts.independentConsumers = true;
      facts.reason = "the source takes only messages that match its selector";
    } else if (!queue.name().equals(name.queue())) {
      facts.reason = "this name is an address; its queue is " + queue.name();
    }
    return facts;
  }

  private QueueFacts topic(String written, String address, ManagementLookup lookup)
      throws JMSException {
    State missing = lookup.createsAddress(address) ? State.CREATED : State.MISSING;
    QueueFacts topic =
        new QueueFacts(written, lookup.routingTypes(address).isEmpty() ? missing : State.EXISTS);
    topic.kind = QueueFacts.TOPIC;
    topic.subscriptions =
        lookup.queuesOf(address).stream()
            .filter(queue -> queue.routingType() == RoutingType.MULTICAST)
            .map(queue -> subscription(queue, List.of(written, address)))
            .toList();
    if (subscription != null) {
      topic.subscribe(subscription, "next");
    }
    return topic;
  }

  /**
   * Describes a subscription's queue. A source connector's queue is named {@code
   * subscription.topic:global}, and some acceptors escape the dots in that name.
   */
  private Subscription subscription(QueueDescription queue, List<String> spellings) {
    String plain = queue.name().replace("\\.", ".").replaceFirst(SHARED + "$", "");
    Optional<String> ofSource =
        spellings.stream()
            .filter(topic -> !plain.equals(queue.name()) && plain.endsWith("." + topic))
            .map(topic -> plain.substring(0, plain.length() - topic.length() - 1))
            .findFirst();
    Subscription facts = new Subscription(ofSource.orElse(queue.name()));
    facts.queue = queue.name();
    facts.ofSource = ofSource.isPresent() ? true : null;
    facts.waiting = queue.waiting();
    facts.consumers = queue.consumers();
    if (facts.name.equals(subscription) && !queue.filter().equals(selector)) {
      // The broker recreates the queue when the selector changes.
      facts.start = "next";
    }
    return facts;
  }
}
