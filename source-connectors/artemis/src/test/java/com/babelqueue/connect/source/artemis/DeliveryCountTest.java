package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.artemis.AmqpTestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the receiver's own choices cost a message, on both brokers with their default limits. */
@SystemTest
class DeliveryCountTest {

  /** More than Artemis' ten attempts, and than the seven of Classic's own clients. */
  private static final int ROUNDS = 12;

  private static final int MESSAGES = 30;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pausesHoldsStopsAndReconnectsSpendNoDelivery(boolean classic) throws Exception {
    try (AmqpTestBroker broker = classic ? ClassicTestBroker.start() : ArtemisTestBroker.start()) {
      for (String path : List.of("pause", "hold", "stop", "close")) {
        broker.createQueue(path);
        broker.send(path, ReceiverFixture.numbers(1, MESSAGES));
        Map<String, String> props = broker.source(path, broker.address());
        props.putAll(Map.of("name", "test", "kafka.topic", "t"));
        try (ArtemisReceiver receiver =
            new ArtemisReceiver(
                new ArtemisSourceConfig(ClientTimeouts.generous(props)), System::nanoTime)) {
          receiver.open();
          int left = MESSAGES;
          for (int round = 0; round < ROUNDS; round++) {
            left -= take(path, receiver, receive(receiver, 1));
          }
          List<Integer> counts =
              receive(receiver, left).stream().map(Delivery::deliveryCount).toList();
          // Classic counts a close without a drain, which only follows a failure, and sets no
          // limit.
          int counted = classic && path.equals("close") ? ROUNDS : 0;
          assertThat(counts).as(path).allMatch(count -> count <= 1 + counted);
        }
      }
    }
  }

  /** Returns how many messages it has acknowledged. */
  private static int take(String path, ArtemisReceiver receiver, List<Delivery> received)
      throws Exception {
    switch (path) {
      case "pause" -> {
        receiver.suspend();
        receiver.accept(received);
        return received.size();
      }
      case "hold" -> receiver.release(received);
      default -> {
        if (path.equals("stop")) {
          receiver.drain(ReceiverFixture.WAIT);
          receiver.release(received);
        }
        receiver.close();
        Await.until(
            "it is connected",
            ReceiverFixture.LIMIT,
            () -> {
              receiver.open();
              return true;
            });
      }
    }
    return 0;
  }

  private static List<Delivery> receive(ArtemisReceiver receiver, int count) throws Exception {
    List<Delivery> received = new ArrayList<>();
    long deadline = System.nanoTime() + ReceiverFixture.LIMIT.toNanos();
    while (received.size() < count && System.nanoTime() - deadline < 0) {
      received.addAll(
          receiver.receive(count - received.size(), ReceiverFixture.PLENTY, ReceiverFixture.WAIT));
    }
    assertThat(received).hasSize(count);
    return received;
  }
}
