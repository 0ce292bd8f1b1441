package com.babelqueue.connect.deployment;

import com.babelqueue.connect.contract.DeploymentContract;
import com.babelqueue.connect.contract.QueueKind;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.ClassicTestBroker;
import java.util.List;

/** Queues and topics of Artemis, and queues of ActiveMQ Classic. No sink writes to a topic. */
class ArtemisDeploymentIT extends DeploymentContract {
  @Override
  protected List<QueueKind> startQueues(boolean exactlyOnce) throws Exception {
    ClassicTestBroker classic = ClassicTestBroker.start();
    ArtemisTestBroker topics = ArtemisTestBroker.startWithTopics();
    return List.of(
        new QueueKind("queue", ArtemisTestBroker.start())
            .fencedPerTask()
            .unnumbered()
            .sinksDeliver("effectively-once"),
        new QueueKind("topic", topics)
            .createdBy(topics::createExclusiveQueue)
            .unnumbered()
            .withoutSinks(),
        new QueueKind("classic", classic)
            .createdBy(classic::createOrderedQueue)
            .fencedPerTask()
            .unnumbered());
  }
}
