package com.babelqueue.connect.broker.pulsar.internal;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.pulsar.client.impl.ConsumerImpl;

/**
 * Lets paused consumers take turns sending flow permits to the broker. It is used when one message
 * from each consumer would not fit into memory. A permit that yields no message within {@link
 * #RESPONSE_TIME} stays with the broker, but no longer counts against the capacity.
 *
 * <p>Guarded by the receiver's lock.
 */
public final class PermitRotation {

  /** The time within which a permit is expected to yield a message. */
  public static final Duration RESPONSE_TIME = Duration.ofMillis(200);

  private final IdentityHashMap<ConsumerImpl<?>, Grant> unanswered = new IdentityHashMap<>();
  private int turn;

  /**
   * Sends the permits of the next consumers in turn.
   *
   * @param queues the queues of all subscriptions
   * @param capacity how many more messages the client may hold
   * @param now the ticker's value, in nanoseconds
   * @return whether the capacity is used up, in which case some consumers may still be waiting
   */
  public boolean grant(List<ClientQueue> queues, int capacity, long now) {
    List<ConsumerImpl<?>> consumers = queues.stream().flatMap(ClientQueue::consumers).toList();
    unanswered
        .entrySet()
        .removeIf(entry ->
            entry.getKey().getAvailablePermits() > 0
                || now - entry.getValue().at() > RESPONSE_TIME.toNanos());
    int free = capacity - unanswered.values().stream().mapToInt(Grant::permits).sum();
    for (int i = 0; i < consumers.size() && free > 0; i++) {
      turn = (turn + 1) % consumers.size();
      ConsumerImpl<?> consumer = consumers.get(turn);
      int permits = consumer.getAvailablePermits();
      if (permits > 0) {
        consumer.resume();
        consumer.pause();
        unanswered.put(consumer, new Grant(permits, now));
        free -= permits;
      }
    }
    return free <= 0;
  }

  private record Grant(int permits, long at) {}
}
