package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ProducerGate;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The scenarios of {@link SourceContract} in which faults strike an exactly-once source in the
 * middle of a backlog: of messages that repeat, and of distinct ones while the broker crashes.
 *
 * <p>{@code -Dexactlyonce.messages}, for each queue, {@code -Dexactlyonce.restarts} and {@code
 * -Dexactlyonce.crashes} make them longer; {@code -Dexactlyonce.queues} is a pattern that picks
 * queues.
 */
final class SourceRepeats implements AutoCloseable {
  private static final int RESTARTS = Integer.getInteger("exactlyonce.restarts", 3);
  private static final int CRASHES = Integer.getInteger("exactlyonce.crashes", 1);
  private static final String PICKED = System.getProperty("exactlyonce.queues", ".*");

  /** A queue that was idle for so long has nothing to store. */
  private static final Duration UNTIL_DURABLE = Duration.ofSeconds(10);

  private final SourceContract contract;
  private final TestBroker broker;
  private final Stage stage;
  private final String name;
  private final List<Queue> queues = new ArrayList<>();

  /** How many faults met a backlog. */
  private int struck;

  /** Takes the name of the connector, with which those of its queues begin. */
  SourceRepeats(SourceContract contract, String name) {
    this.contract = contract;
    this.broker = contract.broker;
    this.stage = contract.exactlyOnceStage();
    this.name = name;
  }

  /**
   * The task is restarted, paused and reconfigured. Where messages have no numbers the worker is
   * also replaced, since it remembers what its own tasks have acknowledged.
   */
  void restartsGiveTheExactSequence() throws Exception {
    Map<String, String> settings = startWithRepeats(RESTARTS);
    for (int restart = 0; restart < RESTARTS; restart++) {
      awaitProgress();
      if (restart % 3 == 0 && !contract.numbersMessages()) {
        stage.worker().restart();
      } else if (restart % 3 == 1) {
        settings.put("identical.messages", restart % 2 == 1 ? "may-duplicate" : "may-lose");
        stage.rest().put(name, settings);
      } else {
        if (restart % 3 == 2) {
          stage.rest().pause(name);
          stage.rest().awaitState(name, "PAUSED", 1, Stage.LIMIT);
        }
        stage.rest().restartTask(name, 0);
        stage.rest().resume(name);
      }
    }
    try {
      for (Queue queue : finish()) {
        queue.check(OrdinaryTraffic::assertExact, contract.keepsOrder());
      }
    } catch (AssertionError e) {
      // The worker's log goes with the worker, and says whether each stop was orderly.
      stage.worker().log().forEach(System.out::println);
      throw e;
    }
  }

  /**
   * Two more connectors meet the first kill at the first repeat of their backlogs, which they could
   * not see coming: one has few bytes in flight, the other a small prefetch for each queue.
   */
  void killsLoseNothingThatRepeats(Path folder) throws Exception {
    try (SourceRepeats few = new SourceRepeats(contract, name + "-few");
        SourceRepeats many = new SourceRepeats(contract, name + "-many")) {
      List<Path> gates = List.of(folder.resolve("few"), folder.resolve("many"));
      String large = "a".repeat(2_000);
      few.startUntilFirstRepeat(1, List.of(large, large, "b"), 1_024, gates.get(0));
      many.startUntilFirstRepeat(12, List.of("a", "b", "a", "b", "c"), 1_000_000, gates.get(1));
      startWithRepeats(CRASHES);
      for (int kill = 0; kill < CRASHES; kill++) {
        awaitProgress();
        stage.worker().kill();
        for (Path gate : gates) {
          Files.deleteIfExists(gate);
        }
        stage.worker().restart();
      }
      for (SourceRepeats one : List.of(this, few, many)) {
        one.checkAfterKills();
      }
    }
  }

  private void startUntilFirstRepeat(int queueCount, List<String> bodies, int bytes, Path gate)
      throws Exception {
    for (int i = 0; i < queueCount; i++) {
      String queue = name + "-" + i;
      createUsualQueue(queue);
      stage.createTopic(queue);
      OrdinaryTraffic traffic = new OrdinaryTraffic(i);
      traffic.send(broker, queue, bodies, false);
      queues.add(new Queue(queue, traffic.sent(), stage.kafka().committedReader(queue)));
    }
    Files.createFile(gate);
    Map<String, String> more = ProducerGate.settingsForRepeats(gate);
    more.put("message.format", "raw");
    more.put("max.in.flight.messages", "1000");
    more.put("max.in.flight.bytes", Integer.toString(bytes));
    start(1, more);
    Await.until("a repeat is held up", Stage.LIMIT, () -> Files.size(gate) > 0);
    struck++;
  }

  private void checkAfterKills() throws Exception {
    for (Queue queue : finish()) {
      queue.check(
          contract.numbersMessages() ? OrdinaryTraffic::assertExact : OrdinaryTraffic::assertNoLoss,
          contract.keepsOrderInATakeover(true));
    }
  }

  /** First the broker alone, then the worker after it, and in a long run both at once. */
  void aBrokersCrashDuplicatesNoUniqueId(Path folder) throws Exception {
    Optional<Administrator.Crash> crash = Chaos.administrator(broker).flatMap(Administrator::crash);
    assumeTrue(crash.isPresent(), "a test cannot crash this broker");
    int crashes = Math.max(2, CRASHES);
    for (String queue : create("unique")) {
      List<String> sent = Envelopes.range(0, 3 * SourceExactlyOnce.MESSAGES);
      broker.send(queue, sent);
      queues.add(new Queue(queue, sent, stage.kafka().committedReader(queue)));
    }
    Path gate = folder.resolve("gate");
    start(crashes, ProducerGate.settings(gate));
    for (int round = 0; round < crashes; round++) {
      awaitProgress();
      if (round % 3 == 0) {
        crash.get().strike(true, () -> {});
      } else if (round % 3 == 1) {
        crashBothInTurn(crash.get(), gate);
      } else {
        crash.get().strike(contract.numbersMessages(), stage.worker()::kill);
        stage.worker().restart();
      }
    }
    for (Queue queue : finish()) {
      queue.check(OrdinaryTraffic::assertExact, false);
    }
  }

  /** The task commits once more after it has lost its broker, however slow the machine is. */
  private void crashBothInTurn(Administrator.Crash crash, Path gate) throws Exception {
    Files.createFile(gate);
    Await.until("a record is held up", Stage.LIMIT, () -> Files.size(gate) > 0 || isAllThere());
    boolean held = Files.size(gate) > 0;
    int before = arrived();
    crash.strike(
        false,
        () -> {
          Await.until(
              "the task has lost its broker",
              Stage.LIMIT,
              () ->
                  contract.missesAnOutageWhileIdle()
                      || TaskCounters.of(name).get(stage.worker(), "Connected").equals(0));
          Instant lost = Instant.now();
          Files.delete(gate);
          Await.until("it is committed", Stage.LIMIT, () -> !held || arrived() > before);
          awaitOffsetsAfter(lost);
          stage.worker().kill();
        });
    stage.worker().restart();
  }

  /** A queue that had no record in that transaction gets its offset from the next. */
  private void awaitOffsetsAfter(Instant lost) {
    Await.until(
        "each queue that was busy has stored what its broker may have forgotten",
        Stage.LIMIT,
        () ->
            contract.missesAnOutageWhileIdle()
                || Instant.now().isAfter(lost.plus(UNTIL_DURABLE))
                || stage.rest().offsets(name).stream()
                        .map(stored -> Instant.parse((String) stored.offset().get("written")))
                        .filter(lost::isBefore)
                        .count()
                    >= queues.size());
  }

  private Map<String, String> startWithRepeats(int faults) throws Exception {
    int count = SourceExactlyOnce.MESSAGES;
    if (!contract.numbersMessages()) {
      for (int values : List.of(2, 100, 30_000, 1_000_000)) {
        fill("of-" + values, false, traffic -> traffic.drawn(count, values));
      }
    }
    fill("mixed", false, traffic -> traffic.mixed(count));
    boolean withIds = OrdinaryChaos.keepsRepeatedIds(broker);
    fill("keys", withIds, traffic -> traffic.drawn(count, 3 * count / 4));
    return start(faults, Map.of("message.format", "raw"));
  }

  private void fill(String kind, boolean withIds, Function<OrdinaryTraffic, List<String>> bodies)
      throws Exception {
    for (String queue : create(kind)) {
      OrdinaryTraffic traffic = new OrdinaryTraffic(queues.size());
      traffic.send(broker, queue, bodies.apply(traffic), withIds);
      queues.add(new Queue(queue, traffic.sent(), stage.kafka().committedReader(queue)));
    }
  }

  /** Creates a queue of each type, with its topic. */
  private List<String> create(String kind) throws Exception {
    List<String> created = new ArrayList<>();
    String usual = name + "-" + kind;
    if (usual.matches(PICKED)) {
      createUsualQueue(usual);
      created.add(usual);
    }
    String other = usual + "-classic";
    if (other.matches(PICKED) && contract.createClassicQueue(broker, other)) {
      created.add(other);
    }
    created.forEach(stage::createTopic);
    return created;
  }

  private void createUsualQueue(String queue) throws Exception {
    if (contract.alwaysTriesRepeats()) {
      broker.createQueue(queue);
    } else {
      // Some variants keep no order by default.
      contract.createOrderedQueue(broker, queue);
    }
  }

  private Map<String, String> start(int faults, Map<String, String> more) {
    Map<String, String> settings =
        new SourceExactlyOnce(contract)
            .exactlyOnce(
                queues.stream().map(Queue::name).collect(Collectors.joining(",")),
                broker.address());
    // So few that each fault meets a backlog.
    int inFlight = Integer.getInteger("exactlyonce.inflight", sent() / (faults + 1) / 10);
    settings.put("max.in.flight.messages", Integer.toString(Math.min(10_000, inFlight)));
    settings.putAll(more);
    stage.rest().put(name, settings);
    return settings;
  }

  /** Waits until the running task has committed. */
  private void awaitProgress() {
    queues.forEach(queue -> queue.reader().readToEnd(Stage.LIMIT));
    int before = arrived();
    long end = System.nanoTime() + ConnectFixture.LIMIT.toNanos();
    while (arrived() == before && !isAllThere()) {
      assertThat(System.nanoTime() - end).as("more than %d have arrived", before).isNegative();
    }
    struck += isAllThere() ? 0 : 1;
  }

  private int sent() {
    return queues.stream().mapToInt(queue -> queue.sent().size()).sum();
  }

  private int arrived() {
    return queues.stream().mapToInt(Queue::arrived).sum();
  }

  /** Also if messages were lost, which the checks then tell. */
  private boolean isAllThere() {
    return queues.stream().allMatch(queue -> queue.isEmpty(broker));
  }

  private List<Queue> finish() throws Exception {
    new SourceExactlyOnce(contract)
        .awaitAllSettled(name, queues.stream().map(Queue::name).toList());
    queues.forEach(queue -> queue.reader().readToEnd(Stage.LIMIT));
    System.out.printf(
        "[repeats] %s: %d faults met a backlog; %s%n",
        name,
        struck,
        queues.stream()
            .map(one -> one.name() + " " + one.arrived() + "/" + one.sent().size())
            .toList());
    assertThat(struck).as("faults that met a backlog").isPositive();
    return queues;
  }

  @Override
  public void close() {
    queues.forEach(queue -> queue.reader().close());
    if (stage.rest().connectors().contains(name)) {
      stage.rest().delete(name);
    }
  }

  private interface Check {
    void holds(List<String> sent, List<String> arrived, boolean ordered);
  }

  private record Queue(String name, List<String> sent, TopicReader reader) {
    int arrived() {
      return reader.readUntil(all -> false, Duration.ofMillis(2)).size();
    }

    boolean isEmpty(TestBroker broker) {
      return Await.value(
              "queue " + name + " is counted", Stage.LIMIT, () -> Optional.of(broker.ready(name)))
          == 0;
    }

    void check(Check check, boolean ordered) {
      try {
        check.holds(sent, OrdinaryTraffic.bodies(reader.readToEnd(Stage.LIMIT)), ordered);
      } catch (AssertionError e) {
        throw new AssertionError("queue " + name + ": " + e.getMessage(), e);
      }
    }
  }
}
