package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrossingTest {
  private static final long OWN_PID = ProcessHandle.current().pid();

  @Test
  void endsWhenAllHaveArrived() throws Exception {
    Iterator<Long> arrivals = List.of(0L, 0L, 40L, 40L, 80L, 100L).iterator();

    Move move = Crossing.of(100, arrivals::next).watch(OWN_PID, () -> {});

    assertThat(arrivals.hasNext()).isFalse();
    assertThat(move.messages()).isEqualTo(100);
    assertThat(move.nanos()).isPositive();
    assertThat(move.cpu()).isGreaterThanOrEqualTo(Duration.ZERO);
  }

  @Test
  void allAtOnceIsAMoveToo() throws Exception {
    assertThat(Crossing.of(100, () -> 100L).watch(OWN_PID, () -> {}).nanos()).isPositive();
  }
}
