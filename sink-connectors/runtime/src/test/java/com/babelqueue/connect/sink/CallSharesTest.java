package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallSharesTest {
  @Test
  void givesAFixedDestinationAllCalls() {
    assertThat(fill(new CallShares(64, true), "a")).isEqualTo(64);
  }

  @Test
  void keepsOneCallForASecondDestination() {
    CallShares shares = new CallShares(64, false);

    assertThat(fill(shares, "a")).isEqualTo(63);
    assertThat(fill(shares, "b")).isOne();
    assertThat(shares.available("c")).isZero();
  }

  @Test
  void leavesCallsBesideSeveralSilentDestinations() {
    CallShares shares = new CallShares(64, false);
    shares.begin("healthy");
    shares.end("healthy");

    assertThat(fill(shares, "a")).isEqualTo(48);
    assertThat(fill(shares, "b")).isEqualTo(12);
    assertThat(fill(shares, "healthy")).isEqualTo(3);
  }

  private static int fill(CallShares shares, String destination) {
    int calls = 0;
    for (; shares.available(destination) > 0; calls++) {
      shares.begin(destination);
    }
    return calls;
  }
}
