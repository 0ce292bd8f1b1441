package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.engine.RefusalSimulation.any;
import static com.babelqueue.connect.source.engine.RefusalSimulation.compacted;
import static com.babelqueue.connect.source.engine.RefusalSimulation.records;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.engine.LimitedQueues.Message;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a refusal costs in copies, in good messages dead-lettered, and in virtual time (SOURCE-18).
 */
class RefusalCostTest {
  private static final String ROUTED = "kafka.topic.allowed";

  private RefusalSimulation task = new RefusalSimulation();

  /** Five good messages, a run of bad ones, and 40 good ones. */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.engine.RefusalSimulation#seeds")
  @SystemTest
  void aDrawnIncidentCostsInProportionToItsSize(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    int run = any(random, 1, 3, 12, 33);
    int capacity = any(random, 8, 30, 2_000);
    int maxDeliveries = any(random, 0, 6);
    task =
        new RefusalSimulation(
            ROUTED,
            "a,other",
            "max.in.flight.messages",
            "" + capacity,
            "max.deliveries",
            "" + maxDeliveries);
    task.batchSize = any(random, 1, 3, 50);
    task.partitions = any(random, 1, 3);
    task.broker.limit = random.nextInt(6);
    task.broker.locks = random.nextBoolean();
    task.broker.timeout = ofDays(1);
    int starts = task.broker.limit == 1 ? 1 : any(random, 1, 2);
    boolean outage = random.nextBoolean();
    boolean converter = random.nextBoolean();
    IntPredicate bad = number -> number >= 5 && number < 5 + run;
    String lastTopic = any(random, "a", "other");
    for (int i = 0; i < run + 45; i++) {
      task.send("a", "k" + i % 4 + (i >= run + 25)).topic = i >= run + 25 ? lastTopic : "a";
    }

    refuse(converter, bad);
    task.run(ofMillis(random.nextInt(400)));
    refuse(converter, bad.or(number -> outage));
    task.run(ofMillis(any(random, 50, 2_000)));
    if (starts > 1) {
      task.restart();
      task.run(ofMillis(500));
    }
    refuse(converter, bad);
    // Bad messages that fill the task pause their queue, so no good one comes as a probe.
    int withoutProbe = maxDeliveries > 0 || run < capacity ? 0 : run;
    assertThroughWithin(ofMinutes(2 + 11L * withoutProbe));

    assertThat(task.broker.rejected).isEmpty();
    assertThat(compacted(task.withoutLetters(task.records)))
        .isEqualTo(compacted(task.withoutLetters(task.sent)));
    assertThat(task.mostCopies()).isLessThanOrEqualTo(starts * copiesBehind(run));
    // Where the broker would soon drop a message, a dead letter is the lesser cost.
    if (task.broker.locks || task.broker.limit == 0 || task.broker.limit > starts + 1) {
      assertThat(task.letters)
          .filteredOn(one -> !bad.test(one.number))
          .hasSizeLessThanOrEqualTo(outage ? run : 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"dead-letter-topic", "fail"})
  @Tag("slow")
  void aRestartInAShortOutageDeadLettersNothingThatTheBrokerWouldKeep(String policy)
      throws Exception {
    task = new RefusalSimulation("poison.policy", policy);
    task.broker.limit = 3;
    task.broker.locks = true;
    task.kafkaRefuses = attempt -> !attempt.isLetter() || policy.equals("fail");
    task.send("a", 200);
    task.run(ofSeconds(10));
    task.restart();
    task.run(ofSeconds(15));
    task.kafkaRefuses = attempt -> false;

    assertThroughWithin(ofMinutes(1));
    assertThat(task.records).isEqualTo(task.sent);
  }

  @ParameterizedTest
  @CsvSource({"200, false, 50", "200, true, 50", "65, false, 1", "17, true, 50"})
  void aGoodMessageBehindARunHasFewCopies(int run, boolean converter, int batchSize)
      throws Exception {
    task.batchSize = batchSize;
    refuse(converter, number -> number < run);
    task.send("a", run + 1);

    assertThroughWithin(ofSeconds(10));
    assertThat(task.letters).isEqualTo(task.sent.subList(0, run));
    assertThat(task.mostCopies()).isBetween(1, copiesBehind(run));
  }

  @ParameterizedTest
  @CsvSource({
    "true, 50, 3",
    "false, 1, 3",
    "false, 50, 3",
    "true, 50, 10",
    "false, 1, 10",
    "false, 50, 10"
  })
  void aGoodMessageBehindManyShortRunsHasFewCopies(boolean converter, int batchSize, int period)
      throws Exception {
    task.batchSize = batchSize;
    refuse(converter, number -> (number + 1) % period != 0);
    task.send("a", 90);

    assertThroughWithin(ofSeconds(10));
    assertThat(task.letters).hasSize(90 - 90 / period);
    assertThat(task.mostCopies()).isBetween(1, copiesBehind(task.letters.size()));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 8, 17})
  void anOutageInsideARunCostsNoMoreGoodMessagesThanTheRunHadBadOnes(int run) throws Exception {
    refuse(false, number -> number < run || task.letters.size() >= run);
    task.send("a", 50);
    task.run(ofSeconds(20));
    refuse(false, number -> false);

    assertThroughWithin(ofMinutes(1));
    assertThat(task.letters).hasSizeBetween(run, 2 * run);
  }

  @Test
  void anOutageAfterARunCostsNothing() throws Exception {
    refuse(false, number -> number < 5 || task.records.contains(task.sent.get(20)));
    task.send("a", 30);
    task.run(ofSeconds(20));

    assertThat(task.letters).isEqualTo(task.sent.subList(0, 5));
  }

  @Tag("slow")
  @Test
  void maxDeliveriesEndsARunLongerThanTheInFlightLimit() throws Exception {
    task = new RefusalSimulation("max.deliveries", "3");
    refuse(true, number -> number < 2_300);
    task.send("a", 2_400);

    assertThroughWithin(ofSeconds(60));
    assertThat(task.records).isEqualTo(task.sent.subList(2_300, 2_400));
  }

  /** The task runs empty after every ten messages of a group. */
  @ParameterizedTest
  @ValueSource(strings = {"dead-letter-topic", "reject", "forward"})
  void onlyTheFirstOfAGroupsRunUsesUpMaxDeliveries(String policy) throws Exception {
    task = new RefusalSimulation("max.deliveries", "3", "poison.policy", policy);
    task.broker.groups = true;
    refuse(false, number -> number < 40);
    task.send("a", 45);

    assertThroughWithin(ofSeconds(30));
    assertThat(task.records).isEqualTo(task.sent.subList(40, 45));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWrittenRecordOrAQuietTimeRestoresTheRetries(boolean quiet) throws Exception {
    task = new RefusalSimulation("max.deliveries", "3");
    refuse(true, number -> number != 1 || quiet);
    task.send("a", 1);
    assertThroughWithin(ofSeconds(30));
    task.send("a", quiet ? 0 : 1);
    task.run(ofSeconds(quiet ? 10 : 1));

    task.send("a", 5);
    task.run(ofSeconds(2));

    assertThat(task.letters).containsExactly(task.sent.getFirst());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "9"})
  void statusAndLogNameMaxDeliveriesUnlessItIsSet(String maxDeliveries) throws Exception {
    task = new RefusalSimulation("max.deliveries", maxDeliveries);
    refuse(true, number -> true);
    task.send("a", 2);
    try (LogCapture log = LogCapture.of("holds up its queue")) {
      task.run(ofSeconds(5));
      assertThat(log.lines())
          .isNotEmpty()
          .allMatch(line -> line.contains("set max.deliveries") == maxDeliveries.equals("0"));
    }

    assertThat(TaskStalls.report(0, task.metrics).text())
        .endsWith(
            maxDeliveries.equals("0")
                ? "waits 10 minutes in turn; set max.deliveries to give up sooner"
                : "to log the cause");
  }

  @Test
  void aRefusalStopsOnlyTheMessagesOfItsTopic() throws Exception {
    task = new RefusalSimulation(ROUTED, "a,rare");
    refuseOneOfARareTopic();
    task.send("a", 200);
    task.run(ofSeconds(1));
    assertThat(task.broker.messages).containsExactly(task.sent.getFirst());

    assertThroughWithin(ofMinutes(11));
    assertThat(task.records).isEqualTo(task.sent.subList(1, 201));
    assertThat(task.letters).containsExactly(task.sent.getFirst());
  }

  @ParameterizedTest
  @ValueSource(strings = {"org.apache.kafka.connect.transforms.RegexRouter", "com.example.Merge"})
  void topicsThatATransformMayMergeStopTogether(String transform) throws Exception {
    task =
        new RefusalSimulation(ROUTED, "a,rare", "transforms", "t", "transforms.t.type", transform);
    task.router = message -> "merged";
    refuseOneOfARareTopic();
    task.send("a", 3);

    assertAllWaitAndArriveInOrder();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueWithGroupsStopsAsAWhole(boolean fromTheStart) throws Exception {
    task = new RefusalSimulation(ROUTED, "a,rare");
    task.broker.groups = fromTheStart;
    refuseOneOfARareTopic();
    task.send("a", "other").grouped = true;

    assertAllWaitAndArriveInOrder();
  }

  /** The restart redelivers the whole first batch, whose old values must not be written last. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueWithProducerBatchesStopsAsAWholeAndKeepsTheNewestValues(boolean stoppedBefore)
      throws Exception {
    task = new RefusalSimulation(ROUTED, "a,rare");
    task.kafkaRefuses = attempt -> attempt.topic().equals("rare");
    if (stoppedBefore) {
      task.send("a", "unbatched").topic = "rare";
      task.run(ofSeconds(1));
    }
    sendTenKeysInBatch("old");
    Message refused = task.send("a", "refused");
    refused.topic = "rare";
    refused.batch = "old";
    task.run(ofSeconds(1));
    sendTenKeysInBatch("new");
    task.run(ofSeconds(1));

    task.restart();
    refuse(false, number -> false);

    assertThroughWithin(ofSeconds(10));
    assertThat(compacted(task.records)).isEqualTo(compacted(task.sent));
  }

  @Test
  void producerBatchesOfAnotherQueueDoNotWidenAStop() throws Exception {
    task = new RefusalSimulation(ROUTED, "a,b,rare");
    refuseOneOfARareTopic();
    task.send("b", "").batch = "only";
    task.send("a", 3);
    task.run(ofSeconds(1));

    assertThat(task.broker.messages).containsExactly(task.sent.getFirst());
  }

  private void sendTenKeysInBatch(String batch) {
    for (int key = 0; key < 10; key++) {
      task.send("a", "key" + key).batch = batch;
    }
  }

  @Test
  void otherQueuesFlowWhileManyTopicsHoldOneMessageEach() throws Exception {
    task = new RefusalSimulation(ROUTED, "t*,b", "max.in.flight.messages", "10");
    refuse(true, number -> number < 20);
    for (int i = 0; i < 20; i++) {
      task.send("a", "").topic = "t" + i;
    }
    task.run(ofSeconds(1));
    task.send("b", 5);
    task.run(ofSeconds(1));

    assertThat(task.records).isEqualTo(task.sent.subList(20, 25));
  }

  private void refuseOneOfARareTopic() throws InterruptedException {
    refuse(false, number -> number == 0);
    task.send("a", "").topic = "rare";
    task.run(ofSeconds(1));
  }

  private void assertAllWaitAndArriveInOrder() throws InterruptedException {
    task.run(ofSeconds(1));
    assertThat(task.records).isEmpty();
    refuse(false, number -> false);
    assertThroughWithin(ofSeconds(10));
    assertThat(task.records).isEqualTo(task.sent);
  }

  private void refuse(boolean converter, IntPredicate numbers) {
    task.converterRefuses = records(numbers.and(number -> converter));
    task.kafkaRefuses = records(numbers);
  }

  private void assertThroughWithin(Duration limit) throws InterruptedException {
    Duration took = task.runUntil(task.broker.messages::isEmpty, limit);
    assertThat(task.failure).isNull();
    assertThat(took).as("time until the queue is empty").isLessThanOrEqualTo(limit);
    assertThat(task.lost()).as("lost").isEmpty();
  }

  private static int copiesBehind(int badRecords) {
    return (int) (3 + Math.log(badRecords) / Math.log(2));
  }
}
