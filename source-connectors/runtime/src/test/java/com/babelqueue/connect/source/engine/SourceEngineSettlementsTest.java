package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestTicker;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing waits for the answer to a settlement, and every answer counts (SOURCE-3, SOURCE-5). */
@Timeout(60)
class SourceEngineSettlementsTest {
  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker).withSettlementThreads(2);

  @Test
  void messagesAreReceivedWhileTheBrokerIsToldOfOthers() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.sendMany(3);
    walk.acknowledge(walk.poll());
    walk.settleDue();
    assertThat(walk.settlers).as("calls under way").isNotEmpty();
    broker.sendMany(4);

    assertThat(walk.poll()).hasSize(4);
    assertThat(broker.settled).isEmpty();

    answerAll(walk);
    assertThat(broker.settled).hasSize(3);
    assertThat(walk.metrics.getSettled()).isEqualTo(3);
  }

  @Test
  void aSlotStaysTakenUntilTheBrokerHasAnswered() throws Exception {
    EngineWalk walk =
        new EngineWalk(ticker, broker, SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(), "5");
    broker.sendMany(10);
    walk.acknowledge(walk.poll());
    walk.settleDue();

    assertThat(walk.poll()).isEmpty();
    assertThat(walk.metrics.getInFlightMessages()).isEqualTo(5);

    answerAll(walk);
    assertThat(walk.poll()).hasSize(5);
  }

  @Test
  void whatComesWhileAllCallsAreUnderWayGoesTogetherAfterwards() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.sendMany(30);
    List<SourceRecord> records = walk.poll();
    for (SourceRecord record : records) {
      walk.acknowledge(List.of(record));
      walk.settleDue();
    }
    assertThat(walk.settlers).hasSize(2);

    answerAll(walk);

    assertThat(broker.settled).hasSize(30);
    assertThat(broker.acceptCalls).as("two, then eight full batches in each").isEqualTo(2 + 4);
  }

  @Test
  void aMessageThatCannotBeRejectedIsRequeuedLessAndLessOften() throws Exception {
    EngineWalk walk =
        new EngineWalk(ticker, broker, envelopesOnly(SourceConfig.POISON_POLICY.key(), "reject"));
    walk.answersAtOnce = true;
    broker.cannotReject = true;
    broker.send("poison");
    Duration step = Duration.ofMillis(100);

    for (int requeues = 0; requeues < 3; requeues++) {
      walk.poll();
      walk.pass(HeldMessages.FIRST_DELAY.multipliedBy(1L << requeues).minus(step), step);
      assertThat(broker.released).hasSize(requeues);
      assertThat(walk.metrics.getInFlightMessages()).as("held within the limits").isEqualTo(1);

      walk.pass(step.multipliedBy(3), step);
      assertThat(broker.released).hasSize(requeues + 1);
    }
    broker.cannotReject = false;
    walk.poll();
    walk.settleDue();

    assertThat(broker.rejected).containsExactly("poison");
    assertThat(walk.metrics.getInFlightMessages()).isZero();
    assertThat(walk.metrics.getInFlightBytes()).isZero();
  }

  @Test
  void aCallThatFailsIsCountedAndEndsTheConnection() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.keepEpoch();
    broker.sendMany(2);
    walk.acknowledge(walk.poll());
    walk.settleDue();
    broker.failCall(BrokerException.outage("no answer", null));

    answerAll(walk);
    walk.pass(Duration.ofSeconds(1), Duration.ofMillis(100));

    assertThat(walk.metrics.getSettlementFailures()).isEqualTo(2);
    assertThat(walk.metrics.getInFlightMessages()).isZero();
    assertThat(broker.opens).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  void aReconnectDoesNotWaitForEverAndAnAnswerAfterItChangesNothing() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.keepEpoch();
    broker.sendMany(1);
    walk.acknowledge(walk.poll());
    walk.settleDue();
    broker.loseSession();
    // Within the call, so that the engine finds it begun and unanswered.
    broker.whileSettling(() -> assertThatCode(walk::poll).doesNotThrowAnyException());

    walk.answer(1);
    Thread.interrupted();
    assertThat(walk.metrics.getSettlementFailures()).as("no answer").isEqualTo(1);
    ticker.advance(Duration.ofSeconds(1));

    assertThat(walk.poll()).as("the broker delivers again").hasSize(1);
    assertThat(walk.metrics.getSettlementFailures()).isEqualTo(1);
    assertThat(walk.metrics.getInFlightMessages()).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void aCallThatHadNotBegunAtAStopCountsAsFailed() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.sendMany(3);
    walk.acknowledge(walk.poll());
    walk.settleDue();

    walk.engine.shutDown();

    assertThat(broker.settled).isEmpty();
    assertThat(walk.metrics.getSettlementFailures()).isEqualTo(3);
  }

  /** Redis would keep the message for this task, which would never hear of it again. */
  @Test
  @Tag("slow")
  void aCallThatHadNotBegunAtAReconnectIsMadeAfterIt() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.keepEpoch();
    broker.sendMany(1);
    List<SourceRecord> records = walk.poll();
    walk.acknowledge(records);
    walk.settleDue();
    broker.whileReceiving(() -> {
      throw BrokerException.outage("the connection is lost", null);
    });
    walk.poll();
    broker.whileReceiving(() -> {});

    walk.pass(Duration.ofSeconds(1), Duration.ofMillis(100));
    answerAll(walk);

    assertThat(broker.opens).isEqualTo(2);
    assertThat(broker.settled).isEqualTo(EngineWalk.bodies(records));
    assertThat(broker.acceptCalls).isEqualTo(1);
    assertThat(walk.metrics.getSettlementFailures()).isZero();
    assertThat(walk.metrics.getInFlightMessages()).isZero();
    assertThat(walk.metrics.getInFlightBytes()).isZero();
  }

  @Test
  void aStopWaitsUntilAllIsSettledOrHandedBack() throws Exception {
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.sendMany(6);
    List<SourceRecord> records = walk.poll();
    walk.acknowledge(records.subList(0, 4));
    Thread settler =
        new Thread(() -> {
          try {
            while (true) {
              walk.settlers.take().run();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    settler.start();

    walk.engine.shutDown();
    settler.interrupt();

    assertThat(broker.settledBodies()).isEqualTo(EngineWalk.bodies(records.subList(0, 4)));
    assertThat(broker.readyBodies()).isEqualTo(EngineWalk.bodies(records.subList(4, 6)));
    assertThat(walk.metrics.getReleased()).isEqualTo(2);
  }

  @Test
  void eachQueueHasBatchesOfItsOwnWhereTheBrokerWantsThat() throws Exception {
    Duration linger = Duration.ofMillis(500);
    broker.withSettlementThreads(0).withSettlementBatch(10).withQueueLinger(linger);
    EngineWalk walk = new EngineWalk(ticker, broker);
    broker.sendMany(1);
    assertThat(walk.poll()).as("so that more may come").hasSize(1);
    for (String queue : List.of("-a", "-b", "-c", "-d", "-e", "-f")) {
      broker.nameEnd = queue;
      broker.sendMany(queue.equals("-a") ? 11 : 3);
      walk.acknowledge(walk.poll());
    }
    walk.settleDue();
    assertThat(broker.settled).as("of the queue that has a full batch").hasSize(10);

    ticker.advance(linger);
    walk.walk();

    assertThat(broker.settled).hasSize(26);
    assertThat(broker.acceptCalls).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource({"10, 3", "100, 21"})
  void aSteadyTrickleFillsBatchesAndALoneMessageIsAcknowledgedAtOnce(int millisApart, int calls)
      throws Exception {
    broker.withSettlementThreads(0).withSettlementBatch(10).withQueueLinger(Duration.ofMillis(200));
    EngineWalk walk = new EngineWalk(ticker, broker);

    for (int i = 0; i < 21; i++) {
      broker.sendMany(1);
      walk.acknowledge(walk.poll());
      walk.walk();
      ticker.advance(Duration.ofMillis(millisApart));
    }

    assertThat(broker.settled).hasSize(21);
    assertThat(broker.acceptCalls).isEqualTo(calls);
  }

  @Test
  void aTrickleThatFillsNoBatchStillSharesCalls() throws Exception {
    broker.withSettlementThreads(0).withSettlementBatch(10).withQueueLinger(Duration.ofMillis(500));
    EngineWalk walk = new EngineWalk(ticker, broker);

    for (int i = 0; i < 21; i++) {
      broker.sendMany(1);
      walk.acknowledge(walk.poll());
      walk.walk();
      ticker.advance(Duration.ofMillis(100));
    }
    walk.walk();

    assertThat(broker.settled).hasSize(21);
    assertThat(broker.acceptCalls).isEqualTo(5);
  }

  /** Ends calls until the engine begins no more. */
  private static void answerAll(EngineWalk walk) throws InterruptedException {
    while (!walk.settlers.isEmpty()) {
      for (Runnable call = walk.settlers.poll(); call != null; call = walk.settlers.poll()) {
        call.run();
      }
      walk.settleDue();
    }
  }
}
