package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.INVOICES_0;
import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.Records.ORDERS_1;
import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.retry.Reconnector;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No more than the bounds is in flight, and what does not fit waits without being lost. */
class SinkEngineBoundsTest {
  @Test
  void noMoreThanTheBoundIsUnderWayAndTheRestFollowsAsRoomComes() {
    SinkWalk walk = SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "2").open(ORDERS_0);
    walk.sender.mute = true;
    walk.whileWaiting =
        () -> {
          assertThat(walk.sender.open).hasSizeLessThanOrEqualTo(2);
          walk.sender.confirm(walk.sender.open.remove());
        };

    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c", "d"));
    walk.putAgain();

    assertThat(walk.sender.calls).containsExactly(List.of("a", "b"), List.of("c"), List.of("d"));
    assertThat(walk.metrics.getInFlightMessages()).isEqualTo(2);
  }

  @Test
  void aPutOfRecordsDoesNotWaitForRoomUntilAsMuchWaitsAsMayBeUnderWay() {
    SinkWalk walk = SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "2").open(ORDERS_0);
    walk.sender.mute = true;

    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c"));
    assertThat(walk.waits).isZero();
    walk.put(Records.of(ORDERS_0, 3, "d"));
    assertThat(walk.waits).isEqualTo(1);

    walk.sender.confirmOpen();
    walk.putAgain();
    assertThat(walk.sender.calls).containsExactly(List.of("a", "b"), List.of("c", "d"));
  }

  @Test
  void aPutDoesNotWaitForRoomForLong() {
    SinkWalk walk = SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "1").open(ORDERS_0);
    walk.sender.mute = true;

    walk.put(Records.of(ORDERS_0, 0, "a", "b"));

    assertThat(walk.waits).isEqualTo(1);
    assertThat(walk.sender.calls).containsExactly(List.of("a"));
    assertThat(walk.context.timeout).isEqualTo(NextCall.SOON.toMillis());
    walk.sender.confirmOpen();
    walk.putAgain();
    assertThat(walk.sender.calls).containsExactly(List.of("a"), List.of("b"));
  }

  @Test
  void theCommitOfAPauseAsksForTheNextCallAgainWhileRecordsWait() {
    SinkWalk walk = SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "1").open(ORDERS_0);
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    assertThat(walk.context.paused).containsExactly(ORDERS_0);

    walk.context.timeout = -1;
    walk.committable(ORDERS_0);
    assertThat(walk.context.timeout).isEqualTo(1);

    walk.sender.confirmOpen();
    walk.putAgain();
    walk.sender.confirmOpen();
    walk.pass(Reconnector.LASTING);
    walk.putAgain();
    assertThat(walk.context.timeout).as("nothing is open").isEqualTo(-1);
    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void bytesAreBoundedToo() {
    int size = Records.body("a").length();
    SinkWalk walk =
        SinkWalk.over(
                TestSinkConfig.DESTINATION,
                "all",
                SinkConfig.MAX_IN_FLIGHT_BYTES.key(),
                String.valueOf(Math.max(1024, 5 * size)))
            .open(ORDERS_0);
    walk.sender.mute = true;

    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c", "d", "e", "f", "g"));

    assertThat(walk.sender.calls).containsExactly(List.of("a", "b", "c", "d", "e"));
    assertThat(walk.metrics.getInFlightBytes()).isEqualTo(5L * size);
  }

  @ParameterizedTest
  @CsvSource({"false, false, 22", "false, true, 11", "true, false, 32"})
  void allThatATaskHoldsOfLargeMessagesIsWithinTheBound(boolean refuses, boolean text, int held) {
    SinkWalk walk =
        SinkWalk.over(envelopesOnly(SinkConfig.POISON_POLICY.key(), "forward")).open(ORDERS_0);
    walk.sender.reaction = refuses ? send -> send.retry("busy") : send -> {};
    String mib = "x".repeat(1 << 20);

    int taken = 0;
    while (walk.context.paused.isEmpty() && taken < 100) {
      SinkRecord record = Records.raw(ORDERS_0, taken++, mib);
      walk.put(
          List.of(text ? record.newRecord(record.topic(), 0, null, null, null, mib, 0L) : record));
    }

    assertThat(walk.metrics.getReceived()).as("MiB; text is held as bytes too").isEqualTo(held);
  }

  @Test
  void aMessageLargerThanTheBoundTravelsAlone() {
    SinkWalk walk =
        SinkWalk.over(
                envelopesOnly(
                    SinkConfig.MAX_IN_FLIGHT_BYTES.key(),
                    "1024",
                    SinkConfig.POISON_POLICY.key(),
                    "forward"))
            .open(ORDERS_0);
    walk.sender.mute = true;
    String large = "x".repeat(5000);

    walk.put(
        List.of(
            Records.raw(ORDERS_0, 0, "small"),
            Records.raw(ORDERS_0, 1, large),
            Records.raw(ORDERS_0, 2, "last")));
    walk.sender.confirmOpen();
    walk.putAgain();
    walk.sender.confirmOpen();
    walk.putAgain();

    assertThat(walk.sender.calls)
        .containsExactly(List.of("small"), List.of(large), List.of("last"));
  }

  @Test
  void smallMessagesDoNotOvertakeALargeOneThatWaitsForRoom() {
    SinkWalk walk =
        SinkWalk.over(
                envelopesOnly(
                    SinkConfig.MAX_IN_FLIGHT_BYTES.key(),
                    "1024",
                    SinkConfig.POISON_POLICY.key(),
                    "forward"))
            .open(ORDERS_0, INVOICES_0);
    walk.sender.mute = true;
    String half = "h".repeat(600);
    String large = "l".repeat(900);

    walk.put(
        List.of(
            Records.raw(ORDERS_0, 0, half),
            Records.raw(ORDERS_0, 1, large),
            Records.raw(INVOICES_0, 0, "small")));
    assertThat(walk.sender.calls).containsExactly(List.of(half));
    walk.sender.confirmOpen();
    walk.putAgain();

    assertThat(walk.sender.calls).containsExactly(List.of(half), List.of(large, "small"));
  }

  @Test
  void partitionsArePausedWhileTooMuchWaitsAndResumedWhenHalfIsSent() {
    SinkWalk walk =
        SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "2").open(ORDERS_0, ORDERS_1);
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c"));
    assertThat(walk.context.paused).isEmpty();

    walk.put(Records.of(ORDERS_0, 3, "d"));
    assertThat(walk.context.paused).containsExactlyInAnyOrder(ORDERS_0, ORDERS_1);

    walk.sender.confirm(walk.sender.open.remove());
    walk.putAgain();
    assertThat(walk.context.paused).isEmpty();
    walk.sender.confirmOpen();
    walk.putAgain();
    assertThat(walk.sender.holds).containsExactly("orders:a", "orders:b", "orders:c");
  }

  @Test
  void partitionsAssignedDuringAPauseArePausedAndResumedWithTheOthers() {
    SinkWalk walk =
        SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "1").open(ORDERS_0, ORDERS_1);
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));

    walk.close(ORDERS_1);
    walk.open(INVOICES_0);
    assertThat(walk.context.paused).contains(INVOICES_0);

    walk.sender.confirmOpen();
    walk.putAgain();
    assertThat(walk.context.paused).doesNotContain(ORDERS_0, INVOICES_0);
    walk.open(ORDERS_1);
    assertThat(walk.context.paused).isEmpty();
  }

  @Test
  void aSenderThatWaitsForEachAnswerGetsSeveralListsAtOnce() {
    SinkWalk walk = farAway("m0", "m1", "m2", "m3", "m4");

    assertThat(walk.sender.calls)
        .containsExactly(List.of("m0"), List.of("m1"), List.of("m2", "m3"));
    assertThat(walk.sender.holds).as("gathered while these are on their way").hasSize(2);
    assertThat(walk.context.timeout).isOne();
    walk.pass(Duration.ofMillis(20));
    walk.putAgain();
    assertThat(walk.committable(ORDERS_0)).isEqualTo(5);
  }

  @Test
  void aSingleMessageAfterAPauseDoesNotHoldUpTheNext() {
    SinkWalk walk = farAway("m0");
    walk.sender.reading = () -> {};

    for (int offset = 1; offset < 3; offset++) {
      walk.pass(Duration.ofMillis(10));
      walk.put(Records.of(ORDERS_0, offset, "m" + offset));
    }

    assertThat(walk.sender.holds).containsExactly("orders:m0", "orders:m1", "orders:m2");
  }

  @Test
  void aMessageThatWaitsOnlyForAConfirmationIsSentAsSoonAsThatComes() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.script("a", send -> send.retry("busy"));
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a"));
    walk.pass(Duration.ofSeconds(1));
    walk.putAgain();

    walk.put(Records.of(ORDERS_0, 1, "b"));
    assertThat(walk.sender.calls).doesNotContain(List.of("b"));
    assertThat(walk.context.timeout).isOne();

    walk.whileWaiting = walk.sender::confirmOpen;
    walk.putAgain();
    assertThat(walk.sender.calls).contains(List.of("b"));
  }

  @Test
  void aCommitReadsTheAnswersThatAreOnTheirWay() {
    assertThat(farAway("m0", "m1", "m2").committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void whatWasGatheredDoesNotOvertakeARefusalThatWasNotReadYet() {
    SinkWalk walk = farAway("m0", "m1", "m2");
    walk.sender.script("m1", send -> send.retry("OOM"));

    for (int i = 0; i < 5; i++) {
      walk.putAgain();
      walk.pass(Duration.ofSeconds(1));
    }

    assertThat(walk.sender.holds).containsExactly("orders:m0", "orders:m1", "orders:m2");
  }

  /** Puts each by itself, to a sender whose answers take 20 ms and have to be read. */
  private static SinkWalk farAway(String... labels) {
    SinkWalk walk = SinkWalk.over(SinkConfig.MAX_IN_FLIGHT_MESSAGES.key(), "2").open(ORDERS_0);
    walk.sender.reading = () -> walk.pass(Duration.ofMillis(20));
    for (int offset = 0; offset < labels.length; offset++) {
      walk.put(Records.of(ORDERS_0, offset, labels[offset]));
    }
    return walk;
  }
}
