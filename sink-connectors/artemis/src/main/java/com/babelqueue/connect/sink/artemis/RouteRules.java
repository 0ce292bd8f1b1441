package com.babelqueue.connect.sink.artemis;

import static com.babelqueue.connect.broker.artemis.RoutingType.ANYCAST;
import static com.babelqueue.connect.broker.artemis.RoutingType.MULTICAST;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.DestinationName;
import com.babelqueue.connect.broker.artemis.ManagementLookup;
import com.babelqueue.connect.broker.artemis.QueueDescription;
import com.babelqueue.connect.broker.artemis.RoutingType;
import com.babelqueue.connect.broker.rules.Finding;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the route to a destination from the broker's addresses and queues. A producer sends to an
 * address with a routing type, and Artemis confirms a message even if that address has no queue of
 * that type. The configured name is used unchanged if messages sent to it can reach a queue. Used
 * by the thread that owns the {@link ManagementLookup}.
 */
final class RouteRules {
  private static final String SETTING = ArtemisSinkConfig.QUEUE.key();

  private final ManagementLookup lookup;
  private final RoutingType configured;
  private final Consumer<Finding> findings;

  RouteRules(ManagementLookup lookup, RoutingType configured, Consumer<Finding> findings) {
    this.lookup = lookup;
    this.configured = configured;
    this.findings = findings;
  }

  /**
   * Returns the route to a destination name from the settings or a record.
   *
   * @throws BrokerException if no message would arrive; retriable if that may be temporary
   */
  Route route(String written) throws JMSException, BrokerException {
    DestinationName name = lookup.resolve(written);
    ManagementLookup.keptPrefix(SETTING, name).ifPresent(findings);
    RoutingType type = Objects.requireNonNullElse(name.type(), configured);
    if (name.isQualified()) {
      return toQualified(name, type);
    }
    List<QueueDescription> receivers =
        lookup.queuesOf(name.address()).stream()
            .filter(queue -> queue.routingType() == type)
            .toList();
    QueueDescription named = lookup.queue(name.queue()).orElse(null);
    if (!receivers.isEmpty()) {
      if (type == ANYCAST && named != null && !named.address().equals(name.address())) {
        findings.accept(ManagementLookup.ambiguous(SETTING, named, receivers.get(0)));
      } else if (type == ANYCAST
          && named != null
          && receivers.stream().anyMatch(queue -> !queue.name().equals(named.name()))) {
        warnOfOthers(name, named);
      }
      return toQueues(name.name(), receivers);
    }
    if (lookup.forwards(name.address(), type)) {
      if (named != null && !named.address().equals(name.address())) {
        warnOfOthers(name, named);
      }
      return new Route(name.name(), type, true, true);
    }
    return type == ANYCAST ? toQueueWithoutAddress(name, named) : toEmptyTopic(name, named);
  }

  private Route toQualified(DestinationName name, RoutingType type)
      throws JMSException, BrokerException {
    QueueDescription queue = lookup.queue(name.queue()).orElse(null);
    if (queue == null) {
      return toMissingQueue(name, type);
    }
    if (queue.address().equals(name.address())) {
      return toQueues(name.name(), List.of(queue));
    }
    if (lookup.forwards(name.address(), type)) {
      warnOfOthers(name, queue);
      return new Route(name.name(), type, true, true);
    }
    throw refusal(
        "queue %s belongs to the address %s; write %s"
            .formatted(queue.name(), queue.address(), queue.qualifiedName()));
  }

  /** Returns the route to a name whose address has no anycast queue. */
  private Route toQueueWithoutAddress(DestinationName name, @Nullable QueueDescription named)
      throws JMSException, BrokerException {
    if (named != null && named.routingType() == ANYCAST) {
      Route direct = toQueues(named.qualifiedName(), List.of(named));
      // Send to the queue's address if that address has no other anycast queue, since
      // address::queue bypasses diverts and the cluster's other nodes.
      return lookup.queuesOf(named.address()).stream()
              .allMatch(
                  queue -> queue.routingType() != ANYCAST || queue.name().equals(named.name()))
          ? new Route(named.address(), ANYCAST, false, false, direct.name())
          : direct;
    }
    if (named != null) {
      throw refusal(
          "%s is a subscription of the topic %s; write %s for that subscription alone, or topic://%2$s for all subscriptions"
              .formatted(named.name(), named.address(), named.qualifiedName()));
    }
    if (!lookup.queuesOf(name.address()).isEmpty()
        || lookup.routingTypes(name.address()).equals(Set.of(MULTICAST))) {
      throw refusal(
          "%s is a topic; write topic://%1$s, or set artemis.routing.type=multicast"
              .formatted(name.name()));
    }
    return toMissingQueue(name, ANYCAST);
  }

  private Route toMissingQueue(DestinationName name, RoutingType type)
      throws JMSException, BrokerException {
    boolean creates = lookup.createsQueue(name.address());
    if (creates) {
      findings.accept(
          Finding.note(
              SETTING,
              "Queue " + name.name() + " does not exist",
              "the broker creates it when the task starts, if the user may create queues"));
    } else if (lookup.createsAddress(name.address()) && lookup.knowsPrefixes()) {
      // The broker would create the address, and then refuse the producer.
      throw refusal("queue " + name.name() + " does not exist; create it, or correct the name");
    }
    return new Route(name.name(), type, false, creates);
  }

  /**
   * Returns the route to a topic without subscriptions. A subscriber may appear later, so the route
   * is refused only if the name belongs to a queue.
   */
  private Route toEmptyTopic(DestinationName name, @Nullable QueueDescription named)
      throws JMSException, BrokerException {
    boolean isTopic = lookup.routingTypes(name.address()).contains(MULTICAST);
    List<QueueDescription> queues = lookup.queuesOf(name.address());
    String cause = "Topic " + name.name() + " has no subscription of its own on this node";
    if (named == null && queues.isEmpty()) {
      findings.accept(
          Finding.warning(
              SETTING,
              cause,
              "Unless a wildcard subscription, a divert or another node takes its messages,"
                  + " subscribe before the sink starts, or the messages are lost."));
    } else {
      String remedy =
          named != null && !named.address().equals(name.address())
              ? "write " + named.qualifiedName()
              : "write queue://" + name.name() + ", or set artemis.routing.type=anycast";
      if (!isTopic) {
        throw refusal(name.name() + " is a queue, not a topic; " + remedy);
      }
      // The address is both a queue and a topic, as after a multicast send to a queue's address.
      findings.accept(
          Finding.problem(SETTING, cause, "for the queue of that name, " + remedy)
              .warningIf(name.type() != null));
    }
    return new Route(
        name.name(), MULTICAST, false, !isTopic && lookup.createsAddress(name.address()));
  }

  /** Returns the route to existing queues, which share one address and routing type. */
  private Route toQueues(String name, List<QueueDescription> queues)
      throws JMSException, BrokerException {
    QueueDescription first = queues.get(0);
    RoutingType type = first.routingType();
    if (queues.stream().noneMatch(QueueDescription::isEnabled)
        && !lookup.forwards(first.address(), type)) {
      throw BrokerException.unavailable(
          "queue " + first.name() + " is disabled and would get no message; enable it", null);
    }
    // A filter on a topic's subscription is normal, and needs no warning.
    boolean chosen = type == ANYCAST || name.equals(first.qualifiedName());
    if (chosen && queues.stream().allMatch(QueueDescription::hasFilter)) {
      warnOfDiscards(first, "has a filter", "that do not match");
    } else if (chosen && queues.stream().allMatch(QueueDescription::purgesOnNoConsumers)) {
      warnOfDiscards(first, "has purge-on-no-consumers", "while it has no consumer");
    }
    return new Route(name, type, false, false);
  }

  private void warnOfDiscards(QueueDescription queue, String trait, String which) {
    findings.accept(
        Finding.warning(
            SETTING,
            "Queue " + queue.name() + " " + trait,
            "the broker confirms messages " + which + ", and this queue does not get them"));
  }

  private void warnOfOthers(DestinationName name, QueueDescription named) {
    findings.accept(
        Finding.warning(
            SETTING,
            "The address %s also routes messages to queues other than %s"
                .formatted(name.address(), named.name()),
            "To send every message to that queue, write " + named.qualifiedName() + "."));
  }

  private static BrokerException refusal(String why) {
    return BrokerException.unusable(SETTING, why, null);
  }
}
