package com.babelqueue.connect.source.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * One seeded history of a queue, the real engine and Connect's transactions. The broker has a
 * prefetch, redelivery flags and acknowledgements that reach its disk late. Connect polls, stores
 * the offset, commits and reports in steps of their own, and a fault may come between any two.
 */
final class OffsetSimulation {
  private static final int STEPS = 250;

  /** Tells workers apart, since a worker remembers the clean stops of its connectors by name. */
  private static final AtomicInteger WORKERS = new AtomicInteger();

  enum Broker {
    /** Flags whatever it requeues, and after a crash everything. */
    CLASSIC_QUEUE,
    /** Flags whatever it requeues, behind earlier requeues, and loses nothing in a crash. */
    QUORUM_QUEUE,
    /** Flags only what a lost connection held, and after a crash nothing. */
    ARTEMIS,
    /** Flags only what a task did not requeue, and after a crash nothing. */
    REDIS,
    /** Numbers its messages. */
    PULSAR
  }

  enum Ids {
    NONE,
    /** Equal bodies have equal ids. */
    OF_THE_BODY,
    /** The same with a timestamp, which Artemis makes part of the identity. */
    WITH_TIMESTAMP,
    /** Every other value has an id. */
    SOME
  }

  enum Fault {
    RESTART,
    /** A stop after which the task starts on another worker. */
    REBALANCE,
    PAUSE,
    WORKER_CRASH,
    LOST_CONNECTION,
    BROKER_CRASH,
    BOTH_CRASH
  }

  /**
   * What happens in a history.
   *
   * @param values how many different bodies there are; 0 where all are distinct
   * @param backlog whether the queue never runs empty, and is read fast
   */
  record Scenario(
      Broker broker,
      Ids ids,
      int values,
      boolean backlog,
      List<Fault> faults,
      Map<String, String> settings) {}

  private enum Phase {
    IDLE,
    POLLED,
    COMMITTED
  }

  final List<String> sent = new ArrayList<>();
  final TransactionsOfConnect kafka = new TransactionsOfConnect();

  /** How many messages the tasks have counted as skipped on their content alone. */
  long assumed;

  private final Scenario scenario;
  private final int seed;
  private final Random random;
  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker);
  private final List<String> story = new ArrayList<>();
  private final int inFlight;

  /** Whether transaction.boundary is connector, which lets a task correct its offsets. */
  private final boolean corrects;

  private int worker = WORKERS.incrementAndGet();
  private EngineWalk walk;
  private Phase phase = Phase.IDLE;
  private List<SourceRecord> batch = List.of();

  OffsetSimulation(Scenario scenario, int seed) {
    this.scenario = scenario;
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.inFlight = List.of(2, 6, 20).get(random.nextInt(3));
    // Without corrections, a crash may duplicate distinct messages that have no ids.
    this.corrects =
        random.nextBoolean()
            || (scenario.values() == 0
                && (scenario.ids() == Ids.NONE || scenario.ids() == Ids.SOME));
    broker.withSettlementBatch(1 + random.nextInt(4)).withSettlementThreads(random.nextInt(2));
    if (scenario.broker() != Broker.PULSAR) {
      broker.numberNothing();
    }
    broker.queue.requeuesBehind = scenario.broker() == Broker.QUORUM_QUEUE;
    broker.countsWhenClosed = scenario.broker() != Broker.ARTEMIS;
    broker.queue.pulledAhead = scenario.broker() == Broker.REDIS ? 3 : 0;
    start();
  }

  /** Has the queue show, before any fault, that it repeats messages with and without ids. */
  OffsetSimulation afterARepeat() throws Exception {
    List.of(0, 0, 1, 1).forEach(this::send);
    drain();
    return this;
  }

  OffsetSimulation run() throws Exception {
    for (int step = 0; step < STEPS; step++) {
      while (scenario.backlog() && broker.readyCount() < 2 * inFlight) {
        send();
      }
      step(random.nextInt(20));
    }
    drain();
    assumed += walk.metrics.getRedeliveriesAssumed();
    return this;
  }

  private void step(int what) throws Exception {
    switch (what) {
      case 0, 1, 2 -> {
        for (int more = scenario.backlog() ? 0 : 1 + random.nextInt(4); more > 0; more--) {
          send();
        }
      }
      case 3, 4 ->
          broker.queue.prefetch(walk.metrics.getConnected() * random.nextInt(inFlight + 1));
      case 5, 6, 7 -> walk.engine.step();
      case 8 -> walk.answer(1);
      case 9 -> ticker.advance(Settlements.LINGER);
      case 10 -> broker.queue.saveAllBut(random.nextInt(10));
      case 11 -> strike(scenario.faults().get(random.nextInt(scenario.faults().size())));
      default -> advanceConnect();
    }
  }

  private void send() {
    send(scenario.values() == 0 ? 2 + sent.size() : random.nextInt(scenario.values()));
  }

  private void send(int value) {
    String body = Integer.toString(value);
    sent.add(body);
    broker.sendOdd(
        body,
        reading -> {
          if (scenario.ids() == Ids.WITH_TIMESTAMP) {
            reading.messageId(body).senderIdentity(body + "@0");
          } else if (scenario.ids() == Ids.OF_THE_BODY
              || (scenario.ids() == Ids.SOME && value % 2 == 0)) {
            reading.messageId(body);
          }
        });
  }

  private void advanceConnect() throws InterruptedException {
    switch (phase) {
      case IDLE -> {
        walk.handoff.pollBegins();
        engineSteps();
        List<SourceRecord> taken = walk.handoff.take((inFlight + 1) / 2, Duration.ZERO);
        walk.handoff.pollEnds();
        batch = taken == null ? List.of() : taken;
        if (batch.isEmpty() && corrects) {
          kafka.abort(walk.corrections());
        }
        phase = batch.isEmpty() ? Phase.IDLE : Phase.POLLED;
      }
      case POLLED -> {
        if (scenario.backlog()) {
          engineSteps();
        }
        kafka.commit(batch.stream().filter(record -> !isFiltered(record)).toList());
        phase = Phase.COMMITTED;
      }
      case COMMITTED -> {
        batch.forEach(record -> walk.handoff.report(record, !isFiltered(record)));
        phase = Phase.IDLE;
      }
    }
  }

  private void engineSteps() throws InterruptedException {
    for (int steps = scenario.backlog() ? 4 : random.nextInt(4); steps > 0; steps--) {
      if (scenario.backlog()) {
        ticker.advance(Settlements.LINGER);
        walk.answer(2);
      }
      walk.engine.step();
    }
  }

  private boolean isFiltered(SourceRecord record) {
    return isFiltered(new String((byte[]) record.value(), ISO_8859_1));
  }

  private boolean isFiltered(String body) {
    return scenario.settings().containsKey("transforms") && body.endsWith("3");
  }

  boolean keepsOrder() {
    return !broker.queue.hasReordered;
  }

  /** What the topic has to hold. */
  List<String> expected() {
    return sent.stream().filter(body -> !isFiltered(body)).toList();
  }

  private void strike(Fault fault) throws Exception {
    story.add(fault + "@" + sent.size() + "/" + kafka.records.size());
    switch (fault) {
      case RESTART, REBALANCE -> {
        endTransaction();
        walk.answersAtOnce = true;
        walk.answer(walk.settlers.size());
        // The task takes all that still waits from an earlier requeue before it closes.
        broker.queue.requeuesBehind = false;
        walk.engine.shutDown();
        broker.queue.requeuesBehind = scenario.broker() == Broker.QUORUM_QUEUE;
        worker = fault == Fault.RESTART ? worker : WORKERS.incrementAndGet();
        start();
      }
      case PAUSE -> {
        endTransaction();
        broker.queue.saveAllBut(0);
        walk.pass(Duration.ofSeconds(2), Duration.ofMillis(500));
      }
      case WORKER_CRASH, BOTH_CRASH -> {
        loseSession(fault == Fault.BOTH_CRASH);
        worker = WORKERS.incrementAndGet();
        start();
      }
      case LOST_CONNECTION, BROKER_CRASH -> {
        loseSession(fault == Fault.BROKER_CRASH);
        walk.answersAtOnce = true;
        walk.answer(walk.settlers.size());
        broker.failOpen(BrokerException.outage("the broker is starting", null));
        // Connect goes on while the task reconnects.
        for (int i = 0; i < 4; i++) {
          walk.pass(Duration.ofMillis(100), Duration.ofMillis(100));
          advanceConnect();
        }
        walk.answersAtOnce = false;
      }
    }
  }

  private void loseSession(boolean crashed) {
    broker.loseSession();
    if (crashed && scenario.broker() != Broker.QUORUM_QUEUE) {
      broker.rolledBack = scenario.broker() == Broker.REDIS;
      if (scenario.broker() == Broker.ARTEMIS && scenario.ids() != Ids.WITH_TIMESTAMP) {
        // Nothing would tell these from new messages; its journal is behind by a millisecond.
        broker.queue.saveAllBut(0);
      }
      broker.queue.recover(scenario.broker() == Broker.CLASSIC_QUEUE);
    }
  }

  /** Connect commits what it has polled before it stops or pauses a task. */
  private void endTransaction() throws InterruptedException {
    while (phase != Phase.IDLE) {
      advanceConnect();
    }
  }

  private void start() {
    assumed += walk == null ? 0 : walk.metrics.getRedeliveriesAssumed();
    List<String> settings =
        new ArrayList<>(
            List.of(
                "name",
                "on-worker-" + worker,
                "message.format",
                "raw",
                "transaction.boundary",
                corrects ? "connector" : "poll",
                "max.in.flight.messages",
                Integer.toString(inFlight)));
    scenario.settings().forEach((key, value) -> settings.addAll(List.of(key, value)));
    walk = new EngineWalk(ticker, broker, kafka, settings.toArray(String[]::new));
    phase = Phase.IDLE;
  }

  private void drain() throws InterruptedException {
    walk.answersAtOnce = true;
    walk.answer(walk.settlers.size());
    for (int i = 0; i < 20_000 && broker.readyCount() + broker.unackedCount() > 0; i++) {
      advanceConnect();
      ticker.advance(Settlements.LINGER);
      walk.engine.step();
    }
    endTransaction();
    walk.answersAtOnce = false;
    broker.queue.saveAllBut(0);
    assertThat(broker.readyCount() + broker.unackedCount()).as("messages left").isZero();
  }

  @Override
  public String toString() {
    return String.format(
        "seed %d of %s, %d in flight, corrections %s: %s%nsent %s%nin Kafka %s",
        seed, scenario, inFlight, corrects, story, sent, kafka.records);
  }
}
