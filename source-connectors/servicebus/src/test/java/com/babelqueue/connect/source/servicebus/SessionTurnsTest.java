package com.babelqueue.connect.source.servicebus;

import static com.babelqueue.connect.source.servicebus.OpenReceiver.LIMIT;
import static com.babelqueue.connect.source.servicebus.OpenReceiver.body;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.SettableClock;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * When a session gives way to another. The receiver has one slot, and its time passes only where a
 * test says so.
 */
@SystemTest
class SessionTurnsTest {
  private static final String QUEUE = "orders";
  private static final String IDLE_TIMEOUT = "servicebus.session.idle.timeout.ms";
  private static final Duration MOMENT = Duration.ofMillis(200);
  private static final Duration TURN = Duration.ofSeconds(3);

  private final AtomicLong ticker = new AtomicLong();
  private ServiceBusEmulator emulator;
  private ServiceBusTestBroker broker;
  private OpenReceiver receiver;

  @BeforeEach
  void start() {
    // Its clock stands still, so it ends no wait for a session by itself.
    emulator = ServiceBusEmulator.start(new SettableClock());
    broker = ServiceBusTestBroker.on(emulator);
    broker.createQueue(QUEUE, EntityOptions.standard().withSessions());
  }

  @AfterEach
  void stop() {
    receiver.close();
    broker.close();
  }

  @Test
  void aQuietSessionGivesWayWithoutTheIdleTimeout() throws Exception {
    send("a1", "b1");
    open();
    settle(receive("a1"));

    pass(MOMENT);

    receive("b1");
    await("the quiet session is released", () -> emulator.receivers(QUEUE) == 1);
  }

  @Test
  void aConfiguredIdleTimeoutIsKept() throws Exception {
    send("a1", "b1");
    open(IDLE_TIMEOUT, "5000");
    settle(receive("a1"));

    pass(Duration.ofSeconds(4));
    expectNothing();
    assertThat(emulator.sessionRequests(QUEUE)).isEqualTo(1);

    pass(Duration.ofSeconds(5));
    receive("b1");
  }

  @Test
  void aSessionIsNotDisturbedWhileNoOtherWaits() throws Exception {
    open();
    for (int i = 1; i <= 5; i++) {
      send("a" + i);
      settle(receive("a" + i));
      pass(Duration.ofSeconds(1));
      await("it asks whether another waits", () -> emulator.sessionRequests(QUEUE) >= 2);
    }

    assertThat(emulator.sessionRequests(QUEUE)).isEqualTo(2);
  }

  @Test
  void aBusySessionGivesWayAfterItsTurnAndStaysLockedUntilItIsSettled() throws Exception {
    open();
    List<Delivery> unsettled = busyForATurn();
    send("b1");
    receive("b1");
    // The end of a hold must not bring the session back.
    receiver.get().pauseGroup(unsettled.getFirst(), true);
    receiver.get().pauseGroup(unsettled.getFirst(), false);

    pass(Duration.ofSeconds(1));
    expectNothing();
    send("a3", "a4");
    expectNothing();
    assertThat(emulator.receivers(QUEUE)).isEqualTo(2);

    assertThat(receiver.get().accept(unsettled)).isEmpty();
    pass(MOMENT);
    await("the old session is released", () -> emulator.receivers(QUEUE) == 1);
    try (OpenReceiver otherTask = OpenReceiver.of(broker, QUEUE)) {
      List<Delivery> rest = otherTask.receiveAll(2);
      assertThat(rest).map(OpenReceiver::body).containsExactly("a3", "a4");
      assertThat(rest).map(Delivery::deliveryCount).containsOnly(1);
    }
  }

  @Test
  void aBusySessionGivesWayWhateverTheIdleTimeout() throws Exception {
    open(IDLE_TIMEOUT, "3600000");
    busyForATurn();

    send("b1");

    receive("b1");
  }

  @Test
  void noFurtherSessionsAreLockedWhileNothingIsSettled() throws Exception {
    open();
    busyForATurn();
    send("b1");
    receive("b1");
    pass(TURN);
    send("b2", "c1");
    receive("b2");

    pass(MOMENT);

    expectNothing();
    assertThat(emulator.receivers(QUEUE)).isEqualTo(2);
  }

  @Test
  void idleSessionsThatKeepTheirSlotsCauseNoRequests() throws Exception {
    open(IDLE_TIMEOUT, "3600000");
    assertThat(receiver.get().accept(busyForATurn())).isEmpty();
    await("it asks whether another waits", () -> emulator.sessionRequests(QUEUE) == 2);
    pass(TURN);

    assertThat(emulator.endSessionWaits("com.microsoft:timeout")).isEqualTo(1);

    expectNothing();
    assertThat(emulator.sessionRequests(QUEUE)).isEqualTo(2);
  }

  @Test
  void asksAgainWhenAWaitForASessionTimesOut() throws Exception {
    open();
    await("the wait times out", () -> emulator.endSessionWaits("com.microsoft:timeout") == 1);

    send("a1");

    receive("a1");
    assertThat(emulator.sessionRequests(QUEUE)).isEqualTo(2);
  }

  @Test
  void aRequestWithoutAResponseIsAnOutageThatClosesItsLink() throws Exception {
    open("servicebus.operation.timeout.ms", "5000");
    await("it asks", () -> emulator.sessionRequests(QUEUE) == 1);
    // As long as Service Bus waits if it ignores the request's timeout.
    pass(Duration.ofSeconds(61));
    expectNothing();

    pass(Duration.ofSeconds(5));

    expectOutage("65 s");
    receiver.get().close();
    Await.until("the link is closed", OpenReceiver.LIMIT, () -> emulator.receivers(QUEUE) == 0);
    send("a1");
    receiver.get().open();
    receive("a1");
  }

  @Test
  void anIdleQueueStaysQuietAndItsResponsesShortenTheWait() throws Exception {
    open("servicebus.operation.timeout.ms", "5000");
    for (int request = 1; request < 10; request++) {
      int sent = request;
      await("it asks", () -> emulator.sessionRequests(QUEUE) == sent);
      pass(Duration.ofSeconds(8));
      emulator.endSessionWaits("com.microsoft:timeout");
    }
    await("it asks", () -> emulator.sessionRequests(QUEUE) == 10);

    pass(Duration.ofSeconds(26));

    expectOutage("25 s");
  }

  private void expectOutage(String limit) {
    assertThatThrownBy(() -> receiver.receive(1, Duration.ZERO))
        .hasMessageContainingAll("accepting a session of " + QUEUE, limit)
        .isInstanceOfSatisfying(
            BrokerException.class,
            outage ->
                assertThat(List.of(outage.isRetriable(), outage.isOfPlace())).containsOnly(true));
  }

  /** Returns the messages of the session {@code a}, unsettled. */
  private List<Delivery> busyForATurn() throws Exception {
    send("a1");
    Delivery first = receive("a1");
    pass(TURN);
    send("a2");
    Delivery second = receive("a2");
    pass(MOMENT);
    return List.of(first, second);
  }

  private void open(String... pairs) throws Exception {
    String[] settings =
        Stream.concat(Stream.of("servicebus.sessions.max.concurrent", "1"), Stream.of(pairs))
            .toArray(String[]::new);
    receiver =
        OpenReceiver.of(
            OpenReceiver.config(broker, QUEUE, settings), Clock.systemUTC(), ticker::get);
  }

  /** The first letter of a body names its session. */
  private void send(String... bodies) {
    broker.send(
        QUEUE,
        Stream.of(bodies)
            .map(body -> new ServiceBusMessage(body).setSessionId(body.substring(0, 1)))
            .toArray(ServiceBusMessage[]::new));
  }

  private Delivery receive(String expected) throws Exception {
    Delivery delivery = receiver.receiveWithRoom(1).getFirst();
    assertThat(body(delivery)).isEqualTo(expected);
    // The next call renews the session's credit.
    assertThat(receiver.receive(100, Duration.ZERO)).isEmpty();
    return delivery;
  }

  private void settle(Delivery delivery) throws Exception {
    assertThat(receiver.get().accept(List.of(delivery))).isEmpty();
  }

  private void pass(Duration time) {
    ticker.addAndGet(time.toNanos());
  }

  private void expectNothing() throws Exception {
    long end = System.nanoTime() + Duration.ofMillis(500).toNanos();
    while (System.nanoTime() - end < 0) {
      assertThat(receiver.receive(100, MOMENT)).isEmpty();
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    Await.until(
        what,
        LIMIT,
        () -> {
          assertThat(receiver.receive(100, Duration.ZERO)).isEmpty();
          return condition.call();
        });
  }
}
