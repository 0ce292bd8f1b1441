package com.babelqueue.connect.deployment;

import com.babelqueue.connect.contract.DeploymentContract;
import com.babelqueue.connect.contract.QueueKind;
import com.babelqueue.connect.contract.QueueKind.Ordering;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.util.List;
import java.util.Map;

/** Quorum queues without and with a single active consumer, classic queues, and streams. */
class RabbitMqDeploymentIT extends DeploymentContract {
  @Override
  protected List<QueueKind> startQueues(boolean exactlyOnce) throws Exception {
    RabbitMqTestBroker broker = RabbitMqTestBroker.startRabbitMq();
    return List.of(
        kind("quorum", broker, Map.of("x-queue-type", "quorum"))
            .unnumbered()
            .ordered(Ordering.UNLESS_HALF_OPEN),
        kind("single", broker, Map.of("x-queue-type", "quorum", "x-single-active-consumer", true))
            // The prefetch goes by this, and has to reach the dead letters amid a load.
            .sourcesWith(Map.of("max.record.bytes", "131072"))
            .unnumbered()
            .withoutSinks(),
        kind("classic", broker, Map.of()).unnumbered().ordered(Ordering.UNLESS_HALF_OPEN),
        kind("stream", broker, Map.of("x-queue-type", "stream"))
            .keepingMessages()
            .sourcesWith(Map.of("rabbitmq.stream.offset", "first"))
            .withoutSinks());
  }

  private static QueueKind kind(
      String name, RabbitMqTestBroker broker, Map<String, Object> arguments) {
    return new QueueKind(name, broker)
        .createdBy(queue -> broker.createQueue(queue, arguments))
        .displacing(RabbitMqTestBroker::mayBeDisplaced);
  }
}
