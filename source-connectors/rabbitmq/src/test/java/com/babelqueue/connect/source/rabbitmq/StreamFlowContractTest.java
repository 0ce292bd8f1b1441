package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMq43Profile;
import java.util.List;
import java.util.Map;

/** Behind the strictest rule for passive declarations, which all other versions relax. */
@SystemTest
class StreamFlowContractTest extends FlowContract {
  @Override
  protected List<FlowKind> kinds() {
    RabbitMq43Profile broker = RabbitMq43Profile.startFirstRelease();
    return List.of(
        new FlowKind("stream", broker)
            .createdBy(queue -> broker.createQueue(queue, Map.of("x-queue-type", "stream")))
            .with(Map.of("rabbitmq.stream.offset", "first"))
            .keepingMessages());
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new StreamReceiver(
        new RabbitMqSourceConfig(settings), queues -> Map.of(), System::nanoTime);
  }
}
