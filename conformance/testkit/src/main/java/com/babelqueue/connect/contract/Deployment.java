package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.ConnectorStatus;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Kafka and two workers that carry, for each kind of queue, two sources of several queues and two
 * sinks of one topic. {@link FaultScript} strikes them. One test thread.
 */
final class Deployment implements AutoCloseable {
  static final long SEED = Long.getLong("chaos.seed", 1);

  /** A wait fails when no missing message has arrived for so long. */
  private static final Duration STUCK = Duration.ofSeconds(Long.getLong("takeover.limit", 90));

  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(4);

  /** A task that is unassigned for longer than this is not waiting for a rebalance. */
  private static final Duration REBALANCE = Duration.ofSeconds(40);

  private static final String FENCED =
      "ProducerFenced|InvalidProducerEpoch|InvalidTxnState|was replaced";

  /** A race within Connect and its producer; see "Cost and operation" in docs/exactly-once.md. */
  private static final String LATE_OFFSET = "OffsetStorageWriter is already flushing";

  /** The settings of a transform that renames topics, for a pattern and its replacement. */
  interface Router extends BiFunction<String, String, Map<String, String>> {}

  interface Action<C> {
    void run(C connector) throws Exception;
  }

  interface Condition<C> {
    boolean holds(C connector) throws Exception;
  }

  final boolean exactlyOnce;
  final Router router;
  final Stage stage;
  final Workers workers;
  final TempDirectory folder = TempDirectory.create("gates");
  final List<DeployedSource> sources = new ArrayList<>();
  final List<DeployedSink> sinks = new ArrayList<>();

  /** When each task that is unassigned now was first seen so. Used by the test's thread. */
  private final Map<String, Long> unassignedSince = new HashMap<>();

  /** How often the current fault ends a connection or a task; each time allows duplicates. */
  int interruptions;

  /** The current one. */
  Fault fault = Fault.BACKLOG;

  private final Map<TestBroker, Optional<Administrator>> administrators = new HashMap<>();

  Deployment(boolean exactlyOnce, Router router, Path... plugins) {
    this.exactlyOnce = exactlyOnce;
    this.router = router;
    stage =
        Stage.start(
            worker ->
                (exactlyOnce ? worker.withExactlyOnce() : worker)
                    // A busy machine must cause no fault of its own: no rebalance, and no cancelled
                    // task.
                    .withProperty("session.timeout.ms", "9000")
                    .withProperty("heartbeat.interval.ms", "3000")
                    .withProperty("task.shutdown.graceful.timeout.ms", "15000"),
            plugins);
    workers = new Workers(stage);
  }

  static Map<String, String> stockRouter(String pattern, String replacement) {
    return Map.of(
        "type",
        "org.apache.kafka.connect.transforms.RegexRouter",
        "regex",
        pattern,
        "replacement",
        replacement);
  }

  /** Creates the queues and topics of a kind. {@link Fault#BACKLOG} starts its connectors. */
  void add(QueueKind kind) throws Exception {
    if (kind.source.isPresent()) {
      sources.add(DeployedSource.plain(this, kind));
      sources.add(DeployedSource.routed(this, kind));
    }
    if (kind.sink.isPresent() && (!exactlyOnce || kind.sinkGuarantee.isPresent())) {
      sinks.addAll(DeployedSink.pair(this, kind));
    }
  }

  Optional<Administrator> administrator(TestBroker broker) {
    return administrators.computeIfAbsent(
        broker,
        _ -> {
          try {
            return Optional.of(broker.administrator());
          } catch (UnsupportedOperationException e) {
            return Optional.empty();
          }
        });
  }

  /** Sinks come first, since they time out if they are held for long. */
  List<DeployedConnector> connectors() {
    return Stream.<DeployedConnector>concat(sinks.stream(), sources.stream()).toList();
  }

  void each(Action<DeployedConnector> action) throws Exception {
    each(connectors(), action);
  }

  static <C> void each(List<C> connectors, Action<C> action) throws Exception {
    for (C connector : connectors) {
      action.run(connector);
    }
  }

  /** Returns when these connectors have messages in flight, and a backlog behind them. */
  void load(List<? extends DeployedConnector> connectors, Load load) throws Exception {
    each(connectors, DeployedConnector::hold);
    each(connectors, connector -> connector.feed(load));
    await("messages are in flight", connectors, DeployedConnector::holdsMessages);
  }

  /** The same for all. */
  void load(Load load) throws Exception {
    load(sources, load);
    load(sinks, load);
  }

  /** Waits until all has arrived and is settled, so that no duplicate is still to come. */
  void settle(List<? extends DeployedConnector> connectors) throws Exception {
    await(
        "all messages have arrived and are settled",
        connectors,
        connector -> connector.hasDelivered() && connector.hasSettled());
    each(connectors, connector -> connector.collect(true));
  }

  /** Waits until the group is stable, and no worker is idle that could take a task. */
  void awaitRebalance() {
    List<ConnectWorkerProcess> running = workers.running();
    Await.until(
        "each of " + running.size() + " workers runs tasks",
        Stage.LIMIT,
        () ->
            stage.hasWorkers(running.size())
                && busyWorkers()
                    .containsAll(
                        running.stream()
                            .map(worker -> worker.rest().address().getAuthority())
                            .toList()));
  }

  /**
   * Connect fails a task whose transactional producer was fenced, and may give the assignment back
   * to just that one; an operator restarts it. No task may fail for a reason of its own.
   */
  private Set<String> busyWorkers() {
    Set<String> busy = new HashSet<>();
    workers
        .rest()
        .statuses()
        .forEach((name, status) -> {
          assertThat(status.trace()).as("failure of %s", name).isEmpty();
          for (ConnectorStatus.Task task : status.tasks()) {
            if (task.state().equals("RUNNING")) {
              busy.add(task.worker());
            } else if (task.state().equals("FAILED")) {
              assertThat(fault.isOrderly() && !task.trace().contains(LATE_OFFSET))
                  .as("%s fails %s: %s", fault, name, task.trace())
                  .isFalse();
              assertThat(task.trace())
                  .as("why %s failed", name)
                  .containsPattern(FENCED + "|" + LATE_OFFSET);
              System.out.println("[deployment] restarting " + name + " after " + task.trace());
              workers.rest().restartTask(name, task.id());
            }
            restartIfLeftUnassigned(name, task);
          }
        });
    return busy;
  }

  /**
   * A fenced task can show as unassigned instead of failed, if the worker that replaced it has
   * written the last status. Connect does not start it again (docs/exactly-once.md).
   */
  private void restartIfLeftUnassigned(String name, ConnectorStatus.Task task) {
    String id = name + "-" + task.id();
    boolean mayBeFenced = exactlyOnce && (fault == Fault.FREEZE || fault == Fault.FREEZE_AND_CUT);
    long now = System.nanoTime();
    if (!mayBeFenced || !task.state().equals("UNASSIGNED")) {
      unassignedSince.remove(id);
    } else if (now - unassignedSince.computeIfAbsent(id, _ -> now) > REBALANCE.toNanos()) {
      System.out.println("[deployment] restarting " + id + ", which stayed unassigned");
      unassignedSince.remove(id);
      workers.rest().restartTask(name, task.id());
    }
  }

  /** Waits until the condition has held for each connector, as long as they make progress. */
  <C extends DeployedConnector> void await(
      String what, List<C> connectors, Condition<C> condition) {
    List<C> waiting = new ArrayList<>(connectors);
    IntSupplier left = () -> waiting.stream().mapToInt(one -> 1 + one.count(Ledger::missing)).sum();
    AtomicLong asked = new AtomicLong(System.nanoTime());
    while (!waiting.isEmpty()) {
      int before = left.getAsInt();
      try {
        Await.until(
            fault + ": " + what + "; no progress of " + waiting,
            STUCK,
            () -> {
              if (System.nanoTime() - asked.get() > STATUS_INTERVAL.toNanos()) {
                asked.set(System.nanoTime());
                busyWorkers();
              }
              for (C connector : List.copyOf(waiting)) {
                if (condition.holds(connector)) {
                  waiting.remove(connector);
                }
              }
              return left.getAsInt() < before;
            });
      } catch (HarnessException e) {
        waiting.forEach(DeployedConnector::printQueues);
        throw e;
      }
    }
  }

  @Override
  public void close() {
    workers.close();
    connectors().forEach(DeployedConnector::close);
    stage.close();
    folder.close();
  }
}
