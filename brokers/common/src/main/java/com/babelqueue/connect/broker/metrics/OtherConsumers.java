package com.babelqueue.connect.broker.metrics;

import java.util.Map;
import java.util.TreeMap;

/**
 * The consumers that compete with a source for its messages.
 *
 * @param byQueue their number for each queue that has any
 */
public record OtherConsumers(Map<String, Integer> byQueue) {
  public static final OtherConsumers NONE = new OtherConsumers(Map.of());

  public long total() {
    return byQueue.values().stream().mapToLong(Integer::longValue).sum();
  }

  OtherConsumers plus(OtherConsumers other) {
    Map<String, Integer> all = new TreeMap<>(byQueue);
    other.byQueue.forEach((queue, count) -> all.merge(queue, count, Math::max));
    return new OtherConsumers(all);
  }

  /** Names the queues and the number of consumers, in a line of bounded length. */
  public String cause() {
    return (byQueue.size() == 1 ? "Queue %s has" : "Queues %s have")
            .formatted(SkippedMatches.list(byQueue.keySet()))
        + (total() == 1 ? " 1 other consumer" : " " + total() + " other consumers")
        + ", whose messages do not reach Kafka";
  }

  public String remedy() {
    return total() == 1
        ? "Stop it, unless it is a standby or meant to share the queue."
        : "Stop them, unless they are standbys or meant to share a queue.";
  }
}
