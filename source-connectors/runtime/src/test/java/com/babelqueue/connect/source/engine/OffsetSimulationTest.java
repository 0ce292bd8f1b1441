package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.engine.OffsetSimulation.Fault.BROKER_CRASH;
import static com.babelqueue.connect.source.engine.OffsetSimulation.Fault.LOST_CONNECTION;
import static com.babelqueue.connect.source.engine.OffsetSimulation.Fault.PAUSE;
import static com.babelqueue.connect.source.engine.OffsetSimulation.Fault.REBALANCE;
import static com.babelqueue.connect.source.engine.OffsetSimulation.Fault.RESTART;
import static com.babelqueue.connect.source.engine.OffsetSimulation.Fault.WORKER_CRASH;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.OrdinaryTraffic;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.engine.OffsetSimulation.Broker;
import com.babelqueue.connect.source.engine.OffsetSimulation.Fault;
import com.babelqueue.connect.source.engine.OffsetSimulation.Ids;
import com.babelqueue.connect.source.engine.OffsetSimulation.Scenario;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * SOURCE-10 for messages that repeat, over seeded histories; {@code -Doffsets.histories} makes them
 * more.
 */
@SystemTest
class OffsetSimulationTest {
  private static final int HISTORIES = Integer.getInteger("offsets.histories", 25);

  private static final List<Integer> REPEATING = List.of(1, 2, 10, 100, 3_000);
  private static final List<Fault> ORDERLY = List.of(RESTART, REBALANCE, PAUSE);
  private static final List<Fault> ALL = List.of(Fault.values());
  private static final String IDENTICAL = "identical.messages";
  private static final List<String> EITHER = List.of("may-lose", "may-duplicate");

  @ParameterizedTest
  @EnumSource
  void restartsAreExactWhateverRepeats(Broker broker) throws Exception {
    forEach(broker, REPEATING, List.of(RESTART, PAUSE), EITHER, false, this::assertExact);
  }

  @ParameterizedTest
  @EnumSource
  void rebalancesAreExactOnAQueueThatHasRepeated(Broker broker) throws Exception {
    forEach(broker, REPEATING, ORDERLY, EITHER, true, this::assertExact);
  }

  @ParameterizedTest
  @EnumSource
  void rebalancesAreExactFromTheStartWithMayDuplicate(Broker broker) throws Exception {
    forEach(broker, REPEATING, ORDERLY, List.of("may-duplicate"), false, this::assertExact);
  }

  @ParameterizedTest
  @EnumSource
  void crashesLoseNothingOnAQueueThatHasRepeated(Broker broker) throws Exception {
    forEach(broker, REPEATING, ALL, EITHER, true, this::assertNoLoss);
  }

  @ParameterizedTest
  @EnumSource
  void crashesLoseNothingFromTheStartWithMayDuplicate(Broker broker) throws Exception {
    forEach(broker, REPEATING, ALL, List.of("may-duplicate"), false, this::assertNoLoss);
  }

  /** The case that no protocol can decide: a queue's first repeat looks like a redelivery. */
  @ParameterizedTest
  @EnumSource
  void whatAFirstRepeatCanLoseIsCounted(Broker broker) throws Exception {
    forEach(
        broker,
        REPEATING,
        ALL,
        List.of("may-lose"),
        false,
        history -> {
          List<String> lost = new ArrayList<>(history.expected());
          history.kafka.records.forEach(lost::remove);
          assertThat((long) lost.size()).isLessThanOrEqualTo(history.assumed);
        });
  }

  @ParameterizedTest
  @EnumSource
  void distinctMessagesAreExactWhenWorkersCrashAndConnectionsAreLost(Broker broker)
      throws Exception {
    List<Fault> faults = List.of(RESTART, REBALANCE, WORKER_CRASH, LOST_CONNECTION);
    forEach(broker, List.of(0), faults, List.of("may-lose"), false, this::assertExact);
  }

  @ParameterizedTest
  @EnumSource
  void uniqueIdsAreExactWhenTheBrokerCrashes(Broker broker) throws Exception {
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Fault> faults = List.of(BROKER_CRASH, LOST_CONNECTION, PAUSE);
      Ids ids = broker == Broker.ARTEMIS && seed % 2 == 0 ? Ids.WITH_TIMESTAMP : Ids.OF_THE_BODY;
      Scenario scenario = new Scenario(broker, ids, 0, true, faults, Map.of());
      check(new OffsetSimulation(scenario, seed).run(), this::assertExact);
    }
  }

  private void forEach(
      Broker broker,
      List<Integer> values,
      List<Fault> faults,
      List<String> modes,
      boolean hasRepeated,
      Consumer<OffsetSimulation> promise)
      throws Exception {
    Random random = new Random(46);
    for (int seed = 0; seed < HISTORIES; seed++) {
      Map<String, String> settings = new HashMap<>(Map.of(IDENTICAL, any(modes, random)));
      if (random.nextInt(4) == 0) {
        settings.put("transforms", "filter");
      }
      Ids ids =
          any(
              switch (broker) {
                case ARTEMIS -> List.of(Ids.values());
                case PULSAR -> List.of(Ids.NONE);
                default -> List.of(Ids.NONE, Ids.OF_THE_BODY, Ids.SOME);
              },
              random);
      OffsetSimulation history =
          new OffsetSimulation(
              new Scenario(
                  broker, ids, any(values, random), random.nextBoolean(), faults, settings),
              seed);
      check((hasRepeated ? history.afterARepeat() : history).run(), promise);
    }
  }

  private static <T> T any(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static void check(OffsetSimulation history, Consumer<OffsetSimulation> promise) {
    try {
      promise.accept(history);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + System.lineSeparator() + history, e);
    }
  }

  private void assertExact(OffsetSimulation history) {
    assertNoLoss(history);
    // Where crashes have made a quorum queue reorder, recognizing a redelivery takes two in a row.
    if (history.keepsOrder()) {
      OrdinaryTraffic.assertExact(history.expected(), history.kafka.records, true);
    }
  }

  private void assertNoLoss(OffsetSimulation history) {
    OrdinaryTraffic.assertNoLoss(history.expected(), history.kafka.records, history.keepsOrder());
  }
}
