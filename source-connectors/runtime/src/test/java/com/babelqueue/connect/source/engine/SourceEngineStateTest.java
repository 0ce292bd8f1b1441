package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.Intake;
import com.babelqueue.connect.broker.metrics.TaskReport;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestTicker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator sees of a task's state, in each situation that keeps messages from coming. */
class SourceEngineStateTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void aTaskThatReceivesSaysSoAndHowFastItIs() throws Exception {
    EngineWalk walk = EngineWalk.over("max.in.flight.messages", "50");
    walk.broker.sendMany(1);
    List<SourceRecord> records = walk.poll();
    walk.handoff.pollBegins();
    walk.pass(Duration.ofSeconds(3), SECOND);

    assertThat(walk.metrics.getConnected()).isEqualTo(1);
    assertThat(walk.metrics.getIntake()).isEqualTo("receiving");
    assertThat(walk.metrics.getSecondsSinceLastReceive()).isEqualTo(3);
    assertThat(walk.metrics.getOldestInFlightSeconds()).isEqualTo(3);
    assertThat(walk.metrics.getMaxInFlightMessages()).isEqualTo(50);

    walk.acknowledge(records);
    walk.settleDue();
    assertThat(walk.metrics.getSettledAfterSeconds()).isBetween(3.0, 4.0);
    assertThat(walk.metrics.getOldestInFlightSeconds()).isZero();
  }

  @Test
  void anOutageShowsUntilTheBrokerWorksAgain() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.walk();
    walk.broker.failOpen(BrokerException.outage("no route", null));
    walk.broker.loseSession();
    walk.handoff.pollBegins();
    walk.walk();

    assertThat(walk.metrics.getConnected()).isZero();
    assertThat(walk.metrics.getIntake()).isEqualTo("broker away");
    assertThat(walk.metrics.getLastFailure()).isNotEmpty();

    walk.pass(Duration.ofSeconds(30), SECOND);
    assertThat(walk.metrics.getConnected()).isEqualTo(1);
    assertThat(walk.metrics.getIntake()).isEqualTo("receiving");
  }

  @Test
  void whoDoesNotPollIsPausedOrWaitsForKafka() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.walk();
    walk.pass(Duration.ofSeconds(3), SECOND);
    assertThat(walk.metrics.getIntake()).isEqualTo("paused");

    walk.broker.sendMany(1);
    assertThat(walk.poll()).hasSize(1);
    walk.pass(Duration.ofSeconds(3), SECOND);
    assertThat(walk.metrics.getIntake()).isEqualTo("kafka slow");
  }

  @Test
  void aBoundThatIsReachedShows() throws Exception {
    EngineWalk walk = EngineWalk.over("max.in.flight.messages", "5");
    walk.broker.sendMany(10);
    assertThat(walk.poll()).hasSize(5);
    walk.handoff.pollBegins();
    walk.walk();

    assertThat(walk.metrics.getIntake()).isEqualTo("bound reached");
  }

  @Test
  void aTopicThatAcknowledgesNothingIsNamed() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(1);
    List<SourceRecord> records = walk.poll();
    walk.pass(Duration.ofSeconds(10), SECOND);
    assertThat(walk.metrics.stall().text()).isEmpty();
    walk.pass(Duration.ofSeconds(15), SECOND);
    assertThat(walk.metrics.stall().text()).contains(records.getFirst().topic() + ";");
    walk.pass(Duration.ofMinutes(2), SECOND);
    assertThat(walk.metrics.getSilentTopic()).isEqualTo(records.getFirst().topic());

    walk.acknowledge(records);
    walk.settleDue();
    assertThat(walk.metrics.getSilentTopic()).isEmpty();
    assertThat(walk.metrics.stall().text()).isEmpty();
  }

  @Test
  void recordsThatAreDroppedAgainAndAgainAreAStallUntilOneIsWritten() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.DROPPED_RECORDS.key(), "release");
    walk.broker.sendMany(1);
    walk.drop(walk.poll());
    walk.settleDue();
    assertThat(walk.metrics.stall().text()).as("one drop").isEmpty();

    for (int second = 0; second < 60; second++) {
      walk.ticker.advance(SECOND);
      walk.drop(walk.poll());
      walk.settleDue();
    }
    assertThat(walk.metrics.stall().text()).contains("schema registry");
    assertThat(walk.metrics.getStall()).isEqualTo("dropping");

    walk.broker.sendMany(1);
    walk.acknowledge(walk.poll());
    walk.settleDue();
    assertThat(walk.metrics.getStall()).as("only the first message still waits").isEqualTo("held");
  }

  @Test
  void dropsAreNoStallOnceTheirMessagesNoLongerReturn() {
    AtomicLong nanos = new AtomicLong();
    SourceMetrics task = new SourceMetrics(nanos::get);
    task.droppedForNow(Duration.ofMinutes(5));
    nanos.addAndGet(SECOND.toNanos() * 7);
    task.droppedForNow(SECOND);

    nanos.addAndGet(Duration.ofMinutes(4).toNanos());
    assertThat(task.stall().text()).isNotEmpty();
    nanos.addAndGet(Duration.ofMinutes(2).toNanos());
    assertThat(task.stall().text()).isEmpty();
  }

  @Test
  void onlyAnOutageThatLastsIsAStall() {
    AtomicLong nanos = new AtomicLong();
    SourceMetrics task = new SourceMetrics(nanos::get);
    BrokerException denied = BrokerException.outage("may not receive", null);
    task.lost(denied, true);
    assertThat(task.stall().text()).as("one lost connection").isEmpty();

    nanos.addAndGet(SECOND.toNanos() * 7);
    task.opened();
    assertThat(task.stall().text()).endsWith("for 7 s: may not receive");
    nanos.addAndGet(SECOND.toNanos());
    assertThat(task.stall().text()).as("a connection that lasts").isEmpty();

    task.lost(denied, true);
    assertThat(task.stall().text()).as("lost before it had worked").isNotEmpty();
    task.failed(denied);
    assertThat(task.stall().text()).as("Connect shows a failure").isEmpty();
  }

  @Test
  void asMuchIsReadAheadAsConnectTakesInAMoment() throws Exception {
    EngineWalk walk = EngineWalk.over(SourceConfig.MAX_BATCH_RECORDS.key(), "10");
    walk.broker.sendMany(500);
    int taken = 0;
    while (taken < 50) {
      taken += walk.poll().size();
    }
    assertThat(walk.handoff.size()).isLessThanOrEqualTo(10);

    walk.pass(Duration.ofMillis(200), Duration.ofMillis(200));

    assertThat(walk.handoff.size()).isEqualTo(taken);
  }

  @Test
  void namesATaskThatOnlyDeadLetters() throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly());
    for (int i = 0; i < 10; i++) {
      assertThat(TaskStalls.report(0, walk.metrics).code()).isEqualTo(TaskReport.Code.OK);
      walk.broker.send("no envelope");
      walk.acknowledge(walk.poll());
      walk.settleDue();
    }
    assertThat(TaskStalls.report(0, walk.metrics).code())
        .isEqualTo(TaskReport.Code.DELIVERS_NOTHING);
    assertThat(walk.metrics.stall().text()).contains("the reason malformed_json (");
    walk.broker.sendMany(1);
    walk.acknowledge(walk.poll());
    walk.settleDue();
    assertThat(TaskStalls.report(0, walk.metrics).code()).isEqualTo(TaskReport.Code.OK);
  }

  /** Every tenth message is poison, and Kafka confirms the others first or last. */
  @ParameterizedTest
  @CsvSource({"dead-letter, true", "dead-letter, false", "reject, false"})
  void scatteredPoisonIsNoStallInAnyOrderOfConfirmations(String policy, boolean deliveriesFirst)
      throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly("poison.policy", policy));
    for (int i = 0; i < 200; i++) {
      walk.broker.send(i % 10 == 9 ? "no envelope" : TestEnvelopes.numbered(i));
    }
    List<SourceRecord> records = new ArrayList<>(walk.poll());
    records.addAll(walk.poll());
    String topic = records.getFirst().topic();

    for (boolean deliveries : List.of(deliveriesFirst, !deliveriesFirst)) {
      walk.acknowledge(
          records.stream().filter(record -> record.topic().equals(topic) == deliveries).toList());
      walk.settleDue();
      assertThat(walk.metrics.getStall()).isEqualTo("none");
      assertThat(walk.metrics.progress().undelivered()).isZero();
    }
    assertThat(walk.metrics.getDeadLettered() + walk.metrics.getRejectedErrors()).isEqualTo(20);
  }

  @Test
  void messagesThatAFilterRejectsAreNoErrors() throws Exception {
    EngineWalk walk = EngineWalk.over("dropped.records", "reject");
    walk.broker.sendMany(12);
    walk.drop(walk.poll());
    walk.settleDue();
    walk.settleDue();

    assertThat(walk.metrics.getRejected()).isEqualTo(12);
    assertThat(walk.metrics.getRejectedErrors()).isZero();
    assertThat(walk.metrics.getStall()).isEqualTo("none");
  }

  @Test
  void warnsOnceOfTransformsThatDropEverythingAndCallsThatNoStall() throws Exception {
    EngineWalk walk = EngineWalk.over();
    try (LogCapture log = LogCapture.of("has passed no message")) {
      for (int dropped : List.of(19, 181, 1)) {
        walk.broker.sendMany(dropped);
        walk.drop(walk.poll());
        walk.settleDue();
        assertThat(TaskStalls.report(0, walk.metrics).isWarning()).isEqualTo(dropped != 19);
      }
      assertThat(log.lines()).singleElement().asString().contains("WARN", "dropped 200;");
    }
    assertThat(TaskStalls.report(0, walk.metrics).text())
        .contains("dropped 201;", "preview")
        .doesNotContain("stop");
    assertThat(walk.metrics.getStall()).isEqualTo("none");

    walk.broker.sendMany(1);
    walk.acknowledge(walk.poll());
    walk.settleDue();
    assertThat(TaskStalls.report(0, walk.metrics).text()).isEmpty();
  }

  @Test
  void aRecordThatKafkaHasYetToAcknowledgeHasPassedTheFilter() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(100);
    walk.drop(walk.poll().subList(1, 100));
    walk.settleDue();

    assertThat(walk.metrics.getDropped()).isEqualTo(99);
    assertThat(TaskStalls.report(0, walk.metrics).text()).isEmpty();
  }

  @Test
  void namesAHeldMessage() throws Exception {
    EngineWalk walk = EngineWalk.over("max.record.bytes", "3000");
    walk.broker.send(TestEnvelopes.numbered(0) + " ".repeat(3_000));
    walk.poll();
    walk.pass(Duration.ofSeconds(5), SECOND);
    assertThat(TaskStalls.report(0, walk.metrics).code()).isEqualTo(TaskReport.Code.HELD);
  }

  @Test
  void aRefusedLookupMakesTheDepthUnknownUntilOneSucceeds() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.poll();
    AtomicLong depth = new AtomicLong(3);
    DepthCheck lookup =
        () -> {
          long now = depth.get();
          if (now < 0) {
            throw BrokerException.misconfigured("user", "may not see the depth", null);
          }
          return Map.of("q", now);
        };
    QueueDepths depths =
        new QueueDepths(
            Duration.ofMillis(5),
            () -> QueueDepthsTest.reading("q"),
            config -> lookup,
            walk.metrics,
            _ -> {});
    try {
      for (long next : new long[] {3, -1, 4}) {
        depth.set(next);
        Await.until(
            "the depth is " + next, Duration.ofMinutes(1), () -> walk.metrics.depth() == next);
      }
    } finally {
      depths.close();
    }
  }

  @Test
  void namesMessagesThatWaitOnlyOnceTheyHaveBeenSeenTwice() {
    TestTicker ticker = new TestTicker();
    SourceMetrics task = new SourceMetrics(ticker);
    for (TaskReport.Code code : List.of(TaskReport.Code.OK, TaskReport.Code.NOT_RECEIVING)) {
      task.depths(Map.of("a", 3L, "b", 4L));
      ticker.advance(Duration.ofMinutes(5));
      assertThat(TaskStalls.report(0, task).code()).isEqualTo(code);
    }
    assertThat(task.getWaitingMessages()).isEqualTo(7);
    assertThat(task.getStall()).isEqualTo("not receiving");

    task.connected(true);
    task.intake(Intake.PAUSED);
    assertThat(task.getStall()).isEqualTo("none");
  }

  @Test
  void anUnavailableStoreIsAStall() {
    TestTicker ticker = new TestTicker();
    SourceMetrics task = new SourceMetrics(ticker);
    task.connected(true);
    task.intake(Intake.STORE_AWAY);
    task.oldest(task.now());
    assertThat(task.getStall()).isEqualTo("none");

    ticker.advance(Duration.ofSeconds(20));

    assertThat(task.getStall()).isEqualTo("blocked");
    assertThat(TaskStalls.report(0, task).text()).contains("idempotency store");
  }
}
