package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadAheadTest {
  private static final long MIB = 1 << 20;
  private static final long LIMIT = 64 * MIB;
  private static final long MILLI = 1_000_000;

  /** What Kafka takes in a millisecond. */
  private static final long KAFKA_BYTES = 100_000;

  private double requestNanos = MILLI;
  private final ReadAhead ahead = new ReadAhead(500, LIMIT, false, () -> requestNanos, 0);
  private long now;
  private long arrived;
  private long waiting;

  /** Drains a backlog for half a minute, and returns the share of Kafka's rate that it reached. */
  private double drain(int roundTripMillis) {
    long[] asked = new long[roundTripMillis];
    long inTransit = 0;
    long written = 0;
    int millis = 30_000;
    for (int i = 0; i < millis; i++) {
      int slot = i % asked.length;
      arrived += asked[slot];
      waiting += asked[slot];
      inTransit -= asked[slot];
      long taken = Math.min(waiting, KAFKA_BYTES);
      waiting -= taken;
      written += taken;
      now += MILLI;
      ahead.observe(arrived, waiting, waiting / KAFKA_BYTES * MILLI, now);
      asked[slot] = Math.max(0, Math.min(LIMIT, ahead.bytes()) - waiting - inTransit);
      inTransit += asked[slot];
    }
    return (double) written / millis / KAFKA_BYTES;
  }

  @ParameterizedTest
  @CsvSource({"1", "20", "70", "100", "150", "300", "500"})
  void keepsKafkaBusyAtAnyDistanceAndHoldsLittleNearby(int roundTripMillis) {
    drain(roundTripMillis);
    assertThat(drain(roundTripMillis)).isGreaterThan(0.95);

    drain(2);
    assertThat(ahead.bytes()).isEqualTo(8 * MIB);
  }

  /** All bytes are with Kafka, for two round trips each. */
  @ParameterizedTest
  @CsvSource({"20, true", "100, true", "400, true", "20, false"})
  void aDistantOrUnknownKafkaGetsAllThatItTakes(int roundTripMillis, boolean known) {
    requestNanos = known ? (double) roundTripMillis * MILLI : Double.NaN;

    for (int trips = 0; trips < 40; trips++) {
      long inFlight = Math.min(LIMIT, ahead.bytes());
      arrived += inFlight / 2;
      now += roundTripMillis * MILLI;
      ahead.observe(arrived, inFlight, roundTripMillis * MILLI, now);
    }

    assertThat(ahead.bytes()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void lightTrafficChangesNothing() {
    for (long second = 0; second < 600; second++) {
      ahead.observe(second * 200_000, 0, 0, second * 1_000 * MILLI);
    }

    assertThat(ahead.bytes()).isEqualTo(8 * MIB);
  }

  @Test
  void followsAHigherLimitAndLeavesTransactionsAlone() {
    assertThat(new ReadAhead(500, 256 * MIB, false, () -> 0, 0).bytes()).isEqualTo(32 * MIB);
    assertThat(new ReadAhead(500, LIMIT, true, () -> 0, 0).bytes()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void largeMessagesStayWithTheBrokerUntilThoseInFlightAreOverdue() throws Exception {
    EngineWalk walk = EngineWalk.over("message.format", "raw");
    walk.broker.followsReadAhead = true;
    String body = "x".repeat(512 * 1024);
    walk.broker.send(body);
    walk.poll();
    for (int i = 1; i < 40; i++) {
      walk.broker.send(body);
    }

    walk.poll();
    assertThat(walk.broker.unackedCount()).isEqualTo(16);

    walk.handoff.pollBegins();
    walk.pass(Duration.ofSeconds(2), Duration.ofSeconds(1));
    assertThat(walk.broker.unackedCount()).isEqualTo(40);
  }
}
