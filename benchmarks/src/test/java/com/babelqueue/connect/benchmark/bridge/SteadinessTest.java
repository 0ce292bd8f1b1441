package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SteadinessTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a level rate,                        1000,   0, 1000,   0, true",
    "a gain within the noise,             1000, 190, 1090, 190, true",
    "a rate that falls,                   1000,   0,  800,   0, true",
    "a rate that still rises,             1000,   0, 1110,   0, false",
    "a level rate beside a busy compiler, 1000, 210, 1000, 210, false",
    "a compiler that has just finished,   1000, 900, 1000,   0, false",
    "a compiler that has begun again,     1000,   0, 1000, 900, false",
    "a stall,                                0,   0,    0,   0, false"
  })
  void needsALevelRateAndAQuietCompiler(
      String what, int first, int firstMillis, int second, int secondMillis, boolean steady) {
    assertThat(Steadiness.isReached(second(first, firstMillis), second(second, secondMillis)))
        .as(what)
        .isEqualTo(steady);
  }

  private static Interval second(int messages, int compilerMillis) {
    return new Interval(
        new Move(messages, 1_000_000_000, Duration.ofSeconds(1)),
        Duration.ofMillis(compilerMillis),
        Duration.ZERO);
  }
}
