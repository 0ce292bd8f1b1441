package com.babelqueue.connect.source.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CreditAllocatorTest {
  private final CreditAllocator<String> credit =
      new CreditAllocator<>(2_000, new ByteBudget(64L << 20), CreditTerms.refilledOnSettlement());

  private void start(int bytes) {
    credit.add("orders");
    credit.readAhead(8_000_000);
    for (int i = 0; i < 1_000; i++) {
      credit.received("orders", bytes, false, 0);
    }
    credit.due(0, 0).forEach(grant -> credit.granted("orders", grant.window(), 0));
  }

  @ParameterizedTest
  @CsvSource({"330, 2000", "20000, 300", "200000, 30"})
  void aWindowFollowsTheReadAhead(int bytes, int window) {
    start(bytes);

    assertThat(credit.window("orders")).isEqualTo(window);
  }

  @Test
  void oneLargeMessageReplacesNoConsumer() {
    start(330);

    credit.received("orders", 900_000, false, 0);

    assertThat(credit.due(0, 0)).isEmpty();
  }
}
