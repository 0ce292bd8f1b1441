package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReceiveSizesTest {
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(8);
  private final ReceiveSizes sizes =
      new ReceiveSizes(new LinkCapacity(Duration.ofSeconds(5), () -> 0), timeout);

  @Test
  void largeMessagesGetWhatTheLinkHasCarriedAndStarveNoSmallOnes() {
    sizes.arrived("large", 1, 50_000, true);
    sizes.arrived("small", 1, 1_000, true);
    assertThat(sizes.fitting("large", 10)).isEqualTo(5);

    LinkCapacity.Transfer call = sizes.begin("large", 12);
    assertThat(sizes.fitting("large", 10)).isOne();
    assertThat(sizes.fitting("small", 10)).isEqualTo(10);

    call.end(600_000);
    assertThat(sizes.fitting("large", 10)).isEqualTo(10);
  }

  @Test
  void afterATimeoutOneMessageShowsHowLargeTheyAre() {
    assertThat(sizes.fitting("orders", 10)).isEqualTo(10);

    timeout.timedOut(1);

    assertThat(sizes.fitting("orders", 10)).isOne();
  }
}
