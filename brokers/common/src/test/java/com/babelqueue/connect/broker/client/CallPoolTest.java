package com.babelqueue.connect.broker.client;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallPoolTest {
  private final ExecutorService pool = CallPool.of(2, "calls");

  @AfterEach
  void end() {
    pool.shutdownNow();
  }

  @Test
  void callsOneAfterTheOtherShareAThread() throws Exception {
    Thread first = pool.submit(Thread::currentThread).get(1, MINUTES);
    while (first.getState() != Thread.State.TIMED_WAITING
        && !Thread.currentThread().isInterrupted()) {
      Thread.onSpinWait();
    }

    assertThat(pool.submit(Thread::currentThread).get(1, MINUTES)).isSameAs(first);
  }

  @Test
  void aCancelledCallMakesRoomAndDoesNotInterruptTheNext() throws Exception {
    var _ = unanswered();
    Future<?> cancelled = unanswered();
    Future<Boolean> next = pool.submit(Thread::interrupted);

    cancelled.cancel(true);

    assertThat(next.get(1, MINUTES)).isFalse();
  }

  @Test
  void whatIsBeyondTheBoundWaitsAndIsDroppedAtTheEnd() throws Exception {
    var _ = unanswered();
    var _ = unanswered();
    pool.execute(() -> {});

    assertThat(pool.shutdownNow()).hasSize(1);
    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    assertThat(pool.awaitTermination(1, MINUTES)).isTrue();
  }

  private Future<?> unanswered() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    Future<?> call =
        pool.submit(() -> {
          begun.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    assertThat(begun.await(1, MINUTES)).isTrue();
    return call;
  }
}
