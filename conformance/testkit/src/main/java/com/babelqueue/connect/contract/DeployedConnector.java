package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A connector of a {@link Deployment}, with a link of its own to its broker. One test thread. */
abstract class DeployedConnector implements AutoCloseable {
  /** Fewer than a load, so that each fault meets a backlog. */
  static final int IN_FLIGHT = Integer.getInteger("exactlyonce.inflight", 24);

  /** What the routers of {@link #route} take off a topic's name. */
  static final String UNROUTED = "in.";

  final Deployment deployment;
  final QueueKind kind;
  final String name;
  final TcpProxy link;
  final Map<String, String> settings = new HashMap<>();
  final List<String> queues = new ArrayList<>();
  final List<Ledger> ledgers = new ArrayList<>();
  final IntSupplier numbers = new AtomicInteger()::getAndIncrement;
  final OrdinaryTraffic traffic = new OrdinaryTraffic(Deployment.SEED);
  private final Map<Ledger, TopicReader> topics = new LinkedHashMap<>();

  DeployedConnector(Deployment deployment, QueueKind kind, String role) {
    this.deployment = deployment;
    this.kind = kind;
    this.name = (deployment.exactlyOnce ? "once-" : "") + kind.name + "-" + role;
    link =
        TcpProxy.to(
            deployment
                .administrator(kind.broker)
                .flatMap(Administrator::front)
                .orElse(kind.broker.address()));
    // It would not wait long enough for a broker of a busy machine.
    settings.put("validate.connection", "false");
    settings.put("reconnect.backoff.max.ms", "1000");
    settings.put("max.in.flight.messages", Integer.toString(IN_FLIGHT));
  }

  /** Sends messages to where the connector reads. */
  abstract void feed(Load load) throws Exception;

  /** Keeps the next messages in flight until {@link #release}. */
  abstract void hold() throws IOException;

  abstract boolean holdsMessages();

  abstract void release() throws IOException;

  /** Whether its queues or its topic regard everything as done. */
  abstract boolean hasSettled() throws Exception;

  /** How many duplicates at-least-once allows after this fault. */
  abstract long mayRepeat(Fault fault);

  abstract void check(Ledger ledger, Fault fault);

  /** Its broker's settings, over which {@link #settings} win. */
  abstract Map<String, String> ownSettings();

  final void put() {
    Map<String, String> all = ownSettings();
    all.putAll(settings);
    deployment.workers.rest().put(name, all);
    // Deployment watches its tasks itself, since it restarts those that were fenced.
    deployment.workers.rest().mayFail(name);
  }

  /** Adds a filter and two routers. A message reaches its destination only if both have run. */
  final void route(String predicate, String key, String value) {
    String stock = "org.apache.kafka.connect.transforms.";
    settings.put("transforms", "filter,first,second");
    settings.put("transforms.filter.type", stock + "Filter");
    settings.put("transforms.filter.predicate", "unwanted");
    settings.put("predicates", "unwanted");
    settings.put("predicates.unwanted.type", stock + "predicates." + predicate);
    settings.put("predicates.unwanted." + key, value);
    deployment
        .router
        .apply(UNROUTED + "(.*)", "via.$1")
        .forEach((own, text) -> settings.put("transforms.first." + own, text));
    Deployment.stockRouter("via.(.*)", "$1")
        .forEach((own, text) -> settings.put("transforms.second." + own, text));
  }

  /** Creates a topic that the connector writes. */
  final Ledger topic(String topic, boolean unique) {
    deployment.stage.createTopic(topic);
    Ledger ledger = new Ledger(topic, unique);
    ledgers.add(ledger);
    topics.put(ledger, deployment.stage.kafka().committedReader(topic));
    return ledger;
  }

  /** Notes what has arrived where messages are missing, or if asked everywhere. */
  void collect(boolean everywhere) throws Exception {
    topics.forEach((ledger, reader) -> {
      if (everywhere || ledger.missing() > 0) {
        reader.drain(Stage.LIMIT).forEach(record -> note(ledger, record));
      }
    });
  }

  void note(Ledger ledger, ConsumerRecord<byte[], byte[]> record) {
    ledger.add(new String(record.value(), UTF_8), kind.displaced.test(record));
  }

  final int count(ToIntFunction<Ledger> what) {
    return ledgers.stream().mapToInt(what).sum();
  }

  final boolean hasDelivered() throws Exception {
    collect(false);
    return count(Ledger::missing) == 0;
  }

  /** Tells a loss, whose queue is empty, from a stall. */
  final void printQueues() {
    for (String queue : queues) {
      try {
        System.out.printf(
            "[deployment] queue %s: %d unsettled, %d of them ready%n",
            queue, kind.broker.unsettled(queue), kind.broker.ready(queue));
      } catch (Exception e) {
        System.out.println("[deployment] queue " + queue + ": " + e);
      }
    }
  }

  /** Holds what has arrived since the fault began against the guarantees. */
  void check(Fault fault) {
    long duplicates = count(Ledger::duplicates);
    System.out.printf(
        "[deployment] %s %s: %d sent, %d missing, %d duplicates%n",
        fault, name, count(Ledger::expected), count(Ledger::missing), duplicates);
    ledgers.forEach(ledger -> check(ledger, fault));
    assertThat(duplicates).as("duplicates of %s", name).isLessThanOrEqualTo(mayRepeat(fault));
  }

  @Override
  public final String toString() {
    return name + " " + ledgers.stream().filter(ledger -> ledger.missing() > 0).toList();
  }

  @Override
  public final void close() {
    topics.values().forEach(TopicReader::close);
    link.close();
  }
}
