package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.BrokerException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out by bisection which of many queues cannot be read (SOURCE-11). Whatever the error, a
 * failing queue counts as unreadable if another queue can be read at the same time. Used once, by
 * one thread.
 */
final class UnreadableQueueFinder {
  /**
   * A failure counts as broker-wide if this many previously readable queues and this many of the
   * probed queues all fail.
   */
  private static final int SAMPLES = 3;

  @FunctionalInterface
  interface Attempt {
    void run(List<String> queues) throws BrokerException, InterruptedException;
  }

  private final Attempt attempt;
  private final List<String> reading;
  private final int round;
  private final Map<String, BrokerException> failures = new LinkedHashMap<>();

  /** A queue that could be read during this probe; null until there is one. */
  private @Nullable String control;

  /**
   * Creates the finder.
   *
   * @param reading queues that could be read before
   * @param round the refresh interval's number, which rotates the sampled queues
   */
  UnreadableQueueFinder(Attempt attempt, List<String> reading, int round) {
    this.attempt = attempt;
    this.reading = reading;
    this.round = round;
  }

  /**
   * Returns the queues that cannot be read, each with its error.
   *
   * @throws BrokerException when the broker fails for all queues alike
   */
  Map<String, BrokerException> unreadable(List<String> queues)
      throws BrokerException, InterruptedException {
    bisect(queues, queues);
    return failures;
  }

  private void bisect(List<String> some, List<String> all)
      throws BrokerException, InterruptedException {
    BrokerException failure = some.isEmpty() ? null : failureOf(some);
    if (failure == null) {
      return;
    }
    if (!failure.isOfPlace() && !brokerWorks(all)) {
      throw failure;
    }
    if (some.size() == 1) {
      failures.put(some.get(0), failure);
    } else {
      bisect(some.subList(0, some.size() / 2), all);
      bisect(some.subList(some.size() / 2, some.size()), all);
    }
  }

  /**
   * Whether any queue can be read. Checked after each failure that is not specific to a queue,
   * since the broker may go down during a probe.
   */
  private boolean brokerWorks(List<String> all) throws InterruptedException {
    if (control != null) {
      return failureOf(List.of(control)) == null;
    }
    for (String queue : Stream.concat(samples(reading), samples(all)).distinct().toList()) {
      if (failureOf(List.of(queue)) == null) {
        return true;
      }
    }
    return false;
  }

  private Stream<String> samples(List<String> queues) {
    return IntStream.range(0, Math.min(SAMPLES, queues.size()))
        .mapToObj(i ->
            queues.get(
                Math.floorMod(round + i * Math.max(1, queues.size() / SAMPLES), queues.size())));
  }

  private @Nullable BrokerException failureOf(List<String> queues) throws InterruptedException {
    try {
      attempt.run(queues);
      control = queues.get(0);
      return null;
    } catch (BrokerException e) {
      return e;
    }
  }
}
