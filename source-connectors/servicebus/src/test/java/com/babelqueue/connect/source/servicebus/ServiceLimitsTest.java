package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.source.servicebus.OpenReceiver.LIMIT;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.SettableClock;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The receiver under what Azure does to connections, links and busy namespaces. */
@SystemTest
class ServiceLimitsTest {
  private static final EntityOptions PLAIN =
      EntityOptions.standard().withLockDuration(Duration.ofMinutes(5));
  private static final String TIMEOUT = "servicebus.operation.timeout.ms";

  private final SettableClock clock = new SettableClock();
  private ServiceBusEmulator emulator;
  @AutoClose private ServiceBusTestBroker broker;

  @Test
  void locksThatAreLostWithTheConnectionAreReportedAndTheirMessagesComeAgain() throws Exception {
    start(Tier.PREMIUM, PLAIN, 3);
    try (OpenReceiver receiver = OpenReceiver.of(clock, broker, "orders")) {
      List<Delivery> held = receiver.receiveAll(2);

      emulator.dropConnections();

      assertThat(receiver.get().accept(receiver.receiveAll(1))).isEmpty();
      assertThat(receiver.get().accept(held))
          .extracting(Unsettled::reason)
          .containsExactly("MESSAGE_LOCK_LOST", "MESSAGE_LOCK_LOST");
      clock.advance(Duration.ofMinutes(6));
      assertThat(receiver.receiveAll(2)).extracting(OpenReceiver::body).isEqualTo(bodies(2));
    }
  }

  @Test
  void locksThatOutliveTheConnectionAreUsedAndReceivingGoesOn() throws Exception {
    start(Tier.PREMIUM, PLAIN, 3);
    emulator.keepLocksOfLostConnections();
    try (OpenReceiver receiver = OpenReceiver.of(clock, broker, "orders")) {
      List<Delivery> held = receiver.receiveAll(2);

      emulator.dropConnections();

      assertThat(receiver.receiveAll(1)).extracting(OpenReceiver::body).containsExactly("body-2");
      assertThat(receiver.get().accept(held)).isEmpty();
      assertThat(emulator.depth("orders")).isEqualTo(1);
    }
  }

  @Test
  void renewalsKeepTheLinkOpenWhileKafkaIsAwayForAQuarterOfAnHour() throws Exception {
    start(Tier.PREMIUM, PLAIN, 1);
    try (OpenReceiver receiver = OpenReceiver.of(clock, broker, "orders", TIMEOUT, "30000")) {
      List<Delivery> held = receiver.receiveAll(1);

      for (int i = 0; i < 4; i++) {
        clock.advance(Duration.ofMinutes(4));
        assertThat(receiver.get().renew(held)).isEmpty();
      }

      assertThat(emulator.detached()).isZero();
      assertThat(receiver.get().accept(held)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatUsedUpTheQuotaIsSettledInTheNextSecond(boolean sessions) throws Exception {
    start(Tier.STANDARD, sessions ? PLAIN.withSessions() : PLAIN, 1_000);
    try (OpenReceiver receiver = OpenReceiver.of(clock, broker, "orders", TIMEOUT, "30000")) {
      List<Delivery> all = receiver.receiveWithRoom(1_000);
      int connections = emulator.connectionsOpened();
      FutureTask<List<Unsettled>> settling =
          new FutureTask<>(() -> receiver.get().accept(all.subList(0, 100)));

      new Thread(settling).start();
      Await.until("settlements are throttled", LIMIT, () -> emulator.throttled() >= 200);
      clock.advance(Duration.ofSeconds(1));

      assertThat(settling.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEmpty();
      assertThat(emulator.depth("orders")).isEqualTo(900);
      assertThat(emulator.connectionsOpened()).isEqualTo(connections);
    }
  }

  @Test
  void noMoreSessionsAreHeldThanAnEntityMayHaveLinks() throws Exception {
    start(Tier.PREMIUM, PLAIN.withSessions(), 0);
    broker.send(
        "orders",
        IntStream.range(0, 300)
            .mapToObj(i -> new ServiceBusMessage("x").setSessionId("s" + i))
            .toArray(ServiceBusMessage[]::new));
    try (OpenReceiver receiver =
        OpenReceiver.of(
            clock,
            broker,
            "orders",
            "servicebus.sessions.max.concurrent",
            "1000",
            TIMEOUT,
            "30000")) {
      List<Delivery> held = receiver.receiveWithRoom(250);

      assertThat(receiver.receive(1_000, Duration.ofMillis(300))).isEmpty();
      assertThat(receiver.get().accept(held)).isEmpty();
    }
  }

  /** The emulator's clock stands still, so it never ends the wait itself. */
  @Test
  void aSessionThatIsGrantedLateIsNotLockedForNobody() throws Exception {
    start(Tier.PREMIUM, PLAIN.withSessions(), 0);
    // The SDK's first connection loads some thousand classes.
    broker.createQueue("first");
    broker.send("first", bodies(1));
    try (OpenReceiver receiver = OpenReceiver.of(clock, broker, "orders", TIMEOUT, "3000")) {
      long end = System.nanoTime() + Duration.ofMillis(3_500).toNanos();
      while (System.nanoTime() < end) {
        assertThat(receiver.receive(1, Duration.ofMillis(100))).isEmpty();
      }

      broker.send("orders", bodies(1));

      assertThat(receiver.receiveOne().deliveryCount()).isEqualTo(1);
    }
  }

  private void start(Tier tier, EntityOptions options, int messages) {
    emulator = ServiceBusEmulator.start(tier, clock);
    broker = ServiceBusTestBroker.on(emulator);
    broker.createQueue("orders", options);
    if (messages > 0) {
      broker.send("orders", bodies(messages));
    }
  }
}
