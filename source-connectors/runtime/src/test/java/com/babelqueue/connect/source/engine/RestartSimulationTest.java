package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.engine.RefusalSimulation.any;
import static com.babelqueue.connect.source.engine.RefusalSimulation.records;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.engine.LimitedQueues.Message;
import com.babelqueue.connect.source.engine.RefusalSimulation.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts, moves and repairs of a failing task, whose quorum queues drop messages at their
 * delivery limit (SOURCE-20). A dead letter holds the original message, so each needless one is a
 * leak.
 */
class RestartSimulationTest {
  private static final Duration RUN = Duration.ofSeconds(8);

  private RefusalSimulation task;
  private int changes;

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "2, 2", "3, 2", "3, 3", "5, 5", "20, 16", "20, 20"})
  void aRepairDeliversAllButTheMessageThatFailed(int limit, int failures) throws Exception {
    fill(limit, 21);
    task.converterRefuses = records(number -> number == 0);
    runAndRestart(failures - 1);
    task.run(RUN);

    repair();

    assertThat(task.letters).isSubsetOf(task.sent.getFirst());
    assertThatAllArrivedOnce();
  }

  @Test
  void aRepairBeforeTheLastDeliveryDeliversTheMessageThatFailedToo() throws Exception {
    fill(20, 1);
    task.converterRefuses = records(number -> true);
    runAndRestart(18);
    task.run(RUN);

    repair();

    assertThat(task.records).isEqualTo(task.sent);
  }

  @Test
  void anOrderlyStopEndsTheSuspicion() throws Exception {
    fill(20, 1);
    task.converterRefuses = records(number -> true);
    runAndRestart(1);
    task.restart();
    task.converterRefuses = attempt -> false;
    task.sent.getFirst().deliveries = 19;

    task.run(RUN);

    assertThat(task.records).isEqualTo(task.sent);
  }

  @Test
  void aRepairAfterRestartsOfTheWorkerDeliversAllButTheMessageThatFailed() throws Exception {
    fill(3, 21);
    task.converterRefuses = records(number -> number == 0);
    runAndRestartWorker(2);
    task.run(RUN);

    repair();

    assertThat(task.letters).isSubsetOf(task.sent.getFirst());
    assertThatAllArrivedOnce();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "2, false", "3, false", "3, true", "20, false", "20, true"})
  void onlyTheFailingMessagesBecomeDeadLetters(int limit, boolean transactional) throws Exception {
    fill(limit, 51);
    task.transactional = transactional;
    task.converterRefuses = records(number -> number == 5 || number == 30);

    runAndRestart(2 * limit + 4);

    assertThat(task.letters).containsExactlyInAnyOrder(task.sent.get(5), task.sent.get(30));
    assertThatAllArrivedOnce();
  }

  @Test
  void aFailureOfEveryMessageWaitsLongForItsRepair() throws Exception {
    fill(20, 51);
    task.converterRefuses = records(number -> true);
    runAndRestart(100);
    task.run(RUN);

    repair();

    assertThat(task.records).containsExactlyInAnyOrderElementsOf(task.sent);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "all"})
  void aRefusedDeadLetterUsesNoFurtherDelivery(String tolerance) throws Exception {
    refuseDeadLetter(tolerance);

    assertThat(task.broker.messages).contains(task.sent.getFirst());
    assertThat(task.lost()).isEmpty();

    task.kafkaRefuses = attempt -> false;
    runAndRestart(3);

    assertThat(task.letters).containsExactly(task.sent.getFirst());
    assertThatAllArrivedOnce();
  }

  @Test
  void aRepairDeliversTheMessageWhoseDeadLetterWasRefused() throws Exception {
    refuseDeadLetter("none");
    task.run(RUN);

    repair();

    assertThat(task.letters).isEmpty();
    assertThatAllArrivedOnce();
  }

  @Test
  void aPolicyWithoutDeadLettersEndsTheWaitForOne() throws Exception {
    refuseDeadLetter("none");
    task.run(RUN);
    task.set("poison.policy", "fail");
    task.restart();
    task.broker.messages.clear();
    Message next = task.send("a", "");

    runAndRestart(2);

    assertThat(task.records).contains(next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"scripted.queues", "scripted.address"})
  void aConnectorOfOtherQueuesInheritsNoMessage(String setting) throws Exception {
    refuseDeadLetter("none");
    task.run(RUN);
    task.broker.messages.clear();
    task.kafkaRefuses = attempt -> false;
    task.set(setting, "other");

    repair();

    assertThat(task.records).doesNotContain(task.sent.getFirst());
    assertThat(task.letters).isEmpty();
  }

  @Test
  void theWorkerKeepsWhatTheBrokerDroppedWhileDeadLettersWereRefused() throws Exception {
    fill(3, 21);
    task.sent.forEach(message -> message.deliveries = 3);
    task.kafkaRefuses = Attempt::isLetter;

    runAndRestart(2);

    assertThat(task.letters).isEmpty();
    assertThatAllArrivedOnce();
  }

  @Test
  void theWorkerKeepsALastDeliveryThatArrivesDuringAStop() throws Exception {
    fill(3, 0);
    task.run(RUN);
    task.send("a", "").deliveries = 3;
    task.broker.prefetches = true;

    restartAndRun();

    assertThat(task.records).isEqualTo(task.sent);
  }

  @Test
  void aRunThatStopsLateStillPassesOnItsLastDelivery() throws Exception {
    fill(1, 1);
    task.sent.getFirst().deliveries = 1;
    task.batchSize = 0;
    task.run(RUN);
    task.batchSize = 1;

    SourceEngine slow = task.overtake();
    slow.shutDown();
    task.run(RUN);

    assertThatAllArrivedOnce();
  }

  @Test
  void aRescuedMessageIsNotWrittenAgainByARunThatStartsEarly() throws Exception {
    refuseDeadLetter("none");
    task.run(RUN);
    repair();

    task.overtake();
    task.run(RUN);

    assertThatAllArrivedOnce();
  }

  @Test
  void aRecordThatWasFilteredJustBeforeAStopHasNotFailed() throws Exception {
    fill(1, 1);
    task.filtered = records(number -> true);
    task.run(Duration.ofMillis(1));

    restartAndRun();

    assertThat(task.letters).isEmpty();
    assertThat(task.metrics.getDropped()).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 20})
  void restartsOfTheWorkerLoseNothing(int limit) throws Exception {
    fill(limit, 51);
    task.converterRefuses = records(number -> number == 0);

    runAndRestartWorker(limit + 2);

    assertThatAllArrivedOnce();
  }

  @Test
  void anEarlyRepairKeepsTheOrderAndTheSpeed() throws Exception {
    fill(20, 500);
    task.converterRefuses = records(number -> number == 0);
    runAndRestart(3);
    task.run(RUN);

    repair();

    assertThat(task.records).isEqualTo(task.sent);
    assertThat(task.roundTrips).isLessThan(50);
  }

  @Test
  void theFullSpeedReturnsAfterTheRedeliveries() throws Exception {
    fill(3, 21);
    task.converterRefuses = records(number -> number == 0);
    runAndRestart(2);
    task.run(RUN);
    repair();
    task.roundTrips = 0;

    task.send("a", 500);
    task.run(RUN);

    assertThat(task.roundTrips).isLessThan(50);
    assertThatAllArrivedOnce();
  }

  @Test
  void unevenlyWornQueuesLoseNothing() throws Exception {
    fill(20, 10);
    task.sent.forEach(message -> message.deliveries = 17);
    IntStream.range(0, 60).forEach(i -> task.send("b", "").deliveries = 20);
    task.broker.slowUntil.put("b", task.ticker.getAsLong() + Duration.ofMillis(300).toNanos());
    task.converterRefuses = records(number -> number == 0);

    task.run(RUN);

    assertThat(task.letters).hasSize(60);
    assertThat(task.lost()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 20})
  void uselessChangesLoseNothing(int limit) throws Exception {
    fill(limit, 51);
    task.converterRefuses = records(number -> number == 0);

    for (int i = 0; i < limit + 3; i++) {
      task.run(RUN);
      assertThat(task.lost()).isEmpty();
      change();
      task.restart();
    }

    assertThat(task.letters).containsExactly(task.sent.getFirst());
    assertThatAllArrivedOnce();
  }

  @Test
  void withoutDeadLettersTheOtherMessagesAreSpared() throws Exception {
    fill(20, 51, "poison.policy", "fail");
    task.converterRefuses = records(number -> number == 0);

    runAndRestart(25);

    assertThat(task.records).containsExactlyElementsOf(task.sent.subList(1, 51));
    assertThat(task.letters).isEmpty();
  }

  /** No message ever depends on a worker's memory, so a worker may end at any time. */
  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.engine.RefusalSimulation#seeds")
  void movesAndRestartsOfWorkersLoseNothing(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    failAtRandom(random, any(random, 2, 3, 4, 5, 10, 20));

    for (int run = 0; run < 200 && !task.broker.messages.isEmpty(); run++) {
      task.run(RUN);
      assertThat(task.lost()).isEmpty();
      switch (random.nextInt(4)) {
        case 0 -> task.restartWorkers();
        case 1 -> task.moveTo(any(random, "first", "second", "third"));
        default -> {}
      }
      task.restart();
    }

    assertThat(task.broker.messages).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.engine.RefusalSimulation#seeds")
  void onOneWorkerNothingIsLostAndNoGoodMessageBecomesADeadLetter(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    List<Message> bad = failAtRandom(random, any(random, 1, 2, 3, 4, 5, 10, 20));

    for (int run = 0; run < 60; run++) {
      task.run(RUN);
      task.kafkaRefuses = random.nextBoolean() ? Attempt::isLetter : attempt -> false;
      if (random.nextInt(4) == 0) {
        change();
      }
      task.restart();
    }
    task.run(RUN);
    task.kafkaRefuses = attempt -> false;
    repair();

    assertThat(task.letters).isSubsetOf(bad);
    assertThatAllArrivedOnce();
  }

  /** Fills two queues, and returns the messages whose records fail. */
  private List<Message> failAtRandom(SplittableRandom random, int limit) {
    fill(limit, random.nextInt(1, 40));
    task.send("b", random.nextInt(40));
    task.transactional = random.nextBoolean();
    List<Message> bad =
        random.ints(random.nextInt(1, 4), 0, task.sent.size()).mapToObj(task.sent::get).toList();
    task.converterRefuses = attempt -> !attempt.isLetter() && bad.contains(attempt.message());
    return bad;
  }

  private void refuseDeadLetter(String tolerance) throws InterruptedException {
    fill(20, 51, "errors.tolerance", tolerance);
    // Connect tolerates a refusal, so the task itself fails only near the limit.
    task.sent.forEach(message -> message.deliveries = tolerance.equals("all") ? 15 : 0);
    task.converterRefuses = records(number -> number == 0);
    task.kafkaRefuses = Attempt::isLetter;
    runAndRestart(30);
  }

  private void fill(int limit, int messages, String... settings) {
    List<String> all = new ArrayList<>(List.of("errors.tolerance", "none"));
    all.addAll(List.of(settings));
    task = new RefusalSimulation(all.toArray(String[]::new));
    task.broker.quorum = true;
    task.broker.limit = limit;
    task.send("a", messages);
  }

  private void runAndRestart(int times) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      task.run(RUN);
      task.restart();
    }
  }

  private void runAndRestartWorker(int times) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      task.run(RUN);
      task.restartWorkers();
      task.restart();
    }
  }

  private void restartAndRun() throws InterruptedException {
    task.restart();
    task.run(RUN);
  }

  private void change() {
    task.set("max.batch.records", String.valueOf(1_000 + ++changes));
  }

  private void repair() throws InterruptedException {
    task.converterRefuses = attempt -> false;
    change();
    restartAndRun();
  }

  private void assertThatAllArrivedOnce() {
    List<Message> arrived = new ArrayList<>(task.records);
    arrived.addAll(task.letters);
    assertThat(arrived).containsExactlyInAnyOrderElementsOf(task.sent);
    assertThat(task.broker.messages).isEmpty();
  }
}
