package com.babelqueue.connect.source.flow;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queues share the slots, and no thread waits for ever (SOURCE-3). */
@Timeout(60)
class PullCreditTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final long NO_LIMIT = Long.MAX_VALUE / 2;

  /** A thread that nobody wakes does not wake by itself within a test. */
  private volatile PullCredit credit = new PullCredit(1_000, new ByteBudget(NO_LIMIT));

  @Test
  void emptyQueuesThatWaitKeepNoSlotFromTheOthers() throws Exception {
    credit.take(10, NO_LIMIT, Duration.ZERO);

    for (int i = 0; i < 1_000; i++) {
      assertThat(credit.acquireForEmptyQueue(10)).isZero();
    }

    assertThat(credit.acquire(10)).isEqualTo(10);
  }

  @Test
  void aFewEmptyQueuesKeepAPartOfTheSlots() throws Exception {
    PullCredit few = new PullCredit(5, new ByteBudget(NO_LIMIT));
    few.take(100, NO_LIMIT, Duration.ZERO);

    assertThat(few.acquireForEmptyQueue(10)).isEqualTo(5);
    assertThat(few.acquireForEmptyQueue(3)).isEqualTo(3);
    assertThat(few.acquire(1_000)).isEqualTo(92);
  }

  @Test
  void whatALookFindsTakesItsSlot() throws Exception {
    credit.take(10, NO_LIMIT, Duration.ZERO);
    credit.complete(credit.acquireForEmptyQueue(10), List.of(message("a")));

    assertThat(credit.acquire(10)).isEqualTo(9);
    assertThat(credit.take(10, NO_LIMIT, Duration.ZERO)).hasSize(1);
  }

  @Test
  void queuesShareWhatIsGrantedInTurn() throws Exception {
    BlockingQueue<String> grants = new LinkedBlockingQueue<>();
    for (String queue : List.of("a", "b", "c")) {
      var _ = thread(() -> grants.add(queue + credit.acquire(100)));
    }
    awaitWaiting(3);

    credit.take(36, NO_LIMIT, Duration.ZERO);

    assertThat(List.of(grants.take(), grants.take(), grants.take()))
        .containsExactlyInAnyOrder("a12", "b12", "c12");
  }

  @Test
  void everythingArrivesHoweverThreadsMeet() throws Exception {
    int queues = 60;
    int each = 300;
    Random random = new Random(1);
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (int i = 0; i < queues; i++) {
      ends.add(thread(() -> empty(each)));
    }

    int received = 0;
    while (received < queues * each) {
      received += credit.take(1 + random.nextInt(30), NO_LIMIT, LONG).size();
      if (random.nextInt(10) == 0) {
        credit.suspend();
        received += credit.takeBuffered(Integer.MAX_VALUE).size();
      }
    }

    for (CompletableFuture<Void> end : ends) {
      end.join();
    }
    assertThat(received).isEqualTo(queues * each);
  }

  /** Over and over, since it is a matter of chance whether the slot or the interrupt is first. */
  @Test
  void aThreadThatIsInterruptedPassesItsTurnOn() throws Exception {
    for (int i = 0; i < 200; i++) {
      credit = new PullCredit(1_000, new ByteBudget(NO_LIMIT));
      AtomicInteger granted = new AtomicInteger();
      Thread first = new Thread(() -> quietly(() -> granted.set(credit.acquire(1))));
      first.start();
      awaitWaiting(1);
      CompletableFuture<Void> second = thread(() -> credit.acquire(1));
      awaitWaiting(2);

      credit.take(1, NO_LIMIT, Duration.ZERO);
      first.interrupt();
      first.join();
      if (granted.get() > 0) {
        credit.complete(granted.get(), List.of());
      }

      second.join();
    }
  }

  @Test
  void theEndOfASessionSendsEveryThreadAway() throws Exception {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      ends.add(thread(() -> assertThat(credit.acquire(1)).isEqualTo(PullCredit.CLOSED)));
      ends.add(
          thread(() -> assertThat(credit.acquireForEmptyQueue(10)).isEqualTo(PullCredit.CLOSED)));
    }
    awaitWaiting(20);

    credit.close();

    ends.forEach(CompletableFuture::join);
  }

  private void awaitWaiting(int threads) {
    while (credit.waiting() < threads) {
      Thread.onSpinWait();
    }
  }

  /** Pulls as a queue's thread does, from a queue that is empty now and then, until all is out. */
  private void empty(int messages) throws InterruptedException {
    Random random = new Random(messages);
    int left = messages;
    boolean found = false;
    while (left > 0) {
      int slots = found ? credit.acquire(10) : credit.acquireForEmptyQueue(10);
      List<Delivery> got = new ArrayList<>();
      for (int i = random.nextInt(1 + Math.min(left, Math.max(1, slots))); i > 0; i--) {
        got.add(message("m" + left--));
      }
      found = !got.isEmpty();
      credit.complete(slots, got);
    }
  }

  private static Delivery message(String id) {
    return Deliveries.of("q", new byte[0], id, 1).messageId(id).build();
  }

  private static CompletableFuture<Void> thread(Waiting work) {
    return CompletableFuture.runAsync(
        () -> quietly(work), task -> Thread.ofPlatform().daemon().name("pull").start(task));
  }

  private static void quietly(Waiting work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private interface Waiting {
    void run() throws InterruptedException;
  }
}
