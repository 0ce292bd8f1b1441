package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class WideningTest {
  private static final double SECONDS = 5;

  private final List<Integer> widths = new ArrayList<>();

  @Test
  void widensUntilItGainsNextToNothing() throws Exception {
    Widening widening =
        Widening.of(
            loop(width -> Math.min(width, 600) * 10), Widening.FIRST, new Pace(SECONDS, 0), "x", 0);

    assertThat(widths.stream().distinct()).containsExactly(100, 400, 1_600, 6_400);
    assertThat(widening.underWay()).isEqualTo(1_600);
  }

  @Test
  void aMachineThatGetsFasterIsNotTakenForAGain() throws Exception {
    Widening widening =
        Widening.of(
            loop(width -> widths.size() == 1 ? 10_000 : 12_000),
            Widening.FIRST,
            new Pace(SECONDS, 700),
            "x",
            0);

    assertThat(widening.underWay()).isEqualTo(100);
  }

  @Test
  void runsLastAsLongAsTheyShould() throws Exception {
    Widening widening =
        Widening.of(loop(width -> 10_000), Widening.FIRST, new Pace(SECONDS, 0), "x", 0);

    assertThat(widening.underWay()).isEqualTo(100);
    assertThat(widening.pace().messages()).isEqualTo(50_000);
  }

  @Test
  void aFixedNumberOfMessagesStays() throws Exception {
    Widening widening =
        Widening.of(loop(width -> 10_000), Widening.FIRST, new Pace(SECONDS, 700), "x", 0);

    assertThat(widening.pace().messages()).isEqualTo(700);
    assertThat(widths).containsExactly(100, 400);
  }

  /** A loop whose rate its width decides. */
  private IntFunction<Side> loop(IntUnaryOperator rate) {
    return width ->
        (run, messages) -> {
          widths.add(width);
          return new Move(
              messages, messages * 1_000_000_000L / rate.applyAsInt(width), Duration.ZERO);
        };
  }
}
