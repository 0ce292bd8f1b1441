package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AlternationTest {
  @Test
  void letsEachSideGoFirstInTurn() throws Exception {
    List<String> runs = new ArrayList<>();
    Side side =
        (run, messages) -> {
          runs.add(run);
          return took(messages, 3);
        };

    Alternation.of(side, side, 2, 100, "x");

    assertThat(runs).containsExactly("x-a0", "x-b0", "x-b1", "x-a1");
  }

  @Test
  void beginsEachRoundWithAnotherOfThreeSides() {
    assertThat(IntStream.range(0, 9).map(turn -> Alternation.sideAt(turn, 3)))
        .containsExactly(0, 1, 2, 1, 2, 0, 2, 0, 1);
  }

  @Test
  void takesMedians() {
    List<Move> odd = List.of(took(1_000, 9), took(1_000, 1), took(1_000, 2));
    List<Move> even = List.of(took(900, 9), took(900, 1), took(900, 2), took(900, 3));

    assertThat(Alternation.median(odd, Move::rate)).isEqualTo(500, within(1e-6));
    assertThat(Alternation.median(even, Move::rate)).isEqualTo(375, within(1e-6));
    assertThat(Alternation.median(odd, Move::cpuMicros)).isEqualTo(2_000, within(1e-6));
  }

  private static Move took(int messages, int seconds) {
    return new Move(messages, Duration.ofSeconds(seconds).toNanos(), Duration.ofSeconds(seconds));
  }
}
