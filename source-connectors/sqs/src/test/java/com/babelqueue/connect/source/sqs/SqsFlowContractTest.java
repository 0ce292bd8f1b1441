package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.List;
import java.util.Map;

@SystemTest
class SqsFlowContractTest extends FlowContract {
  @Override
  protected List<FlowKind> kinds() {
    SqsTestBroker broker = SqsTestBroker.start();
    return List.of(
        kind("standard queue", broker),
        kind("FIFO queue", broker)
            .endingIn(".fifo")
            .groupedBy(
                (queue, bodies) -> broker.send(queue, bodies, index -> "group-" + index % 50))
            .inFlight(50));
  }

  /** A pause settles when the long polls have ended, which takes 20 s by default. */
  private static FlowKind kind(String name, SqsTestBroker broker) {
    return new FlowKind(name, broker)
        .with(Map.of("sqs.wait.seconds", "1"))
        .purgedBy(queue -> broker.client().purgeQueue(purge -> purge.queueUrl(broker.url(queue))));
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new SqsReceiver(new SqsSourceConfig(settings), System::nanoTime);
  }
}
