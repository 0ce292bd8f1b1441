package com.babelqueue.connect.source.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An answer that has waited for room is handed on only while its messages are surely invisible. */
class AnswerRoomTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @ParameterizedTest
  @CsvSource({"PT0S, true", "PT12H, false"})
  void anAnswerThatHasWaitedForMuchOfItsVisibilityTimeoutIsGivenUp(
      Duration timeout, boolean givenUp) throws Exception {
    AnswerRoom room = new AnswerRoom(1);
    AnswerRoom.Reservation first = room.new Reservation(timeout);
    AnswerRoom.Reservation second = room.new Reservation(timeout);
    first.await(first.request(16 << 20, true));
    Thread call = new Thread(() -> second.await(second.request(1 << 20, true)));
    call.start();
    Await.until("it waits", LIMIT, () -> call.getState() == Thread.State.TIMED_WAITING);

    first.close();
    call.join(LIMIT.toMillis());

    assertThat(first.wasInVain()).isFalse();
    assertThat(second.wasInVain()).isEqualTo(givenUp);
  }
}
