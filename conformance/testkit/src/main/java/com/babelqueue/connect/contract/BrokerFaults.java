package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TaskCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The faults of a {@link FaultScript} that strike the servers themselves. One test thread. */
final class BrokerFaults {
  /** A queue that was idle for so long has nothing to store. */
  private static final Duration UNTIL_DURABLE = Duration.ofSeconds(10);

  /** Only messages with ids of their own are promised to be exact after a broker's crash. */
  private static final Load BACKLOG = new Load(6 * Load.USUAL.messages(), 0, true);

  private final Deployment deployment;

  /** The connectors of each server that a test can administer. */
  private final Map<Administrator, List<DeployedConnector>> servers = new LinkedHashMap<>();

  /** What no server has undergone yet. */
  private final Set<Fault> missed = EnumSet.of(Fault.THROTTLE, Fault.BROKER_RESTART);

  BrokerFaults(Deployment deployment) {
    this.deployment = deployment;
    for (DeployedConnector connector : deployment.connectors()) {
      deployment
          .administrator(connector.kind.broker)
          .ifPresent(
              server -> servers.computeIfAbsent(server, _ -> new ArrayList<>()).add(connector));
    }
  }

  void throttle() throws Exception {
    deployment.load(Load.USUAL);
    List<AutoCloseable> limits = new ArrayList<>();
    for (var server : servers.entrySet()) {
      for (DeployedConnector connector : server.getValue()) {
        for (String queue : connector.queues) {
          server.getKey().throttle(queue).ifPresent(limits::add);
        }
      }
    }
    deployment.each(DeployedConnector::release);
    Thread.sleep(FaultScript.OUTAGE.toMillis());
    Deployment.each(limits, AutoCloseable::close);
    if (!limits.isEmpty()) {
      missed.remove(Fault.THROTTLE);
    }
  }

  void restart() throws Exception {
    for (var server : servers.entrySet()) {
      deployment.load(server.getValue(), Load.USUAL);
      Deployment.each(server.getValue(), FaultScript::flowSlowly);
      if (server.getKey().restart(server.getValue().getFirst().queues.getFirst())) {
        missed.remove(Fault.BROKER_RESTART);
      }
    }
  }

  boolean hasStruck(Fault fault) {
    return !missed.contains(fault);
  }

  boolean canCrash() {
    return !crashable().isEmpty();
  }

  private List<Administrator> crashable() {
    return servers.keySet().stream().filter(server -> server.crash().isPresent()).toList();
  }

  void crash(Fault fault) throws Exception {
    deployment.load(deployment.sources, BACKLOG);
    deployment.load(deployment.sinks, Load.USUAL.ofEnvelopes());
    crash(fault, crashable());
    deployment.workers.scaleTo(Math.max(1, deployment.workers.running().size()));
  }

  /** Each server stays down until the others have crashed too. */
  private void crash(Fault fault, List<Administrator> left) throws Exception {
    if (left.isEmpty()) {
      if (fault == Fault.CRASH_THEN_KILL) {
        commitOnceMore();
      }
      if (fault != Fault.CRASH) {
        deployment.workers.killDownTo(0);
      }
      return;
    }
    List<DeployedConnector> connectors = servers.get(left.getFirst());
    List<DeployedSource> sources =
        deployment.sources.stream().filter(connectors::contains).toList();
    Deployment.each(sources, FaultScript::flowSlowly);
    deployment.await(
        "the broker has acknowledgements",
        sources,
        source ->
            source.hasDelivered() || source.count(Ledger::arrived) > DeployedSource.IN_FLIGHT);
    if (fault == Fault.CRASH_THEN_KILL) {
      deployment.load(sources, Load.FEW.ofEnvelopes());
    }
    boolean losesWrites =
        fault == Fault.CRASH
            || (fault == Fault.CRASH_AND_KILL && connectors.getFirst().kind.numbered);
    List<DeployedSink> sinks = deployment.sinks.stream().filter(connectors::contains).toList();
    if (!losesWrites) {
      // No sink can make up for messages that its broker has confirmed and then lost.
      Deployment.each(sinks, FaultScript::flowSlowly);
    }
    left.getFirst()
        .crash()
        .orElseThrow()
        .strike(
            losesWrites,
            () -> {
              sinks.forEach(DeployedSink::release);
              crash(fault, left.subList(1, left.size()));
            });
  }

  /** The tasks commit after they have lost their broker, however slow the machine is. */
  private void commitOnceMore() throws Exception {
    List<DeployedSource> noticing =
        deployment.sources.stream()
            .filter(source -> source.kind.noticesOutages && !source.kind.keepsMessages)
            .filter(
                source -> crashable().stream().anyMatch(one -> servers.get(one).contains(source)))
            .toList();
    deployment.await("the task has lost its broker", noticing, this::isDisconnected);
    Instant lost = Instant.now();
    Map<DeployedSource, Integer> before = new HashMap<>();
    for (DeployedSource source : deployment.sources) {
      source.collect(false);
      before.put(source, source.count(Ledger::arrived));
      source.release();
    }
    deployment.await(
        "the held records are committed",
        deployment.sources,
        source -> source.hasDelivered() || source.count(Ledger::arrived) > before.get(source));
    // A queue that had no record in that transaction gets its offset from the next.
    deployment.await(
        "each queue that was busy has stored what its broker may have forgotten",
        noticing,
        source ->
            Instant.now().isAfter(lost.plus(UNTIL_DURABLE))
                || deployment.workers.rest().offsets(source.name).stream()
                        .map(stored -> Instant.parse((String) stored.offset().get("written")))
                        .filter(lost::isBefore)
                        .count()
                    >= source.queues.size());
  }

  private boolean isDisconnected(DeployedSource source) {
    // The gate tells which worker has the task; Connect's status may lag behind a rebalance.
    return deployment.workers.running().stream()
        .filter(worker -> ProducerGate.of(source.gate, worker.pid()).toFile().length() > 0)
        .anyMatch(worker -> TaskCounters.of(source.name).get(worker, "Connected").equals(0));
  }
}
