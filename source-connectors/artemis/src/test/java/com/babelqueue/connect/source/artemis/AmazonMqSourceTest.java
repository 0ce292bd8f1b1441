package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.artemis.AmazonMqProfile;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The source under the rules of Amazon MQ for ActiveMQ. */
@SystemTest
class AmazonMqSourceTest {
  @Test
  void readsMoreQueuesThanItMayHaveConnectionsAndLosesNothingInAFailover() throws Exception {
    List<String> queues =
        IntStream.range(0, AmazonMqProfile.CONNECTIONS + 1).mapToObj(n -> "q" + n).toList();
    try (ClassicTestBroker broker = ClassicTestBroker.start();
        AmazonMqProfile amazon = new AmazonMqProfile(broker)) {
      for (String queue : queues) {
        broker.send(queue, List.of(queue));
      }
      Map<String, String> settings =
          ConnectFixture.sourceSettings(broker, String.join(",", queues), "orders", "name", "test");
      settings.putAll(amazon.connection());
      assertThat(ConfigErrors.of(new ArtemisSourceConnector(), settings)).isEmpty();
      ArtemisReceiver receiver =
          new ArtemisReceiver(
              new ArtemisSourceConfig(ClientTimeouts.generous(settings)), System::nanoTime);
      try {
        receiver.open();
        assertThat(ReceiverFixture.bodies(receive(receiver, queues.size())))
            .containsExactlyInAnyOrderElementsOf(queues);

        amazon.failOver();
        Await.until("the receiver reports an outage", ReceiverFixture.LIMIT, () -> isOut(receiver));
        receiver.close();
        receiver.open();

        List<Delivery> again = receive(receiver, queues.size());
        assertThat(ReceiverFixture.bodies(again)).containsExactlyInAnyOrderElementsOf(queues);
        receiver.accept(again);
        for (String queue : queues) {
          Await.until("it is empty", ReceiverFixture.LIMIT, () -> broker.unsettled(queue) == 0);
        }
      } finally {
        receiver.close();
      }
    }
  }

  private static List<Delivery> receive(ArtemisReceiver receiver, int count) {
    List<Delivery> received = new ArrayList<>();
    Await.until(
        count + " messages have come",
        ReceiverFixture.LIMIT,
        () -> {
          received.addAll(receiver.receive(1_000, ReceiverFixture.PLENTY, ReceiverFixture.WAIT));
          return received.size() >= count;
        });
    return received;
  }

  private static boolean isOut(ArtemisReceiver receiver) throws InterruptedException {
    try {
      receiver.receive(1, ReceiverFixture.PLENTY, ReceiverFixture.WAIT);
      return false;
    } catch (BrokerException e) {
      assertThat(e.isRetriable()).isTrue();
      return true;
    }
  }
}
