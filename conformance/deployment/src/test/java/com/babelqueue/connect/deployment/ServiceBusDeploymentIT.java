package com.babelqueue.connect.deployment;

import com.babelqueue.connect.contract.DeploymentContract;
import com.babelqueue.connect.contract.QueueKind;
import com.babelqueue.connect.contract.QueueKind.Ordering;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Plain queues on the Standard tier; partitioned ones and sessions on Premium. */
class ServiceBusDeploymentIT extends DeploymentContract {
  @Override
  protected List<QueueKind> startQueues(boolean exactlyOnce) throws Exception {
    // Most faults wait for the locks to expire; a busy machine can just renew these.
    EntityOptions plain = EntityOptions.standard().withLockDuration(Duration.ofSeconds(10));
    EntityOptions partitioned = plain.withPartitions().withDuplicateDetection();
    ServiceBusTestBroker premium = ServiceBusTestBroker.start(partitioned);
    return List.of(
        new QueueKind("queue", ServiceBusTestBroker.start(Tier.STANDARD, plain))
            .withCreditOnTop()
            .ordered(Ordering.NEVER),
        new QueueKind("partitioned", premium)
            .withoutSources()
            .sinksWith(Map.of("servicebus.partition.key", "${topic}"))
            .sinksDeliver("effectively-once"),
        new QueueKind("session", premium)
            .createdBy(queue -> premium.createQueue(queue, partitioned.withSessions()))
            .withCreditOnTop()
            .withoutSinks());
  }
}
