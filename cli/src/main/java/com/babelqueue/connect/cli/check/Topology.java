package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.rules.BrokerFacts;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.cli.connector.ConnectorState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Finds loops among our connectors, and sources that compete for a queue. It sees only what the
 * settings name: no binding in a broker, and no destination that a message or a transform chooses.
 * For one thread.
 */
final class Topology {
  private final List<ConnectorState> sinks = new ArrayList<>();
  private final List<SourceQueue> queues = new ArrayList<>();
  private final Set<Hop> hops = new LinkedHashSet<>();

  /** The deployed sources, of any project, that may be connected to their broker. */
  private final List<ConnectorState> consuming;

  /** The way from one Kafka topic through a queue to another. */
  private record Hop(String from, String sink, String queue, String source, String to) {
    String text() {
      return " -> %s -> queue %s -> %s -> topic %s".formatted(sink, queue, source, to);
    }
  }

  /**
   * @param planned each replaces the deployed connector of its name
   */
  Topology(Collection<ConnectorState> deployed, Collection<ConnectorState> planned) {
    consuming =
        deployed.stream().filter(one -> one.isSource() && !one.state().equals("STOPPED")).toList();
    Map<String, ConnectorState> connectors = new TreeMap<>();
    Stream.concat(deployed.stream(), planned.stream())
        .forEach(one -> connectors.put(one.name(), one));
    connectors
        .values()
        .removeIf(one -> !one.isOurs() || one.isReinjector() || one.state().equals("STOPPED"));
    Set<String> topics = new TreeSet<>();
    for (ConnectorState connector : connectors.values()) {
      if (connector.isSource()) {
        SourceQueue.allOf(connector).forEach(queues::add);
      } else if (!connector.mayUseAnotherCluster()) {
        sinks.add(connector);
        topics.addAll(connector.list(Keys.TOPICS));
      }
    }
    queues.forEach(queue -> topics.add(queue.topicFor(queue.address())));
    sinks.forEach(sink -> addHops(sink, topics));
    // A wildcard source makes topics that no setting names, and topics.regex may match them.
    hops.forEach(hop -> topics.add(hop.to()));
    sinks.forEach(sink -> addHops(sink, topics));
  }

  private void addHops(ConnectorState sink, Set<String> topics) {
    String template = sink.setting(sink.view().broker().destinationKey());
    if (template.isEmpty() || (template.contains("${topic}") && sink.mayRoute())) {
      return;
    }
    for (String topic : sink.topicsRead(topics)) {
      QueueAddress destination = QueueAddress.of(sink, template.replace("${topic}", topic));
      for (SourceQueue queue : queues) {
        ConnectorState source = queue.source();
        if (queue.receives(destination) && !source.mayRoute() && !source.mayUseAnotherCluster()) {
          hops.add(
              new Hop(
                  topic,
                  sink.name(),
                  destination.name(),
                  source.name(),
                  queue.topicFor(destination)));
        }
      }
    }
  }

  /** Warnings only, since a filter may end a loop, and a queue may be shared on purpose. */
  List<Finding> warnings(ConnectorState connector) {
    String name = connector.name();
    List<Finding> warnings = new ArrayList<>();
    loopThrough(name)
        .ifPresent(
            loop ->
                warnings.add(
                    Finding.warning(
                        connector.isSource()
                            ? Keys.KAFKA_TOPIC
                            : connector.view().broker().destinationKey(),
                        "Messages would loop without end: " + loop,
                        "Give one of these connectors another queue or topic.")));
    queues.stream()
        .filter(own -> own.source().name().equals(name))
        .flatMap(this::competitors)
        .forEach(warnings::add);
    return warnings;
  }

  /**
   * Warns of the consumers that the worker has counted on a source's queues, unless they may be
   * this cluster's own tasks.
   *
   * @param validation the worker's result for this connector
   */
  List<Finding> otherConsumers(ConnectorState source, List<ConfigValue> validation) {
    List<String> counts = new ArrayList<>();
    CheckKey.CONSUMERS
        .answersIn(validation)
        .forEach(
            (queue, count) -> {
              if (consuming.stream().noneMatch(old -> mayRead(old, source, queue))) {
                counts.add(
                    queue + " has " + count + (count.equals("1") ? " consumer" : " consumers"));
              }
            });
    if (counts.isEmpty()) {
      return List.of();
    }
    BrokerFacts broker = source.view().broker();
    return List.of(
        Finding.warning(
            broker.queuesKey(),
            String.join(", ", new TreeSet<>(counts))
                + " already. Each message goes to one consumer only, so the others no longer get those that the source takes",
            broker.subscriptionOf(source.view()).isEmpty()
                ? "Stop the other consumers, or give the source a queue of its own that gets a copy of each message."
                : "Stop the other consumers, or set another %s."
                    .formatted(broker.subscriptionKey())));
  }

  private static boolean mayRead(ConnectorState deployed, ConnectorState planned, String queue) {
    SourceQueue wanted = new SourceQueue(planned, "", QueueAddress.of(planned, queue));
    if (!deployed.name().equals(planned.name())) {
      return deployed.isOurs() && SourceQueue.allOf(deployed).anyMatch(wanted::competesWith);
    }
    // The update replaces it. Its address may be written in another way, and its queues be unknown.
    return !deployed.isOurs()
        || deployed.view().isUnknown(deployed.view().broker().queuesKey())
        || SourceQueue.allOf(deployed).anyMatch(old -> old.matches(wanted.address()));
  }

  private Stream<Finding> competitors(SourceQueue own) {
    String name = own.source().name();
    return queues.stream()
        .filter(other -> !other.source().name().equals(name) && own.competesWith(other))
        .map(
            other ->
                Finding.warning(
                    own.setting(),
                    "The source %s also reads %s, so each gets only some of the messages"
                        .formatted(other.source().name(), other.address().name()),
                    "Delete one of them, or give each a queue or subscription of its own."));
  }

  Optional<String> loopThrough(String connector) {
    return hops.stream()
        .filter(hop -> hop.sink().equals(connector) || hop.source().equals(connector))
        .flatMap(hop -> loopFrom(hop).stream())
        .findFirst();
  }

  /** The shortest way back to where this hop starts. */
  private Optional<String> loopFrom(Hop first) {
    Map<String, String> ways =
        new HashMap<>(Map.of(first.to(), "topic " + first.from() + first.text()));
    Deque<String> open = new ArrayDeque<>(ways.keySet());
    while (!open.isEmpty() && !ways.containsKey(first.from())) {
      String topic = open.remove();
      for (Hop hop : hops) {
        if (hop.from().equals(topic) && !ways.containsKey(hop.to())) {
          ways.put(hop.to(), ways.get(topic) + hop.text());
          open.add(hop.to());
        }
      }
    }
    return Optional.ofNullable(ways.get(first.from()));
  }
}
