package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.DeliveryCountHeader;
import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.ProducerGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A source of a {@link Deployment}. Each of its queues goes to the topic of that name. */
final class DeployedSource extends DeployedConnector {

  private static final String PICKED = System.getProperty("exactlyonce.queues", ".*");

  private interface Feeder {
    void feed(Load load) throws Exception;
  }

  final Path gate;
  private final List<Feeder> feeders = new ArrayList<>();
  private final List<Path> closedGates = new ArrayList<>();

  /** Null where the source has no dead letters. */
  private Ledger deadLetters;

  private final Set<String> unguarded = new HashSet<>();

  /** A queue that gets no load; null but for {@link Fault#QUEUE_LOST}. */
  String spare;

  private int highestDeliveryCount;
  private int mostInterruptions = 1;

  DeployedSource(Deployment deployment, QueueKind kind, String role) {
    super(deployment, kind, role);
    gate = deployment.folder.path().resolve(name);
    settings.put("kafka.topic", "${queue}");
    // Faults take a new connection for the sign of a new task.
    settings.put("queue.depth.interval.ms", "0");
    settings.putAll(ProducerGate.settingsForNewValues(gate));
    if (deployment.exactlyOnce) {
      settings.put("exactly.once.support", "required");
      settings.putIfAbsent("identical.messages", "may-lose");
      settings.put("transaction.boundary", "connector");
      // A worker that starts waits until the transactions of a killed one are over. A shorter
      // time would fail tasks whose producer is held up.
      settings.put("producer.override.transaction.timeout.ms", "45000");
    }
  }

  /** Without transforms: a queue of envelopes, and queues of ordinary messages that repeat. */
  static DeployedSource plain(Deployment deployment, QueueKind kind) throws Exception {
    DeployedSource source = new DeployedSource(deployment, kind, "source");
    source.settings.put("message.format", "auto");
    Ledger unique = source.queue("unique", true);
    source.feeders.add(load -> source.send(unique, load.envelopes(source.numbers)));
    source.addOrdinary("mixed", false, source.traffic::mixed);
    source.addOrdinary("keys", kind.keepsRepeatedIds(), count -> source.traffic.drawn(count, 50));
    if (deployment.exactlyOnce && !kind.numbered) {
      for (int values : List.of(30_000, 1_000_000)) {
        source.addOrdinary("of-" + values, false, count -> source.traffic.drawn(count, values));
      }
    }
    return source;
  }

  /** With transforms: envelopes of mixed sizes, malformed ones, and a queue that is filtered. */
  static DeployedSource routed(Deployment deployment, QueueKind kind) throws Exception {
    DeployedSource source = new DeployedSource(deployment, kind, "routed-source");
    source.route("TopicNameMatches", "pattern", ".*-filtered.*");
    source.settings.put("kafka.topic", UNROUTED + "${queue}");
    source.settings.put("max.in.flight.bytes", "262144");
    // Its producer gets this interceptor beside the gate.
    DeliveryCountHeader.settings(source.name)
        .forEach((key, value) -> source.settings.merge(key, value, (a, b) -> a + "," + b));
    Ledger kept = source.queue("kept", true);
    Ledger filtered = source.queue("filtered", true);
    source.deadLetters = source.topic(kept.name + ".dlq", true);
    source.feeders.add(load -> source.feedRouted(load, kept, filtered));
    return source;
  }

  private void feedRouted(Load load, Ledger kept, Ledger filtered) throws Exception {
    List<String> bodies = new ArrayList<>(load.envelopes(numbers));
    kept.expect(bodies);
    List<String> malformed = load.malformed(numbers);
    deadLetters.expect(malformed);
    bodies.addAll(bodies.size() / 4, malformed);
    kind.broker.send(kept.name, bodies);
    if (load.large() > 0) {
      for (String large : load.largeEnvelopes(numbers)) {
        send(kept, List.of(large));
      }
      send(kept, load.envelopes(numbers));
    }
    kind.broker.send(filtered.name, load.envelopes(numbers));
  }

  private void addOrdinary(String part, boolean withIds, IntFunction<List<String>> bodies)
      throws Exception {
    if ((name + "-" + part).matches(PICKED)) {
      Ledger ledger = queue(part, false);
      feeders.add(load -> {
        if (!load.envelopesOnly()) {
          sendOrdinary(ledger, kind.sendable(bodies.apply(load.messages())), withIds);
        }
      });
    }
  }

  /** Creates a queue with its topic. */
  Ledger queue(String part, boolean unique) throws Exception {
    String queue = kind.create(name + "-" + part);
    queues.add(queue);
    return topic(queue, unique);
  }

  void send(Ledger queue, List<String> bodies) throws Exception {
    queue.expect(bodies);
    kind.broker.send(queue.name, bodies);
  }

  void sendOrdinary(Ledger queue, List<String> bodies, boolean withIds) throws Exception {
    OrdinaryMessage withId = new OrdinaryMessage(new byte[] {'x'}, Map.of("id", "x"), Map.of());
    if (kind.broker
        .ordinary()
        .filter(client -> client.sendable(withId).properties().containsKey("id"))
        .isPresent()) {
      queue.expect(bodies);
      traffic.send(kind.broker, queue.name, bodies, withIds);
    } else {
      // The ordinary client would send the same, and may need a call for each message.
      send(queue, bodies);
    }
  }

  /** Its connection has just gone silent; see {@link QueueKind#guardedWhile}. */
  void wentSilent() throws Exception {
    for (String queue : queues) {
      if (!kind.guard.holds(queue)) {
        System.out.println("[deployment] nothing guards the order of " + queue);
        unguarded.add(queue);
      }
    }
  }

  boolean isRouted() {
    return deadLetters != null;
  }

  @Override
  Map<String, String> ownSettings() {
    return Stage.envelopeSettings(
        kind.source
            .orElseThrow()
            .apply((spare == null ? "" : spare + ",") + String.join(",", queues), link.address()));
  }

  @Override
  void feed(Load load) throws Exception {
    for (Feeder feeder : feeders) {
      feeder.feed(load);
    }
  }

  /** Holds up the producer in the workers that run now, and in none that starts later. */
  @Override
  void hold() throws IOException {
    for (ConnectWorkerProcess worker : deployment.workers.running()) {
      closedGates.add(Files.createFile(ProducerGate.of(gate, worker.pid())));
    }
  }

  @Override
  boolean holdsMessages() {
    return closedGates.stream().anyMatch(file -> file.toFile().length() > 0);
  }

  @Override
  void release() throws IOException {
    while (!closedGates.isEmpty()) {
      Files.delete(closedGates.removeFirst());
    }
  }

  @Override
  boolean hasSettled() throws Exception {
    for (String queue : queues) {
      // A stream is asked too: it answers only once it takes messages again after a restart.
      if (kind.keepsMessages ? kind.broker.ready(queue) < 0 : kind.broker.unsettled(queue) > 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  void note(Ledger ledger, ConsumerRecord<byte[], byte[]> record) {
    super.note(ledger, record);
    highestDeliveryCount = Math.max(highestDeliveryCount, DeliveryCountHeader.of(record));
  }

  /** What was in flight (SOURCE-2); of a stream, all since Connect last stored its position. */
  @Override
  long mayRepeat(Fault fault) {
    if (fault.isOrderly()) {
      return 0;
    }
    // A queue without credit may still be asked for one message.
    int inFlight = (kind.creditOnTop ? 2 : 1) * IN_FLIGHT + queues.size();
    return kind.keepsMessages || fault.crashesBroker()
        ? Long.MAX_VALUE
        : (long) deployment.interruptions * inFlight;
  }

  @Override
  void check(Ledger ledger, Fault fault) {
    if (kind.fencedPerTask && fault == Fault.HALF_OPEN && !isRouted()) {
      // Its queues have changed their task: the exception under "Order" in docs/delivery.md.
      ledger.check(false, false);
      return;
    }
    boolean ordered =
        switch (kind.ordering) {
          case NEVER -> false;
          case UNLESS_HALF_OPEN -> fault.isOrderly() || fault == Fault.KILL;
          case ALWAYS -> !unguarded.contains(queueOf(ledger)) && !fault.crashesBroker();
        };
    // Below 500 messages a second, an offset names no settled ones. So nothing recognizes those
    // whose acknowledgement the broker forgets as the worker dies: "Broker crashes" in
    // docs/exactly-once.md.
    boolean recognized = (ledger.unique || kind.numbered) && fault != Fault.CRASH_AND_KILL;
    // Content identifies a redelivery only if it keeps its place: "Identical messages" there.
    boolean overtaken = fault == Fault.HALF_OPEN && !ordered && !kind.numbered;
    ledger.check(
        ordered && ledger != deadLetters, deployment.exactlyOnce && recognized && !overtaken);
  }

  private String queueOf(Ledger ledger) {
    return ledger == deadLetters ? queues.getFirst() : ledger.name;
  }

  @Override
  void check(Fault fault) {
    try {
      super.check(fault);
    } catch (AssertionError e) {
      if (deployment.exactlyOnce) {
        // They decide which redeliveries are recognized, and Kafka ends with the test.
        deployment.stage.printOffsets(name);
      }
      throw e;
    } finally {
      unguarded.clear();
    }
    // The metric is the highest of a task's life, which may have begun some faults ago.
    mostInterruptions = Math.max(mostInterruptions, deployment.interruptions);
    if (isRouted()) {
      // Flow control may cost one delivery, and a fault two: the connection ends, then the task.
      assertThat(highestDeliveryCount)
          .as("highest delivery count of %s", name)
          .isBetween(1, fault == Fault.BACKLOG ? 2 : 2 + 2 * mostInterruptions);
    }
  }

  static DeployedSource withSpareQueue(Deployment deployment, QueueKind kind) throws Exception {
    DeployedSource source = new DeployedSource(deployment, kind, "two-queues");
    Ledger kept = source.queue("kept", true);
    source.feeders.add(load -> source.send(kept, load.envelopes(source.numbers)));
    source.spare = kind.create(source.name + "-spare");
    return source;
  }

  void restoreSpareQueue() throws Exception {
    send(queue("spare", true), Load.FEW.envelopes(numbers));
  }
}
