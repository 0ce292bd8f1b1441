package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArtemisPrefetchTest {
  private static final long PLENTY = 1L << 40;

  @ParameterizedTest
  @CsvSource({
    "60000,1,1000",
    "60000,4,1000",
    "1000,4,62",
    "200,1,50",
    "40,1,10",
    "4,1,1",
    "3,1,0",
    "40,11,1",
    "1,2,1"
  })
  void aQuarterOfTheSlotsIsSharedByTheQueues(int slots, int queues, int each) {
    assertThat(new ArtemisPrefetch(slots, PLENTY, queues, PLENTY).wanted()).isEqualTo(each);
  }

  @Test
  void aQuarterOfTheBytesIsTheOtherLimit() {
    ArtemisPrefetch prefetch = new ArtemisPrefetch(400, 64_000_000, 1, PLENTY);
    assertThat(prefetch.wanted()).as("before anything is known").isEqualTo(15);

    seen(prefetch, 100);
    assertThat(prefetch.wanted()).isEqualTo(100);

    seen(prefetch, 1_000_000);
    assertThat(prefetch.wanted()).isEqualTo(16);
    assertThat(prefetch.misfits(100)).isTrue();

    seen(prefetch, 64_000_000);
    assertThat(prefetch.wanted()).isZero();
    assertThat(prefetch.misfits(16)).isTrue();
    assertThat(prefetch.misfits(0)).isFalse();

    seen(prefetch, 100);
    assertThat(prefetch.wanted()).isEqualTo(100);
    assertThat(prefetch.misfits(0)).isTrue();
  }

  @Test
  void thereIsAlwaysASlotLeftToReceiveInto() {
    for (int slots = 1; slots < 100; slots++) {
      for (int queues = 1; queues < 100; queues++) {
        ArtemisPrefetch prefetch = new ArtemisPrefetch(slots, PLENTY, queues, PLENTY);
        prefetch.grant(prefetch.wanted());
        for (int i = 0; i < 100; i++) {
          prefetch.doubled("q" + i % queues);
        }

        assertThat(prefetch.reserved())
            .as("%s slots, %s queues", slots, queues)
            .isLessThanOrEqualTo(slots / 2);
      }
    }
  }

  @Test
  void aBusyQueueAmongManyEarnsMoreAndAnIdleOneGivesItBack() {
    ArtemisPrefetch prefetch = new ArtemisPrefetch(2_000, PLENTY, 1_000, PLENTY);
    prefetch.grant(prefetch.wanted());
    assertThat(prefetch.of("busy")).isEqualTo(1);

    while (prefetch.of("busy") < 256) {
      assertThat(prefetch.doubled("busy")).isTrue();
    }
    while (prefetch.doubled("other")) {
      // Until nothing is left.
    }
    assertThat(prefetch.of("other")).isLessThan(256);
    assertThat(prefetch.takeBack("idle")).isFalse();
    assertThat(prefetch.takeBack("busy")).isTrue();

    assertThat(prefetch.doubled("other")).isTrue();
  }

  @Test
  void theClientIsToldTheLatestGrant() {
    ArtemisPrefetch prefetch = new ArtemisPrefetch(100, PLENTY, 1, PLENTY);

    prefetch.grant(7);

    assertThat(prefetch.copy().getConfiguredPrefetch(null, null, false, false)).isEqualTo(7);
  }

  private static void seen(ArtemisPrefetch prefetch, int size) {
    for (int i = 0; i < 1_000; i++) {
      prefetch.seen(size, false);
    }
  }
}
