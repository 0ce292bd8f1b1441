package com.babelqueue.connect.broker.retry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(8);

  @Test
  void waitsThatFailTogetherDoubleItOnce() {
    timeout.timedOut(1);
    timeout.timedOut(1);
    assertThat(timeout.factor()).isEqualTo(2);

    timeout.timedOut(2);
    timeout.timedOut(1);
    assertThat(timeout.factor()).as("a late failure does not lower it").isEqualTo(4);
  }

  @Test
  void staysBetweenOneAndItsLimit() {
    timeout.relax();
    assertThat(timeout.factor()).isOne();

    timeout.timedOut(8);
    assertThat(timeout.factor()).isEqualTo(8);
    timeout.relax();
    assertThat(timeout.factor()).isEqualTo(4);
  }
}
