package com.babelqueue.connect.benchmark.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.benchmark.bridge.WorkerFigures.Usage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WorkerFiguresTest {
  @Test
  void leavesOutTheCompilersAlthoughTheyStartAndEnd() {
    Path stays = Path.of("1");
    Path collector = Path.of("4");
    Usage before =
        new Usage(
            Duration.ofNanos(1000), Map.of(stays, 100L, Path.of("2"), 500L), Map.of(collector, 5L));
    Usage after =
        new Usage(
            Duration.ofNanos(1100), Map.of(stays, 120L, Path.of("3"), 10L), Map.of(collector, 12L));

    assertThat(after.since(before).withoutCompilers()).hasNanos(70);
    assertThat(after.since(before).collecting()).hasNanos(7);
  }
}
