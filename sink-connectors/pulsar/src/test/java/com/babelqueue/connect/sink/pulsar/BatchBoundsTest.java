package com.babelqueue.connect.sink.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An exactly-once sink waits at each predicted batch, so a late prediction can lose a batch. */
class BatchBoundsTest {
  private final BatchBounds bounds = new BatchBounds();

  @Test
  void aBatchEndsAfterAThousandMessages() {
    assertThat(IntStream.range(0, 2_001).filter(i -> bounds.startsNewBatch(1, false)))
        .containsExactly(1_000, 2_000);
  }

  @Test
  void aBatchEndsAtHalfOfTheClientsBytes() {
    assertThat(IntStream.range(0, 5).filter(i -> bounds.startsNewBatch(32 * 1024, false)))
        .containsExactly(2, 4);
  }

  @Test
  void aMessageThatGoesAloneEndsTheBatchesOnBothSides() {
    assertThat(IntStream.range(0, 4).filter(i -> bounds.startsNewBatch(1, i == 1)))
        .containsExactly(1, 2);
  }
}
