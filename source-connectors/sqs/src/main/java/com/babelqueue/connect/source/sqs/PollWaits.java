package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Says how long a receive call may wait for messages.
 *
 * <p>A task that stops cannot sit a long wait out, and what SQS hands to a call that was given up
 * stays invisible until its visibility timeout is over. That would hit the very messages that a
 * stop hands back, so no call waits long while this task holds messages of the queue. Any thread.
 */
final class PollWaits {
  /** What a stop sits out. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  private final Duration longest;

  /** How many messages of each queue are received and not settled. */
  private final Map<String, Integer> held = new ConcurrentHashMap<>();

  /**
   * @param longest the longest wait, at least a second
   */
  PollWaits(Duration longest) {
    this.longest = longest;
  }

  /** The wanted wait, or what is allowed of it now. */
  Duration bounded(String queue, Duration wanted) {
    Duration most = holds(queue) ? SHORT : longest;
    return wanted.compareTo(most) < 0 ? wanted : most;
  }

  /** Whether messages of a queue are received and not settled. */
  boolean holds(String queue) {
    return held.containsKey(queue);
  }

  /** A call has brought so many messages. */
  void received(String queue, int count) {
    if (count > 0) {
      held.merge(queue, count, Integer::sum);
    }
  }

  /** These are deleted, handed back, or left to their visibility timeout. */
  void settled(List<Delivery> deliveries) {
    for (Delivery delivery : deliveries) {
      held.computeIfPresent(delivery.queue(), (queue, count) -> count > 1 ? count - 1 : null);
    }
  }
}
