package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.List;
import java.util.Map;

@SystemTest
class PulsarFlowContractTest extends FlowContract {
  @Override
  protected List<FlowKind> kinds() {
    PulsarTestBroker broker = PulsarTestBroker.secured();
    return List.of(
        kind(broker, "Shared"),
        kind(broker, "Key_Shared"),
        kind(broker, "Failover").forOneConsumer(),
        kind(broker, "Exclusive").forOneConsumer());
  }

  private static FlowKind kind(PulsarTestBroker broker, String type) {
    return new FlowKind(type, broker)
        .with(Map.of("pulsar.subscription.type", type))
        .purgedBy(broker.admin()::clearBacklog)
        .resetBy(broker.admin()::resetCursor);
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new PulsarReceiver(new PulsarSourceConfig(settings), System::nanoTime);
  }
}
