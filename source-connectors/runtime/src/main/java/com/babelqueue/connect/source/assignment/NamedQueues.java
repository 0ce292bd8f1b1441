package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Leaves out those of a task's named queues that cannot be read while others can, until they can
 * (SOURCE-16). Owned by the thread of a {@link QueueSearch}.
 */
final class NamedQueues {
  private static final EscapingLogger LOG = EscapingLogger.of(NamedQueues.class);

  /** A refusal that no probe shows takes a reconnect to try again, so that is done less often. */
  private static final int ROUNDS_OF_BLAME = 6;

  private final List<String> all;
  private final QueueProbe.Attempt attempt;
  private final Map<String, BrokerException> unreadable = new TreeMap<>();
  private int round;

  NamedQueues(List<String> all, QueueProbe.Attempt attempt) {
    this.all = all;
    this.attempt = attempt;
  }

  List<String> readable() {
    return all.stream().filter(queue -> !unreadable.containsKey(queue)).toList();
  }

  Map<String, BrokerException> unreadable() {
    return unreadable;
  }

  /**
   * Probes those that are left out, and after a refusal all.
   *
   * @param others the queues that the task reads by a wildcard
   * @return whether {@link #readable} has changed
   */
  boolean update(@Nullable BrokerException refusal, Collection<String> others)
      throws InterruptedException {
    round++;
    List<String> before = readable();
    Map<String, BrokerException> failures = new HashMap<>(unreadable);
    failures
        .values()
        .removeIf(
            failure ->
                failure.queue() == null || (refusal == null && round % ROUNDS_OF_BLAME == 0));
    String blamed = refusal == null ? null : refusal.queue();
    if (refusal != null && blamed != null && all.contains(blamed)) {
      failures.put(blamed, refusal);
    }
    List<String> doubtful =
        all.stream()
            .filter(
                queue ->
                    !failures.containsKey(queue)
                        && (refusal != null || unreadable.containsKey(queue)))
            .toList();
    try {
      failures.putAll(
          new QueueProbe(attempt, Stream.concat(before.stream(), others.stream()).toList(), round)
              .unreadable(doubtful));
    } catch (BrokerException e) {
      // The broker fails for all queues alike, which the engine reports.
      return false;
    }
    if (failures.size() == all.size() && others.isEmpty()) {
      // The engine keeps trying, and fails the task after fatal.after.ms.
      return false;
    }
    logChanges(failures);
    unreadable.clear();
    unreadable.putAll(failures);
    return !readable().equals(before);
  }

  private void logChanges(Map<String, BrokerException> failures) {
    failures.forEach(
        (queue, failure) -> {
          if (!unreadable.containsKey(queue)) {
            LOG.warn(
                "Queue {} cannot be read and is skipped until it can: {}",
                queue,
                failure.getMessage());
          }
        });
  }
}
