package com.babelqueue.connect.source.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entities come and go, and the others keep their connection and locks (SOURCE-11, SOURCE-16). */
@SystemTest
class ChangedEntitiesTest {
  private static final Duration WAIT = Duration.ofMillis(100);

  private static ServiceBusEmulator emulator;
  private static ServiceBusTestBroker broker;

  @BeforeAll
  static void startEmulator() {
    emulator = ServiceBusEmulator.start();
    broker = ServiceBusTestBroker.on(emulator);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void swapsAnEntityAndSettlesTheMessagesOfAll(boolean sessions) throws Exception {
    String kept = create("kept", sessions);
    String dropped = create("dropped", sessions);
    String added = create("added", sessions);
    try (OpenReceiver receiver = OpenReceiver.of(broker, kept + "," + dropped)) {
      List<Delivery> all = receiver.receiveWithRoom(2);
      int connections = emulator.connectionsOpened();

      assertThat(receiver.get().switchQueues(OpenReceiver.config(broker, kept + "," + added)))
          .isTrue();
      all.addAll(receiver.receiveWithRoom(1));

      assertThat(all).map(Delivery::queue).containsExactlyInAnyOrder(kept, dropped, added);
      assertThat(receiver.get().accept(all)).isEmpty();
      assertThat(List.of(kept, dropped, added)).map(emulator::depth).containsOnly(0L);
      assertThat(emulator.connectionsOpened()).isEqualTo(connections);
      Await.until(
          "the dropped entity has no link",
          OpenReceiver.LIMIT,
          () -> receiver.receive(10, WAIT).isEmpty() && emulator.receivers(dropped) == 0);
    }
  }

  @Test
  void dropsADeletedEntityAndFailsOnlyItsSettlements() throws Exception {
    String deleted = create("deleted", false);
    String other = create("other", false);
    try (OpenReceiver receiver = OpenReceiver.of(broker, deleted + "," + other)) {
      List<Delivery> both = receiver.receiveWithRoom(2);
      // The emulator reports a deletion only to new links, and a pause closes the old ones.
      Await.until(
          "the link has closed",
          OpenReceiver.LIMIT,
          () -> {
            receiver.get().suspend();
            return emulator.receivers(deleted) == 0;
          });
      int connections = emulator.connectionsOpened();
      emulator.deleteQueue(deleted);

      assertThat(awaitFailure(receiver)).hasMessageContaining(deleted);
      assertThat(receiver.get().dropFailedQueue()).isEqualTo(deleted);

      assertThat(receiver.get().accept(both))
          .map(Unsettled::delivery)
          .map(Delivery::queue)
          .containsExactly(deleted);
      assertThat(emulator.depth(other)).isZero();
      assertThat(emulator.connectionsOpened()).isEqualTo(connections);
    }
  }

  private static BrokerException awaitFailure(OpenReceiver receiver) {
    return Await.value(
        "the receiver notices",
        OpenReceiver.LIMIT,
        () -> {
          try {
            assertThat(receiver.receive(10, WAIT)).isEmpty();
            return Optional.empty();
          } catch (BrokerException e) {
            return Optional.of(e);
          }
        });
  }

  /** Creates a queue with one message. */
  private static String create(String name, boolean sessions) throws Exception {
    String queue = name + "-" + sessions;
    EntityOptions options = EntityOptions.standard();
    broker.createQueue(queue, sessions ? options.withSessions() : options);
    broker.send(queue, new ServiceBusMessage(name).setSessionId(sessions ? name : null));
    return queue;
  }
}
