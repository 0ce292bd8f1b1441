package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.Records.ORDERS_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rare branches that decide whether an offset is committed (SINK-1). */
class CommitGuardsTest {
  private final Losses losses = new Losses();
  private final ScriptedKafka kafka = new ScriptedKafka();

  @Test
  void theOffsetReturnsToWhatTheBrokerHasLost() {
    SinkWalk walk = SinkWalk.detecting(losses).open(ORDERS_0);
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    losses.lost.put(ORDERS_0, 1L);

    walk.put(Records.of(ORDERS_0, 2, "c"));

    assertThat(walk.context.seeks).isEqualTo(Map.of(ORDERS_0, 1L));
    assertThat(walk.committable(ORDERS_0)).isOne();
    assertThat(walk.sender.holds).containsExactly("orders:a", "orders:b");
  }

  @Test
  void nothingIsCommittedWithoutItsCheckpoint() {
    SinkWalk walk = SinkWalk.detecting(losses).open(ORDERS_0);
    var position = Map.of(ORDERS_0, new OffsetAndMetadata(0));
    assertThat(walk.engine.preCommit(position).get(ORDERS_0).metadata()).endsWith(" checkpoint");

    losses.checkpoints.clear();

    assertThat(walk.engine.preCommit(position)).isEmpty();
  }

  @Test
  void aMessageThatMayGoUnroutedIsCommitted() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.reaction = Send::unrouted;

    walk.put(Records.of(ORDERS_0, 0, "a"));

    assertThat(walk.committable(ORDERS_0)).isOne();
  }

  @Test
  void aClientThatFailsOnItsResponsesCommitsNothing() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.reading =
        () -> {
          throw new IllegalStateException("garbled");
        };
    walk.put(Records.of(ORDERS_0, 0, "a"));
    assertThat(walk.committable(ORDERS_0)).isZero();

    walk.sender.reading = null;
    walk.pass(Duration.ofSeconds(5));
    walk.putAgain();

    assertThat(walk.sender.holds).containsExactly("orders:a");
  }

  @Test
  void anInterruptedWaitForADeadLetterCommitsNothing() {
    SinkWalk walk =
        SinkWalk.reportingTo(
                (record, error) -> new CompletableFuture<>(),
                "errors.tolerance",
                "all",
                "errors.deadletterqueue.topic.name",
                "dead")
            .open(ORDERS_0);
    walk.sender.reaction = send -> send.rejected("too_large", "no");
    walk.put(Records.of(ORDERS_0, 0, "a"));

    Thread.currentThread().interrupt();
    long committed = walk.committable(ORDERS_0);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(committed).isZero();
  }

  @Test
  void underExactlyOnceOnlyItsOwnRevocationEndsTheWaitForADeadLetter() {
    kafka.mute = true;
    SinkWalk walk =
        SinkWalk.writingTo(kafka, "delivery.guarantee", "exactly-once")
            .open(ORDERS_0, ORDERS_1, Records.INVOICES_0);
    walk.sender.script("a", send -> send.rejected("too_large", "no"));
    walk.put(Records.of(ORDERS_0, 0, "a"));
    walk.put(Records.of(ORDERS_0, 1, "b"));
    walk.close(Records.INVOICES_0);
    walk.put(Records.of(ORDERS_1, 0, "x"));
    assertThat(walk.sender.holds).isEmpty();

    assertThat(walk.close(ORDERS_0)).isZero();
    walk.putAgain();

    assertThat(walk.sender.holds).containsExactly("orders:x");
  }

  @Test
  void aDeadLetterIsCommittedAfterAnotherPartitionWasRevoked() {
    kafka.mute = true;
    SinkWalk walk =
        SinkWalk.writingTo(kafka, "delivery.guarantee", "exactly-once").open(ORDERS_0, ORDERS_1);
    walk.sender.script("a", send -> send.rejected("too_large", "no"));
    walk.put(Records.of(ORDERS_0, 0, "a"));
    walk.close(ORDERS_1);

    kafka.acknowledge();
    walk.put(Records.of(ORDERS_0, 1, "b"));

    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResendDoesNotWaitForAnAttemptThatWasRejected(boolean revoked) {
    SinkWalk walk = SinkWalk.writingTo(kafka).open(ORDERS_0, ORDERS_1);
    walk.sender.script("x", walk.sender.open::add);
    walk.put(Records.of(ORDERS_1, 0, "x"));
    if (revoked) {
      walk.close(ORDERS_1);
    }
    walk.sender.open.remove().rejected("too_large", "no");
    walk.sender.script("a", send -> send.retry("throttled"));
    walk.put(Records.of(ORDERS_0, 0, "a"));

    walk.pass(Duration.ofSeconds(5));
    walk.putAgain();

    assertThat(walk.committable(ORDERS_0)).isOne();
  }

  @Test
  void aRecordWhoseDestinationStaysThrottledIsCommittedOnceItsRetryTopicHasIt() {
    kafka.mute = true;
    SinkWalk walk =
        SinkWalk.writingTo(
                kafka,
                TestSinkConfig.DESTINATION,
                "${header.to}",
                TestSinkConfig.ALLOWED,
                "*",
                "message.format",
                "raw",
                "retry.tiers",
                "5s",
                "refused.timeout.ms",
                "10000")
            .open(ORDERS_0);
    walk.sender.reaction =
        send -> {
          if (send.origin().offset() == 0) {
            send.retry("throttled");
          } else {
            send.sent();
          }
        };
    for (int offset = 0; offset < 6; offset++) {
      List<SinkRecord> records = Records.of(ORDERS_0, offset, "m" + offset);
      records.getFirst().headers().addString("to", offset == 0 ? "throttled" : "free");
      walk.put(records);
      walk.pass(Duration.ofSeconds(4));
    }
    assertThat(walk.committable(ORDERS_0)).isZero();

    kafka.acknowledge();
    walk.putAgain();

    assertThat(kafka.topics()).containsExactly("orders.retry.1");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(6);
  }

  @Test
  void aCommitByCountWaitsOnlyBriefly() {
    SinkWalk walk = withACommitDueAndOneUnconfirmed();
    long start = walk.metrics.now();

    assertThat(walk.committable(ORDERS_0)).isEqualTo(SinkEngine.RECORDS_PER_COMMIT);
    assertThat(Duration.ofNanos(walk.metrics.now() - start)).isEqualTo(SinkEngine.PUT_WAIT);
  }

  @Test
  void aStopWaitsForConfirmationsEvenIfACommitByCountIsDue() {
    SinkWalk walk = withACommitDueAndOneUnconfirmed();
    int waits = walk.waits;
    walk.whileWaiting =
        () -> {
          if (walk.waits > waits) {
            walk.sender.confirmOpen();
          }
        };

    assertThat(walk.close(ORDERS_0)).isEqualTo(SinkEngine.RECORDS_PER_COMMIT + 1);
  }

  @Test
  void aStopCommitsNoUnconfirmedMessageAndWaitsNoLongerThanAnyOther() {
    SinkWalk walk = withACommitDueAndOneUnconfirmed();
    long start = walk.metrics.now();

    assertThat(walk.close(ORDERS_0)).isEqualTo(SinkEngine.RECORDS_PER_COMMIT);
    assertThat(Duration.ofNanos(walk.metrics.now() - start)).isEqualTo(SinkEngine.COMMIT_WAIT);
  }

  /** Connect closes a lost partition without a commit. */
  @Test
  void aLostPartitionIsClosedWithoutAWait() {
    SinkWalk walk = withACommitDueAndOneUnconfirmed();
    walk.committable(ORDERS_0);
    walk.putAgain();
    int waits = walk.waits;

    walk.engine.close(List.of(ORDERS_0));

    assertThat(walk.waits).isEqualTo(waits);
  }

  private static SinkWalk withACommitDueAndOneUnconfirmed() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    for (int offset = 0; offset < SinkEngine.RECORDS_PER_COMMIT; offset++) {
      walk.put(Records.of(ORDERS_0, offset, "m" + offset));
    }
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, SinkEngine.RECORDS_PER_COMMIT, "slow"));
    return walk;
  }

  static final class Losses implements LossDetection {
    final Map<TopicPartition, Long> lost = new HashMap<>();
    final Map<TopicPartition, String> checkpoints = new HashMap<>();

    @Override
    public void assigned(Collection<TopicPartition> partitions) {
      partitions.forEach(partition -> checkpoints.put(partition, "checkpoint"));
    }

    @Override
    public Map<TopicPartition, Long> findLost() {
      Map<TopicPartition, Long> found = Map.copyOf(lost);
      lost.clear();
      return found;
    }

    @Override
    public String checkpoint(TopicPartition partition) {
      return checkpoints.get(partition);
    }
  }
}
