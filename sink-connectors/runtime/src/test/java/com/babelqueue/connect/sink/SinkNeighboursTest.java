package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.contract.SystemTest;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One destination's or sink's trouble stays its own. */
class SinkNeighboursTest {
  private final ScriptedKafka kafka = new ScriptedKafka();
  private final Map<TopicPartition, Long> positions = new HashMap<>();
  private SinkWalk walk;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  @SystemTest
  void aMillionRecordsBehindABlockedDestinationStayInKafka(boolean silent) {
    walk =
        SinkWalk.over("message.format", "raw", "send.timeout.ms", "86400000")
            .open(Records.INVOICES_0);
    List<TopicPartition> behind =
        IntStream.range(0, 200).mapToObj(i -> new TopicPartition("orders", i)).toList();
    behind.forEach(walk::open);
    walk.sender.reaction =
        send -> {
          if (!send.message().destination().equals("orders")) {
            walk.sender.confirm(send);
          } else if (silent) {
            walk.sender.open.add(send);
          } else {
            send.refused("queue_full", "full");
          }
        };
    for (int round = 0; round < 3; round++) {
      behind.forEach(partition -> poll(partition, 5_000));
    }
    poll(Records.INVOICES_0, 100);
    assertThat(walk.sender.holds).hasSize(100);
    assertThat(walk.metrics.getReceived()).isLessThan(23_000);
    assertThat(behind).allMatch(partition -> walk.committable(partition) == 0);

    Map<TopicPartition, Long> arrived = new HashMap<>();
    walk.sender.reaction =
        send -> {
          assertThat(arrived.merge(send.origin().partition(), 1L, Long::sum))
              .isEqualTo(send.origin().offset() + 1);
          walk.sender.calls.clear();
          send.sent();
        };
    walk.sender.open.forEach(walk.sender.reaction);
    walk.pass(Duration.ofMinutes(20));
    for (int round = 0; round < 12; round++) {
      behind.forEach(partition -> poll(partition, 5_000));
    }
    assertThat(arrived.values()).hasSize(200).containsOnly(5_000L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1s,2s"})
  void aSlowQueueKeepsANarrowWindowAndCostsNoAttempt(String tiers) {
    walk =
        SinkWalk.writingTo(kafka, "message.format", "raw", "retry.tiers", tiers)
            .open(Records.ORDERS_0);
    long start = walk.metrics.now();
    // It holds 50, and its consumer takes 100 a second.
    walk.sender.reaction =
        send -> {
          if (walk.sender.holds.size() < 50 + (walk.metrics.now() - start) / 10_000_000) {
            walk.sender.confirm(send);
          } else {
            send.refused("queue_full", "full");
          }
        };
    for (int i = 0; i < 1_000; i++) {
      poll(Records.ORDERS_0, 3_000);
    }
    assertThat(walk.sender.holds)
        .isEqualTo(IntStream.range(0, 3_000).mapToObj(i -> "orders:" + i).toList());
    assertThat(walk.sender.calls.stream().skip(2)).allMatch(call -> call.size() <= 10);
    assertThat(kafka.holds).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "orders,orders:connect-mine,1",
    "orders,orders:connect-other,0",
    "orders,orders.return-to.other:connect-other,0",
    "orders,upstream:connect-other,1",
    "orders,malformed,1",
    "orders.return-to.mine,orders.return-to.mine:connect-former-name,1"
  })
  void skipsOnlyWhatReturnedToItsTopicForAnotherSink(String topic, String owner, int sent) {
    TopicPartition partition = new TopicPartition(topic, 0);
    walk =
        SinkWalk.over(
                "message.format", "raw", "name", "mine", "topics", "orders,orders.return-to.mine")
            .open(partition);
    walk.sender.reaction =
        send -> {
          assertThat(send.message().headers()).isEmpty();
          walk.sender.confirm(send);
        };
    walk.put(List.of(Records.raw(partition, 0, "a", "bq-sink", owner)));
    assertThat(walk.sender.holds).isEqualTo(Collections.nCopies(sent, "orders:a"));
    assertThat(walk.committable(partition)).isOne();
  }

  /** As Connect does it: no record of a paused partition, and a seek before the next poll. */
  private void poll(TopicPartition partition, long end) {
    positions.putAll(walk.context.seeks);
    walk.context.seeks.clear();
    long from = positions.getOrDefault(partition, 0L);
    long to = walk.context.paused.contains(partition) ? from : Math.min(end, from + 500);
    positions.put(partition, to);
    walk.put(
        LongStream.range(from, to)
            .mapToObj(offset -> Records.raw(partition, offset, Long.toString(offset)))
            .toList());
    walk.pass(Duration.ofMillis(50));
  }

  @Test
  void aResetThatWouldReplayNothingIsRefused() {
    Map<TopicPartition, Long> reset = Collections.singletonMap(Records.ORDERS_0, null);
    DeliveryRules.replay(new TestSinkConfig(TestSinkConfig.settings()), reset);
    assertThatThrownBy(() ->
            DeliveryRules.replay(
                new TestSinkConfig(TestSinkConfig.settings("delivery.guarantee", "exactly-once")),
                reset))
        .hasMessageContaining("delivery.guarantee=at-least-once");
  }

  @Test
  void aRateLimitSpreadsABacklog() {
    walk =
        SinkWalk.over("message.format", "raw", "max.messages.per.second", "100")
            .open(Records.ORDERS_0);
    long start = walk.metrics.now();
    for (int i = 0; i < 1_000 && walk.sender.holds.size() < 3_000; i++) {
      poll(Records.ORDERS_0, 3_000);
    }
    assertThat(Duration.ofNanos(walk.metrics.now() - start).toSeconds()).isBetween(30L, 31L);
  }
}
