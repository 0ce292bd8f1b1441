package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.rabbitmq.DeliveryTags.Frame;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryTagsTest {
  @Test
  void aRunFromTheOldestIsOneFrame() {
    DeliveryTags tags = out(1, 5);

    assertThat(tags.settle(List.of(3L, 1L, 2L))).containsExactly(new Frame(3, true));
    assertThat(tags.settle(List.of(4L))).containsExactly(new Frame(4, false));
    assertThat(tags.size()).isEqualTo(1);
  }

  @Test
  void behindAGapEachIsAFrame() {
    DeliveryTags tags = out(1, 6);

    assertThat(tags.settle(List.of(1L, 2L, 4L, 6L)))
        .containsExactly(new Frame(2, true), new Frame(4, false), new Frame(6, false));
    assertThat(tags.settle(List.of(5L))).containsExactly(new Frame(5, false));
    assertThat(tags.settle(List.of(3L))).containsExactly(new Frame(3, false));
    assertThat(tags.size()).isZero();
  }

  @Test
  void whatIsSettledAlreadyIsNotSettledAgain() {
    DeliveryTags tags = out(1, 3);
    tags.settle(List.of(2L));

    assertThat(tags.remove(2)).isFalse();
    assertThat(tags.settle(List.of(2L))).isEmpty();
    // 1 and 3 are out; a frame for both may span 2, which the broker has forgotten.
    assertThat(tags.settle(List.of(1L, 2L, 3L))).containsExactly(new Frame(3, true));
  }

  /** Plays the broker: whatever the order of settlements, frames settle exactly what was meant. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void framesMeanWhatWasMeantInAnyOrder(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 100; round++) {
      List<Long> order = new ArrayList<>(LongStream.rangeClosed(1, 60).boxed().toList());
      DeliveryTags tags = out(1, 60);
      TreeSet<Long> atBroker = new TreeSet<>(order);
      Set<Long> meant = new TreeSet<>(order);
      Collections.shuffle(order, random);
      while (!order.isEmpty()) {
        List<Long> batch = order.subList(0, 1 + random.nextInt(order.size()));

        for (Frame frame : tags.settle(batch)) {
          assertThat(atBroker.remove(frame.tag())).isTrue();
          if (frame.multiple()) {
            atBroker.headSet(frame.tag()).clear();
          }
        }
        batch.forEach(meant::remove);
        batch.clear();
        assertThat(atBroker).isEqualTo(meant);
        assertThat(tags.size()).isEqualTo(meant.size());
      }
    }
  }

  private static DeliveryTags out(long from, long to) {
    DeliveryTags tags = new DeliveryTags();
    LongStream.rangeClosed(from, to).forEach(tags::add);
    return tags;
  }

  /** The buffer has refused tag 3, which the broker still holds as unacknowledged. */
  @Test
  void noFrameSpansATagThatWasNeverAdded() {
    DeliveryTags gapped = new DeliveryTags();
    List.of(1L, 2L, 4L, 5L, 6L, 7L).forEach(gapped::add);

    assertThat(gapped.settle(List.of(1L, 2L, 4L, 5L)))
        .containsExactly(new Frame(2, true), new Frame(4, false), new Frame(5, false));
    assertThat(gapped.settle(List.of(6L, 7L)))
        .containsExactly(new Frame(6, false), new Frame(7, false));
  }

  /** A parked consumer has dropped tag 2, and requeues it later. */
  @Test
  void framesSpanAGapOnceItIsSettled() {
    DeliveryTags gapped = new DeliveryTags();
    List.of(1L, 3L, 4L, 2L).forEach(gapped::add);
    gapped.remove(2);

    assertThat(gapped.settle(List.of(1L, 3L, 4L))).containsExactly(new Frame(4, true));
  }
}
