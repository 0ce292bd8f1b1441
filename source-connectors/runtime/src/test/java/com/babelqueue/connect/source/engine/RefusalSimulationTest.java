package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.engine.RefusalSimulation.any;
import static com.babelqueue.connect.source.engine.RefusalSimulation.compacted;
import static com.babelqueue.connect.source.engine.RefusalSimulation.records;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.engine.LimitedQueues.Message;
import com.babelqueue.connect.source.engine.RefusalSimulation.Attempt;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal stops its queue, loses nothing, and leaves each key's last value right (SOURCE-18). */
@SuppressWarnings("UnnecessaryLambda") // The predicates are drawn and combined as values.
class RefusalSimulationTest {
  private static final Predicate<Attempt> NOTHING = attempt -> false;
  private static final Predicate<Attempt> ALL = attempt -> true;
  private static final Predicate<Attempt> TOPIC_A = attempt -> attempt.topic().equals("a");

  private RefusalSimulation task = new RefusalSimulation();

  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.source.engine.RefusalSimulation#seeds")
  @Tag("slow")
  @SystemTest
  void drawnRefusalsLoseNothingAndLeaveTheLastValueOfEachKey(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    drawTask(random);
    Set<Integer> bad = new HashSet<>();
    random.ints(any(random, 0, 1, 4, 12), 0, 60).forEach(bad::add);
    boolean[] down = {false};
    Predicate<Attempt> outage = any(random, TOPIC_A, ALL).and(attempt -> down[0]);
    for (Predicate<Attempt> refusal : List.of(outage, records(bad::contains))) {
      if (task.transactional || random.nextBoolean()) {
        task.converterRefuses = task.converterRefuses.or(refusal);
      } else {
        task.kafkaRefuses = task.kafkaRefuses.or(refusal);
      }
    }
    task.filtered = any(random, NOTHING, NOTHING, Attempt::isLetter);
    Duration length =
        any(random, Duration.ZERO, ofMillis(20), ofSeconds(15), ofMinutes(40), ofDays(2));

    for (Duration phase : List.of(ofMillis(random.nextInt(80)), length, ofSeconds(40))) {
      for (int i = 0; i < 20; i++) {
        task.send(any(random, "a", "a", "b"), "k" + random.nextInt(4));
      }
      task.run(phase);
      down[0] = task.sent.size() == 20;
    }
    assertThat(task.lost()).as("lost").isEmpty();
    if (task.failure != null) {
      assertThat(length).isEqualTo(ofDays(2));
      assertThat(task.failure).hasMessageContaining("deliveries");
      task.start();
    }
    task.filtered = NOTHING;
    task.run(ofHours(3));

    assertThat(task.lost()).as("lost").isEmpty();
    assertThat(task.broker.messages).as("left on the queue").isEmpty();
    assertThat(task.broker.rejected).isEmpty();
    assertThat(task.metrics.getInFlightMessages()).isZero();
    assertThat(compacted(task.withoutLetters(task.records)))
        .isEqualTo(compacted(task.withoutLetters(task.sent)));
    if (length.compareTo(Hold.LONGEST) < 0) {
      // An outage that begins between the neighbour's record and the second attempt looks like a
      // bad record.
      assertThat(task.letters)
          .filteredOn(one -> !bad.contains(one.number))
          .as("blamed wrongly")
          .hasSizeLessThanOrEqualTo(bad.isEmpty() || length.isZero() ? 0 : 2);
    }
  }

  private void drawTask(SplittableRandom random) {
    task =
        new RefusalSimulation(
            "max.in.flight.messages",
            any(random, "8", "30", "2000"),
            "idempotency.store",
            any(random, "none", "none", "memory"));
    task.batchSize = any(random, 1, 3, 50);
    task.partitions = any(random, 1, 3);
    task.transactional = random.nextInt(6) == 0;
    task.broker.limit = any(random, 0, 10, 20);
    task.broker.groups = random.nextBoolean();
    task.broker.locks = task.broker.groups && random.nextBoolean();
    task.broker.timeout = ofHours(task.broker.locks ? 12 : 2);
  }

  @ParameterizedTest
  @CsvSource({"4, 11", "20, 1800"})
  @Tag("slow")
  void messagesOfADeniedTopicBecomeDeadLettersBeforeTheirLimit(int limit, int timeout)
      throws Exception {
    task.broker.limit = limit;
    task.broker.timeout = ofSeconds(timeout);
    task.kafkaRefuses = TOPIC_A;
    task.send("a", 100);

    task.run(ofSeconds(timeout * 200L));

    assertThat(task.letters).containsExactlyInAnyOrderElementsOf(task.sent);
    assertThat(task.failure).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka", "converter", "filter"})
  void withoutADeadLetterTheTaskFailsBeforeTheLimit(String obstacle) throws Exception {
    task = new RefusalSimulation();
    task.broker.limit = 4;
    task.broker.timeout = ofSeconds(11);
    task.kafkaRefuses = obstacle.equals("kafka") ? ALL : TOPIC_A;
    task.converterRefuses = obstacle.equals("converter") ? ALL : NOTHING;
    task.filtered = obstacle.equals("filter") ? Attempt::isLetter : NOTHING;
    task.send("a", 100);

    task.run(ofMinutes(5));

    assertThat(task.broker.messages).isEqualTo(task.sent);
    assertThat(task.failure).hasMessageContaining("of queue a");
  }

  @Test
  void atTheLimitEvenThePolicyFailWritesADeadLetter() throws Exception {
    task = new RefusalSimulation("poison.policy", "fail");
    task.broker.limit = 4;
    task.broker.timeout = ofSeconds(11);
    task.kafkaRefuses = TOPIC_A;
    task.send("a", 100);

    task.run(ofMinutes(5));

    assertThat(task.letters).containsExactlyInAnyOrderElementsOf(task.sent);
    assertThat(task.failure).isNull();
  }

  @Test
  void noOtherHoldUsesUpTheLastDeliveryEither() throws Exception {
    task = new RefusalSimulation("dropped.records", "release");
    task.broker.limit = 8;
    task.filtered = ALL;
    task.send("a", 3);

    task.run(ofDays(1));

    assertThat(task.broker.messages).isEqualTo(task.sent);
    assertThat(task.failure).hasMessageContaining("deliveries");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 20})
  void aShortDenialBlamesNobodyAndSpendsNoDelivery(int limit) throws Exception {
    task.broker.limit = limit;
    task.broker.locks = true;
    for (int i = 0; i < 200; i++) {
      task.kafkaRefuses = i >= 20 && i < 140 ? TOPIC_A : NOTHING;
      task.send("a", 1);
      Message healthy = task.send("b", "");
      task.run(ofMillis(125));
      assertThat(task.records).contains(healthy);
    }
    task.run(ofMinutes(1));

    assertThat(task.records)
        .hasSize(400)
        .filteredOn(one -> one.queue.equals("a"))
        .extracting(one -> one.number)
        .isSorted();
    assertThat(task.letters).isEmpty();
    assertThat(task.metrics.getHighestDeliveryCount()).isOne();
  }

  @Test
  void otherQueuesFlowWhileABacklogIsRefused() throws Exception {
    task = new RefusalSimulation("max.in.flight.messages", "40");
    task.kafkaRefuses = TOPIC_A;
    task.send("a", 200);
    task.run(ofSeconds(5));
    task.send("b", 200);
    task.run(ofSeconds(5));
    assertThat(task.records).hasSize(200);

    task.kafkaRefuses = NOTHING;
    task.run(ofMinutes(1));

    assertThat(task.records).hasSize(400);
  }

  @Test
  void aTopicThatATransformChoosesIsJudgedByItself() throws Exception {
    task.router = message -> message.number % 2 == 0 ? "a" : "other";
    task.kafkaRefuses = TOPIC_A;
    task.send("a", 20);
    task.run(ofMinutes(1));
    task.kafkaRefuses = NOTHING;
    task.run(ofMinutes(1));

    assertThat(task.letters).isEmpty();
    assertThat(task.records).containsAll(task.sent);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aCompactedTopicEndsOnTheLastValues(boolean restarts) throws Exception {
    IntPredicate keyless = Set.of(100, 500, 990)::contains;
    task.kafkaRefuses = records(keyless);
    for (int i = 0, order = 0; i < 2_003; i++) {
      task.send("a", keyless.test(i) ? "" : "k" + (order++ % 1_000));
    }
    task.run(ofMillis(300));
    if (restarts) {
      task.restart();
    }
    task.run(ofSeconds(10));

    assertThat(task.letters).extracting(one -> one.number).containsExactly(100, 500, 990);
    assertThat(compacted(task.records)).isEqualTo(compacted(task.withoutLetters(task.sent)));
  }

  @ParameterizedTest
  @CsvSource({"1, 7", "100, 7", "100, 99", "100, 0"})
  @Tag("slow")
  void tenBadRecordsInAThousandGiveTenDeadLetters(int batchSize, int place) throws Exception {
    task.batchSize = batchSize;
    task.kafkaRefuses = records(number -> number % 100 == place);
    task.send("a", 1_000);

    task.run(ofSeconds(20));

    assertThat(task.letters).hasSize(10);
    assertThat(task.records).isEqualTo(task.withoutLetters(task.sent));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunOfBadRecordsDoesNotHoldUpAGoodOne(boolean converter) throws Exception {
    task.kafkaRefuses = records(number -> number != 150);
    task.converterRefuses = converter ? task.kafkaRefuses : NOTHING;
    task.send("a", 160);

    task.run(ofSeconds(20));

    assertThat(task.letters).containsAll(task.sent.subList(0, 150));
    assertThat(task.records).containsOnly(task.sent.get(150));
  }

  @Test
  void aGroupGoesOnBehindARecordThatItsTopicRefuses() throws Exception {
    task.broker.groups = true;
    task.batchSize = 1;
    task.kafkaRefuses = records(number -> number == 5);
    task.send("a", 51);

    task.run(ofSeconds(5));

    assertThat(task.letters).containsExactly(task.sent.get(5));
    assertThat(task.records).isEqualTo(task.withoutLetters(task.sent));
  }

  /** Redeliveries do not begin its time again. */
  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  void aLoneMessageIsNamedAndBlamedAfterTenMinutes(int timeout) throws Exception {
    task.broker.timeout = ofMinutes(timeout);
    task.kafkaRefuses = TOPIC_A;
    task.send("a", 1);
    task.run(ofSeconds(30));
    assertThat(TaskStalls.report(0, task.metrics).text())
        .contains("message m0 of queue a", "topic a");
    task.run(ofMinutes(9));
    assertThat(task.letters).isEmpty();

    task.run(ofMinutes(2));

    assertThat(task.letters).isEqualTo(task.sent);
    assertThat(task.metrics.stall().text()).isEmpty();
  }

  @Test
  @Tag("slow")
  void aQueueResumesInOrderAfterAWeekendWithoutTheRegistry() throws Exception {
    task.converterRefuses = ALL;
    task.send("a", 20);
    task.run(ofDays(2));
    task.converterRefuses = NOTHING;
    task.run(ofMinutes(1));

    assertThat(task.records).isEqualTo(task.sent);
  }

  @Test
  void toleranceCostsAGroupNoRoundTrip() throws Exception {
    task.broker.groups = true;
    task.send("a", 500);

    task.run(ofSeconds(10));

    assertThat(task.records).isEqualTo(task.sent);
    assertThat(task.roundTrips).isEqualTo(50);
  }

  @Test
  void aFilterDoesNotDropTheDeadLetterOfARefusedRecord() throws Exception {
    task.kafkaRefuses = records(number -> number == 1);
    task.filtered = Attempt::isLetter;
    task.send("a", 5);

    task.run(ofMinutes(1));

    assertThat(task.broker.messages).containsExactly(task.sent.get(1));
    assertThat(TaskStalls.report(0, task.metrics).text()).contains("m1", "dead letter");
  }

  @ParameterizedTest
  @CsvSource({"dropped.records, reject", "poison.policy, reject", "max.deliveries, 1"})
  void settingsDecideAboutTheRefusedMessageOnly(String setting, String value) throws Exception {
    task = new RefusalSimulation(setting, value);
    task.kafkaRefuses = records(number -> number == 1 || number == 3);
    task.send("a", 4);

    task.run(ofSeconds(30));

    assertThat(task.records).extracting(one -> one.number).containsExactly(0, 2);
    assertThat(value.equals("reject") ? task.broker.rejected : task.letters).hasSize(2);
  }
}
