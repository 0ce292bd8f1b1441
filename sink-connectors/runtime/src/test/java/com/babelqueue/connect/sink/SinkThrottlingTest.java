package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.INVOICES_0;
import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How far a task runs ahead of a message that its sender resends because of throttling. */
class SinkThrottlingTest {

  @ParameterizedTest
  @CsvSource({"1, 500", "4, 125", "100, 50"})
  void sendsLittleBeyondAThrottledMessageHoweverManyOthersAreConfirmed(String tasks, int lead) {
    SinkWalk walk = walk(tasks);
    Send oldest = unconfirmed(walk);
    oldest.throttled();

    walk.put(records(ORDERS_0, 1, 3_000));
    assertThat(walk.sender.holds).hasSize(lead - 1);

    walk.sender.confirm(oldest);
    walk.putAgain();
    assertThat(walk.committable(ORDERS_0)).isEqualTo(3_000);
  }

  @Test
  void runsAheadWithoutThrottlingAndAgainTenSecondsAfterIt() {
    SinkWalk walk = walk("1");
    Send oldest = unconfirmed(walk);
    walk.put(records(ORDERS_0, 1, 3_000));
    assertThat(walk.sender.holds).hasSize(2_999);

    oldest.throttled();
    walk.put(records(ORDERS_0, 3_000, 6_000));
    assertThat(walk.sender.holds).hasSize(2_999);

    walk.pass(Duration.ofSeconds(10));
    walk.putAgain();
    assertThat(walk.sender.holds).hasSize(5_999);
  }

  @Test
  void keepsHalfASecondAheadOfABrokerWithAHigherQuota() {
    SinkWalk walk = walk("8");
    walk.put(records(ORDERS_0, 0, 4_000));
    walk.pass(Duration.ofSeconds(1));
    walk.sender.mute = true;
    walk.put(records(ORDERS_0, 4_000, 4_001));
    walk.sender.open.element().throttled();

    walk.put(records(ORDERS_0, 4_001, 8_000));

    assertThat(walk.sender.open).hasSize(2_000);
  }

  @Test
  void takesBackWhatABurstSentFurtherAheadThanAStopCanWaitFor() {
    SinkWalk walk = walk("1");
    walk.sender.mute = true;

    walk.put(records(ORDERS_0, 0, 3_000));

    assertThat(walk.sender.open.getFirst().throttled()).isTrue();
    assertThat(walk.sender.open.getLast().throttled()).isFalse();
  }

  @Test
  void aThrottledDestinationDoesNotSlowDownAnother() {
    SinkWalk walk = walk("1");
    unconfirmed(walk).throttled();

    walk.put(records(INVOICES_0, 0, 3_000));

    assertThat(walk.sender.holds).hasSize(3_000);
  }

  private static SinkWalk walk(String tasks) {
    return SinkWalk.over(
            "message.format",
            "raw",
            TestSinkConfig.DESTINATION,
            "${topic}",
            "max.in.flight.messages",
            "10000",
            "tasks.max",
            tasks)
        .open(ORDERS_0, INVOICES_0);
  }

  private static Send unconfirmed(SinkWalk walk) {
    walk.sender.mute = true;
    walk.put(records(ORDERS_0, 0, 1));
    walk.sender.mute = false;
    return walk.sender.open.remove();
  }

  private static List<SinkRecord> records(TopicPartition partition, long from, long to) {
    return LongStream.range(from, to).mapToObj(i -> Records.raw(partition, i, "m")).toList();
  }
}
