package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.TaskReport.Code;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** What an operator sees of a task's state. */
class SinkEngineStateTest {
  @Test
  void anOutageShowsWithTheAgeOfWhatWaits() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.openFailures.add(BrokerException.outage("no route", null));
    walk.put(Records.of(ORDERS_0, 0, "a"));
    walk.pass(Duration.ofSeconds(60));

    assertThat(walk.metrics.getConnected()).isZero();
    assertThat(walk.metrics.getIntake()).isEqualTo("broker away");
    assertThat(walk.metrics.getLastFailure()).isEqualTo("no route");
    assertThat(walk.metrics.getOldestInFlightSeconds()).isEqualTo(60);

    walk.putAgain();
    assertThat(walk.metrics.getConnected()).isEqualTo(1);
    assertThat(walk.metrics.getIntake()).isEqualTo("receiving");
    assertThat(walk.metrics.getOldestInFlightSeconds()).isZero();
    assertThat(walk.metrics.getSettledAfterSeconds()).isEqualTo(60);
  }

  @Test
  void aNewSinkConnectsWithoutWaitingForRecords() {
    SinkWalk walk = SinkWalk.over();
    assertThat(walk.metrics.getIntake()).isEqualTo("starting");
    assertThat(walk.context.timeout).isEqualTo(NextCall.SOON.toMillis());

    walk.putAgain();

    assertThat(walk.metrics.getIntake()).isEqualTo("receiving");
    assertThat(walk.metrics.getStall()).isEqualTo("none");
  }

  @Test
  void aFullQueueShowsWithWhatIsBuffered() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.reaction = send -> send.refused("queue_full", "full");
    put(walk, ORDERS_0, 300);
    run(walk, 25);

    assertThat(walk.metrics.getIntake()).isEqualTo("blocked");
    assertThat(walk.metrics.getStall()).isEqualTo("blocked");
    assertThat(walk.metrics.report(0).code()).isEqualTo(Code.BLOCKED);
    assertThat(walk.metrics.report(0).text()).contains("queue_full");
    assertThat(walk.metrics.getBufferedRecords()).isEqualTo(300);

    walk.sender.reaction = walk.sender::confirm;
    run(walk, 60);

    assertThat(walk.metrics.getIntake()).isEqualTo("receiving");
    assertThat(walk.metrics.getStall()).isEqualTo("none");
    assertThat(walk.metrics.getBufferedRecords()).isZero();
  }

  @Test
  void partitionsThatWaitTheirTurnUnderARateLimitDoNotStall() {
    SinkWalk walk = SinkWalk.over("max.messages.per.second", "20");
    for (int number = 0; number < 6; number++) {
      TopicPartition partition = new TopicPartition("orders", number);
      put(walk.open(partition), partition, 500);
    }

    run(walk, 40);

    assertThat(walk.metrics.getSent()).isBetween(500L, 2_000L);
    assertThat(walk.metrics.getStall()).isEqualTo("none");
    assertThat(walk.context.commitRequests).as("reports of a stall").isZero();
  }

  @Test
  void aSlowDestinationDoesNotHideABlockedOne() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0, Records.INVOICES_0);
    walk.sender.reaction =
        send -> {
          if (send.message().destination().equals("orders")) {
            walk.sender.open.add(send);
          } else {
            send.refused("queue_full", "full");
          }
        };
    put(walk, ORDERS_0, 50);
    put(walk, Records.INVOICES_0, 1);

    for (int second = 0; second < 22; second++) {
      walk.sender.confirm(walk.sender.open.remove());
      run(walk, 1);
    }

    assertThat(walk.metrics.report(0).text()).contains("queue_full");
  }

  @Test
  void anUnavailableStoreIsNotBlamedOnTheBroker() {
    ScriptedStore store = new ScriptedStore();
    store.seenFails = ScriptedStore.away();
    SinkWalk walk = SinkWalk.deduplicating(store).open(ORDERS_0);
    put(walk, ORDERS_0, 1);

    run(walk, 25);

    assertThat(walk.metrics.report(0).text()).contains("idempotency store");
  }

  /** Every tenth record is errant, as many fail in Connect, and the broker confirms late. */
  @Test
  void scatteredErrorsAreNoStallWhileTheOtherRecordsAreInFlight() {
    SinkWalk walk =
        SinkWalk.reportingTo(
                (record, error) -> CompletableFuture.completedFuture(null), envelopesOnly())
            .open(ORDERS_0);
    walk.sender.reaction = walk.sender.open::add;
    walk.put(
        IntStream.range(0, 200)
            .mapToObj(n ->
                n % 10 == 9
                    ? Records.raw(ORDERS_0, n, "no envelope")
                    : Records.envelope(ORDERS_0, n, "m" + n))
            .toList());

    do {
      walk.metrics.batchEnded(0, 20, 0);
      assertThat(walk.metrics.getStall()).isEqualTo("none");
      assertThat(walk.metrics.progress().undelivered()).isZero();
      walk.sender.confirm(walk.sender.open.remove());
      walk.putAgain();
    } while (!walk.sender.open.isEmpty());
    assertThat(walk.metrics.getFaults()).isEqualTo(20);

    walk.metrics.batchEnded(200, 30, 0);
    assertThat(walk.metrics.getStall()).isEqualTo("delivers nothing");
  }

  private static void put(SinkWalk walk, TopicPartition partition, int count) {
    walk.put(
        IntStream.range(0, count)
            .mapToObj(n -> Records.envelope(partition, n, partition + "-" + n))
            .toList());
  }

  private static void run(SinkWalk walk, int seconds) {
    for (int second = 0; second < seconds; second++) {
      walk.pass(Duration.ofSeconds(1));
      walk.putAgain();
    }
  }
}
