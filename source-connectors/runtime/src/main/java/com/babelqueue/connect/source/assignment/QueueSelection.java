package com.babelqueue.connect.source.assignment;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.UnreadableQueues;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a task's named and matched queues are read. A queue that fails while another
 * queue works is skipped until it is readable (SOURCE-16). Owned by the thread of a {@link
 * QueueSearch}.
 */
final class QueueSelection {
  /**
   * For how many refresh intervals a queue is skipped after an error that names that queue; half as
   * many intervals if the error is retriable. The wait is long because a probe may pass although
   * reading still fails, and each such failure costs a reconnect.
   */
  private static final int BLAMED_SKIP_ROUNDS = 6;

  /**
   * How many refresh intervals a wildcard match is skipped after the broker refused it. A wildcard
   * may match many queues that the task is never meant to read.
   */
  private static final int REFUSED_MATCH_SKIP_ROUNDS = 15;

  private final Set<String> named;
  private final UnreadableQueueFinder.Attempt attempt;
  private final UnreadableQueues unreadable = new UnreadableQueues();

  /** The refresh interval ({@link #round}) from which each unreadable queue is tried again. */
  private final Map<String, Long> retryAt = new HashMap<>();

  /** The refresh interval in which each unreadable queue stopped being read, if it ever was. */
  private final Map<String, Long> lostAt = new HashMap<>();

  /** The queues being read: named ones until they fail, and matches once a probe has succeeded. */
  private final Set<String> readable;

  private long round;

  QueueSelection(List<String> named, UnreadableQueueFinder.Attempt attempt) {
    this.named = new LinkedHashSet<>(named);
    this.readable = new TreeSet<>(named);
    this.attempt = attempt;
  }

  /** Returns the queues to read: the named ones first, in the order of the settings. */
  List<String> readable() {
    return Stream.concat(named.stream().filter(readable::contains), readable.stream())
        .distinct()
        .toList();
  }

  boolean reads(String queue) {
    return readable.contains(queue);
  }

  /** Whether a queue should be probed: it is new, or its retry is due. */
  boolean isDue(String queue) {
    return !reads(queue) && retryAt.getOrDefault(queue, round) <= round;
  }

  /** Returns the skipped queues, each with the cause. Any thread. */
  Map<String, String> unreadable() {
    return unreadable.causes();
  }

  void nextRound() {
    round++;
  }

  /**
   * Probes new queues and skipped queues whose retry is due. After a failure it also probes the
   * queues being read.
   *
   * @param matches the queues that wildcards match now
   * @param failure why the task has lost its connection since the last call; null if it has not
   * @param suspects queues that have failed on a connection that goes on; only these are probed
   *     again
   * @throws BrokerException when the broker fails for all queues alike
   */
  void update(Set<String> matches, @Nullable BrokerException failure, Set<String> suspects)
      throws BrokerException, InterruptedException {
    Set<String> wanted = new LinkedHashSet<>(named);
    wanted.addAll(matches);
    readable.retainAll(wanted);
    Set.copyOf(retryAt.keySet()).stream()
        .filter(queue -> !wanted.contains(queue))
        .forEach(this::forget);

    Map<String, BrokerException> failures = new TreeMap<>();
    String blamed = failure == null ? null : failure.queue();
    if (failure != null && blamed != null && reads(blamed)) {
      failures.put(blamed, failure);
    }
    List<String> probed =
        wanted.stream()
            .filter(queue ->
                !queue.equals(blamed)
                    && (isDue(queue)
                        || ((failure != null || suspects.contains(queue)) && reads(queue))))
            .toList();
    failures.putAll(new UnreadableQueueFinder(attempt, readable(), (int) round).unreadable(probed));
    for (String queue : probed) {
      if (!failures.containsKey(queue)) {
        readable.add(queue);
        forget(queue);
      }
    }
    if (failures.keySet().containsAll(readable)) {
      // All queues fail, so no single queue is the cause. The engine keeps trying, up to
      // fatal.after.ms.
      failures.keySet().removeAll(readable);
    }
    failures.keySet().stream().filter(this::reads).forEach(queue -> lostAt.put(queue, round));
    readable.removeAll(failures.keySet());
    failures.forEach((queue, cause) -> retryAt.put(queue, round + roundsToSkip(queue, cause)));
    unreadable.addAll(failures);
  }

  private long roundsToSkip(String queue, BrokerException failure) {
    if (failure.queue() != null) {
      return failure.isRetriable() ? BLAMED_SKIP_ROUNDS / 2 : BLAMED_SKIP_ROUNDS;
    }
    if (failure.isRetriable() || named.contains(queue)) {
      return 0;
    }
    // A queue that was being read may only be recreated, so its wait doubles from nothing.
    Long lost = lostAt.get(queue);
    return lost == null
        ? REFUSED_MATCH_SKIP_ROUNDS
        : Math.min(round - lost, REFUSED_MATCH_SKIP_ROUNDS);
  }

  private void forget(String queue) {
    retryAt.remove(queue);
    lostAt.remove(queue);
    unreadable.remove(queue);
  }
}
