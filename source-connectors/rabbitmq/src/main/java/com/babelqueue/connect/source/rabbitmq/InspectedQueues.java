package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.rabbitmq.client.Connection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a task knows of its queues. Each is inspected once, and not after every reconnect, since
 * each probe leaves a line in the broker's log. Owned by the engine's thread.
 */
final class InspectedQueues {
  private final Map<String, DeliveryLimit> limits = new HashMap<>();
  private final Set<String> quorumQueues = new HashSet<>();

  /** Whether none has passed its inspection yet. */
  boolean isEmpty() {
    return limits.isEmpty();
  }

  /**
   * Inspects the queues of the settings that are new, and forgets those that are gone.
   *
   * @throws BrokerException as {@link QueueInspection#run} says
   */
  void update(RabbitMqSourceConfig config, RabbitMqFailures failures, Connection connection)
      throws BrokerException {
    limits.keySet().retainAll(new HashSet<>(config.queues()));
    quorumQueues.retainAll(limits.keySet());
    List<String> added =
        config.queues().stream().filter(queue -> !limits.containsKey(queue)).toList();
    if (!added.isEmpty()) {
      QueueInspection inspection = new QueueInspection(config, failures, connection);
      limits.putAll(inspection.run(added));
      quorumQueues.addAll(inspection.quorumQueues());
    }
  }

  List<String> quorumQueues() {
    return List.copyOf(quorumQueues);
  }

  DeliveryLimit deliveryLimit(String queue) {
    return limits.getOrDefault(queue, DeliveryLimit.NONE);
  }
}
