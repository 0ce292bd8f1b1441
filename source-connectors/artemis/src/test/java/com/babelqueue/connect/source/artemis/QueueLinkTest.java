package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QueueLinkTest {
  private static final long ROUND_TRIP = TimeUnit.MILLISECONDS.toNanos(20);

  private final QueueLink link = new QueueLink("orders");

  @Test
  void aBacklogEarnsItsPrefetchInADozenRoundTrips() {
    int leave = 1;
    for (int trip = 0; trip < 12; trip++) {
      leave <<= link.doublings(leave, leave, trip * ROUND_TRIP);
    }

    assertThat(leave).isGreaterThanOrEqualTo(ArtemisPrefetch.MOST);
  }

  @Test
  void aBurstEarnsLittleAndATrickleNothing() {
    assertThat(link.doublings(4, 1, 0)).isOne();
    for (int second = 1; second < 10; second++) {
      assertThat(link.doublings(1, 2, TimeUnit.SECONDS.toNanos(second))).isZero();
    }
  }
}
