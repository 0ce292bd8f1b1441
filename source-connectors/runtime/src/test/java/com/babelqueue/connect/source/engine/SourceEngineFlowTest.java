package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestTicker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** Bounds, pauses, order and batches (SOURCE-3 to SOURCE-6). */
class SourceEngineFlowTest {
  private static final Duration LOCK = Duration.ofSeconds(30);

  @Test
  void nothingIsReceivedWhilePausedAndLocksAreKept() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withLock(LOCK));
    walk.broker.sendMany(2);
    walk.poll();
    walk.pass(RecordHandoff.POLL_LEASE, RecordHandoff.POLL_LEASE);
    int receiveCalls = walk.broker.receiveCalls;
    walk.broker.sendMany(10);

    walk.pass(LOCK.multipliedBy(3), Duration.ofSeconds(1));

    assertThat(walk.broker.receiveCalls).isEqualTo(receiveCalls);
    assertThat(walk.broker.throttles).isEqualTo(1);
    assertThat(walk.broker.readyCount()).isEqualTo(10);
    assertThat(walk.broker.unackedCount()).as("locks still held").isEqualTo(2);
    assertThat(walk.poll()).as("resumes with the next poll").hasSize(10);
  }

  @Test
  void whatComesInLateDuringAPauseKeepsItsLockToo() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withLock(LOCK));
    walk.poll();
    walk.pass(RecordHandoff.POLL_LEASE.multipliedBy(2), RecordHandoff.POLL_LEASE);
    walk.broker.sendMany(2);
    walk.broker.bringLate(2);

    walk.pass(LOCK.multipliedBy(3), Duration.ofSeconds(1));

    assertThat(walk.broker.unackedCount()).as("locks still held").isEqualTo(2);
    assertThat(walk.poll()).hasSize(2);
  }

  @Test
  void whatComesInWithoutRoomForItKeepsItsLockToo() throws Exception {
    TestTicker ticker = new TestTicker();
    ScriptedBroker broker = new ScriptedBroker(ticker).withLock(LOCK);
    EngineWalk walk =
        new EngineWalk(ticker, broker, SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "2");
    broker.sendMany(3);
    walk.poll();
    walk.handoff.pollBegins();
    broker.bringLate(1);

    walk.pass(LOCK.multipliedBy(3), Duration.ofSeconds(1));

    assertThat(broker.unackedCount()).as("locks still held").isEqualTo(3);
    assertThat(walk.poll()).hasSize(1);
  }

  /** As in any short outage; the broker keeps the messages for their handles. */
  @Test
  void oneRenewalInVainLosesNoLock() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withLock(LOCK));
    walk.broker.keepEpoch();
    walk.broker.sendMany(2);
    walk.poll();
    walk.broker.failCall(BrokerException.outage("no answer", null));

    // The engine does not look at the very moment.
    walk.pass(LOCK.multipliedBy(3), Duration.ofSeconds(4));

    assertThat(walk.broker.unackedCount()).as("locks still held").isEqualTo(2);
    assertThat(walk.metrics.getLocksLost()).isZero();
  }

  @Test
  void aLostLockIsNotRenewedForEver() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withLock(LOCK));
    walk.broker.sendMany(2);
    walk.poll();
    // A pause of the whole process: the locks end before anybody can renew them.
    ticker.advance(LOCK.multipliedBy(2));
    assertThat(walk.broker.unackedCount()).isZero();

    walk.pass(LOCK.multipliedBy(10), Duration.ofSeconds(1));

    assertThat(walk.metrics.getLocksLost()).as("failed renewals of two locks").isEqualTo(4);
    assertThat(walk.metrics.getLocksRenewed()).isZero();
  }

  @Test
  void acksThatComeWhilePausedAreSettled() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(2);
    List<SourceRecord> records = walk.poll();
    walk.pass(RecordHandoff.POLL_LEASE.multipliedBy(2), RecordHandoff.POLL_LEASE);

    walk.acknowledge(records);
    walk.settleDue();

    assertThat(walk.broker.settled).hasSize(2);
  }

  @Test
  void noMoreThanTheMessageBoundIsInFlight() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "5");
    walk.broker.sendMany(20);

    List<SourceRecord> records = walk.poll();
    walk.poll();

    assertThat(walk.broker.unackedCount()).isEqualTo(5);
    walk.acknowledge(records.subList(0, 2));
    walk.settleDue();
    assertThat(walk.poll()).as("only freed slots are filled").hasSize(2);
    assertThat(walk.broker.unackedCount()).isEqualTo(5);
  }

  @Test
  void noMoreThanTheByteBoundIsAskedFor() throws Exception {
    EngineWalk walk =
        EngineWalk.over(
            SourceConfig.MAX_IN_FLIGHT_BYTES.key(),
            "2048",
            SourceConfig.MAX_BATCH_RECORDS.key(),
            "1");
    walk.broker.sendMany(20);

    List<SourceRecord> records = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      records.addAll(walk.poll());
      // So slowly that one is asked for at a time: this broker ignores the bytes that it is told.
      walk.pass(Duration.ofMillis(200), Duration.ofMillis(200));
    }

    long size = ((byte[]) records.getFirst().value()).length;
    long bound = 2048 / size + 1;
    assertThat(records).hasSize((int) bound);
    walk.acknowledge(records);
    walk.settleDue();
    assertThat(walk.poll()).isNotEmpty();
  }

  @Test
  void theReadAheadIsOneBatch() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_BATCH_RECORDS.key(), "3");
    walk.broker.sendMany(20);
    walk.handoff.pollBegins();

    walk.walk();

    assertThat(walk.handoff.size()).isEqualTo(3);
    assertThat(walk.broker.unackedCount()).isEqualTo(3);
  }

  @Test
  void theReadAheadDoublesWithEachPollThatTakesAll() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_BATCH_RECORDS.key(), "3");
    walk.broker.sendMany(100);

    assertThat(List.of(walk.poll(), walk.poll(), walk.poll(), walk.poll()))
        .extracting(List::size)
        .containsExactly(3, 3, 6, 12);
  }

  @Test
  void orderIsTheBrokers() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "7");
    walk.broker.sendMany(50);
    List<String> expected = walk.broker.readyBodies();

    List<String> seen = new ArrayList<>();
    while (seen.size() < 50) {
      List<SourceRecord> records = walk.poll();
      seen.addAll(EngineWalk.bodies(records));
      walk.acknowledge(records);
      walk.settleDue();
    }

    assertThat(seen).isEqualTo(expected);
  }

  @Test
  void theEngineIsWokenForTheFirstOutcomeAndForWhatABatchLacks() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withSettlementBatch(10));
    walk.broker.sendMany(20);
    List<SourceRecord> records = walk.poll();
    walk.pass(RecordHandoff.POLL_LEASE.multipliedBy(2), RecordHandoff.POLL_LEASE);

    assertThat(walk.wakes(records.subList(0, 4))).containsExactly(true, false, false, false);
    walk.walkUntilItWaits();
    assertThat(walk.wakes(records.subList(4, 10)))
        .containsExactly(false, false, false, false, false, true);
    walk.walkUntilItWaits();
    assertThat(walk.broker.settled).hasSize(10);
  }

  @Test
  void manyThatAreReceivedAtOnceKeepTheirOrder() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(450);
    List<String> expected = walk.broker.readyBodies();

    List<SourceRecord> records = walk.poll();

    assertThat(EngineWalk.bodies(records)).isEqualTo(expected);
  }

  @Test
  void incompleteBatchesWaitForMoreButNotForLong() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withSettlementBatch(10));
    walk.broker.sendMany(12);
    List<SourceRecord> records = walk.poll();

    walk.acknowledge(records.subList(0, 1));
    walk.walk();
    assertThat(walk.broker.settled).as("one of ten waits").isEmpty();

    walk.settleDue();
    assertThat(walk.broker.settled).hasSize(1);
    walk.acknowledge(records.subList(1, 11));
    walk.walk();
    assertThat(walk.broker.settled).as("a full batch goes at once").hasSize(11);
    walk.acknowledge(records.subList(11, 12));
    walk.walk();
    assertThat(walk.broker.settled)
        .as("the last one in flight has nothing to wait for")
        .hasSize(12);
  }

  @Test
  void slotsThatASettlementFreesAreFilledBeforeTheEngineWaits() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "5");
    walk.broker.sendMany(10);
    List<SourceRecord> records = walk.poll();
    walk.handoff.pollBegins();
    walk.walkUntilItWaits();

    walk.acknowledge(records);
    walk.walkUntilItWaits();

    assertThat(walk.broker.settled).hasSize(5);
    assertThat(walk.handoff.size()).as("nobody else would wake the engine").isEqualTo(5);
  }

  @Test
  void whatIsAcknowledgedDuringASettlementIsSeenBeforeTheEngineWaits() throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = new EngineWalk(ticker, new ScriptedBroker(ticker).withSettlementBatch(10));
    walk.broker.sendMany(5);
    List<SourceRecord> records = walk.poll();
    walk.pass(RecordHandoff.POLL_LEASE.multipliedBy(2), RecordHandoff.POLL_LEASE);
    walk.acknowledge(records.subList(0, 1));
    walk.walkUntilItWaits();
    walk.broker.whileSettling(() -> walk.acknowledge(records.subList(1, 2)));

    ticker.advance(Settlements.LINGER);
    Duration wait = walk.walkUntilItWaits();

    assertThat(walk.broker.settled).hasSize(1);
    assertThat(wait).as("until the second goes").isLessThanOrEqualTo(Settlements.LINGER);
  }

  /** Some clients requeue their prefetch when they are suspended, which costs it a delivery. */
  @Test
  void aLimitThatIsUsedUpDoesNotSuspendTheReceiver() throws Exception {
    EngineWalk walk = EngineWalk.over("max.in.flight.bytes", "1024");
    walk.handoff.pollBegins();
    walk.broker.sendMany(50);

    walk.walk();

    assertThat(walk.metrics.getInFlightBytes()).isGreaterThanOrEqualTo(1024);
    assertThat(walk.broker.suspends + walk.broker.throttles).isZero();
  }
}
