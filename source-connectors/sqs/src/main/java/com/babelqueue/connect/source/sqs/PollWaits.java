package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.source.Delivery;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a receive call may wait for messages.
 *
 * <p>A stopping task cannot wait for a long poll to end. It requeues its unsettled messages, and
 * such a poll would receive them once more. So polls are short while the task has unsettled
 * messages of the queue. Otherwise a long poll waits for at least twice the time between the
 * queue's last two arrivals, up to the longest wait, since AWS charges for each call. Thread-safe.
 */
final class PollWaits {
  /**
   * The duration of a short poll, which a stopping task can wait for instead of abandoning the
   * call.
   */
  private static final Duration SHORT = Duration.ofSeconds(1);

  private final Duration longest;

  private final Map<String, Arrival> arrivals = new ConcurrentHashMap<>();

  /**
   * The last response with messages.
   *
   * @param at the ticker's value
   * @param gap the time since the previous such response; zero if unknown, or if the queue may have
   *     more messages
   */
  private record Arrival(long at, Duration gap) {}

  /** How many messages of each queue are received and not settled. */
  private final Map<String, Integer> held = new ConcurrentHashMap<>();

  /** Sets the longest wait, which must be at least a second. */
  PollWaits(Duration longest) {
    this.longest = longest;
  }

  /** Records a response with messages; {@code full} means as many as the call asked for. */
  void arrived(String queue, boolean full, long now) {
    arrivals.compute(
        queue,
        (name, last) ->
            new Arrival(
                now, last == null || full ? Duration.ZERO : Duration.ofNanos(now - last.at())));
  }

  void forget(String queue) {
    arrivals.remove(queue);
  }

  /** Whether the queue's messages arrive more than {@link #SHORT} apart. */
  boolean isQuiet(String queue) {
    return gap(queue).compareTo(SHORT) > 0;
  }

  /** Returns the wanted wait, extended to twice the queue's last gap between arrivals. */
  Duration extended(String queue, Duration wanted) {
    return Collections.max(List.of(wanted, gap(queue).multipliedBy(2)));
  }

  private Duration gap(String queue) {
    Arrival last = arrivals.get(queue);
    return last == null ? Duration.ZERO : last.gap();
  }

  /** Waits until the task holds no message of the queue, or the limit expires. */
  synchronized void awaitSettled(String queue, Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (holds(queue) && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  /**
   * Returns the wanted wait, capped at {@link #SHORT} while the queue has unsettled messages, and
   * otherwise at the longest wait.
   */
  Duration bounded(String queue, Duration wanted) {
    Duration limit = holds(queue) ? SHORT : longest;
    return wanted.compareTo(limit) < 0 ? wanted : limit;
  }

  /** Whether messages of a queue are received and not settled. */
  boolean holds(String queue) {
    return held.containsKey(queue);
  }

  void received(String queue, int count) {
    if (count > 0) {
      held.merge(queue, count, Integer::sum);
    }
  }

  /** Stops counting messages that are deleted, requeued, or left to their visibility timeout. */
  synchronized void settled(List<Delivery> deliveries) {
    for (Delivery delivery : deliveries) {
      held.computeIfPresent(delivery.queue(), (queue, count) -> count > 1 ? count - 1 : null);
    }
    notifyAll();
  }
}
