package com.babelqueue.connect.source.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

  @ParameterizedTest
  @CsvSource({"1048576, 32", "65536, 512", "1024, 1000", "67108864, 1"})
  void aPinnedWindowNeverChangesAndLeavesTheRestToOtherQueues(long largest, int window) {
    credit.restart(List.of("pinned", "other"));
    credit.pin(Set.of("pinned"), largest);
    List<Integer> pinned = new ArrayList<>();

    for (long now = 0; now < 20_000_000_000L; now += 1_000_000) {
      for (CreditAllocator.Grant<String> grant : credit.due(0, now)) {
        credit.ended(grant.queue());
        if (grant.window() > 0) {
          credit.granted(grant.queue(), grant.window(), now);
        }
        if (grant.queue().equals("pinned")) {
          pinned.add(grant.window());
        }
      }
      for (int i = 0; i < 5; i++) {
        credit.received("pinned", 330, false, now);
        credit.received("other", 330, false, now);
      }
    }

    assertThat(pinned).containsExactly(window);
    assertThat(credit.window("other")).isBetween(900, 2_000 - window);
  }

  /** The last value is the window that the queue would get alone, or half of all credit. */
  @ParameterizedTest
  @CsvSource({
    "20, 200000, 250",
    "20, 1000000, 50",
    "5, 200000, 250",
    "20, 330, 1000",
    "100, 330, 1000"
  })
  void idlePinnedQueuesLeaveTheCapacityToAnOrdinaryOne(int count, int bytes, int window) {
    List<String> pinned = pinBesideOrders(count);

    deliver(List.of("orders"), bytes);

    assertThat(credit.window("orders")).isGreaterThanOrEqualTo(window * 85 / 100);
    assertThat(pinned.stream().mapToInt(credit::window).sum() + credit.window("orders"))
        .isLessThanOrEqualTo(2_000 + count + 1);
  }

  @Test
  void busyPinnedQueuesKeepTheirWindowsAndLeaveAnOrdinaryOneItsShare() {
    List<String> pinned = pinBesideOrders(20);

    deliver(Stream.concat(pinned.stream(), Stream.of("orders")).toList(), 200_000);

    assertThat(pinned).map(credit::window).containsOnly(32);
    assertThat(credit.window("orders")).isBetween(250 / 21, 250 / 2);
  }

  private List<String> pinBesideOrders(int count) {
    List<String> pinned = IntStream.range(0, count).mapToObj(n -> "shard-" + n).toList();
    credit.restart(pinned);
    credit.add("orders");
    credit.pin(Set.copyOf(pinned), 1 << 20);
    return pinned;
  }

  /** Lets each of these queues deliver its window in each of many round trips. */
  private void deliver(List<String> queues, int bytes) {
    for (long now = 0; now < 20_000_000_000L; now += 20_000_000) {
      for (CreditAllocator.Grant<String> grant : credit.due(0, now)) {
        credit.ended(grant.queue());
        if (grant.window() > 0) {
          credit.granted(grant.queue(), grant.window(), now);
        }
      }
      for (String queue : queues) {
        for (int i = credit.window(queue); i > 0; i--) {
          credit.received(queue, bytes, false, now);
        }
      }
    }
  }

  /** A queue with a trickle of messages cannot give back its window. */
  @Test
  void keepsCapacityForAQueueThatMayBeAdded() {
    credit.expect(Integer.MAX_VALUE);
    start(330);
    credit.add("added");

    for (long now = 0; now < 2_000_000_000L; now += 1_000_000) {
      for (CreditAllocator.Grant<String> grant : credit.due(0, now)) {
        if (grant.queue().equals("added") && grant.window() > 0) {
          credit.ended("added");
          credit.granted("added", grant.window(), now);
        }
      }
      credit.received("added", 330, false, now);
    }

    assertThat(credit.window("added")).isGreaterThanOrEqualTo(100);
    assertThat(credit.reserved()).isLessThanOrEqualTo(2_000);
  }

  @ParameterizedTest
  @CsvSource({"1048576, true", "1024, false"})
  void pinsAnAddedQueueOnlyIfTheRunningWindowsStillFit(long largest, boolean fits) {
    credit.add("orders");
    credit.pin(Set.of("orders"), largest);
    start(330);
    credit.add("added");

    assertThat(credit.repin(Set.of("orders", "added"), largest)).isEqualTo(fits);
  }

  @Test
  void pinsNoAddedQueueWithoutFreeCapacity() {
    start(330);
    credit.add("added");

    assertThat(credit.repin(Set.of("added"), 1 << 20)).isFalse();
  }

  @Test
  void aRemovedQueueLeavesThePinnedWindowsAsTheyAre() {
    credit.restart(List.of("orders", "removed"));
    credit.pin(Set.of("orders", "removed"), 1_024);
    deliver(List.of(), 330);

    credit.remove("removed");
    assertThat(credit.isPinnedTooSmall()).isFalse();

    assertThat(credit.repin(Set.of("orders"), 1_024)).isTrue();
    assertThat(credit.isPinnedTooSmall()).isFalse();
  }

  @Test
  void oneLargeMessageReplacesNoConsumer() {
    start(330);

    credit.received("orders", 900_000, false, 0);

    assertThat(credit.due(0, 0)).isEmpty();
  }
}
