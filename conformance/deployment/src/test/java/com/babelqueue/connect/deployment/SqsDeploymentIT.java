package com.babelqueue.connect.deployment;

import com.babelqueue.connect.contract.DeploymentContract;
import com.babelqueue.connect.contract.QueueKind;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.List;

/** Standard and FIFO queues. */
class SqsDeploymentIT extends DeploymentContract {
  @Override
  protected List<QueueKind> startQueues(boolean exactlyOnce) throws Exception {
    return List.of(
        kind("standard", SqsTestBroker.start()),
        kind("fifo", SqsTestBroker.startFifo()).endingIn(".fifo").sinksDeliver("effectively-once"));
  }

  /** Most faults wait for the visibility timeout; a busy machine can just renew this one. */
  private static QueueKind kind(String name, SqsTestBroker broker) {
    return new QueueKind(name, broker).createdBy(queue -> broker.createQueue(queue, 10));
  }
}
