package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.kafka.StallReport;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a partition is read again from, also by its next owner. */
class ConfirmedOffsetsTest {
  private static final String ID = "topic-0";
  private static final long WINDOW = ConfirmedOffsets.WINDOW.toNanos();

  private final ConfirmedOffsets confirmed = new ConfirmedOffsets();

  private ConfirmedOffsets nextOwner(long committed) {
    return ConfirmedOffsets.read("1.0.0 " + confirmed.checkpoint(), committed, queue -> true);
  }

  @Test
  void checkpointKeepsItsFormat() {
    confirmed.confirm(ID, "orders", 3, 9, 0);
    confirmed.confirm(ID, "a b:c", 10, 12, 0);

    assertThat(confirmed.checkpoint()).isEqualTo("redis/1 topic-0 3 -1 a+b%3Ac:10:12 orders:3:9");
    assertThat(nextOwner(13).checkpoint()).isEqualTo(confirmed.checkpoint());
  }

  @Test
  void readsReleasedMetadataAndNamesAnUnknownVersion() {
    assertThat(ConfirmedOffsets.read("1.0.0", 5, queue -> true).queues()).isEmpty();
    assertThatThrownBy(() -> ConfirmedOffsets.read("2.0.0 redis/2 a b c", 5, queue -> true))
        .hasMessageContaining("redis/2");
  }

  @Test
  void neverSkipsAheadOfTheCommittedOffset() {
    confirmed.confirm(ID, "orders", 0, 99, 0);
    confirmed.confirm(ID, "later", 100, 120, 0);

    ConfirmedOffsets next = nextOwner(50);

    assertThat(next.queues()).containsExactly("orders");
    assertThat(next.expected(ID, "orders")).isEqualTo(49);
  }

  @Test
  void anEmptiedServerDoesNotGetTheWholeTopicAgain() {
    for (int i = 0; i < 3; i++) {
      confirmed.confirm(ID, "old", 100L * i, 100L * i + 9, i * WINDOW);
    }
    confirmed.confirm(ID, "new", 300, 309, 2 * WINDOW);

    assertThat(confirmed.lost("old", null)).isEmpty();
    assertThat(confirmed.lost("new", null)).hasValue(300);
  }

  @Test
  void sendsAllRecentRecordsAgainWhereSomeQueuesAreForgotten() {
    for (int i = 0; i < 2_000; i++) {
      confirmed.confirm(ID, "queue-" + i, 7 + i, 7 + i, 0);
    }

    assertThat(confirmed.checkpoint()).hasSizeLessThan(1_100);
    assertThat(nextOwner(2_007).lost("queue-1999", null)).hasValue(7);
    assertThat(confirmed.lost("queue-1999", null)).hasValue(7);
  }

  @Test
  void aNewTopicOfTheSameNameStartsWithoutExpectations() {
    confirmed.confirm(ID, "orders", 0, 99, 0);

    assertThat(confirmed.expected("other-0", "orders")).isEqualTo(-1);
    confirmed.confirm("other-0", "orders", 0, 4, 0);
    assertThat(confirmed.expected("other-0", "orders")).isEqualTo(4);
  }

  @Test
  void fitsTheOffsetMetadataOfEventHubsBesideAStallReport() {
    for (int i = 0; i < 100; i++) {
      confirmed.confirm("name:orders-0", "queue-" + i, i, i, 0);
    }
    StallReport stall =
        new StallReport(Instant.parse("2030-01-01T00:00:00Z"), Duration.ofDays(9), "x".repeat(999));
    String metadata = "1.3.0-SNAPSHOT " + stall.word() + " " + confirmed.checkpointForEventHubs();

    assertThat(metadata).hasSizeLessThanOrEqualTo(1_024);
    assertThat(
            ConfirmedOffsets.read(metadata, 100, queue -> true)
                .expected("name:orders-0", "queue-99"))
        .isEqualTo(99);
  }

  @ParameterizedTest
  @CsvSource({"4, 10", "10, 11", "15, 16"})
  void resendsTheQueuesRecordsAfterTheOffsetThatRedisStillHas(long stored, long resentFrom) {
    confirmed.confirm(ID, "orders", 10, 19, 0);

    assertThat(confirmed.lost("orders", stored)).hasValue(resentFrom);
    assertThat(confirmed.expected(ID, "orders")).isEqualTo(stored < 10 ? -1 : stored);
  }

  @Test
  void resendsWhatAFailoverLostOfAQueueThatHasLongBeenWritten() {
    for (int i = 0; i < 3; i++) {
      confirmed.confirm(ID, "orders", 10L * i, 10L * i + 9, i * WINDOW);
    }

    assertThat(confirmed.lost("orders", 25L)).hasValue(26);
  }

  @Test
  void recordsStayRecentUntilAWholeWindowHasFollowedTheirs() {
    long start = 5 * WINDOW;
    confirmed.confirm(ID, "orders", 0, 9, start);
    confirmed.confirm(ID, "other", 10, 19, start + 1);
    confirmed.confirm(ID, "other", 20, 29, start + WINDOW);
    confirmed.confirm(ID, "other", 30, 39, start + 2 * WINDOW - 1);
    assertThat(nextOwner(40).lost("orders", null)).hasValue(0);

    confirmed.confirm(ID, "other", 40, 49, start + 2 * WINDOW);

    assertThat(nextOwner(50).lost("orders", null)).isEmpty();
  }

  @Test
  void resendsTheFirstRecentRecordIfItsQueueIsForgotten() {
    ConfirmedOffsets next = ConfirmedOffsets.read("redis/1 topic-0 7 7 b:8:9", 10, queue -> true);

    assertThat(next.id()).isEqualTo(ID);
    assertThat(next.lost("b", 8L)).hasValue(7);
  }

  @Test
  void expectsNothingOfAQueueThatIsUnusedOrHasNoCommittedRecord() {
    ConfirmedOffsets next =
        ConfirmedOffsets.read(
            "redis/1 topic-0 0 -1 uncommitted:10:12 unused:3:9 orders:0:2",
            10,
            queue -> !queue.equals("unused"));

    assertThat(next.queues()).containsExactly("orders");
    assertThat(next.lost("unused", null)).isEmpty();
  }

  @Test
  void aCheckpointWithoutQueuesStillSaysWhichRecordsAreRecent() {
    String checkpoint = "redis/1 topic-0 3 5";

    assertThat(confirmed.checkpoint()).as("before the first confirmation").isEmpty();
    assertThat(ConfirmedOffsets.read(checkpoint, 9, queue -> true).checkpoint())
        .isEqualTo(checkpoint);
  }
}
