package com.babelqueue.connect.source.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqPackage;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** RabbitMQ 3 does not serve a backlog to the consumer that a cancel has made the active one. */
@SystemTest
class OldestRabbitMqFlowTest extends RabbitMqFlowContractTest {
  private static final String SERVER = "oldest-rabbitmq-server";

  private RabbitMqTestBroker broker;

  @Override
  RabbitMqTestBroker startBroker() {
    broker =
        InstalledServers.folder(SERVER)
            .map(RabbitMqPackage::start)
            .orElseGet(() -> Assumptions.abort(InstalledServers.missing(SERVER)));
    return broker;
  }

  /** Exceeding the quota closes the connection, and so deletes auto-delete queues. */
  @Test
  void manyAutoDeleteQueuesNeedNoSpareChannel() throws Exception {
    List<String> queues = IntStream.range(0, 45).mapToObj(n -> "quota-" + n).toList();
    for (String queue : queues) {
      broker.channel().queueDeclare(queue, true, false, true, null);
      broker.send(queue, ReceiverFixture.numbers(1, 200));
    }
    Map<String, String> settings = broker.source(String.join(",", queues), broker.address());
    settings.putAll(Map.of("name", "quota", "kafka.topic", "orders"));
    settings.putAll(broker.administrator().login(List.of("read ^quota-")));
    Receiver receiver = receiver(settings);
    receiver.open();
    try {
      broker.limitChannels(settings.get("rabbitmq.username"), 5);
      int received = 0;
      while (received < 200 * queues.size()) {
        List<Delivery> some = receiver.receive(500, Long.MAX_VALUE, ReceiverFixture.WAIT);
        receiver.accept(some);
        received += some.size();
      }
      receiver.suspend();
      receiver.receive(1, Long.MAX_VALUE, ReceiverFixture.WAIT);

      for (String queue : queues) {
        assertThat(broker.hasConsumer(queue)).isTrue();
      }
    } finally {
      receiver.close();
    }
  }
}
