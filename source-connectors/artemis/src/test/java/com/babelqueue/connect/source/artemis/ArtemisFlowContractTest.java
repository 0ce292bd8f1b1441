package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.List;
import java.util.Map;

@SystemTest
class ArtemisFlowContractTest extends FlowContract {
  @Override
  protected List<FlowKind> kinds() {
    ArtemisTestBroker queues = ArtemisTestBroker.start();
    ArtemisTestBroker topics = ArtemisTestBroker.startWithTopics();
    return List.of(
        kind("queue", queues),
        kind("subscription", topics).granting("artemis.subscription"),
        // Only a user who may look the queue up knows that it is exclusive.
        kind("exclusive queue", queues)
            .createdBy(queues::createExclusiveQueue)
            .forOneConsumer()
            .holdingUpTo(0, 1_000));
  }

  /** Creating a queue again removes its messages. */
  private static FlowKind kind(String name, ArtemisTestBroker broker) {
    return new FlowKind(name, broker).purgedBy(broker::createQueue);
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new ArtemisReceiver(new ArtemisSourceConfig(settings), System::nanoTime);
  }
}
