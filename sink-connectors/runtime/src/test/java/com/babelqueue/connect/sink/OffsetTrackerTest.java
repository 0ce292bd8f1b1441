package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No commit passes a record that is not done (SINK-1). */
class OffsetTrackerTest {
  private static final long POSITION = 25_000;

  private final OffsetTracker offsets = new OffsetTracker(new SinkMetrics(() -> 0));

  @Test
  void openRecordsHoldTheOffsetHoweverManyAreDoneBehindThem() {
    OffsetTracker.Entry first = take(0);
    OffsetTracker.Entry second = take(1);
    for (long offset = 2; offset < POSITION; offset++) {
      take(offset).done();
    }
    assertThat(committable()).isZero();

    first.done();
    long passed = offsets.uncommitted();
    assertThat(committable()).isOne();

    second.done();
    assertThat(passed + offsets.uncommitted()).isEqualTo(POSITION);
    assertThat(committable()).isEqualTo(POSITION);
  }

  @Test
  void passesOnEachRewindOnce() {
    TopicPartition other = new TopicPartition("orders", 1);
    take(4);
    offsets.rewind(ORDERS_0, 9);
    offsets.stopAt(new RecordOrigin(other, 6));
    List<String> rewinds = new ArrayList<>();

    offsets.drainRewinds((partition, offset) -> rewinds.add(partition + "@" + offset));
    offsets.drainRewinds((partition, offset) -> rewinds.add("again"));

    assertThat(rewinds).containsExactlyInAnyOrder(ORDERS_0 + "@4", other + "@6");
  }

  @Test
  void aRecordThatComesAgainReplacesOnlyItsOwnEntry() {
    OffsetTracker.Entry earlier = take(4);
    take(5);
    OffsetTracker.Entry again = take(5);
    assertThat(committable()).isEqualTo(4);
    earlier.done();
    assertThat(committable()).isEqualTo(5);
    again.done();
    assertThat(committable()).isEqualTo(POSITION);
  }

  @ParameterizedTest
  @CsvSource({"7, true, 3, 3", "7, false, 9, 7", "7, true, 20, 8", "0, true, 20, 1"})
  void aRewindPassesNoOpenOrUnreadRecord(long taken, boolean done, long lostFrom, long from) {
    OffsetTracker.Entry entry = take(taken);
    if (done) {
      entry.done();
    }

    assertThat(offsets.rewind(ORDERS_0, lostFrom)).isEqualTo(from);
    assertThat(offsets.rewind(ORDERS_0, 30)).as("again, before a record came").isEqualTo(from);
    entry.done();
    assertThat(committable()).isEqualTo(from);

    take(from).done();
    assertThat(committable()).isEqualTo(POSITION);
  }

  @Test
  void aRecordThatWasNotAcceptedHoldsTheOffsetUntilItsPartitionIsRevoked() {
    offsets.stopAt(new RecordOrigin(ORDERS_0, 6));
    assertThat(committable()).isEqualTo(6);

    offsets.forget(List.of(ORDERS_0));
    assertThat(committable()).isEqualTo(POSITION);
  }

  private OffsetTracker.Entry take(long offset) {
    return offsets.take(new RecordOrigin(ORDERS_0, offset));
  }

  private long committable() {
    return offsets
        .committable(Map.of(ORDERS_0, new OffsetAndMetadata(POSITION)))
        .get(ORDERS_0)
        .offset();
  }
}
