package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The last delivery on which each action is allowed (SOURCE-14); 30 stands for any. */
class DeliveryBudgetTest {
  @ParameterizedTest
  @CsvSource({
    "0, false, 30, 30, 30, 30, 30",
    "20, false, 14, 13, 14, 15, 1",
    "20, true, 14, 13, 30, 30, 1",
    "3, false, 1, 0, 1, 2, 1",
    "3, true, 1, 0, 30, 30, 1",
    "1, false, 0, 0, 0, 1, 1"
  })
  void eachActionLeavesItsReserve(
      int limit, boolean kept, int requeue, int requeueRefused, int wait, int hold, int oversize) {
    List<Delivery> all =
        IntStream.rangeClosed(1, 30)
            .mapToObj(count ->
                Deliveries.of("q", new byte[0], count, 0)
                    .deliveryCount(count)
                    .deliveryLimit(limit)
                    .keptAtLimit(kept)
                    .build())
            .toList();

    assertAllows(all, requeue, DeliveryBudget::allowsRequeue);
    assertAllows(all, requeue, DeliveryBudget::allowsRequeueOfUnwritable);
    assertAllows(all, requeueRefused, DeliveryBudget::allowsRequeueOfRefused);
    assertAllows(all, requeueRefused, one -> DeliveryBudget.allowsRetry(one, 1));
    assertAllows(all, wait, DeliveryBudget::allowsWait);
    assertAllows(all, wait, one -> DeliveryBudget.allowsHold(one, Hold.Reason.LETTER_REFUSED));
    assertAllows(all, hold, one -> DeliveryBudget.allowsHold(one, Hold.Reason.BEFORE_REQUEUE));
    assertAllows(all, 30, one -> DeliveryBudget.allowsHold(one, Hold.Reason.MAYBE_REDELIVERED));
    assertAllows(all, oversize, DeliveryBudget::allowsOversizeHold);
  }

  @ParameterizedTest
  @CsvSource({"5, true, true", "0, true, false", "5, false, false"})
  void aDeadLetterQueueTakesALimitAtWhichTheMessageIsKept(int limit, boolean kept, boolean ends) {
    Delivery delivery =
        Deliveries.of("q", new byte[0], 1, 0).deliveryLimit(limit).keptAtLimit(kept).build();

    assertThat(DeliveryBudget.endsInDeadLetterQueue(delivery)).isEqualTo(ends);
  }

  private static void assertAllows(List<Delivery> all, int last, Predicate<Delivery> rule) {
    assertThat(all.stream().filter(rule).toList()).isEqualTo(all.subList(0, last));
  }
}
