package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A response that has waited for capacity is handed on only while its messages are surely
 * invisible.
 */
class ResponseBudgetTest {

  @ParameterizedTest
  @CsvSource({"PT0S, true", "PT12H, false"})
  void anAnswerThatHasWaitedForMuchOfItsVisibilityTimeoutIsGivenUp(
      Duration timeout, boolean givenUp) throws Exception {
    ResponseBudget capacity = new ResponseBudget(1, 16 << 20);
    ResponseBudget.Reservation first = capacity.new Reservation(timeout);
    ResponseBudget.Reservation second = capacity.new Reservation(timeout);
    assertThat(first.request(16 << 20, true)).isDone();
    CompletableFuture<Void> turn = second.request(1 << 20, true);
    assertThat(turn).isNotDone();

    first.close();

    assertThat(turn).isDone();
    assertThat(first.wasAbandoned()).isFalse();
    assertThat(second.wasAbandoned()).isEqualTo(givenUp);
  }

  @Test
  void aRetryDoesNotWaitForTheBytesOfItsOwnFirstAttempt() {
    ResponseBudget.Reservation call =
        new ResponseBudget(1, 4 << 20).new Reservation(Duration.ofHours(1));

    assertThat(call.request(10 << 20, true)).isDone();
    assertThat(call.request(10 << 20, true)).isCompleted();
  }

  @Test
  void theResponseToARetryIsReadAlthoughTheFirstWasGivenUp() {
    ResponseBudget budget = new ResponseBudget(1, 4 << 20);
    assertThat(budget.new Reservation(Duration.ofHours(1)).request(10 << 20, true)).isDone();
    ResponseBudget.Reservation call = budget.new Reservation(Duration.ofHours(1));
    CompletableFuture<Void> first = call.request(1 << 20, true);

    assertThat(call.request(1 << 10, false)).isCompleted();

    assertThat(first).isCompletedExceptionally();
    assertThat(call.wasAbandoned()).isFalse();
  }

  @Test
  void aPausedQueueLeavesRoomForTheResponsesOfOthers() {
    ResponseBudget budget = new ResponseBudget(64 << 20, 4 << 20);
    assertThat(budget.new Reservation(Duration.ofHours(1)).request(64 << 20, true)).isDone();
    CompletableFuture<Void> turn =
        budget.new Reservation(Duration.ofHours(1)).request(1 << 20, true);
    assertThat(turn).isNotDone();

    budget.extend(true);

    assertThat(turn).isCompleted();
  }
}
