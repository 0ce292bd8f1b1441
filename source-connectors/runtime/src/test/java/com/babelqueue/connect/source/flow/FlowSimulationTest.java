package com.babelqueue.connect.source.flow;

import static com.babelqueue.connect.source.flow.FlowSimulation.MILLI;
import static com.babelqueue.connect.source.flow.FlowSimulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.source.flow.CreditTerms.Refill;
import com.babelqueue.connect.source.flow.FlowSimulation.Kafka;
import com.babelqueue.connect.source.flow.FlowSimulation.Queue;
import com.babelqueue.connect.source.flow.FlowSimulation.Setup;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Flow control under random workloads, for each way of granting credit (SOURCE-3, SOURCE-14). A
 * failure names its seed; {@code -Dflow.workloads=100000} tries more.
 */
@SystemTest
class FlowSimulationTest {
  private static final int WORKLOADS = Integer.getInteger("flow.workloads", 1_000);
  private static final int MIB = 1 << 20;
  private static final int SMALLEST = 100;
  private static final int LARGEST = 10 * MIB;

  @ParameterizedTest
  @EnumSource(Refill.class)
  void keepsItsLimitsAndTheOrderAndSpendsOneDeliveryAtMost(Refill refill) {
    int overflowed = 0;
    for (int seed = 0; seed < WORKLOADS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long maxBytes = logUniform(random, MIB, 256 * MIB);
      Setup setup =
          setup(random, refill, logUniform(random, 1, 10_000), maxBytes, anyKafka(random));
      FlowSimulation run = new FlowSimulation(setup);
      int largest = publishAnything(random, run, run.queues);
      String workload = "seed " + seed + ", " + setup;

      assertThat(finishes(run, run.queues)).as("all messages arrive: %s", workload).isTrue();
      assertThat(run.outOfOrder).as("messages out of order: %s", workload).isZero();
      long limit = run.budget.limit();
      assertThat(run.mostInFlightBytes)
          .as("bytes in flight: %s", workload)
          .isLessThan(maxBytes + largest);
      assertThat(run.mostBufferedBytesBeforeOverflow)
          .as("buffered bytes: %s", workload)
          .isLessThanOrEqualTo(Math.max(limit, largest));
      assertThat(run.mostBufferedBytes)
          .as("buffered bytes in recovery: %s", workload)
          .isLessThanOrEqualTo(Math.max(limit, largest) + limit + largest);
      if (refill == Refill.ON_SETTLEMENT) {
        assertThat(run.mostUnsettled)
            .as("unsettled messages: %s", workload)
            .isLessThanOrEqualTo(setup.maxMessages() + setup.queues());
      }
      if (refill != Refill.ON_TAKE) {
        assertThat(run.mostDeliveries).as("deliveries: %s", workload).isLessThanOrEqualTo(2);
      }
      overflowed += run.overflows > 0 ? 1 : 0;
    }
    assertThat(overflowed).as("workloads with an overflow").isGreaterThan(WORKLOADS / 10);
  }

  @ParameterizedTest
  @EnumSource(Refill.class)
  void noQueueStarvesBesideOneThatNeverEnds(Refill refill) {
    for (int seed = 0; seed < WORKLOADS / 10; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Kafka slow = new Kafka(2 * MILLI, 20 * MILLI, 0, 0);
      Setup setup = setup(random, refill, logUniform(random, 1, 1_000), 64 * MIB, slow);
      FlowSimulation run = new FlowSimulation(setup);
      List<Queue> others = run.queues.subList(1, setup.queues());
      run.flood(0, run.queues.getFirst());
      if (!others.isEmpty()) {
        publishAnything(random, run, others);
      }

      assertThat(finishes(run, others))
          .as("all messages arrive: seed %s, %s", seed, setup)
          .isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(Refill.class)
  void oneBusyQueueGetsNineTenthsOfTheWindowAlsoAfterAnother(Refill refill) {
    for (int seed = 0; seed < WORKLOADS / 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Setup setup = busySetup(random, refill);
      FlowSimulation run = new FlowSimulation(setup);
      int whole = setup.maxMessages() / setup.terms().parts();

      for (Queue busy : List.of(run.queues.getFirst(), run.queues.get(setup.queues() - 1))) {
        run.flood(run.now(), busy);
        assertThat(reaches(run, busy, whole * 9 / 10))
            .as(
                "%s has %s of %s: seed %s, %s",
                busy.name, run.credit.window(busy), whole, seed, setup)
            .isTrue();
        busy.endless = false;
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Refill.class)
  void aQueueThatBecomesBusyGetsAShareFromOneThatStaysBusy(Refill refill) {
    for (int seed = 0; seed < WORKLOADS / 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Setup setup = busySetup(random, refill);
      FlowSimulation run = new FlowSimulation(setup);
      Queue late = run.queues.get(setup.queues() - 1);
      run.flood(0, run.queues.getFirst());
      run.runUntil(() -> run.now() > SECOND);

      run.flood(run.now(), late);

      assertThat(reaches(run, late, setup.maxMessages() / 6))
          .as("it has %s: seed %s, %s", run.credit.window(late), seed, setup)
          .isTrue();
    }
  }

  /** Whether a queue's window reaches a size within a virtual minute. */
  private static boolean reaches(FlowSimulation run, Queue queue, int size) {
    long end = run.now() + 60 * SECOND;
    boolean requests = run.refill == Refill.ON_REQUEST;
    return run.runUntil(() ->
        run.credit.window(queue) + (requests ? run.inFlight : 0) >= size || run.now() > end)
        && run.now() <= end;
  }

  private static boolean finishes(FlowSimulation run, List<Queue> queues) {
    Deque<Queue> left = new ArrayDeque<>(queues);
    return run.runUntil(() -> {
      while (!left.isEmpty() && left.peek().written >= left.peek().expected) {
        left.poll();
      }
      return left.isEmpty();
    });
  }

  /** Round trips are what limits the rate, so that a larger window is of use. */
  private static Setup busySetup(SplittableRandom random, Refill refill) {
    return new Setup(
        terms(refill),
        logUniform(random, 1, 1_000),
        logUniform(random, 200, 2_000),
        64 * MIB,
        random.nextLong(20, 101) * MILLI,
        new Kafka(1_000, 5 * MILLI, 0, 0));
  }

  private static Setup setup(
      SplittableRandom random, Refill refill, int maxMessages, long maxBytes, Kafka kafka) {
    long roundTrip = random.nextInt(4) == 0 ? 0 : random.nextLong(101) * MILLI;
    return new Setup(
        terms(refill), logUniform(random, 1, 1_000), maxMessages, maxBytes, roundTrip, kafka);
  }

  private static CreditTerms terms(Refill refill) {
    return switch (refill) {
      case ON_SETTLEMENT -> CreditTerms.refilledOnSettlement();
      case ON_TAKE -> CreditTerms.refilledOnTake(Integer.MAX_VALUE, 3);
      case ON_REQUEST -> CreditTerms.refilledOnRequest(Integer.MAX_VALUE);
    };
  }

  /** Fast, slow, or stalled for up to five minutes. */
  private static Kafka anyKafka(SplittableRandom random) {
    long stall = random.nextLong(2 * SECOND);
    return switch (random.nextInt(3)) {
      case 0 -> new Kafka(10_000, MILLI, 0, 0);
      case 1 -> new Kafka(random.nextLong(20 * MILLI), logUniform(random, 5, 1_000) * MILLI, 0, 0);
      default -> new Kafka(10_000, 5 * MILLI, stall, stall + random.nextLong(300 * SECOND));
    };
  }

  /**
   * Backlogs and bursts of one size or of mixed sizes, and fan-outs to all queues.
   *
   * @return the size of the largest message
   */
  private static int publishAnything(
      SplittableRandom random, FlowSimulation run, List<Queue> queues) {
    int largest = 0;
    for (int left = random.nextInt(1, 7); left > 0; left--) {
      long time = random.nextBoolean() ? 0 : random.nextLong(5 * SECOND);
      int size = logUniform(random, SMALLEST, LARGEST);
      boolean mixed = random.nextInt(3) == 0;
      boolean fanOut = random.nextInt(3) == 0;
      int count = logUniform(random, 1, fanOut ? Math.max(2, 500 / queues.size()) : 500);
      // A few queues get most of the traffic, so that sizes change within a queue.
      Queue one = queues.get(logUniform(random, 1, queues.size()) - 1);
      for (Queue queue : fanOut ? queues : List.of(one)) {
        run.publish(
            time,
            queue,
            IntStream.range(0, count)
                .map(i -> mixed ? logUniform(random, SMALLEST, size) : size)
                .toArray());
      }
      largest = Math.max(largest, size);
    }
    return largest;
  }

  private static int logUniform(SplittableRandom random, int least, int most) {
    double factor = Math.pow((most + 1.0) / least, random.nextDouble());
    return (int) Math.min(most, least * factor);
  }
}
