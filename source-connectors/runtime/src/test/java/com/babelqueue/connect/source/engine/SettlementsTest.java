package com.babelqueue.connect.source.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.retry.RepeatedWarnings;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.ScriptedBroker;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.TestTicker;
import com.babelqueue.connect.source.offsets.DeliveryTracking;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Settlements whose connection ends between the decision and the broker's response (SOURCE-5). */
class SettlementsTest {
  private final TestTicker ticker = new TestTicker();
  private final ScriptedBroker broker = new ScriptedBroker(ticker).withSettlementThreads(2);
  private final SourceMetrics metrics = new SourceMetrics(ticker);
  private final InFlightMessages inFlight = new InFlightMessages(10, 1_000, metrics);
  private final List<Runnable> calls = new ArrayList<>();
  private final Settlements settlements =
      new Settlements(
          broker,
          calls::add,
          inFlight,
          new HeldMessages(inFlight, ticker),
          DeliveryTracking.of(
              new TestSourceConfig(TestSourceConfig.settings()), null, null, Clock.systemUTC()),
          new RepeatedWarnings(EscapingLogger.of(SettlementsTest.class), ticker),
          metrics,
          ticker);
  private InFlightMessage message;

  @BeforeEach
  void receive() throws Exception {
    broker.send("a");
    broker.open();
    message = inFlight.add(broker.receive(1, 1_000, Duration.ZERO).getFirst());
  }

  /** On RabbitMQ the same delivery tag names another message by then. */
  @Test
  void aHandleOfAnEarlierConnectionIsNeverSent() throws Exception {
    settlements.acknowledge(message);
    broker.open();

    assertThat(settlements.settleDue()).isFalse();
    assertThat(calls).isEmpty();
    assertThat(inFlight.count()).isZero();
  }

  @Test
  void aMessageThatIsBeingRequeuedIsNotAcknowledgedToo() throws Exception {
    settlements.requeue(message);
    settlements.settleAll();
    settlements.acknowledge(message);
    finishCalls();

    assertThat(broker.acceptCalls).isZero();
    assertThat(broker.released).containsExactly("a");
  }

  @Test
  void aRequeueThatHadNotBegunIsMadeOnceOverTheNextConnection() throws Exception {
    settlements.requeue(message);
    settlements.settleAll();
    settlements.awaitResponses(Duration.ZERO);
    settlements.dropClosed();
    finishCalls();

    assertThat(broker.released).containsExactly("a");
    assertThat(metrics.getSettlementFailures()).isZero();
    assertThat(inFlight.count()).isZero();
  }

  /** Its group would otherwise write it, although it is on its way back to the queue. */
  @Test
  void aFollowerThatIsToBeRequeuedIsNoLongerHeld() {
    message.held();

    settlements.requeue(message);

    assertThat(message.state()).isEqualTo(InFlightMessage.State.DECIDED);
  }

  private void finishCalls() throws Exception {
    settlements.settleAll();
    calls.forEach(Runnable::run);
    settlements.awaitResponses(Duration.ZERO);
  }
}
