package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class BenchmarkOptionsTest {
  @Test
  void keepsTheWordsThatWereGiven() {
    BenchmarkOptions options = new BenchmarkOptions(List.of("distances=0,7", "rounds=1"));

    assertThat(options.distances()).containsExactly(0, 7);
    assertThat(options.words("redis")).containsExactly("redis", "distances=0,7", "rounds=1");
    assertThat(new BenchmarkOptions(List.of()).words("redis")).containsExactly("redis");
  }

  @Test
  void givesAnotherHeapAndBareBodiesAChapterOfTheirOwn() {
    assertThat(new BenchmarkOptions(List.of("rounds=1")).run("redis")).isEqualTo("redis");
    assertThat(new BenchmarkOptions(List.of("heap=256m", "bodies=true")).run("redis"))
        .isEqualTo("redis-256m-bodies");
  }

  @Test
  void measuresTheFirstMinuteFirstAndTheSteadyStateLast() {
    assertThat(new BenchmarkOptions(List.of("parts=kafka,first-minute,tasks")).parts())
        .containsExactly("first-minute", "kafka", "tasks", "steady-state");
  }

  @Test
  void thePageChoosesEachBrokersPartsAndKeepsWhatWasGiven() {
    BenchmarkOptions page = new BenchmarkOptions(List.of("parts=page", "seconds=9"));

    assertThat(page.of("sqs").parts()).containsExactly("distance", "plan");
    assertThat(page.of("redis").parts()).containsExactly("distance", "plan", "once-rates");
    assertThat(page.of("sqs").seconds()).isEqualTo(9);
    assertThat(new BenchmarkOptions(List.of("parts=page")).of("sqs").seconds()).isEqualTo(2);
  }

  @Test
  void needsLongLinksOnlyForThePartsWithADistance() {
    assertThat(new BenchmarkOptions(List.of("parts=plan,avro")).delays()).isEmpty();
    assertThat(new BenchmarkOptions(List.of("parts=source", "distances=0")).delays()).isEmpty();
    assertThat(new BenchmarkOptions(List.of("parts=kafka")).delays()).containsExactly(2, 20);
    assertThat(new BenchmarkOptions(List.of("parts=distance", "kafka=5")).delays())
        .containsExactly(2, 5, 20);
  }

  @Test
  void sizesNeedNoRootUnlessADistanceIsNamed() {
    assertThat(new BenchmarkOptions(List.of("parts=sizes")).delays()).isEmpty();
    assertThat(new BenchmarkOptions(List.of("parts=sizes", "distances=0,20")).delays())
        .containsExactly(20);
  }

  @Test
  void aGivenWarmUpLimitsACircle() {
    assertThat(new BenchmarkOptions(List.of()).longestWarmUp()).isEqualTo(80);
    assertThat(new BenchmarkOptions(List.of("warmup=7")).longestWarmUp()).isEqualTo(7);
  }

  @Test
  void readsSetsOfFlagsThatMayContainPaths() {
    assertThat(new BenchmarkOptions(List.of("flags=-Xms2g,-Xmn1g/-Xlog:gc:/tmp/gc")).flags())
        .containsExactly(List.of("-Xms2g", "-Xmn1g"), List.of("-Xlog:gc:/tmp/gc"));
    assertThat(new BenchmarkOptions(List.of()).flags()).isEmpty();
  }

  @Test
  void refusesOptionsThatDoNotExist() {
    assertThatThrownBy(() -> new BenchmarkOptions(List.of("sauce=1")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("sauce");
    assertThatThrownBy(() -> new BenchmarkOptions(List.of("rounds")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
