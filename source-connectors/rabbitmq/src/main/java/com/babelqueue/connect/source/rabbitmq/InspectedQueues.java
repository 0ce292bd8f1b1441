package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.rabbitmq.client.Connection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Caches the traits of a task's queues. Each queue is inspected once, not after every reconnect,
 * since each probe leaves a line in the broker's log. Owned by the engine's thread.
 */
final class InspectedQueues {
  private final Map<String, QueueTraits> traits = new HashMap<>();

  /** Whether no queue has passed its inspection yet. */
  boolean isEmpty() {
    return traits.isEmpty();
  }

  /**
   * Inspects newly configured queues, and forgets queues that are no longer configured.
   *
   * @throws BrokerException see {@link QueueSafetyCheck#run}
   */
  void update(RabbitMqSourceConfig config, RabbitMqFailures failures, Connection connection)
      throws BrokerException {
    traits.keySet().retainAll(new HashSet<>(config.queues()));
    List<String> added =
        config.queues().stream().filter(queue -> !traits.containsKey(queue)).toList();
    if (!added.isEmpty()) {
      traits.putAll(new QueueSafetyCheck(config, failures, connection).run(added));
    }
  }

  List<String> with(Predicate<QueueTraits> trait) {
    return traits.keySet().stream().filter(queue -> trait.test(of(queue))).toList();
  }

  /** Returns the delivery limit of each queue that drops messages at that limit. */
  Map<String, Integer> droppingLimits() {
    return with(queue -> queue.limit().drops()).stream()
        .collect(Collectors.toMap(queue -> queue, queue -> of(queue).limit().count()));
  }

  QueueTraits of(String queue) {
    return traits.getOrDefault(queue, QueueTraits.NONE);
  }
}
