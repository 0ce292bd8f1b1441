package com.babelqueue.connect.source.flow;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.LogCapture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteBudgetTest {
  private static final int MIB = 1 << 20;

  private final ByteBudget budget = new ByteBudget(64L * MIB);

  private long admitted(int messages, int size) {
    return IntStream.range(0, messages).filter(_ -> budget.admit(size, false)).count();
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "8, 8", "48, 32", "64, 32", "256, 128"})
  void theLimitFollowsTheSetting(long settingMib, long limitMib) {
    assertThat(new ByteBudget(settingMib * MIB).limit()).isEqualTo(limitMib * MIB);
  }

  @Test
  void nothingIsAdmittedBehindTheFirstRefusedMessage() {
    assertThat(admitted(100, MIB)).isEqualTo(32);

    budget.release(32, 32 * MIB, false);

    assertThat(budget.admit(1, false)).as("it would overtake").isFalse();
  }

  @Test
  void whatIsTakenFreesItsBytes() {
    for (int i = 0; i < 100; i++) {
      assertThat(admitted(2, MIB)).isEqualTo(2);
      budget.release(2, 2 * MIB, false);
    }
  }

  /** New consumers would get the same again, and nothing would ever pass. */
  @Test
  void whatTheSmallestPrefetchBringsIsAdmittedWhateverItsSize() {
    budget.alwaysAdmit(3);

    assertThat(admitted(3, 100 * MIB)).isEqualTo(3);
    budget.count(0, 50 * MIB, false);
    assertThat(budget.hasOverflowed()).as("for the rest of a batch").isFalse();
    assertThat(budget.admit(1, false)).isFalse();
  }

  @Test
  void onlyAnOverflowIsLogged() {
    try (LogCapture log = LogCapture.of("messages were requeued")) {
      admitted(1, MIB);
      budget.reset();
      admitted(100, MIB);
      budget.reset();

      assertThat(log.lines()).singleElement().asString().contains("100 messages");
    }
  }

  @Test
  void anOverflowOutlastsConsumersAndEndsWithTheConnection() {
    admitted(100, MIB);

    budget.consumersReplaced();
    assertThat(budget.hasOverflowed()).isTrue();
    budget.reset();
    assertThat(budget.hasOverflowed()).isFalse();
  }

  @Test
  void creditIsSmallUntilManyMessagesHavePassed() {
    admitted(100, MIB);
    budget.reset();
    assertThat(budget.safeCredit()).isEqualTo(16);

    IntStream.range(0, 5_000).forEach(_ -> budget.seen(1));

    assertThat(budget.safeCredit()).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void creditStaysSmallForAsLongAsRequeuedMessagesArrive() {
    CreditAllocator<String> credit =
        new CreditAllocator<>(1_000, budget, CreditTerms.refilledOnSettlement());
    admitted(100, MIB);
    budget.reset();

    IntStream.range(0, 50_000).forEach(_ -> credit.received("orders", 1, true, 0));

    assertThat(budget.safeCredit()).isEqualTo(16);
  }

  @Test
  void aSecondOverflowSparesRequeuedMessagesUpToTheLimit() {
    admitted(100, MIB);
    budget.reset();
    admitted(10, 8 * MIB);

    assertThat(budget.admit(2 * MIB, true)).as("larger than any that was requeued").isFalse();
    assertThat(IntStream.range(0, 100).filter(_ -> budget.admit(MIB, true))).hasSize(30);
  }
}
