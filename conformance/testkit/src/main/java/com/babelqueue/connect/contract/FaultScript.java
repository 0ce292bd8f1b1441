package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.ConnectRest;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Strikes each {@link Fault} on all connectors of a deployment at once. One test thread. */
final class FaultScript {
  /** How long a fault lasts: enough for a task to retry, or to get what it should not. */
  static final Duration OUTAGE = Duration.ofSeconds(3);

  /**
   * For each connector and interruption: of odd messages a first line and a sum, and the outage.
   */
  private static final int MOST_WARNINGS = 8;

  private final Deployment deployment;
  private final Workers workers;
  private final BrokerFaults brokers;
  private final Random random = new Random(Deployment.SEED);
  private final AmbiguousRepeats repeats;

  /** The plugin jars that {@link Fault#UPGRADE} installs, in order. */
  private final List<List<Path>> releases;

  /** Whether every connector has got over the last fault. */
  private boolean recovered = true;

  /**
   * Whether the last fault has struck to its end; until then, the script itself holds messages up.
   */
  private boolean struck;

  FaultScript(Deployment deployment, List<List<Path>> releases) {
    this.releases = releases;
    this.deployment = deployment;
    workers = deployment.workers;
    brokers = new BrokerFaults(deployment);
    repeats = new AmbiguousRepeats(deployment);
  }

  /** Strikes some faults on the connectors of one kind of queue, as one test. */
  static void run(QueueKind kind, boolean exactlyOnce, Predicate<Fault> faults) throws Exception {
    try (Deployment deployment =
        new Deployment(exactlyOnce, Deployment::stockRouter, PluginJar.underTest())) {
      deployment.add(kind);
      FaultScript script = new FaultScript(deployment, List.of());
      for (Fault fault :
          script.faults().stream().filter(faults.or(Fault.BACKLOG::equals)).toList()) {
        script.play(fault);
        deployment.each(connector -> connector.check(fault));
      }
    }
  }

  /** For each fault a test that strikes, and one for each connector. A loss or stall ends them. */
  Stream<DynamicTest> tests() {
    return faults().stream()
        .takeWhile(fault -> recovered)
        .flatMap(fault ->
            Stream.concat(
                Stream.of(dynamicTest(fault + " strikes", () -> play(fault))),
                deployment.connectors().stream()
                    .map(one -> dynamicTest(fault + " " + one.name, () -> check(one, fault)))));
  }

  private void check(DeployedConnector connector, Fault fault) {
    assumeTrue(struck, "the fault has failed midway; see its own result");
    try {
      connector.check(fault);
    } catch (AssertionError e) {
      // Maven's console gives a dynamic test only its number.
      throw new AssertionError(fault + ": " + e.getMessage(), e);
    }
  }

  private List<Fault> faults() {
    return Stream.of(Fault.values())
        .filter(fault -> fault.strikes(deployment.exactlyOnce))
        .filter(fault -> !fault.crashesBroker() || brokers.canCrash())
        .flatMap(fault -> Collections.nCopies(fault.times(), fault).stream())
        .toList();
  }

  private void play(Fault fault) throws Exception {
    System.out.printf(
        "[deployment] %tT %s, -Dchaos.seed=%d%n",
        System.currentTimeMillis(), fault, Deployment.SEED);
    recovered = false;
    struck = false;
    deployment.interruptions = 1;
    deployment.fault = fault;
    deployment.each(connector -> connector.ledgers.forEach(Ledger::beginNextFault));
    Set<String> warned = new HashSet<>(workers.warnings());

    strike(fault);
    struck = true;
    deployment.each(DeployedConnector::release);
    deployment.each(connector -> connector.link.heal());
    deployment.settle(deployment.connectors());
    deployment.awaitRebalance();
    // These show that each connector still works, also one that had finished before the fault.
    deployment.each(one -> one.feed(fault.crashesBroker() ? Load.FEW.ofEnvelopes() : Load.FEW));
    deployment.settle(deployment.connectors());
    recovered = true;

    repeats.check();
    List<String> warnings =
        workers.warnings().stream().filter(line -> !warned.contains(line)).toList();
    assertThat(warnings)
        .as("what Connect logs of an outage (CONNECT-18)")
        .noneMatch(line -> line.contains("RetriableException"));
    assertThat(warnings)
        .filteredOn(line -> !line.contains(" org.apache.kafka."))
        // Validation warns of a setting that ConnectRest adds.
        .filteredOn(line -> !line.contains("validate.connection.timeout.ms has no effect"))
        .hasSizeLessThanOrEqualTo(
            MOST_WARNINGS * deployment.interruptions * deployment.connectors().size());
    assumeTrue(brokers.hasStruck(fault), "no Administrator of these servers can strike " + fault);
  }

  private void strike(Fault fault) throws Exception {
    switch (fault) {
      case BACKLOG -> {
        deployment.each(connector -> connector.feed(Load.USUAL.withLarge(12)));
        deployment.each(DeployedConnector::put);
      }
      case RESTART -> inTurn(connector -> workers.rest().restart(connector.name, true));
      case PAUSE -> pause();
      case RECONFIGURE -> inTurn(connector -> reconfigure(connector, 2));
      case QUEUE_LOST -> loseQueue();
      case UPGRADE -> upgrade();
      case ROLL -> roll();
      case FREEZE, FREEZE_AND_CUT -> freeze(fault == Fault.FREEZE_AND_CUT);
      case HALF_OPEN -> halfOpen();
      case CUT -> cut();
      case KILL -> kill();
      case FAILOVER -> {
        deployment.load(Load.USUAL);
        deployment.each(FaultScript::flowSlowly);
        workers.killDownTo(1);
      }
      case THROTTLE -> brokers.throttle();
      case BROKER_RESTART -> brokers.restart();
      case KAFKA_RESTART -> {
        deployment.load(Load.USUAL);
        deployment.stage.kafka().stop();
        deployment.each(DeployedConnector::release);
        Thread.sleep(OUTAGE.toMillis());
        deployment.stage.kafka().restart();
      }
      case CHAOS -> new Chaos(deployment, random).run();
      case CRASH, CRASH_THEN_KILL, CRASH_AND_KILL -> brokers.crash(fault);
    }
  }

  /** Strikes each connector just as it takes up its backlog. */
  private void inTurn(Deployment.Action<DeployedConnector> action) throws Exception {
    for (List<? extends DeployedConnector> side : List.of(deployment.sources, deployment.sinks)) {
      deployment.load(side, Load.USUAL);
      for (DeployedConnector connector : side) {
        flowSlowly(connector);
        action.run(connector);
      }
    }
  }

  /** With a distant broker, the backlog lasts until the fault takes effect. */
  static void flowSlowly(DeployedConnector connector) throws IOException {
    connector.link.delayAnswers(Duration.ofMillis(80));
    connector.release();
  }

  private void pause() throws Exception {
    ConnectRest rest = workers.rest();
    inTurn(connector -> rest.pause(connector.name));
    deployment.each(connector -> rest.awaitState(connector.name, "PAUSED", 1, Stage.LIMIT));
    deployment.sources.forEach(source -> rest.restartTask(source.name, 0));
    deployment.each(connector -> rest.resume(connector.name));
  }

  private void reconfigure(DeployedConnector connector, int tasks) {
    connector.settings.compute(
        "reconnect.backoff.max.ms", (key, old) -> Integer.toString(Integer.parseInt(old) + 1));
    if (connector instanceof DeployedSource source && !source.isRouted()) {
      connector.settings.put("tasks.max", Integer.toString(tasks));
    }
    connector.put();
  }

  /** Each worker stops and joins with messages in flight, beside a worker of the other release. */
  private void upgrade() throws Exception {
    deployment.interruptions = 4 * releases.size();
    for (List<Path> jars : releases) {
      for (ConnectWorkerProcess worker : workers.running()) {
        deployment.load(Load.USUAL);
        deployment.each(FaultScript::flowSlowly);
        workers.install(worker, jars);
        deployment.each(connector -> connector.feed(Load.USUAL));
        workers.scaleTo(2);
        deployment.each(connector -> connector.link.heal());
        deployment.settle(deployment.connectors());
        deployment.awaitRebalance();
        assertThat(worker.rest().pluginVersions())
            .singleElement()
            .satisfies(
                version -> assertThat(jars.getFirst().toString()).contains(version + "-plugin"));
      }
    }
  }

  /** A new worker knows nothing of what the tasks of the last one have acknowledged. */
  private void roll() throws Exception {
    deployment.interruptions = 2;
    for (int left : List.of(1, 0)) {
      deployment.load(Load.USUAL);
      deployment.each(FaultScript::flowSlowly);
      workers.scaleTo(left);
    }
    workers.scaleTo(1);
  }

  /** One worker has all tasks when it freezes, so that the fault misses no connector. */
  private void freeze(boolean cut) throws Exception {
    // Two tasks of a source are replaced, or one that then reconnects.
    deployment.interruptions = 2;
    workers.scaleTo(1);
    deployment.load(deployment.sinks, Load.USUAL);
    if (cut) {
      sendUnconfirmed();
      // A task goes on receiving for a second after Connect's last poll. The freeze falls into
      // that, if the messages reach all tasks at once and do not fill them.
      deployment.sources.forEach(source -> source.link.stall());
      Deployment.each(deployment.sources, DeployedSource::hold);
      Deployment.each(deployment.sources, source -> source.feed(Load.FEW.ofEnvelopes()));
      deployment.sources.forEach(source -> source.link.unstall());
      deployment.await("messages are in flight", deployment.sources, DeployedSource::holdsMessages);
      deployment.each(connector -> connector.link.stallOpenConnections());
    } else {
      deployment.load(deployment.sources, Load.USUAL);
      sendUnconfirmed();
    }
    Runnable thaw = workers.freeze();
    Deployment.each(deployment.sources, DeployedSource::wentSilent);
    deployment.each(connector -> connector.link.delayAnswers(Duration.ZERO));
    Map<DeployedConnector, Runnable> drops = laterDrops();
    awaitNewConnections(() -> workers.scaleTo(1));
    // A broker keeps messages for a silent consumer until it misses its heartbeats, which takes a
    // minute by default. The link ends such connections sooner, and only where it has to.
    for (DeployedConnector connector : deployment.connectors()) {
      if (cut || !connector.hasDelivered()) {
        drops.get(connector).run();
      }
      connector.link.unstall();
    }
    deployment.await(
        "the new tasks have caught up", deployment.connectors(), DeployedConnector::hasDelivered);
    if (!cut) {
      deployment.each(DeployedConnector::release);
    }
    deployment.each(connector -> connector.link.delayAnswers(Duration.ofMillis(200)));
    deployment.each(connector -> connector.feed(Load.USUAL));
    thaw.run();
    deployment.each(connector -> connector.link.heal());
    for (long end = System.nanoTime() + OUTAGE.toNanos(); System.nanoTime() - end < 0; ) {
      deployment.each(connector -> connector.feed(Load.FEW));
      Thread.sleep(1_000);
    }
  }

  /** Lets the sinks' messages reach the broker, whose confirmations come late. */
  private void sendUnconfirmed() {
    for (DeployedSink sink : deployment.sinks) {
      // No later yet, since it may have to connect first.
      sink.link.delayAnswers(Duration.ofMillis(300));
      sink.release();
    }
    deployment.await(
        "the broker has messages",
        deployment.sinks,
        sink -> {
          boolean sent = sink.hasSent();
          if (sent) {
            sink.link.delayAnswers(Duration.ofSeconds(2));
          }
          return sent;
        });
  }

  private Map<DeployedConnector, Runnable> laterDrops() {
    return deployment.connectors().stream()
        .collect(Collectors.toMap(one -> one, one -> one.link.laterDrop()));
  }

  /** Returns when new tasks have had their time beside the connections of the old ones. */
  private void awaitNewConnections(Administrator.Step replacement) throws Exception {
    Map<DeployedConnector, Long> before =
        deployment.connectors().stream()
            .collect(Collectors.toMap(one -> one, one -> one.link.connections()));
    replacement.run();
    deployment.each(connector -> connector.feed(Load.FEW));
    deployment.await(
        "the new task connects",
        deployment.connectors(),
        connector -> connector.link.connections() > before.get(connector));
    Thread.sleep(OUTAGE.toMillis());
  }

  /** What the old sinks sent never arrives, so an offset that ran ahead of it would be a loss. */
  private void halfOpen() throws Exception {
    // Each of a source's two tasks.
    deployment.interruptions = 2;
    deployment.load(Load.USUAL);
    deployment.each(connector -> connector.link.stallOpenConnections());
    Map<DeployedConnector, Runnable> drops = laterDrops();
    Deployment.each(deployment.sources, DeployedSource::wentSilent);
    Deployment.each(deployment.sources, DeployedSource::release);
    awaitNewConnections(() -> deployment.each(connector -> reconfigure(connector, 1)));
    deployment.sinks.forEach(sink -> drops.get(sink).run());
  }

  private void cut() throws Exception {
    inTurn(connector -> {
      connector.link.refuse();
      connector.link.cutAfterBytes(200 + random.nextInt(2_000));
    });
    Thread.sleep(OUTAGE.toMillis());
    deployment.each(connector -> connector.link.dropConnections());
  }

  private void kill() throws Exception {
    // Each of a source's two tasks.
    deployment.interruptions = 2;
    workers.scaleTo(1);
    repeats.prepare();
    deployment.load(Load.USUAL.withLarge(2));
    // Without transactions, half of the sources die with messages that Kafka does not have.
    List<DeployedSource> writing =
        deployment.sources.stream()
            .filter(source -> deployment.exactlyOnce || !source.isRouted())
            .toList();
    for (DeployedSource source : writing) {
      source.link.stall();
      source.release();
    }
    deployment.await(
        "Kafka has records",
        writing,
        source -> source.hasDelivered() || source.count(Ledger::arrived) > 0);
    sendUnconfirmed();
    workers.killDownTo(0);
    deployment.each(connector -> connector.link.dropConnections());
    deployment.each(connector -> connector.link.heal());
    workers.scaleTo(1);
  }

  private void loseQueue() throws Exception {
    List<DeployedSource> victims = new ArrayList<>();
    for (QueueKind kind :
        deployment.sources.stream().map(source -> source.kind).distinct().toList()) {
      DeployedSource source = DeployedSource.withSpareQueue(deployment, kind);
      if (kind.broker.breakQueue(source.spare)) {
        victims.add(source);
        source.put();
        source.feed(Load.FEW);
      } else {
        source.close();
      }
    }
    deployment.settle(victims);
    Deployment.each(victims, DeployedSource::restoreSpareQueue);
    deployment.settle(victims);
    Deployment.each(victims, source -> source.queues.remove(source.spare));
    deployment.each(connector -> connector.feed(Load.FEW));
    deployment.load(victims, Load.USUAL);
    for (DeployedSource source : victims) {
      source.kind.broker.breakQueue(source.spare);
      source.release();
    }
    deployment.settle(victims);
    Deployment.each(victims, source -> source.feed(Load.FEW));
    deployment.settle(victims);
    deployment.settle(deployment.connectors());
    for (DeployedSource source : victims) {
      workers.rest().delete(source.name);
      source.close();
      source.check(Fault.QUEUE_LOST);
    }
  }
}
